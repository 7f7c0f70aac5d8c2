/** The node autoscaler that the input shows: Karpenter, nodes that follow their pods, or node groups with a range of sizes. */
import { listText } from "../../../base/words.ts";
import { LABEL_NODE_POOL } from "../../../kube/api/karpenter.ts";
import { nodeGroupOf } from "../../../kube/api/nodes.ts";
import { providerOfNode } from "../../../kube/providers/detect.ts";
import { PROVIDERS } from "../../../kube/providers/table.ts";
import type { NodeGroup } from "../../../kube/read/node-groups.ts";
import { type GroupInput, NODE_DEFAULTS } from "../../schema/autoscaling.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution, Guess } from "../part.ts";

/** An estimate, which is fixed so that chance does not decide a finding. */
const LAUNCH_TIME = NODE_DEFAULTS.provisioning.logNormal.median;

/** No node is removed, so that the only disruption in a run is the one that the scenario asks about. */
export function nodeAutoscalerPart(facts: ClusterFacts): Contribution {
  const { objects, nodes, own } = facts;
  const { autoscaling, topology, controlPlane } = own.cluster;
  const { groups: named, provisioning } = autoscaling?.nodes ?? {};
  const pools = (topology?.sites ?? [])
    .flatMap(({ centres }) => centres)
    .flatMap(({ nodePools = [] }) => nodePools);
  const hasKarpenter =
    objects.some(({ kind }) => kind === "NodePool") ||
    [...nodes.map(({ metadata }) => metadata), ...pools].some(({ labels = {} }) => LABEL_NODE_POOL in labels);
  // The groups beside Karpenter usually only host its controller, and nothing resizes them.
  const described =
    named !== undefined || hasKarpenter || topology !== undefined ? [] : describedGroups(facts);
  const stated = [...(named ?? []), ...described];
  const following = followingGroups(facts).filter((one) => stated.every(({ name }) => name !== one.name));
  const groups = [...stated, ...following];
  const isScaled = hasKarpenter || groups.length > 0 || pools.some(({ max }) => max !== undefined);
  if (controlPlane?.mode === "ideal") return {};
  const assumptions = fixedGroupAssumptions(facts, groups);
  if (!isScaled) return { assumptions };
  if (provisioning === undefined)
    assumptions.push({
      text: `a new node starts an estimated ${LAUNCH_TIME} after it is requested, and the autoscaler itself never fails`,
      field: "autoscaling.nodes.provisioning",
    });
  if (described.length > 0) {
    const text = `the Cluster Autoscaler runs, and can grow ${listText(described.map(({ name, max }) => `${name} to ${max} nodes`))}`;
    assumptions.push({ text, field: "autoscaling.nodes.groups" });
  }
  const removal = hasKarpenter ? "disruption" : "scaleDown";
  return {
    spec: {
      autoscaling: {
        nodes: {
          by: hasKarpenter ? "karpenter" : "cluster-autoscaler",
          provisioning: provisioning ?? LAUNCH_TIME,
          ...(groups.length > 0 && { groups }),
          ...(pools.length > 0 && { avoidFailedZones: true }),
          [removal]: { enabled: false },
        },
      },
    },
    comments: { [`autoscaling.nodes.${removal}`]: "remove this to let the autoscaler remove nodes too" },
    assumptions,
  };
}

/** A Node does not show whether an autoscaler manages its group. */
function fixedGroupAssumptions({ nodes }: ClusterFacts, scaled: readonly GroupInput[]): Guess[] {
  const all = new Set(nodes.flatMap(({ metadata }) => nodeGroupOf(metadata) ?? []));
  const fixed = [...all].filter((name) => scaled.every((group) => group.name !== name));
  const text = `no autoscaler adds nodes to the node group${fixed.length > 1 ? "s" : ""} ${listText(fixed)}`;
  return fixed.length === 0 ? [] : [{ text, field: "autoscaling.nodes.groups" }];
}

/** The groups of an eksctl file or of Cluster API whose size can vary. */
function describedGroups({ autoscaledGroups, nodes, zones: known }: ClusterFacts): GroupInput[] {
  const present = new Set(nodes.map(({ metadata }) => nodeGroupOf(metadata)));
  return autoscaledGroups.flatMap((group): GroupInput[] => {
    const { name, count, sizes, missingTags = [] } = group;
    const zones = group.zones.length === 0 ? known : group.zones.filter((zone) => known.includes(zone));
    if (sizes === undefined || zones.length === 0) return [];
    const range = { name, ...sizes, zones: [...zones] };
    if (nodes.length > 0 ? present.has(name) : count > 0) return [range];
    return [
      {
        ...range,
        template: templateOf(group),
        ...(missingTags.length > 0 && { missingTags: [...missingTags] }),
      },
    ];
  });
}

function templateOf({ instanceType, allocatable, labels, taints }: NodeGroup): GroupInput["template"] {
  return {
    ...(instanceType && { instanceType }),
    allocatable,
    labels,
    ...(taints.length > 0 && { taints: [...taints] }),
  };
}

/** The groups without a size limit, such as Fargate and the node pools of GKE Autopilot. */
function followingGroups({ nodes, provider = "self-managed", zones }: ClusterFacts): GroupInput[] {
  const names = nodes
    .filter(({ metadata }) => PROVIDERS[providerOfNode(metadata.labels, provider)].followsPods)
    .flatMap(({ metadata }) => nodeGroupOf(metadata) ?? []);
  return Array.from(new Set(names), (name) => ({ name, min: 0, zones: [...zones] }));
}

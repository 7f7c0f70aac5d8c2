/**
 * On Fargate, each pod has a node of its own, which is sized for it and runs no DaemonSet (EKS User Guide, "fargate" and
 * "fargate-pod-configuration"). A webhook and a scheduler of EKS bring that about. Here, a node selector and a toleration
 * take their place, so that the default scheduler and a node autoscaler give the same result.
 */
import { parseQuantity } from "../../base/units/quantity.ts";
import { FARGATE_GROUP, type Node, nodeGroupOf } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { LABEL_COMPUTE_TYPE } from "../../kube/api/well-known.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { DEFAULT_SCHEDULER_NAME } from "../../policies/profiles.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { ScenarioObjects } from "./objects.ts";

/** The largest pod that Fargate runs. */
const LARGEST = { cpu: "16", memory: "120Gi", "ephemeral-storage": "175Gi", pods: "1" };
const TAINT = { key: LABEL_COMPUTE_TYPE, value: FARGATE_GROUP, effect: "NoSchedule" } as const;

/** Changes nothing unless `autoscaling.nodes.groups` names Fargate. */
export function withFargate<Loaded extends ScenarioObjects & { readonly nodes: readonly Node[] }>(
  { autoscaling }: ScenarioSpec,
  loaded: Loaded,
): Loaded {
  if (autoscaling?.nodes?.groups?.some(({ name }) => name === FARGATE_GROUP) !== true) return loaded;
  const isFargate = ({ metadata }: Node): boolean => nodeGroupOf(metadata) === FARGATE_GROUP;
  const runsOnFargate = fargateTest(
    loaded.objects,
    loaded.nodes.filter(isFargate),
    loaded.nodes.every(isFargate),
  );
  const amounts = Object.entries(LARGEST).map(([name, text]) => [name, parseQuantity(text) ?? 0n]);
  const sized = (node: Node): Node => {
    if (!isFargate(node)) return node;
    const taints = [TAINT, ...node.taints.filter(({ key }) => key !== TAINT.key)];
    return { ...node, taints, allocatable: Object.fromEntries(amounts) };
  };
  const objects = loaded.objects.map((object): KubernetesObject => {
    if (object.kind === "Pod")
      return runsOnFargate(object) ? { ...object, spec: onFargate(object.spec) } : object;
    if (!isWorkload(object)) return object;
    const { template } = object;
    if (workloadSize(object) === undefined)
      return { ...object, template: { ...template, spec: offFargate(template.spec) } };
    return runsOnFargate(object)
      ? { ...object, template: { ...template, spec: onFargate(template.spec) } }
      : object;
  });
  return { ...loaded, objects, nodes: loaded.nodes.map(sized) };
}

/** The Fargate profiles are not in a snapshot. A workload without pods follows the other pods of its namespace. */
function fargateTest(objects: readonly KubernetesObject[], nodes: readonly Node[], isOnlyFargate: boolean) {
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  const controllerAbove = topControllers(objects);
  const ownerOf = (object: KubernetesObject): string => subjectOf(controllerAbove(object) ?? object);
  const [owners, namespaces] = [new Map<string, boolean>(), new Map<string, boolean>()];
  for (const pod of objects) {
    if (pod.kind !== "Pod" || !pod.spec.nodeName) continue;
    const isThere = names.has(pod.spec.nodeName);
    const { namespace } = pod.metadata;
    owners.set(ownerOf(pod), isThere || owners.get(ownerOf(pod)) === true);
    namespaces.set(namespace, isThere && namespaces.get(namespace) !== false);
  }
  return (object: KubernetesObject): boolean =>
    owners.get(ownerOf(object)) ?? namespaces.get(object.metadata.namespace) ?? isOnlyFargate;
}

function onFargate(spec: PodSpec): PodSpec {
  return {
    ...spec,
    schedulerName: DEFAULT_SCHEDULER_NAME,
    nodeSelector: { ...spec.nodeSelector, [TAINT.key]: TAINT.value },
    tolerations: [...spec.tolerations, { ...TAINT, operator: "Equal" }],
  };
}

function offFargate(spec: PodSpec): PodSpec {
  const { required = [{ matchExpressions: [], matchFields: [] }], preferred = [] } =
    spec.affinity?.nodeAffinity ?? {};
  const elsewhere = { key: TAINT.key, operator: "NotIn", values: [TAINT.value] } as const;
  const terms = required.map((term) => ({
    ...term,
    matchExpressions: [...term.matchExpressions, elsewhere],
  }));
  return { ...spec, affinity: { ...spec.affinity, nodeAffinity: { required: terms, preferred } } };
}

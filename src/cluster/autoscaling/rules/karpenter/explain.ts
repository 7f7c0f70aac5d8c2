/** Says why Karpenter keeps each node, and why it launches no node for a pod. */
import { counted } from "../../../../base/text-table.ts";
import { durationText } from "../../../../base/units/duration-text.ts";
import { DO_NOT_DISRUPT } from "../../../../kube/api/karpenter.ts";
import type { NodeVerdict, PodVerdict } from "../verdicts.ts";
import {
  allowedDisruptions,
  candidateOf,
  podName,
  type Stay,
  type StayReason,
  withinBudgets,
} from "./candidates.ts";
import type { KarpenterCluster } from "./cluster.ts";
import {
  type Consolidation,
  consolidate,
  consolidateSeveral,
  refusalsText,
  SPOT_TYPES_MIN,
} from "./consolidate.ts";
import { type Command, candidatesFor } from "./disrupt.ts";
import { replaceDrifted } from "./drift.ts";
import { launchesOf } from "./instance-types.ts";
import { disruptionPass } from "./pass.ts";
import { isMovable } from "./pods.ts";
import { schedule } from "./scheduler.ts";
import type { NodeState, PodState, Schedule } from "./types.ts";

export function podVerdicts(cluster: KarpenterCluster, { refused }: Schedule): PodVerdict[] {
  const getsNodeWithoutRules = (pod: PodState): boolean => {
    const { affinity: { podAffinity, podAntiAffinity, ...affinity } = {}, topologySpreadConstraints } =
      pod.spec;
    if (!podAffinity && !podAntiAffinity && topologySpreadConstraints.length === 0) return false;
    const plain = { ...pod, spec: { ...pod.spec, affinity, topologySpreadConstraints: [] } };
    // The other new nodes of the pass count against the limits, so a pod that they leave out is not tried alone.
    const isLimited = refused.get(pod)?.some(({ reason }) => reason === "limits" || reason === "node-limit");
    return isLimited === false && schedule(cluster, [plain]).refused.size === 0;
  };
  return cluster.state.pending.flatMap((pod) => {
    const refusals = refused.get(pod);
    const text =
      cluster.ignored.get(pod) ??
      (cluster.pools.length === 0
        ? "no NodePool is Ready and without replicas"
        : refusals && refusalsText(refusals));
    return text === undefined
      ? []
      : [
          {
            pod: podName(pod),
            text,
            ...(getsNodeWithoutRules(pod) && { isBlockedByOwnRules: true as const }),
          },
        ];
  });
}

/**
 * Returns Karpenter's next command, and a verdict for every other node. Karpenter stops at its first command,
 * so the nodes that it did not reach are tried alone here.
 */
export function nextDisruption(cluster: KarpenterCluster): {
  command: Command | undefined;
  verdicts: NodeVerdict[];
} {
  const pass = disruptionPass(cluster);
  const command = pass.command && isLaunchable(pass.command) ? pass.command : undefined;
  const tried = pass.methods.find(({ method }) => method === "single")?.stays;
  const allowed = {
    empty: allowedDisruptions(cluster.state, "Empty"),
    single: allowedDisruptions(cluster.state, "Underutilized"),
  };
  const together = command === undefined ? beyondBudgets(cluster) : new Map<NodeState, Stay>();
  const stayOf = (node: NodeState): Stay => {
    const method = node.pods.some(isMovable) ? "single" : "empty";
    const candidate = candidateOf(cluster, node, method);
    if ("reason" in candidate) return candidate;
    if (allowed[method].get(candidate.pool) === 0) return { reason: "budget" };
    if (method === "empty") return { reason: "other-command-first" };
    const alone = together.get(node) ?? tried?.get(node.name) ?? consolidate(cluster, [candidate]);
    if ("reason" in alone) return alone;
    return { reason: isLaunchable(alone) ? "other-command-first" : "no-spot-offering" };
  };
  const removed = new Set(command?.candidates.map(({ node }) => node.name));
  const verdicts = cluster.state.nodes
    .filter(({ name }) => !removed.has(name))
    .map((node): NodeVerdict => {
      const drift = node.claim?.driftedUs === undefined ? undefined : replaceDrifted(cluster, node);
      const isBlocked = drift !== undefined && "reason" in drift;
      const stay = isBlocked ? drift : stayOf(node);
      return {
        node: node.name,
        reason: stay.reason,
        text: `${isBlocked ? "it has drifted, but " : ""}${stayText(stay, node)}`,
        isPassing: TRANSIENT_REASONS.has(stay.reason),
      };
    });
  return { command, verdicts };
}

function isLaunchable({ replacement }: Consolidation): boolean {
  return replacement === undefined || launchesOf(replacement).length > 0;
}

/** Finds the nodes that multi-node consolidation would take if the NodePools had no budgets. */
function beyondBudgets(cluster: KarpenterCluster): Map<NodeState, Stay> {
  const { candidates, allowed } = candidatesFor(cluster, "multi");
  const unlimited = new Map(
    Array.from(allowed, ([pool, count]) => [pool, count && Number.POSITIVE_INFINITY]),
  );
  const found = consolidateSeveral(
    cluster,
    withinBudgets(
      candidates.filter(({ isEmpty }) => !isEmpty),
      unlimited,
    ),
  );
  if (found === undefined || !isLaunchable(found)) return new Map();
  const count = withinBudgets(found.candidates, allowed).length;
  if (count === found.candidates.length) return new Map();
  const [launch] = found.replacement === undefined ? [] : launchesOf(found.replacement);
  const action =
    launch === undefined ? "be removed together" : `be replaced by one cheaper node (${launch.type.name})`;
  const detail = `${counted(found.candidates.length, "node")} could ${action}, but the disruption budgets allow only ${count} at a time`;
  return new Map(found.candidates.map(({ node }) => [node, { reason: "budget-prevents-multi", detail }]));
}

/** The reasons that end without any change by the user. */
const TRANSIENT_REASONS: ReadonlySet<StayReason> = new Set([
  "no-node",
  "not-initialized",
  "deleting",
  "nominated",
  "other-command-first",
]);

function stayText({ reason, detail = "" }: Stay, { pool }: NodeState): string {
  const nodePool = `NodePool ${pool?.object.metadata.name}`;
  const texts: Record<StayReason, string> = {
    "not-managed": "not managed by Karpenter",
    "no-node": "the NodeClaim has no Node yet",
    "not-initialized": "the node is not initialised yet",
    deleting: "the node is already being deleted",
    nominated: "a Pending pod is about to be scheduled there",
    "node-do-not-disrupt": `the node has the annotation ${DO_NOT_DISRUPT}`,
    "no-nodepool": "its NodePool is missing or not Ready",
    "pod-do-not-disrupt": `pod ${detail} has the annotation ${DO_NOT_DISRUPT}`,
    pdb: `PodDisruptionBudget ${detail} allows no disruption`,
    "several-pdbs": `a pod has several PodDisruptionBudgets (${detail}), so it cannot be evicted`,
    static: `${nodePool} has a fixed number of replicas`,
    "unknown-type": "the node lacks the label for its instance type, zone or capacity type",
    "consolidation-disabled": `${nodePool} has consolidateAfter: Never`,
    "policy-when-empty": `${nodePool} has consolidationPolicy: WhenEmpty, and pods run there`,
    "consolidate-after": `a pod came or left less than ${durationText(pool?.object.consolidateAfterUs ?? 0)} ago (consolidateAfter of ${nodePool})`,
    "pool-minimum": "the pool is at its min",
    budget: `the disruption budgets of ${nodePool} allow no disruption now`,
    "budget-prevents-multi": `${detail}, and no single node can be saved (NodePool spec.disruption.budgets)`,
    "pods-would-not-schedule": `a pod would have no other node (${detail})`,
    "several-replacements": "the pods would need more than one new node",
    "no-cheaper-node": "the pods do not fit on the other nodes, and no cheaper node holds them",
    "unknown-price":
      "the pods do not fit on the other nodes; a cheaper node may exist, but this one's price is unknown",
    "no-spot-offering":
      "the replacement must be spot, because the NodePool allows it, but no cheaper spot type is available",
    "min-values": `too few cheaper instance types remain for the minValues of ${nodePool}`,
    "spot-to-spot-off":
      "the pods do not fit on the other nodes, and a spot node is replaced by another only with the feature gate SpotToSpotConsolidation",
    "spot-to-spot-too-few-types": `a spot node is replaced only if there are ${SPOT_TYPES_MIN} cheaper instance types, and Karpenter found ${detail}`,
    "other-command-first":
      "could be consolidated alone now, but other nodes go first and may use up the free capacity",
  };
  return texts[reason];
}

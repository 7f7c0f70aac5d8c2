/** What each of the scheduler's rejections means for a Pending pod, and what to do about it. */
import type { ReasonCode, SchedulerReason } from "../../base/metrics/pending-reasons.js";
import type { Binding } from "../diagnosis/binding.js";

export interface PendingRemedy {
  /** Whether more nodes of an existing type would help. */
  readonly moreNodesHelp: boolean;
  /** A clause without a full stop. */
  readonly problem: string;
  /** An imperative clause without a full stop. It is absent if no general advice helps. */
  readonly advice?: string;
}

type Remedies = {
  readonly [Code in ReasonCode]: (reason: SchedulerReason & { readonly code: Code }) => PendingRemedy;
};

const REMEDIES: Remedies = {
  resource: ({ resource }) => ({
    moreNodesHelp: true,
    problem: `no single node has enough free ${resource}`,
    advice: "add more or larger nodes, or lower the request",
  }),
  pods: () => ({
    moreNodesHelp: true,
    problem: "the nodes are at their pod limit",
    advice: "add nodes or raise maxPods",
  }),
  ports: () => ({
    moreNodesHelp: true,
    problem: "its host port is in use on every node",
    advice: "add nodes or use another port",
  }),
  spread: () => ({
    moreNodesHelp: false,
    problem:
      "a spread constraint rejects the nodes that have free capacity, and it also counts domains that cannot take a pod",
    advice:
      "set nodeTaintsPolicy: Honor to exclude tainted and failed nodes, raise maxSkew, or use ScheduleAnyway",
  }),
  label: () => ({
    moreNodesHelp: false,
    problem: "the nodes lack the topologyKey label of a spread constraint",
    advice: "label the nodes or use ScheduleAnyway",
  }),
  affinity: () => ({
    moreNodesHelp: false,
    problem:
      "the pods that its required pod affinity selects do not exist or have no free capacity near them",
    advice: "remove the term or make it preferred",
  }),
  antiAffinity,
  existingAntiAffinity: antiAffinity,
  nodeSelector: () => ({
    moreNodesHelp: false,
    problem:
      "no node matches the pod's nodeSelector or node affinity, so more nodes of the same kind will not help",
    advice: "label a node or relax the rule",
  }),
  addedAffinity: () => ({
    moreNodesHelp: false,
    problem: "no node matches the addedAffinity of the scheduler's profile",
    advice: "label a node or use another schedulerName",
  }),
  taint: ({ taint, reason }) => ({
    moreNodesHelp: false,
    problem: `the nodes have a taint that the pod does not tolerate (${taint === undefined ? reason : `{${taint.key}: ${taint.value}}`})`,
  }),
  cordon: () => ({ moreNodesHelp: true, problem: "the nodes are cordoned", advice: "run kubectl uncordon" }),
  nodeDown: () => ({ moreNodesHelp: false, problem: "the nodes that could run it are down" }),
  volumeZone: () => ({
    moreNodesHelp: true,
    problem: "its volume cannot be mounted on the available nodes",
    advice: "free some capacity or add a node in the volume's zone",
  }),
  volumeLimit: () => ({
    moreNodesHelp: true,
    problem: "the nodes have attached as many volumes as they can",
    advice: "add nodes, or use a machine type that attaches more",
  }),
  volumeInUse: () => ({
    moreNodesHelp: false,
    problem: "another pod has exclusive use of its volume",
    advice: "stop that pod, or give each pod its own volume",
  }),
  noVolume: () => ({
    moreNodesHelp: true,
    problem: "no volume for its claim is available or can be provisioned on the available nodes",
    advice: "provide a PersistentVolume, or add a node where its StorageClass can provision one",
  }),
  claim: ({ reason }) => ({
    moreNodesHelp: false,
    problem: `its volume claim cannot be used (${reason})`,
    advice: "provide a StorageClass or a PersistentVolume for it",
  }),
  devices: () => ({
    moreNodesHelp: true,
    problem: "no single node has free devices for its claims",
    advice: "add nodes with such devices, or claim fewer",
  }),
  devicesElsewhere: () => ({
    moreNodesHelp: false,
    problem: "it shares a claim that is allocated on another node",
    advice: "free capacity there, or use a ResourceClaimTemplate",
  }),
  deviceClaim: ({ reason }) => ({ moreNodesHelp: false, problem: reason }),
  quota: ({ reason }) => ({ moreNodesHelp: false, problem: reason, advice: "raise the quota" }),
  gate: ({ reason }) => ({
    moreNodesHelp: false,
    problem: reason,
    advice: "the controller that set the gate must remove it",
  }),
  podGroup: unknownRemedy,
  noVictims: unknownRemedy,
  other: unknownRemedy,
};

export function pendingRemedy<Code extends ReasonCode>(
  reason: SchedulerReason & { readonly code: Code },
): PendingRemedy {
  const code: Code = reason.code;
  return REMEDIES[code](reason);
}

/** Returns what must be done about all of a pod's obstacles, as an imperative clause, or "" if nothing is known to help. */
export function pendingAdvice({ reasons, rules, ownNodes, countsTaintedNodes }: Binding): string {
  const advice = reasons.map((reason) => {
    if (reason.code === "nodeSelector" && rules.length > 0)
      return `relax ${rules.map((rule) => `its ${rule}`).join(" and ")}, or add nodes${ownNodes ? " elsewhere" : ""} that match`;
    if (reason.code === "spread" && !countsTaintedNodes) return "raise maxSkew, or use ScheduleAnyway";
    if (reason.code === "volumeZone" && ownNodes === "down")
      return "replicate the data, or use storage that spans zones";
    if (reason.code === "taint") return "tolerate the taint, or add nodes without it";
    return pendingRemedy(reason).advice;
  });
  return advice.includes(undefined) ? "" : [...new Set(advice)].join("; and ");
}

function antiAffinity(): PendingRemedy {
  return {
    moreNodesHelp: true,
    problem: "required pod anti-affinity rejects the nodes",
    advice: "add nodes or zones, or make the rule preferred",
  };
}

function unknownRemedy({ reason }: SchedulerReason): PendingRemedy {
  return { moreNodesHelp: true, problem: reason };
}

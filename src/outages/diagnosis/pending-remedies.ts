/** What each of the scheduler's rejections means for a Pending pod, and what to do about it. */

import type { Shortage } from "../../base/metrics/cause-facts.js";
import type { MissingClass, ReasonCode, SchedulerReason } from "../../base/metrics/pending-reasons.js";
import { closestOf } from "../../base/spelling.js";
import { listText } from "../../base/words.js";
import { CONTROL_PLANE_TAINTS } from "../../kube/api/well-known.js";
import type { Binding } from "./binding.js";

export interface PendingRemedy {
  /** Whether more nodes of an existing type would help. */
  readonly moreNodesHelp: boolean;
  /** A clause without a full stop. */
  readonly problem: string;
  /** An imperative clause without a full stop. It is absent if no general advice helps. */
  readonly advice?: string;
}

type RemediesByCode = {
  readonly [Code in ReasonCode]: (
    reason: SchedulerReason & { readonly code: Code },
    binding: Binding,
  ) => PendingRemedy;
};

/** The taints that a kubelet's eviction manager causes, each with the resource that has run out. */
const PRESSURE_TAINTS: Readonly<Record<string, Shortage["resource"]>> = {
  "node.kubernetes.io/memory-pressure": "memory",
  "node.kubernetes.io/disk-pressure": "ephemeral-storage",
};

/** Returns undefined unless the reason is a taint for node pressure. */
export function resourceOfPressure(reason: SchedulerReason): Shortage["resource"] | undefined {
  return reason.code === "taint" ? PRESSURE_TAINTS[reason.taint?.key ?? ""] : undefined;
}

const REMEDIES: RemediesByCode = {
  resource: ({ resource }, { isTooLarge }) => ({
    moreNodesHelp: !isTooLarge,
    problem: `no single node has enough free ${resource}`,
    advice: `add ${isTooLarge ? "nodes that are large enough" : "more or larger nodes"}, or lower the request`,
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
  spread: (_, { countsTaintedNodes, minDomains }) =>
    minDomains === undefined
      ? {
          moreNodesHelp: false,
          problem: `its spread constraint rejects the available nodes${countsTaintedNodes ? " (with nodeTaintsPolicy: Ignore, lost and cordoned nodes still count)" : ""}`,
          advice: `${countsTaintedNodes ? "set nodeTaintsPolicy: Honor to exclude tainted and failed nodes, " : ""}raise maxSkew, or use ScheduleAnyway`,
        }
      : {
          moreNodesHelp: false,
          problem: `its spread constraint has minDomains: ${minDomains}, and fewer domains are available`,
          advice: "lower or remove minDomains, or add nodes in another domain",
        },
  label: () => ({
    moreNodesHelp: false,
    problem: "the nodes lack the topologyKey label of a spread constraint",
    advice: "label the nodes or use ScheduleAnyway",
  }),
  affinity: () => ({
    moreNodesHelp: false,
    problem: "its required pod affinity rejects the available nodes",
    advice: "remove the term or make it preferred",
  }),
  antiAffinity: () => ({
    moreNodesHelp: true,
    problem: "its required pod anti-affinity rejects the available nodes",
    advice: "add nodes or zones, or make the rule preferred",
  }),
  existingAntiAffinity: () => ({
    moreNodesHelp: true,
    problem: "the required anti-affinity of other pods rejects the available nodes",
    advice: "add nodes or zones, or make the rule preferred",
  }),
  nodeSelector: (_, { rules, isByLocation, ownNodes }) => ({
    moreNodesHelp: false,
    problem: "no node matches the pod's nodeSelector or node affinity",
    advice: `relax ${rules.map((rule) => `its ${rule}`).join(" and ") || "the rule"}${isByLocation ? "" : `, or add nodes${ownNodes ? " elsewhere" : ""} that match`}`,
  }),
  nodeName: () => ({
    moreNodesHelp: false,
    problem: "spec.nodeName allows only one node, which cannot run the pod",
    advice: "remove spec.nodeName, so that the scheduler chooses a node",
  }),
  addedAffinity: () => ({
    moreNodesHelp: false,
    problem: "no node matches the addedAffinity of the scheduler's profile",
    advice: "label a node or use another schedulerName",
  }),
  taint: ({ taint, reason }) => {
    const resource = PRESSURE_TAINTS[taint?.key ?? ""];
    // A toleration would only let the kubelet refuse or evict the pod.
    if (resource !== undefined)
      return {
        moreNodesHelp: false,
        problem: `the nodes are under ${resource === "memory" ? "memory" : "disk"} pressure`,
        advice: `free ${resource === "memory" ? "memory" : "disk space"} on the nodes`,
      };
    return {
      moreNodesHelp: false,
      problem: `the nodes have a taint that the pod does not tolerate (${taint === undefined ? reason : `{${taint.key}: ${taint.value}}`})`,
      advice: CONTROL_PLANE_TAINTS.includes(taint?.key ?? "")
        ? "add a worker node"
        : `tolerate the taint${taint ? ` ${taint.key}` : ""}, or add nodes without it`,
    };
  },
  cordon: () => ({ moreNodesHelp: true, problem: "the nodes are cordoned", advice: "run kubectl uncordon" }),
  nodeDown: () => ({ moreNodesHelp: false, problem: "the nodes that could run it are down" }),
  volumeZone: (_, { ownNodes, immediateClass }) =>
    immediateClass !== undefined
      ? {
          moreNodesHelp: false,
          problem: `StorageClass ${immediateClass} binds immediately, and created its volume where the pod cannot run`,
          advice: lateBindingAdvice(`StorageClass ${immediateClass}`),
        }
      : {
          moreNodesHelp: ownNodes !== "down",
          problem: "its volume cannot be mounted on the available nodes",
          advice:
            ownNodes === "down"
              ? "replicate the data, or use storage that spans zones"
              : ownNodes === "gone"
                ? "add a node where the volume is or, to survive the loss of its zone, replicate the data or use storage that spans zones"
                : "free some capacity where the volume is or, unless it is local to one node, add a node in its zone",
        },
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
  claim: ({ reason, missingClass }) =>
    missingClass
      ? missingClassRemedy(missingClass)
      : {
          moreNodesHelp: false,
          problem: `its volume claim cannot be used (${reason})`,
          advice: "provide a StorageClass or a PersistentVolume for it",
        },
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

/** A claim's `storageClassName` is immutable, but a claim without one gets a default class that appears later. */
function missingClassRemedy({ wanted, existing }: MissingClass): PendingRemedy {
  const [only] = existing.length === 1 ? existing : [];
  const lack =
    wanted === undefined
      ? "its claim names no StorageClass, and none is the default"
      : wanted === ""
        ? 'its claim has storageClassName: "", and no PersistentVolume matches it'
        : `its claim names StorageClass ${wanted}, which does not exist`;
  const create =
    wanted === ""
      ? "provide a PersistentVolume"
      : `create ${wanted ? `StorageClass ${wanted}` : "a default StorageClass"}`;
  if (existing.length === 0)
    return { moreNodesHelp: false, problem: `${lack} (there is no StorageClass)`, advice: create };
  const choice = only ?? (wanted ? closestOf(wanted, existing) : undefined) ?? "one of them";
  const first =
    wanted === undefined
      ? `annotate ${choice} with storageclass.kubernetes.io/is-default-class=true`
      : create;
  return {
    moreNodesHelp: false,
    problem: `${lack} (the cluster has ${listText(existing)})`,
    advice: `${first}, or recreate the claim with ${choice} as its storageClassName`,
  };
}

/** `reason` is one of the reasons of `binding`. */
export function pendingRemedy<Code extends ReasonCode>(
  reason: SchedulerReason & { readonly code: Code },
  binding: Binding,
): PendingRemedy {
  const code: Code = reason.code;
  return REMEDIES[code](reason, binding);
}

/** Returns what must be done about all of a pod's obstacles, as an imperative clause, or "" if nothing is known to help. */
export function pendingAdvice(binding: Binding): string {
  const advice = binding.reasons.map((reason) => pendingRemedy(reason, binding).advice);
  if (advice.includes(undefined)) return "";
  const { immediateClass, reasons } = binding;
  const text = [...new Set(advice)].join("; and ");
  return immediateClass === undefined || reasons.some(({ code }) => code === "volumeZone")
    ? text
    : `${text}; or ${lateBindingAdvice(`StorageClass ${immediateClass}`)}`;
}

/** The mode of a StorageClass is immutable, and a volume that exists does not move. */
export function lateBindingAdvice(storageClass: string): string {
  return `recreate ${storageClass} with volumeBindingMode: WaitForFirstConsumer, and then the claim if it holds no data`;
}

export function moreNodesHelp(binding: Binding): boolean {
  return binding.reasons.every((reason) => pendingRemedy(reason, binding).moreNodesHelp);
}

function unknownRemedy({ reason }: SchedulerReason): PendingRemedy {
  return { moreNodesHelp: true, problem: reason };
}

/** The advice for each reason for which the scheduler rejects a pod. Each is an imperative clause without a full stop. */

import type { MissingClass, ReasonCode, SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import { closestOf } from "../../base/spelling.ts";
import { CONTROL_PLANE_TAINTS } from "../../kube/api/well-known.ts";
import type { Binding } from "../../outages/diagnosis/binding.ts";
import { resourceOfPressure } from "../../outages/diagnosis/rejections.ts";

/** Every obstacle must be removed, so this returns "" if no general advice helps against one of them. */
export function pendingAdvice(binding: Binding): string {
  const { immediateClass, reasons } = binding;
  const clauses = reasons.map((reason) => adviceAgainst(reason, binding));
  if (clauses.includes(undefined)) return "";
  const advice = [...new Set(clauses)].join("; and ");
  // The obstacles hold only where the volume is, so a volume in another place would avoid them all.
  const offersLateBinding =
    immediateClass !== undefined && reasons.every(({ code }) => code !== "volumeZone");
  return offersLateBinding ? `${advice}; or ${lateBindingAdvice(`StorageClass ${immediateClass}`)}` : advice;
}

/** The mode of a StorageClass is immutable, and a volume that exists does not move. */
export function lateBindingAdvice(storageClass: string): string {
  return `recreate ${storageClass} with volumeBindingMode: WaitForFirstConsumer, and then the claim if it holds no data`;
}

function adviceAgainst(reason: SchedulerReason, binding: Binding): string | undefined {
  switch (reason.code) {
    case "resource":
      return `add ${binding.isTooLarge ? "nodes that are large enough" : "more or larger nodes"}, or lower the request`;
    case "spread":
      return spreadAdvice(binding);
    case "nodeSelector":
      return selectorAdvice(binding);
    case "taint":
      return taintAdvice(reason);
    case "volumeZone":
      return volumeZoneAdvice(binding);
    case "claim":
      return reason.missingClass
        ? missingClassAdvice(reason.missingClass)
        : "provide a StorageClass or a PersistentVolume for it";
    default:
      return FIXED_ADVICE[reason.code];
  }
}

/** The advice that depends only on the code. It is undefined where no general advice helps. */
const FIXED_ADVICE = {
  pods: "add nodes or raise maxPods",
  ports: "add nodes or use another port",
  label: "label the nodes or use ScheduleAnyway",
  affinity: "remove the term or make it preferred",
  antiAffinity: "add nodes or zones, or make the rule preferred",
  existingAntiAffinity: "add nodes or zones, or make the rule preferred",
  nodeName: "remove spec.nodeName, so that the scheduler chooses a node",
  addedAffinity: "label a node or use another schedulerName",
  cordon: "run kubectl uncordon",
  volumeLimit: "add nodes, or use a machine type that attaches more",
  volumeInUse: "stop that pod, or give each pod its own volume",
  noVolume: "provide a PersistentVolume, or add a node where its StorageClass can provision one",
  devices: "add nodes with such devices, or claim fewer",
  devicesElsewhere: "free capacity there, or use a ResourceClaimTemplate",
  quota: "raise the quota",
  gate: "the controller that set the gate must remove it",
  nodeDown: undefined,
  deviceClaim: undefined,
  podGroup: undefined,
  noVictims: undefined,
  other: undefined,
} satisfies Partial<Record<ReasonCode, string | undefined>>;

function spreadAdvice({ countsTaintedNodes, minDomains }: Binding): string {
  if (minDomains !== undefined) return "lower or remove minDomains, or add nodes in another domain";
  const honorTaints = countsTaintedNodes
    ? "set nodeTaintsPolicy: Honor to exclude tainted and failed nodes, "
    : "";
  return `${honorTaints}raise maxSkew, or use ScheduleAnyway`;
}

function selectorAdvice({ rules, isByLocation, ownNodes }: Binding): string {
  const relax = `relax ${rules.map((rule) => `its ${rule}`).join(" and ") || "the rule"}`;
  if (isByLocation) return relax;
  return `${relax}, or add nodes${ownNodes ? " elsewhere" : ""} that match`;
}

function taintAdvice(reason: SchedulerReason & { readonly code: "taint" }): string {
  // Under node pressure, a toleration would only let the kubelet refuse or evict the pod.
  const exhausted = resourceOfPressure(reason);
  if (exhausted !== undefined) return `free ${exhausted === "memory" ? "memory" : "disk space"} on the nodes`;
  const { taint } = reason;
  if (taint !== undefined && CONTROL_PLANE_TAINTS.includes(taint.key)) return "add a worker node";
  return `tolerate the taint${taint ? ` ${taint.key}` : ""}, or add nodes without it`;
}

function volumeZoneAdvice({ ownNodes, immediateClass }: Binding): string {
  if (immediateClass !== undefined) return lateBindingAdvice(`StorageClass ${immediateClass}`);
  if (ownNodes === "down") return "replicate the data, or use storage that spans zones";
  if (ownNodes === "gone")
    return "add a node where the volume is or, to survive the loss of its zone, replicate the data or use storage that spans zones";
  return "free some capacity where the volume is or, unless it is local to one node, add a node in its zone";
}

/** A claim's `storageClassName` is immutable, but a claim without one gets a default class that appears later. */
function missingClassAdvice({ wanted, existing }: MissingClass): string {
  if (existing.length === 0) return creationAdvice(wanted);
  const onlyClass = existing.length === 1 ? existing[0] : undefined;
  const similarClass = wanted ? closestOf(wanted, existing) : undefined;
  const suggested = onlyClass ?? similarClass ?? "one of them";
  const keepingTheClaim =
    wanted === undefined
      ? `annotate ${suggested} with storageclass.kubernetes.io/is-default-class=true`
      : creationAdvice(wanted);
  return `${keepingTheClaim}, or recreate the claim with ${suggested} as its storageClassName`;
}

function creationAdvice(wanted: MissingClass["wanted"]): string {
  if (wanted === "") return "provide a PersistentVolume";
  return wanted === undefined ? "create a default StorageClass" : `create StorageClass ${wanted}`;
}

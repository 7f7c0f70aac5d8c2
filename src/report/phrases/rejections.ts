/** Says why the scheduler rejects a pod. Each text is a clause without a full stop, in which "it" is the pod. */

import { NODE_RULE_TEXTS, type NodeRule } from "../../base/metrics/cause-facts.ts";
import type { MissingClass, SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import { listText } from "../../base/words.ts";
import type { Binding } from "../../outages/diagnosis/binding.ts";
import { resourceOfPressure } from "../../outages/diagnosis/rejections.ts";

/** Joins the clauses of all obstacles, such as "no single node has enough free cpu, and the nodes are cordoned". */
export function bindingText(binding: Binding): string {
  const { reasons, immediateClass } = binding;
  const clauses = new Set(reasons.map((reason) => rejectionText(reason, binding)));
  // The clause for `volumeZone` names the class itself.
  const isConfined = immediateClass !== undefined && reasons.every(({ code }) => code !== "volumeZone");
  const where = isConfined ? ` where StorageClass ${immediateClass} created its volume` : "";
  return `${[...clauses].join(", and ")}${where}`;
}

/** Returns the subject and the verb of a clause, such as "its nodeSelector allows" or "its tolerations allow". */
export function rulesAllowText(rules: readonly NodeRule[]): string {
  const isSingular = rules.length === 1 && rules[0] !== "tolerations" && rules[0] !== "resources.requests";
  return `${listText(rules.map((rule) => NODE_RULE_TEXTS[rule]))} ${isSingular ? "allows" : "allow"}`;
}

function rejectionText(reason: SchedulerReason, binding: Binding): string {
  switch (reason.code) {
    case "resource":
      return `no single node has enough free ${reason.resource}`;
    case "spread":
      return spreadText(binding);
    case "nodeSelector":
      return selectorText(binding);
    case "taint":
      return taintText(reason, binding);
    case "volumeZone":
      return volumeZoneText(binding);
    case "claim":
      return reason.missingClass
        ? missingClassText(reason.missingClass)
        : `its volume claim cannot be used (${reason.reason})`;
    // Only the scheduler's own message has the details of these.
    case "deviceClaim":
    case "quota":
    case "gate":
    case "podGroup":
    case "noVictims":
    case "other":
      return reason.reason;
    default:
      return FIXED_TEXTS[reason.code];
  }
}

/** The clauses that depend only on the code. */
const FIXED_TEXTS = {
  pods: "the nodes are at their pod limit",
  ports: "its host port is in use on every node",
  label: "the nodes lack the topologyKey label of a spread constraint",
  affinity: "its required pod affinity rejects the available nodes",
  antiAffinity: "its required pod anti-affinity rejects the available nodes",
  existingAntiAffinity: "the required anti-affinity of other pods rejects the available nodes",
  nodeName: "spec.nodeName allows only one node, which cannot run the pod",
  addedAffinity: "no node matches the addedAffinity of the scheduler's profile",
  cordon: "the nodes are cordoned",
  nodeDown: "the nodes that could run it are down",
  volumeLimit: "the nodes have attached as many volumes as they can",
  volumeInUse: "another pod has exclusive use of its volume",
  noVolume: "no volume for its claim is available or can be provisioned on the available nodes",
  devices: "no single node has free devices for its claims",
  devicesElsewhere: "it shares a claim that is allocated on another node",
} as const;

function spreadText({ countsTaintedNodes, minDomains }: Binding): string {
  if (minDomains !== undefined)
    return `its spread constraint has minDomains: ${minDomains}, and fewer domains are available`;
  const cause = countsTaintedNodes
    ? " (with nodeTaintsPolicy: Ignore, lost and cordoned nodes still count)"
    : "";
  return `its spread constraint rejects the available nodes${cause}`;
}

/** `rules` is empty if the reason was read from a scheduler's message, which does not say which field it was. */
function selectorText({ rules, ownNodes }: Binding): string {
  if (rules.length === 0) return "no node matches the pod's nodeSelector or node affinity";
  return `${rulesAllowText(rules)} ${ownNodes ? `only nodes that are ${ownNodes}` : "no node"}`;
}

function taintText(reason: SchedulerReason & { readonly code: "taint" }, { ownNodes }: Binding): string {
  if (ownNodes === "down" || ownNodes === "cordoned")
    return `${rulesAllowText(["tolerations"])} only nodes that are ${ownNodes}`;
  const exhausted = resourceOfPressure(reason);
  if (exhausted !== undefined)
    return `the nodes are under ${exhausted === "memory" ? "memory" : "disk"} pressure`;
  const { taint } = reason;
  const taintName = taint === undefined ? reason.reason : `{${taint.key}: ${taint.value}}`;
  return `the nodes have a taint that the pod does not tolerate (${taintName})`;
}

function volumeZoneText({ ownNodes, immediateClass }: Binding): string {
  if (ownNodes === "gone") return "the cluster has no node that can mount its volume";
  if (ownNodes !== undefined) return `its volume can only be mounted on nodes that are ${ownNodes}`;
  if (immediateClass !== undefined)
    return `StorageClass ${immediateClass} binds immediately, and created its volume where the pod cannot run`;
  return "its volume cannot be mounted on the available nodes";
}

function missingClassText({ wanted, existing }: MissingClass): string {
  const classes =
    existing.length === 0 ? "there is no StorageClass" : `the cluster has ${listText(existing)}`;
  if (wanted === undefined) return `its claim names no StorageClass, and none is the default (${classes})`;
  if (wanted === "")
    return `its claim has storageClassName: "", and no PersistentVolume matches it (${classes})`;
  return `its claim names StorageClass ${wanted}, which does not exist (${classes})`;
}

/** Describes changes for people. */

import type { PodAffinityTerm, Taint, Toleration } from "../../kube/api/objects.js";
import { NODE_TAINT_PREFIX } from "../../kube/api/well-known.js";
import type { Change } from "./changes.js";

/** Describes the changes of one suggestion. Several identical new nodes are given as a count. */
export function describeChanges(changes: readonly Change[]): string {
  const [first] = changes;
  if (first?.kind === "addNode" && changes.length > 1 && changes.every(({ kind }) => kind === "addNode")) {
    return describeChange(first).replace("one more node", `${changes.length} more nodes`);
  }
  return changes.map(describeChange).join(", and ");
}

/** Describes one change as an instruction, such as `uncordon node n1`. */
export function describeChange(change: Change): string {
  switch (change.kind) {
    case "increaseAllocatable":
      return `${change.by} more ${amountName(change.resource, change.by)} on node ${change.node}`;
    case "setNodeLabel":
      return `the label ${change.key}=${change.value} on node ${change.node}`;
    case "removeNodeLabel":
      return `node ${change.node} without its label ${change.key}`;
    case "removeTaint":
      return isCondition(change.taint)
        ? `node ${change.node} healthy again (taint ${taintText(change.taint)} gone)`
        : `node ${change.node} without its taint ${taintText(change.taint)}`;
    case "uncordon":
      return `node ${change.node} uncordoned`;
    case "addNode": {
      const own = Object.entries(change.labels ?? {}).map(([key, value]) => `${key}=${value}`);
      return `one more node like ${change.like}${own.length === 0 ? "" : ` in another domain (${own.join(", ")})`}`;
    }
    case "labelNodes":
      return `the label ${change.key} on every node that lacks it`;
    case "movePod":
      return `pod ${change.pod} moved from node ${change.from} to ${change.to}`;
    case "removePod":
      return `pod ${change.pod} gone from node ${change.node}`;
    case "addToleration":
      return `a toleration for ${tolerationText(change.toleration)}`;
    case "reduceRequest":
      return `a request of at most ${change.to} ${change.resource} in place of ${change.from}`;
    case "changeHostPort":
      return `host port ${change.to} in place of ${change.from} (${change.protocol})`;
    case "removeNodeSelector":
      return `no nodeSelector for ${change.key}`;
    case "removeRequiredNodeAffinity":
      return "no required node affinity";
    case "removeAffinityTerm": {
      const rule = change.rule === "podAffinity" ? "pod affinity" : "pod anti-affinity";
      return `no required ${rule} to ${termText(change.term)}`;
    }
    case "setMaxSkew":
      return `maxSkew ${change.maxSkew} in the spread constraint over ${change.topologyKey}`;
    case "softenSpreadConstraint":
      return `ScheduleAnyway in the spread constraint over ${change.topologyKey}`;
    case "honorNodeTaints":
      return `nodeTaintsPolicy: Honor in the spread constraint over ${change.topologyKey}`;
    case "setPriority":
      return change.priorityClassName === undefined
        ? `a priority of at least ${change.priority}`
        : `the priority class ${change.priorityClassName} (${change.priority})`;
    case "removeSchedulingGates":
      return `its scheduling ${change.gates.length === 1 ? "gate" : "gates"} removed (${change.gates.join(", ")})`;
  }
}

/** Whether a controller sets the taint for a node condition, and removes it when the node recovers. */
function isCondition({ key }: Taint): boolean {
  return key.startsWith(NODE_TAINT_PREFIX);
}

function taintText({ key, value, effect }: Taint): string {
  return `${key}${value === "" ? "" : `=${value}`}:${effect}`;
}

function tolerationText({ key, value, effect }: Toleration): string {
  return `${key}${value === "" ? "" : `=${value}`}${effect === "" ? "" : `:${effect}`}`;
}

function termText({ labelSelector, topologyKey }: PodAffinityTerm): string {
  const labels = Object.entries(labelSelector?.matchLabels ?? {}).map(([key, value]) => `${key}=${value}`);
  const others = (labelSelector?.matchExpressions ?? []).map(
    ({ key, operator, values }) =>
      `${key} ${operator}${values.length === 0 ? "" : ` (${values.join(", ")})`}`,
  );
  const what = [...labels, ...others].join(", ");
  return `pods ${what === "" ? "of any labels" : `with ${what}`} over ${topologyKey}`;
}

/** Uses the singular for "1 more pod". */
function amountName(resource: string, by: string): string {
  return resource === "pods" && by === "1" ? "pod" : resource;
}

/** Describes in words the suggested changes that would make a Pending pod schedulable. */

import type { PodAffinityTerm } from "../kube/api/affinity.ts";
import type { Taint, Toleration } from "../kube/api/tolerations.ts";
import { NODE_TAINT_PREFIX } from "../kube/api/well-known.ts";
import type { Change } from "./changes.ts";

/** Describes the changes of one suggestion. Several identical new nodes are given as a count. */
export function describeChanges(changes: readonly Change[]): string {
  const [first] = changes;
  if (first?.kind === "addNode" && changes.length > 1 && changes.every(({ kind }) => kind === "addNode")) {
    return describeChange(first).replace("add a node", `add ${changes.length} nodes`);
  }
  return changes.map(describeChange).join(", and ");
}

/** Describes one change as an instruction, such as `uncordon node n1`. */
function describeChange(change: Change): string {
  switch (change.kind) {
    case "increaseAllocatable":
      return `increase allocatable ${change.resource} of node ${change.node} by ${change.by}`;
    case "setNodeLabel":
      return `label node ${change.node} with ${change.key}=${change.value}`;
    case "removeNodeLabel":
      return `remove the label ${change.key} from node ${change.node}`;
    case "removeTaint":
      return isCondition(change.taint)
        ? `repair node ${change.node} (which clears the taint ${taintText(change.taint)})`
        : `remove the taint ${taintText(change.taint)} from node ${change.node}`;
    case "uncordon":
      return `uncordon node ${change.node}`;
    case "addNode": {
      const own = Object.entries(change.labels ?? {}).map(([key, value]) => `${key}=${value}`);
      return `add a node like ${change.like}${own.length === 0 ? "" : ` in another domain (${own.join(", ")})`}`;
    }
    case "labelNodes":
      return `add the label ${change.key} to every node that lacks it`;
    case "movePod":
      return `move pod ${change.pod} from node ${change.from} to ${change.to}`;
    case "removePod":
      return `remove pod ${change.pod} from node ${change.node}`;
    case "addToleration":
      return `add a toleration for ${tolerationText(change.toleration)}`;
    case "reduceRequest":
      return `lower the ${change.resource} request from ${change.from} to ${change.to}`;
    case "changeHostPort":
      return `change host port ${change.from} to ${change.to} (${change.protocol})`;
    case "removeNodeSelector":
      return `remove the nodeSelector for ${change.key}`;
    case "removeRequiredNodeAffinity":
      return "remove the required node affinity";
    case "removeAffinityTerm": {
      const rule = change.rule === "podAffinity" ? "pod affinity" : "pod anti-affinity";
      return `remove the required ${rule} to ${termText(change.term)}`;
    }
    case "setMaxSkew":
      return `set maxSkew: ${change.maxSkew} in the spread constraint over ${change.topologyKey}`;
    case "softenSpreadConstraint":
      return `set whenUnsatisfiable: ScheduleAnyway in the spread constraint over ${change.topologyKey}`;
    case "honorNodeTaints":
      return `set nodeTaintsPolicy: Honor in the spread constraint over ${change.topologyKey}`;
    case "setPriority":
      return change.priorityClassName === undefined
        ? `raise the priority to at least ${change.priority}`
        : `use the PriorityClass ${change.priorityClassName} (${change.priority})`;
    case "removeSchedulingGates":
      return `remove the scheduling ${change.gates.length === 1 ? "gate" : "gates"} (${change.gates.join(", ")})`;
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
  return `pods ${what === "" ? "with any labels" : `with ${what}`} over ${topologyKey}`;
}

/** Formats names as `a, b, c and 97 more`. */
export function namesText(names: readonly string[], shown = 3): string {
  // "and 1 more" would be no shorter than the name itself.
  if (names.length <= shown + 1) return names.join(", ");
  return `${names.slice(0, shown).join(", ")} and ${names.length - shown} more`;
}

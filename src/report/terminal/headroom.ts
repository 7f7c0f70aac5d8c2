/** The output of `schedule --fit`: how many more pods fit, and on which nodes. */

import { omitReasons } from "../../base/metrics/pending-reasons.ts";
import { counted, listLines } from "../../base/text-table.ts";
import type { Headroom } from "../../snapshot/headroom.ts";
import { constraintsOf } from "../phrases/constraints.ts";

/** The maximum number of nodes to list. The output gives only the number of the rest. */
const NODES_SHOWN = 20;

export function headroomText(headrooms: readonly Headroom[]): string {
  return headrooms.map(one).join("\n\n");
}

function one({ pod, more, limited, nodes, message, reasons }: Headroom): string {
  const shown = [...nodes].slice(0, NODES_SHOWN);
  const omitted = nodes.size - shown.length;
  const [binding] = constraintsOf([{ reasons }]);
  return [
    `${limited ? "at least " : ""}${counted(more, "more pod")} like ${pod} ${more === 1 ? "fits" : "fit"} on ${counted(nodes.size, "node")}`,
    ...(shown.length === 0
      ? []
      : ["", ...listLines([["NODE", "MORE"], ...shown.map(([node, count]) => [node, String(count)])])]),
    ...(omitted > 0 ? [`… and ${counted(omitted, "more node")}`] : []),
    ...(message === undefined ? [] : ["", `The next pod would stay Pending: ${message}`]),
    ...(binding === undefined ? [] : [`  Limiting factor: ${binding.text}.`]),
  ].join("\n");
}

export function headroomJson(headrooms: readonly Headroom[]): string {
  const headroom = headrooms.map((one) => ({ ...one, nodes: Object.fromEntries(one.nodes) }));
  return JSON.stringify({ headroom }, omitReasons, 2);
}

/** A node as each part of the cluster sees it, in words. */
import type { CentreSight, NodeSight } from "./node-sights.js";

const KUBELET: Readonly<Record<NodeSight["kubelet"], string>> = {
  off: "off",
  cutOff: "runs, cut off",
  noApi: "runs, no API",
  well: "runs",
};

const READY = { True: "Ready", False: "NotReady", Unknown: "Unknown" } as const;

/** Who has a view of a node, in the order of {@link beliefCells}. */
export const BELIEVERS = [
  "kubelet",
  "node controller",
  "scheduler",
  "proxies send to",
  "users are answered by",
] as const;

/** What each of them takes the node for, a row for each sight. */
export function beliefCells(rows: readonly NodeSight[]): string[][] {
  return rows.map(cellsOf);
}

function cellsOf({ kubelet, nodeController, scheduler, centres }: NodeSight): string[] {
  const isEvicted = nodeController?.taints.some((taint) => taint.endsWith(":NoExecute")) === true;
  return [
    KUBELET[kubelet],
    nodeController === null ? "nobody leads" : READY[nodeController.ready] + (isEvicted ? ", evicts" : ""),
    schedulerText(scheduler),
    byCentre(centres, ({ sentTo }) => podsText(sentTo)),
    byCentre(centres, ({ sentTo, answering }) => (sentTo === 0 ? "–" : `${answering} of ${sentTo}`)),
  ];
}

function schedulerText(scheduler: NodeSight["scheduler"]): string {
  if (scheduler === null) return "nobody leads";
  if (!scheduler.known) return "knows no such node";
  const keys = [...new Set(scheduler.taints)].map((key) => key.replace(/^node\.kubernetes\.io\//, ""));
  return keys.length === 0 ? "takes pods" : `avoids it: ${keys.join(", ")}`;
}

function podsText(count: number): string {
  return count === 0 ? "no pod" : `${count} ${count === 1 ? "pod" : "pods"}`;
}

/** Once where all centres agree. */
function byCentre(centres: readonly CentreSight[], text: (centre: CentreSight) => string): string {
  const texts = centres.map(text);
  if (new Set(texts).size <= 1) return texts[0] ?? "–";
  return centres.map((centre, nth) => `${centre.centre}: ${texts[nth]}`).join(", ");
}

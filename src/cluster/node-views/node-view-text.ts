/** Formats the components' views of a node as table cells. */
import type { CentreView, NodeView } from "./node-views.ts";

const KUBELET: Readonly<Record<NodeView["kubelet"], string>> = {
  off: "off",
  cutOff: "running, isolated",
  noApi: "running, no API",
  well: "running",
};

const READY = { True: "Ready", False: "NotReady", Unknown: "Unknown" } as const;

/** The column headings, in the order of {@link nodeViewCells}. */
export const NODE_VIEW_COLUMNS = [
  "kubelet",
  "node controller",
  "scheduler",
  "proxy endpoints",
  "responding endpoints",
] as const;

/** Returns one row of cells for each view. */
export function nodeViewCells(rows: readonly NodeView[]): string[][] {
  return rows.map(cellsOf);
}

function cellsOf({ kubelet, nodeController, scheduler, centres }: NodeView): string[] {
  const hasNoExecute = nodeController?.taints.some((taint) => taint.endsWith(":NoExecute")) === true;
  return [
    KUBELET[kubelet],
    nodeController === null ? "no leader" : READY[nodeController.ready] + (hasNoExecute ? ", NoExecute" : ""),
    schedulerText(scheduler),
    byCentre(centres, ({ sentTo }) => podsText(sentTo)),
    byCentre(centres, ({ sentTo, answering }) => (sentTo === 0 ? "–" : `${answering} of ${sentTo}`)),
  ];
}

function schedulerText(scheduler: NodeView["scheduler"]): string {
  if (scheduler === null) return "no leader";
  if (!scheduler.known) return "not in cache";
  const keys = [...new Set(scheduler.taints)].map((key) => key.replace(/^node\.kubernetes\.io\//, ""));
  return keys.length === 0 ? "schedulable" : `tainted: ${keys.join(", ")}`;
}

function podsText(count: number): string {
  return count === 0 ? "no pod" : `${count} ${count === 1 ? "pod" : "pods"}`;
}

/** Returns one text if it is the same for all centres, and otherwise a text for each centre. */
function byCentre(centres: readonly CentreView[], text: (centre: CentreView) => string): string {
  const texts = centres.map(text);
  if (new Set(texts).size <= 1) return texts[0] ?? "–";
  return centres.map((centre, index) => `${centre.centre}: ${texts[index]}`).join(", ");
}

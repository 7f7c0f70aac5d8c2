/** Turns the components' views of a node into lanes on the common scale of health. */
import { SECOND } from "../../base/units/time.ts";
import { NODE_VIEW_COLUMNS, nodeViewCells } from "../../cluster/node-views/node-view-text.ts";
import type { NodeView } from "../../cluster/node-views/node-views.ts";
import type { Health } from "../../report/data/report.ts";
import type { Lane } from "../../report/data/timeline-types.ts";

/** How healthy the node looks to each component. */
const HEALTH: Readonly<Record<(typeof NODE_VIEW_COLUMNS)[number], (view: NodeView) => Health>> = {
  kubelet: ({ kubelet }) => (kubelet === "well" ? "ok" : kubelet === "off" ? "down" : "degraded"),
  "node controller": ({ nodeController }) => {
    if (nodeController === null) return "unknown";
    return nodeController.ready === "True" ? "ok" : "down";
  },
  scheduler: ({ scheduler }) => {
    if (scheduler === null || !scheduler.known) return "unknown";
    return scheduler.taints.some((taint) => taint.startsWith("node.kubernetes.io/")) ? "down" : "ok";
  },
  "proxy endpoints": ({ centres }) => (centres.some(({ sentTo }) => sentTo > 0) ? "ok" : "unknown"),
  "responding endpoints": ({ centres }) => {
    if (centres.every(({ sentTo }) => sentTo === 0)) return "unknown";
    if (centres.every(({ sentTo, answering }) => answering === sentTo)) return "ok";
    return centres.some(({ answering }) => answering > 0) ? "degraded" : "down";
  },
};

export function viewLanes(views: readonly NodeView[], endSeconds: number): Lane[] {
  const cells = nodeViewCells(views);
  return NODE_VIEW_COLUMNS.map((label, column) => {
    const starts = views
      .map((view, row) => ({
        from: view.fromUs / SECOND,
        text: cells[row]?.[column] ?? "",
        health: HEALTH[label](view),
      }))
      .filter(({ from }, row, all) => from !== all[row + 1]?.from)
      .filter(({ text }, row, all) => text !== all[row - 1]?.text);
    return {
      label,
      segments: starts.map((start, row) => ({ ...start, to: starts[row + 1]?.from ?? endSeconds })),
    };
  });
}

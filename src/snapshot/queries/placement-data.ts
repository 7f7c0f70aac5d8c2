/** Formats the pod placements that `seatrial schedule` computes as CSV and as JSON. */

import { csvChunks } from "../../experiments/results/csv.ts";
import type { PlacementReport, PlacementRow } from "./placement-report.ts";

export function placementCsv({ rows }: PlacementReport): string {
  return [...csvChunks(csvTable(rows))].join("");
}

export function placementJson(report: PlacementReport): string {
  return JSON.stringify({ kubernetesVersion: report.kubernetesVersion, ...jsonOf(report) }, undefined, 2);
}

function csvTable(rows: readonly PlacementRow[]) {
  return {
    file: "placements.csv",
    header: [
      "namespace",
      "name",
      "priority",
      "origin",
      "from",
      "outcome",
      "node",
      "zone",
      "evicted",
      "message",
    ],
    rows: rows.map((row) => [
      row.namespace,
      row.name,
      row.priority,
      row.origin,
      row.from ?? null,
      row.outcome,
      row.node ?? null,
      row.zone ?? null,
      row.evicted.join(" "),
      row.message ?? null,
    ]),
  };
}

function jsonOf({
  rows,
  evicted,
  lost,
  held,
  stranded,
  causes,
  queued,
  before,
  after,
  autoscaler,
}: PlacementReport): object {
  const zones = (list: PlacementReport["before"]) =>
    list.map(({ resources, ...zone }) => ({ ...zone, resources: Object.fromEntries(resources) }));
  return {
    placements: rows,
    evicted: Object.fromEntries(evicted),
    lost: Object.fromEntries(lost),
    held: Object.fromEntries(held),
    stranded: Object.fromEntries(stranded),
    causes: Object.fromEntries(causes),
    ...(queued && { queued }),
    utilisation: { before: zones(before), after: zones(after) },
    autoscaler,
  };
}

/**
 * The output of `schedule`: the placed pods in the style of kubectl, the unplaced pods with their reasons,
 * and the utilisation of each zone.
 */

import { counted, listLines } from "../../base/text-table.ts";
import type { HeldPod, StrandingCause } from "../../placement/displacement.ts";
import type { PlacementReport, PlacementRow } from "../../snapshot/queries/placement-report.ts";
import type { ResourceTotals, ZoneUtilisation } from "../../snapshot/utilisation.ts";
import { dryRunText } from "./autoscaler.ts";
import { admittedBlocks, queueSummary, waitingBlocks } from "./queues.ts";
import { versionLine } from "./version.ts";

const NONE = "<none>";
/** If more pods than this were placed, a table of pod counts by node is added. */
const ROWS_TO_COUNT = 20;

export function placementText(report: PlacementReport, width = 80): string {
  const { rows, lost, queued = [], before, after } = report;
  const placed = rows.filter(({ node }) => node !== undefined);
  const unplaced = rows.filter(({ node }) => node === undefined);
  const blocks = admittedBlocks(queued);
  if (placed.length > 0) blocks.push(placedLines(placed));
  if (placed.length > ROWS_TO_COUNT) blocks.push(countLines(placed));
  if (unplaced.length > 0) blocks.push(unplacedLines(unplaced));
  blocks.push(...waitingBlocks(queued));
  if (report.held.size > 0) blocks.push(heldLines(report.held));
  if (report.stranded.size > 0) blocks.push(strandedLines(report));
  if (lost.size > 0) blocks.push(lostLines(lost));
  blocks.push(
    [...queueSummary(queued), summaryLine(report), versionLine(report.kubernetesVersion)],
    utilisationLines(before, after),
  );
  if (report.autoscaler !== undefined) blocks.push([dryRunText(report.autoscaler, width)]);
  return blocks.map((lines) => lines.join("\n")).join("\n\n");
}

function placedLines(rows: readonly PlacementRow[]): string[] {
  const hasFrom = rows.some(({ from }) => from !== undefined);
  const hasEvicted = rows.some(({ evicted }) => evicted.length > 0);
  return listLines([
    [
      "NAMESPACE",
      "NAME",
      "PRIORITY",
      "NODE",
      "ZONE",
      ...(hasFrom ? ["FROM"] : []),
      ...(hasEvicted ? ["EVICTED"] : []),
    ],
    ...rows.map(({ namespace, name, priority, node = NONE, zone = NONE, from, evicted }) => [
      namespace,
      name,
      String(priority),
      node,
      zone,
      ...(hasFrom ? [from ?? NONE] : []),
      ...(hasEvicted ? [evicted.length === 0 ? NONE : evicted.join(", ")] : []),
    ]),
  ]);
}

function countLines(rows: readonly PlacementRow[]): string[] {
  const counts = new Map<string, number>();
  for (const { node = NONE } of rows) counts.set(node, (counts.get(node) ?? 0) + 1);
  const ordered = [...counts].sort(([a], [b]) => (a < b ? -1 : 1));
  return listLines([["NODE", "PLACED"], ...ordered.map(([node, count]) => [node, String(count)])]);
}

/** Groups the unplaced pods by the scheduler's message and by their causes, which one message can hide. */
function unplacedLines(rows: readonly PlacementRow[]): string[] {
  const groups = Map.groupBy(rows, ({ message, causes = [] }) => [message, ...causes].join("\n"));
  return [...groups.values()].flatMap((group, index) => {
    const { outcome = "pending", message = "", causes: [limit, ...details] = [] } = group[0] ?? {};
    return [
      ...(index === 0 ? [] : [""]),
      `${STATUS[outcome]}: ${message}`,
      ...(limit === undefined ? [] : [`  Limiting factor: ${limit}.`]),
      ...details.map((detail) => `    ${detail}`),
      ...group.map(
        ({ namespace, name, from }) => `  ${namespace}/${name}${from === undefined ? "" : ` (from ${from})`}`,
      ),
    ];
  });
}

const STATUS: Readonly<Record<PlacementRow["outcome"], string>> = {
  placed: "Placed",
  pending: "Pending",
  gated: "Gated",
  otherScheduler: "For another scheduler",
};

function heldLines(held: ReadonlyMap<string, HeldPod>): string[] {
  return [...Map.groupBy(held, ([, { returns }]) => returns)].flatMap(([returns, pods]) => [
    returns
      ? "Recreated on a drained node, so that node is not empty:"
      : "Not evicted, so kubectl drain would never finish:",
    ...pods.map(([pod, { node, reason }]) => `  ${pod} (on ${node}): ${reason}`),
  ]);
}

const STRANDED: Readonly<Record<StrandingCause, string>> = {
  statefulSet: "a StatefulSet creates no replacement",
  podReplacementPolicy: "a Job with podReplacementPolicy: Failed creates no replacement",
  toleration: "a pod that tolerates it without tolerationSeconds is not evicted",
};

function strandedLines({ stranded, strandedBy }: PlacementReport): string[] {
  return [...Map.groupBy(strandedBy, ([, cause]) => cause)].flatMap(([cause, pods]) => [
    `Waiting for an unreachable node to return or be deleted (until then, ${STRANDED[cause]}):`,
    ...pods.map(([pod]) => `  ${pod} (on ${stranded.get(pod)})`),
  ]);
}

function lostLines(lost: ReadonlyMap<string, string>): string[] {
  return [
    "Permanently lost, because no controller recreates them:",
    ...Array.from(lost, ([pod, node]) => `  ${pod} (from ${node})`),
  ];
}

function summaryLine({ rows, evicted, lost, held, stranded }: PlacementReport): string {
  const of = (outcome: PlacementRow["outcome"]): number =>
    rows.filter((row) => row.outcome === outcome).length;
  const parts = [`${of("placed")} placed`, `${of("pending")} pending`];
  if (of("gated") > 0) parts.push(`${of("gated")} gated`);
  if (of("otherScheduler") > 0) parts.push(`${of("otherScheduler")} for another scheduler`);
  if (evicted.size > 0) parts.push(`${evicted.size} evicted`);
  const returned = [...held.values()].filter(({ returns }) => returns).length;
  if (held.size > returned) parts.push(`${held.size - returned} not evicted`);
  if (returned > 0) parts.push(`${returned} back on a drained node`);
  if (stranded.size > 0) parts.push(`${stranded.size} waiting for an unreachable node`);
  if (lost.size > 0) parts.push(`${lost.size} permanently lost`);
  return `${counted(rows.length, "pod")}: ${parts.join(", ")}`;
}

/** Shows requests as a percentage of allocatable, as `before → after` if the value changed. */
function utilisationLines(before: readonly ZoneUtilisation[], after: readonly ZoneUtilisation[]): string[] {
  const zones = [...new Set([...before, ...after].map(({ zone }) => zone))].sort();
  const names = [...new Set([...before, ...after].flatMap(({ resources }) => [...resources.keys()]))];
  const at = (list: readonly ZoneUtilisation[], zone: string) => list.find((one) => one.zone === zone);
  return listLines([
    ["ZONE", "NODES", "PODS", ...names.map((name) => name.toUpperCase())],
    ...zones.map((zone) => {
      const [was, is] = [at(before, zone), at(after, zone)];
      return [
        zone,
        arrow(String(was?.nodes ?? 0), String(is?.nodes ?? 0)),
        arrow(String(was?.pods.requested ?? 0), String(is?.pods.requested ?? 0)),
        ...names.map((name) =>
          arrow(utilisationText(was?.resources.get(name)), utilisationText(is?.resources.get(name))),
        ),
      ];
    }),
  ]);
}

function arrow(before: string, after: string): string {
  return before === after ? after : `${before} → ${after}`;
}

function utilisationText(utilisation: ResourceTotals | undefined): string {
  if (utilisation === undefined || utilisation.allocatable === 0) return "–";
  return `${((100 * utilisation.requested) / utilisation.allocatable).toFixed(1)} %`;
}

/**
 * Chooses what the panel beside the topology shows until the reader selects something. Together with the verdict
 * it answers the scenario's question, so the blocks that the scenario is about come first.
 */
import type { CompactRun } from "../../base/metrics/replication.js";
import type { Selection } from "../playback/selection.js";
import { isHarmed } from "../summary/services.js";
import { amountText, type PolicyResults, runValueText } from "../summary/spread.js";
import type { ServiceRow, Summary } from "../summary/types.js";
import { countText, nameText } from "../words.js";
import type { Health } from "./report.js";
import type { Breakdown } from "./run-breakdowns.js";
import type { Cause } from "./run-causes.js";
import {
  isolationResults,
  pendingGroups,
  queueResults,
  requestedResources,
  serviceState,
} from "./run-facts.js";
import type { StageGroup } from "./timeline-types.js";

export interface Highlight {
  readonly title: string;
  readonly rows: readonly HighlightRow[];
  readonly sentences: readonly string[];
}

export interface HighlightRow {
  readonly label: string;
  readonly value: string;
  readonly health?: Health;
  /** The length of a bar, from 0 to 1. */
  readonly fraction?: number;
  /** Gives the bar its colour. */
  readonly stage?: StageGroup;
  /** What a click on the row selects. */
  readonly selection?: Selection;
}

interface Sources {
  readonly summary: Summary;
  /** The results and the runs of the policy that the summary describes. */
  readonly results: PolicyResults;
  readonly runs: readonly CompactRun[];
  readonly causes: readonly Cause[];
  readonly breakdowns: readonly Breakdown[];
}

const ROWS_MAX = 4;
const RULES_MAX = 12;
const FINDINGS_MAX = 4;
/** A stage is listed if it takes at least this fraction of the recovery. */
const STAGE_FRACTION_MIN = 0.05;

export function highlightsOf({ summary, results, runs, causes, breakdowns }: Sources): Highlight[] {
  const worst = summary.runs > 1 ? ", worst run" : "";
  const median = summary.runs > 1 ? ", median run" : "";
  const hasHarm = summary.services.some(isHarmed);
  const services = block(`Services${worst}`, summary.services.map(serviceRow));
  const failures = block(
    "Most affected Service by failure",
    summary.failures.map((harm) => ({ ...serviceRow(harm), label: harm.failure })),
  );
  const findings = sentences("Findings", summary.findings.slice(0, FINDINGS_MAX));
  const stages = breakdowns.flatMap(stageBlock);
  const capacity = [
    ...block(`Mean wait for admission${worst}`, queueRows(results, runs)),
    ...block(`Node pools${median}`, poolRows(results)),
    ...block(`Requested at the peak${median}`, allocationRows(results)),
    ...block(`Pending at the end${worst}`, pendingRows(results)),
  ];
  const rules = isolationResults(results).map(({ rule, text, health }) => ({
    label: rule,
    value: text,
    health,
  }));
  return [
    ...block(`Isolation rules${worst}`, rules, RULES_MAX),
    ...(hasHarm ? [...services, ...causeBlock(causes), ...failures, ...stages, ...findings] : []),
    ...(!hasHarm && summary.services.length > 0 ? [...findings, ...stages, ...services] : []),
    ...capacity,
    ...(summary.services.length === 0 ? [...stages, ...findings] : []),
  ];
}

function block(title: string, rows: readonly HighlightRow[], max = ROWS_MAX): Highlight[] {
  if (rows.length === 0) return [];
  const shown = rows.length > max + 1 ? rows.slice(0, max) : rows;
  const more = rows.length - shown.length;
  return [{ title, rows: shown, sentences: more === 0 ? [] : [`${more} more are in the table below.`] }];
}

function sentences(title: string, texts: readonly string[]): Highlight[] {
  return texts.length === 0 ? [] : [{ title, rows: [], sentences: texts }];
}

function serviceRow(service: ServiceRow): HighlightRow {
  const { name, of, lowestSuccess, recovery } = service;
  const { health, text } = serviceState(service);
  const parts = [
    ...(lowestSuccess ? [`low of ${runValueText(lowestSuccess.worst, "share")}`] : []),
    ...(recovery?.worst.censored ? [text] : []),
    ...(recovery?.worst.censored === false && recovery.worst.value > 0
      ? [`back in ${runValueText(recovery.worst, "s")}`]
      : []),
  ];
  const value = isHarmed(service) && parts.length > 0 ? parts.join(", ") : text;
  return { label: name, value, health, selection: { kind: "service", name: of } };
}

function causeBlock([cause]: readonly Cause[]): Highlight[] {
  if (cause === undefined) return [];
  return sentences(`Cause of ${amountText(cause.fraction, "share")} of the failed requests`, [
    cause.sentence,
    ...(cause.remedy === "" ? [] : [`Fix: ${cause.remedy}`]),
  ]);
}

function stageBlock({ kind, bars }: Breakdown): Highlight[] {
  const [bar] = bars.toSorted((a, b) => (b.slowest?.seconds ?? 0) - (a.slowest?.seconds ?? 0));
  if (bar?.slowest == null) return [];
  const { seconds: total, stages } = bar.slowest;
  const rows = stages
    .filter(({ seconds }) => seconds >= STAGE_FRACTION_MIN * total)
    .map(({ label, group, seconds }) => ({
      label,
      value: amountText(seconds, "s"),
      fraction: seconds / total,
      stage: group,
    }));
  const what = kind === "users" ? "recovery" : "replacement";
  return block(`Slowest ${what}: ${bar.workload}, ${amountText(total, "s")}`, rows, rows.length);
}

/** Scales the bars to the largest amount. */
function bars(rows: readonly { label: string; value: string; amount: number }[]): HighlightRow[] {
  const sorted = rows.toSorted((a, b) => b.amount - a.amount);
  const largest = sorted[0]?.amount || 1;
  return sorted.map(({ label, value, amount }) => ({ label, value, fraction: amount / largest }));
}

function queueRows(results: PolicyResults, runs: readonly CompactRun[]): HighlightRow[] {
  return bars(
    queueResults(results, runs).flatMap(({ queue, meanWait }) =>
      meanWait
        ? { label: queue, value: runValueText(meanWait.worst, "s"), amount: meanWait.worst.value }
        : [],
    ),
  );
}

function poolRows(results: PolicyResults): HighlightRow[] {
  return results.subjects("nodesMax").flatMap((of) => {
    const [nodes, hours] = ["nodesMax", "nodeHours"].map((metric) => results.spread({ metric, of })?.median);
    if (nodes === undefined || hours === undefined) return [];
    const value = `up to ${countText(nodes.value, "node")}, ${runValueText(hours, "hours")} node-hours`;
    return { label: nameText(of), value };
  });
}

function allocationRows(results: PolicyResults): HighlightRow[] {
  return requestedResources(results)
    .map((of) => ({ of, fraction: results.spread({ metric: "utilisationMax", of })?.median.value ?? 0 }))
    .sort((a, b) => b.fraction - a.fraction)
    .map(({ of, fraction }) => ({ label: nameText(of), value: amountText(fraction, "share"), fraction }));
}

function pendingRows({ runs }: PolicyResults): HighlightRow[] {
  return pendingGroups(runs).groups.map(({ reason, pods }) => ({
    label: reason,
    value: amountText(pods, "pods"),
  }));
}

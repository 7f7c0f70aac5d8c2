/** Renders the summary of `run` and `compare`. Every list has a limit, so that it fits a screen at any cluster size. */
import { shownStages } from "../../analysis/diagnosis/stage-text.js";
import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";
import {
  assumptionsText,
  causeText,
  mainCauses,
  STATUS_LABELS,
  settingText,
  unstated,
  withPolicy,
} from "../summary/prose.js";
import { REQUEST_METRICS } from "../summary/services.js";
import type { Headline, ObjectiveResult, Status, Summary } from "../summary/types.js";
import { type Line, labelledLines, type Style, styledLines } from "./styles.js";
import { failureLines, keyNumberLines, rankingLines, serviceLines } from "./summary-tables.js";
import { commandLines, proseWidth, wrapped } from "./wrap.js";

const FINDINGS_MAX = 6;
const OBJECTIVES_MAX = 4;
const ASSUMPTIONS_MAX = 6;

const STATUS_STYLES: Readonly<Record<Status, Style | undefined>> = {
  pass: "good",
  warn: "warning",
  fail: "bad",
  none: undefined,
};

/** Returns sections of lines. `showAll` lifts the limits of the lists. */
export function summarySections(summary: Summary, width: number, showAll: boolean): Line[][] {
  const { incident, findings } = unstated(summary);
  const { verdict, rankings, baseline, policy, keyNumbers, runs } = summary;
  const line = proseWidth(width);
  const isComparison = rankings.length > 0;
  const services = serviceLines(summary, width, showAll);
  const failures = failureLines(summary, width, showAll);
  const numbers = services.length === 0 && !isComparison ? keyNumbers : [];
  const assumed = assumptionsText(summary, showAll ? undefined : ASSUMPTIONS_MAX);
  return [
    verdictLines(verdict, width),
    rankingLines(rankings, width),
    isComparison ? wrapped(withPolicy(policy, baseline), line, "  ") : [],
    failures.length > 0 && summary.services.length === 1 ? [] : services,
    failures,
    keyNumberLines(
      numbers.filter(({ metric }) => !REQUEST_METRICS.includes(metric)),
      runs,
    ),
    [
      ...wrapped(incident, line, "  "),
      ...causeLines(summary, line),
      ...findingLines(findings, line, showAll),
    ],
    worstRunLines(summary, width),
    [...objectiveLines(summary.objectives, line, showAll), ...wrapped(assumed, line, "  ")],
  ];
}

export function verdictLines({ status, headline, detail }: Headline, width: number): Line[] {
  const line = proseWidth(width);
  if (status === "none")
    return [...styledLines(wrapped(headline, line, "  "), "bold"), ...wrapped(detail, line, "  ")];
  const label = { text: `${STATUS_LABELS[status]}  `, style: STATUS_STYLES[status] };
  return [
    ...labelledLines(label, { text: headline, style: "bold" }, line),
    ...labelledLines({ text: " ".repeat(label.text.length) }, { text: detail }, line),
  ];
}

function causeLines(summary: Summary, width: number): Line[] {
  const lines = mainCauses(summary.causes).flatMap((cause) => {
    const label = { text: `${Math.round(100 * cause.share)} %  `.padStart(9), style: "bold" } as const;
    const setting = settingText(cause) === "" ? "" : ` Setting: ${settingText(cause)}.`;
    const remedy = cause.remedy === "" ? "" : `Fix: ${cause.remedy}`;
    return [
      ...labelledLines(label, { text: `${causeText(cause, summary.runs)}${setting}` }, width),
      ...labelledLines({ text: " ".repeat(label.text.length) }, { text: remedy }, width),
    ];
  });
  return lines.length === 0 ? [] : ["Why requests failed:", ...lines];
}

function findingLines(findings: readonly string[], width: number, showAll: boolean): Line[] {
  const shown = showAll || findings.length <= FINDINGS_MAX + 1 ? findings : findings.slice(0, FINDINGS_MAX);
  const more = findings.length - shown.length;
  return [
    ...shown.flatMap((text) => wrapped(text, width, "  ")),
    ...styledLines(more === 0 ? [] : [`… and ${more} more findings (--details)`], "dim"),
  ];
}

function worstRunLines({ worstRun, rankings, runs }: Summary, width: number): Line[] {
  if (worstRun === null) return [];
  const { policy, replication, text, stages, command } = worstRun;
  const isOnlyRun = runs === 1 && rankings.length === 0;
  if (isOnlyRun && stages.length === 0) return [];
  const run = `${rankings.length > 0 ? `${policy}, ` : ""}replication ${replication}`;
  const shown = shownStages(stages.map(({ stage, seconds }) => ({ stage, durationUs: seconds * SECOND })));
  return [
    ...wrapped(`${isOnlyRun ? "" : `Worst run (${run}): `}${text}.`, proseWidth(width), "  "),
    ...shown.map((stage) => `${durationText(stage.seconds * SECOND).padStart(9)}  ${stage.text}`),
    ...(command === null || isOnlyRun ? [] : ["Replay it:", ...commandLines(command, width)]),
  ];
}

const OBJECTIVE_LABELS: Readonly<Record<Status, string>> = {
  pass: "met",
  warn: "WARN",
  fail: "MISSED",
  none: "met",
};

function objectiveLines(objectives: readonly ObjectiveResult[], width: number, showAll: boolean): Line[] {
  const shown =
    showAll || objectives.length <= OBJECTIVES_MAX + 1 ? objectives : objectives.slice(0, OBJECTIVES_MAX);
  const hidden = objectives.slice(shown.length);
  const count = (status: Status): number => hidden.filter((one) => one.status === status).length;
  const more = `… and ${hidden.length} more objectives: ${count("fail")} missed, ${count("warn")} with warnings (--details)`;
  return [
    ...shown.flatMap(({ status, text }) =>
      labelledLines(
        { text: OBJECTIVE_LABELS[status].padEnd(8), style: STATUS_STYLES[status] },
        { text },
        width,
      ),
    ),
    ...styledLines(hidden.length === 0 ? [] : [more], "dim"),
  ];
}

/**
 * The terminal report of an EtcdStudy. It shows the study's question, tables that compare the variants, and a
 * plot of write outage against false (unnecessary) leader elections.
 */

import type { EtcdMetricName } from "../../base/metrics/metric-table.js";
import { valueText } from "../../base/metrics/metric-text.js";
import { counted, fittedTableLines, type TextTable, tableBlocks } from "../../base/text-table.js";
import { durationText } from "../../base/units/duration-text.js";
import { HOUR, SECOND } from "../../base/units/time.js";
import { nameText } from "../../base/words.js";
import type { EtcdExperimentResult } from "../../experiments/results/etcd-result.js";
import type { SummaryRow } from "../../experiments/statistics/summary.js";
import { meanColumn } from "../comparison/metric-columns.js";
import type { EtcdCause } from "../etcd-causes.js";
import type { EtcdDetails } from "../experiment-details.js";
import { closeAmountText } from "../summary/spread.js";
import { SummaryIndex } from "../summary-index.js";
import { comparisonTableSection } from "./comparison-table.js";
import { estimateText, NONE, neverNotes, rangeText } from "./estimates.js";
import { type PlotPoint, plotLines } from "./plot.js";
import { joinedSections, type Line } from "./styles.js";
import { explanationLines } from "./summary.js";
import { setupLines, type VariantTables } from "./variant-output.js";
import { headedBlocks, headedLines, proseLines, proseWidth } from "./wrap.js";

/**
 * If a study with several variants has more clients than this, the client tables are omitted. The CSV files
 * still have the clients' metrics.
 */
const CLIENTS_MAX = 12;
const BAR_WIDTH_MAX = 24;
const BAR_WIDTH_MIN = 8;

export function etcdTables(
  { result, answer }: EtcdDetails,
  folder: string,
  files: readonly string[],
  width: number,
  showAll: boolean,
): VariantTables {
  const { study, runs, jobs, complete } = result;
  const view = new View(result, showAll);
  // The notes explain marks that the tables use, so the tables are formatted first.
  const [main = [], ...tables] =
    runs.length === 0
      ? []
      : [variantLines, eventLines, clientLines, tradeOffLines].map((of) => of(view, width));
  return {
    belowVerdict: causeLines(answer.causes, proseWidth(width), showAll),
    main: [...main, ...proseLines([...noteLines(view), ...slowLines(view)], width)],
    best: (rowsMax) => {
      const names = answer.rankings[0]?.rows.map(({ name }) => name) ?? [];
      const rows = names.map((name) => ({ name, isChosen: false }));
      const columns = answer.rankings.map((ranking) => meanColumn(ranking, names));
      const table = {
        noun: ["variant", "variants"],
        heading: study.rankBy,
        rows,
        columns,
        notes: [],
        file: "summary.csv",
      } as const;
      return comparisonTableSection(table, width, false).slice(0, rowsMax).at(-1)?.lines ?? [];
    },
    further: [...tables, setupLines(study.question, setupText(result), folder, files, width)],
    caveats: complete ? [] : [`Incomplete: ${runs.length} of ${jobs.length} runs finished.`],
  };
}

/** The first screen has room for these besides the table of the variants. */
const CAUSES_MAX = 3;
const CAUSE_LINES_MAX = 18;

function causeLines(causes: readonly EtcdCause[], width: number, showAll: boolean): Line[] {
  const linesOf = (count: number): Line[] =>
    joinedSections([
      ...causes.slice(0, count).map(({ text, advice }, index) => {
        const isRepeated = causes.slice(0, index).some((one) => one.advice.join() === advice.join());
        return explanationLines([text, ...(isRepeated ? [] : advice)], width);
      }),
      count < causes.length ? [`${counted(causes.length - count, "more cause")} (--details).`] : [],
    ]);
  let count = showAll ? causes.length : Math.min(CAUSES_MAX, causes.length);
  while (!showAll && count > 1 && linesOf(count).length > CAUSE_LINES_MAX) count--;
  return linesOf(count);
}

function setupText({ study }: EtcdExperimentResult): string {
  const { name, seed, replications, cells } = study;
  const [first] = cells;
  const spans = new Set(cells.map(({ horizonUs, warmUpUs }) => `${horizonUs - warmUpUs} ${warmUpUs}`));
  const measured =
    first === undefined || spans.size > 1
      ? ""
      : `, ${durationText(first.horizonUs - first.warmUpUs)} after ${durationText(first.warmUpUs)} of warm-up`;
  const what = cells.length === 1 ? "" : `${counted(cells.length, "variant")}, `;
  return `${name}: ${what}${counted(replications, "replication")}${measured}, seed "${seed}"`;
}

/** A column of the main table. */
interface Column {
  readonly title: string;
  readonly metric: EtcdMetricName;
  readonly of: string;
}

const COLUMNS: readonly Column[] = [
  { title: "elections", metric: "elections", of: "group" },
  { title: "false elections", metric: "falseElections", of: "group" },
  { title: "no leader", metric: "leaderless", of: "group" },
  { title: "lost writes", metric: "lostWrites", of: "clients" },
  { title: "oldest lost", metric: "lostAge", of: "clients" },
  { title: "read outage", metric: "linearizableReadOutage", of: "clients" },
  { title: "serializable outage", metric: "serializableReadOutage", of: "clients" },
  { title: "longest gap", metric: "writeOutageLongest", of: "clients" },
  { title: "write outage", metric: "writeOutage", of: "clients" },
];

/** The columns that are dropped, in this order, if the terminal is too narrow. */
const DROPPABLE_COLUMNS: readonly EtcdMetricName[] = [
  "serializableReadOutage",
  "leaderless",
  "writeOutageLongest",
];

/** One line for each variant, with a bar for the write outage. */
function variantLines(view: View, width: number): string[] {
  const general = COLUMNS.filter(({ metric, of }) => view.isNonZero(metric, of));
  if (general.length === 0) return ["There were no elections, and no client had an outage."];
  let columns = [...soleEvent(view), ...general];
  let table = variantTable(view, columns);
  for (const metric of DROPPABLE_COLUMNS) {
    if (tableBlocks(table, width).length === 1) break;
    columns = columns.filter((column) => column.metric !== metric);
    table = variantTable(view, columns);
  }
  const outages = view.variants.map((variant) => view.row(variant, "writeOutage", "clients")?.mean ?? 0);
  const longest = Math.max(...outages);
  const lines = headedLines(table, width - BAR_WIDTH_MIN - 2);
  const headerLines = lines.length - outages.length;
  const widest = Math.max(...lines.map((line) => line.length));
  const barWidth = Math.min(BAR_WIDTH_MAX, width - widest - 2);
  if (longest === 0 || barWidth < BAR_WIDTH_MIN) return headedBlocks(table, width);
  return lines.map((line, index) => {
    const outage = outages[index - headerLines];
    return outage === undefined
      ? line
      : `${line.padEnd(widest)}  ${bar(outage / longest, barWidth)}`.trimEnd();
  });
}

function variantTable(view: View, columns: readonly Column[]): TextTable {
  const rows = view.variants.map((variant, index) => [
    view.label(index),
    ...columns.map(({ metric, of }) => view.text(variant, metric, of)),
  ]);
  return { header: ["", ...columns.map(({ title }) => title)], rows };
}

const EIGHTHS = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"] as const;

function bar(fraction: number, width: number): string {
  const eighths = Math.round(fraction * width * EIGHTHS.length);
  return "█".repeat(Math.floor(eighths / 8)) + (EIGHTHS[eighths % 8] ?? "");
}

/** These events cause no outage, so the time to the next write after them is not shown. */
const HARMLESS: readonly string[] = ["backup", "moveLeader", "start", "addMember", "removeMember"];

function disruptiveEvents(view: View): string[] {
  const harmless = view.eventsOf(HARMLESS);
  return view.subjects("timeToWrite").filter((of) => !harmless.has(of));
}

/**
 * If the study has exactly one disruptive event, returns a column for the main table with the time to the
 * first write after that event. Several events get a table of their own (`eventLines`).
 */
function soleEvent(view: View): Column[] {
  const events = disruptiveEvents(view);
  return events.length !== 1
    ? []
    : events.map((of) => ({ title: `first write after ${nameText(of)}`, metric: "timeToWrite", of }));
}

/**
 * Returns a table of the time from each disruptive event to the first successful write. It is empty if there
 * are fewer than two such events.
 */
function eventLines(view: View, width: number): string[] {
  const events = disruptiveEvents(view);
  if (events.length < 2) return [];
  return subjectLines(view, "Time to the first write after", events, view.textsOf("timeToWrite"), width);
}

const CLIENT_COLUMNS: readonly (readonly [title: string, metric: EtcdMetricName])[] = [
  ["success rate", "answered"],
  ["median", "latencyP50"],
  ["p99", "latencyP99"],
  ["outage", "outage"],
  ["longest", "outageLongest"],
  ["stale reads", "staleReads"],
  ["oldest data", "staleAgeMax"],
];

/**
 * Returns the tables of client metrics. A study with one variant gets a single table with all metrics. With
 * several variants, there is one table for each metric.
 */
function clientLines(view: View, width: number): Line[] {
  const clients = view.subjects("operations");
  const [only, second] = view.variants;
  if (clients.length === 0) return [];
  if (second === undefined) {
    const columns = CLIENT_COLUMNS.filter(([, metric]) => clients.some((of) => view.isNonZero(metric, of)));
    const rows = clients.map((of) => [
      `  ${nameText(of)}`,
      ...columns.map(([, metric]) => view.text(only ?? "", metric, of)),
    ]);
    return fittedTableLines({ header: ["Clients", ...columns.map(([title]) => title)], rows }, width);
  }
  if (clients.length > CLIENTS_MAX) return ["The metrics of each client are in summary.csv."];
  const latency = (variant: string, of: string): string => {
    const means = ["latencyP50", "latencyP99"].map((metric) => view.row(variant, metric, of)?.mean);
    return means.map((ms) => (ms == null ? NONE : valueText(ms, "ms"))).join(" / ");
  };
  const outages = clients.length === 1 ? [] : clients.filter((of) => view.isNonZero("outage", of));
  const ages = clients.filter((of) => view.isNonZero("staleAgeMax", of));
  return joinedSections([
    subjectLines(view, "Latency, median / p99", clients, latency, width),
    subjectLines(view, "Outage", outages, view.textsOf("outage"), width),
    subjectLines(view, "Oldest data read", ages, view.textsOf("staleAgeMax"), width),
  ]);
}

type CellText = (variant: string, of: string) => string;

/** Formats a table with a row for each variant and a column for each subject. It is empty if there are no subjects. */
function subjectLines(
  view: View,
  title: string,
  subjects: readonly string[],
  text: CellText,
  width: number,
): string[] {
  if (subjects.length === 0) return [];
  const rows = view.variants.map((variant, index) => [
    `  ${view.label(index)}`,
    ...subjects.map((of) => text(variant, of)),
  ]);
  return headedBlocks({ header: [title, ...subjects.map(nameText)], rows }, width);
}

/** Plots each variant's write outage against its false leader elections. */
function tradeOffLines({ points }: View, width: number): string[] {
  if (points === undefined) return [];
  return [
    "Write outage in seconds per hour (y) against false elections per hour (x)",
    ...plotLines(points, width),
  ];
}

/**
 * Returns a note if a variant's write outage is probably just slowness. The outage is the sum of all gaps
 * between responses that exceed a threshold. If every response is slightly slower than the threshold, these
 * gaps add up to a long outage although writes kept succeeding.
 */
function slowLines(view: View): string[] {
  const { variants, result } = view;
  const isSlow = (variant: string, index: number): boolean => {
    const gapUs = result.study.cells[index]?.outageGapUs ?? 0;
    const longest = view.row(variant, "writeOutageLongest", "clients")?.mean ?? 0;
    const sum = view.row(variant, "writeOutage", "clients")?.mean ?? 0;
    return longest > 0 && longest * SECOND < 2 * gapUs && sum > 3 * longest;
  };
  if (!variants.some(isSlow)) return [];
  const gaps = [...new Set(result.study.cells.map(({ outageGapUs }) => durationText(outageGapUs)))];
  return [
    `“write outage” is the sum of all gaps between responses longer than ${gaps.join(" or ")}. If the longest gap is barely above that, writes were slow but available.`,
  ];
}

function noteLines(view: View): string[] {
  return [
    ...(view.usedRange
      ? ["“A to B” is the range of the runs, where they are too few for a useful confidence interval."]
      : []),
    ...neverNotes(view.estimated),
  ];
}

/** Letters that identify the variants in the plot. */
const LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/**
 * Gives the report's formatting functions access to the study's summary rows by variant, metric and subject.
 */
class View extends SummaryIndex {
  readonly result: EtcdExperimentResult;
  readonly variants: readonly string[];
  /** The rows that were printed as a mean with its interval. They decide whether the † mark needs its footnote. */
  readonly estimated: SummaryRow[] = [];
  /** Whether the range of the runs was printed in place of a mean. */
  usedRange = false;
  readonly points: PlotPoint[] | undefined;

  constructor(result: EtcdExperimentResult, mayPlot: boolean) {
    super(result.summary);
    this.result = result;
    this.variants = result.study.cells.map(({ name }) => name);
    this.points = mayPlot ? this.#tradeOffPoints() : undefined;
  }

  /**
   * Returns the variant's name. If the report has a plot, the name is preceded by the letter that marks the
   * variant in the plot.
   */
  label(index: number): string {
    const name = this.variants[index] ?? "";
    return this.points === undefined ? name : `${LETTERS[index]} ${name}`;
  }

  text(variant: string, metric: string, of: string): string {
    const row = this.row(variant, metric, of);
    if (row === undefined) return NONE;
    const range = rangeText(row);
    if (range !== undefined) {
      this.usedRange ||= range !== closeAmountText(row.min ?? 0, row.unit);
      return range;
    }
    this.estimated.push(row);
    return estimateText(row);
  }

  textsOf(metric: EtcdMetricName): CellText {
    return (variant, of) => this.text(variant, metric, of);
  }

  /** Returns the names, as `event/NAME`, of the study's events whose action is one of these kinds. */
  eventsOf(kinds: readonly string[]): Set<string> {
    const events = this.result.study.cells.flatMap((variant) => variant.events);
    return new Set(
      events.filter(({ action }) => kinds.includes(action.kind)).map(({ name }) => `event/${name}`),
    );
  }

  /**
   * The points of the plot. Undefined if there are too few or too many variants, or if one of the two metrics
   * is always 0.
   */
  #tradeOffPoints(): PlotPoint[] | undefined {
    const { cells } = this.result.study;
    if (cells.length < 3 || cells.length > LETTERS.length) return undefined;
    if (!this.isNonZero("falseElections", "group") || !this.isNonZero("writeOutage", "clients"))
      return undefined;
    return cells.flatMap(({ name, horizonUs, warmUpUs }, index) => {
      const [x, y] = [this.row(name, "falseElections", "group"), this.row(name, "writeOutage", "clients")];
      const hours = (horizonUs - warmUpUs) / HOUR;
      if (x?.mean == null || y?.mean == null) return [];
      return [{ letter: LETTERS[index] ?? "?", x: x.mean / hours, y: y.mean / hours }];
    });
  }
}

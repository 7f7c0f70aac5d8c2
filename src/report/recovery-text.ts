/** The text of each cell of the recovery table, for the terminal and the pages. */

import type { ScenarioResults } from "../assessment/scenario-results.ts";
import { failureNameOf } from "../base/failures/occurrence-names.ts";
import { amountText, percentText } from "../base/metrics/metric-text.ts";
import { parseSubject } from "../base/metrics/subject.ts";
import { counted } from "../base/text-table.ts";
import { durationText, secondsText } from "../base/units/duration-text.ts";
import { listText, nameText } from "../base/words.ts";
import {
  type FailureOutcome,
  type Measured,
  REQUIREMENTS,
  type RecoveryRow,
  type RecoveryTable,
  type ServiceYear,
  type StoreOutcome,
  type YearlyDowntime,
} from "../outages/types.ts";
import { type CellState, resultWord } from "./data/service-states.ts";
import { lastingText } from "./phrases/lasting.ts";

/** The scenario does not measure the value. */
export const NOT_MEASURED = "–";

/** Whether there is neither traffic nor data, and etcd kept its quorum. */
export function hasNoValues({ rto, wasDown, store, didNotOccur, noQuorum }: FailureOutcome): boolean {
  return rto === null && store === null && !wasDown && !didNotOccur && !noQuorum?.value;
}

/** Counts what a table has no room for. `countOf` is for rows that can each stand for several things. */
export function hiddenText<Row extends RecoveryRow>(
  hidden: readonly Row[],
  noun: string,
  countOf: (rows: readonly Row[]) => number = (rows) => rows.length,
): string {
  if (hidden.length === 0) return "";
  const total = countOf(hidden);
  const counts = (["missed", "atRisk", "met"] as const)
    .map((state) => ({ state, count: countOf(hidden.filter((row) => rowState(row) === state)) }))
    .filter(({ count }) => count > 0);
  const more = `… and ${counted(total, `more ${noun}`)}`;
  if (total > 1 && counts.some(({ state, count }) => state === "met" && count === total))
    return `${more}, all ${resultWord("met")}.`;
  const parts = counts.map(({ state, count }) => `${count} ${resultWord(state)}`);
  return `${more}${parts.length === 0 ? "" : `: ${parts.join(", ")}`}.`;
}

/** Says how long to run if an RTO is unknown, or returns "". */
export function horizonText(failures: readonly FailureOutcome[]): string {
  const open = failures.filter(({ rows }) => rows.some(({ rto }) => rto?.course === "unknown"));
  if (open.length === 0) return "";
  return `Where the RTO is unknown, the run ended first; try ${horizonFlag(open)}.`;
}

/** For example `--horizon 17m`, at which all the failures have settled. */
export function horizonFlag(failures: readonly FailureOutcome[]): string {
  const seconds = failures.reduce(
    (longest, { settlingHorizon = 0, isUncovered }) => Math.max(longest, isUncovered ? 0 : settlingHorizon),
    0,
  );
  return seconds === 0 ? "a longer --horizon" : `--horizon ${Math.ceil(seconds / 60)}m`;
}

/** Names the steps of runbooks whose outages decide an RTO that stands under a failure, or returns "". */
export function stepsText(failures: readonly FailureOutcome[]): string {
  const own = failures.flatMap(({ failure, rows }) =>
    rows.flatMap(({ of, rto }) =>
      rto?.step === undefined || failure.includes(failureNameOf(rto.step)) ? [] : { of, step: rto.step },
    ),
  );
  if (own.length === 0) return "";
  const services = listText([...new Set(own.map(({ of }) => nameText(of)))], 2);
  const steps = listText([...new Set(own.map(({ step }) => step))], 2);
  return `The RTO of ${services} includes the outage that the step ${steps} causes.`;
}

export function sharedText({ sharedFailures: failures = [], addedFailures }: RecoveryTable): string {
  const runs = addedFailures ? "Every run of a listed failure" : "Every run";
  return `${runs} also has the ${failures.length === 1 ? "failure" : "failures"} ${listText(failures)}.`;
}

/** It is the peak, whether or not the outage ended. */
export function failingCell(row: RecoveryRow): string {
  const failing = row.failing === null ? null : (row.peakFailing ?? row.failing);
  if (failing === null) return NOT_MEASURED;
  const rounded = Math.round(100 * failing) / 100;
  return percentText(rounded === 0 || rounded === 1 ? failing : rounded);
}

export function rtoCell({ rto, wasDown, didNotOccur }: RecoveryRow): string {
  if (didNotOccur) return "not tested";
  if (rto === null) return wasDown ? "was down" : NOT_MEASURED;
  // Neither the length of the run nor the scenario's own repair time is a result.
  const { course, value } = rto;
  if (course === "untilRepair") return lastingText(rto);
  return `${course === "unknown" ? "unknown after " : ""}${amountText(value, "s")}`;
}

/** Returns the name of each store, without its namespace unless another store has the same name. */
export function storeNames(stores: readonly StoreOutcome[]): Map<string, string> {
  const short = stores.map(({ store }) =>
    store.startsWith("etcd") ? nameText(store) : parseSubject(store).name,
  );
  const isUnique = new Set(short).size === short.length;
  return new Map(stores.map(({ store }, index) => [store, (isUnique && short[index]) || nameText(store)]));
}

export const UNDAMAGED = "undamaged";

/** Under ransomware, an RPO of 0s would claim that the store withstands it, although the failure does not reach it. */
export function storeCell(
  loss: Pick<RecoveryRow, "store" | "rpo">,
  { kind, stores }: FailureOutcome,
): string {
  const damaged = stores.flatMap(({ store, damage }) => (damage ? store : []));
  const isSpared =
    kind === "dataDamage" && damaged.length > 0 && damaged.every((store) => store !== loss.store);
  return isSpared && loss.rpo?.value === 0 && !loss.rpo.censored ? UNDAMAGED : rpoCell(loss);
}

export function rpoCell({ store, rpo }: Pick<RecoveryRow, "store" | "rpo">): string {
  if (rpo === null) return store === null ? NOT_MEASURED : "not tested";
  return withClusters(rpo.censored ? "no copy" : lossText(rpo, amountText(rpo.value, "s")), rpo);
}

function lossText({ value, isOpen, isUpperBound }: Measured, amount: string): string {
  if (isOpen) return value === 0 ? "unknown" : `at least ${amount}`;
  return isUpperBound ? `up to ${amount}` : amount;
}

function withClusters(text: string, { clusters }: Measured): string {
  return clusters === undefined ? text : `${text} in ${listText(clusters)}`;
}

export function lostWritesCell({ lostWrites }: Pick<RecoveryRow, "lostWrites">): string {
  if (lostWrites === null) return NOT_MEASURED;
  return lostWrites.censored
    ? "all"
    : lossText(lostWrites, amountText(Math.round(lostWrites.value), "writes"));
}

export function quorumCell({ noQuorum }: FailureOutcome): string {
  if (noQuorum === null) return NOT_MEASURED;
  if (noQuorum.censored) return withClusters("lost", noQuorum);
  return withClusters(noQuorum.value === 0 ? "kept" : `${amountText(noQuorum.value, "s")} out`, noQuorum);
}

export function manualActionCell({ rto, manualAction }: RecoveryRow): string {
  return rto === null && manualAction === "no" ? NOT_MEASURED : manualAction;
}

export const METRIC_NAMES: Readonly<Record<string, string>> = { rto: "RTO", rpo: "RPO", writesLost: "RPO" };

/** The result of a row as the screens give it. Its `result` is that of the CSV and the JSON. */
export function rowState({ result, isUndecided, atRisk }: RecoveryRow): Exclude<CellState, "undecided"> {
  if (result === "missed" && !isUndecided) return "missed";
  if (result === "warn" || isUndecided || atRisk) return "atRisk";
  return result === "met" ? "met" : "unjudged";
}

/** A bare "met" is about all of the row's figures. Otherwise the cell says which objective was met. */
export function resultCell(row: RecoveryRow): string {
  const state = rowState(row);
  if (state === "unjudged") return row.isUncovered ? "not covered" : "no objective";
  if (state === "met") return metText(row) ?? "no objective";
  const names = new Set(row.missed.map((metric) => METRIC_NAMES[metric]));
  if (state === "atRisk" || names.has(undefined)) return resultWord(state);
  return `${names.size > 1 ? "both" : [...names].join()} ${resultWord(state)}`;
}

function metText({ bounded, rto, store, isCache }: RecoveryRow): string | undefined {
  const met = bounded.map((metric) => METRIC_NAMES[metric] ?? metric);
  const figures = [...(rto === null ? [] : ["RTO"]), ...(store === null || isCache ? [] : ["RPO"])];
  if (figures.every((name) => met.includes(name))) return "met";
  const figure = figures.find((name) => met.includes(name));
  if (figure !== undefined) return `${figure} met`;
  if (bounded.includes(REQUIREMENTS)) return "recovers";
  if (bounded.includes("fullCapacity")) return "capacity met";
  return bounded.includes("availability") ? "availability met" : undefined;
}

/** Whether the row is met without its whole challenge, which one note under its table then says. */
export function isMetUnsearched(row: RecoveryRow): boolean {
  return rowState(row) === "met" && row.isUnsearched === true;
}

export function yearlyCell({ downtimePerYear }: Pick<RecoveryRow, "downtimePerYear">): string {
  return downtimePerYear === undefined ? NOT_MEASURED : downtimeText(downtimePerYear);
}

/** Returns no sentence if every node and rack was tried. `name` is that of a layout. */
export function selectionSentences(
  ...tables: (Pick<RecoveryTable, "selection"> & { readonly name?: string })[]
): string[] {
  const counts = tables.flatMap(({ selection = [], name }) =>
    selection.map(
      ({ kind, tried, total }) => `${tried} of ${counted(total, kind)}${name ? ` in ${name}` : ""}`,
    ),
  );
  return counts.length === 0
    ? []
    : [`Tried ${listText(counts)}; the others were only screened, and looked no worse.`];
}

/** Returns the expected availability of the worst Service, followed by what it leaves out. It is empty without rates. */
export function yearlySentences(table: Pick<RecoveryTable, "yearly" | "selection">): string[] {
  return yearlyFacts(table, "; raise the horizon");
}

/** `advice` continues the sentence about an outage that had not settled. */
export function yearlyFacts(
  { yearly, selection }: Pick<RecoveryTable, "yearly" | "selection">,
  advice = "",
): string[] {
  const worst = yearly?.services[0];
  if (yearly === undefined || worst === undefined) return [];
  const { services, overlapSeconds, notIncluded, extrapolatedAfterSeconds } = yearly;
  const failing = services.reduce((most, one) => (one.failingAnyway > most.failingAnyway ? one : most));
  const uncertain = services.find(({ downtime }) => downtime.certainty !== "settled");
  const notes = [
    uncertain?.downtime.certainty === "lowerBound" && `${nameText(uncertain.of)} stays down after a repair.`,
    uncertain?.downtime.certainty === "unsettled" && `An outage had not settled${advice}.`,
    extrapolatedAfterSeconds !== undefined &&
      `Outages of over ${roundedText(extrapolatedAfterSeconds)} are assumed to last until the repair.`,
    selection !== undefined && "The machines that were not tried are estimated from a random sample.",
    overlapSeconds >= 1 && `Overlapping failures could add up to ${roundedText(overlapSeconds)}.`,
    notIncluded.length > 0 && `Not included: ${listText(notIncluded, 2)}.`,
    failing.failingAnyway >= FAILING_SHOWN_MIN &&
      `Without any failure, ${percentText(failing.failingAnyway)} of the requests to ${nameText(failing.of)} fail.`,
  ].filter((note) => note !== false);
  const sentence = `Expected availability of ${nameText(worst.of)}: ${availabilityText(worst)}${sourceText(worst)}.`;
  // A short summary has only the first entry, and must not show the value without this limit.
  const limit = yearly.omitsClusterLoss ? " This leaves out the loss of a cluster, which has no rate." : "";
  return [sentence + limit, ...notes];
}

/** At three nines, this many failed requests would be all of the downtime. */
const FAILING_SHOWN_MIN = 0.001;

/** For example `99.991 % (47m a year)`. It has two digits after the nines, so it never rounds up to 100 %. */
export function availabilityText({ availability, downtime }: ServiceYear): string {
  const [, exponent] = (100 * (1 - availability)).toExponential(1).split("e");
  const percent = Number((100 * availability).toFixed(Math.min(7, Math.max(0, 1 - Number(exponent)))));
  const bound = { settled: "", unsettled: "about ", lowerBound: "at most " }[downtime.certainty];
  return `${bound}${percent} % (${downtimeText(downtime)} a year)`;
}

function sourceText({ dominant }: ServiceYear): string {
  if (dominant === null) return "";
  const { failure, fraction } = dominant;
  if (fraction <= 0.5) return `, ${percentText(fraction)} of it from ${failure}`;
  return `, ${fraction < 1 ? "mostly " : ""}from ${failure}`;
}

function downtimeText({ seconds, certainty }: YearlyDowntime): string {
  return `${{ settled: "", unsettled: "~", lowerBound: "> " }[certainty]}${roundedText(seconds)}`;
}

/** An estimate gets at most two units, and no seconds from 10 minutes on. */
function roundedText(seconds: number): string {
  const step = seconds >= 86_400 ? 3_600 : seconds >= 600 ? 60 : 1;
  return seconds > 0 && seconds < 1 ? "< 1s" : secondsText(Math.round(seconds / step) * step);
}

/** The length of the longest run after its warm-up. */
export function measuredText({
  horizonUs,
  warmUpUs,
  finishJobs,
  runs,
}: Pick<ScenarioResults, "horizonUs" | "warmUpUs" | "finishJobs" | "runs">): string {
  const varies = finishJobs || runs.some(({ endUs = horizonUs }) => endUs < horizonUs);
  return `${varies ? "up to " : ""}${durationText(horizonUs - warmUpUs)}`;
}

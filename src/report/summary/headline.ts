/**
 * Says in one sentence what happened to a Service: how many requests failed, for how long, under which failure
 * and in how many runs. The numbers of the sentence always belong together, so they come from one run, or from
 * runs that ended alike.
 */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import { isDown } from "../../base/metrics/down.ts";
import { amountText, requestsText } from "../../base/metrics/metric-text.ts";
import { recoveryIn } from "../../base/metrics/outage-ends.ts";
import { outageStartUs, type RunValue } from "../../base/metrics/replication.ts";
import { interventionTimesUs } from "../../base/metrics/runbooks.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { meanOf } from "../../base/units/lists.ts";
import { SECOND } from "../../base/units/time.ts";
import { capitalised } from "../../base/words.ts";
import { rowsOf } from "../../outages/recovery-time.ts";
import { failingTimeText } from "../causes.ts";
import {
  type Incident,
  incidentClause,
  incidentsNamed,
  incidentsOf,
  type StepIncident,
} from "../incidents.ts";
import type { Sentence } from "./prose.ts";
import { isUnrecovered, type RunHarm, rowOfService, runHarms, slowestFailure } from "./services.ts";
import type { PolicyResults } from "./spread.ts";
import type { ServiceRow } from "./types.ts";

export interface HarmHeadline extends Sentence {
  /** The lowest success rate that the sentence accounts for. */
  readonly lowestSuccess: number;
  /** False if the sentence only counts failed requests, because injected failures explain few or none of them. */
  readonly isAboutFailure: boolean;
}

/** Success rates that are closer than this are reported as one. */
export const SIMILAR_RATE_MAX = 0.1;

/** `followsRto` says that the verdict already has a sentence on the Service's missed RTO. */
export function harmHeadline(results: PolicyResults, service: ServiceRow, followsRto = false): HarmHeadline {
  const outages = runHarms(results, service.of).flatMap((harm) => outageOf(results, service, harm) ?? []);
  const worst = outages.find(({ replication }) => replication === service.recovery?.worst.replication);
  if (worst === undefined || (!isUnrecovered(service) && isMostlyUnrelated(results, service)))
    return {
      text: `${lostRequestsClause(results, service)}.`,
      startsWithName: true,
      lowestSuccess: 0,
      isAboutFailure: false,
    };
  const { name } = service;
  if (isUnrecovered(service)) {
    const same = outages.filter(({ censored }) => censored);
    if (same.some(({ replication }) => results.needsRepair(service.of, replication))) {
      const harm = followsRto ? `Requests to ${name} kept failing` : `${name} did not recover by itself`;
      const text = `${harm} after ${failureText(results, same).text}`;
      return {
        text: `${text}${runsText(same, results)}.`,
        startsWithName: !followsRto,
        lowestSuccess: 0,
        isAboutFailure: true,
      };
    }
    const time = amountText(Math.min(...same.map(({ value }) => value)), "s");
    const state = same.every(({ stayedDown }) => stayedDown) ? "was still down at" : "had not recovered by";
    const since = same.some(({ isLater }) => isLater) ? "into an outage that began after" : "after";
    const text = `${name} ${state} the end of the run, ${time} ${since} ${failureText(results, same).text}`;
    return {
      text: `${text}${runsText(same, results)}.`,
      startsWithName: true,
      lowestSuccess: 0,
      isAboutFailure: true,
    };
  }
  if (worst.stayedDown) {
    const same = outages.filter(({ stayedDown }) => stayedDown);
    const upTo = same.every((one) => timeText(one) === timeText(worst)) ? "" : "up to ";
    const text = `${name} was down for ${upTo}${timeText(worst)} ${whenText(results, same)}`;
    return {
      text: `${text}${runsText(same, results)}.`,
      startsWithName: true,
      lowestSuccess: 0,
      isAboutFailure: true,
    };
  }
  const areAlike = outages.every((one) => partialClause(name, one) === partialClause(name, worst));
  const when = whenText(results, areAlike ? outages : [worst]);
  const runs = areAlike ? runsText(outages, results) : worstOfText(results);
  // "Up to" also covers a run that was slightly shorter but deeper, so that it agrees with the table of Services.
  const lowest = service.lowestSuccess?.worst.value ?? 1;
  const isSimilar = lowest < worst.lowestSuccess && lowest > worst.lowestSuccess - SIMILAR_RATE_MAX;
  // The table has the peak of all runs, so the sentence has it too, unless that was a total outage.
  const peak = Math.min(...outages.map((one) => (isDown(one.lowestSuccess) ? 1 : one.lowestSuccess)));
  const lowestSuccess = Math.min(peak, isSimilar && !areAlike ? lowest : worst.lowestSuccess);
  const text = `${capitalised(partialClause(name, { ...worst, lowestSuccess }))} ${when}${runs}.`;
  return { text, startsWithName: false, lowestSuccess, isAboutFailure: true };
}

function partialClause(service: string, outage: Outage): string {
  if (2 * outage.longestDownUs > outage.value * SECOND) {
    const down = durationText(outage.longestDownUs);
    return `requests to ${service} failed for ${timeText(outage)} (for at least ${down} of that, every request failed)`;
  }
  const failing = 1 - outage.lowestSuccess;
  const part = isDown(outage.lowestSuccess) ? "some or all" : `up to ${amountText(failing, "share")} of the`;
  return `${part} requests to ${service} failed for ${timeText(outage)}`;
}

/** Whether the injected failures explain less than a quarter of the failed requests of the worst run. */
function isMostlyUnrelated(results: PolicyResults, service: ServiceRow): boolean {
  const { replication, value } = service.failedRequests.worst;
  const rows =
    results.run(replication)?.failures.filter(({ workload }) => service.workloads.includes(workload)) ?? [];
  return rows.reduce((sum, { lostRequests }) => sum + lostRequests, 0) < value / 4;
}

/** Says that no request failed, and under which failures. */
export function noHarmHeadline(results: PolicyResults): string {
  const runs = results.runs.map((run) => ({
    incidents: incidentsOf({ runs: [run] }).filter(({ scope }) => scope !== ""),
  }));
  const hadFailures = runs.every(({ incidents }) => incidents.length > 0);
  return `All requests succeeded${hadFailures ? ` ${whenText(results, runs)}` : ""}${runsText(results.runs, results)}.`;
}

/** The slowest recovery of a Service in one run. `value` is its length in seconds. */
interface Outage extends RunValue {
  readonly lowestSuccess: number;
  /** Whether the Service was down from the failure until the recovery. */
  readonly stayedDown: boolean;
  /** Whether it is a later outage, whose length does not count from the failure. */
  readonly isLater: boolean;
  /** Whether it began after the repair, and after a step that followed the repair. */
  readonly isOnWayBack: boolean;
  /** A lower bound on the longest time for which it was down, in whole intervals of the time series. */
  readonly longestDownUs: number;
  /** The failures and steps that are to blame. It is empty if the outage is not attributed. */
  readonly incidents: readonly (Incident | StepIncident)[];
}

function outageOf(results: PolicyResults, service: ServiceRow, harm: RunHarm): Outage | undefined {
  const { recovery } = harm;
  const run = results.run(harm.replication);
  if (run === undefined || recovery === undefined || recovery.value === 0) return undefined;
  const slowest = slowestFailure(run.failures, service);
  if (slowest === undefined) return undefined;
  const { row, minShare } = slowest;
  const fromUs = outageStartUs(rowOfService(row, service.of));
  const untilUs = fromUs + Math.round(recovery.value * SECOND);
  const blamed = rowsOf(run, service.of).flatMap((one) => {
    const { rtoUs, outageAfterUs = 0, isUnattributed } = recoveryIn(one, service.of);
    const startUs = one.atUs + outageAfterUs;
    return !isUnattributed && rtoUs > 0 && startUs < untilUs && startUs + rtoUs > fromUs ? one.failure : [];
  });
  const incidents = incidentsNamed(run, blamed);
  const rates = isDown(minShare) ? successRates(run, service, fromUs, untilUs) : [];
  const stayedDown = rates.length > 0 && isDown(meanOf(rates));
  const longestDownUs = longestDownCount(rates) * (run.series?.intervalUs ?? 0);
  const isLater = fromUs > row.atUs;
  const repairUs = row.kind === "step" ? Infinity : (row.endedUs ?? Infinity);
  const isOnWayBack = interventionTimesUs(run.runbooks ?? []).some((us) => repairUs <= us && us <= fromUs);
  return { ...recovery, lowestSuccess: minShare, stayedDown, isLater, isOnWayBack, longestDownUs, incidents };
}

/** Returns the success rate in each interval of the time series that lies wholly within the period. */
function successRates(
  { series }: PolicyResults["runs"][number],
  { of }: ServiceRow,
  fromUs: number,
  untilUs: number,
): number[] {
  if (series === undefined) return [];
  const column = series.columns.indexOf(`availability/${qualifiedName(of)}`);
  const rows = series.rows.slice(
    Math.ceil(fromUs / series.intervalUs),
    Math.floor(untilUs / series.intervalUs),
  );
  return rows.map((row) => row[column] ?? 1);
}

function longestDownCount(rates: readonly number[]): number {
  let longest = 0;
  let current = 0;
  for (const rate of rates) {
    current = isDown(rate) ? current + 1 : 0;
    longest = Math.max(longest, current);
  }
  return longest;
}

function timeText({ value }: Outage): string {
  return durationText(value * SECOND);
}

type WithIncidents = Pick<Outage, "incidents"> & Partial<Pick<Outage, "isOnWayBack">>;

function whenText(results: PolicyResults, runs: readonly WithIncidents[]): string {
  const { text, isClause } = failureText(results, runs);
  if (runs.length > 0 && runs.every(({ isOnWayBack, incidents }) => isOnWayBack && incidents.length > 0))
    return `on the way back after ${text}`;
  return `${isClause ? "when" : "under"} ${text}`;
}

/** Describes the failures of some runs as precisely as they agree: by target, by kind of target, or by name. */
function failureText(
  { terms }: PolicyResults,
  runs: readonly WithIncidents[],
): { text: string; isClause: boolean } {
  if (runs.some(({ incidents }) => incidents.length === 0))
    return { text: "the failures, none of which could be shown to be the cause", isClause: false };
  for (const withNames of [true, false]) {
    const clauses = new Set(runs.map(({ incidents }) => incidentClause(incidents, withNames, terms)));
    const [text] = clauses;
    if (clauses.size === 1 && text !== undefined) return { text, isClause: true };
  }
  const all = runs.flatMap(({ incidents }) => incidents);
  const conjunction = runs.every(({ incidents }) => incidents.length === 1) ? "or" : "and";
  const parts = Array.from(
    Map.groupBy(all, ({ kind }) => (kind === "step" ? "step" : "failure")),
    ([noun, own]) => {
      const names = [...new Set(own.map(({ name }) => failureNameOf(name)))];
      return names.length > 2
        ? `${conjunction === "or" ? "any of " : ""}${names.length} ${noun}s`
        : `${noun} ${names.join(` ${conjunction} `)}`;
    },
  );
  return { text: parts.join(`, ${conjunction} `), isClause: false };
}

/** Describes harm that no injected failure caused, in the run that lost the most requests. */
export function lostRequestsClause(results: PolicyResults, { name, of, failedRequests }: ServiceRow): string {
  const clause = ({ replication, value }: RunValue): string =>
    `${name} lost ${requestsText(value)} ${failingTimeText(results.run(replication) ?? { causes: [] }, of)}`.trimEnd();
  const harmed = results.values({ metric: "requestsLost", of }).filter(({ value }) => value > 0);
  const worst = clause(failedRequests.worst);
  const areAlike = harmed.every((one) => clause(one) === worst);
  return worst + (areAlike ? runsText(harmed, results) : worstOfText(results));
}

function runsText(affected: readonly { readonly replication: number }[], results: PolicyResults): string {
  const total = results.ownRuns.length;
  if (results.ownCount(affected) < total) return results.inRuns(affected);
  if (total === 1) return "";
  return total === 2 ? " (both runs)" : ` (all ${total} runs)`;
}

function worstOfText({ runs, ownRuns }: PolicyResults): string {
  const sampledCount = runs.length - ownRuns.length;
  const sampled = sampledCount === 0 ? "" : ` and ${sampledCount} of the challenge`;
  return ` (${runs.length === 2 ? "worse" : "worst"} of ${counted(ownRuns.length, "run")}${sampled})`;
}

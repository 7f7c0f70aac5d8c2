/**
 * Compares a recording of node crashes in a real cluster with simulations of it, using the tolerances in the
 * recordings' documentation.
 *
 * A "pass" here is one of the node lifecycle controller's periodic node health checks
 * (--node-monitor-period). The simulations take the timing of these passes and the last heartbeats of the
 * crashed nodes from the recording. Other timings are random for each seed.
 */
import type { ElectionTimes } from "./flags.ts";
import type { Recording } from "./recording.ts";
import { EVERY_RANK, meanOf, median, ranksApart, spread } from "./samples.ts";
import type { CrashStages, Replacement, Stages } from "./stages.ts";

/** The formatted comparison of one quantity. Values are in seconds unless stated otherwise. */
export interface Check {
  readonly quantity: string;
  readonly tolerance: string;
  readonly measured: string;
  readonly simulated: string;
  /** The deviation between the measured and simulated values. */
  readonly off: string;
  readonly pass: boolean;
  /** If the check fails, the deviation from each condition that does not hold. The keys name the units. */
  readonly deviations?: Readonly<Record<string, number>>;
}

/** The settings of the recorded controllers. */
export interface ControllerSettings {
  readonly periodMs: number;
  readonly graceMs: number;
  readonly elections: Readonly<Record<"kube-controller-manager" | "kube-scheduler", ElectionTimes>>;
  readonly evictionRate: number;
  readonly secondaryEvictionRate: number;
  readonly tolerationMs: number;
}

/**
 * An EndpointSlice sync that needs a retry is expected to be delayed by this much, plus or minus {@link
 * STEP_MS}. Delays of at least `LATE_FROM_MS` count as retries.
 */
const LATE_MS = 1000;
const LATE_FROM_MS = 700;
/**
 * The tolerance for the time between two consecutive events, such as a node becoming Unknown and being
 * tainted. It covers the timing noise of the recording machine.
 */
const STEP_MS = 300;
const MEDIAN_STEP_MS = 100;
/**
 * The tolerance for the median delay when many nodes become Unknown at once. About twenty controller workers
 * then queue for the API client, in an order that depends on timing noise. The other quantiles vary more, so
 * they have a looser tolerance.
 */
const MEDIAN_MS = 300;
const OUTER_QUANTILES: readonly number[] = [0.1, 0.25, 0.75, 0.9];
const OUTER_QUANTILES_MS = 500;
/**
 * If more than `TOGETHER_NODES` nodes recover within a second, the tolerance for removing their NoSchedule
 * taints is `TOGETHER_MS`.
 */
const TOGETHER_NODES = 20;
const TOGETHER_MS = 2000;
/**
 * The minimum fraction of the seeds in which a node must become Unknown at the recorded time. It is low,
 * because a grace period that ends close to one of the controller's periodic health checks may be noticed by
 * that check or the next.
 */
const AGREEING_SEEDS = 0.1;
const UNKNOWN_MS = 500;
/**
 * The minimum fraction of the seeds in which a zone's NoExecute tainting must pause and resume in the
 * recorded order.
 */
const SAME_ORDER_SEEDS = 0.9;

interface Runs {
  readonly recording: Recording;
  readonly measured: Stages;
  readonly simulated: readonly Stages[];
  readonly rules: ControllerSettings;
  readonly zones: boolean;
}

/** Returns all checks for a recording of single node crashes or zone failures. */
export function compare(
  recording: Recording,
  measured: Stages,
  simulated: readonly Stages[],
  rules: ControllerSettings,
): Check[] {
  const zones = recording.family === "zones";
  const runs: Runs = {
    recording,
    measured,
    simulated,
    rules,
    zones,
  };
  return [
    unknownByCrash(measured, simulated),
    unknownMean(measured, simulated),
    steps("Unknown → NoSchedule", runs, (crash) => since(crash.unknown, [crash.noSchedule])),
    zones
      ? firstNoExecute(measured, simulated)
      : steps("Unknown → NoExecute", runs, (crash) => since(crash.unknown, [crash.noExecute])),
    steps("Unknown → pod NotReady", runs, (crash) =>
      since(
        crash.unknown,
        crash.pods.map((pod) => pod.notReady),
      ),
    ),
    ...endpoints(runs),
    deletions(runs),
    ...replacements(runs),
    ...(zones ? [...zoneChecks(runs), ...recoveries(runs)] : []),
  ].filter((check) => check !== undefined);
}

/**
 * Compares the times at which crashed nodes became Ready=Unknown. For nodes that crashed together, the sorted
 * times are compared regardless of node names, because the real controller processes nodes in hash map order.
 */
function unknownByCrash(measured: Stages, simulated: readonly Stages[]): Check {
  let worst = 0;
  let edges = 0;
  let misses = 0;
  for (const indices of crashedTogether(measured)) {
    const unknowns = (stages: Stages): number[] =>
      indices.flatMap((index) => stages.crashes[index]?.unknown ?? []).sort((a, b) => a - b);
    const recorded = unknowns(measured);
    const found = simulated.map(unknowns);
    for (let rank = 0; rank < indices.length; rank++) {
      const at = recorded[rank];
      const near = found.flatMap((times) => times.slice(rank, rank + 1)).filter((time) => isNear(time, at));
      const agreeing = at === undefined ? found.filter((times) => times.length <= rank).length : near.length;
      const fraction = agreeing / simulated.length;
      if (fraction < AGREEING_SEEDS) misses++;
      else if (fraction < 1 - AGREEING_SEEDS) edges++;
      if (at !== undefined && near.length > 0) worst = Math.max(worst, Math.abs(median(near) - at));
    }
  }
  const all = (stages: Stages): number[] =>
    stages.crashes.flatMap((crash) => since(crash.crash.ms, [crash.unknown]));
  return {
    quantity: "crash → Unknown, per node",
    tolerance: "±0.5 s",
    measured: spread(all(measured)),
    simulated: spread(simulated.flatMap(all)),
    off: `${seconds(worst)} at most; ${misses} missed, ${edges} of ${measured.crashes.length} near a pass boundary`,
    pass: misses === 0,
  };
}

function isNear(time: number, at: number | undefined): boolean {
  return at !== undefined && Math.abs(time - at) <= UNKNOWN_MS;
}

/** Groups the indexes of the crashes by time and zone. */
function crashedTogether(stages: Stages): number[][] {
  const groups = new Map<string, number[]>();
  stages.crashes.forEach((crash, index) => {
    const key = `${crash.crash.ms}/${zoneOf(crash)}`;
    groups.getOrInsert(key, []).push(index);
  });
  return [...groups.values()];
}

function unknownMean(measured: Stages, simulated: readonly Stages[]): Check {
  const of = (stages: Stages): number[] =>
    stages.crashes.flatMap((crash) => since(crash.crash.ms, [crash.unknown]));
  const off = Math.abs(meanOf(of(measured)) - meanOf(simulated.flatMap(of)));
  return {
    quantity: "crash → Unknown, mean",
    tolerance: "±1 s",
    measured: seconds(meanOf(of(measured))),
    simulated: seconds(meanOf(simulated.flatMap(of))),
    off: seconds(off),
    pass: off <= 1000,
  };
}

/**
 * Compares one delay that follows each crash, such as from Ready=Unknown to the NoSchedule taint. `of`
 * extracts the delays of a crash.
 */
function steps(
  quantity: string,
  { measured, simulated, zones }: Runs,
  of: (crash: CrashStages) => number[],
  toleranceMs = STEP_MS,
): Check | undefined {
  const all = (stages: Stages): number[] => stages.crashes.flatMap(of);
  return ranked(quantity, all(measured), simulated.map(all), zones, toleranceMs);
}

function ranked(
  quantity: string,
  measured: readonly number[],
  simulated: readonly (readonly number[])[],
  together: boolean,
  toleranceMs: number,
): Check | undefined {
  // Skip the check if the event was never recorded, or was recorded once and occurs in fewer than half of the
  // simulations.
  const rare = simulated.filter((values) => values.length > 0).length * 2 < simulated.length;
  if (measured.length === 0 || (measured.length === 1 && rare)) return undefined;
  const columns = { quantity, measured: spread(measured), simulated: spread(simulated.flat()) };
  if (!together || toleranceMs > STEP_MS) {
    const off = ranksApart(measured, simulated, EVERY_RANK);
    const tolerance = `±${seconds(toleranceMs)}, rank by rank`;
    return { ...columns, tolerance, off: `${seconds(off)} at most`, pass: off <= toleranceMs };
  }
  const middle = ranksApart(measured, simulated, [0.5]);
  const outer = ranksApart(measured, simulated, OUTER_QUANTILES);
  return {
    ...columns,
    tolerance: `median ±${seconds(MEDIAN_MS)}; 10 % to 90 % ±${seconds(OUTER_QUANTILES_MS)}`,
    off: `${seconds(middle)}; ${seconds(outer)}`,
    pass: middle <= MEDIAN_MS && outer <= OUTER_QUANTILES_MS,
  };
}

/**
 * Checks the delay from a zone's first Unknown node to its first NoExecute taint, which the eviction rate
 * limit does not hold back. The delay is either 0.1 s or more than 1 s. It depends on whether the taint
 * worker, which runs every 100 ms, acts before marking pods NotReady has used up the API client's burst. The
 * recorded delay therefore only has to lie within the simulated range.
 */
function firstNoExecute(measured: Stages, simulated: readonly Stages[]): Check {
  const first = (stages: Stages, zone: string): number[] => {
    const crashes = stages.crashes.filter((crash) => zoneOf(crash) === zone);
    return since(earliest(crashes.map((crash) => crash.unknown)), [
      earliest(crashes.map((crash) => crash.noExecute)),
    ]);
  };
  const zones = zonesOf(measured);
  const recorded = zones.flatMap((zone) => first(measured, zone));
  const found = simulated.flatMap((stages) => zones.flatMap((zone) => first(stages, zone)));
  const outside = recorded.map((delay) =>
    Math.max(Math.min(...found) - delay, delay - Math.max(...found), 0),
  );
  const off = Math.max(0, ...outside);
  return {
    quantity: "first Unknown → first NoExecute, by zone",
    tolerance: `simulated range ±${seconds(STEP_MS)}`,
    measured: spread(recorded),
    simulated: spread(found),
    off: `${seconds(off)} outside`,
    pass: off <= STEP_MS,
  };
}

function endpoints({ zones, measured, simulated }: Runs): Check[] {
  const all = (stages: Stages): number[] =>
    stages.crashes.flatMap((crash) => crash.pods.flatMap((pod) => since(pod.notReady, [pod.endpointOut])));
  const recorded = all(measured);
  const found = simulated.map(all);
  const soon = (delays: readonly number[]): number[] => delays.filter((delay) => delay < LATE_FROM_MS);
  const late = (delays: readonly number[]): number[] => delays.filter((delay) => delay >= LATE_FROM_MS);
  const checks: Check[] = [];
  const prompt = ranked("pod NotReady → endpoint removed", soon(recorded), found.map(soon), zones, STEP_MS);
  if (prompt !== undefined) checks.push(prompt);
  if (recorded.length === 0) return checks;
  const lateOwn = late(recorded);
  const lateFound = late(found.flat());
  const fraction = lateFound.length / found.flat().length;
  // Require a minimum fraction of retries only for single node crashes with at least two recorded retries. A
  // single retry may be a coincidence.
  const min = zones || lateOwn.length < 2 ? 0 : Math.min(0.02, lateOwn.length / recorded.length / 2);
  const off = lateFound.length === 0 ? 0 : Math.abs(median(lateFound) - LATE_MS);
  checks.push({
    quantity: "... of which delayed by a retry",
    tolerance: `${percent(min)} to 20 %, at 1.0 ± 0.3 s`,
    measured: `${percent(lateOwn.length / recorded.length)}, ${spread(lateOwn)}`,
    simulated: `${percent(fraction)}, ${spread(lateFound)}`,
    off: `${seconds(off)} from 1 s in the median`,
    pass: fraction >= min && fraction <= 0.2 && off <= STEP_MS,
  });
  return checks;
}

/** With more pods than this on a node, the controller's API rate limit delays their deletion. */
const DENSE_PODS = 10;

function deletions(runs: Runs): Check | undefined {
  const dense = runs.measured.crashes.some((crash) => crash.pods.length > DENSE_PODS);
  return steps(
    "NoExecute + toleration → pod deleted",
    runs,
    (crash) =>
      crash.pods
        .flatMap(({ deleting }) =>
          since(
            crash.noExecutes.findLast((at) => at <= (deleting ?? 0)),
            [deleting],
          ),
        )
        .map((delay) => delay - runs.rules.tolerationMs),
    dense && !runs.zones ? 500 : STEP_MS,
  );
}

function replacements({ recording, measured, simulated }: Runs): Check[] {
  const check = (quantity: string, of: (one: Replacement) => number[], target?: number): Check[] => {
    const recorded = measured.replacements.flatMap(of);
    const found = simulated.flatMap((stages) => stages.replacements.flatMap(of));
    if (recorded.length === 0) return [];
    const off = Math.abs(median(found) - (target ?? median(recorded)));
    return [
      {
        quantity,
        tolerance: target === undefined ? "median ±0.1 s" : `median ${seconds(target)} ±0.1 s`,
        measured: spread(recorded),
        simulated: spread(found),
        off: seconds(off),
        pass: found.length > 0 && off <= MEDIAN_STEP_MS,
      },
    ];
  };
  return [
    ...check("pod deleted → replacement created", (one) => since(one.deleted, [one.created])),
    ...check("created → bound", (one) => since(one.created, [one.bound])),
    ...check("bound → Ready", (one) => since(one.bound, [one.ready]), recording.startDelayMs),
    ...check("Ready → endpoint added", (one) => since(one.ready, [one.endpointIn])),
  ];
}

/** Compares the number, times and spacing of each zone's NoExecute taints. */
function zoneChecks({ recording, measured, simulated, rules }: Runs): Check[] {
  const startMs = recording.crashes[0]?.ms ?? 0;
  const passMs = rules.periodMs + UNKNOWN_MS;
  return zonesOf(measured).flatMap((zone) => {
    const taints = (stages: Stages): number[] =>
      stages.crashes
        .filter((crash) => zoneOf(crash) === zone)
        .flatMap((crash) => since(startMs, crash.noExecutes))
        .sort((a, b) => a - b);
    const recorded = taints(measured);
    // Ignore simulated taints after the end of the recording. Taints within one node monitor period of the
    // end may be missing from either side.
    const endMs = recording.endMs - startMs;
    const sure = recorded.filter((at) => at < endMs - passMs).length;
    const found = simulated.map(taints);
    // Allow one taint more or fewer. The last taint before tainting stops may or may not go to a node that is
    // about to recover.
    const counted = found.filter((times) => {
      const before = times.filter((at) => at <= endMs).length;
      return before >= sure - 1 && times.filter((at) => at < endMs - passMs).length <= recorded.length + 1;
    });
    const off = Math.max(
      0,
      ...recorded.slice(0, sure).map((at, rank) => {
        const there = found.flatMap((times) => times.slice(rank, rank + 1));
        return there.length === 0 ? Number.POSITIVE_INFINITY : Math.abs(median(there) - at);
      }),
    );
    const order = gapPattern(recorded.slice(0, Math.max(sure, 1)), rules);
    const same = found.filter(
      (times) => gapPattern(times.slice(0, Math.max(sure, 1)), rules) === order,
    ).length;
    return [
      {
        quantity: `zone ${zone}: NoExecute taints`,
        tolerance: `count ±1; each ±1 pass (${seconds(passMs)})`,
        measured: `${recorded.length}: ${spread(recorded)}`,
        simulated: `${spreadOfCounts(found)}: ${spread(found.flat())}`,
        off: `${seconds(off)} at most; count as recorded in ${counted.length} of ${found.length} seeds`,
        pass: off <= passMs && counted.length >= SAME_ORDER_SEEDS * found.length,
      },
      {
        quantity: `zone ${zone}: order of taints, stops and resumptions`,
        tolerance: "as recorded",
        measured: order,
        simulated: mostCommon(found.map((times) => gapPattern(times.slice(0, Math.max(sure, 1)), rules))),
        off: `the same in ${same} of ${found.length} seeds`,
        pass: same >= SAME_ORDER_SEEDS * found.length,
        deviations: { "fraction of seeds": 1 - same / found.length },
      },
      ...tokenGaps(zone, recorded, found, rules),
    ];
  });
}

/**
 * Compares the regular gaps between a zone's NoExecute taints, which are about 1 / rate seconds long. It does
 * so for the normal and the secondary node eviction rate.
 */
function tokenGaps(
  zone: string,
  recorded: readonly number[],
  found: readonly (readonly number[])[],
  rules: ControllerSettings,
): Check[] {
  const rates = [
    { rate: rules.evictionRate, toleranceMs: 200, shareMax: 1.05 },
    { rate: rules.secondaryEvictionRate, toleranceMs: 2000, shareMax: 1.07 },
  ];
  return rates.flatMap(({ rate, toleranceMs, shareMax: maxRatio }) => {
    const tokenMs = 1000 / rate;
    const regular = (times: readonly number[]): number[] =>
      gapsOf(times).filter((gap) => gap > 0.98 * tokenMs && gap < maxRatio * tokenMs);
    const ownGaps = regular(recorded);
    const foundGaps = found.flatMap(regular);
    if (ownGaps.length === 0) return [];
    const off = Math.abs(median(foundGaps) - median(ownGaps));
    return [
      {
        quantity: `zone ${zone}: gaps at ${rate}/s`,
        tolerance: `median ±${seconds(toleranceMs)}`,
        measured: spread(ownGaps),
        simulated: spread(foundGaps),
        off: seconds(off),
        pass: foundGaps.length > 0 && off <= toleranceMs,
      },
    ];
  });
}

/**
 * Summarises the gaps between NoExecute taints as text. A gap is called `token` if it fits the normal node
 * eviction rate, `slow` if it fits the secondary rate, and `stop` otherwise.
 */
function gapPattern(times: readonly number[], rules: ControllerSettings): string {
  const words: { word: string; count: number }[] = [];
  const fast = 1000 / rules.evictionRate;
  const slow = 1000 / rules.secondaryEvictionRate;
  for (const gap of gapsOf(times)) {
    const word = gap < 1.6 * fast ? "token" : Math.abs(gap - slow) < 0.12 * slow ? "slow" : "stop";
    const last = words.at(-1);
    if (last?.word === word) last.count++;
    else words.push({ word, count: 1 });
  }
  return ["taint", ...words.map(({ word, count }) => (count === 1 ? word : `${count} × ${word}`))].join(", ");
}

/** Whether enough nodes recover at once to keep the recording machine busy for a second or two. */
function returnTogether({ crashes }: Stages): boolean {
  const moments = crashes.flatMap(({ recovered }) => recovered ?? []);
  return moments.some(
    (from) => moments.filter((at) => at >= from && at < from + 1000).length > TOGETHER_NODES,
  );
}

function recoveries(runs: Runs): Check[] {
  return [
    steps(
      "Ready again → NoSchedule removed",
      runs,
      (crash) => since(crash.ready, [crash.noScheduleOff]),
      returnTogether(runs.measured) ? TOGETHER_MS : STEP_MS,
    ),
    steps(
      "Ready again → NoExecute removed",
      runs,
      (crash) => since(crash.ready, [crash.noExecuteOff]),
      runs.rules.periodMs + UNKNOWN_MS,
    ),
  ].filter((check) => check !== undefined);
}

function since(from: number | undefined, to: readonly (number | undefined)[]): number[] {
  if (from === undefined) return [];
  return to.filter((at) => at !== undefined).map((at) => at - from);
}

function earliest(moments: readonly (number | undefined)[]): number | undefined {
  const known = moments.filter((at) => at !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

function gapsOf(times: readonly number[]): number[] {
  return times.slice(1).map((at, index) => at - (times[index] ?? 0));
}

function zoneOf(crash: CrashStages): string {
  return crash.crash.node.slice(0, crash.crash.node.lastIndexOf("-"));
}

function zonesOf(stages: Stages): string[] {
  return [...new Set(stages.crashes.map(zoneOf))];
}

function spreadOfCounts(found: readonly (readonly number[])[]): string {
  const counts = found.map((times) => times.length);
  const min = Math.min(...counts);
  const max = Math.max(...counts);
  return min === max ? `${min}` : `${min} to ${max}`;
}

function mostCommon(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  let best = "";
  for (const [text, count] of counts) if (count > (counts.get(best) ?? 0)) best = text;
  return best;
}

function percent(fraction: number): string {
  return `${Math.round(fraction * 100)} %`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

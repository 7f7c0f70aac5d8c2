/** Compares predictions with recorded trials, by the tolerances in tools/recordings/failovers/README.md. */
import { present } from "../../../src/base/assert.ts";
import { manifestsOf, type Prediction, predict } from "./predict.ts";
import { type EventName, losesTwo, type Series, type Trial } from "./recording.ts";

const TOLERANCE_FRACTION = 0.25;
const TOLERANCE_SECONDS = 3;
const AGREEING_TIMES_MIN = 0.9;
/** A run observes this multiple of the longest recorded outage, and at least OBSERVED_MIN_SECONDS. */
const OBSERVED_OUTAGES = 4;
const OBSERVED_MIN_SECONDS = 280;

export interface Check {
  /** A `time` follows the loss of one member, and an `outcome` the loss of two. `loss` counts acknowledged writes. */
  readonly kind: "time" | "outcome" | "loss";
  readonly subject: string;
  readonly event: EventName;
  readonly trials: number;
  /** Medians, in seconds or writes. Infinity means until the repair. */
  readonly recorded: number;
  readonly predicted: number;
  readonly agrees: boolean;
  /** The prediction lacks a recorded loss of data, or an outage that lasted until the repair. */
  readonly isMissed: boolean;
}

/** Series with the same manifests get the same prediction, so their trials are pooled. */
export function checkSeries(all: readonly Series[], runs: number): Check[] {
  return [...Map.groupBy(all, (series) => JSON.stringify(manifestsOf(series))).values()].flatMap((pool) => {
    const series = present(pool[0], "a pool has a series");
    const subject = `${series.application} (${pool.map(({ variant }) => variant).join(", ")})`;
    const byEvent = Map.groupBy(
      pool.flatMap(({ trials }) => trials),
      ({ event }) => event,
    );
    return [...byEvent].flatMap(([event, trials]) => {
      const longest = Math.max(...trials.map(({ outageSeconds }) => outageSeconds));
      const seconds = Math.ceil(Math.max(OBSERVED_MIN_SECONDS, OBSERVED_OUTAGES * longest));
      const prediction = predict(series, event, runs, seconds);
      const checks = [checkOutage(event, trials, prediction), ...checkLoss(trials, prediction)];
      return checks.map((check) => ({ ...check, subject, event, trials: trials.length }));
    });
  });
}

export function passes(checks: readonly Check[]): boolean {
  const times = checks.filter(({ kind }) => kind === "time");
  const agreeing = times.filter(({ agrees }) => agrees);
  return agreeing.length >= AGREEING_TIMES_MIN * times.length && !checks.some(({ isMissed }) => isMissed);
}

type Verdict = Omit<Check, "subject" | "event" | "trials">;

function checkOutage(event: EventName, trials: readonly Trial[], prediction: Prediction): Verdict {
  const recorded = middle(trials.map((one) => (one.untilReturn ? Infinity : one.outageSeconds)));
  const predicted = middle(prediction.outageSeconds);
  const isMissed = predicted < Infinity && trials.some(({ untilReturn }) => untilReturn);
  const agrees =
    recorded === Infinity ? predicted === Infinity : isClose(recorded, predicted, TOLERANCE_SECONDS);
  return { kind: losesTwo(event) ? "outcome" : "time", recorded, predicted, agrees, isMissed };
}

function checkLoss(trials: readonly Trial[], { writesLost, writesPerSecond }: Prediction): Verdict[] {
  const counts = trials.flatMap((one) => one.writesLost ?? []);
  if (counts.length === 0) return [];
  const [recorded, predicted] = [middle(counts), middle(writesLost)];
  const isUnreported = predicted === 0 && counts.some((count) => count > 0);
  const agrees = !isUnreported && isClose(recorded, predicted, TOLERANCE_SECONDS * writesPerSecond);
  return [{ kind: "loss", recorded, predicted, agrees, isMissed: isUnreported }];
}

function isClose(recorded: number, predicted: number, absolute: number): boolean {
  return Math.abs(predicted - recorded) <= Math.max(absolute, TOLERANCE_FRACTION * recorded);
}

/** The median of values that may be infinite. */
function middle(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => (a === b ? 0 : a - b));
  const [low = 0, high = 0] = [Math.floor, Math.ceil].map((round) => sorted[round((sorted.length - 1) / 2)]);
  return (low + high) / 2;
}

/** Checks that the statistical tests achieve their nominal error rates. */
import {
  isDifferent,
  POLICY_REPLICATIONS,
  QUEUE_MEAN,
  QUEUE_REPLICATIONS,
  type TrialCounts,
} from "./trials.ts";

export interface RateCheck {
  readonly passed: boolean;
  /** The check, the observed rate and the expected rate. */
  readonly text: string;
}

/**
 * The expected rates of false positives and of confidence interval coverage, each with its tolerance for a
 * thousand studies. With fewer studies, the tolerance widens to four standard deviations.
 */
const [FALSE_ALARMS, FALSE_ALARMS_OFF] = [0.05, 0.02];
const [COVERED, COVERED_OFF] = [0.95, 0.015];
const FOUND_MIN = 0.95;

/**
 * Checks the rates of false positives, of detected differences and of confidence interval coverage. `batches`
 * must be in study order.
 */
export function evaluateTrials(batches: readonly TrialCounts[]): RateCheck[] {
  const sum = (of: (batch: TrialCounts) => number): number =>
    batches.reduce((total, batch) => total + of(batch), 0);
  const studies = sum((batch) => batch.studies);
  const alarms = sum((batch) => batch.falseAlarms) / studies;
  const covered = sum((batch) => batch.covered) / studies;
  const found = countDetected(batches.flatMap(({ values }) => values)) / studies;
  const queue = sum((batch) => batch.queueSum) / (studies * QUEUE_REPLICATIONS);
  const isNear = (fraction: number, wanted: number, off: number): boolean =>
    Math.abs(fraction - wanted) <= Math.max(off, 4 * Math.sqrt((wanted * (1 - wanted)) / studies));
  const percent = (fraction: number): string => `${(100 * fraction).toFixed(1)} %`;
  return [
    {
      passed: isNear(alarms, FALSE_ALARMS, FALSE_ALARMS_OFF),
      text: `identical policies reported as different in ${percent(alarms)} of ${studies} studies (5 % ± 2)`,
    },
    {
      passed: found >= FOUND_MIN,
      text: `an injected difference of one standard deviation detected in ${percent(found)} (at least 95 %)`,
    },
    {
      passed: isNear(covered, COVERED, COVERED_OFF),
      text: `the mean M/M/2 queue length covered by ${percent(covered)} of intervals (95 % ± 1.5); ${queue.toFixed(4)} over all runs, ${QUEUE_MEAN.toFixed(4)} by formula`,
    },
  ];
}

/**
 * Injects a difference by adding one standard deviation of the first policy's values to the second policy's
 * values. Returns the number of studies that detect it.
 */
function countDetected(values: readonly (readonly [number, number])[]): number {
  const mean = values.reduce((total, [first]) => total + first, 0) / values.length;
  const variance =
    values.reduce((total, [first]) => total + (first - mean) * (first - mean), 0) / (values.length - 1);
  const shifted = values.map(([first, second]): [number, number] => [first, second + Math.sqrt(variance)]);
  let found = 0;
  for (let from = 0; from < shifted.length; from += POLICY_REPLICATIONS) {
    if (isDifferent(shifted.slice(from, from + POLICY_REPLICATIONS))) found += 1;
  }
  return found;
}

/** Whether the statistics were right as often as they promise. */
import {
  isDifferent,
  POLICY_REPLICATIONS,
  QUEUE_MEAN,
  QUEUE_REPLICATIONS,
  type TrialCounts,
} from "./trials.js";

export interface Judged {
  readonly passed: boolean;
  /** What was asked, how often the answer was so, and how often it should be. */
  readonly text: string;
}

/** Shares that a thousand studies have to keep to; fewer are given room for four standard deviations. */
const [FALSE_ALARMS, FALSE_ALARMS_OFF] = [0.05, 0.02];
const [COVERED, COVERED_OFF] = [0.95, 0.015];
const FOUND_MIN = 0.95;

/** `batches` in the order of their studies. */
export function judgeTrials(batches: readonly TrialCounts[]): Judged[] {
  const sum = (of: (batch: TrialCounts) => number): number =>
    batches.reduce((total, batch) => total + of(batch), 0);
  const studies = sum((batch) => batch.studies);
  const alarms = sum((batch) => batch.falseAlarms) / studies;
  const covered = sum((batch) => batch.covered) / studies;
  const found = plantedFound(batches.flatMap(({ values }) => values)) / studies;
  const queue = sum((batch) => batch.queueSum) / (studies * QUEUE_REPLICATIONS);
  const isNear = (share: number, wanted: number, off: number): boolean =>
    Math.abs(share - wanted) <= Math.max(off, 4 * Math.sqrt((wanted * (1 - wanted)) / studies));
  const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
  return [
    {
      passed: isNear(alarms, FALSE_ALARMS, FALSE_ALARMS_OFF),
      text: `equal policies called different in ${percent(alarms)} of ${studies} studies (5 % ± 2)`,
    },
    {
      passed: found >= FOUND_MIN,
      text: `a planted difference of one standard deviation found in ${percent(found)} (at least 95 %)`,
    },
    {
      passed: isNear(covered, COVERED, COVERED_OFF),
      text: `the mean queue of M/M/2 covered by ${percent(covered)} of intervals (95 % ± 1.5); ${queue.toFixed(4)} over all runs, ${QUEUE_MEAN.toFixed(4)} by formula`,
    },
  ];
}

/** Studies that see the second policy's values, each larger by one standard deviation of the first's. */
function plantedFound(values: readonly (readonly [number, number])[]): number {
  const mean = values.reduce((total, [first]) => total + first, 0) / values.length;
  const variance =
    values.reduce((total, [first]) => total + (first - mean) * (first - mean), 0) / (values.length - 1);
  const planted = values.map(([first, second]): [number, number] => [first, second + Math.sqrt(variance)]);
  let found = 0;
  for (let from = 0; from < planted.length; from += POLICY_REPLICATIONS) {
    if (isDifferent(planted.slice(from, from + POLICY_REPLICATIONS))) found += 1;
  }
  return found;
}

/**
 * Derives from one trial how its harm changes with the timings that the input leaves open. An outage that ends when a
 * new pod serves grows by every second that the pod needs longer, and by every second that it waits for an old pod.
 */
import type { Figures } from "../../base/check/result.ts";
import { isDown } from "../../base/metrics/down.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { intervalsOf } from "../../cluster/requests/success-history.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { rolledOutDeployment } from "../detection/changes.ts";
import { isChange } from "../detection/outages.ts";
import { exclusiveClaims, specOf } from "../detection/workload-facts.ts";
import type { Impact } from "../rules/rule.ts";
import { inSeconds } from "../trials/measure.ts";
import type { Symptom, Weakness } from "../trials/types.ts";
import {
  isProbed,
  LISTEN_SECONDS,
  servingSeconds,
  slowestListenSeconds,
  slowestStopSeconds,
} from "./ranges.ts";

/** Returns the figures with their range, and the longest period from which a threshold can be derived. */
export function sensitivityOf(
  impact: Impact,
  weakness: Weakness,
): Pick<Symptom, "figures" | "longestSeconds"> {
  const { figures } = impact;
  const downRange = rangeOf(impact, weakness);
  return { figures: { ...figures, ...(downRange && { downRange }) }, longestSeconds: longestSeconds(impact) };
}

function rangeOf(impact: Impact, { stages }: Weakness): Figures["downRange"] {
  const { setup, target, figures } = impact;
  if (stages === undefined || figures.untilRepair || figures.downSeconds === 0) return undefined;
  const endsWithStart = stages.some(({ stage }) => stage === "podsReady" || stage === "serving");
  const shifts = target.backends.flatMap((workload) => {
    const spec = specOf(setup, workload);
    if (!endsWithStart && (isProbed(spec) || target.application !== undefined)) return [];
    // Without a probe and without requests, nothing waits for the application.
    const isAwaited = isProbed(spec) || target.service !== undefined;
    const slowest = isAwaited ? slowestListenSeconds(setup, workload) : undefined;
    const shift = (seconds: number): number =>
      slowest === undefined ? 0 : servingSeconds(spec, seconds) - servingSeconds(spec, LISTEN_SECONDS.usual);
    const stops = awaitedWorkloads(impact, workload).map((one) => slowestStopSeconds(setup, one) ?? 0);
    return [shift(LISTEN_SECONDS.min), shift(slowest ?? 0) + Math.max(0, ...stops)];
  });
  if (shifts.every((shift) => shift === 0)) return undefined;
  const shifted = (seconds: number): number => inSeconds(Math.max(0, figures.downSeconds + seconds) * SECOND);
  return { minSeconds: shifted(Math.min(...shifts)), maxSeconds: shifted(Math.max(...shifts)) };
}

/**
 * The workloads whose pods must exit before a new pod of this one can start: its own, and those that it preempts. A
 * server that closes its port on SIGTERM and then finishes its work delays the new pod without serving meanwhile.
 */
function awaitedWorkloads(impact: Impact, workload: string): string[] {
  const { setup, run, timed } = impact;
  const awaitsItself =
    workloadKindOfSubject(workload)?.controller === "StatefulSet" ||
    rolledOutDeployment(impact)?.strategy.type === "Recreate" ||
    exclusiveClaims(setup, workload).length > 0;
  const victims = (run.result.conditions ?? []).filter(
    ({ facts, fromUs }) =>
      facts?.preemptors?.includes(workload) && fromUs >= timed.fromUs && fromUs < timed.untilUs,
  );
  return [...(awaitsItself && isChange(impact) ? [workload] : []), ...victims.map(({ of }) => of)];
}

/** The longest uninterrupted period in which the target was down or, if it never was, in which requests failed. */
function longestSeconds({ run, timed, target, figures }: Impact): number {
  const history = run.histories.get(target.service ?? "");
  if (history === undefined) return figures.downSeconds;
  const counts = (rate: number): boolean => (figures.downSeconds >= 1 ? isDown(rate) : rate < 1);
  let [longestUs, currentUs]: [Micros, Micros] = [0, 0];
  for (const interval of intervalsOf(history, timed.fromUs, timed.untilUs, run.model.horizonUs)) {
    currentUs = counts(interval.successRate) ? currentUs + interval.toUs - interval.fromUs : 0;
    longestUs = Math.max(longestUs, currentUs);
  }
  return longestUs / SECOND;
}

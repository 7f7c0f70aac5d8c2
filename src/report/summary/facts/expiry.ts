/** What was still in the way when a missed bound on a recovery time ran out. */

import { isMissed } from "../../../assessment/judgement/judge.ts";
import { type FailureRow, withoutPodsUs } from "../../../base/metrics/replication.ts";
import { POD_RETURN_METRICS } from "../../../base/metrics/scenario-metrics.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import { capitalised, nameText, subjectText } from "../../../base/words.ts";
import { capacityExpiry, type Expiry, rtoExpiry } from "../../../outages/diagnosis/expiry.ts";
import { adviceForLatePods } from "../../../remedies/list/list.ts";
import { causeText, chainText } from "../../phrases/roots.ts";
import { STAGE_ENDS } from "../../phrases/stages.ts";
import { worstVerdict } from "../objectives.ts";
import type { Fact, FactSources } from "./fact.ts";

const BOUNDS = [
  {
    metric: "rto",
    goal: "recover",
    expiryOf: rtoExpiry,
    lengthOf: (row: FailureRow): Micros => row.rtoUs ?? row.rtoAtLeastUs ?? 0,
  },
  {
    metric: "fullCapacity",
    goal: "return to full capacity",
    expiryOf: capacityExpiry,
    lengthOf: ({ capacity, atUs }: FailureRow, endUs: Micros): Micros =>
      capacity?.lostPods ? (capacity.fullUs ?? endUs - atUs) : 0,
  },
  {
    metric: "timeWithoutPods",
    goal: "get a running pod",
    expiryOf: capacityExpiry,
    lengthOf: (row: FailureRow, endUs: Micros): Micros => withoutPodsUs(row) ?? endUs - row.atUs,
  },
];

export function expiryFacts(sources: FactSources): Fact[] {
  return missedBounds(sources).flatMap(({ of, goal, boundUs, expiry }): Fact[] => {
    if (expiry.repeatsMainCause) return [];
    const overload = expiry.cause?.effect === "overload" ? ", so the remaining pods were overloaded" : "";
    const sentence = `When the ${durationText(boundUs)} for ${nameText(of)} to ${goal} ran out, ${expiryText(expiry)}${overload}.`;
    return [{ severity: "detail", of, sentences: [sentence], isFinding: true }];
  });
}

/** Returns the remedy for a workload that missed its bound on the return of its pods, as a sentence, or "". */
export function lateCapacityRemedy(sources: FactSources, workload: string | undefined): string {
  const missed = missedBounds(sources).find(
    ({ metric, of }) => POD_RETURN_METRICS.includes(metric) && of === workload,
  );
  const advice = missed === undefined ? "" : adviceForLatePods(missed.expiry);
  return advice === "" ? "" : `${capitalised(advice)}.`;
}

export function missedRtoExpiry(sources: Pick<FactSources, "input" | "results">): Expiry | undefined {
  return missedBounds(sources).find(({ metric }) => metric === "rto")?.expiry;
}

/** Each entry is about the slowest recovery of the workload that misses its bound by the most. */
function missedBounds({ input, results }: Pick<FactSources, "input" | "results">) {
  const missed = input.objectives.filter((one) => one.policy === results.policy && isMissed(one));
  return BOUNDS.flatMap(({ metric, goal, expiryOf, lengthOf }) => {
    const { of = "", objective } =
      worstVerdict(missed.filter((one) => one.objective.metric === metric)) ?? {};
    if (objective?.atMost === undefined) return [];
    const boundUs = Math.round(objective.atMost * SECOND);
    const [slowest] = results.runs
      .flatMap((run) =>
        run.failures
          .filter(({ workload }) => workload === of || run.backends?.[of]?.includes(workload))
          .map((row) => ({ run, row, us: lengthOf(row, run.endUs ?? input.horizonUs) })),
      )
      .filter(({ us }) => us > boundUs)
      .sort((a, b) => b.us - a.us);
    const expiry = slowest && expiryOf(slowest.run, slowest.row, boundUs);
    return expiry === undefined ? [] : [{ metric, of, goal, boundUs, expiry }];
  });
}

function expiryText({ object, cause, wait, step }: Expiry): string {
  const subject = subjectText(object);
  if (wait === undefined) {
    if (step !== undefined || cause === undefined)
      return `${subject} was waiting until ${STAGE_ENDS[step ?? "serving"]}`;
    return `requests were failing because ${causeText(cause)}`;
  }
  const why = wait.cause ? causeText(wait.cause) : chainText(wait.chain);
  if (wait.reason.kind === "backOff")
    return `${subject} was in a restart back-off (CrashLoopBackOff)${why && `: ${why}`}`;
  if (wait.cause !== undefined) return why;
  return `${subject} ${wait.reason.kind === "unschedulable" ? "had Pending pods" : "lacked pods"}${why && ` because ${why}`}`;
}

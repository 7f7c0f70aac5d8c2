/** Simulates a run without some of its failures. Each such run is made when first needed, and serves all Services. */
import { present } from "../../base/assert.ts";
import type { InjectedFailure } from "../../base/metrics/replication.ts";
import { isStep } from "../../base/step-kinds.ts";
import type { Micros } from "../../base/units/time.ts";
import { NEVER_US } from "../failures/failure-times.ts";
import type { FailureModel } from "../model/failures.ts";
import type { ActorModel } from "../model/manual-actions.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns, RunChange, UserRecord } from "../paired-runs.ts";
import { mergeHistories } from "../requests/success-history.ts";
import { levelBefore } from "./outage-periods.ts";

/** One occurrence of a failure, or a step of a runbook. */
export interface Suspect extends Pick<InjectedFailure, "failure" | "atUs"> {
  /** The index in `model.failures`. A step has none. */
  readonly index?: number;
  /** When it was repaired and its pods were back, or Infinity. */
  readonly overUs: Micros;
  /** Set for a slow or lossy network: when it was repaired, or Infinity. */
  readonly degradesUntilUs?: Micros;
  /** The times from which the cluster reacts to it: its start, and the end of a spot instance's notice. */
  readonly impactsUs: readonly Micros[];
  /** Whether it stopped or cut off anything but machines without pods, or with only those of DaemonSets. */
  readonly mayNeedRunbook: boolean;
}

export interface Counterfactuals {
  /** The runs of another `seed` than 0 have the same placement at the first failure, and other short delays after it. */
  without(removed: readonly Suspect[], seed?: number): UserRecord;
}

/** The runs that keep some of the failures end at `singlyUntilUs`, and the others at `untilUs`. */
export function counterfactualsOf(
  { failures, actors, reseededUs: ownUs = [] }: Model,
  suspects: readonly Suspect[],
  paired: PairedRuns,
  { untilUs, singlyUntilUs }: Readonly<Record<"untilUs" | "singlyUntilUs", Micros>>,
): Counterfactuals {
  const records = new Map<string, UserRecord>();
  // The other occurrences keep their times, and their numbers, which select their times to repair.
  const failuresWithout = (removed: readonly Suspect[]): FailureModel[] =>
    failures.map((failure, index) => {
      const timesUs = suspects
        .filter((one) => one.index === index)
        .map((one) => (removed.includes(one) ? NEVER_US : one.atUs));
      return { ...failure, occurrence: { kind: "at", timesUs } };
    });
  const simulate = (removed: readonly Suspect[], seed: number): UserRecord => {
    const reseededUs =
      seed === 0 ? ownUs : [...ownUs, present(suspects[0], "the run has a failure").atUs + seed];
    const endUs = removed.length === 0 ? untilUs : singlyUntilUs;
    const run = (change: RunChange): UserRecord =>
      removed.length === suspects.length
        ? paired.withoutFailures(untilUs, change)
        : paired.simulate({ ...change, failures: failuresWithout(removed) }, endUs).recorder.users();
    const change = reseededUs.length > 0 ? { reseededUs } : {};
    const left = actors.map((actor) => withoutResponses(actor, suspects, removed));
    // The runbook may also answer something else, so harm happens anyway only if it does with and without it.
    return left.every((one, index) => one === actors[index])
      ? run(change)
      : bestOf(run({ ...change, actors: left }), run(change));
  };
  return {
    without: (removed, seed = 0) => {
      const names = removed === suspects ? "all" : removed.map((one) => suspects.indexOf(one));
      return records.getOrInsertComputed(`${seed} ${names}`, () => simulate(removed, seed));
    },
  };
}

/** No operator would fence or promote without the failure, even if the scenario gives the runbook a fixed time. */
function withoutResponses(
  actor: ActorModel,
  suspects: readonly Suspect[],
  removed: readonly Suspect[],
): ActorModel {
  const { trigger, steps } = actor;
  if (
    trigger.kind !== "at" ||
    !steps.some(({ kind }) => isStep(kind, "disruptive") || isStep(kind, "fencesNodes"))
  )
    return actor;
  const timesUs = trigger.timesUs.filter((us) => {
    const earlier = suspects.filter(({ atUs, mayNeedRunbook }) => mayNeedRunbook && atUs <= us);
    const lasting = earlier.filter(({ overUs }) => overUs >= us);
    const reasons = lasting.length > 0 ? lasting : earlier.slice(-1);
    return reasons.length === 0 || reasons.some((one) => !removed.includes(one));
  });
  return timesUs.length === trigger.timesUs.length ? actor : { ...actor, trigger: { ...trigger, timesUs } };
}

/** Returns the first record with the higher of the two success rates at each time. It counts no requests. */
function bestOf(first: UserRecord, second: UserRecord): UserRecord {
  const histories = Array.from(first.histories, ([of, own]) => {
    const both = [own, present(second.histories.get(of), "paired runs have the same Services")];
    const merged = mergeHistories(both);
    const successRates = merged.atUs.map((us) => Math.max(...both.map((one) => levelBefore(one, us + 1, 1))));
    return [of, { ...merged, successRates }] as const;
  });
  return { ...first, histories: new Map(histories) };
}

/** Simulates a run without some of its failures. Each such run is made when first needed, and serves all Services. */
import { present } from "../../base/assert.js";
import type { InjectedFailure } from "../../base/metrics/replication.js";
import type { Micros } from "../../base/units/time.js";
import { NEVER_US } from "../failures/failure-times.js";
import type { FailureModel } from "../model/failures.js";
import type { Model } from "../model/model.js";
import type { PairedRuns, UserRecord } from "../paired-runs.js";

/** One occurrence of a failure. */
export interface Suspect extends Pick<InjectedFailure, "failure" | "atUs"> {
  /** The index in `model.failures`. */
  readonly index: number;
  /** When it was repaired and its pods were back, or Infinity. */
  readonly overUs: Micros;
  /** The times from which the cluster reacts to it: its start, and the end of a spot instance's notice. */
  readonly impactsUs: readonly Micros[];
}

export interface Counterfactuals {
  withoutFailures(): UserRecord;
  onOtherSeed(failures: "with" | "without"): UserRecord;
  without(removed: readonly Suspect[]): UserRecord;
}

/** The runs that keep some of the failures end at `singlyUntilUs`, and the others at `untilUs`. */
export function counterfactualsOf(
  { failures, seed }: Model,
  suspects: readonly Suspect[],
  paired: PairedRuns,
  { untilUs, singlyUntilUs }: Readonly<Record<"untilUs" | "singlyUntilUs", Micros>>,
): Counterfactuals {
  const otherSeed = `${seed}/other`;
  const records = new Map<string, UserRecord>();
  const once = (key: string, simulate: () => UserRecord): UserRecord => {
    if (!records.has(key)) records.set(key, simulate());
    return present(records.get(key), "the run was simulated");
  };
  // The other occurrences keep their times, and their numbers, which select their times to repair.
  const failuresWithout = (removed: readonly Suspect[]): FailureModel[] =>
    failures.map((failure, index) => {
      const timesUs = suspects
        .filter((one) => one.index === index)
        .map((one) => (removed.includes(one) ? NEVER_US : one.atUs));
      return { ...failure, occurrence: { kind: "at", timesUs } };
    });
  return {
    withoutFailures: () => once("none", () => paired.withoutFailures(untilUs)),
    onOtherSeed: (which) =>
      once(which, () =>
        which === "without"
          ? paired.withoutFailures(untilUs, otherSeed)
          : paired.simulate({ failures: failuresWithout([]), seed: otherSeed }, untilUs).recorder.users(),
      ),
    without: (removed) =>
      once(removed.map((one) => suspects.indexOf(one)).join(), () =>
        paired.simulate({ failures: failuresWithout(removed) }, singlyUntilUs).recorder.users(),
      ),
  };
}

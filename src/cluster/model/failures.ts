/** The failures that a run injects. */
import type { FailureKindName } from "../../base/failures/failure-kinds.ts";
import type { DataDamage, FailureParameters } from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";

export interface FailureModel extends FailureParameters {
  /** A unique name, which identifies the failure in the results and selects its random stream. */
  readonly name: string;
  readonly kind: FailureKindName;
  /** All targets fail at the same instant. The two directions of a link are two targets. */
  readonly targets: readonly FailureTarget[];
  /** The name of a cluster, if the targets are all the processes of its control plane. */
  readonly controlPlaneOf?: string;
  /**
   * When the failure begins. With `at`, it begins at fixed times. With `random`, it first begins a random time
   * after `notBeforeUs`, and again a random time after each repair.
   */
  readonly occurrence:
    | { readonly kind: "at"; readonly timesUs: readonly Micros[] }
    | { readonly kind: "random"; readonly timeToFailureUs: Variate; readonly notBeforeUs: Micros };
  /** The time to repair, in µs. If undefined, the failure is never repaired. */
  readonly repairUs?: Variate;
  /**
   * The rates of a failure that is injected once, at a fixed time. They do not affect the run, and give the
   * failure its weight in the yearly availability.
   */
  readonly expected?: { readonly timeToFailureUs: Variate; readonly repairUs: Variate };
  /** The failures that have this mark take turns: each run has only one of them (see `modelForRun`). */
  readonly separateRuns?: true;
  /** The number of equivalent nodes or racks for which this failure stands, if there are several. */
  readonly standsFor?: number;
  /** Set if the target was sampled from this many different nodes or racks, of which the others are not tried. */
  readonly sampleOf?: number;
  /** Set if `--each-failure` added it, and the file has no such failure. */
  readonly isUnlisted?: true;
  /**
   * Set if it was added because an objective names it. Its runs have no other failure, and test only the objectives
   * that name it.
   */
  readonly isAdded?: true;
  /** Set on an entry that never occurs. It gives a turn to the runs that have only the failures without `separateRuns`. */
  readonly isEmptyTurn?: true;
  /**
   * If the target depends on where the pods were placed: the one that replaces `targets` in each round of turns, by
   * the name of the policy.
   */
  readonly targetByRound?: ReadonlyMap<string, readonly FailureTarget[]>;
}

/** Returns the `for` of a failure at fixed times. A time to repair that belongs to a failure rate is only a statistic. */
export function statedDuration({ repairUs, expected, occurrence }: FailureModel): Variate | undefined {
  return expected === undefined && occurrence.kind === "at" ? repairUs : undefined;
}

/** Returns all failures of a turn's runs. `turn` replaces the model's failure of that name, so it can have other targets. */
export function failuresWith(
  turn: FailureModel,
  { failures }: { readonly failures: readonly FailureModel[] },
): FailureModel[] {
  return failures.flatMap((failure) => {
    if (failure.name === turn.name) return turn;
    return failure.separateRuns || turn.isAdded ? [] : failure;
  });
}

/** Returns what the failures do to the data of the store with this name. */
export function damagesOf(store: string, failures: readonly FailureModel[]): DataDamage[] {
  return failures.flatMap(({ damage, targets }) =>
    damage && targets.some((target) => target.kind === "store" && target.of === store) ? damage : [],
  );
}

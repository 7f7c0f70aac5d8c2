/** What the worse readings of the doubts have shown (assessment/doubts/search.ts), as plain data. */

import type { SimplificationName } from "../../base/simplification-names.js";
import type { ScenarioFields } from "../../scenario/schema/scenario.js";
import type { RiskPlacement, SubjectMiss, WitnessFile } from "../challenge/risks.js";
import type { ObjectiveMeasurement } from "../judgement/judge.js";
import type { Reason } from "../judgement/reasons.js";
import type { Reliance } from "../simplifications/table.js";

export interface DoubtFindings {
  readonly settled?: readonly SettledDoubt[];
  readonly deciding?: readonly DecidingDoubt[];
  readonly open?: readonly OpenDoubt[];
}

/** A doubt whose worse reading misses nothing, but itself rests on something that is not simulated. */
export interface OpenDoubt {
  readonly policy: string;
  readonly failure: string;
  readonly reliance: Reliance;
}

/** A doubt under whose worse reading nothing is missed. */
export interface SettledDoubt {
  readonly policy: string;
  readonly name: SimplificationName;
  /** See `DoubtReading`. */
  readonly use?: string;
  readonly metrics?: readonly string[];
  /** The failures under which that holds, and whether it is still open under others. */
  readonly failures: readonly string[];
  readonly isPartial?: true;
}

/** A doubt under whose worse reading a run has missed an objective that the scenario meets. */
export interface DecidingDoubt {
  readonly policy: string;
  /** The layout, variant or month, if there are several. */
  readonly candidate?: string;
  readonly name: SimplificationName;
  readonly of: string;
  /** Continues "unless", without a full stop. */
  readonly worse: string;
  /** The field below `spec` that decides it. */
  readonly field: string;
  readonly miss: SubjectMiss;
  /** It is absent for `spec.requirements`. */
  readonly measured?: Pick<ObjectiveMeasurement, "value" | "worst" | "unit"> & {
    readonly needsRepair: boolean;
  };
  /** Set if it takes a placement that the scenario's own runs did not have. */
  readonly placement?: RiskPlacement;
  readonly witness: WitnessFile & { readonly fields: ScenarioFields };
}

export type ReportedDoubt = Omit<DecidingDoubt, "witness"> & { readonly witness: WitnessFile };

export function reportedDoubt(doubt: DecidingDoubt): ReportedDoubt {
  const { fields: _, ...witness } = doubt.witness;
  return { ...doubt, witness };
}

/** Whether the doubt is about this use of a simplification. */
export function settles(
  { name, use, metrics }: Pick<SettledDoubt, "name" | "use" | "metrics">,
  reliance: Reliance,
): boolean {
  const isCovered = (metric: string): boolean => metrics?.includes(metric) ?? true;
  return (
    name === reliance.name && reliance.text === (use ?? reliance.text) && reliance.metrics.every(isCovered)
  );
}

/**
 * Removes the simplifications that the findings of one policy have settled, and adds the doubts that they have not. `failure` is
 * undefined unless the failures take turns.
 */
export function withTriedDoubts(
  reasons: readonly Reason[],
  { settled = [], deciding = [], open = [] }: DoubtFindings,
  policy: string | undefined,
  failure: string | undefined,
): Reason[] {
  const isOwn = (one: { readonly policy: string }): boolean => one.policy === (policy ?? one.policy);
  const isSettled = (reason: Reason): boolean => {
    if (reason.kind !== "simplification") return false;
    const own = settled.filter((one) => isOwn(one) && settles(one, reason));
    return failure === undefined
      ? own.length > 0 && own.every(({ isPartial }) => !isPartial)
      : own.some(({ failures }) => failures.includes(failure));
  };
  return [
    ...reasons.filter((one) => !isSettled(one)),
    ...open
      .filter((one) => isOwn(one) && one.failure === (failure ?? one.failure))
      .map(({ reliance }): Reason => ({ kind: "simplification", ...reliance })),
    ...deciding
      .filter((one) => isOwn(one) && one.miss.failure === (failure ?? one.miss.failure))
      .map((one): Reason => {
        const { policy: _, candidate: __, ...doubt } = reportedDoubt(one);
        return { kind: "doubt", ...doubt };
      }),
  ];
}

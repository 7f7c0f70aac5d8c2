/** Turns the results of one version of a scenario into the problems of the search. */
import { operationKey } from "../../base/operations.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { hasLostData } from "../../outages/data-losses.js";
import type { Wanted } from "../../remedies/fixes/fix.js";
import { isChosen } from "../challenge/chosen-runs.js";
import { harmKindOf } from "../judgement/harm-kind.js";
import { fails } from "../judgement/judge.js";
import { fullKindOf, REASONS, type Reason } from "../judgement/reasons.js";
import { comparedAs, sizeOfRpo, sizeOfRto, type VersionResults } from "./effects.js";
import { type HarmToFix, needsOf } from "./needs.js";
import type { OperationHarm } from "./ordinary-operation.js";
import type { FixProblem } from "./trials.js";

/** The needs of a placement or a worse reading on which a failure misses an objective. */
export interface Witnessed {
  /** The subject of the risk or doubt, and what it misses. */
  readonly of: string;
  readonly failures: readonly string[];
  readonly isNew: boolean;
  readonly needs: readonly Wanted[];
}

/** Whether an objective or a requirement is missed, at risk or in doubt. */
export function isMiss({ kind }: Reason): boolean {
  return fails(REASONS[kind]) || kind === "atRisk" || kind === "doubt";
}

/** Names what is harmed, rather than the reason's kind. Whether a run is too short to decide an objective can change with a fix. */
export function harmNameOf(reason: Reason): string {
  return "metric" in reason ? reason.metric : "harm" in reason ? reason.harm.kind : fullKindOf(reason);
}

/** Only the user can say whether such a harm is too large, with an objective. No change is made for it. */
export function lacksObjective({ kind }: Reason): boolean {
  return kind === "dataLoss" || kind === "uncoveredOutage";
}

export function problemsOf(
  reasons: readonly Reason[],
  results: VersionResults,
  witnessed: readonly Witnessed[] = [],
): FixProblem[] {
  return worstOfEach(
    reasons.map((reason): FixProblem => {
      const { of, failure } = reason;
      const needs = (): Wanted[] => {
        if (reason.kind === "atRisk" || reason.kind === "doubt")
          return witnessed.flatMap((one) => (one.of === of ? one.needs : []));
        const kind = harmKindOf(reason);
        const own = kind ? needsOf(results, { kind, of, failure }) : [];
        if (own[0] !== undefined && !isChosen(own[0].run)) return own;
        // The scenario's own placements did better, so another one helps.
        const risks = witnessed.filter((one) => one.isNew && one.failures.includes(failure ?? ""));
        const blamed = risks.filter((one) => own.some(({ subject }) => subject === one.of));
        return [...(blamed.length > 0 ? blamed : risks).flatMap((one) => one.needs), ...own];
      };
      const compared = failure === undefined ? undefined : comparedAs(failure, results);
      const key = JSON.stringify([harmNameOf(reason), of, compared]);
      return {
        key,
        failure: compared,
        size: sizeOf(reason, results),
        isMinor: !isMiss(reason),
        reason,
        needs: once(needs),
      };
    }),
  );
}

/** Without objectives, or if they are met, every outage and every loss is a problem. */
export function harmsOf(results: VersionResults): FixProblem[] {
  return worstOfEach(
    results.table.failures.flatMap(({ failure, rows, stores, noQuorum }) => {
      const compared = comparedAs(failure, results);
      const problem = (kind: HarmToFix["kind"], of: string, size: number): FixProblem => ({
        key: JSON.stringify([kind, of, compared]),
        failure: compared,
        size,
        needs: once(() => needsOf(results, { kind, of, failure })),
      });
      return [
        ...rows.flatMap((row) => (sizeOfRto(row) > 0 ? problem("requests", row.of, sizeOfRto(row)) : [])),
        ...stores.flatMap((one) =>
          hasLostData(one) && !one.isCache ? problem("data", one.store, sizeOfRpo(one)) : [],
        ),
        ...(noQuorum?.censored ? [problem("requests", "etcd", noQuorum.value)] : []),
      ];
    }),
  );
}

/** Its size is the number of pods that no longer run at the autoscaler's maximum, or else 1. */
export function problemOfHarm({ operation, needs }: OperationHarm): FixProblem {
  const { pods } = operation;
  return {
    key: operationKey(operation),
    size: pods ? pods.before - pods.after : 1,
    blocked: operation,
    needs: once(() => needs().map((need) => ({ ...need, unblocks: operation }))),
  };
}

/** Several nodes are compared as one failure. */
export function worstOfEach<One extends Pick<FixProblem, "key" | "size">>(problems: readonly One[]): One[] {
  const worst = new Map<string, One>();
  for (const one of problems) if (one.size > (worst.get(one.key)?.size ?? -1)) worst.set(one.key, one);
  return [...worst.values()];
}

/** It is 1 for a reason that has no amount. */
function sizeOf(reason: Reason, { table, verdicts, runs }: VersionResults): number {
  const { of, failure } = reason;
  const outcome = table.failures.find((one) => one.failure === failure);
  if ("harm" in reason) return "pods" in reason.harm ? reason.harm.pods : 1;
  if (!("metric" in reason)) return 1;
  const row = outcome?.rows.find((one) => one.of === of || runs[0]?.backends?.[one.of]?.includes(of));
  if (reason.metric === "rto" && row !== undefined) return sizeOfRto(row);
  const store = outcome?.stores.find((one) => one.store === of);
  if (DATA_METRICS.includes(reason.metric) && store !== undefined) return sizeOfRpo(store);
  const { objective, value } =
    verdicts.find(
      (one) =>
        one.of === of && one.objective.metric === reason.metric && one.failure === (one.failure && failure),
    ) ?? {};
  // A value that was not measured must not look like a gain.
  return value === null || value === undefined ? Infinity : Math.abs(value - (objective?.atLeast ?? 0));
}

function once<Result>(compute: () => Result): () => Result {
  let known: { readonly result: Result } | undefined;
  return () => {
    known ??= { result: compute() };
    return known.result;
  };
}

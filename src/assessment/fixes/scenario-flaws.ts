/**
 * Turns the results of a scenario into the flaws that the search for fixes works on (flaws.ts).
 *
 * The search compares a candidate with the one before it, so each reason gets a key that a change does not alter, and a size
 * that shows a partial gain. For example, `web` misses its RTO with 360 seconds when node a-apps-0 is lost. With
 * `--each-failure`, the key is that of the RTO of `web` under "any node lost", and the size is 360. If a change moves the pod
 * to another node and cuts the RTO to 80 seconds, the key is the same, and the size 80.
 */

import { present } from "../../base/assert.ts";
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { operationKey } from "../../base/operations.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { hasLostData } from "../../outages/data-losses.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { type Need, needOf } from "../../remedies/list/remedy.ts";
import { unrestoredRemedy } from "../../remedies/list/way-back.ts";
import { simplificationNamed } from "../../simplifications/lists/evidence.ts";
import { isChosen } from "../challenge/chosen-runs.ts";
import { harmKindOf } from "../judgement/harm-kind.ts";
import { judgeResults } from "../judgement/judge-scenario.ts";
import { fullKindOf, REASONS, type Reason } from "../judgement/reasons.ts";
import { fails } from "../label.ts";
import type { VersionResults } from "../version-results.ts";
import { comparedAs } from "./alike-failures.ts";
import { needsForDoubt } from "./doubt-needs.ts";
import { type Flaw, worstOfEach } from "./flaws.ts";
import { sizeOf as sizeOfLevel, sizeOfRpo, sizeOfRto } from "./measured-values.ts";
import { type HarmToFix, needsOf } from "./needs.ts";
import type { OperationHarm } from "./ordinary-operation.ts";
import type { DiagnosedWitness } from "./witness-needs.ts";

/** The size of a flaw that is either there or not. */
const SIZE_WITHOUT_AMOUNT = 1;

/**
 * Returns the reasons against a PASS that become flaws. One that no change can settle has no needs, and is accepted. With
 * `failures`, only those were simulated.
 */
export function reasonsAsFlaws(results: VersionResults, failures: readonly string[] | undefined): Reason[] {
  const reasons = judgeResults(results.whole).reasons.filter((reason) => !isUnboundedHarm(reason));
  if (failures === undefined) return reasons;
  // The runs of some failures say nothing about the others, nor about a reason that concerns all runs together.
  return reasons.filter(
    ({ failure }) => failure !== undefined && failures.includes(comparedAs(failure, results)),
  );
}

/** The flaws of a search for a PASS. They keep the order of the reasons, which the judgement has ranked. */
export function flawsOfReasons(
  reasons: readonly Reason[],
  results: VersionResults,
  witnesses: readonly DiagnosedWitness[] = [],
): Flaw[] {
  const flaws = reasons.map((reason): Flaw => {
    const failure = reason.failure === undefined ? undefined : comparedAs(reason.failure, results);
    return {
      key: JSON.stringify([harmNameOf(reason), reason.of, failure]),
      failure,
      size: sizeOf(reason, results),
      isWarningOnly: !threatensObjective(reason),
      reason,
      needs: once(() => needsForReason(reason, results, witnesses)),
    };
  });
  return worstOfEach(flaws);
}

/** The flaws of a search for gains: every outage and every loss of data, whatever the objectives say. */
export function flawsOfHarms(results: VersionResults): Flaw[] {
  const flaws = results.table.failures.flatMap(({ failure, rows, stores, noQuorum }) => {
    const comparedFailure = comparedAs(failure, results);
    const flawOf = (kind: HarmToFix["kind"], of: string, size: number): Flaw => ({
      key: JSON.stringify([kind, of, comparedFailure]),
      failure: comparedFailure,
      size,
      needs: once(() => needsOf(results, { kind, of, failure })),
    });
    const outages = rows.filter((row) => sizeOfRto(row) > 0);
    const losses = stores.filter((store) => hasLostData(store) && !store.isCache);
    return [
      ...outages.map((row) => flawOf("requests", row.of, sizeOfRto(row))),
      ...losses.map((loss) => flawOf("data", loss.store, sizeOfRpo(loss))),
      ...(noQuorum?.censored ? [flawOf("requests", "etcd", noQuorum.value)] : []),
    ];
  });
  return worstOfEach(flaws);
}

/** They have no needs, because the search only avoids adding them. */
export function uncoveredHarmsIn(results: VersionResults): Flaw[] {
  const { reasons, uncovered = [] } = judgeResults(results.whole);
  // Partitions do not count, because pods that are spread over centres always depend on the links between them.
  const isUnderPartition = ({ failure }: Reason): boolean =>
    results.model.failures.some(({ name, kind }) => name === failure && hasTrait(kind, "partitionsNetwork"));
  const harms = [
    ...uncovered.filter((reason) => !isUnderPartition(reason)),
    ...reasons.filter(({ kind }) => kind === "uncoveredOutage" || kind === "internalHarm"),
  ];
  return flawsOfReasons(harms, results).map((flaw) => ({ ...flaw, needs: () => [] }));
}

/** If the operation counts pods, the size is the number of those that no longer run. */
export function flawOfBlockedOperation({ operation, needs }: OperationHarm): Flaw {
  const { pods } = operation;
  return {
    key: operationKey(operation),
    size: pods ? pods.before - pods.after : SIZE_WITHOUT_AMOUNT,
    blocked: operation,
    needs: once(() => needs().map((need) => ({ ...need, unblocks: operation }))),
  };
}

/** Whether an objective or a requirement is missed, at risk or in doubt. */
export function threatensObjective({ kind }: Reason): boolean {
  return fails(REASONS[kind]) || kind === "atRisk" || kind === "doubt";
}

/** Only the user can say, with an objective, whether such a harm is too large. No change is made for it. */
export function isUnboundedHarm({ kind }: Reason): boolean {
  return kind === "dataLoss" || kind === "uncoveredOutage" || kind === "internalHarm";
}

/** Whether the result assumes that a setting does no harm, and a fix can take that setting away. */
export function isCorrectableSetting(
  reason: Reason,
  { model, whole }: VersionResults,
): reason is Reason<"simplification"> & { readonly name: SimplificationName } {
  if (reason.kind !== "simplification") return false;
  const name = reason.name as SimplificationName;
  const evidence = whole.trialFacts.simplifications.evidence[name] ?? [];
  return simplificationNamed(name).isCorrectable?.(reason.of, evidence, model) ?? false;
}

/** Names what is harmed. The reason's kind would not do, because a fix can turn an undecided objective into a missed one. */
export function harmNameOf(reason: Reason): string {
  if ("metric" in reason) return reason.metric;
  if (reason.kind === "missedForPart") return reason.bounded;
  if (reason.kind === "simplification") return `${reason.kind}/${reason.name}`;
  return "harm" in reason ? reason.harm.kind : fullKindOf(reason);
}

function needsForReason(
  reason: Reason,
  results: VersionResults,
  witnesses: readonly DiagnosedWitness[],
): DiagnosedNeed[] {
  const { of, failure } = reason;
  if (reason.kind === "atRisk" || reason.kind === "doubt")
    return witnesses.filter((witness) => witness.of === of).flatMap(({ needs }) => needs);
  if (reason.kind === "unrestored")
    return inAnyRun(needOf(unrestoredRemedy(reason.lost, reason.place), of), results);
  if (isCorrectableSetting(reason, results)) return inAnyRun(needsForDoubt(reason), results);

  const kind = harmKindOf(reason);
  const diagnosed = kind === undefined ? [] : needsOf(results, { kind, of, failure });
  const isFromOwnRun = diagnosed[0] !== undefined && !isChosen(diagnosed[0].run);
  if (isFromOwnRun) return diagnosed;

  // The scenario's own placements did better than the chosen one, so the fixes that prevent that placement come first.
  const risks = witnesses.filter(
    ({ isOfNewCluster, failures }) => isOfNewCluster && failures.includes(failure ?? ""),
  );
  const blamedRisks = risks.filter((risk) => diagnosed.some(({ subject }) => subject === risk.of));
  const placementNeeds = (blamedRisks.length > 0 ? blamedRisks : risks).flatMap(({ needs }) => needs);
  return [...placementNeeds, ...diagnosed];
}

/** For a flaw that no own run shows. Any run serves here, because the fix reads only the files. */
function inAnyRun(needs: readonly Need[], { model, runs }: VersionResults): DiagnosedNeed[] {
  const run = present(runs[0], "a judged scenario has a run");
  return needs.map((need) => ({ ...need, model, run, failures: model.failures }));
}

function sizeOf(reason: Reason, { table, verdicts, runs }: VersionResults): number {
  if ("harm" in reason) return "pods" in reason.harm ? reason.harm.pods : SIZE_WITHOUT_AMOUNT;
  if (reason.kind === "longOutage") return reason.seconds;
  if (reason.kind === "missedForPart")
    return sizeOfLevel("rto", {
      value: reason.reached ?? 0,
      censored: reason.reached === null || reason.isOpen === true,
    });
  if (!("metric" in reason)) return SIZE_WITHOUT_AMOUNT;
  const { metric, of, failure } = reason;

  const outcome = table.failures.find((row) => row.failure === failure);
  // An objective can name a Service, or a workload behind it.
  const service = outcome?.rows.find((row) => row.of === of || runs[0]?.backends?.[row.of]?.includes(of));
  if (metric === "rto" && service !== undefined) return sizeOfRto(service);
  const store = outcome?.stores.find((row) => row.store === of);
  if (DATA_METRICS.includes(metric) && store !== undefined) return sizeOfRpo(store);

  const verdict = verdicts
    .filter((judged) => judged.of === of && judged.objective.metric === metric)
    .find((judged) => judged.failure === undefined || judged.failure === failure);
  // A value that was not measured must not look like a gain.
  if (verdict === undefined || verdict.value === null) return Infinity;
  // Under an upper bound the size is the value itself, and under a lower bound what is lacking.
  return Math.abs(verdict.value - (verdict.objective.atLeast ?? 0));
}

function once<Result>(compute: () => Result): () => Result {
  let known: { readonly result: Result } | undefined;
  return () => {
    known ??= { result: compute() };
    return known.result;
  };
}

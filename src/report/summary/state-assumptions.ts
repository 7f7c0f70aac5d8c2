/** What a met objective takes for granted: that the survivors carry the load, that some pods may wait, and the settled doubts. */

import { doubtNamed } from "../../assessment/doubts/table.ts";
import { isMinor, type Judgement, reliesOn } from "../../assessment/judgement/judge.ts";
import { outcomesIn, requirementsIn } from "../../assessment/judgement/judge-scenario.ts";
import { fieldOf } from "../../assessment/judgement/reliances.ts";
import { requiresAnything } from "../../assessment/judgement/requirements.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import type { Assumption } from "../../base/assumption.ts";
import { SECOND } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import { busyLimit, busyText, servingFractions } from "../../simplifications/shared/busy-limit.ts";
import type { FactSources } from "./facts/fact.ts";

/** `covered` has the results of each policy under each covered failure. */
export function stateAssumptions(
  input: ScenarioResults,
  covered: readonly FactSources[],
  judgement: Judgement,
): Assumption[] {
  if (!requiresAnything({ ...requirementsIn(input), areAssumed: false })) return [];
  const states = covered
    .flatMap(({ results: { policy }, input: { failure } }) =>
      outcomesIn(input, policy).filter((one) => one.failure === (failure ?? one.failure)),
    )
    .flatMap(({ reasons = [] }) => reasons.filter(isMinor));
  const limit = Math.min(
    servingLimit(input, covered),
    ...states.map((one) => (one.kind === "simplification" ? (one.limit ?? 1) : 1)),
  );
  const waiting = new Set(states.flatMap(({ kind, of }) => (kind === "simplification" ? [] : nameText(of))));
  // A default with a condition names the scenario's own file, whereas other assumptions can name one that it extends.
  const file = input.assumptions?.find(({ condition }) => condition !== undefined)?.file ?? "";
  const pods = input.trialFacts.simplifications.withLoad.length ? "pods without a load model" : "pods";
  const hasLimit =
    limit < 1 && !input.trialFacts.simplifications.hasBusyMargin && !reliesOn(judgement, "unlimitedPods");
  const assumption = (text: string, field: string): Assumption => ({
    text,
    file,
    field,
    isKey: true,
    decidesResult: true,
  });
  return [
    ...(hasLimit ? [assumption(`${pods} are ${busyText(limit)}`, "workload.load")] : []),
    ...(waiting.size > 0
      ? [assumption(`some pods of ${listText([...waiting], 2)} may wait for the repair`, "requirements")]
      : []),
    ...[...new Set(input.placements?.settled?.flatMap(({ name, isPartial }) => (isPartial ? [] : name)))].map(
      (name) => ({
        text: `${doubtNamed(name).assumed}, which does not decide the result`,
        file,
        field: fieldOf(name),
      }),
    ),
  ];
}

/** A met RTO depends on the unknown load if pods are still missing when its bound runs out. */
function servingLimit({ objectives, trialFacts }: ScenarioResults, covered: readonly FactSources[]): number {
  const facts = trialFacts.simplifications;
  const bounds = objectives.flatMap(({ objective }) =>
    objective.metric === "rto" ? (objective.atMost ?? []) : [],
  );
  if (facts.accepted.includes("unlimitedPods") || bounds.length === 0) return 1;
  const boundUs = bounds.reduce((a, b) => Math.min(a, b)) * SECOND;
  let limit = 1;
  for (const run of covered.flatMap(({ results }) => results.runs))
    for (const [of, kept] of servingFractions(run, facts, boundUs))
      limit = Math.min(limit, busyLimit(of, kept, run, facts));
  return limit;
}

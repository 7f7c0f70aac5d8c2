/** Decides the label of a scenario's verdict, and orders its sentences so that the first says why it has that label. */
import { listText } from "../../base/words.js";
import type { ComparisonAnswer } from "./comparison.js";
import type { FactSources } from "./facts/fact.js";
import type { RankedFact } from "./facts/table.js";
import { objectiveSentences, uncoveredOutages, worstStatus } from "./objectives.js";
import { verdictOf, withPolicy } from "./prose.js";
import type { Headline, ObjectiveResult } from "./types.js";

export function scenarioVerdict(
  { sentences, baseline }: ComparisonAnswer,
  policies: readonly (FactSources & { readonly facts: readonly RankedFact[] })[],
  objectives: readonly ObjectiveResult[],
): Headline {
  const uncovered = policies.flatMap(({ services, input }) => uncoveredOutages(services, input.objectives));
  const facts = policies.flatMap((policy) => policy.facts);
  const measured = worstStatus(objectives.map((objective) => objective.status));
  const warns =
    (measured === "pass" && (uncovered.length > 0 || facts.some((fact) => fact.warns))) ||
    (measured === "none" && facts.some((fact) => fact.warnsAlways));
  const status = warns ? "warn" : measured;
  const stated = objectiveSentences(objectives);
  // A comparison whose policies differ leads with its ranking.
  const hasFailures = baseline === "" && policies.some(({ recovery }) => recovery !== null);
  const isMissFirst = status === "fail" && (policies.length === 1 || hasFailures);
  const wasDown = policies.length === 1 && facts[0]?.kind === "alreadyDown";
  if (!wasDown && (isMissFirst || (hasFailures && (status === "pass" || measured === "warn"))))
    return verdictOf(status, [...stated, ...sentences]);
  const names = listText([...new Set(uncovered.map(({ name }) => name))]);
  const notes = [
    ...(measured !== "none" && status === "warn" && uncovered.length > 0
      ? [`No objective covers the outage of ${names}.`]
      : []),
    ...stated,
  ];
  const reason = warns && baseline === "" ? warningOf(policies) : [];
  return verdictOf(status, [...new Set([...reason, ...sentences, ...notes])]);
}

/** If the headline does not warn, returns the sentences of the first fact about the recovery table that does. */
function warningOf(policies: Parameters<typeof scenarioVerdict>[1]): string[] {
  if (policies[0]?.facts.find(({ isStated }) => isStated)?.warns) return [];
  for (const { results, facts } of policies) {
    const fact = facts.find(({ kind, warns }) => warns && (kind === "data" || kind === "manualAction"));
    const [first = "", ...others] = fact?.sentences ?? [];
    if (first !== "") return [policies.length === 1 ? first : withPolicy(results.policy, first), ...others];
  }
  return [];
}

/** Decides the label of a scenario's verdict, and orders its sentences so that the first says why it has that label. */
import { listText } from "../../base/words.js";
import type { ComparisonAnswer } from "./comparison.js";
import type { FactSources } from "./facts/fact.js";
import type { RankedFact } from "./facts/table.js";
import { objectiveSentences, uncoveredOutages, worstStatus } from "./objectives.js";
import { verdictOf, withPolicy } from "./prose.js";
import type { Headline, ObjectiveResult, ServiceRow } from "./types.js";

export function scenarioVerdict(
  { sentences, choice }: ComparisonAnswer,
  policies: readonly PolicyFacts[],
  objectives: readonly ObjectiveResult[],
): Headline {
  const uncovered = policies.flatMap(({ services, input }) => uncoveredOutages(services, input.objectives));
  const facts = policies.flatMap((policy) => policy.facts);
  const measured = worstStatus(objectives.map((objective) => objective.status));
  const warns =
    (measured === "pass" && (uncovered.length > 0 || facts.some((fact) => fact.warns))) ||
    (measured === "none" && facts.some((fact) => fact.warnsAlways));
  const isWorkLeft = choice?.steps.some(({ merit }) => merit === "placement" || merit === "jobs") === true;
  const status = warns || (isWorkLeft && measured !== "fail") ? "warn" : measured;
  const stated = objectiveSentences(objectives);
  // A comparison leads with its choice.
  const hasFailures = choice === undefined && policies.some(({ recovery }) => recovery !== null);
  const isMissFirst = status === "fail" && (policies.length === 1 || hasFailures);
  const wasDown = policies.length === 1 && facts[0]?.kind === "alreadyDown";
  if (!wasDown && (isMissFirst || (hasFailures && (status === "pass" || measured === "warn"))))
    return verdictOf(status, [...stated, ...sentences]);
  const { lead, note } = warns
    ? reasonForWarning(policies, uncovered, choice === undefined)
    : { lead: [], note: [] };
  // In a comparison, the second sentence can be about the policy that the note concerns.
  const place = Math.min(policies.length, 2);
  const all = [...lead, ...sentences.slice(0, place), ...note, ...sentences.slice(place), ...stated];
  return verdictOf(status, [...new Set(all)]);
}

type PolicyFacts = FactSources & { readonly facts: readonly RankedFact[] };

/** These facts come from the recovery table, and are the answer if they are the reason for the label. */
const LEADING_KINDS: readonly RankedFact["kind"][] = ["data", "manualAction"];

/** Says why no objective is missed and the label is WARN, unless the headline does. A `lead` becomes the headline. */
function reasonForWarning(
  policies: readonly PolicyFacts[],
  uncovered: readonly ServiceRow[],
  isAboutOutcome: boolean,
): { lead: string[]; note: string[] } {
  const names = listText([...new Set(uncovered.map(({ name }) => name))]);
  const hasObjectives = policies.some(({ input }) => input.objectives.length > 0);
  const note = hasObjectives && names !== "" ? [`No objective covers the outage of ${names}.`] : [];
  if (isAboutOutcome && policies[0]?.facts.find(({ isStated }) => isStated)?.warns) return { lead: [], note };
  const warnings = policies.flatMap(({ results, facts }) =>
    facts.flatMap(({ kind, warns, sentences: [first, ...others] }) => {
      if (!warns || first === undefined) return [];
      const sentence = policies.length === 1 ? first : withPolicy(results.policy, first);
      return [
        LEADING_KINDS.includes(kind)
          ? { isLead: isAboutOutcome, sentences: [sentence, ...others] }
          : { isLead: false, sentences: [sentence] },
      ];
    }),
  );
  const lead = warnings.find(({ isLead }) => isLead)?.sentences ?? [];
  return { lead, note: lead.length + note.length > 0 ? note : (warnings[0]?.sentences ?? []) };
}

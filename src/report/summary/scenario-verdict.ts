/** Decides the label of a scenario's verdict, and orders its sentences so that the first says why it has that label. */
import { counted } from "../../base/text-table.js";
import { listText } from "../../base/words.js";
import type { FailureOutcome, RecoveryResult } from "../../outages/types.js";
import { failureCount } from "../failure-groups.js";
import type { ComparisonAnswer } from "./comparison.js";
import type { FactSources } from "./facts/fact.js";
import type { RankedFact } from "./facts/table.js";
import { untestedSentence } from "./objective-text.js";
import { statedObjectives, uncoveredOutages, worstStatus } from "./objectives.js";
import { mainCauses, verdictOf, withPolicy } from "./prose.js";
import type { ObjectiveResult, ServiceRow, Status, Summary } from "./types.js";

/** A sentence of the verdict. */
interface Statement {
  readonly text: string;
  readonly objective?: ObjectiveResult;
  /** Set if it stands for all objectives that were not tested. */
  readonly isAboutUntested?: boolean;
  /** Set if the recovery table says the same. */
  readonly isInTable?: boolean;
}

type PolicyFacts = FactSources & { readonly facts: readonly RankedFact[] };

const OPENING_SENTENCES = 2;

export function scenarioVerdict(
  { sentences, choice, warns: isWorkLeft }: ComparisonAnswer,
  policies: readonly PolicyFacts[],
  objectives: readonly ObjectiveResult[],
): Pick<Summary, "verdict" | "opening" | "objectives"> {
  const uncovered = policies.flatMap(({ services, input }) => uncoveredOutages(services, input.objectives));
  const facts = policies.flatMap((policy) => policy.facts);
  const measured = worstStatus(objectives.map((objective) => objective.status));
  const warns =
    (measured === "pass" && (uncovered.length > 0 || facts.some((fact) => fact.warns))) ||
    (measured === "none" && facts.some((fact) => fact.warnsAlways));
  const status = warns || (isWorkLeft && measured !== "fail") ? "warn" : measured;
  const stated: Statement[] = statedObjectives(objectives).map((objective) => ({
    text: objective.sentence,
    objective,
  }));
  const { objectives: verdicts = [], terms } = policies[0]?.input ?? {};
  const untested = [untestedSentence(verdicts, terms)].flatMap((text) =>
    text === "" ? [] : { text, isAboutUntested: true },
  );
  const only = policies.length === 1 && facts.length > 0 ? policies[0] : undefined;
  const outcome = only ? factStatements(only) : sentences.map((text) => ({ text }));
  // A comparison leads with its choice.
  const hasFailures = choice === undefined && policies.some(({ recovery }) => recovery !== null);
  const isMissFirst = status === "fail" && (policies.length === 1 || hasFailures);
  const wasDown = policies.length === 1 && facts[0]?.kind === "alreadyDown";
  // A failure study whose objectives are met says so first, even if a bad state outlasts one of its failures.
  const warnings = facts.filter((fact) => fact.warns);
  const isMetDespiteStates =
    measured === "pass" &&
    uncovered.length === 0 &&
    !isWorkLeft &&
    warnings.every(({ kind, warnsAlways }) => kind === "condition" && warnsAlways);
  if (
    !wasDown &&
    (isMissFirst || (hasFailures && (status === "pass" || isMetDespiteStates || measured === "warn")))
  ) {
    const count = countStatements(only?.recovery?.failures ?? []);
    const urgent = stated.filter(
      ({ objective }, index) => index === 0 || (objective?.status !== "pass" && !objective?.untested),
    );
    const states = warningTexts(policies)
      .slice(0, 1)
      .map((text) => ({ text }));
    const first = isMetDespiteStates
      ? [...count, ...urgent].toSpliced(1, 0, ...states)
      : status === "pass"
        ? [...count, ...urgent]
        : urgent.toSpliced(1, 0, ...count);
    const all = [...first, ...outcome, ...stated];
    // What was tested is the answer. What was not comes second if it is the reason for the label.
    return verdictFrom(status, all.toSpliced(status === "warn" ? 1 : all.length, 0, ...untested), objectives);
  }
  const { lead, note } = warns
    ? reasonForWarning(policies, uncovered, choice === undefined)
    : { lead: [], note: [] };
  // In a comparison, the second sentence can be about the policy that the note concerns.
  const place = Math.min(policies.length, 2);
  const reasons = (texts: readonly string[]): Statement[] => texts.map((text) => ({ text }));
  const all = [...reasons(lead), ...outcome.toSpliced(place, 0, ...reasons(note)), ...untested, ...stated];
  // The table of several failures shows only "warning" where an objective is met, too.
  if (measured !== "pass" || !only?.underFailures) return verdictFrom(status, all, objectives);
  const met = "All objectives are met.";
  if (lead.length === 0 && note.length > 0)
    return verdictFrom(status, [...reasons([met, ...note]), ...all], objectives);
  // The opening has only two statements, and the reason for the label may need both.
  const rest = lead.slice(1);
  return verdictFrom(status, all.toSpliced(1, rest.length, { text: [...rest, met].join(" ") }), objectives);
}

function verdictFrom(
  status: Status,
  statements: readonly Statement[],
  objectives: readonly ObjectiveResult[],
): Pick<Summary, "verdict" | "opening" | "objectives"> {
  // A statement that was moved to the front also occurs in its usual place.
  const all = [...new Map(statements.map((one) => [one.text, one])).values()];
  const first = all.slice(0, OPENING_SENTENCES);
  const notes = all.slice(OPENING_SENTENCES).filter(({ objective, isInTable }) => !objective && !isInTable);
  const textsOf = (some: readonly Statement[]): string[] => some.map(({ text }) => text);
  return {
    verdict: verdictOf(status, textsOf(all)),
    opening: { sentences: textsOf(first), notes: textsOf(notes) },
    objectives: objectives.map((one) =>
      first.some(
        ({ objective, isAboutUntested }) => objective === one || (isAboutUntested && one.untested === "all"),
      )
        ? { ...one, isStated: true }
        : one,
    ),
  };
}

/** If failures take turns, the table has these facts for all of them. */
const TABLE_KINDS: readonly RankedFact["kind"][] = ["requests", "manualAction", "data"];

function factStatements({ facts, underFailures }: PolicyFacts): Statement[] {
  return facts
    .filter(({ isStated }) => isStated)
    .flatMap(({ kind, sentences, isFinding, warns }) => {
      const isInTable = underFailures !== undefined && (TABLE_KINDS.includes(kind) || !(isFinding || warns));
      return sentences.map((text) => ({ text, isInTable }));
    });
}

/** Says how many of several failures meet their objectives. */
function countStatements(failures: readonly FailureOutcome[]): Statement[] {
  const countOf = (wanted: RecoveryResult): number =>
    failureCount(failures.filter(({ result }) => result === wanted));
  const undecided = failureCount(failures.filter(({ isUndecided }) => isUndecided));
  const [total, met, missed] = [failureCount(failures), countOf("met"), countOf("missed") - undecided];
  if (failures.length < 2 || met + missed + undecided === 0) return [];
  if (missed === 0 && undecided > 0)
    return [{ text: `The runs are too short to decide ${undecided} of ${total} failures.` }];
  const meet = met === 1 ? "meets its objectives" : "meet their objectives";
  const all = total === 2 ? "Both" : `All ${total}`;
  if (met === total) return [{ text: `${all} failures ${meet}.` }];
  if (missed === total) return [{ text: `${all} failures miss an objective.` }];
  if (missed === 1 && met === total - 1)
    return [{ text: `The other ${met === 1 ? "failure" : counted(met, "failure")} ${meet}.` }];
  if (missed > 0)
    return [{ text: `${missed} of ${total} failures ${missed === 1 ? "misses" : "miss"} an objective.` }];
  return [
    { text: `${met} of ${total} failures ${meet}${countOf("warn") === 0 ? "; the rest have none" : ""}.` },
  ];
}

function warningTexts(policies: readonly PolicyFacts[]): string[] {
  return policies.flatMap(({ results, facts }) =>
    facts.flatMap(({ warns, sentences: [first] }) =>
      warns && first ? (policies.length === 1 ? first : withPolicy(results.policy, first)) : [],
    ),
  );
}

/** These facts are the answer if they are the reason for the label. */
const LEADING_KINDS: readonly RankedFact["kind"][] = [
  "data",
  "manualAction",
  "pendingRunbook",
  "slowResponses",
];

/** Without a failure, a lowest success rate from this on matters less than a bad state. */
const MINOR_HARM_SUCCESS_MIN = 0.99;

/** Requests that fail while the first pods start are no answer to a scenario either. */
function isHarmMinor({ services, causes, recovery }: PolicyFacts): boolean {
  const harmed = services.filter(({ failedRequests }) => failedRequests.worst.value >= 1);
  if (harmed.length === 0 || recovery !== null) return harmed.length === 0;
  return (
    mainCauses(causes).every(({ kind }) => kind === "starting") ||
    harmed.every(({ lowestSuccess }) => lowestSuccess && lowestSuccess.worst.value >= MINOR_HARM_SUCCESS_MIN)
  );
}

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
  const isStateWorse = policies.every(isHarmMinor);
  const warnings = policies.flatMap(({ results, facts }) =>
    facts.flatMap(({ kind, warns, warnsAlways, sentences: [first, ...others] }) => {
      if (!warns || first === undefined) return [];
      const sentence = policies.length === 1 ? first : withPolicy(results.policy, first);
      return [
        LEADING_KINDS.includes(kind) || (warnsAlways && isStateWorse)
          ? { isLead: isAboutOutcome, sentences: [sentence, ...others] }
          : { isLead: false, sentences: [sentence] },
      ];
    }),
  );
  const lead = warnings.find(({ isLead }) => isLead)?.sentences ?? [];
  return { lead, note: lead.length + note.length > 0 ? note : (warnings[0]?.sentences ?? []) };
}

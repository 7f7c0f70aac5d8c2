/** Orders the sentences of a scenario's verdict: whether the objectives are met, why it has its label, and the rest. */

import { isOfPlannedClusters } from "../../assessment/choice/policies/policy-table.ts";
import type { Judgement } from "../../assessment/judgement/judge.ts";
import { hasTestedNothing, requirementsIn } from "../../assessment/judgement/judge-scenario.ts";
import { REASONS, type Reason } from "../../assessment/judgement/reasons.ts";
import { failsRequirement } from "../../assessment/judgement/required-recovery.ts";
import { requiresAnything } from "../../assessment/judgement/requirements.ts";
import { statusOf, type VerdictStatus } from "../../assessment/label.ts";
import { releasedKindOf } from "../../assessment/released-reasons.ts";
import type { Inventory } from "../../base/inventory.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { nameText } from "../../base/words.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import {
  type FailureOutcome,
  REQUIREMENTS,
  type RecoveryResult,
  type RecoveryTable,
} from "../../outages/types.ts";
import { consequenceClause } from "../doubt-text.ts";
import { failureCount } from "../failure-groups.ts";
import { uncoveredSentence } from "../uncovered-text.ts";
import { OWN_CLUSTER } from "./challenge-text.ts";
import type { ComparisonAnswer } from "./comparison.ts";
import type { Topic } from "./explanation.ts";
import type { FactSources } from "./facts/fact.ts";
import type { RankedFact } from "./facts/table.ts";
import {
  concernsAny,
  firstWarning,
  SELF_EXPLAINED,
  simplificationsAmong,
  uncoveredHarms,
} from "./named-reasons.ts";
import { untestedSentence, whenText } from "./objective-text.ts";
import { statedObjectives } from "./objectives.ts";
import { firstSentenceOf, mainCauses, verdictOf, withPolicy } from "./prose.ts";
import { reasonSentence } from "./reason-text.ts";
import type { ObjectiveResult, Summary } from "./types.ts";
import { unmodelledSentences } from "./unmodelled.ts";

/** A sentence of the verdict. */
interface Statement {
  readonly text: string;
  readonly objective?: ObjectiveResult;
  /** Set if it is taken from a fact that explains the label. */
  readonly fact?: RankedFact | undefined;
  /** Set if it stands for all objectives that were not tested. */
  readonly isAboutUntested?: boolean;
  /** Set if it is no part of the answer, and so opens a verdict only if nothing else does. */
  readonly isAside?: boolean;
  /** Set if the recovery table or the table of policies says the same. */
  readonly isInTable?: boolean;
}

interface ScenarioVerdict extends Pick<Summary, "verdict" | "opening" | "objectives"> {
  /** The facts that the opening quotes as the reason for the label. */
  readonly quoted: readonly RankedFact[];
  readonly topic: Topic;
}

type PolicyFacts = FactSources & { readonly facts: readonly RankedFact[] };

const OPENING_SENTENCES = 2;
const NO_SERVICE = "No Service was simulated, so the result says nothing about users.";

export function scenarioVerdict(
  judgement: Judgement,
  { sentences, choice, policyTable, miss, inTable = [] }: ComparisonAnswer,
  policies: readonly PolicyFacts[],
  objectives: readonly ObjectiveResult[],
): ScenarioVerdict {
  const status = statusOf(judgement);
  const only = policies.length === 1 && policies[0]?.facts.length ? policies[0] : undefined;
  const outcome: Statement[] = only
    ? factStatements(only)
    : sentences.map((text) => ({ text, isInTable: inTable.includes(text) }));
  const stated = statedObjectives(objectives).map((objective) => ({ text: objective.sentence, objective }));
  const { objectives: verdicts = [], terms } = policies[0]?.input ?? {};
  const withCluster = (statement: Statement): Statement =>
    isOfPlannedClusters(policyTable)
      ? { ...statement, text: `${OWN_CLUSTER}: ${statement.text}` }
      : statement;
  const untested = [untestedSentence(verdicts, terms)].flatMap((text) =>
    text === "" ? [] : withCluster({ text, isAboutUntested: true }),
  );
  const explain = (reason: Reason): Statement[] =>
    reason.kind === "noSuchFailure" ? untested : statementsOf(reason).map(withCluster);
  const statementsOf = (one: Reason): Statement[] => {
    if (one.kind === "doubt" && one === judgement.reasons[0] && only)
      return [{ text: `Then ${consequenceClause(one)}.` }];
    const own =
      "metric" in one &&
      stated.find(
        ({ objective }) =>
          objective.metric === one.metric && objective.status === status && !objective.isSimplified,
      );
    return own ? [own] : (harmStatement(one, judgement, only) ?? reasonStatements(one, policies));
  };
  const unmodelled = unmodelledSentences(policies[0]?.input.unmodelled ?? []);
  const reasons = judgement.reasons.filter(({ kind }) => !SELF_EXPLAINED.includes(kind));
  const gap = judgement.reasons.find(({ kind }) => kind === "unmodelled");
  const lacksSource = gap !== undefined && lacksSourceOfServices(only?.input.inventory);
  const isAboutSource = lacksSource && status === "warn";
  // A gap on the path of an objective matters more than an internal Service does.
  const isAboutGap = isAboutSource || (gap !== undefined && reasons[0]?.kind === "internalHarm");
  const reason = isAboutGap ? undefined : withLongestOutage(reasons, only?.recovery);
  const why = reason ? explain(reason) : [];
  const assumed = simplificationsAmong(
    judgement.reasons.filter((one) => concernsAny(one, choice?.chosen ?? [])),
  ).flatMap(explain);
  // A simplification must not hide what the runs themselves showed.
  const observed = reasons
    .filter((one) => one.kind !== "simplification" && !isRepetition(one, reasons))
    .slice(0, 1);
  const warningReasons = only ? observed : firstWarning(judgement, choice?.chosen ?? []);
  const warnings = status === "warn" ? [...assumed, ...warningReasons.flatMap(explain)] : [];
  const uncovered = uncoveredStatements(judgement, policies[0], choice?.chosen);
  const ordered = (...first: readonly Statement[]): ScenarioVerdict => {
    const all = [...first, ...assumed, ...warnings, ...outcome, ...untested, ...stated];
    // The choice is read first, and the next sentence says which other policy the FAIL is about.
    const failing = miss === undefined ? [] : [{ text: miss }];
    const verdict = verdictFrom(status, all.toSpliced(1, 0, ...failing, ...uncovered), objectives, warnings);
    const deciding = isAboutSource ? gap : (reason ?? judgement.reasons[0]);
    // A WARN must say what it is about, even if the verdict has no room for that.
    const texts = [
      ...(status === "warn" ? why.slice(0, 1).map(({ text }) => text) : []),
      ...(deciding?.kind === "unmodelled" ? unmodelled.slice(0, 2) : []),
    ];
    const topic = {
      reason: deciding,
      objective: (status === "fail" ? stated : why)[0]?.objective,
      unsaid: texts.filter((text) => !verdict.opening.sentences.includes(text)),
    };
    return { ...verdict, topic };
  };
  // A comparison leads with its choice, and its second sentence can be about the policy that the reason concerns.
  if (only === undefined)
    return ordered(
      ...outcome.slice(0, 1),
      ...assumed,
      ...outcome.slice(1, 2),
      ...(failsRequirement(reason) ? why : []),
      ...warningReasons.flatMap(explain),
    );
  const failures = (only.recovery?.failures ?? []).filter(
    ({ failure, isUncovered }) => !isUncovered && failure === (only.input.failure ?? failure),
  );
  const noun = only.recovery?.failures.some(({ isUncovered }) => isUncovered) ? "covered failure" : "failure";
  if (isAboutSource)
    return ordered({ text: NO_SERVICE }, ...unmodelled.slice(0, 1).map((text) => ({ text })));
  // If nothing was tested, the objectives have no result that could come first.
  if (only.facts[0]?.kind === "alreadyDown" && !failsOnRequests(reason))
    return ordered(...outcome.slice(0, 2), ...why);
  if (status === "fail") {
    const missed = stated.filter(({ objective }) => objective.status === "fail" && !objective.untested);
    const first: Statement[] = failsRequirement(reason) ? [...why, ...missed] : missed;
    return ordered(
      ...first.toSpliced(
        1,
        0,
        ...(lacksSource ? [{ text: NO_SERVICE }] : []),
        ...countStatements(failures, noun),
        ...coldStartStatements(only, reason),
      ),
      ...lossStatements(only, missed[0]?.objective),
      ...outcome.slice(0, 1),
    );
  }
  if (!requiresAnything(requirementsIn(only.input))) {
    const isReasonFirst = reason?.kind !== "badState" || isHarmMinor(only);
    return ordered(
      ...(isReasonFirst && !only.facts.find(({ isStated }) => isStated)?.reason
        ? why
        : [...outcome.slice(0, 1), ...why]),
    );
  }
  const isUntested = hasTestedNothing(judgement, only.input.objectives);
  // Both sentences must be about the same of several reasons of the first kind.
  const leading =
    reason && reason.kind === judgement.reasons[0]?.kind ? { ...judgement, reasons: [reason] } : judgement;
  const met = {
    text: isUntested ? "No objective could be tested." : metSentence(leading, objectives, failures, noun),
  };
  const others = reason ? [] : [...unmodelled.slice(0, 1).map((text) => ({ text })), ...stated.slice(0, 1)];
  if (status === "warn") return ordered(met, ...why, ...others);
  if (failures.length === 0) return ordered(objectives.length === 1 ? (stated[0] ?? met) : met);
  return ordered(...(objectives.length === 1 && failures.length === 1 ? [] : [met]), ...stated.slice(0, 1));
}

/** Without any Service, the application is probably in a source that was not read. */
function lacksSourceOfServices(inventory: Inventory | undefined): boolean {
  return (
    inventory?.simulated.services === 0 &&
    inventory.entries.some(({ part, standing }) => part === "source" && standing === "deciding")
  );
}

/** The sentence about too little capacity already stands for the pods that are Pending under that failure. */
function isRepetition(reason: Reason, all: readonly Reason[]): boolean {
  return (
    reason.kind === "badState" &&
    reason.condition === "unscheduled" &&
    all.some(
      (one) =>
        one.kind === "simplification" &&
        one.name === "unlimitedPods" &&
        one.failure === reason.failure &&
        one.subjects?.includes(reason.of),
    )
  );
}

/** A failure that the user has written down matters to them, even if no objective covers it. */
function uncoveredStatements(
  judgement: Judgement,
  sources: FactSources | undefined,
  chosen: readonly string[] = [],
): Statement[] {
  const listed = sources?.input.trialFacts.failures?.filter(({ isUnlisted }) => !isUnlisted) ?? [];
  const harms = uncoveredHarms(judgement, chosen);
  const firstUnder = (failures: typeof listed): Reason | undefined =>
    harms.find(({ failure }) => failures.some(({ name }) => name === failure));
  const reason = firstUnder(listed.filter(({ losesOnlySite }) => !losesOnlySite)) ?? firstUnder(listed);
  return reason ? [{ text: uncoveredSentence(reason) }] : [];
}

function rtoOf(reason: Reason, table: RecoveryTable | null | undefined): number {
  if (reason.kind === "longOutage") return reason.seconds;
  if (reason.kind === "internalHarm")
    return reason.reason.kind === "lastingOutage" ? Number.MAX_VALUE : rtoOf(reason.reason, table);
  if (reason.kind === "missedForPart") return reason.reached ?? Number.MAX_VALUE;
  const { kind, of, failure } = reason;
  const rows =
    kind === "uncoveredOutage" ? table?.failures.find((one) => one.failure === failure)?.rows : undefined;
  return rows?.find((row) => row.of === of)?.rto?.value ?? 0;
}

/** Returns the first reason. Of several outages that no objective bounds, it is the longest. */
export function withLongestOutage(
  reasons: readonly Reason[],
  table: RecoveryTable | null | undefined,
): Reason | undefined {
  return reasons
    .filter(({ kind }) => kind === reasons[0]?.kind)
    .sort((a, b) => rtoOf(b, table) - rtoOf(a, table))[0];
}

/** Words the harm beside met objectives in a short sentence. The cause has the details. */
function harmStatement(
  reason: Reason,
  { reasons }: Judgement,
  only: PolicyFacts | undefined,
): Statement[] | undefined {
  if (only === undefined || !requiresAnything(requirementsIn(only.input))) return undefined;
  const { failure: _, ...unnamed } = reason;
  const seconds = rtoOf(reason, only.recovery);
  if (reason.kind === "uncoveredOutage" && reason.secondsAnyway === undefined && seconds > 0) {
    const when = only.underFailures ? whenText(reason) : "";
    return [
      {
        text: `${nameText(reason.of)} takes ${secondsText(seconds)} to recover${when}, and no objective bounds that.`,
      },
    ];
  }
  if (reason.kind !== "badState" || reason.condition !== "unscheduled") return undefined;
  const alike = reasons.filter(
    (one) => one.kind === "badState" && one.of === reason.of && one.condition === reason.condition,
  );
  const covered = only.recovery?.failures.filter(({ isUncovered }) => !isUncovered) ?? [];
  return [{ text: reasonSentence(alike.length < covered.length ? reason : unnamed) }];
}

/** A missed RPO is followed by the writes that were lost, and not by the requests that failed. */
function lossStatements({ facts }: PolicyFacts, missed: ObjectiveResult | undefined): Statement[] {
  const isAboutData = missed !== undefined && DATA_METRICS.includes(missed.metric);
  const [text] =
    facts.find(({ kind, of }) => isAboutData && kind === "data" && of === missed.stated.of)?.sentences ?? [];
  return text === undefined ? [] : [{ text }];
}

/** Says which of its three meanings a WARN has. `failures` are the covered ones, which `noun` names. */
export function metSentence(
  { reasons: [reason] }: Judgement,
  all: readonly ObjectiveResult[],
  failures: readonly FailureOutcome[],
  noun: string,
): string {
  const objectives = all.filter(({ hasNoSubject }) => !hasNoSubject);
  const subjects = ["The requirements are", "The objective is", "Both objectives are"];
  const met = `${subjects[objectives.length] ?? `All ${objectives.length} objectives are`} met`;
  if (reason === undefined) {
    const count = failureCount(failures);
    return count < 2 ? `${met}.` : `${met} under ${count === 2 ? "both" : `all ${count}`} ${noun}s.`;
  }
  if (reason.kind === "doubt") return `${met}, unless ${reason.worse}.`;
  if (reason.kind === "unrestored") return `${met}, but the way back is incomplete.`;
  if (reason.kind === "untriedWayBack") return `${met}, but the way back was not tested to its end.`;
  if (REASONS[reason.kind].result === "untested") {
    const passed = objectives.filter(({ status }) => status === "pass").length;
    const part = passed > 0 && passed < objectives.length;
    return `${part ? `${passed} of ${objectives.length} objectives ${passed === 1 ? "is" : "are"} met and none is` : `No ${objectives.length > 0 ? "objective" : "requirement"} is`} missed, but not everything was tested.`;
  }
  if (reason.kind === "internalHarm")
    return `${usersClause(objectives) ?? met}, but an internal Service ${INTERNAL_HARMS[reason.reason.kind]}.`;
  if (reason.kind === "noRunningPod")
    return `${usersClause(objectives) ?? met}, but a workload without traffic stops.`;
  if (REASONS[reason.kind].isHarm)
    return `${met}, but there is harm that ${objectives.length === 1 ? "it does" : "they do"} not cover.`;
  const atRisk = objectives.filter((one) => one.atRisk).length;
  return atRisk > 0 && atRisk < objectives.length
    ? `${met}, but ${atRisk === 1 ? "one is" : `${atRisk} are`} at risk.`
    : `${met}, but at risk.`;
}

const INTERNAL_HARMS: Readonly<Record<Reason<"internalHarm">["reason"]["kind"], string>> = {
  wasDown: "is down",
  openOutage: "has not recovered",
  overload: "is overloaded",
  lastingOutage: "does not recover",
  longOutage: "is down for longer",
  uncoveredOutage: "has an outage",
  badState: "has pods that need attention",
  obstacle: "has pods that need attention",
  atRisk: "is at risk",
};

/** For example `shop/web meets its objective (51s)`. The objective of the most important Service comes first. */
function usersClause(objectives: readonly ObjectiveResult[]): string | undefined {
  const first = objectives.find(
    ({ metric, of, status, isInternal }) =>
      metric === "rto" && status === "pass" && !isInternal && parseSubject(of).kind === "service",
  );
  return first && `${nameText(first.stated.of)} meets its objective (${first.reached})`;
}

/** A fact that explains the reason has more detail than the reason's own sentence. */
function reasonStatements(reason: Reason, policies: readonly PolicyFacts[]): Statement[] {
  const { candidate, failure } = reason;
  const { facts = [], underFailures } =
    policies.find(({ results }) => results.policy === (candidate ?? results.policy)) ?? {};
  // The sentences about the requests describe the most harmed Service, and not why the label is WARN.
  const fact = facts.find(
    (one) =>
      one.reason === releasedKindOf(reason) &&
      (!("condition" in reason) || (one.condition ?? reason.condition) === reason.condition) &&
      !(underFailures && (one.kind === "requests" || (one.failure ?? failure) !== failure)),
  );
  if (fact === undefined || fact.sentences.length === 0) {
    const { failure: _, ...unnamed } = reason;
    return [{ text: reasonSentence(underFailures ? reason : unnamed) }];
  }
  const texts = candidate === undefined ? fact.sentences : [withPolicy(candidate, firstSentenceOf(fact))];
  return texts.map((text) => ({ text, fact }));
}

function verdictFrom(
  status: VerdictStatus,
  statements: readonly Statement[],
  objectives: readonly ObjectiveResult[],
  warnings: readonly Statement[],
): Omit<ScenarioVerdict, "topic"> {
  // A statement that was moved to the front also occurs in its usual place.
  const all = [...new Map(statements.map((one) => [one.text, one])).values()];
  const first = all.slice(0, OPENING_SENTENCES).filter(({ isAside }, index) => index === 0 || !isAside);
  const later = all.slice(first.length);
  const reasons = later.filter(({ text }) => warnings.some((one) => one.text === text));
  const notes = later.filter((one) => !one.objective && !one.isInTable && !reasons.includes(one));
  const textsOf = (some: readonly Statement[]): string[] => some.map(({ text }) => text);
  return {
    verdict: verdictOf(status, textsOf(all)),
    opening: { sentences: textsOf(first), reasons: textsOf(reasons), notes: textsOf(notes) },
    quoted: statements.flatMap(({ fact }) => fact ?? []),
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
    .flatMap(({ kind, sentences, isFinding, reason }) => {
      const isInTable = underFailures !== undefined && (TABLE_KINDS.includes(kind) || !(isFinding || reason));
      return sentences.map((text) => ({ text, isInTable, isAside: kind === "replicas" }));
    });
}

function failsOnRequests(reason: Reason | undefined): boolean {
  return reason?.kind === "objective" && ["availability", "requestsLost"].includes(reason.metric);
}

/** A bound on the requests can be missed only because the scenario has no warm-up, which is no fault of the design. */
function coldStartStatements({ facts, causes }: PolicyFacts, reason: Reason | undefined): Statement[] {
  const fact = facts.find(({ isColdStart }) => isColdStart);
  return failsOnRequests(reason) && fact && mainCauses(causes)[0]?.kind === "starting"
    ? fact.sentences.map((text) => ({ text, fact }))
    : [];
}

/** Says how many of several failures miss their objectives. */
function countStatements(failures: readonly FailureOutcome[], noun: string): Statement[] {
  const countOf = (wanted: RecoveryResult): number =>
    failureCount(failures.filter(({ result }) => result === wanted));
  const undecided = failureCount(failures.filter(({ isUndecided }) => isUndecided));
  const [total, met, missed] = [failureCount(failures), countOf("met"), countOf("missed") - undecided];
  if (failures.length < 2 || missed + undecided === 0) return [];
  if (missed === 0) return [{ text: `The runs are too short to decide ${undecided} of ${total} ${noun}s.` }];
  const meet = met === 1 ? "meets its objectives" : "meet their objectives";
  const all = total === 2 ? "Both" : `All ${total}`;
  const what = failures.some((one) => one.missed.includes(REQUIREMENTS)) ? "a requirement" : "an objective";
  if (missed === total) return [{ text: `${all} ${noun}s miss ${what}.` }];
  if (missed === 1 && met === total - 1)
    return [{ text: `The other ${met === 1 ? noun : counted(met, noun)} ${meet}.` }];
  return [{ text: `${missed} of ${total} ${noun}s ${missed === 1 ? "misses" : "miss"} ${what}.` }];
}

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

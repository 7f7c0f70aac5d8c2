/**
 * Finds the one cause and the one next step that follow a verdict. Both are about the outage that the verdict names: the same
 * failure, the same Service or store, and its worst run.
 */

import { greatest } from "d3-array";
import { isChosen } from "../../assessment/challenge/chosen-runs.ts";
import { type ReportedRisk, reportedFindings } from "../../assessment/challenge/reported-risks.ts";
import { capacityRemedy } from "../../assessment/fixes/harms-to-remedy.ts";
import { harmKindOf } from "../../assessment/judgement/harm-kind.ts";
import type { Judgement } from "../../assessment/judgement/judge.ts";
import type { Reason } from "../../assessment/judgement/reasons.ts";
import { fails, statusOf } from "../../assessment/label.ts";
import { present } from "../../base/assert.ts";
import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import { stateKey } from "../../base/metrics/cluster-state.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { outageStartUs } from "../../base/metrics/replication.ts";
import { isPlacedStore } from "../../base/metrics/subject.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { capitalised, nameText } from "../../base/words.ts";
import { hasLostData } from "../../outages/data-losses.ts";
import type { FailureOutcome } from "../../outages/types.ts";
import { fasterCopyWithinObjectives } from "../../remedies/list/faster-copy.ts";
import { quorumAdvice } from "../../remedies/list/quorum.ts";
import { type RankedCause, rankCauses } from "../causes.ts";
import { recoveryCourse } from "../course-text.ts";
import { cleanCopySentences, fasterCopySentences, restoreSentence } from "../damage-text.ts";
import {
  idleRunbookSentences,
  needlessRunbookRemedy,
  refusalSentences,
  wayBackRemedy,
} from "../disaster-text.ts";
import { riskClause, riskFixText } from "../risk-text.ts";
import { stateClause } from "../state-text.ts";
import { decidingStep, requiringStep } from "./deciding-step.ts";
import { conditionFacts } from "./facts/conditions.ts";
import { lossCause } from "./facts/data.ts";
import { expiryFacts, lateCapacityRemedy, missedRtoExpiry } from "./facts/expiry.ts";
import { type FactSources, outcomeIn } from "./facts/fact.ts";
import { neverScheduledFacts, stateFacts } from "./facts/states.ts";
import { needSentence } from "./need-sentence.ts";
import { decidingCauses } from "./prose.ts";
import { isHarmed, isUnrecovered } from "./services.ts";
import type { Explanation, ObjectiveResult, ServiceRow } from "./types.ts";
import { slowestRecovery } from "./worst-run.ts";

/** What a verdict is about. Without `of`, it is whatever was harmed the most. */
export interface Subject {
  readonly harm: "requests" | "data" | "state";
  readonly of?: string | undefined;
  readonly failure?: string | undefined;
  /** Set if it is the outage of this failure, and not the longest of its run. */
  readonly causedBy?: string | undefined;
  /** Set if it began before the failure. Such a run has no recovery time. */
  readonly wasDown?: boolean;
  /** Set if it is a workload that was left without a running pod. */
  readonly hasStopped?: boolean;
}

const NONE: Explanation = { cause: [] };

/** The reason and the objective with which a verdict opens. */
export interface Topic {
  readonly reason: Reason | undefined;
  readonly objective: ObjectiveResult | undefined;
  /** The sentences about the reason for which the verdict has no room. */
  readonly unsaid: readonly string[];
}

/** `said` are the sentences with which the verdict opens. */
export function explanationOf(
  sources: FactSources,
  judgement: Judgement,
  topic: Topic,
  said: readonly string[],
): Explanation {
  const { cause, ...steps } = explainTopic(sources, judgement, topic);
  return { cause: [...topic.unsaid, ...cause.filter((text) => !said.includes(text))], ...steps };
}

/** The beginning of the cause, for a place that has no room for the course of the outage. */
export function briefCause({ cause, hasReason }: Explanation): string | undefined {
  return cause.length === 0 ? undefined : cause.slice(0, hasReason ? 2 : 1).join(" ");
}

function explainTopic(sources: FactSources, judgement: Judgement, { reason, objective }: Topic): Explanation {
  if (statusOf(judgement) === "pass") return NONE;
  if (reason === undefined)
    return judgement.result === "none" ? harmExplanation({ harm: "requests" }, sources) : NONE;
  const underlying = reason.kind === "internalHarm" ? reason.reason : reason;
  if (underlying.kind === "atRisk") {
    const risk = risksIn(sources).find(({ of }) => of === underlying.of);
    return risk ? riskSteps(risk, sources) : NONE;
  }
  if (reason.kind === "doubt")
    return {
      cause: [],
      decides: present(decidingStep(reason), "a doubt has a field"),
      witness: reason.witness,
    };
  const isAboutObjective = objective !== undefined && "metric" in reason;
  const deciding = isAboutObjective ? objectiveReason(reason, objective, judgement) : reason;
  const stopped = refusedStepExplanation(deciding, sources);
  if (stopped) return stopped;
  const harm = harmKindOf(deciding);
  const causedBy = isAboutObjective ? objective.stated.causedBy : undefined;
  const { kind } = deciding.kind === "internalHarm" ? deciding.reason : deciding;
  const found = harm
    ? harmExplanation(
        {
          harm,
          of: deciding.of,
          failure: deciding.failure,
          causedBy,
          wasDown: kind === "wasDown",
          hasStopped: kind === "noRunningPod",
        },
        sources,
      )
    : NONE;
  const shortage = capacityRemedy(judgement);
  const decides = decidingStep(deciding, under(deciding.failure, sources));
  const diagnosis = { cause: found.cause, ...(found.hasReason && { hasReason: found.hasReason }) };
  // Nothing needs a remedy before it is known to be missed.
  if (fails(judgement) && decides !== undefined) return { ...diagnosis, decides };
  // More nodes do not help pods that a constraint keeps Pending.
  const isConstrained = found.setting !== undefined && found.setting !== "resources.requests";
  if (shortage && !isConstrained) return { ...diagnosis, remedy: shortage.remedy };
  const step =
    decides ?? (found.remedy === undefined && !fails(judgement) ? requiringStep(deciding) : undefined);
  return { ...found, ...(step !== undefined && { decides: step }) };
}

/** If the verdict is about a refused step that the recovery did not need, as in the way back, the outage has no part in it. */
function refusedStepExplanation(reason: Reason, sources: FactSources): Explanation | undefined {
  if (reason.kind !== "obstacle" || reason.condition !== "stepRefused") return undefined;
  const outcome = outcomeIn(under(reason.failure, sources));
  const remedy = outcome && (wayBackRemedy(outcome) ?? needlessRunbookRemedy(outcome));
  return outcome && remedy ? { cause: refusalSentences(outcome), remedy } : undefined;
}

/** Returns the reason for the subject and the failure that the objective's sentence names. */
function objectiveReason(first: Reason, { metric, stated }: ObjectiveResult, { reasons }: Judgement): Reason {
  const isNamed = (one: Reason): boolean =>
    "metric" in one &&
    one.metric === metric &&
    one.of === stated.of &&
    one.failure === (stated.failure ?? one.failure);
  return reasons.find(isNamed) ?? first;
}

function under(failure: string | undefined, sources: FactSources): FactSources {
  const { underFailures = [] } = sources;
  return underFailures.find(({ input }) => input.failure === (failure ?? input.failure)) ?? sources;
}

export function harmExplanation(
  { harm, of, failure, causedBy, wasDown, hasStopped }: Subject,
  all: FactSources,
): Explanation {
  const sources = under(failure, all);
  switch (harm) {
    case "data":
      return lossExplanation(of, sources) ?? NONE;
    case "requests":
      if (of === "etcd") return quorumExplanation(sources) ?? NONE;
      if (causedBy !== undefined) return shorterOutageExplanation(of, causedBy, sources) ?? NONE;
      return (
        outageExplanation(of, sources, wasDown) ??
        (of === undefined ? stateExplanation(of, sources) : undefined) ??
        lossExplanation(of, sources) ??
        stateExplanation(of, sources) ??
        NONE
      );
    case "state":
      // Pods that are missing for the same reason for which requests fail have one cause.
      return keepsRequestsFailing(of, sources)
        ? (outageExplanation(undefined, sources) ?? NONE)
        : (stateExplanation(of, sources, hasStopped) ??
            (of === "etcd" ? quorumExplanation(sources) : undefined) ??
            NONE);
  }
}

/** Pods that are too busy can fail a few requests after the outage has ended. The outage does not explain that. */
function keepsRequestsFailing(of: string | undefined, { causes, services }: FactSources): boolean {
  const hasRecovered = services.every((service) => service.recovery && !isUnrecovered(service));
  return causes.some(
    ({ matters, isOngoing, isOverload, objects }) =>
      matters && isOngoing && objects[0] === of && !(isOverload && hasRecovered),
  );
}

function outageExplanation(
  of: string | undefined,
  sources: FactSources,
  wasDown = false,
): Explanation | undefined {
  const { input, results, services } = sources;
  const harmed = services.filter(isHarmed);
  const isWhole = of === undefined || of === "cluster" || of.startsWith("actor/");
  // A store without users of its own is explained by the Service that needs it.
  const dependent = sources.causes.find(({ matters, objects }) => matters && objects[0] === of)?.services[0];
  const service =
    harmed.find((one) => isWhole || one.of === of || one.workloads.includes(of)) ??
    harmed.find((one) => one.of === dependent);
  if (service === undefined) return undefined;
  const { recovery, failedRequests } = service;
  const run = results.run((recovery?.worst.value && !wasDown ? recovery : failedRequests).worst.replication);
  const causesWith = (expiry?: ReturnType<typeof missedRtoExpiry>): RankedCause[] =>
    decidingCauses(rankCauses(run ? [run] : [], service.of, input.settingLines, expiry));
  // What remained when the RTO ran out may have ended since, and then does not explain why the Service never recovers.
  const [lasting] = isUnrecovered(service) ? causesWith() : [];
  const [cause, later] =
    lasting?.isOngoing && !lasting.isOverload ? [lasting] : causesWith(missedRtoExpiry(sources));
  if (run === undefined || cause === undefined) return undefined;
  const outcome = outcomeIn(sources);
  const refusals = outcome ? refusalSentences(outcome) : [];
  const etcd = outcome?.noQuorum?.censored && isUnrecovered(service) ? quorumExplanation(sources) : undefined;
  const needs = cause.via ? `${needSentence(service, cause.via, input.settingLines)} ` : "";
  const [culprit = ""] = cause.objects;
  const damage = damageBehind(run, cause, service.of);
  if (damage !== undefined) {
    const hasCopy = damage.facts?.damage?.copy !== undefined;
    const needed = service.workloads.includes(damage.of)
      ? []
      : [`${service.name} needs ${nameText(damage.of)}.`];
    const restore = restoreSentence(damage);
    const unrestored = [...refusals, ...(outcome ? idleRunbookSentences(outcome) : [])];
    const course = unrestored.length > 0 ? unrestored : ["Nothing has restored it when the run ends."];
    const copies = cleanCopySentences(damage, input.settingLines);
    const [first, ...others] = restore ? [restore, ...copies] : [...copies, ...(hasCopy ? course : [])];
    return {
      ...(fasterCopyRemedy(damage, run, sources) ?? remedyOf(cause)),
      // A full screen keeps only the first item, and the need alone explains nothing.
      cause: [[...needed, first].join(" "), ...others],
    };
  }
  const own = outcome?.stores.some(
    ({ store, rpo }) => store === culprit && isPlacedStore(store) && rpo?.censored,
  )
    ? [`${needs}Every copy of ${nameText(culprit)} failed.`]
    : [`${needs}${capitalised(cause.clause)}.`, cause.note];
  const needsEtcd =
    etcd !== undefined && (cause.roots.includes("noLeader") || cause.remedy === "" || refusals.length > 0);
  const witnessed = riskOf(run, cause.objects, sources);
  // Pods that are as spread as they can be explain nothing, but the witness still repeats the run.
  const risk = witnessed?.isEvenlySpread ? undefined : witnessed;
  const hasOneCopy = input.dataStorages?.some((one) => one.of === culprit && one.hasOneCopy);
  const loss = hasOneCopy && isUnrecovered(service) ? lossExplanation(culprit, sources) : undefined;
  const needsRepair = outcome?.rows.some((row) => row.of === service.of && row.rto?.course === "untilRepair");
  // The wait for the repair is not the fault of an object that had recovered before it.
  const awaited = needsRepair && later?.objects[0] !== culprit ? later : undefined;
  const sentences = [
    ...(needsEtcd ? etcd.cause : []),
    ...refusals,
    // The refusal already says what etcd's loss has stopped.
    ...(needsEtcd && refusals.length > 0 ? [] : own),
    ...(loss?.cause ?? []),
    risk ? circumstanceSentence(risk) : "",
    awaited ? `In addition, ${awaited.clause}. ${awaited.note}`.trim() : "",
    isUnrecovered(service)
      ? stuckPodSentence(cause, run.conditions)
      : lengthSentence(service, cause, outcome, sources),
    ...(outcome ? idleRunbookSentences(outcome) : []),
    ...neverScheduledFacts(sources).flatMap((fact) => fact.sentences ?? []),
  ].filter((text) => text !== "");
  // An earlier start does not help a runbook that has not ended the outage at all, and has stopped at a step.
  const needsRunbook = (needsRepair || isUnrecovered(service)) && cause.roots.includes("needsRunbook");
  const remedy = needsRunbook && outcome ? wayBackRemedy(outcome) : undefined;
  const hasReason = sentences[1] === cause.note && ({ hasReason: true } as const);
  if (remedy !== undefined) return { cause: sentences, ...hasReason, remedy };
  const steps = risk?.fix
    ? riskSteps(risk, sources)
    : {
        ...(cause.remedy === "" && (etcd ?? loss)),
        ...remedyOf(cause),
        ...(witnessed && { witness: witnessed.witness }),
      };
  return { ...steps, cause: sentences, ...hasReason };
}

function fasterCopyRemedy(
  damage: ConditionRow,
  { conditions = [] }: Pick<CompactRun, "conditions">,
  { input }: FactSources,
): Omit<Explanation, "cause"> | undefined {
  const copy = fasterCopyWithinObjectives(damage, conditions, input.objectives);
  const sentences = copy && fasterCopySentences(damage, copy, input.failure, input.settingLines);
  return sentences && { remedy: sentences.join(" "), isBeyondFixes: true };
}

/** Returns the damage during which the cause failed the requests to the Service, if that is why they failed. */
function damageBehind(
  run: Pick<CompactRun, "causes" | "conditions">,
  { kind, objects }: RankedCause,
  service: string,
): ConditionRow | undefined {
  const rows = run.causes.filter((row) => row.of === service && row.kind === kind);
  const stores = [...objects, ...rows.flatMap(({ facts }) => facts?.storage?.of ?? [])];
  const damages = (run.conditions ?? []).filter(
    ({ condition, fromUs, untilUs }) =>
      condition === "dataDamaged" &&
      rows.some((row) => fromUs < row.untilUs && row.fromUs < (untilUs ?? Infinity)),
  );
  const isByDamage = rows.some(({ facts }) => facts?.outage === "dataDamaged");
  const ofStores = damages.filter(({ of }) => stores.includes(of));
  return greatest(
    ofStores.length === 0 && isByDamage ? damages : ofStores,
    ({ fromUs, untilUs }) => (untilUs ?? Infinity) - fromUs,
  );
}

/** The stages and the course of the recovery describe the longest outage of a run, so another one gets only its cause. */
function shorterOutageExplanation(
  of: string | undefined,
  failure: string,
  { input, results, services }: FactSources,
): Explanation | undefined {
  const service = services.find((row) => row.of === of || row.workloads.includes(of ?? ""));
  const runs = results.runs.map((run) => ({
    ...run,
    causes: run.causes.filter((row) => failureNameOf(row.failure ?? "") === failure),
  }));
  const [cause] = decidingCauses(rankCauses(runs, service?.of, input.settingLines));
  if (cause === undefined) return undefined;
  return {
    ...remedyOf(cause),
    cause: [`${capitalised(cause.clause)}.`, cause.note].filter((text) => text !== ""),
  };
}

/** The loss of a pod does not explain why it never returns. */
function stuckPodSentence(
  { objects: [of], kind }: RankedCause,
  conditions: FactSources["results"]["runs"][number]["conditions"] = [],
): string {
  const isStuck = conditions.some(
    (one) => one.of === of && one.cause === "waitsForNode" && one.untilUs === null,
  );
  return isStuck && (kind === "allReplicasLost" || kind === "nodeFailure")
    ? "A lost pod of a StatefulSet stays Terminating, and is not replaced."
    : "";
}

const LONGEST_STEPS = 2;

/** Says where the time went. */
function lengthSentence(
  service: ServiceRow,
  { worst }: RankedCause,
  outcome: FailureOutcome | undefined,
  { results }: FactSources,
): string {
  const hasRunbook = outcome?.timeline?.of === service.of && outcome.timeline.stages.length > 0;
  const { stages, row } = slowestRecovery(results, service);
  const fromUs = row ? outageStartUs(row) : 0;
  // The slowest recovery from a failure can be another outage than that of the cause.
  if (worst.untilUs < fromUs || worst.fromUs > fromUs + (row?.rtoUs ?? 0)) return "";
  const rows = hasRunbook ? (recoveryCourse(outcome)?.rows ?? []) : stages;
  const longest = rows
    .filter((one) => !("kind" in one) || one.kind !== "aside")
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, hasRunbook ? LONGEST_STEPS : 1)
    .flatMap((one) =>
      "stage" in one && one.stage === "recovered" ? [] : `${secondsText(one.seconds)} ${one.text}`,
    );
  if (longest.length === 0) return "";
  return hasRunbook ? `The recovery needs ${longest.join(", and ")}.` : `The recovery waits ${longest[0]}.`;
}

function lossExplanation(of: string | undefined, sources: FactSources): Explanation | undefined {
  const { stores = [] } = outcomeIn(sources) ?? {};
  const store = stores.find(
    (one) => (one.objective === "missed" || hasLostData(one)) && one.store === (of ?? one.store),
  )?.store;
  const cause = store === undefined ? undefined : lossCause(sources, store).cause;
  if (store === undefined || cause === undefined) return undefined;
  const run = sources.results.run(stores.find((one) => one.store === store)?.rpo?.replication ?? -1);
  const risk = riskOf(run, [store], sources);
  if (risk === undefined) return { cause: [cause.sentence], remedy: cause.remedy };
  return { ...riskSteps(risk, sources), cause: [`${capitalised(riskClause(risk))}.`, cause.sentence] };
}

/** For the whole cluster, it is the most urgent state. */
function stateExplanation(
  of: string | undefined,
  sources: FactSources,
  hasStopped = false,
): Explanation | undefined {
  const facts = stateFacts(sources);
  const isAffected = ({ results }: FactSources, state: string | undefined): boolean =>
    results.runs.some(({ conditions }) =>
      conditions?.some((row) => row.of === of && row.condition === state),
    );
  // States with one root share the diagnosis of the first.
  const ofSubject = facts.filter((fact) => fact.of === of);
  // A pod that got its node only with the repair can then wait for its volume too, but that is not why it stopped.
  const fact =
    ofSubject.find(({ diagnosis }) => hasStopped && diagnosis?.state === "scheduledLate") ??
    ofSubject[0] ??
    facts.find(
      ({ cause, diagnosis }) =>
        cause && (of === undefined || of === "cluster" || isAffected(sources, diagnosis?.state)),
    ) ??
    (of === "cluster" ? facts[0] : undefined);
  if (fact?.diagnosis)
    return { cause: [fact.cause?.sentence ?? fact.diagnosis.reason], ...remedyOf(fact.diagnosis) };
  const isWhole = of === undefined || of === "cluster";
  const conditions = conditionFacts(sources);
  // The stage at which a bound ran out does not say why a pod never gets a replacement.
  const unreplaced = conditions.filter(({ condition }) => condition === "notReplaced");
  // Pods that have only begun to wait have no diagnosis, but the scheduler's message says why they do.
  const { sentences } =
    [...unreplaced, ...expiryFacts(sources), ...conditions].find((found) =>
      isWhole ? found.condition === "unscheduled" : found.of === of,
    ) ?? {};
  const remedy = lateCapacityRemedy(sources, of);
  return sentences && { cause: sentences, ...(remedy !== "" && { remedy }) };
}

function quorumExplanation(sources: FactSources): Explanation | undefined {
  const { diagnosis } = stateFacts(sources).find(({ of }) => of === "etcd") ?? {};
  const advice = quorumAdvice("etcd", sources.results.runs[0]?.causes ?? []);
  return diagnosis && { cause: [diagnosis.reason], remedy: diagnosis.remedy || `${capitalised(advice)}.` };
}

function remedyOf({
  remedy,
  setting,
  location,
}: Pick<RankedCause, "remedy" | "setting" | "location">): Omit<Explanation, "cause"> {
  return remedy === ""
    ? {}
    : { remedy, ...(setting !== "" && { setting }), ...(location !== "" && { location }) };
}

function risksIn({ input: { placements }, results }: FactSources): ReportedRisk[] {
  return (placements ? reportedFindings(placements).risks : []).filter(
    ({ policy }) => policy === results.policy,
  );
}

/** Returns the risk that explains a run of the challenge. The scenario's own runs did better, so its remedy helps. */
function riskOf(
  run: Partial<Pick<CompactRun, "facts">> | undefined,
  subjects: readonly string[],
  sources: FactSources,
): ReportedRisk | undefined {
  if (!isChosen(run)) return undefined;
  const key = stateKey(run?.facts?.state);
  const risks = risksIn(sources).filter(
    ({ misses, history, state }) => misses.length > 0 && history === "new" && stateKey(state) === key,
  );
  return risks.find(({ of }) => subjects.includes(of)) ?? risks[0];
}

function circumstanceSentence(risk: ReportedRisk): string {
  return risk.kind === "anyPlacement" && risk.state
    ? `That happens ${stateClause(risk.state, risk.of)}.`
    : `It depends on the placement: ${riskClause(risk)}.`;
}

function riskSteps(risk: ReportedRisk, sources: FactSources): Explanation {
  return { cause: [], ...riskFixText(risk, risksIn(sources)), witness: risk.witness };
}

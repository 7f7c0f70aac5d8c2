/** The abnormal conditions of the runs. Each is a finding, and the longest of some topics can be part of the verdict. */

import {
  isJobFailure,
  isLastingObstacle,
  isObstacle,
  START_OBSTACLES,
} from "../../../assessment/judgement/run-conditions.ts";
import {
  type ConditionName,
  type ConditionRow,
  isUnfinishedDrain,
} from "../../../base/metrics/conditions.ts";
import { isWithoutQuorum } from "../../../base/metrics/outage-ends.ts";
import { secondsText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { capitalised, inClustersText, listText, nameText } from "../../../base/words.ts";
import { type DescribedCondition, describedConditions } from "../../condition-sentences.ts";
import { incidentSentence, incidentsOf } from "../../incidents.ts";
import type { Spread } from "../types.ts";
import {
  durationNumber,
  type Fact,
  type FactNumber,
  type FactSources,
  outcomeIn,
  worstNumber,
} from "./fact.ts";
import { explainerFor } from "./states.ts";

interface Topic {
  matches(row: ConditionRow, sources: FactSources): boolean;
  /** Returns what the topic adds to the fact of its longest condition. */
  fact(sources: FactSources): Fact;
}

const TOPICS: readonly Topic[] = [
  {
    matches: ({ condition }) => condition === "noSpace",
    fact: () => ({ severity: "problem", isEssential: true }),
  },
  {
    matches: ({ condition, facts }) =>
      condition !== "preempted" && facts?.problem !== undefined && facts.problem.kind !== "crash",
    fact: () => ({ severity: "problem" }),
  },
  { matches: isJobFailure, fact: () => ({ severity: "problem", isEssential: true }) },
  {
    // Without Services, the placement of the pods has a sentence of its own.
    matches: (row, { services }) =>
      isLastingObstacle(row) || (services.length > 0 && row.condition === "unscheduled"),
    fact: (sources) => ({ severity: "problem", number: stuckPodsNumber(sources) }),
  },
  { matches: isRollout, fact: rolloutFact },
  { matches: isWithoutQuorum, fact: leaderlessFact },
  {
    matches: ({ condition, untilUs }) => condition === "cannotScale" && untilUs === null,
    fact: () => ({ severity: "problem" }),
  },
];

export function conditionFacts(sources: FactSources): Fact[] {
  const conditions = merged(describedConditions(sources.results.runs));
  const leading = new Map(
    TOPICS.map((topic) => {
      const own = conditions.filter(({ row }) => topic.matches(row, sources));
      return [own.sort((a, b) => lengthOf(b.row) - lengthOf(a.row))[0], topic];
    }),
  );
  const explain = explainerFor(sources);
  return conditions.map((condition): Fact => {
    const { row, subjects, sentences, startsWithName } = condition;
    const reason = explain(condition)?.warns ? "badState" : isObstacle(row) ? "obstacle" : undefined;
    const fact = leading.get(condition)?.fact(sources) ?? { severity: "detail" };
    const of = subjects.length === 1 && { of: subjects[0] ?? row.of };
    return {
      ...fact,
      ...of,
      sentences,
      startsWithName,
      isFinding: true,
      reason,
      condition: row.condition,
      isColdStart: row.condition === "notStarted",
    };
  });
}

function lengthOf({ fromUs, untilUs }: ConditionRow): number {
  return untilUs === null ? Number.MAX_SAFE_INTEGER : untilUs - fromUs;
}

/** A failure that found nothing to affect must not pass for one that the cluster survived. */
export function missedTargetFacts({ results }: FactSources): Fact[] {
  const missed = incidentsOf(results).find(({ scope }) => scope === "");
  return missed
    ? [{ severity: "problem", sentences: [capitalised(incidentSentence([missed]))], reason: "didNotOccur" }]
    : [];
}

const CONTROL_PLANE_CONDITIONS: readonly ConditionName[] = [
  "noLeader",
  "noAccess",
  "notReady",
  "tooManyRequests",
];

/** After a network partition, the absence of a problem is a result. */
export function controlPlaneFacts({ results: { runs } }: FactSources): Fact[] {
  const hasCut = runs.some(({ failures }) => failures.some(({ kind }) => kind === "linkDown"));
  const isDisturbed = runs.some(({ conditions }) =>
    conditions?.some(({ condition }) => CONTROL_PLANE_CONDITIONS.includes(condition)),
  );
  if (!hasCut || isDisturbed) return [];
  const sentence = `${runs[0]?.clusters === undefined ? "The" : "Every cluster's"} control plane kept working.`;
  return [{ severity: "result", sentences: [sentence], isEssential: true }];
}

/** Without failures, it is a result that no drain got stuck. A drain that takes under a second had no pod to evict. */
export function drainFacts(sources: FactSources): Fact[] {
  const { input, results } = sources;
  const longest = longestPeriods(sources, ({ condition }) => condition === "drain")?.worst.value;
  const isUnfinished = results.runs.some(({ conditions }) =>
    conditions?.some(
      (row) => isUnfinishedDrain(row) || (row.condition === "upgrade" && row.untilUs === null),
    ),
  );
  if (input.hasFailures || isUnfinished || longest === undefined || longest < 1) return [];
  const sentence = `Every drain finished within ${secondsText(Math.ceil(longest))}.`;
  return [{ severity: "result", sentences: [sentence], isEssential: true }];
}

/** A kind of condition with more sentences than this is reduced to its first one. */
const SIMILAR_MAX = 3;

/** Merges the sentences about one condition and cause, so that their number does not grow with the cluster. */
function merged(described: readonly DescribedCondition[]): (DescribedCondition & { sentences: string[] })[] {
  const distinct = [...new Map(described.map((one) => [one.sentence, one])).values()];
  const kindOf = ({ row: { condition, cause, cluster, untilUs, facts } }: DescribedCondition): string =>
    [
      condition,
      cause,
      cluster,
      untilUs === null,
      condition === "nodesKept" && facts?.reason,
      facts?.launches?.[0]?.outcome,
    ].join();
  const byKind = Map.groupBy(distinct, kindOf);
  return distinct.flatMap((one) => {
    const similar = byKind.get(kindOf(one)) ?? [];
    if (similar.length <= SIMILAR_MAX) return { ...one, sentences: [one.sentence] };
    if (one !== similar[0]) return [];
    const subjects = [...new Set(similar.flatMap(({ subjects }) => subjects))];
    const others = subjects.filter((of) => !one.subjects.includes(of)).map(nameText);
    const more =
      others.length > 0
        ? `The same happened to ${listText(others, 2)} (conditions.csv).`
        : `conditions.csv has ${similar.length - 1} more like this.`;
    return { ...one, subjects, sentences: [one.sentence, more] };
  });
}

function stuckPodsNumber({ results }: FactSources): FactNumber | undefined {
  const values = results.runs.map(({ replication, conditions = [] }) => ({
    replication,
    value: conditions
      .filter(({ condition, untilUs }) => untilUs === null && START_OBSTACLES.includes(condition))
      .reduce((sum, { amount }) => sum + amount, 0),
    censored: false,
  }));
  const spread = results.spreadOf(values, "lower");
  if (spread === null || spread.worst.value === 0) return undefined;
  return { ...worstNumber("Pods that did not start", spread, "pods"), health: "degraded" };
}

function isRollout({ condition }: ConditionRow): boolean {
  return condition === "rollOut";
}

function rolloutFact(sources: FactSources): Fact {
  const periods = longestPeriods(sources, isRollout);
  if (periods === null) return { severity: "result" };
  const number = worstNumber("Longest rollout", periods, "s");
  if (!periods.worst.censored) return { severity: "result", number };
  return { severity: "problem", isEssential: true, number: { ...number, health: "degraded" } };
}

/** An ordinary election after the loss of a leader is shorter than this. */
const LONG_LEADERLESS_SECONDS = 10;

function leaderlessFact(sources: FactSources): Fact {
  const periods = longestPeriods(sources, isWithoutQuorum);
  if (periods === null || periods.worst.value < LONG_LEADERLESS_SECONDS) return { severity: "result" };
  const outcome = outcomeIn(sources);
  const course = outcome?.quorums.find(({ of }) => of === "etcd")?.lostFor.course;
  const label = `etcd without a leader${inClustersText(outcome?.noQuorum?.clusters)}`;
  const number = {
    ...durationNumber(label, periods, periods.worst.censored && course ? { course } : undefined),
    health: "down",
  } as const;
  return { severity: "result", isEssential: true, number };
}

/**
 * The longest period of a condition in each run, in seconds. It is null if no run had the condition. A row that
 * merges repeated periods is left out, because it includes the times between them.
 */
function longestPeriods(
  { input, results }: FactSources,
  matches: (row: ConditionRow) => boolean,
): Spread | null {
  const values = results.runs.map(({ replication, conditions = [], endUs = input.horizonUs }) => {
    const periods = conditions
      .filter((row) => matches(row) && !(row.unit === "times" && row.amount > 1))
      .map(({ fromUs, untilUs }) => ({
        replication,
        value: ((untilUs ?? endUs) - fromUs) / SECOND,
        censored: untilUs === null,
      }));
    return results.spreadOf(periods, "lower")?.worst ?? { replication, value: 0, censored: false };
  });
  return values.some(({ value }) => value > 0) ? results.spreadOf(values, "lower") : null;
}

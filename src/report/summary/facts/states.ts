/** The diagnoses of the bad states. States that have the same root share one. */

import { isMissed } from "../../../assessment/judgement/judge.ts";
import { isPending, ownerOf } from "../../../base/metrics/bad-states.ts";
import type { ConditionRow } from "../../../base/metrics/conditions.ts";
import { parseSubject } from "../../../base/metrics/subject.ts";
import { listText, subjectText } from "../../../base/words.ts";
import { type ConditionGroup, conditionGroups } from "../../condition-groups.ts";
import { adviceSentences, type ExplainedState, explainStates, isSelfExplanatory } from "../../states.ts";
import { mainCauses } from "../prose.ts";
import type { Fact, FactSources } from "./fact.ts";

/** Returns the explanation of the first row of a group, if that is a bad state. */
export function explainerFor({
  input,
}: FactSources): (group: Pick<ConditionGroup, "run" | "row">) => ExplainedState | undefined {
  const known = new Map<ConditionGroup["run"], ReturnType<typeof explainStates>>();
  return ({ run, row }) => {
    const states = known.getOrInsertComputed(run, () =>
      explainStates(run, run.endUs ?? input.horizonUs, input.settingLines),
    );
    const state = states.get(row);
    // Placeholder pods are meant to wait.
    return state && input.placeholders?.includes(state.of) ? undefined : state;
  };
}

/** These facts never follow "With POLICY, ", because they are details without a `reason`. So they omit `startsWithName`. */
export function stateFacts(sources: FactSources): Fact[] {
  const explain = explainerFor(sources);
  const states = conditionGroups(sources.results.runs).flatMap((group) => {
    const state = explain(missedRow(group, sources) ?? { run: group.run, row: explainedRow(group) });
    const isMiss = state?.state === "slowResponses";
    if (state === undefined || (isMiss && !isObjectiveMissed(sources, group))) return [];
    return { state, isUrgent: isMiss || state.warns };
  });
  // The stuck rollout is the larger problem, and its reason includes that of its pods.
  const rankOf = ({ state, isUrgent }: (typeof states)[number]): number =>
    isUrgent ? ["slowResponses", "noSpace", "rollOut", state.state].indexOf(state.state) : 4;
  const rollouts = states.flatMap(({ state }) =>
    state.state === "rollOut" && state.untilUs === null ? state : [],
  );
  const byRoot = Map.groupBy(
    states.toSorted((a, b) => rankOf(a) - rankOf(b)),
    ({ state }) => rootKey(state, rollouts),
  );
  return [...byRoot.values()].flatMap(([first, ...others]): Fact[] => {
    if (first === undefined) return [];
    const { state, isUrgent } = first;
    const { of, reason, remedy } = state;
    const owners = [...new Set(others.map((one) => one.state.of))].filter((one) => one !== of);
    const why =
      owners.length === 0
        ? reason
        : `${reason} The same cause affects ${listText(owners.map(subjectText), 2)}.`;
    const sentences = [why, ...adviceSentences(state)];
    const addsReason = isUrgent && !isSelfExplanatory(state) && !explainsRequests(sources, state);
    return [
      {
        severity: "detail",
        of,
        sentences,
        isFinding: true,
        diagnosis: state,
        ...(addsReason && { cause: { sentence: why, remedy } }),
      },
    ];
  });
}

/** A replica that never had a node can be why a failure misses its objective, although no cause of a failed request says so. */
export function neverScheduledFacts(sources: FactSources): Fact[] {
  if (!sources.recovery?.failures.some(({ result }) => result === "missed")) return [];
  const explain = explainerFor(sources);
  const groups = conditionGroups(sources.results.runs).filter(({ row }) => row.condition === "unscheduled");
  // A group has the rows of several workloads.
  const owners = [...new Set(groups.map(({ run }) => run))].flatMap((run) =>
    (run.conditions ?? []).flatMap((row) => {
      const state = row.condition === "unscheduled" ? explain({ run, row }) : undefined;
      return state?.warns && state.alsoWithoutFailures && !state.endsWithoutFailures
        ? subjectText(state.of)
        : [];
    }),
  );
  const names = [...new Set(owners)];
  if (names.length === 0) return [];
  const sentence = `Even without a failure, pods of ${listText(names, 2)} stay Pending.`;
  return [{ severity: "detail", sentences: [sentence] }];
}

/** The Pending pods of several workloads and runs share a group. Those of a workload that has missed an objective stand for it. */
function missedRow(
  { row: first, rows }: ConditionGroup,
  { input, results }: FactSources,
): Pick<ConditionGroup, "run" | "row"> | undefined {
  if (!isPending(first)) return undefined;
  const missed = input.objectives.filter((verdict) => verdict.policy === results.policy && isMissed(verdict));
  const row = rows.find((candidate) => missed.some(({ of }) => of === ownerOf(candidate)));
  const run = row && results.runs.find(({ conditions }) => conditions?.includes(row));
  return row && run && { run, row };
}

/** The pods of a CronJob may wait after a failure, so they do not stand for others that lack the same capacity. */
function explainedRow({ row, rows, run }: ConditionGroup): ConditionRow {
  const isOfCronJob = (candidate: ConditionRow): boolean =>
    parseSubject(ownerOf(candidate)).kind === "cronjob";
  if (!isPending(row) || !isOfCronJob(row)) return row;
  return rows.find((other) => !isOfCronJob(other) && run.conditions?.includes(other)) ?? row;
}

/** The other states of a workload belong to its stuck rollout, if they start the same chain. */
function rootKey(state: ExplainedState, rollouts: readonly ExplainedState[]): string {
  const isBehind = ({ of, cluster, roots, cause }: ExplainedState): boolean =>
    of === state.of && cluster === state.cluster && (roots[0] ?? cause) === (state.roots[0] ?? state.cause);
  const { cause, object, of, cluster, remedy } = (state.untilUs === null && rollouts.find(isBehind)) || state;
  return [cause, cause === "leaderless" || cause === "databaseFull" ? remedy : object || of, cluster].join(
    "\n",
  );
}

/** A run can exceed the bound of an objective that applies only to other failures. */
function isObjectiveMissed({ input, results }: FactSources, { row }: ConditionGroup): boolean {
  return input.objectives.some(
    ({ objective, of, policy, missedRuns }) =>
      policy === results.policy &&
      of === row.of &&
      objective.metric === row.facts?.latency?.bound.metric &&
      missedRuns > 0,
  );
}

/** Whether "Why requests failed" gives the same cause. */
function explainsRequests({ causes }: FactSources, { of, cause }: ExplainedState): boolean {
  return mainCauses(causes).some(
    ({ kind, roots, objects, matters }) => matters && objects[0] === of && (roots.at(-1) ?? kind) === cause,
  );
}

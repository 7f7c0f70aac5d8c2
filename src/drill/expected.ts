/** Reduces simulated runs to the stages of a drill. */

import { CAUSES, type ConditionRow } from "../base/metrics/conditions.ts";
import { isWithoutQuorum } from "../base/metrics/outage-ends.ts";
import type { EventRow, Replication } from "../base/metrics/replication.ts";
import type { RunbookRun } from "../base/metrics/runbooks.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { budgetText, listText } from "../base/words.ts";
import type { Model } from "../cluster/model/model.ts";
import { objectiveContext } from "../experiments/runner/objective-context.ts";
import type { Exercise } from "../outages/exercises.ts";
import type { TrialFacts } from "../outages/trial-facts.ts";
import { failoverStages } from "./failovers.ts";
import { harmStages } from "./harm-stages.ts";
import {
  type AffectedNode,
  clusterStages,
  isNew,
  type PodChange,
  type PodHistory,
  type PodTransition,
  podHistories,
  podLosses,
} from "./pod-histories.ts";
import { harmsOfDamage, isRestoreDrill, withRestoreStages } from "./restore-stages.ts";
import { BEGIN, earlierIds, faultText, isHarm, isPodStage, type Stage, stageId } from "./stages.ts";

export interface Expectation {
  /** The stages of all runs by their ids, each as the slowest run that has it describes it. */
  readonly stages: ReadonlyMap<string, Stage>;
  readonly runs: readonly ReadonlyMap<string, Stage>[];
  /** The workloads of which a pod stopped, lost its readiness or was deleted in any run. */
  readonly affected: ReadonlySet<string>;
  /** The number of each workload's pods when the drill begins. */
  readonly podCounts: ReadonlyMap<string, number>;
  readonly backends: Readonly<Record<string, readonly string[]>>;
  /** The stores that may lose writes. */
  readonly caches: readonly string[];
  /** Whether the node controller had to wait for a new leader in any run. */
  readonly losesLeader: boolean;
  /** The longest time for which etcd had no leader, so that the API accepted no change. It can be infinite. */
  readonly noQuorumUs?: Micros;
  /** The time from the beginning until the end of the runs. */
  readonly lengthUs: Micros;
  /** Which of the runs' times is the expected one, counted from the slowest. The default is 0. */
  readonly rank?: number;
  /** The stages that have the slowest run's time all the same, because that rank would hide a missed objective. */
  readonly slowestIds?: readonly string[];
}

export interface Estimate {
  /** The time that the sheet gives. Those of successive stages add up. */
  readonly expectedUs: Micros;
  readonly medianUs: Micros;
  readonly minUs: Micros;
  readonly maxUs: Micros;
}

/** The runs need their event logs. */
export function expectationOf(
  runs: readonly Replication[],
  model: Model,
  exercise: Exercise,
  facts: TrialFacts,
): Expectation {
  const slowestUs = ({ failures }: Replication): Micros =>
    Math.max(0, ...failures.map(({ rtoUs, rtoAtLeastUs }) => rtoUs ?? rtoAtLeastUs ?? 0));
  const reduced = runs
    .toSorted((a, b) => slowestUs(b) - slowestUs(a))
    .map((run) => {
      const [nodes, pods] = [affectedNodes(run, exercise.atUs), historiesOf(run, exercise.atUs)];
      const manual = manualStages(run, model, exercise);
      // A run reports every eviction, so a new pod does not replace one that has none.
      const losses = podLosses(pods, nodes).filter((one) => one.evicted || one.successor === one.lost);
      const harms = harmStages(run, manual, exercise, facts);
      // A separate system shows nothing of what production's cluster would do.
      const stages = isRestoreDrill(exercise)
        ? [...withRestoreStages(manual, run, model, exercise), ...harmsOfDamage(harms, exercise)]
        : [
            ...manual,
            ...failoverStages(run, model, exercise, nodes),
            ...drainStages(run, exercise),
            ...harms,
            ...reachedStages(clusterStages(nodes, losses)),
          ];
      return { pods: pods.filter((pod) => !isNew(pod)), stages };
    });
  const stages = new Map<string, Stage>();
  for (const stage of reduced.flatMap((run) => run.stages))
    if (!stages.has(stage.id)) stages.set(stage.id, stage);
  const hit = reduced.flatMap(({ pods }) =>
    pods.filter(({ since }) => since.evicted ?? since.nodeNotReady ?? since.failing),
  );
  const byWorkload = Map.groupBy(reduced[0]?.pods ?? [], ({ workload }) => workload);
  return {
    stages,
    runs: reduced.map((run) => new Map(run.stages.map((stage) => [stage.id, stage]))),
    affected: new Set(hit.map(({ workload }) => workload)),
    podCounts: new Map(Array.from(byWorkload, ([workload, { length }]) => [workload, length])),
    backends: runs[0]?.backends ?? {},
    caches: objectiveContext(model).caches,
    lengthUs: model.horizonUs - exercise.atUs,
    noQuorumUs: runs
      .flatMap(({ conditions = [] }) => conditions)
      .filter((row) => isWithoutQuorum(row) && row.fromUs >= exercise.atUs)
      .reduce((us, row) => Math.max(us, (row.untilUs ?? Infinity) - row.fromUs), 0),
    losesLeader: runs.some(({ failures }) => failures.some((row) => row.stages.kcmLeader)),
  };
}

/** A stage can be left out: a pod on a node that was only isolated is Ready again without a start. */
function reachedStages(stages: readonly Stage[]): Stage[] {
  const byId = new Map(stages.map((stage) => [stage.id, stage]));
  const isReached = (id: string): boolean => byId.get(id)?.atUs !== undefined;
  return stages
    .filter(({ id }) => isReached(id))
    .map((stage) => ({ ...stage, after: earlierIds(stage, (id) => byId.get(id)).find(isReached) ?? BEGIN }));
}

type Runs = Pick<Expectation, "runs" | "rank" | "slowestIds">;

/** Returns the time between the ends of two stages, over the runs in which both ended. */
export function estimateOf(expectation: Runs, id: string, fromId = BEGIN): Estimate | undefined {
  const spread = spreadOf(
    expectation.runs.flatMap((run) => {
      const [fromUs, to] = [fromId === BEGIN ? 0 : run.get(fromId)?.atUs, run.get(id)];
      if (fromUs === undefined || to?.atUs === undefined) return [];
      // A controller can delete or replace a pod before the stage that usually causes it.
      return isPodStage(to.kind) ? Math.max(0, to.atUs - fromUs) : to.atUs - fromUs;
    }),
  );
  if (spread === undefined) return undefined;
  const us = expectedEndUs(expectation, id) - expectedEndUs(expectation, fromId);
  return Number.isFinite(us)
    ? { ...spread, expectedUs: Math.min(spread.maxUs, Math.max(spread.minUs, us)) }
    : spread;
}

/** It is infinite if the stage ends in no run, or if it is a harm that outlasts the run of that rank. */
export function expectedEndUs({ runs, rank = 0, slowestIds }: Runs, id: string): Micros {
  const ends = runs
    .flatMap((run) => run.get(id) ?? [])
    .flatMap((stage) => stage.atUs ?? (isHarm(stage) || stage.kind === "drained" ? Infinity : []))
    .sort((a, b) => b - a || 0);
  return id === BEGIN ? 0 : (ends[slowestIds?.includes(id) ? 0 : rank] ?? ends.at(-1) ?? Infinity);
}

/** Returns the latest time at which the outage of a stage begins in a run. */
export function latestBeginUs({ runs }: Runs, id: string): Micros {
  return Math.max(0, ...runs.flatMap((run) => run.get(id)?.beginsUs ?? []));
}

export function spreadOf(timesUs: readonly Micros[]): Estimate | undefined {
  const medianUs = timesUs.toSorted((a, b) => a - b)[Math.floor(timesUs.length / 2)];
  const [minUs, maxUs] = [Math.min(...timesUs), Math.max(...timesUs)];
  return medianUs === undefined ? undefined : { expectedUs: maxUs, medianUs, minUs, maxUs };
}

/** A drain that is a step of a runbook has the stage of that step instead. */
function drainStages({ conditions = [], failures, unfelt = [] }: Replication, exercise: Exercise): Stage[] {
  const { failure, atUs } =
    [exercise, ...(exercise.later ?? [])].find((one) => one.failure?.kind === "drain") ?? exercise;
  if (failure?.kind !== "drain") return [];
  const undoneUs = [...failures, ...unfelt].find((one) => one.failure === failure.name)?.endedUs ?? Infinity;
  const rows = conditions.filter(
    ({ condition, fromUs }) => condition === "drain" && fromUs >= atUs && fromUs < undoneUs,
  );
  const endUs = Math.max(atUs, ...rows.map(({ untilUs }) => untilUs ?? Infinity));
  const stage = {
    id: stageId("drained"),
    kind: "drained",
    of: "",
    text: "until the nodes are drained",
    after: BEGIN,
  } as const;
  if (endUs < undoneUs) return [{ ...stage, atUs: endUs - exercise.atUs }];
  return [{ ...stage, ...blockingDetail(rows, undoneUs) }];
}

/** Names the PodDisruptionBudgets that still blocked a drain at `untilUs`. */
function blockingDetail(
  conditions: readonly ConditionRow[],
  untilUs = Infinity,
): Pick<Stage, "detail" | "isBlocked"> {
  const budgets = conditions
    .filter((row) => row.condition === "drain" && (row.untilUs ?? Infinity) >= untilUs)
    .flatMap(({ facts }) => facts?.blockedBy?.map(budgetText) ?? []);
  return budgets.length === 0
    ? {}
    : {
        isBlocked: true,
        detail: `a drain that PodDisruptionBudget ${listText([...new Set(budgets)])} blocks`,
      };
}

/** The repair, and the beginning and repair of each later failure. */
function failureStages({ failures, unfelt = [] }: Replication, exercise: Exercise): Stage[] {
  const { atUs, later } = exercise;
  return [exercise, ...(later ?? [])].flatMap(({ failure }, index) => {
    const row = [...failures, ...unfelt].find((one) => one.failure === failure?.name);
    if (row === undefined) return [];
    const [of, name] = [index === 0 ? "" : row.failure, faultText(row.failure, exercise)];
    const stage = (kind: "failure" | "repair", verb: string, us: Micros | null): Stage[] =>
      us === null
        ? []
        : [{ id: stageId(kind, of), kind, of, text: `until ${name} ${verb}`, after: BEGIN, atUs: us - atUs }];
    return [
      ...stage("failure", "begins", index === 0 ? null : row.atUs),
      ...stage("repair", "is undone", row.endedUs),
    ];
  });
}

/** What people do: the stages of the failures, and the first execution of each runbook. */
function manualStages(run: Replication, model: Model, exercise: Exercise): Stage[] {
  const { atUs, firstActor, timedActors } = exercise;
  const stages = failureStages(run, exercise);
  const endedUs = atUs + (stages.find(({ id }) => id === "repair")?.atUs ?? Infinity);
  const executions = (run.runbooks ?? []).filter(
    ({ triggeredUs, steps, actor }) =>
      triggeredUs >= atUs && steps.length > 0 && !timedActors?.some(({ name }) => name === actor),
  );
  for (const [of, [execution]] of Map.groupBy(executions, ({ actor }) => actor)) {
    if (execution === undefined) continue;
    const { trigger } = model.actors.find(({ name }) => name === of) ?? {};
    const isTimed = trigger?.kind === "at";
    const triggeredUs = execution.triggeredUs - atUs;
    // Runbooks with fixed times form one script, in which each follows what ended last.
    const ended = stages.filter((one) => isTimed && (one.atUs ?? Infinity) <= triggeredUs);
    let after = ended.sort((a, b) => (a.atUs ?? 0) - (b.atUs ?? 0)).at(-1)?.id ?? BEGIN;
    const isImmediate =
      of === firstActor || (trigger?.kind === "outage" && trigger.forUs === 0 && triggeredUs < SECOND);
    const blocked = blockingDetail(run.conditions ?? []);
    for (const stage of runbookStages(execution, atUs, endedUs, blocked).slice(isImmediate ? 1 : 0)) {
      const id = stageId(stage.kind, of, stage.index);
      stages.push({ id, of, after, ...stage });
      after = id;
    }
  }
  return stages;
}

function runbookStages(
  { actor, triggeredUs, steps }: RunbookRun,
  beginUs: Micros,
  repairUs: Micros,
  blocked: Pick<Stage, "detail" | "isBlocked">,
): (Pick<Stage, "kind" | "text"> & Partial<Stage>)[] {
  const decidedUs = steps[0]?.startUs ?? triggeredUs;
  const decision = { kind: "decision", text: `to decide on "${actor}"`, atUs: decidedUs - beginUs } as const;
  return [
    { kind: "trigger", text: `until runbook "${actor}" is triggered`, atUs: triggeredUs - beginUs },
    ...(decidedUs > triggeredUs ? [decision] : []),
    ...steps.map(({ kind, text, startUs, actedUs = startUs, endUs, isNotNeeded, refusal, reason }, index) => {
      const awaitsRepair = kind === "waitUntil" && startUs < repairUs && repairUs <= (endUs ?? 0);
      return {
        kind: "step" as const,
        text: `to ${text}`,
        index,
        ...(awaitsRepair && { after: "repair" }),
        ...(endUs === null && (kind === "drain" || kind === "upgrade") && blocked),
        ...(isNotNeeded && { detail: "no need for this step, because its goal holds already" }),
        ...(refusal && { detail: `a refusal, because ${reason ?? CAUSES[refusal]}`.replaceAll("`", "") }),
        ...(!refusal && endUs !== null && { atUs: endUs - beginUs, systemUs: endUs - actedUs }),
      };
    }),
  ];
}

function affectedNodes({ events }: Replication, beginUs: Micros): AffectedNode[] {
  const changes = events.filter(({ atUs, change }) => atUs >= beginUs && change);
  const momentOf = ({ atUs }: EventRow) => ({ atUs: atUs - beginUs, source: "" });
  return [...Map.groupBy(changes, ({ subject }) => subject)].flatMap(([name, own]) => {
    const out = own.find(({ change }) => change === "notReady" || change === "cordoned");
    if (out === undefined) return [];
    const isDrained = out.change === "cordoned";
    const next = (change: EventRow["change"]) =>
      own.find((one) => one.atUs >= out.atUs && one.change === change);
    const [back, tainted] = [next(isDrained ? "uncordoned" : "ready"), next("tainted")];
    return {
      name,
      isDrained,
      out: momentOf(out),
      back: back && momentOf(back),
      tainted: tainted && momentOf(tainted),
    };
  });
}

const CHANGES: Readonly<Record<string, PodChange>> = {
  "Pod/created": "created",
  "Pod/bound": "scheduled",
  "Pod/started": "started",
  "Pod/ready": "ready",
  "Pod/notReady": "nodeNotReady",
  "Pod/stopped": "failing",
  "Pod/deleting": "evicted",
  "Pod/failed": "evicted",
  "Pod/removed": "evicted",
};

function historiesOf({ events, pods }: Replication, beginUs: Micros): PodHistory[] {
  const keyOf = (pod: string, cluster = ""): string => `${cluster}/${pod}`;
  const rows = Map.groupBy(pods, ({ pod, cluster }) => keyOf(pod, cluster));
  const initial = pods.flatMap(({ pod, cluster, node, createdUs, endedUs }): PodTransition | [] =>
    createdUs <= beginUs && (endedUs ?? Infinity) >= beginUs
      ? {
          pod: keyOf(pod, cluster),
          node: node || undefined,
          change: "listedBefore",
          atUs: -SECOND,
          source: "",
        }
      : [],
  );
  const transitions = events.flatMap(
    ({ kind, subject, cluster, atUs, detail, change: cause }): PodTransition[] => {
      const [change, pod] = [CHANGES[kind], keyOf(subject, cluster)];
      if (change === undefined || atUs < beginUs) return [];
      const transition = { pod, change, node: detail || undefined, atUs: atUs - beginUs, source: "" };
      const isPreempted = change === "evicted" && cause === "preempted";
      return isPreempted ? [transition, { ...transition, change: "preempted" }] : [transition];
    },
  );
  return podHistories([...initial, ...transitions], (pod) => {
    const { workload = "", cluster } = rows.get(pod)?.[0] ?? {};
    return { workload, owner: workload.startsWith("statefulset/") ? pod : keyOf(workload, cluster) };
  });
}

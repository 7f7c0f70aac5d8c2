/** Chooses the stages for which a sheet has a row. People cannot time every pod, but a cluster's events can. */
import { isPlacedStore } from "../base/metrics/subject.ts";
import type { Objective } from "../scenario/objectives.ts";
import { type Expectation, estimateOf, latestBeginUs } from "./expected.ts";
import { objectivesOf } from "./objectives.ts";
import {
  counterpartId,
  earlierIds,
  isAmount,
  isClusterStage,
  isFailoverStage,
  type Stage,
} from "./stages.ts";

const SECTIONS = ["Recovery", "The way back", "Harm", "Failover", "Kubernetes"] as const;
export type Section = (typeof SECTIONS)[number];

export interface SheetStage extends Stage {
  readonly section: Section;
}

const WORKLOADS_MAX = 3;

export function sheetStages(expectation: Expectation, objectives: readonly Objective[]): SheetStage[] {
  const all = [...expectation.stages.values()];
  const earlierOf = (stage: Stage): string[] => earlierIds(stage, (id) => expectation.stages.get(id));
  const hasObjective = (stage: Stage): boolean => objectivesOf(stage, objectives, expectation).length > 0;
  const isWanted = (stage: Stage): boolean => {
    if (stage.kind !== "recovery" && stage.kind !== "outage" && stage.of !== "etcd/objects") return true;
    // Only an outage that begins with the failure can be timed by its end.
    const isLate = latestBeginUs(expectation, stage.id) > 0;
    if (expectation.stages.has(counterpartId(stage)) && isLate !== (stage.kind === "outage")) return false;
    // A Service that the model expects to be unharmed still has to show that it meets its objective.
    const isHarmed = expectation.runs.some((run) => run.get(stage.id)?.atUs !== 0);
    return hasObjective(stage) || (isHarmed && !isPlacedStore(stage.of));
  };
  const followed = new Set([
    "detection",
    ...slowestPods(expectation).flatMap((one) => [one.id, ...earlierOf(one)]),
  ]);
  const sectionOf = (stage: Stage): Section => {
    if (isClusterStage(stage)) return "Kubernetes";
    if (isFailoverStage(stage)) return "Failover";
    if (isAmount(stage)) return "Harm";
    if (all.some(({ kind }) => kind === "failure")) return "Recovery";
    return [stage.id, ...earlierOf(stage)].includes("repair") ? "The way back" : "Recovery";
  };
  const timeOf = (stage: Stage): number => {
    const end = estimateOf(expectation, stage.id);
    if (isClusterStage(stage)) return 0;
    // A step that is refused keeps its place in the runbook.
    if (end === undefined && stage.kind === "step")
      return estimateOf(expectation, stage.after)?.expectedUs ?? 0;
    return end?.expectedUs ?? Number.MAX_SAFE_INTEGER;
  };
  return all
    .filter((stage) => (isClusterStage(stage) ? followed.has(stage.id) : isWanted(stage)))
    .map((stage) => ({ ...stage, section: sectionOf(stage) }))
    .sort((a, b) => SECTIONS.indexOf(a.section) - SECTIONS.indexOf(b.section) || timeOf(a) - timeOf(b));
}

/** The first pod of the slowest workloads that lose all their pods, or else of the slowest that is replaced. */
function slowestPods({ stages, podCounts }: Expectation): Stage[] {
  const ready = [...stages.values()].filter(({ kind }) => kind === "ready");
  const byWorkload = Map.groupBy(ready, ({ of }) => of);
  const first = ready
    .filter(({ index, of }) => index === 0 && !of.startsWith("daemonset/"))
    .sort((a, b) => (b.atUs ?? 0) - (a.atUs ?? 0));
  const down = first.filter(({ of }) => byWorkload.get(of)?.length === podCounts.get(of));
  if (down.length > 0) return down.slice(0, WORKLOADS_MAX);
  const repairUs = stages.get("repair")?.atUs ?? Infinity;
  return first.filter(({ atUs = 0 }) => atUs < repairUs).slice(0, 1);
}

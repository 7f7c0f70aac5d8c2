/**
 * A drill is a tree of stages. Each stage ends with something that a person or the cluster can observe, and counts from
 * the end of an earlier one. Simulated runs, sheets and a cluster's events are all reduced to this form.
 */
import type { CopySource } from "../base/metrics/damage-facts.ts";
import { MINUTE, type Micros } from "../base/units/time.ts";
import type { Exercise } from "../outages/exercises.ts";

/** The root of the tree: the moment at which the failure or the drain begins. All times count from it. */
export const BEGIN = "begin";

export const POD_STAGES = ["eviction", "scheduling", "start", "ready"] as const;
export type PodStageKind = (typeof POD_STAGES)[number];

const FAILOVER_STAGES = ["failover", "dnsRecord", "dnsCaches", "entryFailover"] as const;

export type StageKind =
  | (typeof FAILOVER_STAGES)[number]
  | PodStageKind
  | "detection"
  | "nodesBack"
  | "trigger"
  | "decision"
  | "backup"
  | "step"
  | "failure"
  | "repair"
  | "drained"
  | "writes"
  | "recovery"
  | "outage"
  | "dataLoss";

export interface Stage {
  /** It is the same in every run, and identifies the row of a sheet. */
  readonly id: string;
  readonly kind: StageKind;
  /** The workload, Service, store or runbook, or "". */
  readonly of: string;
  /** Completes "the time ...". */
  readonly text: string;
  /** The id of the stage from whose end this one counts. */
  readonly after: string;
  /** When it ended. It is undefined if it did not, or if that is unknown. */
  readonly atUs?: Micros | undefined;
  /** The index of the step in its runbook, or of the pod or node among those that were lost. */
  readonly index?: number;
  /** For a simulated step: the time that the system needed after people had acted. */
  readonly systemUs?: Micros;
  /** The pod or node. */
  readonly object?: string;
  /** Set on the start of a pod that waited for a volume. */
  readonly hasVolume?: true;
  /** For a simulated eviction: when it would have ended if its node had been tainted first, and last. */
  readonly inAnyOrderUs?: readonly [Micros, Micros];
  /** For a simulated outage that does not begin with the drill: when it does. */
  readonly beginsUs?: Micros;
  /** Set on a simulated outage that only the repair ended. */
  readonly needsRepair?: true;
  /** Set on a simulated drain that a PodDisruptionBudget blocks. */
  readonly isBlocked?: true;
  /** Set if the run shows nothing about the subject, for example because it was down before. */
  readonly isUntested?: true;
  /** Set on the repair of a failure that lasts for ever in the runs. The sheet chooses its time. */
  readonly isPlanned?: true;
  /** For a stage that restores damaged data: the copy, and the time of it that the stage measures. */
  readonly restores?: {
    readonly store: string;
    readonly source: CopySource;
    readonly field: "restore" | "replay";
    readonly statedUs: Micros;
  };
  /** What the simulated stage waited for. */
  readonly detail?: string;
}

export interface Observation extends Stage {
  /** The file, with a line if it is a sheet. */
  readonly source: string;
  /** Set if the length of the stage was given instead of its end. */
  readonly takesUs?: Micros;
  /** Set if the stage is known not to have ended by this time. It is infinite if the stage failed. */
  readonly openAtUs?: Micros;
  /** Set if its end rests on a clock time without seconds: the line of that cell. */
  readonly coarseLine?: number;
}

/** The difference of two clock times without seconds is wrong by less than this. */
export const COARSE_US = MINUTE;

export function stageId(kind: StageKind, of = "", index = 0): string {
  return `${kind}${of && `/${of}`}${index > 0 || kind === "step" ? `#${index + 1}` : ""}`;
}

export function isPodStage(kind: StageKind): kind is PodStageKind {
  return POD_STAGES.some((one) => one === kind);
}

/** These stages are optional, because the Services' recovery includes them. They show which input differs. */
export function isFailoverStage({ kind }: Stage): boolean {
  return FAILOVER_STAGES.some((one) => one === kind);
}

/** Whether a cluster's events and objects can show the stage. */
export function isClusterStage({ kind }: Stage): boolean {
  return kind === "detection" || kind === "nodesBack" || isPodStage(kind);
}

/** Whether `atUs` is an amount of time that ends at no particular moment. */
export function isAmount({ kind }: Stage): boolean {
  return kind === "outage" || kind === "writes" || kind === "dataLoss";
}

/** Whether the stage measures the harm to a Service or a store, which an objective can bound. */
export function isHarm(stage: Stage): boolean {
  return stage.kind === "recovery" || isAmount(stage);
}

/** A Service's outage can be timed by its end or by its length. Returns the id of the other of these two stages. */
export function counterpartId({ kind, of }: Stage): string {
  return kind === "recovery" ? stageId("outage", of) : kind === "outage" ? stageId("recovery", of) : "";
}

/** Returns the ids of the stages before this one, from the nearest to {@link BEGIN}. */
export function earlierIds(stage: Stage, stageOf: (id: string) => Stage | undefined): string[] {
  // Runs can order two runbooks differently, so the stages of several runs may form a cycle.
  const ids = new Set([stage.after]);
  for (const id of ids) ids.add(stageOf(id)?.after ?? BEGIN);
  return [...ids.add(BEGIN)].filter((id) => id !== stage.id);
}

/** Names one of the exercise's failures in the text of a stage. */
export function faultText(failure: string, { later, isDrain }: Exercise): string {
  return later ? `"${failure}"` : isDrain ? "the drain" : "the failure";
}

/** The input and the result of the PostFilter extension point, at which preemption runs. */
import type { ReasonCount } from "../../base/metrics/pending-reasons.ts";
import type { Rejection } from "./decision.ts";
import type { LabelPredicate, PodInfo } from "./pod-info.ts";
import type { OverlayView, SchedulerView } from "./view.ts";

/** What a PostFilter plugin may use. */
export interface PostFilterContext {
  readonly view: SchedulerView;
  /** True if PreFilter rejected the pod for all nodes. The plugins then have no states for this cycle. */
  readonly refusedAsWhole: boolean;
  /** Returns false if no pod on any node has a lower priority than the pod being scheduled. */
  mayHaveVictims(): boolean;
  /**
   * Returns true if the node is known to still give `rejection` after any lower-priority pods are removed
   * from it, so that preemption can skip its dry run.
   */
  isBeyondHelp(node: number, rejection: Rejection): boolean;
  /**
   * Returns a key under which the result of a preemption dry run can be cached. Two attempts get the same
   * object if their pods have the same shape and the cluster did not change in between. Returns undefined if
   * the result must not be cached.
   */
  situation(): object | undefined;
  /**
   * Returns a new view of the cluster in which pods can be added and removed without changing the scheduler
   * cache.
   */
  overlay(): OverlayView;
  /** Returns a copy of the current cycle's PreFilter states, for use with `addPod` and `removePod`. */
  cloneCycle(): CycleState;
  /**
   * Runs all Filter plugins for one node of an overlay, and accounts for nominated pods as kube-scheduler
   * does.
   */
  filter(overlay: OverlayView, cycle: CycleState, pod: PodInfo, node: number): Rejection | undefined;
  /**
   * Adds a pod to the overlay and updates every plugin's PreFilter state in `cycle`. `removePod` does the
   * same for a removal.
   */
  addPod(overlay: OverlayView, cycle: CycleState, pod: PodInfo, added: PodInfo, node: number): void;
  removePod(overlay: OverlayView, cycle: CycleState, pod: PodInfo, removed: PodInfo, node: number): void;
  readonly podDisruptionBudgets: readonly DisruptionBudget[];
  /** Returns a uniform random integer below `bound`, from the framework's preemption stream. */
  below(bound: number): number;
}

/** The PreFilter states of one cycle, by plugin index. Opaque to plugins. */
export interface CycleState {
  readonly states: unknown[];
}

export interface DisruptionBudget {
  readonly namespace: string;
  readonly matches: LabelPredicate;
  readonly disruptionsAllowed: number;
  readonly disruptedPods: ReadonlySet<string>;
}

export type PostFilterResult =
  | {
      readonly kind: "nominated";
      readonly node: number;
      readonly victims: readonly PodInfo[];
      readonly pdbViolations: number;
    }
  | {
      readonly kind: "unschedulable";
      readonly message: string;
      /** The number of nodes for each reason in `message`. */
      readonly reasons?: readonly ReasonCount[];
    }
  | { readonly kind: "notEligible"; readonly message: string }
  /** The plugin had nothing to do, and the next one runs. */
  | { readonly kind: "idle"; readonly message: string }
  /** An error: no further plugin runs, and the pod keeps its nomination. */
  | { readonly kind: "failed"; readonly message: string };

/** The outcome of PostFilter as far as it concerns preemption. */
export type PreemptionResult = Exclude<PostFilterResult, { readonly kind: "idle" }>;

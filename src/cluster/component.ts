/** The interface between a cluster and each of its components. cluster.ts has the list of components. */

import type { FailureTarget } from "../base/failures/targets.ts";
import type { ConditionRow } from "../base/metrics/conditions.ts";
import type { IsolationTables } from "../base/metrics/isolation.ts";
import type { Measurement } from "../base/metrics/metric-table.ts";
import type { QueueRow } from "../base/metrics/queues.ts";
import type { SeriesTable } from "../base/metrics/replication.ts";
import type { Micros } from "../base/units/time.ts";
import type { IdleHandlers } from "../engine/idle-timers.ts";
import type { Handlers } from "../engine/simulation.ts";
import type { EventName } from "./events.ts";
import type { ActorStep } from "./model/manual-actions.ts";
import type { EtcdLoss } from "./results/etcd-losses.ts";

/**
 * All members are optional, so a component implements only those that it needs. The cluster calls each hook
 * on its components in the order in which cluster.ts lists them.
 */
export interface Component {
  /**
   * The handlers for the kinds of event that this component owns. No two components may handle the same kind.
   */
  readonly handlers?: Partial<Handlers<EventName>>;
  /** Recognises the events of this component that idle fast-forward may skip. */
  readonly idleHandlers?: IdleHandlers<EventName>;
  /** Called at time 0, after all components have been built. */
  start?(): void;
  /**
   * Called at the end of a shared warm-up (warm-up.ts). It copies what the component remembers of the start of the pods
   * from `warm`, its counterpart in the run that has simulated it. It returns false if that state cannot be copied.
   */
  takeOver?(warm: this): boolean;

  /** Called before a failure is injected. `failure` is its index in the model. */
  failureBegan?(failure: number, targets: readonly FailureTarget[]): void;
  /** Called after a failure has been repaired. */
  failureEnded?(failure: number, targets: readonly FailureTarget[]): void;
  /** Called after power, reachability or the set of running processes may have changed. */
  networkChanged?(): void;
  /** Called after etcd has been restarted from a backup or from one member's data. */
  etcdRestored?(loss: EtcdLoss): void;
  /** Called when an operator changes the settings of the control plane. */
  reconfigure?(settings: Reconfiguration): void;

  // The following members are read once, at the end of the run.

  readonly warnings?: Iterable<string>;
  metrics?(): readonly Measurement[];
  conditions?(): readonly ConditionRow[];
  /** Returns the columns that this component adds to timeseries.csv. */
  series?(horizonUs: Micros): SeriesTable;
  isolationTables?(): IsolationTables;
  queueRows?(): readonly QueueRow[];
}

export type Reconfiguration = Extract<ActorStep, { kind: "reconfigure" }>;

/** The kinds of event that a component, or a union of components, has handlers for. */
export type EventsHandledBy<Part> = Part extends { readonly handlers: infer Own }
  ? keyof Own & EventName
  : never;

/** What one of several clusters knows of the others. All ids and records here are the cluster's own. */
import type { Simulation } from "../engine/simulation.ts";
import type { Applications } from "./applications/applications.ts";
import type { Component } from "./component.ts";
import type { RoleLabels } from "./core.ts";
import type { StartedPods } from "./discovery/discovery.ts";
import type { EventName } from "./events.ts";
import type { LoadUsage } from "./load/load.ts";
import type { SharedObserver } from "./observer.ts";
import type { ClusterStore } from "./store/store.ts";
import type { ServingPods } from "./traffic/endpoints.ts";

export interface Membership {
  readonly sim: Simulation<EventName>;
  /** Is called with the filled store before any component listens to it. */
  attach(store: ClusterStore): void;
  /** Undefined if the scenario has no applications. */
  readonly applications:
    | (RoleLabels & ServingPods & StartedPods & Pick<Applications, "volumeDeleted" | "mountWaitUs">)
    | undefined;
  /** The load that reaches the cluster's pods; undefined without a load model. */
  readonly load: LoadUsage | undefined;
  readonly observer: SharedObserver;
  /** Is notified after all components of the cluster. */
  readonly listener: Component;
}

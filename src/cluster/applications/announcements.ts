/** Notifies the other components and the results of what has changed in an application since its last update. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import { clusterNames } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import type { Application, Outage } from "./application.ts";
import type { ApplicationModel, ApplicationService } from "./rules/model.ts";

/** An application, and what has been announced about it so far. */
export interface Entry {
  readonly index: number;
  readonly application: Application;
  readonly services: ReadonlyMap<number, ApplicationService>;
  announced: Pick<
    Application,
    "serving" | "primary" | "labelled" | "advertised" | "outage" | "withheld" | "plans" | "isDamaged"
  > & {
    readonly primaryCluster: number;
  };
  wakesUs: Micros;
}

export function viewOf({
  serving,
  primary,
  labelled,
  advertised,
  outage,
  withheld,
  plans,
  isDamaged,
  members,
}: Application): Entry["announced"] {
  return {
    serving,
    primary,
    labelled,
    advertised,
    outage,
    withheld,
    plans,
    isDamaged,
    primaryCluster: members.primary.instance.cluster,
  };
}

interface Owner {
  entries(): readonly Entry[];
  podChanged(pod: PodRecord): void;
  /** Updates the endpoints that clients learn from the application, and returns their Services. */
  redirect(entry: Entry): number[];
}

export class Announcements {
  readonly endpointListeners: ((service: number, centre: number) => void)[] = [];
  readonly labelListeners: ((service: number) => void)[] = [];
  readonly clusterListeners: (() => void)[] = [];
  readonly primaryListeners: ((model: ApplicationModel, pod: PodRecord | undefined) => void)[] = [];
  readonly #core: ClusterCore;
  readonly #owner: Owner;

  constructor(core: ClusterCore, owner: Owner) {
    this.#core = core;
    this.#owner = owner;
  }

  announce(entry: Entry): void {
    const { observer, model } = this.#core;
    const { application, services, announced: before } = entry;
    const now = viewOf(application);
    entry.announced = now;
    if (now.primary !== before.primary) this.#reportPrimary(entry);
    this.#reportOutage(entry, before.outage, now.outage);
    const redirected = now.advertised === before.advertised ? [] : this.#owner.redirect(entry);
    if (now.primaryCluster !== before.primaryCluster)
      for (const listener of this.clusterListeners) listener();
    const hasResumed = now.serving.size > 0 && (before.serving.size === 0 || now.primary !== before.primary);
    const isDropped = (id: number): boolean => !now.advertised.includes(id);
    if (
      hasResumed ||
      (now.advertised.length <= before.advertised.length && before.advertised.some(isDropped))
    )
      observer.failedOver([...services.keys()]);
    const known = [...before.serving, ...now.serving, ...before.withheld, ...now.withheld];
    for (const pod of new Set([...known, ...before.plans.keys(), ...now.plans.keys()])) {
      const isSame =
        before.serving.has(pod) === now.serving.has(pod) &&
        before.withheld.has(pod) === now.withheld.has(pod) &&
        now.primary === before.primary &&
        (before.plans.get(pod) === now.plans.get(pod) ||
          JSON.stringify(before.plans.get(pod)) === JSON.stringify(now.plans.get(pod)));
      if (isSame) continue;
      this.#owner.podChanged(pod);
    }
    // Damage also stops the pods that only need to run, such as the replicas that answer reads.
    if (now.isDamaged !== before.isDamaged)
      for (const { pod } of application.members.started) this.#owner.podChanged(pod);
    for (const id of redirected) {
      for (const centre of model.topology.centres)
        for (const listener of this.endpointListeners) listener(id, centre.id);
    }
    if (now.labelled === before.labelled && now.withheld === before.withheld) return;
    for (const id of services.keys()) for (const listener of this.labelListeners) listener(id);
  }

  /** The results have one primary for each application: that of the first instance that has one. */
  #reportPrimary({ application: { model }, index, announced }: Entry): void {
    for (const listener of this.primaryListeners) listener(model, announced.primary);
    const first = this.#owner
      .entries()
      .find((one) => one.application.model.name === model.name && one.announced.primary);
    if (first === undefined || first.index >= index)
      this.#core.observer.primary(model.name, first?.announced.primary);
  }

  /** A change of the cause ends one row of conditions.csv and begins another. */
  #reportOutage({ application }: Entry, before: Outage | undefined, now: Outage | undefined): void {
    if (before?.cause === now?.cause) return;
    const { observer } = this.#core;
    const [of, place] = [application.model.name, this.placeOf(application)];
    const key = `application/${of}${place.cluster === undefined ? "" : `/${place.cluster}`}`;
    observer.condition(key, undefined);
    if (now !== undefined)
      observer.condition(key, { of, ...now, ...place, amount: 1, unit: "times", detail: "" });
  }

  /** The conditions of an instance that has its own data name its cluster. */
  placeOf({ model, members }: Application): Pick<ConditionRow, "cluster"> {
    const cluster = clusterNames(this.#core.model.topology)[members.primary.instance.cluster];
    return model.instances?.length === 1 && cluster !== undefined ? { cluster } : {};
  }
}

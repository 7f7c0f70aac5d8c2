/**
 * Applies serving rules to the pods of applications such as databases. A running pod answers requests only if
 * its application can: with a quorum, or with a primary.
 *
 * The component stands between the kubelets and proxies on one side and the request accounting on the other,
 * and offers the same two views that they do (traffic/endpoints.ts). It also tells the EndpointSlice
 * controller which pod has the primary's label.
 */

import { present } from "../../base/assert.js";
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Measurement } from "../../base/metrics/metric-table.js";
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore, RoleLabels } from "../core.js";
import type { StartedPods } from "../discovery/discovery.js";
import type { StepDone } from "../manual-actions/runbook-log.js";
import type { PodRecord } from "../store/records.js";
import type { ObservedEndpoints, ServingPods } from "../traffic/endpoints.js";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.js";
import { Application, type NamedOutage, type Outage } from "./application.js";
import { LinkShares } from "./link-shares.js";
import { isSelected } from "./rules/labels.js";
import type { ApplicationModel, ApplicationService, DataStep, Role } from "./rules/model.js";

/** An application, and what has been announced about it so far. */
interface Entry {
  readonly index: number;
  readonly application: Application;
  readonly services: ReadonlyMap<number, ApplicationService>;
  announced: Pick<Application, "serving" | "primary" | "labelled" | "advertised" | "outage" | "withheld">;
  wakesUs: Micros;
}

export class Applications implements ServingPods, StartedPods, ObservedEndpoints, RoleLabels {
  readonly #core: ClusterCore;
  readonly #kubelets: ServingPods & StartedPods;
  readonly #proxies: ObservedEndpoints;
  readonly #entries: readonly Entry[];
  readonly #memberships = new Map<string, { readonly entry: Entry; readonly role: Role }>();
  /** The applications that each operator's workload manages. */
  readonly #managed = new Map<string, Entry[]>();
  readonly #byService = new Map<number, Entry>();
  /** The endpoints of the Services whose clients follow the application's own view. */
  readonly #direct = new Map<number, readonly number[]>();
  readonly #servingListeners: ((pod: PodRecord) => void)[] = [];
  readonly #endpointListeners: ((service: number, centre: number) => void)[] = [];
  readonly #labelListeners: ((service: number) => void)[] = [];
  #isStarted = false;

  constructor(
    core: ClusterCore,
    models: readonly ApplicationModel[],
    kubelets: ServingPods & StartedPods,
    proxies: ObservedEndpoints,
  ) {
    this.#core = core;
    this.#kubelets = kubelets;
    this.#proxies = proxies;
    const ids = new Map(core.store.services.map(({ namespace, name, id }) => [`${namespace}/${name}`, id]));
    const shares = new LinkShares(core.network, () => {
      for (const entry of this.#entries) this.#wake(entry, core.sim.now);
    });
    this.#entries = models.map((model, index) => this.#createEntry(model, index, ids, shares));
    for (const pod of core.store.livePods) this.#add(pod);
    core.store.listen((change) => {
      if (!("pod" in change)) return;
      if (change.type === "podAdded") this.#add(change.pod);
      // The store is in the middle of a write, so the update waits for an event of its own.
      for (const entry of this.#concerned(change.pod)) this.#wake(entry, core.sim.now);
    });
    core.api.onAvailability(() => {
      for (const entry of this.#entries) this.#wake(entry, core.sim.now);
    });
    kubelets.onServing((pod) => {
      for (const entry of this.#concerned(pod)) this.#update(entry);
      for (const listener of this.#servingListeners) listener(pod);
    });
  }

  get all(): Application[] {
    return this.#entries.map(({ application }) => application);
  }

  readonly handlers = {
    application: (index: number) => {
      const entry = present(this.#entries[index], "the event names an application");
      if (entry.wakesUs !== this.#core.sim.now) return;
      entry.wakesUs = Infinity;
      const { steps } = entry.application;
      this.#refresh(entry);
      steps.advance();
      this.#wake(entry, steps.nextUs);
    },
  };

  start(): void {
    this.#isStarted = true;
    this.networkChanged();
  }

  failureBegan(): void {
    for (const { application } of this.#entries) application.failureBegan();
  }

  networkChanged(): void {
    for (const entry of this.#entries) this.#update(entry);
  }

  /** Carries out a step of a runbook. */
  run(step: DataStep, done: StepDone): void {
    const { entry } = present(this.#memberships.get(step.of), "a step on data names an application");
    entry.application.steps.add(step, done);
    this.#wake(entry, this.#core.sim.now);
  }

  volumeDeleted(pod: PodRecord): void {
    this.#memberships.get(pod.workload)?.entry.application.members.volumeDeleted(pod);
  }

  /** Without `service`, returns whether the pod is part of its working application. */
  isServing(pod: PodRecord, service?: number): boolean {
    if (!this.#kubelets.isServing(pod)) return false;
    const entry = this.#memberships.get(pod.workload)?.entry;
    if (entry === undefined) return true;
    if (entry.application.withheld.has(pod)) return false;
    const needs = service === undefined ? "member" : (entry.services.get(service)?.needs ?? "running");
    if (needs === "running") return true;
    const { serving, primary } = entry.application;
    return serving.has(pod) && (needs === "member" || pod === primary);
  }

  hasOnlyProxy(pod: PodRecord): boolean {
    return this.#kubelets.hasOnlyProxy?.(pod) === true;
  }

  applicationOutage(pod: PodRecord, service?: number): NamedOutage | undefined {
    const application = this.#memberships.get(pod.workload)?.entry.application;
    if (application === undefined || !this.#kubelets.isServing(pod) || this.isServing(pod, service))
      return undefined;
    if (application.withheld.has(pod) && application.outage === undefined)
      return { condition: "noPrimary", cause: "replicaBehind", of: application.model.name };
    // A working replica refuses writes until its clients have found the new primary.
    const isReplica = application.serving.has(pod) && application.primary !== undefined;
    const outage: Outage = isReplica
      ? { condition: "noPrimary", cause: "failover" }
      : application.whyNotServing();
    return { ...outage, of: application.model.name };
  }

  onServing(listener: (pod: PodRecord) => void): void {
    this.#servingListeners.push(listener);
  }

  startedUs(pod: PodRecord): Micros {
    return this.#kubelets.startedUs(pod);
  }

  endpoints(service: number, centre: number): readonly number[] {
    return this.#direct.get(service) ?? this.#proxies.endpoints(service, centre);
  }

  details(service: number, centre: number): EndpointDetails | undefined {
    return this.#direct.has(service) ? undefined : this.#proxies.details?.(service, centre);
  }

  onChange(listener: (service: number, centre: number) => void): void {
    this.#endpointListeners.push(listener);
    this.#proxies.onChange((service, centre) => {
      if (!this.#direct.has(service)) listener(service, centre);
    });
  }

  /** A pod that is withheld is assumed to fail its readiness probe. */
  selected(service: number, ready: readonly number[]): readonly number[] {
    const withheld = this.#entries.flatMap(({ application }) =>
      [...application.withheld].map(({ id }) => id),
    );
    const pods = withheld.length === 0 ? ready : ready.filter((id) => !withheld.includes(id));
    const entry = this.#byService.get(service);
    if (entry === undefined) return pods;
    const { endpoints } = entry.services.get(service) ?? {};
    return pods.filter((id) => isSelected(endpoints, id === entry.application.labelled?.id));
  }

  onLabelled(listener: (service: number) => void): void {
    this.#labelListeners.push(listener);
  }

  metrics(): Measurement[] {
    return this.#entries.flatMap(({ application }) => application.results().metrics);
  }

  conditions(): ConditionRow[] {
    return this.#entries.flatMap(({ application }) => application.results().conditions);
  }

  #createEntry(
    model: ApplicationModel,
    index: number,
    ids: ReadonlyMap<string, number>,
    shares: LinkShares,
  ): Entry {
    const isRunning = (pod: PodRecord): boolean => this.#kubelets.isServing(pod);
    const application = new Application(this.#core, model, isRunning, () => this.#update(entry), shares);
    const idOf = ({ namespace, name }: ApplicationService): number | undefined =>
      ids.get(`${namespace}/${name}`);
    const services = new Map(
      model.services.flatMap((service) => {
        const id = idOf(service);
        return id === undefined ? [] : [[id, service] as const];
      }),
    );
    const entry: Entry = { index, application, services, announced: viewOf(application), wakesUs: Infinity };
    for (const { workload, role } of model.members) this.#memberships.set(workload, { entry, role });
    for (const operator of model.operators)
      this.#managed.set(operator, [...(this.#managed.get(operator) ?? []), entry]);
    for (const [id, { endpoints }] of services) {
      if (endpoints !== "all") this.#byService.set(id, entry);
      if (endpoints === "direct") this.#direct.set(id, []);
    }
    return entry;
  }

  #add(pod: PodRecord): void {
    const membership = this.#memberships.get(pod.workload);
    membership?.entry.application.add(pod, membership.role);
    for (const { application } of this.#managed.get(pod.workload) ?? []) application.operators.add(pod);
  }

  #concerned({ workload }: PodRecord): readonly Entry[] {
    const own = this.#memberships.get(workload)?.entry;
    const managed = this.#managed.get(workload) ?? [];
    return own === undefined ? managed : [own, ...managed];
  }

  #wake(entry: Entry, atUs: Micros): void {
    if (!this.#isStarted || atUs >= entry.wakesUs) return;
    const { sim } = this.#core;
    entry.wakesUs = atUs;
    sim.after(atUs - sim.now, sim.kinds.application, entry.index);
  }

  #update(entry: Entry): void {
    if (!this.#isStarted) return;
    this.#refresh(entry);
    // A failure may be only half injected, so the steps look at the new state in an event of their own.
    if (entry.application.steps.isBusy) this.#wake(entry, this.#core.sim.now);
  }

  #refresh(entry: Entry): void {
    entry.application.update();
    this.#wake(entry, entry.application.nextUs);
    this.#announce(entry);
  }

  #announce(entry: Entry): void {
    const { observer, store, model } = this.#core;
    const { application, services, announced: before } = entry;
    const now = viewOf(application);
    entry.announced = now;
    const { name } = application.model;
    if (now.primary !== before.primary) observer.primary(name, now.primary);
    this.#reportOutage(name, before.outage, now.outage);
    const redirected =
      now.advertised === before.advertised ? [] : [...services.keys()].filter((id) => this.#direct.has(id));
    for (const id of redirected) {
      this.#direct.set(
        id,
        now.advertised.filter((pod) => store.pod(pod).services.includes(id)),
      );
    }
    const hasResumed = now.serving.size > 0 && (before.serving.size === 0 || now.primary !== before.primary);
    const isDropped = (id: number): boolean => !now.advertised.includes(id);
    if (
      hasResumed ||
      (now.advertised.length <= before.advertised.length && before.advertised.some(isDropped))
    )
      observer.failedOver([...services.keys()]);
    for (const pod of new Set([...before.serving, ...now.serving, ...before.withheld, ...now.withheld])) {
      const isSame =
        before.serving.has(pod) === now.serving.has(pod) &&
        before.withheld.has(pod) === now.withheld.has(pod) &&
        now.primary === before.primary;
      if (!isSame) for (const listener of this.#servingListeners) listener(pod);
    }
    for (const id of redirected) {
      for (const centre of model.topology.centres)
        for (const listener of this.#endpointListeners) listener(id, centre.id);
    }
    if (now.labelled === before.labelled && now.withheld === before.withheld) return;
    for (const id of services.keys()) for (const listener of this.#labelListeners) listener(id);
  }

  /** A change of the cause ends one row of conditions.csv and begins another. */
  #reportOutage(of: string, before: Outage | undefined, now: Outage | undefined): void {
    if (before?.cause === now?.cause) return;
    const { observer } = this.#core;
    const key = `application/${of}`;
    observer.condition(key, undefined);
    if (now !== undefined) observer.condition(key, { of, ...now, amount: 1, unit: "times", detail: "" });
  }
}

function viewOf({
  serving,
  primary,
  labelled,
  advertised,
  outage,
  withheld,
}: Application): Entry["announced"] {
  return { serving, primary, labelled, advertised, outage, withheld };
}

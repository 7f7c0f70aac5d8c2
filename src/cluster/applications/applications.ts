/**
 * Applies serving rules to the pods of applications such as databases. A running pod answers requests only if
 * its application can: with a quorum, or with a primary.
 *
 * The component stands between the kubelets and proxies on one side and the request accounting on the other,
 * and offers the same two views that they do (traffic/endpoints.ts). It also tells the EndpointSlice
 * controller which pod has the primary's label.
 */

import { assert, present } from "../../base/assert.ts";
import type { DataDamage } from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import type { StorageFault } from "../../base/metrics/storage-faults.ts";
import { everyPair } from "../../base/units/lists.ts";
import { shortLived } from "../../base/units/short-lived.ts";
import type { Micros } from "../../base/units/time.ts";
import type { VolumeTable } from "../../policies/framework/volumes.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore, RoleLabels } from "../core.ts";
import type { StartedPods } from "../discovery/discovery.ts";
import type { PoweredPlace } from "../failures/failures.ts";
import { onEachInTurn, refused, type StepDone } from "../manual-actions/step-outcomes.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ObservedEndpoints, ServingPods } from "../traffic/endpoints.ts";
import { ExternalServices } from "../traffic/external-services.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";
import { ReplicatedVolumes } from "../volumes/replicated-volumes.ts";
import { dataSurvives, type EndedPods } from "../volumes/stored-data.ts";
import { volumeLosses, withVolumeLosses } from "../volumes/volume-losses.ts";
import { Announcements, type Entry, viewOf } from "./announcements.ts";
import { Application, type NamedOutage } from "./application.ts";
import { CentreStores } from "./centre-stores.ts";
import { type Commit, Commits } from "./commit.ts";
import { combinedMetrics, separateInstances } from "./instances.ts";
import { LinkShares } from "./link-shares.ts";
import type { Machines } from "./placed-store.ts";
import { PlacedStores } from "./placed-stores.ts";
import { PodServing } from "./pod-serving.ts";
import { isSelected } from "./rules/labels.ts";
import {
  type ApplicationModel,
  type ApplicationService,
  type DataStep,
  hasOneCopy,
  instancesOf,
  type Role,
} from "./rules/model.ts";

/** The applications of one cluster. */
interface ClusterIndex {
  readonly memberships: Map<string, { readonly entry: Entry; readonly role: Role }>;
  /** The applications that each operator's workload manages. */
  readonly managed: Map<string, Entry[]>;
  readonly byService: Map<number, Entry>;
  /** The endpoints of the Services whose clients follow the application's own view. */
  readonly direct: Map<number, readonly number[]>;
}

export class Applications implements ServingPods, StartedPods, ObservedEndpoints, RoleLabels {
  readonly copies: CentreStores;
  readonly placed: PlacedStores;
  readonly external: ExternalServices | undefined;
  readonly #volumes: ReplicatedVolumes | undefined;
  readonly #core: ClusterCore;
  readonly #kubelets: ServingPods & StartedPods & EndedPods;
  readonly #proxies: ObservedEndpoints;
  readonly #entries: readonly Entry[];
  readonly #clusters: readonly ClusterIndex[];
  readonly #servingListeners: ((pod: PodRecord) => void)[] = [];
  readonly #announcements: Announcements;
  readonly #serving: PodServing;
  readonly #commits: Commits;
  readonly #tableOf: (pod: PodRecord) => VolumeTable;
  readonly #regainsPower: (place: PoweredPlace) => boolean;
  #isStarted = false;

  /** `stores` has the store of each cluster, if there are several. */
  constructor(
    core: ClusterCore,
    models: readonly ApplicationModel[],
    kubelets: ServingPods & StartedPods & EndedPods & Machines,
    proxies: ObservedEndpoints,
    tableOf: (pod: PodRecord) => VolumeTable,
    regainsPower: (place: PoweredPlace) => boolean,
    stores: readonly ClusterStore[] = [core.store],
  ) {
    this.#core = core;
    this.#kubelets = kubelets;
    this.#proxies = proxies;
    this.#tableOf = tableOf;
    this.#regainsPower = regainsPower;
    this.#commits = new Commits(core.network);
    const ids = new Map(core.store.services.map(({ namespace, name, id }) => [`${namespace}/${name}`, id]));
    const shares = new LinkShares(core.network, () => {
      for (const entry of this.#entries) this.#wake(entry, core.sim.now);
      if (this.#isStarted) this.placed.wakeAll();
    });
    this.placed = new PlacedStores(core, shares, kubelets);
    this.external = core.model.external && new ExternalServices(core, this.placed, this.#commits);
    this.#volumes =
      (core.model.storage ?? core.model.shareManagers) &&
      new ReplicatedVolumes(core, this.placed, {
        tableOf,
        isRunning: (pod) => kubelets.isServing(pod),
        changed: (pod) => this.#podChanged(pod),
      });
    const pods = {
      servingSinceUs: (pod: PodRecord) =>
        this.#serving.isWorking(pod) ? kubelets.startedUs(pod) : undefined,
      changed: (pod: PodRecord) => this.#notify(pod),
    };
    this.copies = new CentreStores(core, pods, shares);
    this.#serving = new PodServing(core, {
      kubelets,
      copies: this.copies,
      volumes: this.#volumes,
      commits: this.#commits,
      entryOf: (pod) => this.#entryOf(pod),
    });
    this.#announcements = new Announcements(core, {
      entries: () => this.#entries,
      redirect: (entry) => this.#redirect(entry),
      podChanged: (pod) => {
        this.copies.podChanged(pod);
        this.#notify(pod);
      },
    });
    this.#clusters = stores.map(() => ({
      memberships: new Map(),
      managed: new Map(),
      byService: new Map(),
      direct: new Map(),
    }));
    this.#entries = models
      .flatMap(separateInstances)
      .map((model, index) => this.#createEntry(model, index, ids, shares, stores));
    for (const pod of core.store.livePods) this.#add(pod);
    core.store.listen((change) => {
      if ((change.type === "nodeAdded" || change.type === "nodeRemoved") && this.#isStarted)
        this.placed.wakeAll();
      if (!("pod" in change)) return;
      if (change.type === "podAdded") this.#add(change.pod);
      if (change.type === "podRemoved" && this.#isStarted) this.#volumes?.podChanged(change.pod);
      // The store is in the middle of a write, so the update waits for an event of its own.
      for (const entry of this.#concerned(change.pod)) this.#wake(entry, core.sim.now);
    });
    core.api.onAvailability(() => {
      for (const entry of this.#entries) this.#wake(entry, core.sim.now);
    });
    kubelets.onServing((pod) => this.#podChanged(pod));
  }

  #podChanged(pod: PodRecord): void {
    if (this.#isStarted) this.#volumes?.podChanged(pod);
    for (const entry of this.#concerned(pod)) this.#update(entry);
    if (this.#isStarted) this.copies.podChanged(pod);
    this.#notify(pod);
  }

  takeOver(warm: Applications): boolean {
    return (
      this.placed.takeOver(warm.placed) && everyPair(this.all, warm.all, (own, other) => own.takeOver(other))
    );
  }

  get all(): Application[] {
    return this.#entries.map(({ application }) => application);
  }

  get withPlaced(): Application[] {
    return [...this.all, ...this.placed.all.map(({ application }) => application)];
  }

  /** Whether no store waits for a time, and none loses more writes the longer the run lasts. */
  get isAtRest(): boolean {
    return (
      this.withPlaced.every(({ isAtRest }) => isAtRest) &&
      this.copies.all.every(({ nextUs }) => nextUs === Infinity)
    );
  }

  get #counted(): Application[] {
    return [...this.all, ...this.placed.counted.map(({ application }) => application)];
  }

  readonly handlers = {
    "centre-store": (index: number) => this.copies.wakeUp(index),
    "external-address": (service: number) => this.external?.expire(service),
    "share-managers": () => this.#volumes?.wakeUp(),
    "placed-store": (index: number) => {
      this.placed.wakeUp(index);
      this.#volumes?.storesChanged();
    },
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
    this.placed.start();
    this.#volumes?.start();
    for (const pod of this.#core.store.livePods) {
      this.#volumes?.podChanged(pod);
      this.copies.podChanged(pod);
      if (this.#volumes?.stateOf(pod)) this.#notify(pod);
    }
    this.networkChanged();
  }

  get warnings(): string[] {
    return this.all.flatMap(({ warnings }) => warnings);
  }

  failureBegan(): void {
    for (const store of [...this.withPlaced, ...this.copies.all]) store.failureBegan();
  }

  networkChanged(): void {
    for (const entry of this.#entries) this.#update(entry);
    if (this.#isStarted) for (const stores of [this.copies, this.placed]) stores.networkChanged();
    this.external?.networkChanged();
    this.#volumes?.storesChanged();
  }

  /** Damages the data of all instances of a store. {@link networkChanged} must be called afterwards. */
  damage(target: FailureTarget, damage: DataDamage): void {
    assert(target.kind === "store", "only the data of a store is damaged");
    for (const application of this.#counted)
      if (application.model.name === target.of) application.damageData(damage);
  }

  /** Carries out a step of a runbook. Of instances that each have their own data, it acts on those in its location. */
  run(step: DataStep, done: StepDone): void {
    const { sim } = this.#core;
    const clusters = step.centres.length === 0 ? this.#clusters : step.centres.map((one) => this.#at(one));
    const entries = [
      ...new Set(clusters.flatMap((cluster) => cluster.memberships.get(step.of)?.entry ?? [])),
    ];
    const runOn = (entry: Entry, done: StepDone): void => {
      entry.application.steps.add(step, done);
      this.#wake(entry, sim.now);
    };
    if (this.placed.named(step.of).length > 0) this.placed.run(step, done);
    else if (entries.length === 0) done(refused("noReplica"));
    else onEachInTurn(entries, runOn, done);
  }

  mountWaitUs(pod: PodRecord): Micros {
    return this.#isStarted ? (this.#volumes?.mountWaitUs(pod) ?? 0) : 0;
  }

  storageFault(pod: PodRecord): StorageFault | undefined {
    if (!this.#isStarted || this.#volumes === undefined) return undefined;
    return this.#volumes.obstacleOf(this.#entryOf(pod)?.application.stalledPod ?? pod);
  }

  volumeDeleted(pod: PodRecord): void {
    this.#entryOf(pod)?.application.members.volumeDeleted(pod);
  }

  /** Returns the only cluster that answers the Service, if it needs an application that has standby clusters. */
  primaryClusterOf(service: number): number | undefined {
    return this.#entries.find(
      ({ application, services }) =>
        application.model.acrossClusters !== undefined &&
        (services.get(service)?.needs ?? "running") !== "running",
    )?.announced.primaryCluster;
  }

  /** Unlike the observer, the listener learns of the primary of every instance that has its own data. */
  onPrimary(listener: (model: ApplicationModel, pod: PodRecord | undefined) => void): void {
    this.#announcements.primaryListeners.push(listener);
  }

  onPrimaryCluster(listener: () => void): void {
    this.#announcements.clusterListeners.push(listener);
  }

  isServing(pod: PodRecord, service?: number): boolean {
    return this.#serving.isServing(pod, service);
  }

  commitOf(pod: PodRecord, service: number): Commit | undefined {
    return this.#serving.commitOf(pod, service);
  }

  applicationOutage(pod: PodRecord, service?: number): NamedOutage | undefined {
    return this.#serving.applicationOutage(pod, service);
  }

  hasOnlyProxy(pod: PodRecord): boolean {
    return this.#kubelets.hasOnlyProxy?.(pod) === true;
  }

  onServing(listener: (pod: PodRecord) => void): void {
    this.#servingListeners.push(listener);
  }

  startedUs(pod: PodRecord): Micros {
    return this.#kubelets.startedUs(pod);
  }

  endpoints(service: number, centre: number): readonly number[] {
    return this.#at(centre).direct.get(service) ?? this.#proxies.endpoints(service, centre);
  }

  details(service: number, centre: number): EndpointDetails | undefined {
    return this.#at(centre).direct.has(service) ? undefined : this.#proxies.details?.(service, centre);
  }

  onChange(listener: (service: number, centre: number) => void): void {
    this.#announcements.endpointListeners.push(listener);
    this.#proxies.onChange((service, centre) => {
      if (!this.#at(centre).direct.has(service)) listener(service, centre);
    });
  }

  /** A pod that is withheld or lacks its data is assumed to fail its readiness probe. All pods are of one cluster. */
  selected(service: number, ready: readonly number[]): readonly number[] {
    const withheld = this.#entries.flatMap(({ application }) =>
      [...application.withheld].map(({ id }) => id),
    );
    const { store } = this.#core;
    const [first] = ready;
    if (first === undefined) return ready;
    const isLeftOut = (id: number): boolean =>
      withheld.includes(id) || this.#serving.lacksCopy(store.pod(id));
    const pods = ready.some(isLeftOut) ? ready.filter((id) => !isLeftOut(id)) : ready;
    const entry = this.#of(store.pod(first)).byService.get(service);
    if (entry === undefined) return pods;
    const { endpoints } = entry.services.get(service) ?? {};
    return pods.filter((id) => isSelected(endpoints, id === entry.application.labelled?.id));
  }

  onLabelled(listener: (service: number) => void): void {
    this.#announcements.labelListeners.push(listener);
  }

  metrics(): Measurement[] {
    const own = combinedMetrics(this.#counted.flatMap((application) => application.results().metrics));
    const { data = [] } = this.#core.model;
    return withVolumeLosses(
      own,
      this.volumeLosses().filter((loss) => data.every(({ of }) => of !== loss.of)),
    );
  }

  volumeLosses(): Measurement[] {
    return this.#volumes
      ? volumeLosses(this.#core, this.#volumes, (pod) => this.#entryOf(pod)?.application)
      : [];
  }

  conditions(): ConditionRow[] {
    return this.#counted.flatMap((application) =>
      application
        .results()
        .conditions.map((row) => ({ ...row, ...this.#announcements.placeOf(application) })),
    );
  }

  #createEntry(
    model: ApplicationModel,
    index: number,
    ids: ReadonlyMap<string, number>,
    shares: LinkShares,
    stores: readonly ClusterStore[],
  ): Entry {
    const isRunning = (pod: PodRecord): boolean =>
      this.#kubelets.isServing(pod) &&
      (!this.#serving.isHung(pod) || application.officeHolders.includes(pod));
    const application = new Application(
      this.#core,
      model,
      isRunning,
      () => this.#update(entry),
      shares,
      stores,
    );
    application.isHung = this.#volumes && ((pod) => this.#serving.isHung(pod));
    application.steps.storageFaultOf = shortLived((pod) => this.#volumes?.obstacleOf(pod));
    // What the storage itself has lost is added by `volumeLosses`.
    application.members.keepsData = shortLived(
      ({ pod, node, ranIn = pod }) =>
        node >= 0 &&
        ((this.#serving.isHung(pod) && this.#core.network.isNodePowered(pod.node)) ||
          dataSurvives(
            this.#core,
            this.#kubelets,
            this.#tableOf(ranIn),
            application.members.storageOf(ranIn),
            ranIn,
            hasOneCopy(model),
            this.#regainsPower,
          )),
    );
    const idOf = ({ namespace, name }: ApplicationService): number | undefined =>
      ids.get(`${namespace}/${name}`);
    const services = new Map(
      model.services.flatMap((service) => {
        const id = idOf(service);
        return id === undefined ? [] : [[id, service] as const];
      }),
    );
    const entry: Entry = { index, application, services, announced: viewOf(application), wakesUs: Infinity };
    for (const { cluster, members, operators } of instancesOf(model)) {
      const { memberships, managed, byService, direct } = this.#of({ cluster });
      for (const { workload, role } of members) memberships.set(workload, { entry, role });
      for (const operator of operators) managed.getOrInsert(operator, []).push(entry);
      for (const [id, { endpoints }] of services) {
        if (endpoints !== "all") byService.set(id, entry);
        if (endpoints === "direct") direct.set(id, []);
      }
    }
    return entry;
  }

  #of({ cluster = 0 }: Pick<PodRecord, "cluster">): ClusterIndex {
    return present(this.#clusters[cluster], "the run has this cluster");
  }

  #at(centre: number): ClusterIndex {
    return this.#of({ cluster: clusterOfCentre(this.#core.model.topology, centre) });
  }

  #entryOf(pod: PodRecord): Entry | undefined {
    return this.#of(pod).memberships.get(pod.workload)?.entry;
  }

  get slowedCommits(): Commits["slowed"] {
    return this.#commits.slowed;
  }

  #add(pod: PodRecord): void {
    const { memberships, managed } = this.#of(pod);
    const membership = memberships.get(pod.workload);
    membership?.entry.application.add(pod, membership.role);
    for (const { application } of managed.get(pod.workload) ?? []) application.operators.add(pod);
  }

  #concerned(pod: PodRecord): readonly Entry[] {
    const own = this.#entryOf(pod);
    const managed = this.#of(pod).managed.get(pod.workload) ?? [];
    return own === undefined ? managed : [own, ...managed];
  }

  #notify(pod: PodRecord): void {
    for (const listener of this.#servingListeners) listener(pod);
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
    this.#announcements.announce(entry);
  }

  /** Updates the endpoints of the Services whose clients ask the application, and returns these Services. */
  #redirect({ application, services }: Entry): number[] {
    const pods = application.advertised.map((id) => this.#core.store.pod(id));
    const ids = [...services].flatMap(([id, { endpoints }]) => (endpoints === "direct" ? id : []));
    for (const { cluster } of instancesOf(application.model)) {
      const own = pods.filter((pod) => (pod.cluster ?? 0) === cluster);
      for (const id of ids)
        this.#of({ cluster }).direct.set(
          id,
          own.flatMap((pod) => (pod.services.includes(id) ? pod.id : [])),
        );
    }
    return ids;
  }
}

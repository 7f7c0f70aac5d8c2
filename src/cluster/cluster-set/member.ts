/**
 * One cluster of a set. The cluster uses its own ids and records, and the set uses those of its store, so everything that
 * crosses between them is translated here.
 */
import { present } from "../../base/assert.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";
import { Cluster } from "../cluster.ts";
import type { LoadUsage } from "../load/load.ts";
import type { Membership } from "../membership.ts";
import { type ClusterModel, sharedLocation } from "../model/clusters.ts";
import type { PolicyModel, RunOptions } from "../model/model.ts";
import type { SharedObserver } from "../observer.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterSet } from "./cluster-set.ts";
import { memberModel } from "./member-model.ts";
import type { ObjectCopies } from "./object-copies.ts";

export interface RunSettings {
  readonly policy: PolicyModel;
  readonly registry: ReadonlyMap<string, PluginFactory>;
  readonly options: RunOptions;
}

export class Member {
  readonly model: ClusterModel;
  readonly index: number;
  readonly name: string;
  readonly cluster: Cluster;
  /** Its components are built after the clusters, so they may be used only once the run has begun. */
  readonly #set: ClusterSet;
  #copies: ObjectCopies | undefined;
  /** The subscriptions of the cluster's components, which wait for those of the set to be built. */
  #subscriptions: (() => void)[] | undefined = [];

  constructor(
    set: ClusterSet,
    model: ClusterModel,
    index: number,
    { policy, registry, options }: RunSettings,
  ) {
    this.model = model;
    this.index = index;
    const shared = set.core.model;
    this.#set = set;
    this.name = model.name;
    const own = memberModel(shared, index, policy);
    this.cluster = new Cluster(
      own,
      policy,
      registry,
      set.core.streams,
      { ...options, playback: false },
      {
        sim: set.sim,
        attach: (store) => {
          this.#copies = set.store.follow(store, index, model.offsets.node);
        },
        applications: (shared.applications ?? shared.storage ?? shared.shareManagers) && this.#applications(),
        load: shared.load && this.#load(),
        observer: this.#observer(),
        listener: {
          networkChanged: () => set.failures.clusterChanged(),
          failureEnded: () => set.failures.clusterRepaired(),
        },
      },
    );
  }

  get copies(): ObjectCopies {
    return present(this.#copies, "the cluster has a store");
  }

  /** Must be called once the set's components have been built. */
  connect(): void {
    for (const subscribe of this.#subscriptions ?? []) subscribe();
    this.#subscriptions = undefined;
  }

  #subscribe(subscribe: () => void): void {
    if (this.#subscriptions === undefined) subscribe();
    else this.#subscriptions.push(subscribe);
  }

  #applications(): Membership["applications"] {
    const all = () => present(this.#set.applications, "the set has applications");
    const copy = (pod: PodRecord): PodRecord => this.copies.pod(pod.id);
    const shared = (service?: number) => (service === undefined ? undefined : this.copies.service(service));
    return {
      isServing: (pod, service) => all().isServing(copy(pod), shared(service)),
      commitOf: (pod, service) => all().commitOf(copy(pod), this.copies.service(service)),
      hasOnlyProxy: (pod) => all().hasOnlyProxy(copy(pod)),
      applicationOutage: (pod, service) => all().applicationOutage(copy(pod), shared(service)),
      startedUs: (pod) => all().startedUs(copy(pod)),
      mountWaitUs: (pod) => all().mountWaitUs(copy(pod)),
      storageFault: (pod) => all().storageFault(copy(pod)),
      volumeDeleted: (pod) => all().volumeDeleted(copy(pod)),
      selected: (service, pods) => {
        // The controller changes this list in place, so its translation cannot be cached.
        const ids = pods.map((id) => this.copies.pod(id).id);
        const selected = all().selected(this.copies.service(service), ids);
        return selected.length === pods.length
          ? pods
          : selected.map((id) => originalOf(this.#set.store.pod(id)).id);
      },
      onServing: (listener) =>
        this.#subscribe(() =>
          all().onServing((pod) => {
            if (pod.cluster === this.index) listener(originalOf(pod));
          }),
        ),
      onLabelled: (listener) =>
        this.#subscribe(() =>
          all().onLabelled((service) => {
            const own = this.copies.ownService(service);
            if (own !== undefined) listener(own);
          }),
        ),
    };
  }

  #load(): LoadUsage {
    const all = () => present(this.#set.load, "the set has a load model");
    return {
      pods: { find: (id) => all().pods.find(this.copies.pod(id).id) },
      requestsOf: (name) => all().requestsOf(name, this.index),
      onStep: (listener) => this.#subscribe(() => all().onStep(listener)),
    };
  }

  #observer(): SharedObserver {
    const { offsets, centres } = this.model;
    const set = this.#set;
    return {
      pod: (transition, pod) => set.recorder.pod(transition, this.copies.pod(pod.id)),
      unschedulable: (pod, ...why) => set.recorder.unschedulable(this.copies.pod(pod.id), ...why),
      machineDown: (node, isDown) => set.recorder.machineDown(node + offsets.node, isDown),
      proxies: (service, centre, pods) => {
        if (centres.includes(centre))
          set.recorder.proxies(this.copies.service(service), centre, this.copies.podIds(pods));
      },
      leader: (of, holder, term) => {
        const shared = of === "etcd" ? holder + offsets.etcdMember : sharedLocation(this.model, holder);
        set.recorder.leader(of, holder < 0 ? holder : shared, term, this.index);
      },
      restoring: (isUnderWay) => set.recorder.restoring(isUnderWay),
      actor: (name, step) => set.recorder.actor(name, step),
    };
  }
}

/** Returns the cluster's own record of a pod in the set's store. */
export function originalOf({ original }: PodRecord): PodRecord {
  return present(original, "the pod is a copy in the set's store");
}

/**
 * Follows the pods whose volumes have replicas in places, or an NFS server. Kubernetes knows nothing of these: a running pod
 * stays Ready while its volume hangs, and a new one keeps trying to mount it.
 *
 * A product may choose some of the allowed zones for each volume. Unless the volume's node affinity shows the choice, the
 * volume depends on the store of every possible set, so that no result rests on a lucky one.
 */

import { type StorageFault, storageFaultText } from "../../base/metrics/storage-faults.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { classedClaimsOf } from "../../policies/framework/claim-classes.ts";
import type { VolumeTable } from "../../policies/framework/volumes.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { PlacedStores } from "../applications/placed-stores.ts";
import { alongside, type WritePlan } from "../applications/rules/write-plan.ts";
import type { ClusterCore } from "../core.ts";
import { MOUNT_RETRY_MAX_US } from "../model/fixed-timers.ts";
import type { PodRecord } from "../store/records.ts";
import type { ApiChange } from "../store/writes.ts";
import { ShareManager } from "./share-manager.ts";
import { isUsableIn, outageOf, replicaApart, type Volume, writePlanIn } from "./volume-access.ts";

/** The kubelet doubles this after each failed mount (pkg/util/goroutinemap/exponentialbackoff). */
const MOUNT_RETRY_MIN_US = 500 * MILLISECOND;

const SERVER_CHANGES: readonly ApiChange["type"][] = ["nodeAdded", "nodeRemoved", "nodeReady", "nodeTaints"];

export interface VolumeState {
  /** The subject that a failed or slow write is blamed on. */
  readonly of: string;
  readonly fault?: StorageFault;
  readonly plan?: WritePlan;
}

interface User {
  readonly volumes: readonly Volume[];
  readonly servers: readonly ShareManager[];
  /** The volumes whose primary it did not reach when it last ran, and which it used through another replica. */
  apart?: readonly Volume[];
  state?: VolumeState | undefined;
  /** Set while the pod waits to mount a volume. */
  refused?: { readonly sinceUs: Micros; readonly fault: StorageFault } | undefined;
  reported?: string | undefined;
}

interface Pods {
  tableOf(pod: PodRecord): VolumeTable;
  isRunning(pod: PodRecord): boolean;
  changed(pod: PodRecord): void;
}

export class ReplicatedVolumes {
  readonly #core: ClusterCore;
  readonly #placed: PlacedStores;
  readonly #pods: Pods;
  readonly #users = new Map<PodRecord, User>();
  /** For each class, the pods that cannot reach its working storage. */
  readonly #cutOff = new Map<string, Set<PodRecord>>();
  readonly #servers: readonly ShareManager[];
  readonly #downServers = new Set<ShareManager>();
  #wakesUs: Micros = Infinity;

  constructor(core: ClusterCore, placed: PlacedStores, pods: Pods) {
    this.#core = core;
    this.#placed = placed;
    this.#pods = pods;
    this.#servers = (core.model.shareManagers ?? []).map((one) => new ShareManager(core, one));
  }

  start(): void {
    if (this.#servers.length === 0) return;
    const { store, api, sim } = this.#core;
    for (const server of this.#servers) server.update();
    // The store is in the middle of a write, so the update waits for an event of its own.
    store.listen((change) => {
      const isDrain = change.type === "podRemoved" && store.nodes[change.pod.node]?.unschedulable === true;
      if (isDrain || SERVER_CHANGES.includes(change.type)) this.#wake(sim.now);
    });
    api.onAvailability(() => this.#wake(sim.now));
  }

  /** Handles a `share-managers` event. */
  wakeUp(): void {
    if (this.#wakesUs !== this.#core.sim.now) return;
    this.#wakesUs = Infinity;
    this.storesChanged();
  }

  #wake(atUs: Micros): void {
    if (atUs >= this.#wakesUs) return;
    const { sim } = this.#core;
    this.#wakesUs = atUs;
    sim.schedule(atUs, sim.kinds["share-managers"], 0);
  }

  stateOf(pod: PodRecord): VolumeState | undefined {
    return this.#users.get(pod)?.state;
  }

  /** Returns what keeps the pod from working, or would keep any pod that replaces it. */
  obstacleOf(pod: PodRecord): StorageFault | undefined {
    const { refused, state, volumes = this.volumesOf(pod) } = this.#users.get(pod) ?? {};
    if (refused !== undefined) return state?.fault ?? refused.fault;
    if (pod.ready && this.#pods.isRunning(pod)) return state?.fault;
    return this.#outagesOf(volumes).find(({ reason }) => reason !== "failover");
  }

  /** Tries to mount the pod's volumes. Returns the time until the next attempt, or 0 if it has succeeded. */
  mountWaitUs(pod: PodRecord): Micros {
    this.podChanged(pod);
    const user = this.#users.get(pod);
    if (user === undefined) return 0;
    const { now } = this.#core.sim;
    const { fault } = user.state ?? {};
    const { sinceUs = now } = user.refused ?? {};
    user.refused = fault && { sinceUs, fault };
    this.#report(pod, user);
    return fault ? Math.min(MOUNT_RETRY_MAX_US, now - sinceUs + MOUNT_RETRY_MIN_US) : 0;
  }

  /** Must be called for each pod at the start, when it starts or stops running, and when it is removed. */
  podChanged(pod: PodRecord): void {
    if (pod.node < 0) return;
    const user = this.#users.get(pod) ?? { volumes: this.volumesOf(pod), servers: this.#serversOf(pod) };
    if (user.volumes.length + user.servers.length === 0) return;
    for (const { store } of user.volumes) this.#placed.use(store);
    user.state ??= this.#findState(pod, user);
    if (pod.removed) user.refused = undefined;
    if (pod.removed) for (const { store } of user.apart ?? []) store.hasDiverged = true;
    this.#report(pod, user);
    if (pod.removed && !this.#pods.isRunning(pod)) this.#users.delete(pod);
    else this.#users.set(pod, user);
  }

  /** Must be called after a store has been updated. All pods have their new state before any listener looks at one. */
  storesChanged(): void {
    for (const server of this.#servers) this.#updateServer(server);
    const changed: PodRecord[] = [];
    for (const [pod, user] of this.#users) {
      const state = this.#findState(pod, user);
      if (this.#pods.isRunning(pod))
        user.apart = user.volumes.filter((one) => replicaApart(this.#centreOf(pod), one) !== undefined);
      if (JSON.stringify(state) === JSON.stringify(user.state)) continue;
      user.state = state;
      changed.push(pod);
    }
    // After a shared warm-up, the pods are known in another order.
    for (const pod of changed.sort((a, b) => a.id - b.id)) this.#pods.changed(pod);
    // An isolation can end while the pod stays cut off.
    for (const [pod, user] of this.#users)
      if (user.state?.fault?.reason === "noAccess") this.#report(pod, user);
  }

  volumesOf(pod: PodRecord): Volume[] {
    const { cluster = 0, template } = pod;
    if (template.spec.volumes.length === 0) return [];
    const { storage = [], topology } = this.#core.model;
    return classedClaimsOf(pod, template.spec, this.#pods.tableOf(pod)).flatMap(({ className, zones }) => {
      const own = storage.find((one) => one.className === className && one.cluster === cluster);
      if (own === undefined) return [];
      const possible = this.#placed
        .named(own.of)
        .filter(
          ({ model }) =>
            own.isShared || model.centres.every((id) => clusterOfCentre(topology, id) === cluster),
        );
      const shown = possible.filter(({ model }) =>
        model.centres.every((id) => zones.includes(topology.centres[id]?.name ?? "")),
      );
      return (shown.length > 0 ? shown : possible).map((store) => ({ store, access: own.access }));
    });
  }

  #outagesOf(volumes: readonly Volume[]): StorageFault[] {
    return volumes.flatMap(({ store }) => outageOf(store, this.#core.model.topology.centres) ?? []);
  }

  #serversOf(pod: PodRecord): ShareManager[] {
    if (this.#servers.length === 0 || pod.template.spec.volumes.length === 0) return [];
    const claims = classedClaimsOf(pod, pod.template.spec, this.#pods.tableOf(pod));
    return this.#servers.filter(
      ({ model }) =>
        model.cluster === (pod.cluster ?? 0) &&
        claims.some((one) => one.isSharedFileSystem && one.className === model.className),
    );
  }

  /** The failover counts in the RTO of the class, which only a class with places has. */
  #updateServer(server: ShareManager): void {
    const { of, cluster } = server.model;
    const wasDown = this.#downServers.has(server);
    this.#wake(server.update());
    const isDown = server.faultIn() !== undefined && this.#placed.named(of).length > 0;
    if (isDown === wasDown) return;
    if (isDown) this.#downServers.add(server);
    else this.#downServers.delete(server);
    const row = {
      of,
      condition: "noPrimary",
      cause: "failover",
      amount: 1,
      unit: "times",
      detail: "",
    } as const;
    this.#core.observer.condition(`share-manager/${cluster}/${of}`, isDown ? row : undefined);
  }

  #centreOf({ node }: PodRecord): number {
    return this.#core.model.topology.nodes[node]?.centre ?? -1;
  }

  #findState(pod: PodRecord, { volumes, servers }: User): VolumeState {
    const { workload } = pod;
    const centre = this.#centreOf(pod);
    const faults = this.#outagesOf(volumes);
    const remote = faults.length === 0 && volumes.find((one) => !isUsableIn(centre, one));
    faults.push(...servers.flatMap((one) => one.faultIn(centre) ?? []));
    const fault: StorageFault | undefined = remote
      ? { of: remote.store.model.name, reason: "noAccess" }
      : (faults.find(({ reason }) => reason !== "failover") ?? faults[0]);
    if (fault !== undefined)
      return {
        of: workload,
        fault,
        plan: [{ kind: "stalled", fraction: 1, cause: "storageDown", storage: fault }],
      };
    const plans = volumes.map((one) => writePlanIn(centre, one)).filter((plan) => plan !== undefined);
    return {
      of: volumes[0]?.store.model.name ?? workload,
      ...(plans.length > 0 && { plan: plans.reduce(alongside) }),
    };
  }

  /** A cut counts in the RTO of the class, unless the pod is in an isolated centre, which no storage could serve. */
  #reportCut(pod: PodRecord, of: string | undefined): void {
    const { observer, network, model } = this.#core;
    const counts = !network.isolatedCentres.includes(model.topology.nodes[pod.node]?.centre ?? -1);
    for (const [name, pods] of this.#cutOff)
      if ((name !== of || !counts) && pods.delete(pod) && pods.size === 0)
        observer.condition(`callers/${name}`, undefined);
    if (of === undefined || !counts) return;
    const pods = this.#cutOff.get(of) ?? new Set();
    const row = {
      of,
      condition: "noPrimary",
      cause: "callersCutOff",
      amount: 1,
      unit: "times",
      detail: "",
    } as const;
    if (pods.size === 0) observer.condition(`callers/${of}`, row);
    this.#cutOff.set(of, pods.add(pod));
  }

  #report(pod: PodRecord, user: User): void {
    const { refused, state } = user;
    const storage = refused || this.#pods.isRunning(pod) ? (state?.fault ?? refused?.fault) : undefined;
    this.#reportCut(pod, storage && state?.fault?.reason === "noAccess" ? state.fault.of : undefined);
    const detail = storage && storageFaultText(storage);
    if (detail === user.reported) return;
    user.reported = detail;
    const { observer } = this.#core;
    const key = `storage/${pod.id}`;
    observer.condition(key, undefined);
    if (storage && detail)
      observer.condition(key, {
        of: pod.workload,
        condition: "volume",
        cause: "storageDown",
        amount: 1,
        unit: "pods",
        detail,
        facts: { storage },
      });
    else if (this.#pods.isRunning(pod)) observer.failedOver(pod.services);
  }
}

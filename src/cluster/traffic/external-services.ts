/**
 * Leads requests to the services outside the cluster. Such a Service has one endpoint: the replica to which its callers'
 * address points. That replica has the form of a pod without a node, so the rest of the request path applies to it.
 */
import { present } from "../../base/assert.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import { conditionCauseText } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Commit, Commits } from "../applications/commit.ts";
import { type PlacedState, type PlacedStore, processOf } from "../applications/placed-store.ts";
import type { PlacedStores } from "../applications/placed-stores.ts";
import type { ClusterCore } from "../core.ts";
import type { ExternalModel } from "../model/external.ts";
import type { PodRecord } from "../store/records.ts";
import { ExternalCallers } from "./external-callers.ts";
import type { Fate } from "./request-path.ts";

interface Entry {
  readonly service: number;
  readonly store: PlacedStore;
  readonly dnsTtlUs: Micros;
  readonly keepsReader: boolean;
  readonly staysOnInstance: boolean;
  /** By centre. Their ids are negative, so that no pod has the same. */
  readonly replicas: readonly PodRecord[];
  readonly callers: ExternalCallers;
  /** Why callers cannot use a primary that works. */
  obstacle?: "staleAddress" | "instanceEndpoint" | "callersCutOff" | undefined;
  state: PlacedState;
  /** The centre to which the address leads. Unless it is that of an instance, it has the latest primary. */
  published: number;
  /** The centre that callers use, which follows `published` at `expiresUs`. */
  cached: number;
  expiresUs: Micros;
}

type Listener = (service: number, cause: "serving" | "address") => void;

export class ExternalServices {
  readonly #core: ClusterCore;
  readonly #commits: Commits;
  readonly #byService = new Map<number, Entry>();
  readonly #byReplica = new Map<PodRecord, { readonly entry: Entry; readonly centre: number }>();
  readonly #listeners: Listener[] = [];

  constructor(core: ClusterCore, placed: PlacedStores, commits: Commits) {
    this.#core = core;
    this.#commits = commits;
    for (const { id, externalStore } of core.store.services) {
      const model = core.model.external?.find(({ of }) => of === externalStore);
      if (model) this.#add(id, present(placed.named(model.of)[0], "it has a store"), model);
    }
    placed.onChange((store) => {
      for (const entry of this.#byService.values()) if (entry.store === store) this.#update(entry);
    });
  }

  onChange(listener: Listener): void {
    this.#listeners.push(listener);
  }

  /** Returns undefined for any other Service. */
  endpointOf(service: number): PodRecord | undefined {
    const entry = this.#byService.get(service);
    return entry?.replicas[entry.cached];
  }

  has(pod: PodRecord): boolean {
    return this.#byReplica.has(pod);
  }

  centreOf(replica: PodRecord): number {
    return this.#find(replica).centre;
  }

  /** Whether the replica accepts connections, but no writes. */
  isReader(replica: PodRecord): boolean {
    const { entry, centre } = this.#find(replica);
    return entry.keepsReader && centre !== entry.state.centre && entry.state.usable.includes(centre);
  }

  /** Returns when the callers learn of the latest primary. */
  addressExpiresUs(replica: PodRecord): Micros {
    return this.#find(replica).entry.expiresUs;
  }

  /** A primary whose writes are stalled accepts requests, and its commit decides about them. */
  fateOf(replica: PodRecord, from: number): Fate {
    const { network } = this.#core;
    const { entry, centre } = this.#find(replica);
    if (!network.isCentrePowered(centre)) return "nodeDown";
    if (!network.connected(from, centre)) return "partitioned";
    return accepts(entry.state, centre) ? "served" : "refused";
  }

  commitAt(replica: PodRecord): Commit | "refused" | undefined {
    const { entry, centre } = this.#find(replica);
    if (!accepts(entry.state, centre)) return "refused";
    return entry.state.plan && this.#commits.of(replica.workload, entry.state.plan);
  }

  /** Returns undefined if the replica answers those that reach it. */
  whyNotServing(replica: PodRecord): Cause | undefined {
    const { entry, centre } = this.#find(replica);
    const { outage } = entry.state;
    const cause = { object: replica.workload, effect: "direct" } as const;
    if (outage === undefined)
      return centre === entry.state.centre ? undefined : { ...cause, kind: whyMisdirected(entry) };
    const kind = entry.store.model.election === "quorum" ? outage.condition : "noPrimary";
    return {
      ...cause,
      kind,
      detail: conditionCauseText(outage.cause, replica.workload),
      facts: { outage: outage.cause },
    };
  }

  /** Handles an `external-address` event. */
  expire(service: number): void {
    const entry = present(this.#byService.get(service), "the event names an external service");
    if (entry.expiresUs !== this.#core.sim.now) return;
    entry.cached = entry.published;
    this.#reportObstacle(entry);
    for (const listener of this.#listeners) listener(service, "address");
  }

  networkChanged(): void {
    for (const entry of this.#byService.values()) this.#reportObstacle(entry);
  }

  #reportObstacle(entry: Entry): void {
    const { state, cached, callers, obstacle: before } = entry;
    let cause: Entry["obstacle"];
    if (state.outage === undefined) {
      if (cached !== state.centre) cause = whyMisdirected(entry);
      else if (callers.areCutOffFrom(cached, before !== undefined)) cause = "callersCutOff";
    }
    if (cause === before) return;
    entry.obstacle = cause;
    const [{ observer }, of] = [this.#core, entry.store.model.name];
    observer.condition(`callers/${of}`, undefined);
    if (cause)
      observer.condition(`callers/${of}`, {
        of,
        condition: "noPrimary",
        cause,
        amount: 1,
        unit: "times",
        detail: "",
      });
  }

  #add(service: number, store: PlacedStore, { dnsTtlUs, keepsReader, staysOnInstance }: ExternalModel): void {
    const { state, model } = store;
    const first = present(model.centres[0], "a store has a replica");
    const replicas = this.#core.model.topology.centres.map(({ id }) => {
      const { cluster: _, ...replica } = processOf(model.name, -1 - this.#byReplica.size - id, -1, 0);
      return replica;
    });
    const entry: Entry = {
      service,
      store,
      dnsTtlUs,
      keepsReader: keepsReader === true,
      staysOnInstance: staysOnInstance === true,
      replicas,
      callers: new ExternalCallers(this.#core, service, () => this.#reportObstacle(entry)),
      state,
      published: first,
      cached: first,
      expiresUs: 0,
    };
    this.#byService.set(service, entry);
    for (const [centre, replica] of replicas.entries()) this.#byReplica.set(replica, { entry, centre });
  }

  /** Callers that fail keep looking the name up, so each is assumed to have cached it just before it changed. */
  #update(entry: Entry): void {
    const { sim, observer } = this.#core;
    const { service, dnsTtlUs, state: before } = entry;
    entry.state = entry.store.state;
    const { centre, outage } = entry.state;
    if (centre >= 0 && centre !== entry.published && addressFollows(entry, centre)) {
      entry.published = centre;
      entry.expiresUs = sim.now + dnsTtlUs;
      if (dnsTtlUs === 0) entry.cached = centre;
      else sim.schedule(entry.expiresUs, sim.kinds["external-address"], service);
    }
    if (outage === undefined && (before.outage !== undefined || before.centre !== centre))
      observer.failedOver([service]);
    this.#reportObstacle(entry);
    for (const listener of this.#listeners) listener(service, "serving");
  }

  #find(replica: PodRecord) {
    return present(this.#byReplica.get(replica), "the replica is one of an external service");
  }
}

/** People give the callers the address of a promoted standby, and that of the first site again on the way back. */
function addressFollows({ staysOnInstance, store, published }: Entry, primary: number): boolean {
  return !staysOnInstance || [published, primary].some((centre) => !store.model.centres.includes(centre));
}

function whyMisdirected({ published, state }: Entry): "staleAddress" | "instanceEndpoint" {
  return published === state.centre ? "staleAddress" : "instanceEndpoint";
}

function accepts({ centre: primary, outage, plan }: PlacedState, centre: number): boolean {
  return centre === primary && (outage === undefined || plan !== undefined);
}

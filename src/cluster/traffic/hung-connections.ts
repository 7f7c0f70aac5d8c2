/**
 * Tracks the keep-alive connections whose pod has vanished. A pod that exits closes its connections, but a node that
 * loses power or its network sends nothing. Removing the pod from the endpoints does not close a connection either.
 * The client therefore keeps sending requests into it, until TCP or a keep-alive ping gives up, or the node is back.
 *
 * A connection can also stay on the former primary of an external service. Aurora restarts it as a reader before the
 * callers' cached address has expired, so their pools reconnect to it. Such a connection is healthy, but its writes fail
 * until it is recycled (https://github.com/elixir-ecto/db_connection/issues/99).
 */
import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { StartedPods } from "../discovery/discovery.ts";
import type { PodRecord } from "../store/records.ts";
import type { ServingPods } from "./endpoints.ts";
import { IN_CLUSTER } from "./in-cluster-clients.ts";
import type { RequestOutcomes } from "./request-outcomes.ts";
import { type Fate, isSilent } from "./request-path.ts";

export interface HungConnection {
  readonly pod: PodRecord;
  /** The fraction of the client's keep-alive requests that use connections to this pod. */
  readonly fraction: number;
  readonly untilUs: Micros;
}

export interface KeepAliveClients {
  readonly service: number;
  /** The calling workload, or the name of the users. */
  readonly from: string;
  readonly isExternal: boolean;
  readonly deadAfterUs: Micros;
  /** How long they keep a connection to a former primary. Undefined means until they restart. */
  readonly lifetimeUs?: Micros | undefined;
}

/** The connections to a former primary, which the clients opened until `openedUs`. */
interface ReadOnlyConnections extends HungConnection {
  readonly openedUs: Micros;
}

/** The connections of some clients in one centre. */
interface Pool extends KeepAliveClients {
  readonly centre: number;
  /** The endpoints that were already unreachable at the last check, and so have no further connections. */
  silent: ReadonlySet<PodRecord>;
  hung: readonly HungConnection[];
  readOnly?: ReadOnlyConnections | undefined;
}

type Paths = Pick<RequestOutcomes, "endpointsFor" | "fateOf" | "external">;

export class HungConnections {
  readonly #core: ClusterCore;
  readonly #paths: Paths;
  readonly #pools = new Map<string, Pool>();
  readonly #callers: ServingPods & StartedPods;
  /** The pools of the external services. */
  readonly #external: Pool[] = [];

  constructor(core: ClusterCore, paths: Paths, callers: ServingPods & StartedPods) {
    this.#callers = callers;
    this.#core = core;
    this.#paths = paths;
  }

  track(clients: KeepAliveClients): void {
    for (const { id: centre } of this.#core.model.topology.centres) {
      const pool = { ...clients, centre, silent: new Set<PodRecord>(), hung: [] };
      this.#pools.set(keyOf(clients.service, centre, clients.from), pool);
      if (this.#paths.external?.endpointOf(clients.service)) this.#external.push(pool);
    }
  }

  of(service: number, centre: number, from: string): readonly HungConnection[] {
    return this.#pools.size === 0 ? [] : (this.#pools.get(keyOf(service, centre, from))?.hung ?? []);
  }

  /** Until the old address expires, new connections fail too, and that is to blame. */
  readOnlyOf(service: number, centre: number, from: string): HungConnection | undefined {
    if (this.#external.length === 0) return undefined;
    const { readOnly } = this.#pools.get(keyOf(service, centre, from)) ?? {};
    return readOnly?.pod === this.#paths.external?.endpointOf(service) ? undefined : readOnly;
  }

  /** Returns the fraction of the clients' keep-alive requests that fail in their connections. `reads` of them only read. */
  fractionOf(service: number, centre: number, from: string, reads = 0): number {
    const refused = (1 - reads) * (this.readOnlyOf(service, centre, from)?.fraction ?? 0);
    return Math.min(1, totalOf(this.of(service, centre, from)) + refused);
  }

  /** Returns the Services to whose former primaries the workload has connections. */
  readOnlyFrom(workload: string): number[] {
    return [
      ...new Set(this.#external.flatMap((one) => (one.readOnly && one.from === workload ? one.service : []))),
    ];
  }

  get isAnyHung(): boolean {
    return [...this.#pools.values()].some(({ hung }) => hung.length > 0);
  }

  /** The stage of a recovery that ends if clients give up some connections now. The node may have come back in the meantime. */
  get expiringStage(): "connections" | "recycled" | undefined {
    const isOver = (one?: HungConnection): boolean => one !== undefined && one.untilUs <= this.#core.sim.now;
    if ([...this.#pools.values()].some(({ hung }) => hung.some(isOver))) return "connections";
    return this.#external.some(({ readOnly }) => isOver(readOnly)) ? "recycled" : undefined;
  }

  /** Must be called when the network has changed, and when connections are expiring. */
  refresh(): void {
    for (const pool of this.#pools.values()) this.#refresh(pool);
    this.refreshReadOnly();
  }

  /** Must also be called when an external service has changed, or a pod that has such connections. */
  refreshReadOnly(): void {
    for (const pool of this.#external) pool.readOnly = this.#readOnlyIn(pool);
  }

  #readOnlyIn(pool: Pool): ReadOnlyConnections | undefined {
    const { sim, network } = this.#core;
    const { service, centre, lifetimeUs = Infinity, readOnly: before } = pool;
    const external = present(this.#paths.external, "the pool is one of an external service");
    const address = present(external.endpointOf(service), "the pool is one of an external service");
    const isReached = (pod: PodRecord): boolean => !isSilent(external.fateOf(pod, centre));
    if (!network.isCentrePowered(centre)) return undefined;
    if (external.isReader(address) && isReached(address)) {
      const openedUs = external.addressExpiresUs(address);
      const untilUs = openedUs + lifetimeUs;
      if (untilUs < Infinity && untilUs !== before?.untilUs)
        sim.schedule(untilUs, sim.kinds["connections-expire"], 0);
      return untilUs > sim.now ? { pod: address, fraction: 1, openedUs, untilUs } : undefined;
    }
    if (before === undefined || before.untilUs <= sim.now) return undefined;
    if (!isReached(before.pod)) {
      const untilUs = sim.now + pool.deadAfterUs;
      pool.hung = [...pool.hung, { pod: before.pod, fraction: before.fraction, untilUs }];
      sim.schedule(untilUs, sim.kinds["connections-expire"], 0);
      return undefined;
    }
    const fraction = external.isReader(before.pod) ? this.#startedBefore(before.openedUs, pool) : 0;
    return fraction === 0 ? undefined : { ...before, fraction };
  }

  /** Returns the fraction of the calling pods that have run since then. Users are no pods, and never restart. */
  #startedBefore(us: Micros, { from, centre }: Pool): number {
    const { store, model } = this.#core;
    const pods = [...store.livePods].filter(
      (pod) =>
        pod.workload === from &&
        model.topology.nodes[pod.node]?.centre === centre &&
        this.#callers.isServing(pod),
    );
    return pods.length === 0
      ? 1
      : pods.filter((pod) => this.#callers.startedUs(pod) < us).length / pods.length;
  }

  #refresh(pool: Pool): void {
    const { sim, store, network } = this.#core;
    const { service, centre, isExternal, deadAfterUs } = pool;
    // A NetworkPolicy makes no pod vanish, so none is applied.
    const fateOf = (pod: PodRecord): Fate => this.#paths.fateOf(pod, centre, IN_CLUSTER, service);
    const replica = this.#paths.external?.endpointOf(service);
    const endpoints = replica
      ? [replica]
      : this.#paths.endpointsFor(service, centre, isExternal).map((id) => store.pod(id));
    const silent = endpoints.filter((pod) => isSilent(fateOf(pod)));
    const vanished = silent.filter((pod) => !pool.silent.has(pod));
    pool.silent = new Set(silent);
    if (!network.isCentrePowered(centre)) {
      pool.hung = [];
      return;
    }
    pool.hung = pool.hung.filter(({ pod, untilUs }) => untilUs > sim.now && isSilent(fateOf(pod)));
    if (vanished.length === 0) return;
    const serving = endpoints.filter((pod) => fateOf(pod) === "served");
    const fraction = (1 - totalOf(pool.hung)) / (serving.length + vanished.length);
    const untilUs = sim.now + deadAfterUs;
    pool.hung = [...pool.hung, ...vanished.map((pod) => ({ pod, fraction, untilUs }))];
    sim.schedule(untilUs, sim.kinds["connections-expire"], 0);
  }
}

function totalOf(connections: readonly HungConnection[]): number {
  return connections.reduce((total, { fraction }) => total + fraction, 0);
}

function keyOf(service: number, centre: number, from: string): string {
  return `${service}/${centre}/${from}`;
}

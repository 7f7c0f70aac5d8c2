/** The clients of each Service: where their requests enter the cluster, how they are retried, and how many succeed. */
import type { Micros } from "../../base/units/time.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import type { ClusterCore } from "../core.ts";
import type { CentreFraction } from "../entry-points/entry-point.ts";
import { type EntryLoss, EntryPointChain } from "../entry-points/entry-point-chain.ts";
import type { TrafficModel } from "../model/network.ts";
import { clientWaitUs, retriesWithin } from "./client-wait.ts";
import type { Flow, Flows } from "./flows.ts";
import { IN_CLUSTER, inClusterEntries } from "./in-cluster-clients.ts";
import type { RequestOutcomes } from "./request-outcomes.ts";
import { type Client, internalClient, KEEP_ALIVE, type KnownTargets, NO_RETRY } from "./request-path.ts";
import type { UserEntries } from "./user-entry.ts";

/** The name under which the keep-alive connections of a Service's users are tracked. */
export const USERS = "users";
/** These entry points do not terminate connections. */
const PACKET_FORWARDERS: readonly string[] = ["dns", "vrrp", "bgp", "nodePort"];

export class Clients {
  readonly #core: ClusterCore;
  readonly #outcomes: RequestOutcomes;
  readonly #entries: UserEntries | EntryPointChain;
  readonly #flows: Flows;
  /** The Services whose clients are pods of the cluster. */
  readonly #inCluster = new Set<number>();
  /** How long the users of each Service wait for a pod that does not respond. */
  readonly #clientWaitUs = new Map<number, Micros>();
  /** Whether no proxy is in the way, so that the connections of external users end at the pods. */
  readonly #isDirect: boolean;

  constructor(
    core: ClusterCore,
    outcomes: RequestOutcomes,
    entries: UserEntries | EntryPointChain,
    flows: Flows,
  ) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.#entries = entries;
    this.#flows = flows;
    this.#isDirect =
      core.model.network.entryPoints?.every(({ kind }) => PACKET_FORWARDERS.includes(kind)) ?? true;
  }

  add(service: number, users: TrafficModel): void {
    const { ratePerSecond, keepAliveFraction = 0, inCluster, deadConnectionUs: deadAfterUs } = users;
    if (inCluster) this.#inCluster.add(service);
    this.#flows.addRates(service, ratePerSecond, keepAliveFraction);
    this.#clientWaitUs.set(service, clientWaitUs(this.#core.model, users));
    const isProxied = this.#outcomes.mesh?.of(service, this.of(service))?.model.isHttp === true;
    if (deadAfterUs !== undefined && !isProxied && this.keepAliveOf(service).retryPolicy === KEEP_ALIVE)
      this.#outcomes.hung.track({
        service,
        from: USERS,
        isExternal: !inCluster,
        deadAfterUs,
        lifetimeUs: users.connectionLifetimeUs,
      });
  }

  /**
   * Returns where the users of `home` currently enter. If the fractions sum to less than 1, the remainder
   * fails before reaching the cluster.
   */
  entriesOf(home: number, service = -1): readonly CentreFraction[] {
    const { shifts } = this.#outcomes;
    if (!this.#inCluster.has(service)) {
      return this.#isShiftedAtOnce
        ? shifts.entries(home, (centre) => this.#entries.entriesOf(centre, service))
        : this.#entries.entriesOf(home, service);
    }
    return inClusterEntries(this.#core.model.topology, home, this.#flows.of(service).rates, (centre) =>
      this.#entries.answersAt(centre),
    );
  }

  /** Returns the fraction of the Service's requests that currently enters one of several clusters. */
  fractionIn(service: number, cluster: number): number {
    const { rates, total } = this.#flows.of(service);
    let entering = 0;
    for (const [home, rate] of rates.entries()) {
      for (const { centre, fraction } of this.entriesOf(home, service))
        if (clusterOfCentre(this.#core.model.topology, centre) === cluster) entering += rate * fraction;
    }
    return total === 0 ? 0 : entering / total;
  }

  /** Returns where the requests fail that {@link entriesOf} leaves out. */
  entryLossesOf(home: number, service: number): EntryLoss[] {
    const homes = this.externalHomes(home, service);
    return homes
      .flatMap((centre) => this.#entries.lossesOf(centre, service))
      .map((loss) => ({ ...loss, fraction: loss.fraction / homes.length }));
  }

  /** Returns the centres whose entry points the users of `home` use. Clients inside the cluster use none. */
  externalHomes(home: number, service: number): readonly number[] {
    if (this.#inCluster.has(service)) return [];
    return this.#isShiftedAtOnce ? this.#outcomes.shifts.homesOf(home) : [home];
  }

  /** A DNS name moves its users itself, over its TTL. */
  get #isShiftedAtOnce(): boolean {
    return (
      this.#outcomes.shifts.isActive &&
      !(this.#entries instanceof EntryPointChain && this.#entries.hasDnsName)
    );
  }

  /** The retry policy is that of the last proxy before the pods, which alone retries a request that fails at a pod. */
  of(service: number): Client {
    if (this.#inCluster.has(service)) return internalClient(IN_CLUSTER);
    const policy = this.#entries instanceof EntryPointChain ? this.#entries.retryPolicyOf(service) : NO_RETRY;
    const retryPolicy = retriesWithin(policy, this.#clientWaitUs.get(service) ?? 0);
    return { ...this.#outcomes.users, retryPolicy };
  }

  /** A proxy picks a pod for each request, so behind one it makes no difference that users keep their connections. */
  keepAliveOf(service: number): Client {
    const client = this.of(service);
    return this.#isDirect || !client.isExternal ? { ...client, retryPolicy: KEEP_ALIVE } : client;
  }

  /** Returns the fraction of the users' keep-alive requests that hang, of those that enter at a centre. */
  hungFraction(service: number, centre: number): number {
    return this.#outcomes.hung.fractionOf(service, centre, USERS);
  }

  /** Updates the success rates of the flow at all centres, and returns the one over all users. */
  computeSuccessRate(service: number, flow: Flow): number {
    const known: KnownTargets = new Map();
    for (let centre = 0; centre < flow.successRateAt.length; centre++)
      flow.successRateAt[centre] = this.successRateFrom(service, flow, centre, known);
    return this.weightedSuccessRate(service, flow);
  }

  successRateFrom(
    service: number,
    { keepAliveFraction }: Flow,
    centre: number,
    known?: KnownTargets,
  ): number {
    const newConnections = this.#outcomes.successRateFrom(service, centre, this.of(service), known);
    if (keepAliveFraction === 0) return newConnections;
    const keptAlive =
      this.#outcomes.successRateFrom(service, centre, this.keepAliveOf(service)) *
      (1 - this.hungFraction(service, centre));
    return (1 - keepAliveFraction) * newConnections + keepAliveFraction * keptAlive;
  }

  weightedSuccessRate(service: number, flow: Flow): number {
    if (flow.total === 0) return 0;
    let answered = 0;
    for (let home = 0; home < flow.rates.length; home++) {
      for (const { centre, fraction, slowPaths } of this.entriesOf(home, service)) {
        const arriving = fraction * this.#core.network.hops.deliveredOver(slowPaths);
        answered += (flow.rates[home] ?? 0) * arriving * (flow.successRateAt[centre] ?? 0);
      }
    }
    return answered / flow.total;
  }
}

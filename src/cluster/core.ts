/** The services that all components of a cluster share, and their interfaces. cluster.ts builds the components. */

import type { ProviderFault } from "../base/failures/fault-injector.ts";
import type { ProviderCall } from "../base/metrics/conditions.ts";
import type { Micros } from "../base/units/time.ts";
import type { Variate } from "../base/units/variate.ts";
import { DelayTable } from "../engine/delay-table.ts";
import { type CounterBasedStream, type RandomStreams, uniformOf } from "../engine/random.ts";
import type { Simulation } from "../engine/simulation.ts";
import type { Route } from "../topology/routing.ts";
import type { EventName } from "./events.ts";
import type { Model } from "./model/model.ts";
import type { Hops } from "./network/hops.ts";
import type { Observer } from "./observer.ts";
import type { PodRecord } from "./store/records.ts";
import type { ClusterStore } from "./store/store.ts";
import type { ApiChange, ApiWrite, ApplyOutcome } from "./store/writes.ts";

/** The part of the simulation engine that components use: the clock and the event queue. */
export type Clock = Pick<
  Simulation<EventName>,
  "now" | "kinds" | "schedule" | "after" | "idleUntil" | "isDueNowBesides"
>;

/** The combined response of the admission webhooks to a write. */
export interface WebhookAnswer {
  readonly isRefused: boolean;
  /** How long the request waits for webhooks that do not respond. */
  readonly afterUs: Micros;
}

export interface ClusterCore {
  readonly model: Model;
  readonly sim: Clock;
  readonly streams: RandomStreams;
  readonly store: ClusterStore;
  readonly network: Network;
  readonly etcd: Etcd;
  readonly api: Api;
  readonly observer: Observer;
  /** The admission webhooks that API servers call before a write; undefined if there are none. */
  readonly webhooks?: { admit(operation: ApiWrite, location: number): WebhookAnswer } | undefined;
  /** Assigns exclusive CPU cores (the static CPU manager policy); undefined if no pod gets any. */
  readonly cores?: { admit(pod: PodRecord): boolean; release(pod: PodRecord): void } | undefined;
  /** The labels that mark the primaries of applications; undefined if the scenario has no applications. */
  readonly roles?: RoleLabels | undefined;
  /** The provider's API; undefined for the controllers that never call it. */
  readonly provider?: Provider | undefined;
  /** Undefined unless a StorageClass has replicas in places, or an NFS server. */
  readonly storage?: Storage | undefined;
  /** Random numbers for the duration of individual steps (see {@link Noise}). */
  readonly noise: Noise;
}

export interface Provider {
  /** How a launch fails in the node's centre. It is undefined while the provider works there. */
  faultAt(node: number): ProviderFault["launches"] | undefined;
  /** When the API last returned in the centre. It is -Infinity if it has never failed, and Infinity while it is down. */
  worksSinceUs(centre: number): Micros;
  /** Repeats a call with exponential back-off from 1 s, and calls `then` when the provider accepts it. */
  retry(call: "volumes" | "targets", node: number, then: () => void): void;
  /** Repeats a launch until the provider accepts it, and calls `then` when the machine has been provisioned. */
  relaunch(node: number, then: () => void, takesUs?: Variate): void;
  /** Records that a call has failed, and that its caller makes no new attempt for this time. */
  reportWait(call: ProviderCall, forUs: Micros): void;
}

/** Applications move labels between their pods, and Services can select by these labels. */
export interface RoleLabels {
  /** Returns those of a Service's pods that currently have the label that it selects, if it selects one. */
  selected(service: number, pods: readonly number[]): readonly number[];
  /** `listener` is called with each Service that a moved label may affect. */
  onLabelled(listener: (service: number) => void): void;
}

export interface Storage {
  /** Tries to mount the pod's replicated volumes. Returns the time until the next attempt, or 0 on success. */
  mountWaitUs(pod: PodRecord): Micros;
}

/** The current state of power and connectivity. Only failures change it, and each query is a cheap lookup. */
export interface Network {
  /**
   * Whether messages pass from centre `from` to centre `to`, which requires that both have power and that the
   * path works. Within one centre, it is true whenever the centre has power.
   */
  carries(from: number, to: number): boolean;
  /** Whether messages pass in both directions between two centres, as a TCP connection requires. */
  connected(a: number, b: number): boolean;
  /**
   * Whether no packets pass from one centre to the other. This becomes false as soon as the link is repaired or
   * rerouted, whereas `carries` may still have to wait for TCP's next retransmission.
   */
  isCut(from: number, to: number): boolean;
  /** The centres that failures of kind `isolate` name now, once for each failure. */
  readonly isolatedCentres: readonly number[];
  isCentrePowered(centre: number): boolean;
  isNodePowered(node: number): boolean;
  /** Whether the node has power and is not isolated from its own centre. */
  nodeOnNetwork(node: number): boolean;
  /** Whether two nodes can reach each other. A powered node always reaches itself. */
  nodesConnected(a: number, b: number): boolean;
  /** Samples the one-way latency, in whole µs, of a message sent now. */
  latencyUs(from: number, to: number): Micros;
  /**
   * The fraction (0 to 1) of user requests between two centres that fail from packet loss despite
   * retransmissions.
   */
  roundTripLoss(a: number, b: number): number;
  /**
   * The bandwidth of the narrowest link on the current path. It is undefined within a centre, and if the
   * scenario gives none for any of those links.
   */
  bytesPerSecond(from: number, to: number): number | undefined;
  /**
   * The links of the current path, without the effect of `slow` failures. An interrupted path keeps those that it had.
   * Within a centre, one link stands for its network.
   */
  route(from: number, to: number): Route;
  /** Whether a `slow` failure affects the path in either direction. */
  isSlowed(a: number, b: number): boolean;
  /** What the current paths do to a message. It is another object whenever a delay or a loss has changed. */
  readonly hops: Hops;
  /** Whether any traffic takes a detour around a link that is down. */
  readonly isRerouted: boolean;
  /** Identifies the routes of all paths. It is empty if none is a detour. */
  readonly routesKey: string;
}

/** The etcd cluster, which runs on the Raft model. Members are identified by id. */
export interface Etcd {
  memberUp(member: number): boolean;
  memberCentre(member: number): number;
  /** Returns the running leader with the highest term, or -1. */
  leader(): number;
  /** When that leader was elected, or Infinity if there is none. */
  readonly electedUs: Micros;
  /**
   * Whether a proposal made at this member would commit soon: the member knows and reaches a leader that has
   * a quorum.
   */
  writableAt(member: number): boolean;
  /** Whether the member's process is paused (SIGSTOP). Connections to it stay open. */
  memberPaused(member: number): boolean;
  /** Whether the member is being defragmented, so that it answers no request. */
  isDefragmenting(member: number): boolean;
  /** Whether the NOSPACE alarm is raised, under which etcd refuses every put. */
  readonly isFull: boolean;
  /** Whether the member has been without a leader for so long that requests sent to it fail. */
  hasNoLeader(member: number): boolean;
  /** Whether the member has had a leader for at least one election timeout. */
  isLed(member: number): boolean;
  /**
   * Whether the member has lost contact with its peers because its certificate expired. API servers that are
   * also configured with other members stop using it.
   */
  isShutOut(member: number): boolean;
  /**
   * Proposes a Raft entry with the payload `data` (> 0) at a member. The member holds the proposal back while
   * it knows no leader. The proposal is lost if the member forwards it to a leader that has died.
   */
  propose(member: number, data: number): void;
  /** See {@link Api.hasFormerQuorum}. */
  hasFormerQuorum(centre: number): boolean;
  /** Returns the current voting members. */
  voters(): readonly number[];
  /**
   * Calls `listener` whenever a member applies an entry, in log order. This includes empty entries, whose
   * `data` is 0.
   */
  onApplied(listener: (member: number, index: number, data: number) => void): void;
}

/** The result of a request, as its client sees it. */
export type RequestOutcome = ApplyOutcome | "unavailable" | "timeout";

/** `isRejectedByWebhook` tells a failed call of an admission webhook from an API that does not work. */
export type RequestDone = (outcome: RequestOutcome, isRejectedByWebhook?: boolean) => void;

/** An API client with its own rate limiter. Requests are sent in order. */
export interface ApiClient {
  /** Sends one write. `done` is called once, when the response arrives or the request times out. */
  submit(operation: ApiWrite, done?: RequestDone): void;
  /**
   * Sends a request that changes nothing in the simulated cluster, such as a read or the creation of an
   * Event. The request still counts against the client's rate limit.
   */
  submitNoop(done?: (outcome: RequestOutcome) => void): void;
  /** Drops all requests in flight because the process has died. Their `done` callbacks are never called. */
  reset(): void;
  /** Pauses the client (SIGSTOP). It sends no requests and handles no responses until `resume`. */
  pause(): void;
  resume(): void;
}

export interface Api {
  /**
   * Creates an API client. `centreOf` returns the centre in which the client runs, or -1 while the client is
   * off the network. A `qps` of 0 means no rate limit.
   */
  client(name: string, centreOf: () => number, qps: number, burst: number): ApiClient;
  /** Whether a write sent now from this centre would succeed. */
  writable(centre: number): boolean;
  /** The locations that such a write passes: an API server, its etcd member, and etcd's voters. */
  writeRoute(centre: number): { server: number; member: number; voters: number[] } | undefined;
  /**
   * Whether a client in this centre reaches an etcd member that a forced recovery left behind, and that has a quorum of
   * its old configuration. A client that reaches both clusters uses the old one only beside a member of it.
   */
  hasFormerQuorum(centre: number): boolean;
  /** The same for a client of etcd itself, which is its own `server`. It is undefined if the write would fail. */
  etcdRoute(centre: number): ReturnType<Api["writeRoute"]>;
  /** {@link Etcd.electedUs}, and when etcd was last restored from a snapshot, or -Infinity. */
  etcdTimes(centre: number): { electedUs: Micros; restoredUs: Micros };
  /** The fraction of this centre's requests that a slow or lossy path to its API server makes time out. */
  timeoutRate(centre: number, timeoutUs: Micros): number;
  /**
   * Whether a write sent now from this centre would hang in a paused API server or etcd member, and could
   * still be applied when that process resumes.
   */
  keepsWrites(centre: number): boolean;
  /**
   * Returns the index of the API server that the clients in this centre are connected to, or -1 if there is
   * none.
   */
  attached(centre: number): number;
  /**
   * Whether a new connection from this centre reaches an API server. Existing connections may work even if
   * this is false.
   */
  acceptsConnections(centre: number): boolean;
  /**
   * Returns the pods created since the component's watch in this centre broke. The set is empty while the
   * watch works.
   */
  unobservedPods(component: string, centre: number): ReadonlySet<number>;
  /**
   * Reports that a process of the component has started in this centre. The process lists all objects as soon
   * as an API server responds.
   */
  clientStarted(component: string, centre: number): void;
  /**
   * Calls `listener` with each change to an API object, in order, at the time when the watchers in a centre
   * receive it. `component` is the name of the watching component, as passed to {@link clientStarted}.
   */
  onDispatch(listener: (centre: number, change: ApiChange) => void, component?: string): void;
  /**
   * Registers a listener that is called whenever the result of `writable`, `attached` or `hasFormerQuorum` may
   * have changed for some centre.
   */
  onAvailability(listener: () => void): void;
  /** Must be called after a change of the network, an etcd member or the etcd leader. */
  availabilityMayHaveChanged(): void;
}

/** A controller in kube-controller-manager. It runs while its process is the leader. */
export interface Controller {
  readonly name: string;
  /**
   * Called when the controller manager in `centre` becomes the leader. The controller starts with empty state
   * and resyncs all objects.
   */
  start(centre: number): void;
  stop(): void;
  /** Called with each change that the leader's watches receive. */
  onChange(change: ApiChange): void;
}

interface PurposeStream {
  readonly random: CounterBasedStream;
  instantUs: Micros;
  counter: number;
  /** The lookup table of the distribution that was sampled last. */
  delays: DelayTable | undefined;
}

/**
 * Random numbers for short delays, such as the duration of one request. Each number is determined by its
 * purpose (a name), the simulated time and a counter within that instant. If one scheduling policy causes an
 * extra delay to be sampled, later delays therefore still get the same numbers as under other policies.
 */
export class Noise {
  readonly #streams: RandomStreams;
  readonly #now: () => Micros;
  readonly #purposes = new Map<string, PurposeStream>();
  readonly #reseededUs: readonly Micros[];

  constructor(streams: RandomStreams, now: () => Micros, reseededUs: readonly Micros[] = []) {
    this.#reseededUs = reseededUs;
    this.#streams = streams;
    this.#now = now;
  }

  /** Samples a duration from the distribution `variate`, in whole µs. The result is at least 0. */
  us(purpose: string, variate: Variate): Micros {
    if (variate.kind === "constant") return Math.max(0, Math.round(variate.value));
    const stream = this.#streamFor(purpose);
    if (stream.delays?.variate !== variate) stream.delays = DelayTable.of(variate);
    return stream.delays.us(this.#bits(stream));
  }

  /** Returns a uniform random number in [0, 1). */
  uniform(purpose: string): number {
    return uniformOf(this.#bits(this.#streamFor(purpose)));
  }

  #streamFor(purpose: string): PurposeStream {
    let stream = this.#purposes.get(purpose);
    if (stream === undefined) {
      stream = {
        random: this.#streams.counted(`noise/${purpose}`),
        instantUs: -1,
        counter: 0,
        delays: undefined,
      };
      this.#purposes.set(purpose, stream);
    }
    return stream;
  }

  #bits(stream: PurposeStream): number {
    const now = this.#now();
    if (now !== stream.instantUs) {
      stream.instantUs = now;
      stream.counter = 0;
    }
    let key = now;
    for (const fromUs of this.#reseededUs) if (now >= fromUs) key += fromUs;
    return stream.random.bits(key, stream.counter++);
  }
}

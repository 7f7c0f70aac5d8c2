/** The services that all components of a cluster share, and their interfaces. cluster.ts builds the components. */

import type { Micros } from "../base/units/time.js";
import type { Variate } from "../base/units/variate.js";
import { DelayTable } from "../engine/delay-table.js";
import { type CounterBasedStream, type RandomStreams, uniformOf } from "../engine/random.js";
import type { Simulation } from "../engine/simulation.js";
import type { EventName } from "./events.js";
import type { Model } from "./model.js";
import type { Observer } from "./observer.js";
import type { PodRecord } from "./store/records.js";
import type { ClusterStore } from "./store/store.js";
import type { ApiChange, ApiWrite, ApplyOutcome, NewPod } from "./store/writes.js";

/** The clock and the event list, as the parts use them. */
export type Clock = Pick<Simulation<EventName>, "now" | "kinds" | "schedule" | "after" | "idleUntil">;

/** What admission webhooks make of a new pod. */
export interface WebhookAnswer {
  readonly isRefused: boolean;
  /** So long it waits for those that are silent. */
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
  /** Whom API servers ask before they make a pod; undefined: nobody. */
  readonly webhooks?: { ask(pod: NewPod, centre: number): WebhookAnswer } | undefined;
  /** Who gets cores of its own; undefined: nobody does. */
  readonly cores?: { admit(pod: PodRecord): boolean; release(pod: PodRecord): void } | undefined;
  /** Draws for costs of single steps (see {@link Noise}). */
  readonly noise: Noise;
}

/** What is dark, cut or isolated now. Changed by failures only; asks cost a lookup. */
export interface Network {
  /** Messages from a to b pass (both centres lit, this direction not cut). True within a lit centre. */
  carries(from: number, to: number): boolean;
  /** Both directions pass: what a TCP connection needs. */
  connected(a: number, b: number): boolean;
  /** Whether the line itself is broken now, whatever connections over it still wait for after it heals. */
  isCut(from: number, to: number): boolean;
  isCentrePowered(centre: number): boolean;
  nodeLit(node: number): boolean;
  /** The node is lit and not isolated from its own centre. */
  nodeOnNetwork(node: number): boolean;
  /** The two nodes are on the network and reach each other (a node reaches itself while lit). */
  nodesConnected(a: number, b: number): boolean;
  /** A draw of the one-way latency in whole µs, for a message sent now. */
  latencyUs(from: number, to: number): Micros;
  /** Share of users' requests from a to b that fail for want of packets, 0..1, retransmissions considered. */
  roundTripLoss(a: number, b: number): number;
}

/** etcd, hosted on Raft. Members by id. */
export interface Etcd {
  memberUp(member: number): boolean;
  memberCentre(member: number): number;
  /** Leader with the highest term that is up, or -1. */
  leader(): number;
  /** Would a proposal made at this member now be committed soon: it knows the leader, reaches it, and that has a quorum. */
  writableAt(member: number): boolean;
  /** Its process is stopped by a signal; connections to it stay open. */
  memberPaused(member: number): boolean;
  /** For so long it has known nobody who leads that what it was asked has failed; or somebody for longer than an election takes. */
  hasNoLeader(member: number): boolean;
  isLed(member: number): boolean;
  /** Its certificate has expired, and it has lost the others: API servers that know more members leave it. */
  isShutOut(member: number): boolean;
  /** Hands `data` (> 0) to a member; it is held there while no leader is known, and lost towards a dead one. */
  propose(member: number, data: number): void;
  /** Members with a vote, now. */
  voters(): readonly number[];
  /** Called for each member as it applies each entry, in log order (data 0 entries included). */
  onApplied(listener: (member: number, index: number, data: number) => void): void;
}

/** How a request ended for its client. */
export type RequestOutcome = ApplyOutcome | "unavailable" | "timeout";

/** A client of the API with its own rate limit, first come first served. */
export interface ApiClient {
  /** Sends one write; `done` is called once, when the answer arrives or the client gives up. */
  submit(operation: ApiWrite, done?: (outcome: RequestOutcome) => void): void;
  /** Sends one request of no effect (a read, an Event): it takes its turn. */
  submitNoop(done?: (outcome: RequestOutcome) => void): void;
  /** Forgets everything in flight: the process died. No `done` is called any more. */
  reset(): void;
  /** The process is stopped by a signal: it sends nothing and looks at no answer until it goes on. */
  pause(): void;
  resume(): void;
}

export interface Api {
  /** `where` gives the client's centre, or -1 while it is off the network. `qps` 0: unlimited. */
  client(name: string, where: () => number, qps: number, burst: number): ApiClient;
  /** Would a write sent now from this centre succeed? */
  writable(centre: number): boolean;
  /** A write sent now from this centre hangs, and is done all the same when a paused etcd goes on. */
  keepsWrites(centre: number): boolean;
  /** The API server that the clients of this centre use, or -1. */
  attached(centre: number): number;
  /** Whether a client that connects in this centre now finds an API server; one that did before may still have its own. */
  acceptsConnections(centre: number): boolean;
  /** Pods that were made since the watch of this component broke in this centre; none while it runs. */
  unheardPods(component: string, centre: number): ReadonlySet<number>;
  /** A process of the component has started in this centre: it lists everything as soon as an API server answers. */
  clientStarted(component: string, centre: number): void;
  /**
   * `listener` hears each change when the watchers of a centre do, in order, centre by centre. `component`: whose watch
   * it is, for {@link clientStarted}.
   */
  onDispatch(listener: (centre: number, change: ApiChange) => void, component?: string): void;
  /** `listener` is called after `writable` or `attached` may have changed for some centre. */
  onAvailability(listener: () => void): void;
  /** To be called after the network, an etcd member or an etcd leader changed. */
  availabilityMayHaveChanged(): void;
}

/** A part of the controller manager. Runs while its instance leads. */
export interface Controller {
  readonly name: string;
  /** A new leader in `centre`: memory is fresh, everything is looked at again. */
  start(centre: number): void;
  stop(): void;
  /** A change seen by the watchers of the leading centre. */
  onChange(change: ApiChange): void;
}

interface Purpose {
  readonly draws: CounterBasedStream;
  moment: Micros;
  nth: number;
  /** Of the variate that was drawn from last. */
  delays: DelayTable | undefined;
}

/**
 * Costs of single steps. A draw is addressed by purpose, moment and number within that moment, so that one policy's
 * extra step shifts nobody else's draws.
 */
export class Noise {
  readonly #streams: RandomStreams;
  readonly #now: () => Micros;
  readonly #purposes = new Map<string, Purpose>();

  constructor(streams: RandomStreams, now: () => Micros) {
    this.#streams = streams;
    this.#now = now;
  }

  /** A draw of `variate` in whole µs, at least 0. */
  us(purpose: string, variate: Variate): Micros {
    if (variate.kind === "constant") return Math.max(0, Math.round(variate.value));
    const own = this.#of(purpose);
    if (own.delays?.variate !== variate) own.delays = DelayTable.of(variate);
    return own.delays.us(this.#bits(own));
  }

  /** Uniform in [0, 1). */
  uniform(purpose: string): number {
    return uniformOf(this.#bits(this.#of(purpose)));
  }

  #of(purpose: string): Purpose {
    let own = this.#purposes.get(purpose);
    if (own === undefined) {
      own = { draws: this.#streams.counted(`noise/${purpose}`), moment: -1, nth: 0, delays: undefined };
      this.#purposes.set(purpose, own);
    }
    return own;
  }

  #bits(own: Purpose): number {
    const now = this.#now();
    if (now !== own.moment) {
      own.moment = now;
      own.nth = 0;
    }
    return own.draws.bits(now, own.nth++);
  }
}

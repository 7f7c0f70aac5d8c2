/** Determines which pods the calls and DNS lookups of a pod go to, as the endpoints and the network are now. */

import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import type { Call, Discovery } from "../discovery/discovery.ts";
import type { Hop } from "../network/hops.ts";
import type { Transport } from "../network/rules/transport.ts";
import type { PodRecord } from "../store/records.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import { fractionAt, internalClient, isSilent, KEEP_ALIVE, NO_RETRY } from "../traffic/request-path.ts";

/**
 * Where the requests to a Service end up. The fractions of `pods`, `refused` and `silent` sum to 1, or to 0 if the
 * requests leave the cluster and succeed at once.
 */
export interface Destinations {
  readonly service: number;
  readonly pods: readonly {
    readonly pod: PodRecord;
    readonly fraction: number;
    readonly hop: Hop;
    readonly commit: Commit | undefined;
  }[];
  readonly refused: number;
  /** The fraction that gets no response at all, because its pod cannot be reached. */
  readonly silent: number;
}

/** The attempts of a call that use new connections, or those that use keep-alive connections. */
export interface Connections {
  readonly fraction: number;
  /** The fraction of the attempts that send a query to CoreDNS first, and where the queries end up. */
  readonly lookup: { readonly fraction: number; readonly server: Destinations } | undefined;
  readonly callee: Destinations;
}

export interface CallRoute {
  readonly call: Call;
  /** Whether the call, or a request that it is part of, has a timeout. */
  readonly isTimed: boolean;
  readonly connections: readonly Connections[];
}

/** Stands for all pods whose calls take the same routes, which are usually those of a workload in a centre. */
export interface Caller {
  readonly pod: PodRecord;
  readonly centre: number;
  /** In the order in which the calls are made. */
  readonly routes: readonly CallRoute[];
}

export class CallRoutes {
  readonly #core: ClusterCore;
  readonly #outcomes: RequestOutcomes;
  readonly #discovery: Discovery;
  readonly #timed = new Set<Call>();
  readonly #byGroup = new Map<string, Caller>();
  readonly #byPod = new Map<PodRecord, Caller | undefined>();

  /** `timedServices` are the Services whose users have a timeout. */
  constructor(
    core: ClusterCore,
    outcomes: RequestOutcomes,
    discovery: Discovery,
    timedServices: readonly number[],
  ) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.#discovery = discovery;
    for (const call of discovery.calls) if (call.timeoutUs !== undefined) this.#timed.add(call);
    for (const service of timedServices) for (const call of discovery.callsOf(service)) this.#timed.add(call);
    for (const { callee } of this.#timed) for (const call of discovery.callsOf(callee)) this.#timed.add(call);
  }

  /** Must be called when endpoints, pods or the network have changed. */
  invalidate(): void {
    this.#byGroup.clear();
    this.#byPod.clear();
  }

  /** Returns undefined if the pod makes no calls. */
  callerOf(pod: PodRecord): Caller | undefined {
    if (this.#byPod.has(pod)) return this.#byPod.get(pod);
    const calls = this.#discovery.callsFrom(pod.workload);
    const centre = this.#centreOf(pod);
    const group = this.#discovery.callerGroupOf(pod, centre);
    let caller = this.#byGroup.get(group);
    if (caller === undefined && calls.length > 0) {
      caller = { pod, centre, routes: calls.map((call) => this.#routeOf(call, pod, centre)) };
      this.#byGroup.set(group, caller);
    }
    this.#byPod.set(pod, caller);
    return caller;
  }

  #routeOf(call: Call, pod: PodRecord, centre: number): CallRoute {
    const { callee: service, keepAlive } = call;
    const isTimed = this.#timed.has(call);
    const connections: Connections[] = [];
    const add = (fraction: number, callee: Destinations, lookup?: Connections["lookup"]): void => {
      if (fraction > 0) connections.push({ fraction, lookup, callee });
    };
    if (this.#discovery.isMissing(call, pod)) {
      add(1, nowhere(service));
      return { call, isTimed, connections };
    }
    const fresh = 1 - (keepAlive?.fraction ?? 0);
    const callee = this.#destinations(service, pod, "newConnection", isTimed);
    const server = call.by === "dns" ? this.#discovery.queriedServer : undefined;
    if (server === undefined) {
      const resolved = call.by === "dns" ? this.#discovery.resolutionRate(call, centre) : 1;
      add(fresh * resolved, callee);
      add(fresh * (1 - resolved), nowhere(service));
    } else {
      const queries = this.#destinations(server.service, pod, "datagram", isTimed);
      add(fresh, callee, { fraction: server.lookups, server: queries });
    }
    if (keepAlive !== undefined) {
      const failing = (reads = 0): number =>
        this.#outcomes.hung.fractionOf(service, centre, call.from, reads);
      // A former primary refuses writes at once, whereas a hung connection keeps even reads waiting.
      const refused = failing(call.reads) - failing(1);
      const hung = refused < 1 ? failing(1) / (1 - refused) : 0;
      add((1 - fresh) * refused, nowhere(service));
      add(
        (1 - fresh) * (1 - refused),
        this.#destinations(service, pod, "keepAlive", isTimed, hung, call.timeoutUs),
      );
    }
    return { call, isTimed, connections };
  }

  /** `hung` is the fraction of the requests that goes into connections whose pod has vanished. */
  #destinations(
    service: number,
    from: PodRecord,
    transport: Transport,
    isTimed: boolean,
    hung = 0,
    closesAfterUs?: number,
  ): Destinations {
    const { hops } = this.#core.network;
    const centre = this.#centreOf(from);
    const client = internalClient(
      from.workload,
      from.node,
      transport === "keepAlive" ? KEEP_ALIVE : NO_RETRY,
    );
    const path = this.#outcomes.walk(service, centre, client);
    if (path === "outside") return { service, pods: [], refused: 0, silent: 0 };
    if (path === "missing") return nowhere(service);
    const pods: Destinations["pods"][number][] = [];
    let [refused, silent] = [0, hung];
    for (const branch of path) {
      if (branch.targets.endpoints.length === 0) refused += branch.fraction * (1 - hung);
      for (const endpoint of branch.targets.endpoints) {
        const { pod, fate, commit } = endpoint;
        const fraction = fractionAt(endpoint, branch) * (1 - hung);
        if (fate === "served")
          pods.push({
            pod,
            fraction,
            commit,
            hop:
              closesAfterUs === undefined
                ? hops.between(centre, endpoint.centre, transport, isTimed)
                : hops.pooled(centre, endpoint.centre, closesAfterUs),
          });
        else if (isSilent(fate)) silent += fraction;
        else refused += fraction;
      }
    }
    return { service, pods, refused, silent };
  }

  #centreOf({ node }: PodRecord): number {
    return this.#core.model.topology.nodes[node]?.centre ?? -1;
  }
}

function nowhere(service: number): Destinations {
  return { service, pods: [], refused: 1, silent: 0 };
}

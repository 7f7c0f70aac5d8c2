/**
 * The path of a request from its client through an API server to etcd, and back.
 *
 * A request waits for its client's rate limiter and travels to the API server that its centre uses. The
 * server handles it and proposes it at its etcd member. The write is applied when Raft commits it, and the
 * response is sent once that member has applied it. A client that gets no response within its timeout gives
 * up, but the write may still take effect.
 */
import { present } from "../../base/assert.ts";
import { MILLISECOND, SECOND } from "../../base/units/time.ts";
import { SlotTable } from "../../engine/slots.ts";
import type { ClusterCore, RequestOutcome } from "../core.ts";
import type { ApiWrite } from "../store/writes.ts";
import type { Request } from "./api-requests.ts";
import type { Server } from "./api-server.ts";
import type { AppliedLog } from "./applied-log.ts";
import type { CentreWatches } from "./centre-watches.ts";
import { resourceOf } from "./etcd-clients.ts";
import { CACHED_READ_COST_RATIO, MAX_RETRIES, RETRY_AFTER_US } from "./in-flight.ts";

/** The interval at which client timeouts are checked, and therefore their precision. */
const SWEEP_US = SECOND;
/**
 * The time until a client without a reachable server gets an error (connection refused, or no route to host).
 */
const REFUSED_US = 5 * MILLISECOND;

export class RoundTrips {
  readonly #core: ClusterCore;
  readonly #servers: readonly Server[];
  readonly #watches: CentreWatches;
  readonly #log: AppliedLog;
  readonly #ideal: boolean;
  /**
   * Holds the requests that scheduled events refer to. An event can carry only numbers, so it carries the
   * request's slot in this table.
   */
  readonly #requests = new SlotTable<Request>();
  /**
   * The requests that an API server has accepted, in order of acceptance. Requests that have completed or
   * timed out are removed by the next timeout check (`#sweep`).
   */
  #inFlight: Request[] = [];
  #sweeping = false;

  constructor(core: ClusterCore, servers: readonly Server[], watches: CentreWatches, log: AppliedLog) {
    this.#core = core;
    this.#servers = servers;
    this.#watches = watches;
    this.#log = log;
    this.#ideal = core.model.controlPlane.mode === "ideal";
  }

  readonly handlers = {
    "api-send": (_: number, slot: number) => this.#send(this.#requests.take(slot)),
    "api-propose": (_: number, slot: number) => this.#propose(this.#requests.take(slot)),
    "api-result": (_: number, slot: number) => this.#result(this.#requests.take(slot)),
    "api-sweep": () => this.#sweep(),
  };

  /** Sends the request as soon as its client's rate limiter allows. */
  enqueue(request: Request): void {
    const { sim } = this.#core;
    const at = request.client.bucket.reserve(sim.now);
    sim.schedule(at, sim.kinds["api-send"], 0, this.#requests.put(request));
  }

  #send(request: Request): void {
    const { sim, store, network, noise, model } = this.#core;
    if (request.epoch !== request.client.epoch) return;
    if (request.client.inbox.paused) {
      request.client.inbox.runOrQueue(() => this.#send(request));
      return;
    }
    if (this.#ideal) {
      const outcome = store.apply(request.operation, sim.now);
      request.settled = true;
      request.done?.(outcome);
      this.#watches.deliverAll();
      return;
    }
    request.centre = request.client.currentCentre();
    request.deadlineUs = sim.now + model.controlPlane.apiServers.clientTimeoutUs;
    request.server = request.centre < 0 ? -1 : this.#watches.server(request.centre);
    if (request.server < 0) {
      sim.after(REFUSED_US, sim.kinds["api-result"], 0, this.#requests.put(request));
      return;
    }
    const server = this.#serverOf(request);
    if (!this.#admits(request, server)) {
      this.#reject(request, server);
      return;
    }
    request.accepted = true;
    this.#inFlight.push(request);
    if (isWrite(request)) server.writers.begin(request.client);
    this.#startSweep();
    if (this.#isLost(request)) return;
    const latencyUs = network.latencyUs(request.centre, server.centre);
    const writeUs = noise.us("api-request", model.controlPlane.apiServers.requestUs);
    const unloadedUs = isCachedRead(request.operation)
      ? Math.round(writeUs * CACHED_READ_COST_RATIO)
      : writeUs;
    const handlingUs = Math.round(unloadedUs * this.#slowdown(server));
    sim.after(latencyUs + handlingUs, sim.kinds["api-propose"], 0, this.#requests.put(request));
  }

  /** A request that the network holds up for too long ends with the client's timeout. */
  #isLost({ centre, deadlineUs }: Request): boolean {
    const { api, sim, streams } = this.#core;
    const rate = api.timeoutRate(centre, deadlineUs - sim.now);
    return rate > 0 && streams.counted("api/lost").uniform(sim.now, this.#inFlight.length) < rate;
  }

  #admits(request: Request, { lists, writers }: Server): boolean {
    if (isWrite(request)) return writers.admits(request.client);
    return !isCachedRead(request.operation) || !lists.isFull(this.#core.sim.now);
  }

  /** Rejects the request with HTTP 429. The client retries up to {@link MAX_RETRIES} times. */
  #reject(request: Request, server: Server): void {
    const { sim } = this.#core;
    server.rejections.add(1);
    request.rejections++;
    const kind = request.rejections > MAX_RETRIES ? "api-result" : "api-send";
    sim.after(RETRY_AFTER_US, sim.kinds[kind], 0, this.#requests.put(request));
  }

  /**
   * Adds one to the API server's count of active requests, and returns the factor by which the handling time
   * grows. The factor is above 1 if the server has more requests than it can process in parallel.
   */
  #slowdown(server: Server): number {
    server.activeRequests++;
    const { parallelRequests } = this.#core.model.controlPlane.apiServers;
    return parallelRequests === undefined ? 1 : Math.max(1, server.activeRequests / parallelRequests);
  }

  #propose(request: Request): void {
    const server = this.#serverOf(request);
    server.activeRequests--;
    if (!server.up) return; // The request ends with the client's timeout.
    if (this.#waitsForWebhooks(request, server)) return;
    if (request.outcome === undefined) this.#forwardToEtcd(request, server);
    else this.#respond(request, server);
  }

  /**
   * Calls the admission webhooks for a write. Returns true if the request has to wait for an unresponsive
   * webhook to time out.
   */
  #waitsForWebhooks(request: Request, server: Server): boolean {
    const { webhooks, sim } = this.#core;
    const { operation, webhooksCalled } = request;
    if (webhooks === undefined || webhooksCalled === true) return false;
    request.webhooksCalled = true;
    const { isRefused, afterUs } = webhooks.admit(operation, server.centre);
    if (isRefused) {
      // A failed call is an internal error (HTTP 500), which the clients of the other writes retry.
      request.outcome = operation.type === "createPod" ? "forbidden" : "unavailable";
      request.isRejectedByWebhook = true;
    }
    if (afterUs === 0) return false;
    server.activeRequests++;
    sim.after(afterUs, sim.kinds["api-propose"], 0, this.#requests.put(request));
    return true;
  }

  #forwardToEtcd(request: Request, server: Server): void {
    if (request.settled) return;
    const { operation } = request;
    const isConnected =
      server.member >= 0 && server.etcd.isConnected(resourceOf(operation), this.#core.sim.now);
    if (server.paused || !(isConnected || isCachedRead(operation))) {
      server.waiting.push(request);
      return;
    }
    const { etcd } = this.#core;
    // A response without an outcome is an error, after which the client retries.
    if (etcd.isFull && needsPut(operation)) this.#respond(request, server);
    else if (operation.type === "noop") this.#handleNoop(request, server);
    else etcd.propose(server.member, this.#log.register(request));
  }

  /**
   * Handles a request that changes no modelled object, such as a read or the creation of a Kubernetes Event.
   * The request needs an etcd leader with a quorum, but no log entry is simulated for it. A read from the
   * watch cache does not need etcd at all.
   */
  #handleNoop(request: Request, server: Server): void {
    const { sim, store, etcd } = this.#core;
    if (!isCachedRead(request.operation)) {
      if (!etcd.writableAt(server.member)) return;
      if (etcd.isDefragmenting(server.member)) {
        server.waiting.push(request);
        return;
      }
    }
    request.outcome = store.apply(request.operation, sim.now);
    this.#respond(request, server);
  }

  /**
   * Called when an etcd member has applied an entry. Responds to the entry's request and advances the watch
   * caches of the servers that use this member.
   */
  applied(member: number, index: number, data: number): void {
    const request = this.#log.apply(member, index, data);
    const revision = this.#log.revisionOf(member);
    for (const server of this.#servers) {
      if (server.member !== member || !server.up) continue;
      if (request !== undefined && request.server === server.id && !request.settled) {
        this.#log.markResponded(index);
        this.#respond(request, server);
      }
      this.#watches.advance(server, revision);
    }
  }

  /**
   * Sends the response, or holds it while the server is paused. A client that is partitioned away receives
   * nothing.
   */
  #respond(request: Request, server: Server): void {
    if (server.paused) {
      server.pendingResponses.push(request);
      return;
    }
    const { sim, network } = this.#core;
    if (request.settled || !network.connected(server.centre, request.centre)) return;
    const latencyUs = network.latencyUs(server.centre, request.centre);
    sim.after(latencyUs, sim.kinds["api-result"], 0, this.#requests.put(request));
  }

  #result(request: Request): void {
    if (request.settled) return;
    this.#settle(request);
    this.#notifyClient(request, request.outcome ?? "unavailable");
  }

  #settle(request: Request): void {
    request.settled = true;
    if (request.accepted && isWrite(request)) this.#serverOf(request).writers.end(request.client);
  }

  #notifyClient(request: Request, outcome: RequestOutcome): void {
    const { client, epoch, done } = request;
    if (epoch !== client.epoch) return;
    if (client.inbox.paused) client.inbox.runOrQueue(() => this.#notifyClient(request, outcome));
    else done?.(outcome, request.isRejectedByWebhook);
  }

  #startSweep(): void {
    if (this.#sweeping) return;
    this.#sweeping = true;
    this.#core.sim.after(SWEEP_US, this.#core.sim.kinds["api-sweep"], 0);
  }

  /** Fails the requests whose client timeout has expired. */
  #sweep(): void {
    this.#sweeping = false;
    const timedOut = this.#inFlight.filter(
      ({ settled, deadlineUs }) => !settled && deadlineUs <= this.#core.sim.now,
    );
    for (const request of timedOut) this.#settle(request);
    for (const request of timedOut) this.#notifyClient(request, "timeout");
    this.#inFlight = this.#inFlight.filter(({ settled }) => !settled);
    if (this.#inFlight.length > 0) this.#startSweep();
  }

  /**
   * Processes the queued requests and responses after the server has resumed or one of its etcd connections
   * has recovered.
   */
  resume(server: Server): void {
    if (server.paused) return;
    const { pendingResponses, waiting } = server;
    server.pendingResponses = [];
    server.waiting = [];
    for (const request of pendingResponses) this.#respond(request, server);
    for (const request of waiting) this.#forwardToEtcd(request, server);
    this.#watches.advance(server, this.#log.revisionOf(server.member));
  }

  /**
   * Fails the in-flight requests of a killed server. The kernel resets its connections, so clients notice
   * immediately, unless the machine has lost power.
   */
  resetConnections(server: Server): void {
    const { sim, network } = this.#core;
    if (!network.isCentrePowered(server.centre)) return;
    for (const request of this.#inFlight) {
      if (
        request.settled ||
        request.server !== server.id ||
        !network.connected(server.centre, request.centre)
      )
        continue;
      sim.after(REFUSED_US, sim.kinds["api-result"], 0, this.#requests.put(request));
    }
  }

  #serverOf({ server }: Request): Server {
    return present(this.#servers[server], "a request is sent to an API server");
  }
}

function isWrite({ operation }: Request): boolean {
  return operation.type !== "noop";
}

/**
 * Deleting a pod begins with an update of its deletion timestamp or grace period, even with --force
 * (k8s.io/apiserver/pkg/registry/rest/delete.go). The other requests that need etcd are writes, or reads that precede one.
 */
function needsPut(operation: ApiWrite): boolean {
  return operation.type !== "deleteNode" && !isCachedRead(operation);
}

function isCachedRead(operation: ApiWrite): boolean {
  return operation.type === "noop" && operation.cached === true;
}

/**
 * A request's way from its client through an API server into etcd, and back.
 *
 * It waits for its client's token, travels to the API server that its centre uses, is handled, proposed at that server's
 * etcd member, applied when Raft commits it, and answered once that member has applied it. A client that hears nothing for
 * its time limit gives up; what it asked for may still happen.
 */
import { present } from "../../base/assert.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";
import { SlotTable } from "../../engine/slots.js";
import type { ClusterCore, RequestOutcome } from "../core.js";
import type { ApiWrite } from "../store/writes.js";
import type { Request } from "./api-requests.js";
import type { Server } from "./api-server.js";
import type { AppliedLog } from "./applied-log.js";
import type { CentreWatches } from "./centre-watches.js";
import { resourceOf } from "./etcd-clients.js";
import { CACHED_READ_SHARE, REFUSALS_MAX, RETRY_AFTER_US } from "./in-flight.js";

/** How often clients' time limits are looked at; a limit is kept to this much. */
const SWEEP_US = SECOND;
/** A client with no server to talk to hears so soon (connection refused, no route). */
const REFUSED_US = 5 * MILLISECOND;

export class RoundTrips {
  readonly #core: ClusterCore;
  readonly #servers: readonly Server[];
  readonly #centres: CentreWatches;
  readonly #log: AppliedLog;
  readonly #ideal: boolean;
  /** Those that an event will go on with. */
  readonly #requests = new SlotTable<Request>();
  /** Those that a server has taken, in that order; settled ones go with the next sweep. */
  #inFlight: Request[] = [];
  #sweeping = false;

  constructor(core: ClusterCore, servers: readonly Server[], centres: CentreWatches, log: AppliedLog) {
    this.#core = core;
    this.#servers = servers;
    this.#centres = centres;
    this.#log = log;
    this.#ideal = core.model.controlPlane.mode === "ideal";
  }

  readonly handlers = {
    "api-send": (_: number, slot: number) => this.#send(this.#requests.take(slot)),
    "api-propose": (_: number, slot: number) => this.#propose(this.#requests.take(slot)),
    "api-result": (_: number, slot: number) => this.#result(this.#requests.take(slot)),
    "api-sweep": () => this.#sweep(),
  };

  /** The client sends it as soon as it has a token. */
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
      this.#centres.deliverAll();
      return;
    }
    request.centre = request.client.where();
    request.deadlineUs = sim.now + model.controlPlane.apiServers.clientTimeoutUs;
    request.server = request.centre < 0 ? -1 : this.#centres.server(request.centre);
    if (request.server < 0) {
      sim.after(REFUSED_US, sim.kinds["api-result"], 0, this.#requests.put(request));
      return;
    }
    const server = this.#serverOf(request);
    if (!this.#hasRoomFor(request, server)) {
      this.#refuse(request, server);
      return;
    }
    request.taken = true;
    this.#inFlight.push(request);
    if (isWrite(request)) server.writers.begin(request.client);
    this.#startSweep();
    const travel = network.latencyUs(request.centre, server.centre);
    const whole = noise.us("api-request", model.controlPlane.apiServers.requestUs);
    const alone = isCachedRead(request.operation) ? Math.round(whole * CACHED_READ_SHARE) : whole;
    const handling = Math.round(alone * this.#slowdown(server));
    sim.after(travel + handling, sim.kinds["api-propose"], 0, this.#requests.put(request));
  }

  #hasRoomFor(request: Request, { lists, writers }: Server): boolean {
    if (isWrite(request)) return writers.hasRoomFor(request.client);
    return !isCachedRead(request.operation) || !lists.isFull(this.#core.sim.now);
  }

  /** 429: its client tries it again, so often and no more. */
  #refuse(request: Request, server: Server): void {
    const { sim } = this.#core;
    server.refusals.add(1);
    request.refusals++;
    const kind = request.refusals > REFUSALS_MAX ? "api-result" : "api-send";
    sim.after(RETRY_AFTER_US, sim.kinds[kind], 0, this.#requests.put(request));
  }

  /** A server with more requests in hand than it can work on side by side is slower for each; counts this one in. */
  #slowdown(server: Server): number {
    server.inHand++;
    const { parallelRequests } = this.#core.model.controlPlane.apiServers;
    return parallelRequests === undefined ? 1 : Math.max(1, server.inHand / parallelRequests);
  }

  #propose(request: Request): void {
    const server = this.#serverOf(request);
    server.inHand--;
    if (!server.up) return; // the client's time limit ends it
    if (this.#waitsForWebhooks(request, server)) return;
    if (request.outcome === undefined) this.#handOn(request, server);
    else this.#answer(request, server);
  }

  /** A new pod has to pass its admission webhooks: true while those that are silent are waited for. */
  #waitsForWebhooks(request: Request, server: Server): boolean {
    const { webhooks, sim } = this.#core;
    const { operation, asked } = request;
    if (webhooks === undefined || operation.type !== "createPod" || asked === true) return false;
    request.asked = true;
    const { isRefused, afterUs } = webhooks.ask(operation.pod, server.centre);
    if (isRefused) request.outcome = "forbidden";
    if (afterUs === 0) return false;
    server.inHand++;
    sim.after(afterUs, sim.kinds["api-propose"], 0, this.#requests.put(request));
    return true;
  }

  #handOn(request: Request, server: Server): void {
    if (request.settled) return;
    const { operation } = request;
    const works = server.member >= 0 && server.etcd.works(resourceOf(operation), this.#core.sim.now);
    if (server.paused || !(works || isCachedRead(operation))) {
      server.waiting.push(request);
      return;
    }
    if (operation.type === "noop") {
      this.#answerNoop(request, server);
      return;
    }
    this.#core.etcd.propose(server.member, this.#log.register(request));
  }

  /**
   * A read or an Event: it needs a leader with a quorum, but its entry would change nothing, so none is made. What the
   * watch cache answers needs no etcd at all.
   */
  #answerNoop(request: Request, server: Server): void {
    const { sim, store, etcd } = this.#core;
    if (!isCachedRead(request.operation) && !etcd.writableAt(server.member)) return;
    request.outcome = store.apply(request.operation, sim.now);
    this.#answer(request, server);
  }

  /** A member of etcd has applied an entry: the watch caches of its servers follow, and whoever asked for it has an answer. */
  applied(member: number, index: number, data: number): void {
    const request = this.#log.apply(member, index, data);
    const revision = this.#log.revisionOf(member);
    for (const server of this.#servers) {
      if (server.member !== member || !server.up) continue;
      if (request !== undefined && request.server === server.id && !request.settled) {
        this.#log.answered(index);
        this.#answer(request, server);
      }
      this.#centres.advance(server, revision);
    }
  }

  /** The outcome leaves the server once that goes on; a client that is cut off hears nothing. */
  #answer(request: Request, server: Server): void {
    if (server.paused) {
      server.answers.push(request);
      return;
    }
    const { sim, network } = this.#core;
    if (request.settled || !network.connected(server.centre, request.centre)) return;
    const travel = network.latencyUs(server.centre, request.centre);
    sim.after(travel, sim.kinds["api-result"], 0, this.#requests.put(request));
  }

  #result(request: Request): void {
    if (request.settled) return;
    this.#settle(request);
    this.#tellClient(request, request.outcome ?? "unavailable");
  }

  #settle(request: Request): void {
    request.settled = true;
    if (request.taken && isWrite(request)) this.#serverOf(request).writers.end(request.client);
  }

  #tellClient(request: Request, outcome: RequestOutcome): void {
    const { client, epoch, done } = request;
    if (epoch !== client.epoch) return;
    if (client.inbox.paused) client.inbox.runOrQueue(() => this.#tellClient(request, outcome));
    else done?.(outcome);
  }

  #startSweep(): void {
    if (this.#sweeping) return;
    this.#sweeping = true;
    this.#core.sim.after(SWEEP_US, this.#core.sim.kinds["api-sweep"], 0);
  }

  /** Whose time limit is over gives up. */
  #sweep(): void {
    this.#sweeping = false;
    const late = this.#inFlight.filter(
      ({ settled, deadlineUs }) => !settled && deadlineUs <= this.#core.sim.now,
    );
    for (const request of late) this.#settle(request);
    for (const request of late) this.#tellClient(request, "timeout");
    this.#inFlight = this.#inFlight.filter(({ settled }) => !settled);
    if (this.#inFlight.length > 0) this.#startSweep();
  }

  /** The server's process, or one of its connections to etcd, goes on, and with it what it held back. */
  goOn(server: Server): void {
    if (server.paused) return;
    const { answers, waiting } = server;
    server.answers = [];
    server.waiting = [];
    for (const request of answers) this.#answer(request, server);
    for (const request of waiting) this.#handOn(request, server);
    this.#centres.advance(server, this.#log.revisionOf(server.member));
  }

  /** A killed process' kernel says goodbye for it, so clients know at once; without power nobody does. */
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

function isCachedRead(operation: ApiWrite): boolean {
  return operation.type === "noop" && operation.cached === true;
}

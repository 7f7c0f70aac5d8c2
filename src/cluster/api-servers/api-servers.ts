/**
 * The API servers as the rest of the cluster knows them: who is served by which, what failures do to their processes, and what
 * becomes of them when etcd goes on from an earlier state.
 */
import { present } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { Api, ApiClient, ClusterCore } from "../core.js";
import { StoreHistory } from "../store/history.js";
import type { ApiChange } from "../store/writes.js";
import { Client } from "./api-requests.js";
import { Server } from "./api-server.js";
import { AppliedLog } from "./applied-log.js";
import { CentreWatches } from "./centre-watches.js";
import { EtcdEndpoints } from "./etcd-endpoints.js";
import { RoundTrips } from "./round-trips.js";

/** HTTP/2 clients ping a connection that was idle for 30 s, and give it up 15 s later. */
const GIVEN_UP_US = 45 * SECOND;

export class ApiServers implements Api {
  readonly #core: ClusterCore;
  readonly #ideal: boolean;
  readonly #servers: readonly Server[];
  readonly #endpoints: EtcdEndpoints;
  readonly #centres: CentreWatches;
  readonly #log: AppliedLog;
  readonly #trips: RoundTrips;
  readonly #availabilityListeners: (() => void)[] = [];
  /** undefined: nobody will want an earlier state back. */
  readonly #history: StoreHistory | undefined;
  /** etcd begins again with an earlier state. */
  #goBack: (() => void) | undefined;

  constructor(core: ClusterCore) {
    const { model } = core;
    this.#core = core;
    this.#ideal = model.controlPlane.mode === "ideal";
    this.#history = StoreHistory.isNeeded(model) ? new StoreHistory(model) : undefined;
    this.#servers = model.controlPlane.apiServers.instances.map((_, id) => new Server(core, id));
    this.#endpoints = new EtcdEndpoints(core);
    this.#centres = new CentreWatches(core, this.#servers, () => this.#tellAvailability());
    this.#log = new AppliedLog(core, this.#history);
    this.#trips = new RoundTrips(core, this.#servers, this.#centres, this.#log);
  }

  /** Before the run: members and attachments as they stand. */
  start(): void {
    if (this.#ideal) return;
    this.#core.etcd.onApplied((member, index, data) => {
      this.#goBack?.();
      this.#trips.applied(member, index, data);
    });
    for (const server of this.#servers) server.member = this.#endpoints.memberFor(server);
    this.#centres.start();
  }

  get handlers() {
    return { ...this.#processHandlers, ...this.#trips.handlers, ...this.#centres.handlers };
  }

  readonly #processHandlers = {
    "api-started": (instance: number, generation: number) => this.#started(instance, generation),
    "api-given-up": (instance: number, pause: number) => this.#givenUp(instance, pause),
    "api-room": (instance: number) => this.#server(instance).refusals.lookForRoom(),
    "api-dial": (instance: number) => {
      const server = this.#server(instance);
      if (!server.up) return;
      this.#trips.goOn(server);
      this.#tellAvailability();
    },
  };

  client(name: string, where: () => number, qps: number, burst: number): ApiClient {
    return new Client(name, where, this.#ideal ? 0 : qps, burst, this.#core, (request) =>
      this.#trips.enqueue(request),
    );
  }

  writable(centre: number): boolean {
    if (this.#ideal) return true;
    const server = this.#servers[this.#centres.server(centre)];
    return (
      server !== undefined &&
      !server.paused &&
      server.member >= 0 &&
      server.etcd.works("leases", this.#core.sim.now) &&
      this.#core.etcd.writableAt(server.member)
    );
  }

  keepsWrites(centre: number): boolean {
    const server = this.#servers[this.#centres.server(centre)];
    if (server === undefined) return false;
    return server.paused || (server.member >= 0 && this.#core.etcd.memberPaused(server.member));
  }

  attached(centre: number): number {
    return this.#ideal ? 0 : this.#centres.server(centre);
  }

  acceptsConnections(centre: number): boolean {
    return this.#ideal || this.#centres.takesNew(centre);
  }

  unheardPods(component: string, centre: number): ReadonlySet<number> {
    return this.#centres.unheardPods(component, centre);
  }

  clientStarted(component: string, centre: number): void {
    if (!this.#ideal) this.#centres.clientStarted(component, centre);
  }

  onDispatch(listener: (centre: number, change: ApiChange) => void, component = ""): void {
    this.#centres.onDispatch(listener, component);
  }

  onAvailability(listener: () => void): void {
    this.#availabilityListeners.push(listener);
  }

  availabilityMayHaveChanged(): void {
    if (this.#ideal) return;
    for (const server of this.#servers) {
      const before = server.member;
      server.member = this.#endpoints.memberFor(server);
      if (server.member !== before) this.#centres.advance(server, this.#log.revisionOf(server.member));
      if (server.up && this.#endpoints.look(server, before)) this.#trips.goOn(server);
    }
    this.#centres.checkAll();
    this.#tellAvailability();
  }

  #tellAvailability(): void {
    for (const listener of this.#availabilityListeners) listener();
  }

  /** A failure killed the process. */
  crash(instance: number): void {
    const server = this.#server(instance);
    // A start under way is stale too.
    server.generation++;
    if (!server.up) return;
    server.killed();
    this.#trips.resetConnections(server);
    this.#core.observer.process(server.name, "exit");
    this.availabilityMayHaveChanged();
  }

  /** Power or process is back: it serves after its start-up time. */
  restart(instance: number): void {
    const server = this.#server(instance);
    if (server.up) return;
    const { sim, noise, model } = this.#core;
    const delay = noise.us("api-start", model.controlPlane.apiServers.startUs);
    sim.after(delay, sim.kinds["api-started"], instance, ++server.generation);
  }

  #started(instance: number, generation: number): void {
    const server = this.#server(instance);
    if (server.generation !== generation) return;
    server.started(this.#core.sim.now);
    this.#core.observer.process(server.name, "start");
    this.availabilityMayHaveChanged();
  }

  /** A signal stops the process where it stands (SIGSTOP). */
  pause(instance: number): void {
    const server = this.#server(instance);
    if (!server.up || server.paused) return;
    const { sim } = this.#core;
    server.paused = true;
    sim.after(GIVEN_UP_US, sim.kinds["api-given-up"], instance, ++server.pauses);
    this.availabilityMayHaveChanged();
  }

  #givenUp(instance: number, pause: number): void {
    const server = this.#server(instance);
    if (!server.paused || server.pauses !== pause) return;
    server.givenUp = true;
    this.availabilityMayHaveChanged();
  }

  /** It goes on, with all that has come meanwhile. */
  resume(instance: number): void {
    const server = this.#server(instance);
    if (!server.paused) return;
    server.woken();
    this.#trips.goOn(server);
    this.availabilityMayHaveChanged();
  }

  /** Its serving certificate has expired: who has a connection keeps it, and nobody makes a new one. */
  expire(instance: number): void {
    this.#server(instance).expired++;
  }

  /** Undoes one {@link expire}. */
  renew(instance: number): void {
    this.#server(instance).expired--;
  }

  /** Writes that had an effect so far, where somebody may want their state back. */
  get written(): number {
    return this.#history?.length ?? 0;
  }

  /** How many of them stand in etcd's log after this entry. */
  writesAfter(index: number): number {
    return this.written - this.#log.writtenAfter(index);
  }

  /** When the first of the writes after so many was done; undefined: there is none. */
  writtenUs(after: number): Micros | undefined {
    return this.#history?.atUs(after);
  }

  /**
   * etcd's log ends with the entry `index` and goes on with others; with `isNew` it is another log, which begins with a snapshot up to
   * there. The objects are those of after so many writes, as soon as somebody leads. Where any were lost, the servers are started again,
   * and everybody lists everything.
   */
  continueFrom(index: number, written: number, isNew: boolean): void {
    if (!isNew && written === this.written) {
      this.#log.endAt(index);
      return;
    }
    this.#goBack = () => {
      this.#goBack = undefined;
      this.#restoreObjects(written);
      this.#log.goOnFrom(index, isNew);
    };
    this.#log.forgetProposed();
    for (const { id } of this.#servers.filter(({ up }) => up)) {
      this.crash(id);
      this.restart(id);
    }
  }

  #restoreObjects(written: number): void {
    const { sim, store, model, network, observer } = this.#core;
    const lit = new Set(model.topology.nodes.flatMap(({ id }) => (network.nodeLit(id) ? [id] : [])));
    const history = present(this.#history, "who goes back has a history");
    observer.goingBack(true);
    if (written < this.written) history.goBack(store, written, lit, sim.now);
    observer.goingBack(false);
  }

  #server(id: number): Server {
    return present(this.#servers[id], "the API server exists");
  }
}

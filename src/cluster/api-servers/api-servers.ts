/**
 * The API servers as the rest of the cluster sees them: which server each centre uses, how failures affect
 * their processes, and what happens when etcd is restored to an earlier state.
 */
import { present } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Api, ApiClient, ClusterCore } from "../core.ts";
import { StoreHistory } from "../store/history.ts";
import type { ApiChange } from "../store/writes.ts";
import { Client } from "./api-requests.ts";
import { Server } from "./api-server.ts";
import { AppliedLog } from "./applied-log.ts";
import { CentreWatches } from "./centre-watches.ts";
import { EtcdEndpoints } from "./etcd-endpoints.ts";
import { RoundTrips } from "./round-trips.ts";

/**
 * An HTTP/2 client pings a connection that has been idle for 30 s, and closes it if there is no reply within
 * 15 s.
 */
const HTTP2_TIMEOUT_US = 45 * SECOND;

export class ApiServers implements Api {
  readonly #core: ClusterCore;
  readonly #ideal: boolean;
  readonly #servers: readonly Server[];
  readonly #endpoints: EtcdEndpoints;
  readonly #watches: CentreWatches;
  readonly #log: AppliedLog;
  readonly #roundTrips: RoundTrips;
  readonly #availabilityListeners: (() => void)[] = [];
  /**
   * The history of API writes, which is needed to roll the store back. It is undefined if the scenario never
   * restores etcd to an earlier state.
   */
  readonly #history: StoreHistory | undefined;
  /**
   * The function that rolls the object store back after an etcd restore. It is set by the restore, and is
   * called when etcd applies its next log entry.
   */
  #pendingRollback: (() => void) | undefined;
  #restoredUs: Micros = -Infinity;

  constructor(core: ClusterCore) {
    const { model } = core;
    this.#core = core;
    this.#ideal = model.controlPlane.mode === "ideal";
    this.#history = StoreHistory.isNeeded(model) ? new StoreHistory(model) : undefined;
    this.#servers = model.controlPlane.apiServers.instances.map((_, id) => new Server(core, id));
    this.#endpoints = new EtcdEndpoints(core);
    this.#watches = new CentreWatches(core, this.#servers, () => this.#notifyAvailability());
    this.#log = new AppliedLog(core, this.#history);
    this.#roundTrips = new RoundTrips(core, this.#servers, this.#watches, this.#log);
  }

  takeOver(warm: ApiServers): boolean {
    if (warm.#history) this.#log.takeOverHistory(warm.#history);
    return true;
  }

  /**
   * Assigns the initial etcd member of each server and the initial server of each centre. Called before the
   * run.
   */
  start(): void {
    if (this.#ideal) return;
    this.#core.etcd.onApplied((member, index, data) => {
      this.#pendingRollback?.();
      this.#roundTrips.applied(member, index, data);
    });
    for (const server of this.#servers) server.member = this.#endpoints.memberFor(server);
    this.#watches.start();
  }

  get handlers() {
    return { ...this.#processHandlers, ...this.#roundTrips.handlers, ...this.#watches.handlers };
  }

  readonly #processHandlers = {
    "api-started": (instance: number, generation: number) => this.#started(instance, generation),
    "api-ping-timeout": (instance: number, pause: number) => this.#onPingTimeout(instance, pause),
    "api-overload-check": (instance: number) => this.#server(instance).rejections.checkOverload(),
    "api-dial": (instance: number) => {
      const server = this.#server(instance);
      if (!server.up) return;
      this.#roundTrips.resume(server);
      this.#notifyAvailability();
    },
  };

  client(name: string, currentCentre: () => number, qps: number, burst: number): ApiClient {
    return new Client(name, currentCentre, this.#ideal ? 0 : qps, burst, this.#core, (request) =>
      this.#roundTrips.enqueue(request),
    );
  }

  writable(centre: number): boolean {
    if (this.#ideal) return true;
    const { etcd, sim } = this.#core;
    const server = this.#servers[this.#watches.server(centre)];
    return (
      server !== undefined &&
      !server.paused &&
      server.member >= 0 &&
      server.etcd.isConnected("leases", sim.now) &&
      !etcd.isFull &&
      !etcd.isDefragmenting(server.member) &&
      etcd.writableAt(server.member)
    );
  }

  writeRoute(centre: number): ReturnType<Api["writeRoute"]> {
    const { etcd } = this.#core;
    const server = this.#ideal ? undefined : this.#servers[this.#watches.server(centre)];
    if (server === undefined || server.member < 0) return undefined;
    const voters = etcd.voters().map((one) => etcd.memberCentre(one));
    return { server: server.centre, member: etcd.memberCentre(server.member), voters };
  }

  hasFormerQuorum(centre: number): boolean {
    return this.#core.etcd.hasFormerQuorum(centre);
  }

  etcdRoute(centre: number): ReturnType<Api["etcdRoute"]> {
    if (this.#ideal) return { server: centre, member: centre, voters: [] };
    const { etcd, model } = this.#core;
    // The etcd of a managed control plane is not simulated, so it is as available as its API.
    if (model.controlPlane.etcd.members.length === 0)
      return this.writable(centre) ? this.writeRoute(centre) : undefined;
    const member = this.#endpoints.writableFrom(centre);
    if (member === undefined) return undefined;
    const voters = etcd.voters().map((one) => etcd.memberCentre(one));
    return { server: centre, member: etcd.memberCentre(member), voters };
  }

  etcdTimes(): ReturnType<Api["etcdTimes"]> {
    return { electedUs: this.#ideal ? -Infinity : this.#core.etcd.electedUs, restoredUs: this.#restoredUs };
  }

  timeoutRate(centre: number, timeoutUs: number): number {
    const server = this.#ideal ? undefined : this.#servers[this.#watches.server(centre)];
    return server ? this.#core.network.hops.timeoutRate(centre, server.centre, "keepAlive", timeoutUs) : 0;
  }

  keepsWrites(centre: number): boolean {
    const server = this.#servers[this.#watches.server(centre)];
    if (server === undefined) return false;
    return server.paused || (server.member >= 0 && this.#core.etcd.memberPaused(server.member));
  }

  attached(centre: number): number {
    return this.#ideal ? 0 : this.#watches.server(centre);
  }

  acceptsConnections(centre: number): boolean {
    return this.#ideal || this.#watches.acceptsConnections(centre);
  }

  unobservedPods(component: string, centre: number): ReadonlySet<number> {
    return this.#watches.unobservedPods(component, centre);
  }

  clientStarted(component: string, centre: number): void {
    if (!this.#ideal) this.#watches.clientStarted(component, centre);
  }

  onDispatch(listener: (centre: number, change: ApiChange) => void, component = ""): void {
    this.#watches.onDispatch(listener, component);
  }

  onAvailability(listener: () => void): void {
    this.#availabilityListeners.push(listener);
  }

  availabilityMayHaveChanged(): void {
    if (this.#ideal) return;
    for (const server of this.#servers) {
      const before = server.member;
      server.member = this.#endpoints.memberFor(server);
      if (server.member !== before) this.#watches.advance(server, this.#log.revisionOf(server.member));
      if (server.up && this.#endpoints.updateConnections(server, before)) this.#roundTrips.resume(server);
    }
    this.#watches.checkAll();
    this.#notifyAvailability();
  }

  #notifyAvailability(): void {
    for (const listener of this.#availabilityListeners) listener();
  }

  /** Kills the server's process. */
  crash(instance: number): void {
    const server = this.#server(instance);
    // This also cancels a start that is in progress.
    server.generation++;
    if (!server.up) return;
    server.killed();
    this.#roundTrips.resetConnections(server);
    this.#core.observer.process(server.name, "exit");
    this.availabilityMayHaveChanged();
  }

  /** Starts the process after a crash or a power loss. It serves requests after its start-up time. */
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

  /** Pauses the process (SIGSTOP). */
  pause(instance: number): void {
    const server = this.#server(instance);
    if (!server.up || server.paused) return;
    const { sim } = this.#core;
    server.paused = true;
    sim.after(HTTP2_TIMEOUT_US, sim.kinds["api-ping-timeout"], instance, ++server.pauses);
    this.availabilityMayHaveChanged();
  }

  #onPingTimeout(instance: number, pause: number): void {
    const server = this.#server(instance);
    if (!server.paused || server.pauses !== pause) return;
    server.abandoned = true;
    this.availabilityMayHaveChanged();
  }

  /** Resumes the process, which then handles the requests that arrived while it was paused. */
  resume(instance: number): void {
    const server = this.#server(instance);
    if (!server.paused) return;
    server.resumed();
    this.#roundTrips.resume(server);
    this.availabilityMayHaveChanged();
  }

  /** Expires the serving certificate. Open connections keep working, but clients cannot open new ones. */
  expire(instance: number): void {
    this.#server(instance).expired++;
  }

  /** Undoes one call of {@link expire}. */
  renew(instance: number): void {
    this.#server(instance).expired--;
  }

  /**
   * The number of entries (successful writes and rollbacks) in the API's history. It is 0 if the scenario has no
   * etcd restore, because no history is kept then.
   */
  get written(): number {
    return this.#history?.length ?? 0;
  }

  /** Returns the number of successful writes that follow the entry at `index` in etcd's log. */
  writesAfter(index: number): number {
    return this.written - this.#log.writtenAfter(index);
  }

  /**
   * Returns the time of the history entry (a write or a rollback) at this zero-based index, or undefined if there
   * is none.
   */
  writtenUs(index: number): Micros | undefined {
    return this.#history?.atUs(index);
  }

  /**
   * Lets the API servers continue after etcd has been restored to an earlier state. `index` is the last log
   * entry that etcd kept, and `written` is the number of successful API writes that survive. `isNew` means
   * that etcd has a new log, which starts with a snapshot up to `index`.
   *
   * If the log is new or writes were lost, the running API servers are restarted so that their clients
   * relist, and the object store is rolled back as soon as etcd applies an entry again.
   */
  continueFrom(index: number, written: number, isNew: boolean): void {
    if (!isNew && written === this.written) {
      this.#log.truncateAfter(index);
      return;
    }
    this.#pendingRollback = () => {
      this.#pendingRollback = undefined;
      if (isNew) this.#restoredUs = this.#core.sim.now;
      this.#restoreObjects(written);
      this.#log.continueAfter(index, isNew);
    };
    this.#log.dropProposals();
    for (const { id } of this.#servers.filter(({ up }) => up)) {
      this.crash(id);
      this.restart(id);
    }
  }

  #restoreObjects(written: number): void {
    const { sim, store, model, network, observer } = this.#core;
    const poweredNodes = new Set(
      model.topology.nodes.flatMap(({ id }) => (network.isNodePowered(id) ? [id] : [])),
    );
    const history = present(this.#history, "a scenario with an etcd restore keeps a history");
    observer.restoring(true);
    if (written < this.written) history.rollBack(store, written, poweredNodes, sim.now);
    observer.restoring(false);
  }

  #server(id: number): Server {
    return present(this.#servers[id], "the API server exists");
  }
}

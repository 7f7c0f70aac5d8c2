/**
 * The front doors of a scenario in a row, outermost first: where the users of each centre get in, and what is lost on the
 * way. Nothing is played for a request; ways are reckoned anew when something on them changes.
 */
import { unreachable } from "../../base/assert.js";
import { MILLISECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { PodRecord } from "../store/records.js";
import { type Answers, ONE_TRY } from "../traffic/answers.js";
import { Beliefs } from "../traffic/beliefs.js";
import type { BelievedEndpoints, ServingPods } from "../traffic/endpoints.js";
import { AddressOnAll } from "./bgp-door.js";
import type { AsksNext, Door, DoorContext, EntryShare } from "./door.js";
import type { EntryWay } from "./entry-way.js";
import { LeftOut } from "./left-out.js";
import { Machines } from "./machines.js";
import { ByName } from "./name-door.js";
import { AmongNodes } from "./node-door.js";
import { ThroughPods } from "./pod-door.js";
import type { Absence } from "./rules/absence.js";
import { type DoorHost, type DoorModel, hostsOf } from "./rules/model.js";
import { AddressOnOne } from "./vrrp-door.js";

export class Doors {
  readonly #core: ClusterCore;
  readonly #answers: Answers;
  readonly #models: readonly DoorModel[];
  readonly #doors: readonly Door[];
  readonly #beliefs: Beliefs;
  readonly #machines: Machines;
  readonly #hosts: readonly DoorHost[];
  readonly #killed = new Set<DoorHost>();
  /** Those of them that ended in order. */
  readonly #stopped = new Set<DoorHost>();
  readonly #listeners: (() => void)[] = [];
  /** While beliefs turn: the doors that send users another way then, by place. */
  #turned: Map<number, EntryWay> | undefined;
  /** By home centre; emptied when something changes. */
  readonly #entries = new Map<number, readonly EntryShare[]>();
  readonly #words = new Map<Door, string>();
  readonly asksNext: AsksNext;

  constructor(
    core: ClusterCore,
    models: readonly DoorModel[],
    answers: Answers,
    serving: ServingPods,
    proxies: BelievedEndpoints,
  ) {
    this.#core = core;
    this.#answers = answers;
    this.#models = models;
    this.#beliefs = new Beliefs(core, "door-belief");
    this.#hosts = hostsOf(models);
    this.#machines = new Machines(core, this.#beliefs, () => this.#booted());
    this.#doors = models.map((model, place) => this.#make(model, place, serving, proxies));
    this.asksNext = this.#lastProxies(proxies);
    this.handlers = {
      "door-belief": () => {
        this.#turned = new Map();
        this.#beliefs.turn();
        const ways = [...this.#turned].sort(([a], [b]) => b - a);
        this.#turned = undefined;
        for (const [place, way] of ways) this.#changed(place, way);
      },
      "door-names": (place: number) => {
        const door = this.#doors[place];
        if (door instanceof ByName) door.move();
      },
    };
  }

  readonly handlers: {
    readonly "door-belief": () => void;
    /** Subject: the door's place. */
    readonly "door-names": (place: number) => void;
  };

  /** Where the users of `home` get in; what is missing to 1 fails before. */
  entriesOf(home: number): readonly EntryShare[] {
    let entries = this.#entries.get(home);
    if (entries === undefined) {
      entries = this.#onward(0, home);
      this.#entries.set(home, entries);
    }
    return entries;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Something may have gone dark, been cut off, or come back. */
  networkChanged(): void {
    const withNodes = this.#doors.some((door) => door instanceof AmongNodes);
    this.#machines.look(this.#hosts, withNodes);
    this.#lookBefore(this.#doors.length);
  }

  /** A machine is up again: ways may be open that nobody has to notice first. */
  #booted(): void {
    this.#lookBefore(this.#doors.length);
    for (const listener of this.#listeners) listener();
  }

  /** A host's process is killed; `host` is its place in `hostsOf`. */
  crash(host: number): void {
    const found = this.#hosts[host];
    if (found !== undefined) this.#killed.add(found);
    this.networkChanged();
  }

  /** To be called before {@link crash}: the process is asked to end. */
  terminate(host: number): void {
    const found = this.#hosts[host];
    if (found !== undefined) this.#stopped.add(found);
  }

  restart(host: number): void {
    const found = this.#hosts[host];
    if (found === undefined) return;
    this.#killed.delete(found);
    this.#stopped.delete(found);
    this.networkChanged();
  }

  #make(model: DoorModel, place: number, serving: ServingPods, proxies: BelievedEndpoints): Door {
    const { sim } = this.#core;
    const context = this.#contextOf(place);
    switch (model.kind) {
      case "dns":
        return new ByName(model, context, (afterUs) => sim.after(afterUs, sim.kinds["door-names"], place));
      case "vrrp":
        return new AddressOnOne(model, context);
      case "bgp":
        return new AddressOnAll(model, context);
      case "balancer":
        return new AmongNodes(model, context, model.redispatch);
      case "nginx":
        return new AmongNodes(model, context, model.connectTimeoutUs < PATIENCE_US);
      case "nodePort":
        return new AmongNodes(model, context, false);
      case "ingress":
        return new ThroughPods(model, context, this.#answers, serving, proxies);
      default:
        return unreachable(model);
    }
  }

  /** The proxies that are nearest to the pods decide what becomes of a request that fails there. */
  #lastProxies(proxies: BelievedEndpoints): AsksNext {
    const place = this.#models.findLastIndex(({ kind }) => kind === "ingress" || kind === "nginx");
    const model = this.#models[place];
    if (model?.kind !== "ingress" && model?.kind !== "nginx") return ONE_TRY;
    const silent = model.connectTimeoutUs < PATIENCE_US;
    // nginx asks each of its servers once at most, which are more than anybody has patience for.
    const next = { refused: true, silent, tries: model.kind === "nginx" ? Infinity : model.tries };
    if (model.passive === undefined) return next;
    const { store } = this.#core;
    const service =
      model.kind === "ingress"
        ? store.services.find((one) => one.namespace === model.namespace && one.name === model.service)
        : undefined;
    const count = (): number =>
      service === undefined ? model.hosts.length : proxies.endpoints(service.id, 0).length;
    const failsAfterMs = (entry: number, pod: PodRecord): number => {
      if (this.#answers.reaches(entry, pod) || !this.#answers.passesOn(next, entry, pod)) return Infinity;
      return this.#answers.passesOn(REFUSALS, entry, pod) ? 0 : model.connectTimeoutUs / MILLISECOND;
    };
    const left = new LeftOut(model, model.passive, this.#contextOf(place), count, failsAfterMs);
    return { ...next, asked: (id, entry, pods) => left.asked(id, entry, pods) };
  }

  #contextOf(place: number): DoorContext {
    const core = this.#core;
    return {
      core,
      beliefs: this.#beliefs,
      isUp: (host) => this.#isUp(host),
      nodeRuns: (node) => this.#machines.nodeRuns(node),
      isOutermost: place === 0,
      absenceOf: (host) => this.#absenceOf(host),
      answersFrom: (centre) => this.#onward(place + 1, centre).length > 0,
      drawsFor: (thing) => {
        const draws = core.streams.counted(`door/${thing}`);
        const atUs = core.sim.now;
        let nth = 0;
        return () => draws.uniform(atUs, nth++);
      },
      changed: (way) => this.#changed(place, way),
    };
  }

  #isUp(host: DoorHost): boolean {
    return !this.#killed.has(host) && this.#machines.hostRuns(host);
  }

  #absenceOf(host: DoorHost): Absence {
    const { network } = this.#core;
    if (host.centre >= 0 && !network.isCentrePowered(host.centre)) return "dark";
    if (host.node >= 0 && !network.isNodePowered(host.node)) return "dark";
    if (!this.#killed.has(host)) return "cut";
    return this.#stopped.has(host) ? "stopped" : "killed";
  }

  /** What becomes of requests that come to `centre` before the door at `place`. */
  #onward(place: number, centre: number): readonly EntryShare[] {
    const door = this.#doors[place];
    if (door === undefined) return this.#core.network.isCentrePowered(centre) ? [{ centre, share: 1 }] : [];
    // The outermost door has the address that everybody asks; a centre without an inner one is entered without it.
    if (place > 0 && !door.takes(centre)) return this.#onward(place + 1, centre);
    const sums = new Map<number, number>();
    const carried = this.#carried(place);
    for (const { centre: next, share: sent } of door.from(centre)) {
      const share = sent * carried;
      for (const entry of this.#onward(place + 1, next)) {
        sums.set(entry.centre, (sums.get(entry.centre) ?? 0) + share * entry.share);
      }
    }
    return [...sums].sort(([a], [b]) => a - b).map(([at, share]) => ({ centre: at, share }));
  }

  /** Share of the requests that the hosts in use have room for; all services come the same way. */
  #carried(place: number): number {
    const model = this.#models[place];
    if (model?.hostCapacity === undefined) return 1;
    const used = model.kind === "vrrp" ? 1 : model.hosts.filter((host) => this.#isUp(host)).length;
    const rates = this.#core.model.traffic.flatMap(({ ratePerSecond }) => ratePerSecond);
    const offered = rates.reduce((sum, rate) => sum + rate, 0);
    return Math.min(1, (model.hostCapacity * used) / offered);
  }

  #changed(place: number, way: EntryWay): void {
    if (this.#turned !== undefined) {
      this.#turned.set(place, way);
      return;
    }
    const door = this.#doors[place];
    if (door === undefined) return;
    this.#lookBefore(place);
    const { words } = door;
    const isNew = this.#words.get(door) !== words;
    this.#words.set(door, words);
    this.#core.observer.entryPoint(this.#models[place]?.name ?? "", isNew ? words : "", way);
    for (const listener of this.#listeners) listener();
  }

  /** Doors look at those behind them, so the innermost looks first. */
  #lookBefore(place: number): void {
    this.#entries.clear();
    for (let outer = place - 1; outer >= 0; outer--) this.#doors[outer]?.look();
    this.#entries.clear();
  }
}

const REFUSALS: AsksNext = { ...ONE_TRY, refused: true };

/** How long users wait for an answer (network.ts). */
const PATIENCE_US = 5_000_000;

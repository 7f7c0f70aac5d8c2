/**
 * Users as a fluid: requests come at a constant rate, each to an endpoint picked evenly among those that the proxies
 * of the entry centre believe ready, and is answered if that pod really serves and is reached. So the share answered
 * is piecewise constant; it is computed when something that it depends on changes, and integrated exactly.
 */
import { assert } from "../../base/assert.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import type { PodRoutes } from "../container-network/pod-routes.js";
import type { ClusterCore } from "../core.js";
import type { Discovery, StartedPods } from "../discovery/discovery.js";
import type { AsksNext, EntryShare } from "../entry-points/door.js";
import { Doors } from "../entry-points/doors.js";
import type { PodRecord } from "../store/records.js";
import { Answers } from "./answers.js";
import type { BelievedEndpoints, ServingPods } from "./endpoints.js";
import { UserEntries } from "./user-entry.js";

/**
 * What changed the share: a centre's proxies have other endpoints, users enter elsewhere, a pod serves or no longer does,
 * the network is another than before, what pods can take and what they are asked for has changed, or a name is found by
 * more or fewer.
 */
export type ShareCause = "proxies" | "entry" | "serving" | "network" | "load" | "names" | "routes";

/** `via`: the service whose change it was, where that is another one that this needs. */
export type ShareListener = (
  service: number,
  atUs: Micros,
  share: number,
  cause: ShareCause,
  via?: number,
) => void;

/** An open connection stays with its pod: those to dead ones are soon replaced, and the others never meet any. */
export const KEPT: AsksNext = { refused: true, silent: true, tries: Infinity };

/** `service`: undefined: all; `hasOtherPods`: not only who gets in where has changed, but who answers. */
export type WaysListener = (service: number | undefined, hasOtherPods: boolean) => void;

interface Flow {
  /** Share of the requests on such connections. */
  kept: number;
  /** Requests a second by home centre of the users, and in all. */
  readonly rates: number[];
  total: number;
  /** Share answered of what enters at each centre. */
  readonly shareAt: number[];
  /** Over all users, weighted by their rates. */
  share: number;
  sinceUs: Micros;
  /** ∫ share dt from the warm-up's end to `sinceUs`, in µs. */
  answeredUs: number;
}

export class Traffic {
  readonly #core: ClusterCore;
  readonly #entries: UserEntries | Doors;
  readonly #flows = new Map<number, Flow>();
  readonly #listeners: ShareListener[] = [];
  #started = false;
  #waysListener: WaysListener | undefined;

  /** After the initial objects are in the store. */
  constructor(core: ClusterCore, serving: ServingPods & StartedPods, proxies: BelievedEndpoints) {
    this.#core = core;
    this.answers = new Answers(core, serving, proxies);
    const { doors } = core.model.network;
    const plain = new UserEntries(core);
    this.doors = doors === undefined ? undefined : new Doors(core, doors, this.answers, serving, proxies);
    this.#entries = this.doors ?? plain;
    for (const { namespace, service, ratePerSecond, kept = 0 } of core.model.traffic) {
      const record = core.store.services.find((one) => one.namespace === namespace && one.name === service);
      assert(record !== undefined, `traffic goes to service ${namespace}/${service}, which exists`);
      this.#addRates(record.id, ratePerSecond, kept);
    }
    const { discovery } = this.answers;
    serving.onServing((pod) => {
      for (const service of pod.services) {
        if (this.#isMoving() || this.answers.asks(service, (one) => one === pod)) {
          this.#serviceChanged(service, -1, "serving");
        }
      }
    });
    proxies.onChange((service, centre) => this.#serviceChanged(service, centre, "proxies"));
    this.answers.headless.onChange((service, centre) => this.#serviceChanged(service, centre, "names"));
    discovery?.onChange((service) => this.#serviceChanged(service, -1, "names"));
    this.#entries.onChange(() => this.#weighAll());
    const none = (): void => undefined;
    const doorHandlers = this.doors?.handlers ?? { "door-belief": none, "door-names": none };
    this.answers.routes.onChange((nodes) => {
      const isThere = ({ node }: PodRecord): boolean => nodes?.has(node) !== false;
      if (!this.#isMoving() && !core.store.services.some(({ id }) => this.answers.asks(id, isThere))) return;
      // Proxies in pods may be reached again, too.
      this.#entries.networkChanged();
      this.#routesChanged("routes");
    });
    const nameHandlers = discovery?.handlers ?? { "service-made": none, "names-expire": none };
    this.handlers = {
      ...plain.handlers,
      ...doorHandlers,
      ...nameHandlers,
      ...this.answers.routes.handlers,
      ...this.answers.headless.handlers,
    };
  }

  readonly handlers: UserEntries["handlers"] &
    Doors["handlers"] &
    Discovery["handlers"] &
    PodRoutes["handlers"] &
    Answers["headless"]["handlers"];
  readonly answers: Answers;
  /** undefined: the scenario sets none, and users find another centre by themselves. */
  readonly doors: Doors | undefined;

  /** Ids of the services that somebody asks for, ascending. */
  get services(): readonly number[] {
    return [...this.#flows.keys()].sort((a, b) => a - b);
  }

  /** Before the run, once proxies and kubelets have taken over what is there; listeners hear the first shares. */
  start(): void {
    this.#started = true;
    this.doors?.networkChanged();
    this.answers.start();
    this.answers.discovery?.refreshDns();
    for (const [service, flow] of this.#flows) {
      flow.sinceUs = this.#core.sim.now;
      flow.share = this.#shareNow(service, flow);
      for (const listener of this.#listeners) listener(service, flow.sinceUs, flow.share, "network");
    }
  }

  /**
   * `listener` hears whenever requests to a service, or to all, may go other ways than before, whatever share of them is answered.
   * Those who need the service are not named; other pods may be answering now, but not theirs.
   */
  onWays(listener: WaysListener): void {
    this.#waysListener = listener;
  }

  onShare(listener: ShareListener): void {
    this.#listeners.push(listener);
  }

  /** Where the users of `home` get in now; what is missing to 1 fails before. */
  entriesOf(home: number): readonly EntryShare[] {
    return this.#entries.entriesOf(home);
  }

  /** Whether proxies ask the next pod where one refuses, and where one is silent. */
  get asksNext(): AsksNext {
    return this.#entries.asksNext;
  }

  /** Something in the network changed: darkness, a cut, an isolation, or its end. */
  networkChanged(): void {
    this.answers.routes.refresh();
    this.#entries.networkChanged();
    this.#routesChanged("network");
  }

  #routesChanged(cause: ShareCause): void {
    this.answers.discovery?.invalidate();
    this.answers.discovery?.refreshDns();
    for (const service of this.#flows.keys()) this.#recompute(service, -1, cause);
    this.#waysListener?.(undefined, true);
  }

  /** Requests a second of all users of the service. */
  ratePerSecond(service: number): number {
    return this.#flow(service).total;
  }

  /** Share of the users' requests answered now, 0 to 1. */
  share(service: number): number {
    return this.#flow(service).share;
  }

  /** Share answered of what enters at a centre now. */
  shareAt(service: number, centre: number): number {
    return this.#flow(service).shareAt[centre] ?? 0;
  }

  /** Requests from the warm-up's end to `untilUs`; a real number, as of a fluid. */
  requested(service: number, untilUs: Micros): number {
    const span = Math.max(0, untilUs - this.#core.model.warmUpUs);
    return (this.#flow(service).total * span) / SECOND;
  }

  /** Those of {@link requested} that were answered; `untilUs` is not before the last change. */
  answered(service: number, untilUs: Micros): number {
    const flow = this.#flow(service);
    return (flow.total * (flow.answeredUs + flow.share * this.#warmSpan(flow.sinceUs, untilUs))) / SECOND;
  }

  #addRates(service: number, ratePerSecond: readonly number[], kept: number): void {
    let flow = this.#flows.get(service);
    if (flow === undefined) {
      const centres = this.#core.model.topology.centres;
      const zeros = (): number[] => centres.map(() => 0);
      flow = { kept, rates: zeros(), total: 0, shareAt: zeros(), share: 0, sinceUs: 0, answeredUs: 0 };
      this.#flows.set(service, flow);
    }
    for (const [home, rate] of ratePerSecond.entries()) {
      flow.rates[home] = (flow.rates[home] ?? 0) + rate;
      flow.total += rate;
    }
  }

  /** A service, as requests from one centre find it or from all (-1), and with it those that need it. */
  #serviceChanged(service: number, centre: number, cause: ShareCause): void {
    const { discovery } = this.answers;
    if (discovery !== undefined && this.#started) {
      discovery.invalidate(service);
      if (this.#isMoving()) discovery.invalidate();
      for (const caller of discovery.callersOf(service)) {
        if (caller !== service) this.#recompute(caller, -1, cause, service);
      }
    }
    this.#recompute(service, centre, cause);
    this.#waysListener?.(service, true);
  }

  /** Whether shares change with time alone, now that the cluster's DNS was looked at. */
  #isMoving(): boolean {
    const isOther = this.#started && this.answers.discovery?.refreshDns() === true;
    return isOther || this.answers.isMoving;
  }

  /** Asks again for one entry centre, or for all (-1). */
  #recompute(service: number, centre: number, cause: ShareCause, via = service): void {
    const flow = this.#flows.get(service);
    if (flow === undefined || !this.#started) return;
    if (centre >= 0) {
      flow.shareAt[centre] = this.#shareFrom(service, flow, centre);
      this.#settle(service, flow, this.#weigh(flow), cause, via);
    } else this.#settle(service, flow, this.#shareNow(service, flow), cause, via);
  }

  #weighAll(): void {
    const remember = this.asksNext.asked !== undefined;
    for (const [service, flow] of this.#flows) {
      const share = remember ? this.#shareNow(service, flow) : this.#weigh(flow);
      this.#settle(service, flow, share, "entry");
    }
    this.#waysListener?.(undefined, false);
  }

  #shareNow(service: number, flow: Flow): number {
    const { kept, shareAt } = flow;
    const opened = this.answers.sharesFrom(service, this.#entries.asksNext);
    const stayed = kept === 0 ? opened : this.answers.sharesFrom(service, KEPT);
    for (let centre = 0; centre < shareAt.length; centre++) {
      shareAt[centre] = withKept(kept, opened[centre] ?? 0, stayed[centre] ?? 0);
    }
    return this.#weigh(flow);
  }

  #shareFrom(service: number, { kept }: Flow, centre: number): number {
    const opened = this.answers.shareFrom(service, centre, this.#entries.asksNext);
    return withKept(kept, opened, kept === 0 ? opened : this.answers.shareFrom(service, centre, KEPT));
  }

  /** What entered until now was answered at the old share. */
  #settle(service: number, flow: Flow, share: number, cause: ShareCause, via = service): void {
    if (share === flow.share) return;
    const now = this.#core.sim.now;
    flow.answeredUs += flow.share * this.#warmSpan(flow.sinceUs, now);
    flow.sinceUs = now;
    flow.share = share;
    for (const listener of this.#listeners) listener(service, now, share, cause, via);
  }

  #weigh(flow: Flow): number {
    if (flow.total === 0) return 0;
    let answered = 0;
    for (let home = 0; home < flow.rates.length; home++) {
      for (const { centre, share } of this.#entries.entriesOf(home)) {
        answered += (flow.rates[home] ?? 0) * share * (flow.shareAt[centre] ?? 0);
      }
    }
    return answered / flow.total;
  }

  /** The part of [from, to) after the warm-up. */
  #warmSpan(from: Micros, to: Micros): Micros {
    return Math.max(0, to - Math.max(from, this.#core.model.warmUpUs));
  }

  #flow(service: number): Flow {
    const flow = this.#flows.get(service);
    assert(flow !== undefined, `service ${service} has users`);
    return flow;
  }
}

/** Share answered where some requests come on new connections, and others on open ones. */
function withKept(kept: number, opened: number, stayed: number): number {
  return kept === 0 ? opened : (1 - kept) * opened + kept * stayed;
}

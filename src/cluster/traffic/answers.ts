/**
 * What becomes of requests to a service that come from a centre: each goes to one of the endpoints that the proxies there
 * believe in, and is answered if that pod serves, is reached, and gets what it asks others for.
 */

import { PodRoutes } from "../container-network/pod-routes.js";
import type { ClusterCore } from "../core.js";
import { Discovery, type StartedPods } from "../discovery/discovery.js";
import { HeadlessNames } from "../discovery/headless-names.js";
import type { AsksNext } from "../entry-points/door.js";
import { lostInAll } from "../entry-points/rules/passive.js";
import type { PodRecord } from "../store/records.js";
import type { BelievedEndpoints, ServingPods } from "./endpoints.js";

/** Requests go to one pod, and that is it. */
export const ONE_TRY: AsksNext = { refused: false, silent: false, tries: 1 };

/** Pods to which requests are sent, as they are for all who reach their centres. */
interface Counted {
  readonly pods: number;
  /** By centre: those that serve, each as far as it gets what it needs. */
  readonly answering: readonly number[];
  /** By centre: how many serve, and how many don't though their node is there. */
  readonly serving: readonly number[];
  readonly refusing: readonly number[];
  /** How many have no node, or one that is out of reach for all. */
  readonly silent: number;
}

export class Answers {
  readonly #core: ClusterCore;
  readonly #serving: ServingPods;
  readonly #proxies: BelievedEndpoints;
  readonly #centreOfNode: readonly number[];
  readonly #usersFrom: string;
  /** undefined: pods need nobody else. */
  readonly discovery: Discovery | undefined;
  readonly routes: PodRoutes;
  readonly headless: HeadlessNames;

  constructor(core: ClusterCore, serving: ServingPods & StartedPods, proxies: BelievedEndpoints) {
    this.#core = core;
    this.#serving = serving;
    this.#proxies = proxies;
    this.#centreOfNode = core.model.topology.nodes.map(({ centre }) => centre);
    this.routes = new PodRoutes(core);
    this.headless = new HeadlessNames(core, proxies);
    this.#usersFrom = core.model.discovery?.usersFrom ?? "";
    const { discovery } = core.model;
    this.discovery =
      discovery &&
      new Discovery(core, discovery, serving, {
        successRateAt: (service, centre, from, node) => this.shareFrom(service, centre, ONE_TRY, from, node),
        shares: (service, from) => this.sharesFrom(service, ONE_TRY, from),
      });
  }

  /** Before the run, once the proxies have taken over what is there. */
  start(): void {
    this.headless.start(this.#proxies);
    this.discovery?.start();
  }

  /** Another cluster stands in that centre and answers by itself. */
  isStandby(centre: number): boolean {
    return this.#core.model.network.standby?.includes(centre) === true;
  }

  /** Caches change what is answered with time alone: each look finds other shares. */
  get isMoving(): boolean {
    return this.headless.isChanging || this.discovery?.isChanging === true;
  }

  /** Whether anybody sends requests for the service to a pod like this; where not, it matters to no user how it is. */
  asks(service: number, isIt: (pod: PodRecord) => boolean): boolean {
    const { store, model } = this.#core;
    let seen: readonly number[] | undefined;
    const has = (pods: readonly number[]): boolean => {
      if (pods === seen) return false;
      seen = pods;
      return pods.some((id) => isIt(store.pod(id)));
    };
    return model.topology.centres.some(({ id }) => {
      const held = this.headless.cachedEndpoints(service, id);
      return held === undefined
        ? has(this.#proxies.endpoints(service, id))
        : held.some(({ pods }) => has(pods));
    });
  }

  /** The mean over the believed endpoints; 0 where none is believed. `asksNext`: what a proxy before them does. */
  shareFrom(service: number, entry: number, asksNext = ONE_TRY, from = this.#usersFrom, node = -1): number {
    return this.#shareFrom(service, entry, asksNext, from, node, new Map());
  }

  /** {@link shareFrom} for each centre. */
  sharesFrom(service: number, asksNext: AsksNext, from = this.#usersFrom): number[] {
    const counted = new Map<readonly number[], Counted>();
    return this.#core.model.topology.centres.map(({ id }) =>
      this.#shareFrom(service, id, asksNext, from, -1, counted),
    );
  }

  /** `counted`: lists of pods that were looked at for another centre. Most of the time all proxies believe the same. */
  #shareFrom(
    service: number,
    entry: number,
    asksNext: AsksNext,
    from: string,
    node: number,
    counted: Map<readonly number[], Counted>,
  ): number {
    if (this.isStandby(entry)) return this.#core.network.isCentrePowered(entry) ? 1 : 0;
    if (!this.#core.network.isCentrePowered(entry) || this.discovery?.isCreated(service) === false) return 0;
    const shareOf = (pods: readonly number[]): number => {
      if (pods.length === 0) return 0;
      const known = counted.get(pods) ?? this.#count(pods, from);
      counted.set(pods, known);
      return this.#shareOf(known, entry, asksNext);
    };
    const held = this.headless.cachedEndpoints(service, entry);
    if (held === undefined) {
      const pods = this.endpointsFor(service, entry, from === this.#usersFrom, node);
      return shareOf(asksNext.asked?.(service, entry, pods) ?? pods);
    }
    return held.reduce((sum, { pods, share }) => sum + share * shareOf(pods), 0);
  }

  /** Looks at pods for all who ask them from one workload, or for users. */
  #count(pods: readonly number[], from: string): Counted {
    const { store, model } = this.#core;
    const none = (): number[] => new Array<number>(model.topology.centres.length).fill(0);
    const counted = { pods: pods.length, answering: none(), serving: none(), refusing: none(), silent: 0 };
    const { answering, serving, refusing } = counted;
    for (const id of pods) {
      const pod = store.pod(id);
      // What a policy drops is silence.
      if (this.discovery?.denies(from, pod.workload) === true) continue;
      const centre = this.#centreOfNode[pod.node] ?? -1;
      if (pod.node < 0 || !this.routes.reachesNode(pod.node)) counted.silent++;
      else if (this.#serving.isServing(pod)) {
        answering[centre] = (answering[centre] ?? 0) + this.onward(pod, centre);
        serving[centre] = (serving[centre] ?? 0) + 1;
      } else refusing[centre] = (refusing[centre] ?? 0) + 1;
    }
    return counted;
  }

  /** What becomes of requests that come in at a centre and are sent to these pods alike. */
  #shareOf(
    { pods, answering, serving, refusing, silent }: Counted,
    entry: number,
    asksNext: AsksNext,
  ): number {
    let asked = pods - (asksNext.silent ? silent : 0);
    let answered = 0;
    for (let centre = 0; centre < answering.length; centre++) {
      const alive = serving[centre] ?? 0;
      const dead = refusing[centre] ?? 0;
      if (alive + dead === 0) continue;
      if (this.routes.connected(entry, centre)) {
        if (asksNext.refused) asked -= dead;
        if (alive > 0) answered += (answering[centre] ?? 0) * (1 - this.routes.loss(entry, centre));
      } else if (asksNext.silent) asked -= alive + dead;
    }
    if (asked === 0) return 0;
    return (answered / asked) * (1 - lostInAll(asksNext.tries, pods - asked, pods));
  }

  /** Share of the requests that pods of each centre answer, by the centre where they come in. */
  byCentre(service: number): readonly (readonly number[])[] {
    const { network, model } = this.#core;
    let asked: readonly number[] | undefined;
    let serving: readonly number[] = [];
    return model.topology.centres.map(({ id: entry }) => {
      const none = model.topology.centres.map(() => 0);
      if (!network.isCentrePowered(entry)) return none;
      if (this.isStandby(entry)) return none.with(entry, 1);
      const pods = this.endpointsFor(service, entry, true);
      // Most of the time all proxies believe the same.
      if (pods !== asked) serving = this.#servingByCentre(pods);
      asked = pods;
      return serving.map((share, centre) => (share > 0 && this.routes.connected(entry, centre) ? share : 0));
    });
  }

  /** Share of the pods that serve, by their centre; whether the way there is open is not in it. */
  #servingByCentre(pods: readonly number[]): readonly number[] {
    const { store, model } = this.#core;
    const shares = model.topology.centres.map(() => 0);
    for (const id of pods) {
      const pod = store.pod(id);
      if (!this.#serves(pod)) continue;
      const centre = this.#centreOfNode[pod.node] ?? -1;
      shares[centre] = (shares[centre] ?? 0) + 1 / pods.length;
    }
    return shares;
  }

  /** The endpoints among which a request that comes to a node of the centre is sent; `node`: the caller's, or -1. */
  endpointsFor(service: number, entry: number, isExternal: boolean, node = -1): readonly number[] {
    const { store } = this.#core;
    const pods = this.#proxies.endpoints(service, entry);
    const routing = store.service(service).routing;
    if (routing === undefined) return pods;
    const here = pods.filter((id) => this.#centreOfNode[store.pod(id).node] === entry);
    // Balancers ask each node whether it has pods, so that the others get no requests.
    if (isExternal && routing.externalLocal) return here;
    if (!isExternal && routing.internalLocal) return pods.filter((id) => store.pod(id).node === node);
    return routing.prefersZone && here.length > 0 ? here : pods;
  }

  /** The chance that a pod gets what it asks others for. */
  onward(pod: PodRecord, centre: number): number {
    return this.discovery?.answered(pod, centre) ?? 1;
  }

  /** Whether a request that comes from a centre is answered by this pod at all. */
  reaches(entry: number, pod: PodRecord): boolean {
    return this.#serves(pod) && this.routes.connected(entry, this.#centreOfNode[pod.node] ?? -1);
  }

  /** Whether the pod answers users who get to its centre. */
  #serves(pod: PodRecord): boolean {
    return (
      this.discovery?.denies(this.#usersFrom, pod.workload) !== true &&
      pod.node >= 0 &&
      this.routes.reachesNode(pod.node) &&
      this.#serving.isServing(pod)
    );
  }

  /** Whether a proxy that meets this dead pod asks another one: a refusal comes at once, silence lasts. */
  passesOn(asksNext: AsksNext, entry: number, { node }: PodRecord): boolean {
    const refuses =
      node >= 0 &&
      this.routes.reachesNode(node) &&
      this.routes.connected(entry, this.#centreOfNode[node] ?? -1);
    return refuses ? asksNext.refused : asksNext.silent;
  }
}

/**
 * What a pod has to ask others for before it can answer: a fault of a service, or of the DNS by which it is found, travels up
 * the calls to the users.
 */
import { assert } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { ConditionFact } from "../observer.js";
import type { PodRecord } from "../store/records.js";
import { heldShare, nameKnownAfterUs } from "./rules/answers.js";
import { hasVariables } from "./rules/environment.js";
import type { CallModel, DiscoveryModel, FoundBy } from "./rules/model.js";

/** Nodes' own requests, which no policy forbids. */
const NODE = "node";
/** Steps in which the nodes' caches run dry. */
const STEPS = 10;

interface Call extends CallModel {
  readonly callee: number;
  /** The chance that it is answered, by the caller's centre; emptied with each change. */
  readonly chances: number[];
}

/** What the pods of one workload ask others for. */
interface Needs {
  readonly calls: readonly Call[];
  /** By centre, as {@link Discovery.answered} has it; undefined where it differs from pod to pod. */
  readonly answered: number[] | undefined;
}

/** Share of the requests to a service that are answered, where `from` is the workload that asks. */
export interface AnsweredShares {
  /** From one centre, or a node in it. */
  shareAt(service: number, centre: number, from: string, node?: number): number;
  /** From each centre. */
  shares(service: number, from: string): readonly number[];
}

/** When a pod's containers were started, as the kubelet knows it. */
export interface StartedPods {
  startedUs(pod: PodRecord): Micros;
}

export class Discovery {
  readonly #core: ClusterCore;
  readonly #model: DiscoveryModel;
  readonly #answered: AnsweredShares;
  readonly #started: StartedPods;
  readonly #needs = new Map<string, Needs>();
  /** Id of CoreDNS' Service, or -1. */
  readonly #server: number;
  /** By service: moment of its making, and that from which its name is found. */
  readonly #madeUs = new Map<number, Micros>();
  readonly #knownUs = new Map<number, Micros>();
  /** By service, found when asked for. */
  readonly #callsOf = new Map<number, readonly Call[]>();
  /** By workload: the services that lead to its pods. */
  readonly #fronts = new Map<string, readonly number[]>();
  /** By service: those whose users notice what becomes of it. */
  readonly #noticedBy: readonly ReadonlySet<number>[];
  /** By centre: since when no server answers its nodes; -1: some do. */
  readonly #silentUs: Micros[];
  /** None answers anybody, as it is before the first has started. */
  #isSilent = true;
  readonly #listeners: ((service: number) => void)[] = [];
  readonly #all: readonly Call[];
  /** The same as {@link Call.chances} where the caller's node matters. */
  readonly #onNode = new Map<string, number>();

  /** After the initial objects are in the store. */
  constructor(core: ClusterCore, model: DiscoveryModel, started: StartedPods, answered: AnsweredShares) {
    this.#core = core;
    this.#model = model;
    this.#started = started;
    this.#answered = answered;
    this.#silentUs = core.model.topology.centres.map(() => -1);
    const { server, nodeLocal } = model.dns;
    this.#server = server === undefined ? -1 : this.#idOf(server);
    for (const workload of new Set(model.calls.map(({ from }) => from))) {
      const own = model.calls.filter(({ from }) => from === workload);
      const calls = own.map((call) => ({ ...call, callee: this.#idOf(call), chances: [] }));
      const isAlike = calls.every(({ by, callee }) => by !== "environment" && !this.#staysOnNode(callee));
      this.#needs.set(workload, { calls, answered: isAlike ? [] : undefined });
    }
    this.#all = [...this.#needs.values()].flatMap(({ calls }) => calls);
    for (const later of model.later) {
      const id = this.#idOf(later);
      const draws = core.streams.counted(`names/${later.namespace}/${later.service}`);
      this.#madeUs.set(id, later.atUs);
      this.#knownUs.set(id, later.atUs + nameKnownAfterUs(nodeLocal, draws.uniform(0), draws.uniform(1)));
    }
    this.#noticedBy = this.#reachBack();
  }

  /** Before the run. */
  start(): void {
    const { sim } = this.#core;
    for (const times of [this.#madeUs, this.#knownUs]) {
      for (const [service, atUs] of times) sim.schedule(atUs, sim.kinds["service-made"], service);
    }
    const moments = new Set(this.#model.denied.flatMap(({ fromUs, untilUs }) => [fromUs, untilUs]));
    for (const atUs of moments) {
      if (atUs > 0 && Number.isFinite(atUs)) sim.schedule(atUs, sim.kinds["service-made"], ALL);
    }
  }

  /** `listener` hears when a service, or its name, is found by more or by fewer than before. */
  onChange(listener: (service: number) => void): void {
    this.#listeners.push(listener);
  }

  /** Services whose pods need this one, directly or not, besides itself. */
  callersOf(service: number): ReadonlySet<number> {
    return this.#noticedBy[service] ?? NONE;
  }

  /** What the pods behind a service ask others for. */
  callsOf(
    service: number,
  ): readonly { readonly callee: number; readonly share: number; readonly by: FoundBy }[] {
    let found = this.#callsOf.get(service);
    if (found === undefined) {
      found = this.#all.filter(({ from }) => this.#fronts.get(from)?.includes(service) === true);
      this.#callsOf.set(service, found);
    }
    return found;
  }

  isMade(service: number): boolean {
    return (this.#madeUs.get(service) ?? -1) <= this.#core.sim.now;
  }

  /** Whether NetworkPolicies keep a workload's pods, or users (""), from those of another. */
  denies(from: string, to: string): boolean {
    const { now } = this.#core.sim;
    return this.#model.denied.some(
      (flow) => flow.from === from && flow.to === to && flow.fromUs <= now && now < flow.untilUs,
    );
  }

  /** A service has changed, or all: what was reckoned of those that need it is void. */
  forget(service = ALL): void {
    const isNamed = this.#isTouched(this.#server, service);
    for (const { calls, answered } of this.#needs.values()) {
      for (const { callee, by, chances } of calls) {
        if (!(by === "dns" && isNamed) && !this.#isTouched(callee, service)) continue;
        chances.length = 0;
        if (answered !== undefined) answered.length = 0;
      }
    }
    this.#onNode.clear();
  }

  /** Whether a change of `service` can be noticed at another one. */
  #isTouched(other: number, service: number): boolean {
    return service === ALL || service === other || this.#noticedBy[service]?.has(other) === true;
  }

  /** The chance that all that the pod asks others for is answered. */
  answered(pod: PodRecord, centre: number): number {
    const needs = this.#needs.get(pod.workload);
    if (needs === undefined) return 1;
    const known = needs.answered?.[centre];
    if (known !== undefined) return known;
    let chance = 1;
    for (const call of needs.calls) chance *= 1 - call.share * (1 - this.#called(call, pod, centre));
    if (needs.answered !== undefined) needs.answered[centre] = chance;
    return chance;
  }

  /** Some nodes' caches are running dry: who finds names changes with time alone. */
  get isMoving(): boolean {
    return this.#silentUs.some((sinceUs) => sinceUs >= 0);
  }

  /** CoreDNS' pods, or the way to them, may be other ones. True: some centre has lost or found it just now. */
  look(): boolean {
    const { dns } = this.#model;
    if (this.#server < 0) return false;
    const { sim } = this.#core;
    const shares = this.#answered.shares(this.#server, NODE);
    this.#tellSilence(shares.every((share) => share === 0));
    if (!dns.nodeLocal) return false;
    let isOther = false;
    for (const [centre, sinceUs] of this.#silentUs.entries()) {
      const answers = (shares[centre] ?? 0) > 0;
      isOther ||= answers === sinceUs >= 0;
      if (answers) this.#silentUs[centre] = -1;
      else if (sinceUs < 0) {
        this.#silentUs[centre] = sim.now;
        sim.after(Math.max(1, Math.round(dns.cacheUs / STEPS)), sim.kinds["names-expire"], centre, sim.now);
      }
    }
    return isOther;
  }

  /** That no server has started yet is no outage. */
  #tellSilence(isSilent: boolean): void {
    if (isSilent === this.#isSilent) return;
    this.#isSilent = isSilent;
    const { namespace, name } = this.#core.store.service(this.#server);
    const fact: ConditionFact = {
      of: `service/${namespace}/${name}`,
      condition: "noNames",
      cause: null,
      amount: 1,
      unit: "share",
      detail: "",
    };
    this.#core.observer.condition("names", isSilent ? fact : undefined);
  }

  readonly handlers = {
    "service-made": (service: number) => this.#tell(service),
    "names-expire": (centre: number, sinceUs: number) => {
      if (this.#silentUs[centre] !== sinceUs) return;
      const { sim } = this.#core;
      const { cacheUs } = this.#model.dns;
      this.#tell(this.#server);
      if (sim.now - sinceUs < cacheUs)
        sim.after(Math.max(1, Math.round(cacheUs / STEPS)), sim.kinds["names-expire"], centre, sinceUs);
    },
  };

  #tell(service: number): void {
    if (service === ALL) {
      for (const { id } of this.#core.store.services) this.#tell(id);
      return;
    }
    for (const listener of this.#listeners) listener(service);
  }

  #called(call: Call, pod: PodRecord, centre: number): number {
    if (!this.isMade(call.callee)) return 0;
    if (call.by === "environment" && !this.#hasVariables(call, pod)) return 0;
    // With internalTrafficPolicy Local it matters on which node the caller is.
    if (this.#staysOnNode(call.callee)) {
      const key = `${call.from}>${call.callee}/${pod.node}`;
      const known =
        this.#onNode.get(key) ??
        this.#chance(call, centre, this.#answered.shareAt(call.callee, centre, call.from, pod.node));
      this.#onNode.set(key, known);
      return known;
    }
    if (call.chances.length === 0) {
      const answered = this.#answered.shares(call.callee, call.from);
      for (const [from, share] of answered.entries()) call.chances.push(this.#chance(call, from, share));
    }
    return call.chances[centre] ?? 0;
  }

  /** internalTrafficPolicy Local. */
  #staysOnNode(service: number): boolean {
    return this.#core.store.service(service).routing?.internalLocal === true;
  }

  /** `answered`: share of the requests that come from the centre. */
  #chance(call: Call, centre: number, answered: number): number {
    const named = call.by === "dns" ? this.#named(call, centre) : 1;
    // With session affinity each further try comes to the pod that failed the first.
    const isSticky = this.#core.store.service(call.callee).routing?.sticky === true;
    const [once, always] = isSticky ? [named, answered] : [named * answered, 1];
    let lost = 1;
    for (let tries = 0; tries <= call.retries; tries++) lost *= 1 - once;
    return (1 - lost) * always;
  }

  #hasVariables({ callee }: Call, pod: PodRecord): boolean {
    // Scenarios are refused that read variables of headless Services or of other namespaces.
    return hasVariables({
      serviceMadeUs: this.#madeUs.get(callee) ?? -1,
      containerStartedUs: this.#started.startedUs(pod),
      sameNamespace: true,
      headless: false,
    });
  }

  /** The chance that a call finds the address by name. */
  #named({ callee, from }: Call, centre: number): number {
    const { now } = this.#core.sim;
    if ((this.#knownUs.get(callee) ?? -1) > now) return 0;
    if (this.#server < 0) return 1;
    const { nodeLocal, cacheUs, lookups } = this.#model.dns;
    const sinceUs = this.#silentUs[centre] ?? -1;
    // A node's cache asks until some server answers, and has most names before they are asked for.
    const looked = !nodeLocal
      ? this.#answered.shareAt(this.#server, centre, from)
      : sinceUs < 0
        ? 1
        : heldShare(cacheUs, now - sinceUs);
    return 1 - lookups * (1 - looked);
  }

  #idOf({ namespace, service }: { readonly namespace: string; readonly service: string }): number {
    const found = this.#core.store.services.find(
      (one) => one.namespace === namespace && one.name === service,
    );
    assert(found !== undefined, `service ${namespace}/${service} exists`);
    return found.id;
  }

  /** Who stands above each service, from the calls and the selectors. */
  #reachBack(): ReadonlySet<number>[] {
    const { store } = this.#core;
    const { deployments, replicaSets, statefulSets, daemonSets, jobs, pods } = store;
    const owners = [...deployments, ...replicaSets, ...statefulSets, ...daemonSets, ...jobs, ...pods];
    const above = store.services.map(() => new Set<number>());
    for (const [workload, { calls }] of this.#needs) {
      const templates = owners.filter((owner) => owner.workload === workload);
      const fronts = store.services.filter((service) =>
        templates.some(
          ({ namespace, template }) =>
            namespace === service.namespace && service.matches?.(template.labels) === true,
        ),
      );
      this.#fronts.set(
        workload,
        fronts.map(({ id }) => id),
      );
      for (const { callee, by } of calls) {
        for (const needed of by === "dns" && this.#server >= 0 ? [callee, this.#server] : [callee]) {
          for (const { id } of fronts) above[needed]?.add(id);
        }
      }
    }
    return above.map((direct) => {
      const all = new Set(direct);
      for (const one of all) for (const next of above[one] ?? []) all.add(next);
      return all;
    });
  }
}

const NONE: ReadonlySet<number> = new Set();
/** The subject of an event that concerns all services. */
const ALL = -1;

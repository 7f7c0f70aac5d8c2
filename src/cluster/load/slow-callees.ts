/**
 * Explains why a callee is slow, for the note of the cause `slowDependency`. The reason is the part of the call that
 * takes longest on average. If that is a call which the callee makes itself, the explanation follows that call.
 */
import { formatDuration, type Micros, SECOND } from "../../base/units/time.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import { meanDurationUs, SILENCE_US } from "../network/rules/outcome.ts";
import type { WorstQueue } from "../requests/overload-diagnosis.ts";
import type { PodRecord } from "../store/records.ts";
import type { PodLoad, PodLoads } from "./load-pods.ts";
import { commitOutcome, RESOLVER_TIMEOUT_US, type ResponseOutcomes, type Sent } from "./response-outcomes.ts";
import { RETRIED_MIN_RATIO } from "./step-outcomes.ts";

/** An episode of waiting ends after a pause of this length, like a row of causes.csv. */
const PAUSE_MAX_US = 10 * SECOND;
/** A queue that gets at least this fraction of its capacity hardly shrinks. */
const SATURATED = 0.95;

type Part = "lookup" | "silence" | "network" | "queue" | "work" | "calls" | "commit";

type CallDelay =
  | { readonly pod: PodRecord }
  | { readonly commit: Commit }
  | { readonly by: "lookup" | "silence" | "network"; readonly of: string };

interface Episode {
  untilUs: Micros;
  /** The number of load steps in which each note applied. */
  readonly steps: Map<string, number>;
}

export class SlowCallees {
  readonly #core: ClusterCore;
  readonly #pods: PodLoads;
  readonly #outcomes: ResponseOutcomes;
  /** By the calling workload and the callee. */
  readonly #episodes = new Map<string, Episode>();

  constructor(core: ClusterCore, pods: PodLoads, outcomes: ResponseOutcomes) {
    this.#core = core;
    this.#pods = pods;
    this.#outcomes = outcomes;
  }

  /** Describes the pod's queue, with the explanation if its requests are waiting for a callee. */
  worstQueueOf(load: PodLoad, failed: number): WorstQueue {
    const { pod, capacityPerSecond, queue, isDraining, blockedBy } = load;
    const own = { pod, failed, capacityPerSecond, utilisation: queue?.load ?? 0, isDraining, blockedBy };
    const commit = load.heldBy ?? (blockedBy < 0 ? undefined : this.#awaitedCommit(pod, blockedBy, []));
    if (commit !== undefined) return { ...own, commit };
    return blockedBy < 0 ? own : { ...own, whyCalleeIsSlow: () => this.#usualNote(pod, blockedBy) };
  }

  /**
   * Returns the mean time of all calls of a pod, and where the slowest of them spends most of its time: at a pod of
   * the callee, or on the way there. It is undefined if the pod makes no calls.
   */
  slowestCallOf(caller: PodRecord): ({ readonly meanUs: number } & CallDelay) | undefined {
    const callee = this.#slowestCalleeOf(caller);
    if (callee === undefined) return undefined;
    const { meanUs, sent } = this.#outcomes.ofCalls(caller);
    const own = sent.filter(({ route }) => route.call.callee === callee);
    const part = largestOf(this.#timeByPart(own, callee));
    const commit = part === "commit" ? slowestCommit(own) : undefined;
    if (commit !== undefined) return { meanUs, commit };
    const pod = this.#pods.totalsOf(callee).busiest?.pod ?? own.at(-1)?.to.pods[0]?.pod;
    const { namespace, name } = this.#core.store.service(callee);
    const by = part === "lookup" || part === "network" ? part : "silence";
    return pod === undefined || by === part
      ? { meanUs, by, of: `service/${namespace}/${name}` }
      : { meanUs, pod };
  }

  /** Returns the commit in which the calls spend most of their time, at the callee or further down the chain. */
  #awaitedCommit(caller: PodRecord, callee: number, visited: readonly number[]): Commit | undefined {
    if (visited.includes(callee)) return undefined;
    const sent = this.#outcomes.ofCalls(caller).sent.filter(({ route }) => route.call.callee === callee);
    const part = largestOf(this.#timeByPart(sent, callee));
    if (part === "commit") return slowestCommit(sent);
    if (part !== "queue" && part !== "calls") return undefined;
    const { busiest } = this.#pods.totalsOf(callee);
    if (part === "queue" && busiest?.blockedBy === -1) return busiest.heldBy;
    const pod = busiest?.pod ?? sent.at(-1)?.to.pods[0]?.pod;
    const next = pod && this.#slowestCalleeOf(pod);
    return pod && next !== undefined ? this.#awaitedCommit(pod, next, [...visited, callee]) : undefined;
  }

  /** A row keeps its last note, but an overload ends with other reasons than it mostly had. */
  #usualNote(pod: PodRecord, callee: number): string | undefined {
    const { now } = this.#core.sim;
    const key = `${pod.workload}\n${callee}`;
    const known = this.#episodes.get(key);
    const episode: Episode =
      known && now - known.untilUs <= PAUSE_MAX_US ? known : { untilUs: -1, steps: new Map() };
    this.#episodes.set(key, episode);
    const note = episode.untilUs === now ? undefined : this.#explain(pod, callee, []);
    if (note !== undefined) episode.steps.set(note, (episode.steps.get(note) ?? 0) + 1);
    episode.untilUs = now;
    return largestOf(episode.steps);
  }

  /** `visited` lists the callees that the explanation has already named. */
  #explain(caller: PodRecord, callee: number, visited: readonly number[]): string | undefined {
    if (visited.includes(callee)) return undefined;
    const sent = this.#outcomes.ofCalls(caller).sent.filter(({ route }) => route.call.callee === callee);
    const calls = sent.filter(({ to }) => to.service === callee);
    const name = this.#nameOf(callee);
    const { busiest } = this.#pods.totalsOf(callee);
    const part = largestOf(this.#timeByPart(sent, callee));
    if (part === "lookup") return `The DNS lookups for ${name} were slow`;
    if (part === "silence") return `Calls waited for pods of ${name} that were unreachable`;
    if (part === "network") return `The network path to ${name} was slow or lost packets`;
    if (part === "work" && busiest?.cost !== undefined)
      return `${name} needs ${formatDuration(busiest.cost.serviceUs)} for a request even without a queue`;
    if (part === "queue" && busiest?.blockedBy === -1) return this.#whyQueued(callee, busiest, calls);
    const pod = busiest?.pod ?? calls[0]?.to.pods[0]?.pod;
    const next = pod && this.#slowestCalleeOf(pod);
    if (part === undefined || pod === undefined || next === undefined) return undefined;
    const further = this.#explain(pod, next, [...visited, callee]);
    return `${name} was itself waiting for ${this.#nameOf(next)}${further === undefined ? "" : `. ${further}`}`;
  }

  /** Returns the mean time that the calls spend in each part, for each request of the caller. */
  #timeByPart(sent: readonly Sent[], callee: number): Map<Part, number> {
    const times = new Map<Part, number>();
    for (const { route, to, requests, isWrite } of sent) {
      const isLookup = to.service !== callee;
      const limitUs = Math.min(route.call.timeoutUs ?? Infinity, isLookup ? RESOLVER_TIMEOUT_US : Infinity);
      const add = (own: Part, fraction: number, us: number): void => {
        const part = isLookup ? "lookup" : own;
        times.set(part, (times.get(part) ?? 0) + requests * fraction * Math.min(us, limitUs));
      };
      add("silence", to.silent, route.call.timeoutUs ?? SILENCE_US);
      for (const { pod, fraction, hop, commit } of to.pods) {
        const workUs = this.#pods.find(pod.id)?.cost?.serviceUs ?? 0;
        add("network", fraction, meanDurationUs(hop.outcome));
        if (isWrite) add("commit", fraction, meanDurationUs(commitOutcome(commit, route)));
        add("work", fraction, workUs);
        add("queue", fraction, meanDurationUs(this.#outcomes.ofQueue(pod)) - workUs);
        add("calls", fraction, this.#outcomes.ofCalls(pod).meanUs);
      }
    }
    return times;
  }

  #whyQueued(callee: number, busiest: PodLoad, calls: readonly Sent[]): string {
    const name = this.#nameOf(callee);
    const { demand, capacity } = this.#pods.totalsOf(callee);
    const isSaturated = (busiest.queue?.load ?? 0) >= SATURATED;
    const sumOf = (key: "requests" | "demand"): number => calls.reduce((sum, one) => sum + one[key], 0);
    const isRetried = sumOf("requests") > RETRIED_MIN_RATIO * sumOf("demand");
    const queuedUs = meanDurationUs(this.#outcomes.ofQueue(busiest.pod));
    const isAbandoned = calls.every(({ route }) => queuedUs > (route.call.timeoutUs ?? Infinity));
    const waste = isAbandoned ? ". Its queues were full of requests whose callers had given up" : "";
    if (demand >= capacity)
      return `${name} had too little capacity for the calls, even without retries${waste}`;
    if (isSaturated && isRetried)
      return `Retries kept ${name} overloaded, although it could have served the first attempts${waste}`;
    if (busiest.isDraining) return `${name} was still working off a backlog${waste}`;
    return `${name} had pods that were ${isSaturated ? "at" : "close to"} their capacity${waste}`;
  }

  #slowestCalleeOf(pod: PodRecord): number | undefined {
    const { sent } = this.#outcomes.ofCalls(pod);
    const totalUs = (callee: number): number => {
      const own = sent.filter(({ route }) => route.call.callee === callee);
      return [...this.#timeByPart(own, callee).values()].reduce((sum, us) => sum + us, 0);
    };
    const callees = new Set(sent.map(({ route }) => route.call.callee));
    return largestOf(new Map([...callees].map((callee) => [callee, totalUs(callee)])));
  }

  #nameOf(service: number): string {
    const { namespace, name } = this.#core.store.service(service);
    return `Service ${namespace}/${name}`;
  }
}

function slowestCommit(sent: readonly Sent[]): Commit | undefined {
  const commits = sent.flatMap(({ to }) => to.pods.flatMap(({ commit }) => commit ?? []));
  return largestOf(new Map(commits.map((commit) => [commit, meanDurationUs(commit.outcome())])));
}

/** Returns the first key with the largest positive value. */
function largestOf<Key>(values: ReadonlyMap<Key, number>): Key | undefined {
  let [largest, most]: [Key | undefined, number] = [undefined, 0];
  for (const [key, value] of values) if (value > most) [largest, most] = [key, value];
  return largest;
}

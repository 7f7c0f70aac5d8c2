/**
 * Finds out what makes a Service miss an objective on its response time.
 *
 * In each load step, a pod whose responses are slower than the objective allows is examined. Its own work is to blame
 * if it is the longest part, and an idle pod would miss the objective too. Otherwise the blame goes to the longer of its
 * queue and its calls. A call is followed to the callee, and a queue to whatever limits the pod's throughput.
 */
import type { LatencyBound, Slowness } from "../../base/metrics/state-facts.ts";
import { milliValue } from "../../base/units/quantity.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import { UNLIMITED_CORES } from "../model/pod-resources.ts";
import { meanDurationUs } from "../network/rules/outcome.ts";
import { commitFacts } from "../requests/commit-facts.ts";
import { WatchedBound } from "../results/missed-bounds.ts";
import type { PodRecord } from "../store/records.ts";
import type { PodLoad, PodLoads } from "./load-pods.ts";
import { capacityOf, type RequestCost } from "./rules/cost.ts";
import { fractionAbove, type ResponseDistribution } from "./rules/histogram.ts";
import { responseTime } from "./rules/queue.ts";
import type { SlowCallees } from "./slow-callees.ts";

/** The fraction of requests that may exceed the bound. The other metrics are means. */
const ALLOWED_FRACTIONS: Readonly<Record<string, number>> = { responseTimeP95: 0.05, responseTimeP99: 0.01 };
const METRICS = ["responseTime", "responseTimeMax", ...Object.keys(ALLOWED_FRACTIONS)];

/** A pod with less than this fraction of the throughput that its limit allows is held back by its neighbours. */
const UNHINDERED_MIN = 0.99;

export class SlowResponses {
  /** By the name of the Service. */
  readonly bounds: ReadonlyMap<string, readonly WatchedBound[]>;
  readonly #core: ClusterCore;
  readonly #pods: PodLoads;
  readonly #callees: SlowCallees;
  /** The busiest other workload on the node, when a pod of a workload first had to share its CPU. */
  readonly #neighbours = new Map<string, string | undefined>();

  constructor(core: ClusterCore, pods: PodLoads, callees: SlowCallees, services: readonly string[]) {
    const { latencyBounds } = core.model.metrics;
    this.bounds = new Map(
      services.map((name) => [name, WatchedBound.all(latencyBounds, METRICS, `service/${name}`)]),
    );
    this.#core = core;
    this.#pods = pods;
    this.#callees = callees;
  }

  /** Records that a pod has served requests to a Service with these response times. */
  add(service: string, pod: PodRecord, requests: number, times: ResponseDistribution, commit?: Commit): void {
    for (const watched of this.bounds.get(service) ?? []) {
      const { metric, atMostUs } = watched.bound;
      const allowed = ALLOWED_FRACTIONS[metric];
      const excess =
        allowed === undefined ? times.meanUs - atMostUs : fractionAbove(times, atMostUs) - allowed;
      if (excess > 0)
        watched.add(this.#explain(pod, watched.bound, [], commit), requests * excess, this.#core.sim.now);
    }
  }

  /** A callee has no `bound` of its own, so its longest part is to blame. `visited` ends a cycle of calls. */
  #explain(
    pod: PodRecord,
    bound: LatencyBound | undefined,
    visited: readonly PodRecord[],
    commit?: Commit,
  ): Slowness {
    const load = this.#pods.find(pod.id);
    const workUs = load?.cost?.serviceUs ?? 0;
    const waitUs = Math.max(0, meanTimeUs(load) - workUs);
    const call = visited.includes(pod) ? undefined : this.#callees.slowestCallOf(pod);
    const callsUs = call?.meanUs ?? 0;
    if (commit !== undefined && meanDurationUs(commit.confirmed) > Math.max(workUs, waitUs, callsUs))
      return this.#ofCommit(commit);
    const work = { by: "work", of: pod.workload, workUs } as const;
    if (workUs >= Math.max(waitUs, callsUs) && (!bound || missesWhenIdle(workUs, bound))) return work;
    // A queue behind blocking calls is a consequence of those calls.
    if (call !== undefined && (callsUs > waitUs || (load?.blockedBy ?? -1) >= 0))
      return "pod" in call
        ? this.#explain(call.pod, undefined, [...visited, pod])
        : "commit" in call
          ? this.#ofCommit(call.commit)
          : { by: call.by, of: call.of };
    if (load?.heldBy !== undefined) return this.#ofCommit(load.heldBy);
    return load?.cost === undefined ? work : this.#limitOf(load, load.cost);
  }

  #ofCommit(commit: Commit): Slowness {
    const { of, link } = commit;
    return link ? { by: "commit", of, ...commitFacts(commit, this.#core) } : { by: "stalledCommit", of };
  }

  #limitOf({ pod, limitCores, capacityPerSecond }: PodLoad, cost: RequestCost): Slowness {
    const of = pod.workload;
    const cpu = this.#core.model.topology.nodes[pod.node]?.allocatable.cpu;
    const nodeCores = cpu === undefined ? UNLIMITED_CORES : milliValue(cpu) / 1_000;
    const alone = capacityOf(cost, Math.min(limitCores, nodeCores));
    if (capacityPerSecond < UNHINDERED_MIN * alone.perSecond)
      return { by: "nodeCpu", of, neighbour: this.#neighbourOf(pod) };
    if (alone.servers === cost.concurrency) return { by: "concurrency", of, concurrency: cost.concurrency };
    return limitCores < nodeCores
      ? { by: "cpuLimit", of, limitCores, nodeCores }
      : { by: "nodeCpu", of, neighbour: undefined };
  }

  /** Returns undefined if the workload's own pods use the most CPU on the node. */
  #neighbourOf({ workload, node }: PodRecord): string | undefined {
    if (!this.#neighbours.has(workload)) {
      const onNode = [...this.#pods.all].filter(({ pod }) => pod.node === node);
      const [busiest] = Array.from(
        Map.groupBy(onNode, ({ pod }) => pod.workload),
        ([of, loads]) => ({ of, cores: loads.reduce((sum, { cores }) => sum + cores, 0) }),
      ).sort((a, b) => b.cores - a.cores);
      this.#neighbours.set(workload, busiest?.of === workload ? undefined : busiest?.of);
    }
    return this.#neighbours.get(workload);
  }
}

function meanTimeUs(load: PodLoad | undefined): number {
  const { queue } = load ?? {};
  if (queue === undefined) return 0;
  return responseTime(queue.curve, queue.inSystem, queue.load, queue.serviceUs, Number.POSITIVE_INFINITY)
    .mean;
}

/** The work of a request takes an exponentially distributed time. */
function missesWhenIdle(workUs: number, { metric, atMostUs }: LatencyBound): boolean {
  const allowed = ALLOWED_FRACTIONS[metric];
  return allowed === undefined ? workUs > atMostUs : Math.exp(-atMostUs / workUs) > allowed;
}

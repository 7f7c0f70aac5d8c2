/**
 * Schedules and removes pods on a {@link BigCluster}, measures the time and compares the decisions with a
 * baseline.
 */
import type { Decision, PodInfo } from "../src/policies/framework/types.js";
import { type BigCluster, NODE, outcomeOf, type PluginSet } from "./big-cluster.js";
import type { Compiled } from "./compiled.js";
import { cpuSeconds } from "./measure.js";

/**
 * Keeps the first instance alive. V8 fixes the object size of a class at its seventh instance. If the earlier
 * instances have all been collected by then, it reserves no in-object fields, and classes with many private
 * fields become hash tables. Later measurements would be an eighth slower.
 */
const kept: Turnover[] = [];

export class Turnover {
  /** Counts all decisions, those that found no node, and those that a baseline decided differently. */
  readonly counters = { decisions: 0, refused: 0, otherwise: 0 };
  readonly #cluster: BigCluster;
  readonly #scheduler: ReturnType<BigCluster["framework"]>;

  constructor(
    cluster: BigCluster,
    plugins: PluginSet,
    referenceScan = false,
    percentageOfNodesToScore = 100,
  ) {
    this.#cluster = cluster;
    this.#scheduler = cluster.framework(plugins, referenceScan, percentageOfNodesToScore);
    if (kept.length === 0) kept.push(this);
  }

  /**
   * Returns the CPU time in µs per decision, including the pod's arrival and another pod's departure. It is a
   * mean, so that rare expensive decisions count.
   */
  timed(decisions: number): number {
    const seconds = cpuSeconds(() => {
      for (let i = 0; i < decisions; i++) {
        const pod = this.#cluster.arrival();
        this.#apply(pod, this.#scheduler.schedule(pod));
      }
    });
    return (seconds * 1e6) / decisions;
  }

  /**
   * Lets `other` schedule each pod too and counts the differences. It must use the same cluster and start
   * index.
   */
  compare(other: Turnover, decisions: number): void {
    for (let i = 0; i < decisions; i++) {
      const pod = this.#cluster.arrival();
      const decision = this.#scheduler.schedule(pod);
      if (outcomeOf(decision) !== outcomeOf(other.#scheduler.schedule(pod))) this.counters.otherwise++;
      this.#apply(pod, decision);
    }
  }

  /**
   * Schedules by resources alone, then lets scan.cpp repeat the same decisions. Returns the µs per decision
   * of scan.cpp.
   */
  async timeBaseline(program: Compiled, decisions: number): Promise<number> {
    const { cache } = this.#cluster;
    const words: number[] = [cache.nodeOrder.length, NODE.cpuMilli, NODE.memoryBytes, NODE.pods];
    for (let node = 0; node < cache.nodeOrder.length; node++)
      words.push(cache.requested(node, 0), cache.requested(node, 1), cache.podCount(node));
    words.push(decisions);
    const amounts = ({ shape }: PodInfo) => [shape.requestOf(0), shape.requestOf(1)];
    for (let i = 0; i < decisions; i++) {
      const pod = this.#cluster.arrival();
      const decision = this.#scheduler.schedule(pod);
      const left = this.#apply(pod, decision);
      words.push(...amounts(pod));
      if (decision.kind !== "scheduled" || left === undefined) words.push(-1, 0, -1, 0, 0);
      else words.push(decision.node, decision.feasible, left.node, ...amounts(left.pod));
    }
    const [nanoseconds = "", otherwise = ""] = (await program.run(words)).split(" ");
    this.counters.otherwise += Number(otherwise);
    return Number(nanoseconds) / 1_000;
  }

  /** Binds the pod if it found a node, and then removes a random pod. */
  #apply(pod: PodInfo, decision: Decision): ReturnType<BigCluster["departure"]> | undefined {
    this.counters.decisions++;
    if (decision.kind !== "scheduled") {
      this.counters.refused++;
      return undefined;
    }
    this.#cluster.place(pod, decision.node);
    return this.#cluster.departure();
  }
}

/** Pods come and go on a {@link BigCluster}: what that takes, and whether a baseline would decide the same. */
import type { Decision, PodInfo } from "../src/policies/framework/types.js";
import { type BigCluster, NODE, outcomeOf, type Rules } from "./big-cluster.js";
import type { Compiled } from "./compiled.js";
import { cpuSeconds } from "./measure.js";

/**
 * The first one stays. V8 settles how large a class's objects are with the seventh: where all before it have been collected it leaves no
 * room for fields, and those with many private ones become hash tables. Whoever is measured later would be an eighth slower.
 */
const kept: Turnover[] = [];

export class Turnover {
  /** Pods so far, those that no node took, and those for which a baseline decided otherwise. */
  readonly counters = { decisions: 0, refused: 0, otherwise: 0 };
  readonly #cluster: BigCluster;
  readonly #scheduler: ReturnType<BigCluster["framework"]>;

  constructor(cluster: BigCluster, rules: Rules, literalScan = false, percentageOfNodesToScore = 100) {
    this.#cluster = cluster;
    this.#scheduler = cluster.framework(rules, literalScan, percentageOfNodesToScore);
    if (kept.length === 0) kept.push(this);
  }

  /** µs of CPU time a decision, with the pod's coming and another one's going: the mean, so that rare dear ones count. */
  timed(decisions: number): number {
    const seconds = cpuSeconds(() => {
      for (let i = 0; i < decisions; i++) {
        const pod = this.#cluster.arrival();
        this.#carryOut(pod, this.#scheduler.schedule(pod));
      }
    });
    return (seconds * 1e6) / decisions;
  }

  /** The other one, on the same cluster and with the same start index, decides about each pod, too. */
  compare(other: Turnover, decisions: number): void {
    for (let i = 0; i < decisions; i++) {
      const pod = this.#cluster.arrival();
      const decision = this.#scheduler.schedule(pod);
      if (outcomeOf(decision) !== outcomeOf(other.#scheduler.schedule(pod))) this.counters.otherwise++;
      this.#carryOut(pod, decision);
    }
  }

  /** Decides by resources alone, and scan.cpp follows: the same pods on the same nodes. Returns what that needed for a decision, µs. */
  async followedBy(program: Compiled, decisions: number): Promise<number> {
    const { cache } = this.#cluster;
    const words: number[] = [cache.nodeOrder.length, NODE.cpuMilli, NODE.memoryBytes, NODE.pods];
    for (let node = 0; node < cache.nodeOrder.length; node++)
      words.push(cache.requested(node, 0), cache.requested(node, 1), cache.podCount(node));
    words.push(decisions);
    const amounts = ({ shape }: PodInfo) => [shape.requestOf(0), shape.requestOf(1)];
    for (let i = 0; i < decisions; i++) {
      const pod = this.#cluster.arrival();
      const decision = this.#scheduler.schedule(pod);
      const left = this.#carryOut(pod, decision);
      words.push(...amounts(pod));
      if (decision.kind !== "scheduled" || left === undefined) words.push(-1, 0, -1, 0, 0);
      else words.push(decision.node, decision.feasible, left.node, ...amounts(left.pod));
    }
    const [nanoseconds = "", otherwise = ""] = (await program.run(words)).split(" ");
    this.counters.otherwise += Number(otherwise);
    return Number(nanoseconds) / 1_000;
  }

  /** Where the pod has found a node, another one leaves. */
  #carryOut(pod: PodInfo, decision: Decision): ReturnType<BigCluster["departure"]> | undefined {
    this.counters.decisions++;
    if (decision.kind !== "scheduled") {
      this.counters.refused++;
      return undefined;
    }
    this.#cluster.place(pod, decision.node);
    return this.#cluster.departure();
  }
}

/**
 * Passes load on along calls: the requests that a pod serves in a step cause requests to its callees and to
 * CoreDNS in the same step. Callers are therefore served before their callees. In a cycle that is impossible for
 * one of the calls, whose requests then arrive one step later.
 */
import type { ClusterCore } from "../core.ts";
import type { Discovery } from "../discovery/discovery.ts";
import { CALLERS, type PodLoad, type PodLoads } from "./load-pods.ts";
import type { CallsResult, ResponseOutcomes } from "./response-outcomes.ts";

export class CallLoad {
  readonly #core: ClusterCore;
  readonly #pods: PodLoads;
  readonly #outcomes: ResponseOutcomes;
  /** The length of the longest chain of calls that starts at each workload. */
  readonly #heights = new Map<string, number>();
  readonly #heightMax: number;

  constructor(
    core: ClusterCore,
    discovery: Discovery,
    pods: PodLoads,
    outcomes: ResponseOutcomes,
    workloadsOf: (service: number) => readonly string[],
  ) {
    this.#core = core;
    this.#pods = pods;
    this.#outcomes = outcomes;
    const heightOf = (workload: string): number => {
      const known = this.#heights.get(workload);
      if (known !== undefined) return known;
      this.#heights.set(workload, 0);
      const callees = discovery.callsFrom(workload).flatMap(({ callee }) => workloadsOf(callee));
      const height =
        discovery.callsFrom(workload).length === 0 ? 0 : 1 + Math.max(0, ...callees.map(heightOf));
      this.#heights.set(workload, height);
      return height;
    };
    this.#heightMax = Math.max(0, ...discovery.calls.map(({ from }) => heightOf(from)));
  }

  /** Calls `serve` for every pod, and sends the calls for the requests that it has served. */
  serveInOrder(serve: (load: PodLoad, calls: CallsResult) => void): void {
    for (let height = this.#heightMax; height >= 0; height--) {
      const totals = new Map<CallsResult, { served: number; demand: number }>();
      for (const load of this.#pods.all) {
        if ((this.#heights.get(load.pod.workload) ?? 0) !== height) continue;
        const calls = this.#outcomes.ofCalls(load.pod);
        serve(load, calls);
        const total = totals.getOrInsertComputed(calls, () => ({ served: 0, demand: 0 }));
        for (const { last } of load.parts) {
          total.served += last.served;
          total.demand += last.demand;
        }
      }
      for (const [calls, { served, demand }] of totals) this.#send(calls, served, demand);
    }
  }

  #send({ sent }: CallsResult, served: number, demand: number): void {
    const { sim, model } = this.#core;
    for (const one of sent) {
      // As for users, retries add no load during the warm-up, when the first pods are only just starting.
      const requests =
        served * (sim.now > model.warmUpUs ? one.requests : Math.min(one.requests, one.demand));
      if (requests <= 0) continue;
      for (const { pod, fraction, commit } of one.to.pods) {
        const part = this.#pods.partOf(this.#pods.of(pod, sim.now), one.to.service, CALLERS);
        part.arrivals += requests * fraction;
        part.commit = commit;
        if (!one.isWrite) part.reads += requests * fraction;
        part.demand += demand * one.demand * fraction;
      }
    }
  }
}

/** Counts the work of this thread by wrapping a few methods, so that the product needs no counters of its own. */
import { vi } from "vitest";
import { Cluster } from "../../src/cluster/cluster.ts";
import { ClusterBase } from "../../src/cluster/cluster-base.ts";
import type { Simulated } from "../../src/cluster/simulate.ts";
import { Simulation } from "../../src/engine/simulation.ts";
import { SchedulingFramework } from "../../src/policies/framework/framework.ts";

export interface Work {
  /** It includes paired runs, and those that only start a cluster. */
  readonly simulations: number;
  readonly clusterEvents: number;
  readonly etcdEvents: number;
  readonly computedLoadSteps: number;
  readonly schedulingCycles: number;
  /** The cycles outside any simulation, in samples of placements and in the search of a plan. */
  readonly timelessSchedulingCycles: number;
}

/** `job` must start no workers. It gets a function that returns the number of simulations so far. */
export async function countWork<Result>(
  job: (simulationsSoFar: () => number) => Promise<Result>,
): Promise<Work & { result: Result }> {
  const started: Simulated[] = [];
  const cycles = { schedulingCycles: 0, timelessSchedulingCycles: 0 };
  let depth = 0;
  const { start } = ClusterBase.prototype;
  const { run } = Simulation.prototype;
  const { schedule } = SchedulingFramework.prototype;
  // A spy would keep the arguments of every call.
  ClusterBase.prototype.start = function (this: Simulated) {
    started.push(this);
    start.call(this);
  };
  Simulation.prototype.run = function (untilUs) {
    depth++;
    try {
      run.call(this, untilUs);
    } finally {
      depth--;
    }
  };
  SchedulingFramework.prototype.schedule = function (pod) {
    cycles[depth > 0 ? "schedulingCycles" : "timelessSchedulingCycles"]++;
    return schedule.call(this, pod);
  };
  // Whether a shared warm-up is still there must not depend on the garbage collector.
  vi.stubGlobal("WeakRef", StrongRef);
  try {
    const result = await job(() => workOf(started).simulations);
    return { result, ...workOf(started), ...cycles };
  } finally {
    ClusterBase.prototype.start = start;
    Simulation.prototype.run = run;
    SchedulingFramework.prototype.schedule = schedule;
    vi.unstubAllGlobals();
  }
}

class StrongRef<Target> {
  readonly target: Target;

  constructor(target: Target) {
    this.target = target;
  }

  deref(): Target {
    return this.target;
  }
}

/** The clusters of a set share one simulation. */
function workOf(started: readonly Simulated[]) {
  const simulations = [...new Set(started.map(({ sim }) => sim))];
  const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
  return {
    simulations: simulations.length,
    clusterEvents: sum(simulations.map(({ steps }) => steps)),
    etcdEvents: sum(started.flatMap((one) => (one instanceof Cluster ? one.etcd.steps : []))),
    computedLoadSteps: sum(started.flatMap(({ load }) => load?.computedSteps ?? [])),
  };
}

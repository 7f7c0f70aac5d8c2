/** Generated job logs, and their replay in a cluster without delays. */
import { SECOND } from "../../../src/base/units/time.ts";
import type { RunOptions } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import type { PluginFactory } from "../../../src/policies/framework/plugin.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { compiledOf } from "../scenarios.ts";

/** Times are in seconds. */
export interface LoggedJob {
  readonly at: number;
  readonly run: number;
  readonly size: number;
  readonly requested?: number;
  readonly user?: string;
}

/** Times are multiples of 10s, so that many jobs arrive and end together. Some jobs exceed their request. */
export function generatedLog(seed: number, cpus: number, count = 60): LoggedJob[] {
  const random = new RandomStreams(`log/${seed}`).stream("jobs");
  let at = 0;
  return Array.from({ length: count }, () => {
    at += 10 * random.below(6);
    const run = 10 * (1 + random.below(15));
    const size = 1 + random.below(random.uniform() < 0.3 ? cpus : 3);
    return {
      at,
      run,
      size,
      requested: Math.max(10, run + 10 * (random.below(20) - 2)),
      user: `u${random.below(4)}`,
    };
  });
}

export function tasksOf(log: readonly LoggedJob[]): string {
  const rows = log.map(
    ({ at, run, size, requested = run, user = "u" }, index) =>
      `${at},${run},${size},1000,0,0,${index + 1},${user},${requested}\n`,
  );
  return `at_seconds,seconds,pods,cpu_milli,memory_mib,priority,job,user,requested_seconds\n${rows.join("")}`;
}

export interface Replay {
  /** An entry of `spec.policies`. A policy of `own` needs `file: own.ts`. */
  readonly policy: string;
  readonly own?: PluginFactory;
  readonly nodes: number;
  readonly cpu?: number;
  readonly options?: RunOptions;
  /** Further lines of `spec.workload`. */
  readonly workload?: string;
}

export function replay(
  log: readonly LoggedJob[],
  { policy, own, nodes, cpu = 1, options, workload = "" }: Replay,
) {
  const { model, policies } = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: log }
spec:
  horizon: ${(log.at(-1)?.at ?? 0) + 60}s
  finishJobs: true
  tieBreak: first
  controlPlane:
    mode: ideal
    controllerManager: { sync: 0s, jobSyncDelay: 0s }
    scheduler: { cycle: 0s, cyclePerNode: 0s }
  kubelet: { sandbox: 0s, imagePull: 0s, container: 0s, relist: 0s, readiness: 0s, termination: 0s }
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: node, count: ${nodes}, allocatable: { cpu: "${cpu}", memory: 64Gi } }] }] }] }
  workload:
    traces: [{ tasks: { file: tasks.csv, order: recorded, requeue: true } }]
    ${workload}
  policies: [${policy}]
`,
    {
      "tasks.csv": tasksOf(log),
      "own.ts": "",
    },
  );
  const [compiled] = policies;
  if (compiled === undefined) throw new Error("the scenario has a policy");
  const run = simulate(model, compiled, 0, options, registryWith(own && [own]));
  /** When the last attempt of each job started. */
  const starts = (run.jobs ?? []).map(({ attempts }) => (attempts.at(-1)?.startUs ?? Number.NaN) / SECOND);
  return { ...run, starts };
}

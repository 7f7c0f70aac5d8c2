/**
 * Executes one run in a worker thread, for any kind of experiment. Each simulator is imported when it is
 * first needed, so an etcd run does not have to load the Kubernetes cluster simulator.
 */
import { assert, present } from "../../base/assert.ts";
import type { FailureCost, MetricValue, Replication } from "../../base/metrics/replication.ts";
import type { CommitLatency } from "../../cluster/etcd/commit-latency.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { EtcdStudyModel } from "../../etcd/standalone/model.ts";
import type { EtcdReplication } from "../../etcd/standalone/results.ts";
import type { CostedRun } from "./failure-cost.ts";
import type { RunIndex } from "./runs.ts";
import { type JobContext, PLAIN_CONTEXT } from "./worker-messages.ts";

/** One variant, as plain data that can be sent to a worker. */
type AnySimulation =
  | ({ readonly kind: "cluster" } & ScenarioModel)
  | ({ readonly kind: "clusterSummary"; readonly seriesColumn?: string } & ScenarioModel)
  | ({ readonly kind: "failureCost"; readonly ended: readonly (CostedRun & RunIndex)[] } & ScenarioModel)
  /** `study` holds only the variant to run. */
  | { readonly kind: "etcd"; readonly study: EtcdStudyModel }
  | { readonly kind: "commitLatency"; readonly model: Model };

export type SimulationKind = AnySimulation["kind"];
export type Simulation<Kind extends SimulationKind = SimulationKind> = AnySimulation & {
  readonly kind: Kind;
};

export interface SimulationOutputs {
  readonly cluster: Replication;
  readonly clusterSummary: RunSummary;
  readonly failureCost: { readonly failureCost: FailureCost | undefined };
  readonly etcd: EtcdReplication;
  readonly commitLatency: { readonly latencies: readonly CommitLatency[] };
}

/**
 * The result of a cluster run without its pods, events and full time series, which are expensive to send
 * between threads.
 */
export interface RunSummary extends Omit<Replication, "series" | "pods" | "nodes" | "events"> {
  /** The names of all columns of the time series, and the values of `seriesColumn`. */
  readonly series: { readonly columns: readonly string[]; readonly values: readonly number[] };
}

export async function runJob(
  simulation: Simulation,
  run: RunIndex,
  context: JobContext = PLAIN_CONTEXT,
): Promise<SimulationOutputs[SimulationKind]> {
  switch (simulation.kind) {
    case "cluster":
      return checked(await (await preload()).simulateCluster(simulation, run, context));
    case "clusterSummary": {
      const replication = await (await preload()).simulateCluster(simulation, run, context);
      return summaryOf(checked(replication), simulation.seriesColumn);
    }
    case "failureCost":
      return { failureCost: await (await preload()).simulateCost(simulation, run, context) };
    case "etcd": {
      const { runEtcdVariant } = await import("../../etcd/standalone/run.ts");
      return checked(
        await context.blocking(() =>
          runEtcdVariant(simulation.study, 0, run.replication, context.onProgress),
        ),
      );
    }
    case "commitLatency": {
      const { commitLatencies } = await import("../../cluster/etcd/commit-latency.ts");
      return { latencies: commitLatencies(simulation.model) };
    }
  }
}

/** Loads the cluster simulator. A worker that is started ahead of its runs calls this while it waits. */
export function preload(): Promise<typeof import("./simulate-cluster.ts")> {
  return import("./simulate-cluster.ts");
}

/**
 * Asserts that all metrics of the run are finite; anything else is a bug. Checking here fails only this run,
 * whereas the CSV writer would fail for the whole experiment.
 */
function checked<Run extends { readonly metrics: readonly MetricValue[] }>(run: Run): Run {
  for (const { metric, of, value } of run.metrics) {
    assert(Number.isFinite(value), `metric ${metric} of ${of} is ${value}`);
  }
  return run;
}

function summaryOf(
  { series, pods: _pods, nodes: _nodes, events: _events, ...run }: Replication,
  column?: string,
): RunSummary {
  const { columns, rows } = series;
  const index = column === undefined ? -1 : columns.indexOf(column);
  const values = index < 0 ? [] : rows.map((row) => present(row[index], "a row has every column"));
  return { ...run, series: { columns, values } };
}

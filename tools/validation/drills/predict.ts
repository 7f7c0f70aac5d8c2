/** Simulates the first replication of a drill's Scenario or EtcdStudy, which is the one of `seatrial run`. */
import type { MetricValue } from "../../../src/base/metrics/replication.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { runEtcdVariant } from "../../../src/etcd/standalone/run.ts";
import { kindOfFile } from "../../../src/experiments/input/file-kind.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../../src/scenario/etcd-study/etcd-study.ts";
import { UnusableFile } from "../etcd/fields.ts";
import { compileScenario, SCENARIO_PATH, sourceOf } from "../recorded-scenarios.ts";

/** A value that the run does not report is NaN, which agrees with no recorded value. */
export interface Prediction {
  /** In seconds. */
  readonly writesStopped: number;
  readonly writesLost: number;
  /** The kinds of the steps that were refused. */
  readonly refused: readonly string[];
}

export function predict(scenario: string): Prediction {
  const isEtcd = kindOfFile(SCENARIO_PATH, sourceOf(scenario)) === "EtcdStudy";
  return isEtcd ? predictEtcd(scenario) : predictStore(scenario);
}

function predictStore(scenario: string): Prediction {
  const { model, policy } = compileScenario(scenario);
  const { metrics, runbooks = [] } = runModel(model, policy, 0, {}).results(0);
  const stores = metrics.filter(({ metric, of }) => metric === "writesStopped" && of !== "etcd");
  if (stores.length !== 1)
    throw new UnusableFile([`expected one store in its scenario, but found ${stores.length}`]);
  const own = metrics.filter(({ of }) => of === stores[0]?.of);
  return {
    writesStopped: valueIn(own, "writesStopped") ?? Number.NaN,
    writesLost: valueIn(own, "writesLost") ?? Number.NaN,
    refused: runbooks.flatMap(({ steps }) => steps).flatMap(({ kind, refusal }) => (refusal ? kind : [])),
  };
}

function predictEtcd(scenario: string): Prediction {
  const { study, problems } = loadEtcdStudy(SCENARIO_PATH, sourceOf(scenario));
  if (study === undefined) throw new UnusableFile(problems.list().map(formatProblem));
  const { metrics, occurrences } = runEtcdVariant(study, 0, 0);
  return {
    writesStopped: valueIn(metrics, "noSpace") ?? Number.NaN,
    // Only a forced recovery loses writes, so other runs lack the metric.
    writesLost: valueIn(metrics, "lostWrites") ?? 0,
    refused: occurrences.flatMap(({ kind, refusal }) => (refusal ? kind : [])),
  };
}

function valueIn(metrics: readonly MetricValue[], name: string): number | undefined {
  return metrics.find(({ metric }) => metric === name)?.value;
}

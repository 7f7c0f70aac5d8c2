/**
 * Studies with known answers, which test the simulator's statistical analysis. One compares two equivalent
 * policies, where no difference should be found. The same results are reused with an injected difference,
 * which should be found. Another simulates a queue whose mean length is given by a formula.
 */

import { present } from "../../../src/base/assert.ts";
import { waitingProbability } from "../../../src/cluster/load/rules/waiting.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import type { StudyPlan } from "../../../src/experiments/execution/study-plan.ts";
import { testedDifference } from "../../../src/experiments/statistics/clearly-better.ts";
import { meanInterval } from "../../../src/experiments/statistics/statistics.ts";
import { StudySummariser } from "../../../src/experiments/statistics/study-summary.ts";
import type { FileSource } from "../../../src/kube/read/files.ts";
import type { PluginFactory } from "../../../src/policies/framework/plugin.ts";
import { podNumber } from "../../../src/policies/framework/pod-number.ts";
import { definePolicy } from "../../../src/policies/policy.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";

/** The totals of a batch of studies. */
export interface TrialCounts {
  readonly studies: number;
  /** The number of studies that reported a difference between the identical policies. */
  readonly falseAlarms: number;
  /** The number of confidence intervals that contain the queue's theoretical mean. */
  readonly covered: number;
  /** The sum of the mean queue lengths of all runs. */
  readonly queueSum: number;
  /** The primary metric of the first and the second policy in each replication. */
  readonly values: readonly (readonly [number, number])[];
}

export interface TrialBatch {
  readonly from: number;
  readonly to: number;
}

/**
 * The number of replications in each comparison of two policies (`POLICY_REPLICATIONS`) and in each study of
 * the queue (`QUEUE_REPLICATIONS`).
 */
export const POLICY_REPLICATIONS = 8;
export const QUEUE_REPLICATIONS = 10;
const PRIMARY = "podsPending";

const SERVERS = 2;
const UTILISATION = 0.3;
/** The mean length of an M/M/c queue is ρ/(1 − ρ) times the probability of waiting (Erlang C). */
export const QUEUE_MEAN = (waitingProbability(SERVERS, UTILISATION) * UTILISATION) / (1 - UTILISATION);

/** Runs the studies numbered `from` to `to` - 1, each with its own seed. */
export function runTrials({ from, to }: TrialBatch): TrialCounts {
  let [falseAlarms, covered, queueSum] = [0, 0, 0];
  const values: [number, number][] = [];
  const coins = compiledOf(COINS);
  const queue = compiledOf(QUEUE);
  const registry = registryWith([coin("Coin-a"), coin("Coin-b")]);
  for (let study = from; study < to; study++) {
    const pairs = Array.from({ length: POLICY_REPLICATIONS }, (_, replication): [number, number] => {
      const [a, b] = coins.policies.map((policy) =>
        primaryOf(simulate(seeded(coins, study), policy, replication, {}, registry)),
      );
      return [a ?? 0, b ?? 0];
    });
    values.push(...pairs);
    if (isDifferent(pairs)) falseAlarms += 1;
    const lengths = Array.from({ length: QUEUE_REPLICATIONS }, (_, replication) =>
      primaryOf(simulate(seeded(queue, study), present(queue.policies[0], "a policy"), replication)),
    );
    queueSum += lengths.reduce((sum, length) => sum + length, 0);
    const interval = present(meanInterval(lengths), "several runs have an interval");
    if (interval.low <= QUEUE_MEAN && QUEUE_MEAN <= interval.high) covered += 1;
  }
  return { studies: to - from, falseAlarms, covered, queueSum, values };
}

const PLAN: StudyPlan = {
  name: "trial",
  question: "",
  seed: "",
  design: "factorial",
  axes: [],
  policies: ["a", "b"],
  primary: { metric: PRIMARY, of: "cluster" },
  also: [],
  replications: POLICY_REPLICATIONS,
};

/** Whether a study reports a significant difference in its primary metric between the two policies. */
export function isDifferent(pairs: readonly (readonly [number, number])[]): boolean {
  const summariser = new StudySummariser(PLAN);
  const runs = PLAN.policies.flatMap((policy, side) =>
    pairs.map((pair, replication) => ({
      policy,
      replication,
      metrics: [{ metric: PRIMARY, of: "cluster", unit: "pods", value: pair[side] ?? 0 }],
    })),
  );
  summariser.add(0, runs);
  return summariser.finish().primary.some(({ difference }) => testedDifference(difference, 1).significant);
}

function seeded({ model }: ScenarioModel, study: number): ScenarioModel["model"] {
  return { ...model, seed: `${model.seed}-${study}` };
}

function primaryOf({ metrics }: ReturnType<typeof simulate>): number {
  return present(
    metrics.find(({ metric }) => metric === PRIMARY),
    "every run has the primary metric",
  ).value;
}

/**
 * A policy that scores each pod and node randomly. Two instances have the same distribution but independent
 * random streams.
 */
function coin(name: string): PluginFactory {
  return definePolicy({
    name,
    dependsOn: "cluster",
    create: ({ streams }) => {
      const random = streams.counted(name);
      return { score: (_view, pod, node) => Math.floor(101 * random.uniform(podNumber(pod), node)) };
    },
  });
}

const HEAD = "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\n";
const centre = (count: number, cpu: number): string =>
  `  controlPlane: { mode: ideal }
  topology:
    sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: web, count: ${count}, allocatable: { cpu: "${cpu}", memory: 16Gi } }] }] }]`;

/**
 * The scenario that compares the two random policies. It has large and small pods on few nodes, so that each
 * placement affects whether later pods fit.
 */
const COINS = `${HEAD}metadata: { name: coins }
spec:
  warmUp: 5m
  horizon: 20m
  metrics: { seriesInterval: 20m }
${centre(8, 4)}
  workload:
    arrivals:
      - name: jobs
        classes: [{ name: small, job: small.yaml, weight: 3 }, { name: large, job: large.yaml, weight: 1 }]
        process: { poisson: 7/min }
        duration: { exponential: { mean: 3m } }
  policies: [{ name: a, plugin: Coin-a }, { name: b, plugin: Coin-b }]
`;

/**
 * A scenario that behaves as an M/M/2 queue. Queue length is skewed, so the run must be long for its mean to
 * be nearly normal, as Student's t interval assumes. Jobs last an hour on average, so that the scheduler's
 * backoff is negligible.
 */
const QUEUE = `${HEAD}metadata: { name: queue }
spec:
  warmUp: 20h
  horizon: 1350h
  metrics: { seriesInterval: 1350h }
${centre(1, SERVERS)}
  workload:
    arrivals:
      - { name: jobs, job: small.yaml, process: { poisson: ${SERVERS * UTILISATION}/h }, duration: { exponential: { mean: 1h } } }
`;

const job = (cpu: number): string =>
  `apiVersion: batch/v1
kind: Job
metadata: { name: task }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: i, resources: { requests: { cpu: "${cpu}", memory: 1Gi } } }] } } }
`;

function compiledOf(scenario: string): ScenarioModel {
  const texts: Readonly<Record<string, string>> = {
    "scenario.yaml": scenario,
    "small.yaml": job(1),
    "large.yaml": job(3),
  };
  const from: FileSource = { readFile: (path) => texts[path], list: () => undefined };
  const { compiled } = loadScenario("scenario.yaml", from, { ownPlugins: ["Coin-a", "Coin-b"] });
  return present(compiled, "the trials' scenarios compile");
}

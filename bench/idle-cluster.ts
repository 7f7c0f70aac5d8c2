/**
 * Measures the CPU cost of simulating a mostly idle cluster of 1,002 nodes, 10,000 pods and five etcd
 * members.
 *
 * It first simulates an hour without failures in two ways. One skips over heartbeats, lease renewals and node
 * monitor checks and computes their results, and the other simulates each of them as an event. It then runs a
 * month with about 1.5 node failures a day, including the cluster's start-up. Finally it runs four months and
 * reports the mean cost of a day in each month.
 */

import { Cluster } from "../src/cluster/cluster.ts";
import { simulate } from "../src/cluster/simulate.ts";
import { RandomStreams } from "../src/engine/random.ts";
import { registryWith } from "../src/policies/registry.ts";
import { cpuSeconds, formatNumber, median } from "./measure.ts";
import { modelOf } from "./models.ts";
import { NODE_FAILURES, quietCluster } from "./quiet-cluster.ts";

const ROUNDS = 5;
const HOUR_US = 3_600_000_000;
const SETTLED_US = HOUR_US / 2;
const DAY_US = 24 * HOUR_US;
const MONTHS = 4;

function clusterModel(horizon: string, failures: readonly object[] = []) {
  const { spec, objects } = quietCluster(horizon, failures);
  return modelOf(spec, objects);
}

const idle = clusterModel("2h");
const digests = new Set<string>();

/**
 * Returns the CPU seconds needed to simulate one hour after the cluster has started. With `literal`, every
 * periodic action is simulated as an event.
 */
function hour(reference: boolean): number {
  const { model, policy } = idle;
  const cluster = new Cluster(model, policy, registryWith(), new RandomStreams("bench/0"), { reference });
  cluster.start();
  cluster.sim.run(SETTLED_US);
  const seconds = cpuSeconds(() => cluster.sim.run(SETTLED_US + HOUR_US));
  digests.add(cluster.recorder.finish(policy.name, 0, "bench", 0, []).digest);
  return seconds;
}

const rounds = Array.from({ length: ROUNDS }, () => ({ computed: hour(false), reference: hour(true) }));
const computed = median(rounds.map((round) => round.computed));
const reference = median(rounds.map((round) => round.reference));
console.log(
  `idle hour of 1,002 nodes: ${formatNumber(1000 * computed)} ms of CPU, event by event ${formatNumber(1000 * reference)} ms: ` +
    `${formatNumber(reference / computed)} times as fast, ${digests.size === 1 ? "the same digest" : "DIGESTS DIFFER"}`,
);
if (digests.size > 1) process.exitCode = 1;

const month = clusterModel("30d", NODE_FAILURES);
let steps = 0;
const seconds = cpuSeconds(() => {
  steps = simulate(month.model, month.policy, 0).steps;
});
console.log(
  `one month with 1.5 node failures a day: ${formatNumber(seconds)} s of CPU for ${formatNumber(steps)} events`,
);

const { model, policy } = clusterModel(`${30 * MONTHS}d`, NODE_FAILURES);
const cluster = new Cluster(model, policy, registryWith(), new RandomStreams("bench/0"), {});
cluster.start();
cluster.sim.run(DAY_US);
const daysMs = Array.from({ length: MONTHS }, (_, nth) => {
  const untilUs = 30 * (nth + 1) * DAY_US;
  const days = (untilUs - cluster.sim.now) / DAY_US;
  return (1000 * cpuSeconds(() => cluster.sim.run(untilUs))) / days;
});
console.log(`one simulated day in each month: ${daysMs.map(formatNumber).join(", ")} ms of CPU`);

/**
 * Quiet hours of a whole estate: 1,002 nodes, 10,000 pods, five etcd members. First an hour in which nothing fails, with its
 * heartbeats, renewals and monitor passes computed beside a twin that plays each of them, in turns; then a month with about
 * 1.5 node failures a day, its start included, and what a day costs in each of the months after it.
 */

import { Cluster } from "../src/cluster/cluster.js";
import { simulate } from "../src/cluster/simulate.js";
import { RandomStreams } from "../src/engine/random.js";
import { shelfWith } from "../src/policies/registry.js";
import { cpuSeconds, figure, median } from "./measure.js";
import { deployment, modelOf, threeCentres } from "./models.js";

const ROUNDS = 5;
const HOUR_US = 3_600_000_000;
const SETTLED_US = HOUR_US / 2;
const DAY_US = 24 * HOUR_US;
const MONTHS = 4;

function estate(horizon: string, failures: readonly object[] = []) {
  const spec = {
    horizon,
    topology: threeCentres(1_002, { allocatable: { cpu: "16", memory: "64Gi" } }),
    controlPlane: { etcd: { members: { a: 2, b: 2, c: 1 } } },
    workload: { manifests: ["apps.yaml"] },
    failures,
  };
  const requests = { cpuMilli: 250, mebibytes: 512 };
  return modelOf(
    spec,
    Array.from({ length: 50 }, (_, nth) => deployment(`app-${nth}`, 200, requests)),
  );
}

const quiet = estate("2h");
const digests = new Set<string>();

/** CPU seconds of an hour after the start is over. */
function hour(literal: boolean): number {
  const { model, policy } = quiet;
  const cluster = new Cluster(model, policy, shelfWith(), new RandomStreams("bench/0"), { literal });
  cluster.start();
  cluster.sim.run(SETTLED_US);
  const seconds = cpuSeconds(() => cluster.sim.run(SETTLED_US + HOUR_US));
  digests.add(cluster.recorder.finish(policy.name, 0, "bench", 0, []).digest);
  return seconds;
}

const turns = Array.from({ length: ROUNDS }, () => ({ computed: hour(false), literal: hour(true) }));
const computed = median(turns.map((turn) => turn.computed));
const literal = median(turns.map((turn) => turn.literal));
console.log(
  `quiet hour of 1,002 nodes: ${figure(1000 * computed)} ms of CPU, event by event ${figure(1000 * literal)} ms: ` +
    `${figure(literal / computed)} times as fast, ${digests.size === 1 ? "the same digest" : "ANOTHER DIGEST"}`,
);
if (digests.size > 1) process.exitCode = 1;

const timeToFailure = { exponential: { mean: "668d" } };
const failures = [{ name: "node", kind: "power", scope: { eachNode: true }, timeToFailure, for: "1h" }];
const month = estate("30d", failures);
let steps = 0;
const seconds = cpuSeconds(() => {
  steps = simulate(month.model, month.policy, 0).steps;
});
console.log(
  `its month with 1.5 node failures a day: ${figure(seconds)} s of CPU for ${figure(steps)} events`,
);

const { model, policy } = estate(`${30 * MONTHS}d`, failures);
const cluster = new Cluster(model, policy, shelfWith(), new RandomStreams("bench/0"), {});
cluster.start();
cluster.sim.run(DAY_US);
const daysMs = Array.from({ length: MONTHS }, (_, nth) => {
  const untilUs = 30 * (nth + 1) * DAY_US;
  const days = (untilUs - cluster.sim.now) / DAY_US;
  return (1000 * cpuSeconds(() => cluster.sim.run(untilUs))) / days;
});
console.log(`a day after the first, month by month: ${daysMs.map(figure).join(", ")} ms of CPU`);

/** A store's own figures and those of the requests that write to it describe the same run. */
import { present } from "../../src/base/assert.ts";
import { MILLISECOND, SECOND } from "../../src/base/units/time.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { JOURNAL, WRITERS } from "../cluster/fuzz/combinations/commits.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { clusterOf, compiledOf } from "../cluster/scenarios.ts";
import { type Finding, testLaw } from "./law.ts";

const WINDOW_SECONDS = 2;
/** `writeLatency` is the mean of the nearest link. The faster of two such links takes less. */
const JITTER_RATIO = 0.7;

testLaw("no request that writes to a store completes while its writes are stopped", {
  seeds: [108, 124, 9502, 9504, 20270140, 1799430074],
  decidedFractionMin: 0.3,
  check: (seed) => whileStopped(withJournal(seed)),
});

testLaw("no request is faster than its commit", {
  seeds: [9501, 9502, 9503, 9504, 9505],
  decidedFractionMin: 0.3,
  check: (seed) => beforeFailures(withJournal(seed)),
});

function withJournal(seed: number): ScenarioModel {
  const { files } = combinationOf(seed, [], ["journal"]);
  return compiledOf(files["scenario.yaml"] ?? "", files);
}

function whileStopped(compiled: ScenarioModel): Finding {
  const { cluster } = clusterOf(compiled);
  const { sim, traffic, store } = cluster;
  const services = store.services.filter(({ name }) => WRITERS.includes(name));
  const windows: { atUs: number; answered: number }[] = [];
  let before = { stopped: 0, answered: 0 };
  for (
    let atUs = compiled.model.warmUpUs;
    atUs <= compiled.model.horizonUs;
    atUs += WINDOW_SECONDS * SECOND
  ) {
    sim.run(atUs);
    traffic.finishCounting(atUs);
    const metrics = [cluster.applications, cluster.data].flatMap((one) => one?.metrics() ?? []);
    const found = metrics.find(({ metric, of }) => metric === "writesStopped" && of === JOURNAL);
    const stopped = present(found, "the store reports its stopped writes").value;
    const answered = services.reduce((sum, { id }) => sum + traffic.requests.countsOf(id).totals.answered, 0);
    if (stopped - before.stopped > WINDOW_SECONDS - 1e-6)
      windows.push({ atUs, answered: answered - before.answered });
    before = { stopped, answered };
  }
  // Queued requests complete at the very instant at which writes resume, so the next window must be stopped too.
  const inside = windows.filter(
    ({ atUs }, index) => windows[index + 1]?.atUs === atUs + WINDOW_SECONDS * SECOND,
  );
  return { isDecided: inside.length > 0, violations: inside.filter(({ answered }) => answered > 1e-6) };
}

/** `writeLatency` describes normal operation, so this run ends before the generator's first event. */
function beforeFailures({ model, ...compiled }: ScenarioModel): Finding {
  const horizonUs = model.warmUpUs + 30 * SECOND;
  const metrics = { ...model.metrics, latency: true } as const;
  const { cluster } = clusterOf({ ...compiled, model: { ...model, metrics, horizonUs, failures: [] } });
  cluster.sim.run(horizonUs);
  const values = cluster.results(0).metrics;
  const commit = values.find(({ metric, of }) => metric === "writeLatency" && of === JOURNAL);
  const commitSeconds = ((commit?.value ?? 0) * MILLISECOND) / SECOND;
  const times = values.filter(
    ({ metric, of }) =>
      /^(responseTime|latencyP99)/.test(metric) && WRITERS.some((name) => of === `service/shop/${name}`),
  );
  return {
    isDecided: commitSeconds > 0 && times.length > 0,
    violations: times
      .filter(({ value }) => value < JITTER_RATIO * commitSeconds)
      .map((one) => ({ ...one, commitSeconds })),
  };
}

/**
 * Fuzzes whole clusters. It checks every invariant after every event, and then that the cluster recovers once
 * all failures are repaired.
 */
import { range } from "d3-array";
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import type { Cluster } from "../../../src/cluster/cluster.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { clusterOf } from "../scenarios.ts";
import { REQUEST_PATH_FAILURES } from "./random-request-path.ts";
import { FUZZED_FAILURES, kindOf, randomScenario, SLOW_DISK } from "./random-scenario.ts";

/** Together these have every kind of failure. A new kind needs a seed that has it. */
const COVERING_SEEDS = [1, 3, 6, 10, 21, 29, 68, 74, 85];
/** `npm run nightly` sets a number of consecutive seeds. */
const FUZZ_RUNS = process.env.SEATRIAL_FUZZ_RUNS;
const SEEDS = FUZZ_RUNS === undefined ? COVERING_SEEDS : range(Number(FUZZ_RUNS));
const TIMES_MIN = FUZZ_RUNS === undefined ? 1 : 6;
/** After a webhook has rejected its pods for minutes, a ReplicaSet waits up to 1,000 s. The pods then have to start. */
const CREATION_BACKOFF_US = 18 * MINUTE;

describe("the cluster fuzzer", () => {
  it(
    `keeps every invariant after every event of ${SEEDS.length} random runs, and recovers once failures stop`,
    () => {
      const injected = new Map<string, number>();
      const failed: string[] = [];
      let checks = 0;
      for (const seed of SEEDS) {
        try {
          const compiled = randomScenario(seed);
          const kinds = compiled.model.failures.map(kindOf);
          const { cluster, invariants } = clusterOf(compiled);
          cluster.sim.run(compiled.model.horizonUs);
          if (lacksPods(cluster)) cluster.sim.run(compiled.model.horizonUs + CREATION_BACKOFF_US);
          checks += invariants.checks;
          expectRecovered(cluster, compiled);
          for (const kind of kinds) injected.set(kind, (injected.get(kind) ?? 0) + 1);
        } catch (cause) {
          failed.push(`randomScenario(${seed}) in test/cluster/fuzz/random-scenario.ts: ${cause}`);
          console.error(failed.at(-1), cause instanceof Error ? cause.stack : "");
        }
      }
      expect(failed, "failed fuzz runs").toEqual([]);
      const counts = FUZZED_FAILURES.map((kind) => `${kind} ${injected.get(kind) ?? 0}`).join(", ");
      console.log(`cluster fuzzer: ${SEEDS.length} runs, ${checks} events checked; ${counts}`);
      for (const kind of [...FUZZED_FAILURES, SLOW_DISK, ...REQUEST_PATH_FAILURES]) {
        expect(injected.get(kind) ?? 0, `${kind} occurred`).toBeGreaterThanOrEqual(TIMES_MIN);
      }
    },
    60_000 + SEEDS.length * 2_000,
  );

  it("catches a scheduler that does not check free resources", () => {
    expect(() => fuzzWithoutFilter("NodeResourcesFit")).toThrow(/requested \d+ exceeds allocatable/);
  });
});

function lacksPods({ store }: Cluster): boolean {
  const pods = [...store.livePods].filter(({ deletingUs }) => deletingUs < 0);
  return [...store.deployments].some(
    ({ workload, replicas }) => pods.filter((pod) => pod.workload === workload).length < replicas,
  );
}

/**
 * Checks that the cluster has recovered after the last repair. Leaders are elected, nodes are Ready and
 * untainted, each workload has as many of its pods as fit, and no pod is stuck.
 */
function expectRecovered(cluster: Cluster, { model }: ScenarioModel): void {
  const { store, etcd, api } = cluster;
  expect(etcd.leader(), "etcd has a leader").toBeGreaterThanOrEqual(0);
  expect(cluster.controllerElection.leaders(), "a controller manager leads").toHaveLength(1);
  expect(cluster.schedulerElection.leaders(), "a scheduler leads").toHaveLength(1);
  for (const centre of model.topology.centres)
    expect(api.writable(centre.id), `${centre.name} can write`).toBe(true);
  for (const node of store.nodes) {
    const name = model.topology.nodes[node.id]?.name;
    expect([name, node.ready, node.taints]).toEqual([name, "True", []]);
  }
  const stuck = [...store.livePods].filter(
    (pod) => pod.deletingUs >= 0 && cluster.sim.now - pod.deletingUs > 2 * MINUTE,
  );
  expect(stuck.map((pod) => pod.name)).toEqual([]);
  for (const deployment of store.deployments) {
    const ready = [...store.livePods].filter(
      (pod) => pod.workload === deployment.workload && pod.ready && pod.deletingUs < 0,
    );
    const pending = [...store.livePods].filter((pod) => pod.workload === deployment.workload && pod.node < 0);
    expect(ready.length + pending.length, `${deployment.workload} has its pods`).toBeGreaterThanOrEqual(
      deployment.replicas,
    );
    expect(
      pending.filter((pod) => pod.message === "").map((pod) => pod.name),
      "every Pending pod has a scheduler message",
    ).toEqual([]);
  }
  for (const { workload, replicas } of store.statefulSets) {
    const own = [...store.livePods].filter((pod) => pod.workload === workload && pod.deletingUs < 0);
    const there = own.filter((pod) => pod.ready || pod.message !== "");
    // A StatefulSet creates its pods in order, so no pod exists with a higher ordinal than an unscheduled
    // one.
    const waiting = there.find(({ node }) => node < 0);
    const least = waiting === undefined ? replicas : waiting.ordinal + 1;
    expect(there.length, `${workload} has its pods`).toBeGreaterThanOrEqual(least);
  }
  for (const { workload } of store.daemonSets) {
    const own = [...store.livePods].filter((pod) => pod.workload === workload && pod.deletingUs < 0);
    const there = own.filter((pod) => pod.ready || pod.message !== "");
    expect(there.length, `${workload} has a pod on every node`).toBe(model.topology.nodes.length);
  }
  const serving = store.service(0).endpoints;
  const ready = [...store.livePods].filter(
    (pod) => pod.services.includes(0) && pod.ready && pod.deletingUs < 0,
  );
  expect([...serving].sort(), "endpoints are the ready pods").toEqual(ready.map((pod) => pod.id).sort());
  // Check the success rate only if every Service has an endpoint. A Service may have none because its pods do
  // not fit on any node.
  if (store.services.every(({ endpoints }) => endpoints.length > 0))
    expect(cluster.traffic.successRate(0), "requests succeed").toBeGreaterThan(0.98);
}

function fuzzWithoutFilter(plugin: string): void {
  for (let seed = 0; seed < 20; seed++) {
    const compiled = randomScenario(seed);
    const policies = compiled.policies.map((policy) => ({
      ...policy,
      profiles: policy.profiles.map((profile) => ({
        ...profile,
        plugins: profile.plugins.map((entry) =>
          entry.name === plugin ? { ...entry, filter: false } : entry,
        ),
      })),
    }));
    const { cluster } = clusterOf({ ...compiled, policies });
    cluster.sim.run(compiled.model.horizonUs);
  }
}

/**
 * A differential test of computed commits against Raft's messages, on whole clusters. The two draw random delays in
 * another order, so each scenario runs with several seeds, and times are compared within the spread between those.
 * SEATRIAL_CASES sets the number of scenarios of each kind, and SEATRIAL_SEED the first seed.
 */
import assert from "node:assert/strict";
import { deviation, max, mean, min, range, sum } from "d3-array";
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import type { Cluster } from "../../src/cluster/cluster.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { clusterOf } from "./scenarios.ts";
import { type Burst, burstScenario } from "./write-bursts.ts";

const COUNT = Number(process.env.SEATRIAL_CASES ?? 1);
const FIRST_SEED = Number(process.env.SEATRIAL_SEED ?? 1);
const REPLICATIONS = 4;
/** A write that a failure happens to catch can add a timeout of 10 s, and a few seeds do not show that spread. */
const REPLICATIONS_IF_IN_DOUBT = 24;
/** The allowance for times that hardly depend on the seed. */
const MARGIN_SECONDS = 0.1;

type Pick = <T>(...values: T[]) => T;

interface Kind {
  /** `at` is a time during the burst. */
  readonly generate: (at: string, pick: Pick) => Omit<Burst, "replicas" | "remote">;
  /** A condition or the cause of one, which shows that the scenario tests what it is meant to. */
  readonly shows?: string;
}

const THREE = "members: { a: 1, b: 1, c: 1 }";
const FIVE = "members: { a: 2, b: 2, c: 1 }";
const loss = (at: string) => `{ kind: power, scope: { all: [{ centre: a }, { centre: b }] }, at: ${at} }`;
const rescue = (step: string) => `{ name: rescue, when: { noEtcdLeaderFor: 1m }, do: [{ ${step} }] }`;

const KINDS: Record<string, Kind> = {
  "a failure of the leader": {
    generate: (at, pick) => ({
      etcd: pick(THREE, FIVE, `${THREE}, learners: { b: 1 }`, `${FIVE}, fsync: 8ms`),
      failures: `{ kind: ${pick("crash", "pause")}, scope: { etcdMember: etcd-a-0 }, at: ${at}, for: 2m }`,
    }),
  },
  "the loss of a centre": {
    generate: (at, pick) => ({
      etcd: pick(THREE, FIVE),
      failures: `{ kind: ${pick("power", "isolate")}, scope: { centre: ${pick("a", "c")} }, at: ${at}, for: 3m }`,
    }),
  },
  "a degraded link or disk": {
    generate: (at, pick) => ({
      etcd: pick(THREE, FIVE),
      failures: `{ at: ${at}, for: 20s, ${pick(
        "kind: linkDown, scope: { between: [a, b] }",
        "kind: slow, scope: { between: [a, b] }, latency: 20",
        "kind: slow, scope: { etcdMember: etcd-a-0 }, latency: 20",
      )} }`,
    }),
  },
  "a member that misses the burst, and is then needed for the quorum": {
    generate: (at, pick) => ({
      etcd: `${THREE}, version: ${pick("3.5", "3.6")}, rewrites: ${pick("1Ki/m", "60Mi/m")}`,
      failures: [
        `{ kind: crash, scope: { etcdMember: etcd-c-0 }, at: ${pick("2m", at)}, for: 4m }`,
        "{ kind: crash, scope: { etcdMember: etcd-a-0 }, at: 9m }",
      ].join(),
    }),
  },
  "a full database": {
    generate: (_, pick) => ({
      etcd: `${pick(THREE, FIVE)}, liveData: ${pick("1848Mi", "1700Mi")}, growth: 100Mi/m`,
      failures: "",
      actors: `{ name: free, when: { etcdNoSpaceFor: 2m }, do: [{ deleteKeys: 90% }, { compact: true }, { defragment: {} }, { disarm: true }] }`,
    }),
    shows: "noSpace",
  },
  "a restore of a backup from before it": {
    generate: (at, pick) => ({
      etcd: pick(THREE, FIVE),
      failures: loss(pick(at, "4m")),
      actors: `{ name: save, at: 2m, do: [{ backup: etcd-c-0 }] }, ${rescue("restore: [etcd-c-0]")}`,
    }),
    shows: "restored",
  },
  "a new cluster from the member that lags behind": {
    generate: (at, pick) => ({
      etcd: pick(THREE, FIVE),
      failures: `{ kind: isolate, scope: { centre: c }, at: ${pick("2m", "170s")}, for: 130s }, ${loss(at)}`,
      actors: rescue("forceNewCluster: etcd-c-0"),
    }),
    shows: "restored",
  },
};

it.each(Object.entries(KINDS))(
  "a burst of writes with %s has the same outcome with computed commits",
  async (name, { generate, shows }) => {
    for (const seed of range(FIRST_SEED, FIRST_SEED + COUNT)) {
      const stream = new RandomStreams(`${name}/${seed}`).counted("scenario");
      let picks = 0;
      const pick: Pick = (...values) =>
        present(values[Math.floor(stream.uniform(picks++) * values.length)], "one is listed");
      const at = `${180_150 + pick(...range(600))}ms`;
      const burst = { replicas: pick(10, 25), remote: pick("2ms", "15ms"), ...generate(at, pick) };
      const label = `seed ${seed}: ${JSON.stringify(burst)}`;
      const scenario = burstScenario(burst);
      const few = compare(scenario, REPLICATIONS);
      const { computed, simulated, differing } =
        few.differing.length === 0 ? few : compare(scenario, REPLICATIONS_IF_IN_DOUBT);
      expect(
        sum(simulated, (run) => run.computedWrites),
        label,
      ).toBe(0);
      expect(
        min(computed, (run) => run.computedWrites),
        label,
      ).toBeGreaterThan(0);
      if (shows !== undefined) expect(computed[0]?.outcome.conditions.join(), label).toContain(shows);
      expect(
        computed.map(({ outcome }) => outcome),
        label,
      ).toEqual(simulated.map(({ outcome }) => outcome));
      expect(differing, label).toEqual([]);
      // Lets the test runner exchange messages with this worker during a long run.
      await new Promise(setImmediate);
    }
  },
  60_000 + COUNT * 30_000,
);

it.each([
  ["within a site", FIVE, ""],
  ["with slow disks", `${FIVE}, fsync: { logNormal: { median: 5ms, p99: 20ms } }`, ""],
  ["across sites", THREE, "{ kind: crash, scope: { etcdMember: etcd-b-0 }, at: 1m }"],
])("the mean time of a commit %s is that of Raft, within 3 %", (_, etcd, failures) => {
  const scenario = burstScenario({ etcd, failures, replicas: 40 });
  const [computed, simulated] = [false, true].map((referenceCommits) =>
    mean(
      range(REPLICATIONS).flatMap((replication) => commitTimesUs(scenario, replication, referenceCommits)),
    ),
  ) as [number, number];
  expect(Math.abs(computed / simulated - 1), `${computed} and ${simulated} µs`).toBeLessThan(0.03);
});

it("loses no write if late heartbeats cause elections while commits are computed", () => {
  const scenario = burstScenario({
    etcd: `${THREE}, preVote: false, electionTimeout: 500ms`,
    remote: "{ logNormal: { median: 5ms, p99: 600ms } }",
    failures: "",
    replicas: 40,
  });
  for (const replication of range(2)) {
    const cluster = start(scenario, replication, false);
    const expectNoLoss = watchLog(cluster);
    cluster.sim.run(4 * MINUTE);
    while (cluster.etcd.leader() < 0) cluster.sim.run(cluster.sim.now + SECOND);
    expectNoLoss();
    expect(min(cluster.etcd.nodes(), ({ term }) => term)).toBeGreaterThan(5);
    expect(cluster.etcd.commits.writes).toBeGreaterThan(20);
  }
});

/** Returns the time from each proposal until its member has applied it. */
function commitTimesUs(scenario: ScenarioModel, replication: number, referenceCommits: boolean): number[] {
  const { etcd, sim } = start(scenario, replication, referenceCommits);
  const proposals = new Map<number, { member: number; atUs: number }>();
  const propose = etcd.propose.bind(etcd);
  etcd.propose = (member, data) => {
    proposals.set(data, { member, atUs: sim.now });
    propose(member, data);
  };
  const timesUs: number[] = [];
  etcd.onApplied((member, _, data) => {
    const proposal = proposals.get(data);
    if (proposal?.member === member) timesUs.push(sim.now - proposal.atUs);
  });
  sim.run(4 * MINUTE);
  expect(etcd.commits.writes > 0.9 * timesUs.length).toBe(!referenceCommits);
  return timesUs;
}

/** The cluster checks Raft's safety properties, also at each handover. */
function start(scenario: ScenarioModel, replication: number, referenceCommits: boolean): Cluster {
  const { controlPlane } = scenario.model;
  const etcd = { ...controlPlane.etcd, referenceCommits };
  const model = { ...scenario.model, controlPlane: { ...controlPlane, etcd } };
  return clusterOf({ ...scenario, model }, replication, false).cluster;
}

/** A time differs if its means are further apart than the standard deviation between all runs. */
function compare(scenario: ScenarioModel, count: number) {
  const [computed, simulated] = [runsOf(scenario, count, false), runsOf(scenario, count, true)];
  const differing = Object.keys(present(simulated[0], "there is a run").seconds).flatMap((key) => {
    const own = computed.map(({ seconds }) => seconds[key]);
    const reference = simulated.map(({ seconds }) => seconds[key]);
    const difference = Math.abs(Number(mean(own)) - Number(mean(reference)));
    return difference <= Number(deviation([...own, ...reference])) + MARGIN_SECONDS
      ? []
      : { key, own, reference };
  });
  return { computed, simulated, differing };
}

function runsOf(scenario: ScenarioModel, count: number, referenceCommits: boolean) {
  return range(count).map((replication) => {
    const cluster = start(scenario, replication, referenceCommits);
    const expectNoLoss = watchLog(cluster);
    cluster.sim.run(3 * MINUTE - 1);
    const beforeBurst = cluster.etcd.commits.writes;
    cluster.sim.run(scenario.model.horizonUs);
    expectNoLoss();
    const { store, etcd } = cluster;
    const { conditions = [], metrics, runbooks = [] } = cluster.results(replication);
    const pods = [...store.livePods];
    const ofEtcd = conditions.filter(({ of, cause }) => of.startsWith("etcd") || cause === "restored");
    const times = metrics.filter(({ metric }) => metric === "rto" || metric === "rpo");
    return {
      computedWrites: etcd.commits.writes - beforeBurst,
      outcome: {
        readyPods: store.nodes.map((_, node) => pods.filter((pod) => pod.node === node && pod.ready).length),
        replicas: store.deployments.map(({ replicas }) => replicas),
        voters: etcd.voters(),
        isWritable: etcd.leader() >= 0 && !etcd.isFull,
        conditions: [...new Set(ofEtcd.map(({ condition, cause }) => `${condition}/${cause}`))].sort(),
        steps: runbooks.map(({ steps }) => steps.map(({ endUs }) => endUs !== null)),
      },
      seconds: Object.fromEntries([
        ["lastPodCreated", (max(pods, ({ createdUs }) => createdUs) ?? 0) / SECOND],
        ...ofEtcd.map(({ condition, of, fromUs }) => [`${condition} of ${of}`, fromUs / SECOND]),
        ...times.map(({ metric, of, value }) => [`${metric} of ${of}`, value]),
      ]) as Record<string, number>,
    };
  });
}

/**
 * Asserts that all members apply each write at the same index, and in order. The returned function asserts that the
 * leader's log still has them. A recovery begins a new log.
 */
function watchLog({ etcd }: Cluster): () => void {
  const indexOf = new Map<number, number>();
  let [recoveries, lastIndex] = [0, 0];
  etcd.onApplied((_, index, data) => {
    if (etcd.recoveries !== recoveries) {
      indexOf.clear();
      [recoveries, lastIndex] = [etcd.recoveries, 0];
    }
    if (data === 0) return;
    if (!indexOf.has(data)) {
      assert.ok(index > lastIndex, `write ${data} is applied at ${index}, after ${lastIndex}`);
      indexOf.set(data, index);
      lastIndex = index;
    }
    assert.equal(index, indexOf.get(data));
  });
  return () => {
    // Like any operation on a member, this makes Raft take over.
    etcd.resume(etcd.leader());
    const { log } = present(
      etcd.nodes().find(({ id }) => id === etcd.leader() + 1),
      "etcd has a leader",
    );
    for (const [data, index] of indexOf)
      if (index >= log.firstIndex) assert.equal(log.entry(index).data, -data);
    assert.ok(log.commitIndex >= lastIndex);
  };
}

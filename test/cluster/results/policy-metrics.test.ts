/** Tests the job and node metrics on schedules that can be worked out by hand. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

function runOf(objects: readonly object[], nodes: number, more: object = {}): Replication {
  const pool = {
    name: "pool",
    count: nodes,
    allocatable: { cpu: "4", memory: "16Gi", "example.com/gpu": 2 },
  };
  const spec = {
    horizon: "1h",
    controlPlane: { mode: "ideal" },
    topology: { sites: [{ name: "site", centres: [{ name: "a", nodePools: [pool] }] }] },
    workload: { objects },
    ...more,
  };
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "t" }, spec };
  const { model, policies } = compiledOf(JSON.stringify(scenario));
  return simulate(model, present(policies[0], "a scenario has a policy"), 0);
}

function metricOf(run: Replication, metric: string, of = "cluster") {
  return present(
    run.metrics.find((row) => row.metric === metric && row.of === of),
    `the run has ${metric}`,
  );
}

function podSpec(requests: object) {
  const resources = { requests, limits: requests };
  return { restartPolicy: "Never", containers: [{ name: "main", image: "main", resources }] };
}

/** The spec of a Job whose pod fills a node for 10 minutes. */
const JOB_SPEC = {
  template: { metadata: { annotations: { "seatrial.dev/duration": "10m" } }, spec: podSpec({ cpu: "4" }) },
};

function job(namespace: string, spec: object = {}, labels = {}) {
  const metadata = { name: "train", namespace, labels };
  return { apiVersion: "batch/v1", kind: "Job", metadata, spec: { ...JOB_SPEC, ...spec } };
}

describe("job metrics", () => {
  it("match three equal Jobs that take turns on one node", () => {
    const run = runOf([job("a"), job("b"), job("c")], 1);
    // The waits are 0, 10 and 20 minutes, and the slowdowns are 1, 2 and 3. Starting a pod takes seconds.
    expect(metricOf(run, "jobWaitMean").value / 600).toBeCloseTo(1, 1);
    expect(metricOf(run, "jobWaitMax").value / 1200).toBeCloseTo(1, 1);
    expect(metricOf(run, "jobSlowdown").value).toBeCloseTo(2, 1);
    expect(metricOf(run, "makespan").value / 1800).toBeCloseTo(1, 1);
    expect(metricOf(run, "fairness").value).toBeCloseTo(36 / (3 * 14), 2);
    expect(metricOf(run, "jobsCompleted").value).toBe(3);
    expect(metricOf(run, "jobWaitMean").censored).toBeUndefined();
  });

  it("are lower bounds while a Job still waits", () => {
    const run = runOf([job("a"), job("b")], 1, { horizon: "5m" });
    expect(metricOf(run, "jobWaitMax")).toMatchObject({ value: 300, censored: true });
    expect(metricOf(run, "jobWaitMean").censored).toBe(true);
    expect(metricOf(run, "makespan").censored).toBe(true);
  });

  it("count the wait for admission, but not a Job that its owner suspended", () => {
    const queued = job("a", { suspend: true }, { "kueue.x-k8s.io/queue-name": "missing" });
    const run = runOf([queued, job("b", { suspend: true }), job("c")], 1);
    expect(metricOf(run, "jobWaitMean", "namespace/a").value).toBe(3600);
    expect(run.metrics.some(({ of }) => of === "namespace/b")).toBe(false);
  });

  it("count a CronJob's run from the time at which it is created", () => {
    const spec = { schedule: "20 * * * *", jobTemplate: { spec: JOB_SPEC } };
    const run = runOf([{ apiVersion: "batch/v1", kind: "CronJob", metadata: { name: "cron" }, spec }], 1);
    expect(metricOf(run, "jobWaitMax").value).toBeLessThan(2);
    expect(metricOf(run, "makespan").value / 600).toBeCloseTo(1, 1);
  });
});

describe("node metrics", () => {
  const pods = [0, 1].map((index) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `pod-${index}` },
    spec: podSpec({ cpu: "1", "example.com/gpu": 1 }),
  }));
  const runWith = (policy: string) => runOf(pods, 2, { warmUp: "1m", policies: [policy] });
  const valuesOf = (run: Replication) => [
    metricOf(run, "nodesUsed").value,
    metricOf(run, "imbalance", "resource/cpu").value,
    metricOf(run, "fragmentation", "resource/cpu").value,
    metricOf(run, "fragmentation", "resource/example.com/gpu").value,
  ];

  it("tell spreading from packing", () => {
    expect(valuesOf(runWith("WorstFit"))).toEqual([2, 0, 0.75, 0.5]);
    expect(valuesOf(runWith("BestFit"))).toEqual([1, 0.25, 0.25, 0]);
  });

  it("do not count a node while it is down, although its pod is still bound to it", () => {
    const failure = { name: "off", kind: "power", scope: { node: "a-pool-0" }, at: "6m" };
    const more = { warmUp: "1m", horizon: "11m", controlPlane: { managed: true }, policies: ["WorstFit"] };
    const restarting = pods.map((pod) => ({ ...pod, spec: { ...pod.spec, restartPolicy: "Always" } }));
    const usedWith = (one: object): number[] => {
      const run = runOf(restarting, 2, { ...more, failures: [one] });
      const usedUs = run.nodes?.find(({ node }) => node === "a-pool-0")?.usedUs ?? 0;
      return [metricOf(run, "nodesUsed").value, metricOf(run, "nodesUsedAtEnd").value, usedUs / 60e6];
    };
    expect(usedWith(failure)).toEqual([1.5, 1, 5]);
    expect(usedWith({ ...failure, for: "10s" })[1]).toBe(2);
  });

  it("agree with the tables of nodes and pods", () => {
    const { nodes = [], pods: rows } = runWith("BestFit");
    const cpu = nodes.filter(({ resource }) => resource === "cpu");
    expect(cpu.map((row) => [row.requestedMean, row.requestedMax, row.usedUs / 60e6]).sort()).toEqual([
      [0, 0, 0],
      [2, 2, 59],
    ]);
    expect(rows[0]?.demand).toMatchObject({ cpuCores: 1, otherRequests: "example.com/gpu=1" });
  });
});

describe("finishJobs", () => {
  const FINISH = { horizon: "1m", finishJobs: true };
  const many = (count: number) => Array.from({ length: count }, (_, index) => job(`team-${index}`));
  const withPod = (cpu: string, annotations: object) => ({
    template: { metadata: { annotations }, spec: podSpec({ cpu }) },
  });

  it("continues through a queue of any length, and ends within seconds of the last job", () => {
    const run = runOf(many(12), 1, FINISH);
    const makespan = metricOf(run, "makespan");
    expect(makespan.censored).toBeUndefined();
    expect(makespan.value).toBe(metricOf(runOf(many(12), 1, { horizon: "3h" }), "makespan").value);
    expect((run.endUs ?? 0) / 1e6 - makespan.value).toBeLessThan(3);
    expect(metricOf(run, "utilisation", "resource/cpu").value).toBeGreaterThan(0.99);
  });

  it("gives up on a job that can never start, and censors the mean although it is only one of many", () => {
    const run = runOf(
      [...many(12), job("large", withPod("5", { "seatrial.dev/duration": "1m" }))],
      12,
      FINISH,
    );
    expect((run.endUs ?? 0) / 60e6).toBeCloseTo(10 + 15, 0);
    for (const metric of ["jobWaitMean", "jobWaitP95", "jobSlowdown", "makespan"])
      expect(metricOf(run, metric).censored, metric).toBe(true);
  });

  it("does not wait for a job that never ends", () => {
    const run = runOf([job("a"), job("endless", withPod("1", {}))], 2, FINISH);
    expect((run.endUs ?? 0) / 60e6).toBeCloseTo(10, 0);
    expect(metricOf(run, "jobWaitMean").censored).toBeUndefined();
    expect(metricOf(run, "makespan").censored).toBe(true);
  });
});

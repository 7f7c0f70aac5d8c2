/** Tests Kueue and gangs in whole runs, on schedules that can be worked out by hand. Each node has 4 cores. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { objectsAt } from "../../../src/cluster/store/objects-at.ts";
import { admitWorkloads } from "../../../src/placement/queues.ts";
import { summaryOfRun } from "../fuzz/combinations/properties.ts";
import { compiledOf } from "../scenarios.ts";
import { configuration, flavor, gang, job, queue, RECLAIMING, template } from "./support.ts";

interface Setup {
  /** The number of nodes in the zones a and b. */
  readonly nodes?: readonly number[];
  readonly objects: readonly object[];
  /** A Job that arrives at these times. */
  readonly later?: readonly [job: object, ...times: string[]];
  readonly policyObjects?: readonly object[];
  readonly policy?: string;
  readonly failures?: readonly object[];
}

function compiled({ nodes = [4], objects, later, policyObjects, policy = "default", failures = [] }: Setup) {
  const centres = nodes.map((count, index) => ({
    name: "ab"[index],
    nodePools: [{ name: "pool", count, allocatable: { cpu: "4", memory: "16Gi" } }],
  }));
  const [arriving, ...times] = later ?? [];
  const spec = {
    horizon: "1h",
    failures,
    controlPlane: failures.length === 0 ? { mode: "ideal" } : {},
    topology: { sites: [{ name: "site", centres }] },
    workload: { objects, arrivals: later ? [{ name: "later", job: "job.json", process: { times } }] : [] },
    policies: [policyObjects ? { name: "other", kueue: ["queues.json"] } : policy],
  };
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "t" }, spec };
  const { model, policies } = compiledOf(JSON.stringify(scenario), {
    "job.json": JSON.stringify(arriving ?? {}),
    "queues.json": JSON.stringify({ apiVersion: "v1", kind: "List", items: policyObjects }),
  });
  return { model, policy: present(policies[0], "a scenario has a policy") };
}

function runOf(setup: Setup): Replication {
  const { model, policy } = compiled(setup);
  return simulate(model, policy, 0, { checkInvariants: true });
}

/** The minutes in which the pods of a workload were bound, in order of creation. */
function boundMinutes({ pods }: Replication, workload: string): (number | null)[] {
  const own = pods.filter((pod) => pod.workload.endsWith(`/${workload}`));
  return own.map(({ scheduledUs }) => (scheduledUs === null ? null : Math.floor(scheduledUs / 60e6)));
}

function metricOf(run: Replication, metric: string): number | undefined {
  return run.metrics.find((row) => row.metric === metric && row.of === "cluster")?.value;
}

describe("Kueue in a run", () => {
  const twoJobs = [job("one", { queue: "red" }), job("two", { queue: "red" })];

  it("holds a Job back until quota is free, and counts that as waiting time", () => {
    const run = runOf({ objects: [flavor(), ...queue("red", 4), ...twoJobs] });
    expect([boundMinutes(run, "one"), boundMinutes(run, "two")]).toEqual([[0], [10]]);
    expect(metricOf(run, "jobWaitMean")).toBeCloseTo(300, -2);
    expect(run.queues).toMatchObject([{ clusterQueue: "red", submitted: 2, admitted: 2, usageMax: 4 }]);
    expect(run.queues?.[0]?.usageMean).toBeCloseTo((4 * 20) / 60, 1);
  });

  it("uses the queues of the policy instead of those in the manifests", () => {
    const run = runOf({
      objects: [flavor(), ...queue("red", 4), ...twoJobs],
      policyObjects: queue("red", 8),
    });
    expect(boundMinutes(run, "two")).toEqual([0]);
  });

  it("preempts a borrower without failing it, and runs it again later", () => {
    const borrower = job("borrower", { queue: "red", pods: 2, spec: { backoffLimit: 0 } });
    const objects = [flavor(), ...queue("red", 4, RECLAIMING), ...queue("blue", 4, RECLAIMING), borrower];
    const run = runOf({ objects, later: [job("owner", { queue: "blue" }), "5m"] });
    expect(boundMinutes(run, "later")).toEqual([5]);
    expect(boundMinutes(run, "borrower")).toEqual([0, 0, 15, 15]);
    expect([metricOf(run, "workloadPreemptions"), metricOf(run, "jobsCompleted")]).toEqual([1, 2]);
    const { findings } = summaryOfRun(run, compiled({ objects }).model);
    const finding = findings.find((text) => text.includes("preemption.reclaimWithinCohort"));
    expect(finding).toMatch(/ClusterQueue red .*ClusterQueue blue /);
    expect(finding).toMatchSnapshot();
  });

  it("sends the pods to the nodes of their flavor", () => {
    const inB = flavor({ nodeLabels: { "topology.kubernetes.io/zone": "b" } });
    const run = runOf({ nodes: [4, 1], objects: [inB, ...queue("red", 8), ...twoJobs] });
    expect(run.pods.map(({ node }) => node)).toEqual(["b-pool-0", "b-pool-0"]);
  });

  it("admits a part of a Job, and frees the quota of pods that are no longer needed", () => {
    const annotations = { "kueue.x-k8s.io/job-min-parallelism": "1" };
    const objects = [flavor(), ...queue("red", 8), job("wide", { queue: "red", pods: 3, annotations })];
    const run = runOf({ objects, later: [job("next", { queue: "red" }), "1m"] });
    expect([boundMinutes(run, "wide"), boundMinutes(run, "later")]).toEqual([[0, 0, 10], [10]]);
  });

  it("evicts a Job whose pods are not Ready after 30 minutes", () => {
    const run = runOf({
      objects: [flavor(), ...queue("red", 5), job("huge", { queue: "red", cpu: "5" }), ...twoJobs],
    });
    expect(boundMinutes(run, "one")).toEqual([30]);
    expect(run.queues?.[0]?.readinessTimeouts).toBe(1);
  });

  it("evicts a Job whose pods do not recover in time after a failure", () => {
    const timeoutsWith = (waitForPodsReady: object) => {
      const long = job("long", { queue: "red", pods: 2, duration: "2h" });
      const objects = [configuration({ waitForPodsReady }), flavor(), ...queue("red", 8), long];
      const failures = [{ at: "5m", kind: "power", scope: { centre: "b" } }];
      return runOf({ nodes: [1, 1], objects, failures }).queues?.[0]?.readinessTimeouts;
    };
    expect([timeoutsWith({}), timeoutsWith({ recoveryTimeout: "0s" })]).toEqual([1, 0]);
  });

  it("deactivates a Job at its maximum execution time, which does not count while the Job is preempted", () => {
    const labels = { "kueue.x-k8s.io/max-exec-time-seconds": "600" };
    const slow = job("slow", { queue: "red", pods: 2, duration: "2h", labels });
    const objects = [flavor(), ...queue("red", 4, RECLAIMING), ...queue("blue", 4, RECLAIMING), slow];
    const run = runOf({ objects, later: [job("owner", { queue: "blue" }), "4m"] });
    expect(boundMinutes(run, "slow")).toEqual([0, 0, 14, 14]);
    expect(run.queues?.[0]?.usageMean).toBeCloseTo((8 * 10) / 60, 1);
    expect(metricOf(run, "workloadsWaitingAtEnd")).toBe(0);
    expect(run.warnings).toEqual([expect.stringContaining("default/slow")]);
    expect(run.warnings).toMatchSnapshot();
  });

  it("lowers the completions of a partly admitted Job if its annotation asks for that", () => {
    const annotations = {
      "kueue.x-k8s.io/job-min-parallelism": "1",
      "kueue.x-k8s.io/job-completions-equal-parallelism": "true",
    };
    const run = runOf({
      objects: [flavor(), ...queue("red", 8), job("wide", { queue: "red", pods: 3, annotations })],
    });
    expect([boundMinutes(run, "wide"), metricOf(run, "jobsCompleted")]).toEqual([[0, 0], 1]);
  });

  it("submits the run of a CronJob when it is due, to the queue that its Job template names", () => {
    const { metadata, spec } = job("cron", { queue: "red" });
    const cron = {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { name: "cron" },
      spec: { schedule: "20 * * * *", jobTemplate: { metadata, spec } },
    };
    const run = runOf({
      objects: [flavor(), ...queue("red", 4), cron],
      later: [job("first", { queue: "red" }), "15m"],
    });
    expect(run.pods.map(({ scheduledUs }) => Math.floor((scheduledUs ?? 0) / 60e6))).toEqual([15, 25]);
  });

  it("warns of a Job that can never be admitted", () => {
    const run = runOf({ objects: [flavor(), ...queue("red", 4), job("typo", { queue: "rde" })] });
    expect(run.warnings).toContain("Kueue has not admitted default/typo: LocalQueue rde doesn't exist");
  });

  it("shows the Jobs that wait at a given time", () => {
    const { model, policy } = compiled({ objects: [flavor(), ...queue("red", 4), ...twoJobs] });
    const waitingAt = (minutes: number) =>
      admitWorkloads(objectsAt(model, policy, 0, minutes * 60e6)).workloads;
    expect(waitingAt(5)).toMatchObject([{ name: "two", outcome: "waiting" }]);
    expect(waitingAt(15)).toEqual([]);
  });
});

describe("gangs in a run", () => {
  it("binds a gang only as a whole, and holds no node while it waits", () => {
    const objects = [job("first", { pods: 3, spec: gang() }), job("second", { pods: 3, spec: gang() })];
    const run = runOf({ objects, later: [job("small", { pods: 2, cpu: "2", duration: "1m" }), "2m"] });
    expect([boundMinutes(run, "first"), boundMinutes(run, "second")].sort()).toEqual([
      [0, 0, 0],
      [10, 10, 10],
    ]);
    expect(boundMinutes(run, "later")).toEqual([2, 2]);
  });

  it("makes each arriving Job a gang of its own, within one topology domain", () => {
    const arriving = job("train", { pods: 3, spec: gang("topology.kubernetes.io/zone") });
    const run = runOf({ nodes: [2, 4], objects: [], later: [arriving, "1m", "2m"] });
    expect(boundMinutes(run, "later")).toEqual([1, 1, 1, 11, 11, 11]);
    expect(run.pods.every(({ node }) => node?.startsWith("b-"))).toBe(true);
  });

  it("preempts only if the whole gang then fits", () => {
    const high = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "high" },
      value: 9,
    };
    const objects = [high, job("low", { pods: 3, duration: "50m" })];
    const arriving = (pods: number) =>
      job("urgent", { pods, spec: gang(), pod: { priorityClassName: "high" } });
    expect(boundMinutes(runOf({ objects, later: [arriving(3), "5m"] }), "later")).toEqual([5, 5, 5]);
    expect(boundMinutes(runOf({ objects, later: [arriving(5), "5m"] }), "low")).toEqual([0, 0, 0]);
  });

  it("runs the last pods of a Job although they are fewer than the gang", () => {
    const run = runOf({ objects: [job("waves", { pods: 3, spec: { ...gang(), completions: 4 } })] });
    expect(boundMinutes(run, "waves")).toEqual([0, 0, 0, 10]);
  });

  it("starts all tasks of a Volcano Job together", () => {
    const tasks = [1, 3].map((replicas) => ({ name: `t${replicas}`, replicas, template: template("4") }));
    const { metadata } = job("mpi");
    const early = { apiVersion: "v1", kind: "Pod", metadata, ...template("4", { nodeName: "a-pool-0" }) };
    const volcano = { apiVersion: "batch.volcano.sh/v1alpha1", kind: "Job", metadata, spec: { tasks } };
    const run = runOf({ objects: [early, volcano] });
    expect([boundMinutes(run, "mpi-t1"), boundMinutes(run, "mpi-t3")]).toEqual([[10], [10, 10, 10]]);
  });

  it("keeps a pod Pending under Coscheduling if its PodGroup does not exist", () => {
    const metadata = { name: "stray", labels: { "scheduling.x-k8s.io/pod-group": "typo" } };
    const run = runOf({
      objects: [{ apiVersion: "v1", kind: "Pod", metadata, ...template("1") }],
      policy: "Coscheduling",
    });
    expect(run.pods[0]?.message).toContain("PodGroup default/typo not found");
  });
});

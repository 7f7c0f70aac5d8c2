/** Tests the waits by workload, priority and queue. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { quantileSorted } from "../../../src/base/metrics/quantiles.ts";
import type { PodRow, Replication } from "../../../src/base/metrics/replication.ts";
import { WAIT_BUCKETS_S } from "../../../src/base/metrics/waits.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { placeholdersOf } from "../../../src/scenario/compile/wait-subjects.ts";
import { compiledOf } from "../scenarios.ts";

function scenarioOf(workload: object, more: object = {}) {
  const pool = { name: "pool", count: 1, allocatable: { cpu: "4", memory: "16Gi" } };
  const spec = {
    horizon: "20m",
    controlPlane: { mode: "ideal" },
    topology: { sites: [{ name: "site", centres: [{ name: "a", nodePools: [pool] }] }] },
    workload,
    ...more,
  };
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "t" }, spec };
  return compiledOf(JSON.stringify(scenario));
}

function runsOf(workload: object, more: object = {}): Replication[] {
  const { model, policies } = scenarioOf(workload, more);
  return policies.map((policy) => simulate(model, policy, 0));
}

function podSpec(cpu: string, more: object = {}) {
  return { containers: [{ name: "main", image: "main", resources: { requests: { cpu } } }], ...more };
}

function deployment(name: string, replicas: number, spec: object = podSpec("100m")) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

const JOB_SPEC = {
  template: {
    metadata: { annotations: { "seatrial.dev/duration": "4m" } },
    spec: podSpec("2", { restartPolicy: "Never" }),
  },
};

function job(name: string) {
  return { apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec: JOB_SPEC };
}

function subjectsOf(run: Replication | undefined, metric = "schedulingWaitMean"): string[] {
  return run?.metrics.filter((row) => row.metric === metric).map(({ of }) => of) ?? [];
}

describe("placeholders", () => {
  it("are the workloads with a negative priority", () => {
    const low = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "low" },
      value: -1,
    };
    const pause = deployment("pause", 1, podSpec("1", { priorityClassName: "low" }));
    const { model } = scenarioOf({ objects: [low, pause, deployment("web", 1)] });
    expect(placeholdersOf(model)).toEqual(["deployment/default/pause"]);
  });
});

describe("the waits of a crowded node", () => {
  const objects = [
    { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: "high" }, value: 10 },
    deployment("web", 2, podSpec("1", { priorityClassName: "high" })),
    deployment("huge", 2, podSpec("8")),
    {
      apiVersion: "batch/v1",
      kind: "CronJob",
      metadata: { name: "report" },
      spec: { schedule: "*/3 * * * *", jobTemplate: { spec: JOB_SPEC } },
    },
  ];
  const rollouts = [{ at: "5m", deployment: "huge", change: { replicas: 1 } }];
  const run = present(runsOf({ objects, rollouts })[0], "a scenario has a policy");
  const groups: Record<string, (pod: PodRow) => boolean> = {
    "deployment/default/web": ({ workload }) => workload === "deployment/default/web",
    "deployment/default/huge": ({ workload }) => workload === "deployment/default/huge",
    "cronjob/default/report": ({ workload }) => workload.startsWith("job/default/report-"),
    "priority/10": ({ demand }) => demand?.priority === 10,
    "priority/0": ({ demand }) => demand?.priority === 0,
  };
  const secondsOf = ({ createdUs, scheduledUs, endedUs }: PodRow): number =>
    ((scheduledUs ?? endedUs ?? 20 * MINUTE) - createdUs) / SECOND;
  const rowOf = (metric: string, of: string) =>
    run.metrics.find((row) => row.metric === metric && row.of === of);

  it("have a row for each workload and priority, and one for all Jobs of a CronJob", () => {
    expect(subjectsOf(run).sort()).toEqual(["cluster", ...Object.keys(groups)].sort());
    expect(subjectsOf(run, "jobWaitP95")).toEqual(["cluster", "cronjob/default/report", "priority/0"]);
  });

  it.each(Object.entries(groups))("of %s agree with the table of pods", (of, isOwn) => {
    const pods = run.pods.filter(isOwn);
    const seconds = pods.map(secondsOf).sort((a, b) => a - b);
    const mean = seconds.reduce((sum, one) => sum + one, 0) / seconds.length;
    expect(rowOf("schedulingWaitMean", of)?.value).toBeCloseTo(mean, 9);
    expect(rowOf("schedulingWaitP99", of)?.value).toBe(quantileSorted(seconds, 0.99));
    expect(rowOf("schedulingWaitMax", of)?.value).toBe(seconds.at(-1));

    const bound = pods.filter(({ scheduledUs }) => scheduledUs !== null).map(secondsOf);
    const histogram = run.facts?.waits?.find((one) => one.unit === "pod" && one.of === of);
    expect(histogram?.censored).toBe(pods.length - bound.length);
    const countsUpTo = WAIT_BUCKETS_S.map((_, last) =>
      histogram?.buckets.reduce((sum, [index, count]) => sum + (index <= last ? count : 0), 0),
    );
    expect(countsUpTo).toEqual(WAIT_BUCKETS_S.map((limit) => bound.filter((one) => one <= limit).length));
  });

  it("count the pods that stay Pending or are deleted while Pending as censored", () => {
    const huge = rowOf("schedulingWaitMean", "deployment/default/huge");
    expect(huge?.censored).toBe(true);
    expect(huge?.value).toBeCloseTo((5 * 60 + 20 * 60) / 2, 0);
    expect(rowOf("schedulingWaitMax", "deployment/default/web")?.censored).toBeUndefined();
  });
});

describe("the subjects of waits", () => {
  it("are only the cluster if there is one workload", () => {
    expect(subjectsOf(runsOf({ objects: [deployment("web", 2)] })[0])).toEqual(["cluster"]);
  });

  it("include a single workload or priority that an objective names", () => {
    const subjects = ["deployment/default/web", "priority/0"];
    const objectives = subjects.map((of) => ({ metric: "schedulingWaitMax", of, atMost: "1s" }));
    const [run] = runsOf({ objects: [deployment("web", 2)] }, { objectives });
    expect(subjectsOf(run)).toEqual(["cluster", ...subjects]);
  });

  it("include the only workload that one of the policies leaves", () => {
    const policies = [{ name: "both" }, { name: "one", without: ["deployment/default/spare"] }];
    const [, one] = runsOf({ objects: [deployment("web", 2), deployment("spare", 1)] }, { policies });
    expect(subjectsOf(one)).toEqual(["cluster", "deployment/default/web"]);
  });

  it("are the 20 largest of more workloads, and no single Jobs", () => {
    const deployments = Array.from({ length: 22 }, (_, n) => deployment(`web-${n}`, n < 2 ? 1 : 2));
    const largest = deployments.slice(2).map(({ metadata }) => `deployment/default/${metadata.name}`);
    expect(subjectsOf(runsOf({ objects: deployments })[0])).toEqual(["cluster", ...largest]);
    const jobs = Array.from({ length: 21 }, (_, n) => job(`task-${n}`));
    expect(subjectsOf(runsOf({ objects: jobs })[0])).toEqual(["cluster"]);
  });

  it("include each ClusterQueue, whose Jobs wait as long as those of the stream that submits to it", () => {
    const file = "scenarios/gpu-teams/scenario.yaml";
    const { compiled } = loadScenario(file, fileSource(), { horizonUs: 120 * MINUTE });
    const { model, policies } = present(compiled, "the shipped scenario compiles");
    const run = simulate(model, present(policies[0], "a scenario has a policy"), 0);
    const measured = (metric: string, of: string) =>
      present(
        run.metrics.find((row) => row.metric === metric && row.of === of),
        `${metric} of ${of}`,
      ).value;
    expect(run.queues?.length).toBeGreaterThan(2);
    for (const { clusterQueue, waitMeanUs } of run.queues ?? []) {
      expect(measured("admissionWaitMean", `queue/${clusterQueue}`)).toBe((waitMeanUs ?? 0) / SECOND);
      expect(measured("jobWaitMean", `queue/${clusterQueue}`)).toBe(
        measured("jobWaitMean", `arrival/${clusterQueue}`),
      );
    }
  });
});

/** Tests the metrics of pods, jobs and nodes on hand-made records. The warm-up ends at 100s, and the run at 1000s. */
import { describe, expect, it } from "vitest";
import type { Model } from "../../../src/cluster/model/model.ts";
import { type JobOutcome, jobMetrics, jobOutcomes } from "../../../src/cluster/results/jobs.ts";
import { PodOutcomes } from "../../../src/cluster/results/recorder-pods.ts";
import { Usage } from "../../../src/cluster/results/usage.ts";
import { schedulingWaitMetrics, type Wait, waitHistograms } from "../../../src/cluster/results/waits.ts";
import type { JobRecord, NodeRecord, PodRecord } from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import {
  modelWith,
  type Partly,
  PENDING,
  partly,
  podRecord,
  seconds,
  TOPOLOGY,
  valuesOf,
} from "../../hand-made.ts";
import { objectOf } from "../../kube/helpers.ts";

const warmedUp = (fields: Partly<Model> = {}): Model => modelWith({ warmUpUs: seconds(100), ...fields });
const storeOf = (pods: PodRecord[], jobs: Partly<JobRecord>[] = []) => partly<ClusterStore>({ pods, jobs });

/** Times are in seconds, and -1 means never. */
function podAt(created: number, bound: number, ended = -1, fields: Partly<PodRecord> = {}): PodRecord {
  const times = {
    createdUs: seconds(created),
    boundUs: bound < 0 ? -1 : seconds(bound),
    endedUs: ended < 0 ? -1 : seconds(ended),
  };
  return podRecord(created, { ...(bound < 0 && PENDING), ...times, ...fields });
}

function requesting(requests: string, fields: Partly<PodRecord> = {}, id = 0): PodRecord {
  const { spec } = objectOf(
    "Pod",
    `{ apiVersion: v1, kind: Pod, metadata: { name: p }, spec: { containers: [{ name: c, image: i, resources: { limits: { ${requests} } } }] } }`,
  );
  return podRecord(id, { template: { spec }, ...fields });
}

describe("the outcome of a job", () => {
  const textOf = ({ state, waitUs, untilUs, runTimeUs, isCensored }: JobOutcome): string =>
    `${state} ${isCensored ? ">=" : ""}${waitUs / 1e6} ${untilUs / 1e6} ${runTimeUs / 1e6}`;
  const bare = { owner: { kind: "None" }, durationUs: seconds(50) } as const;
  const endless = { ...bare, durationUs: Number.POSITIVE_INFINITY };

  it.each([
    [podAt(100, 120, 170, { ...bare, phase: "Succeeded" }), ["succeeded 20 170 50"]],
    [podAt(100, 120, 130, bare), ["failed 20 130 50"]],
    [podAt(100, 120, -1, bare), ["running 20 1000 50"]],
    [podAt(100, -1, -1, bare), ["waiting >=900 1000 50"]],
    [podAt(100, -1, 150, bare), ["failed 50 150 50"]],
    [podAt(100, 120, -1, { ...endless, workload: "arrival/batch" }), ["running 20 1000 Infinity"]],
    [podAt(100, 120, -1, { ...endless, workload: "arrival/servers" }), []],
    [podAt(100, 120, -1, { durationUs: 1 }), []],
    [podAt(99, 120, -1, bare), []],
  ])("that is a bare pod has a state, a wait, an end and a run time in case %#", (pod, expected) => {
    const arrivals = [
      { name: "batch", classes: [{}, { durationUs: {} }] },
      { name: "servers", classes: [{}] },
    ];
    expect(jobOutcomes(warmedUp({ arrivals }), storeOf([pod])).map(textOf)).toEqual(expected);
  });

  it.each<[string, Partly<JobRecord>, [number, number][], string]>([
    [
      "waits only while it has no pod on a node",
      { finished: "Complete" },
      [
        [300, 350],
        [110, 200],
        [150, 180],
        [-1, 400],
      ],
      "succeeded 160 400 100",
    ],
    ["has succeeded before its condition is set", { succeeded: 3 }, [[110, 200]], "succeeded 10 200 100"],
    ["has failed", { finished: "Failed", parallelism: 0 }, [[110, 200]], "failed 10 200 150"],
    [
      "runs while a pod does",
      { completions: -1 },
      [
        [110, 200],
        [250, -1],
      ],
      "running 60 1000 50",
    ],
    [
      "waits again after its pods have ended",
      {},
      [
        [110, 200],
        [-1, -1],
      ],
      "waiting >=810 1000 100",
    ],
  ])("%s", (_, fields, times, expected) => {
    const job = {
      id: 0,
      createdUs: seconds(100),
      completions: 3,
      parallelism: 2,
      succeeded: 0,
      durationUs: seconds(50),
      ...fields,
    };
    const pods = times.map(([bound, ended]) => podAt(100, bound, ended, { owner: { kind: "Job", id: 0 } }));
    expect(jobOutcomes(warmedUp(), storeOf(pods, [job])).map(textOf)).toEqual([expected]);
  });

  it("is starved if it still waits when the run has waited for all jobs, and absent if it was over at the start", () => {
    const pods = [podAt(0, -1, -1, bare), podAt(0, 0, -1, bare), podAt(0, 0, 0, bare)];
    expect(
      jobOutcomes(modelWith({ finishJobs: true }), storeOf(pods)).map(({ isStarved }) => isStarved),
    ).toEqual([true, undefined]);
  });
});

describe("the metrics of jobs", () => {
  const job = (
    namespace: string,
    state: JobOutcome["state"],
    created: number,
    wait: number,
    until: number,
    runTime: number,
  ) =>
    partly<JobOutcome>({
      source: { namespace },
      state,
      isCensored: state === "waiting",
      createdUs: seconds(created),
      waitUs: seconds(wait),
      untilUs: seconds(until),
      runTimeUs: seconds(runTime),
    });

  it("have means by namespace, and Jain's index of their slowdowns", () => {
    // The slowdowns are 300 / 100 and, with the bound of 10s, 10 / 10. The index is 2² / ((9 + 1) / 2).
    const jobs = [
      job("b", "succeeded", 100, 200, 400, 100),
      job("a", "succeeded", 150, 9, 160, 1),
      job("c", "failed", 200, 1, 300, 1),
    ];
    expect(Object.entries(valuesOf(jobMetrics(jobs)))).toEqual([
      ["jobWaitMean cluster", 70],
      ["jobSlowdown cluster", 2],
      ["jobWaitP95 cluster", 180.9],
      ["jobWaitMax cluster", 200],
      ["jobsCompleted cluster", 2],
      ["makespan cluster", 300],
      ["fairness cluster", 0.8],
      ["jobWaitMean namespace/a", 9],
      ["jobSlowdown namespace/a", 1],
      ["jobWaitMean namespace/b", 200],
      ["jobSlowdown namespace/b", 3],
      ["jobWaitMean namespace/c", 1],
    ]);
  });

  it("count the remaining run time of an unfinished job, and make the makespan a lower bound", () => {
    const values = valuesOf(
      jobMetrics([job("a", "running", 900, 50, 1000, 100), job("b", "failed", 950, 0, 960, 1)]),
    );
    expect(values).toMatchObject({ "jobSlowdown cluster": 1.5, "makespan cluster": ">= 100" });
    expect(values).not.toHaveProperty(["fairness cluster"]);
  });

  it.each([
    [0, []],
    [1, ["Max"]],
    [2, ["P99", "Max"]],
    [5, ["P99", "Max"]],
    [6, ["P95", "P99", "Max"]],
    [10, ["P95", "P99", "Max"]],
    [11, ["Mean", "P95", "P99", "Max"]],
  ])("with %d of 100 waits unfinished are lower bounds for %j", (count, expected) => {
    const jobs = Array.from({ length: 100 }, (_, index) =>
      job("a", index < count ? "waiting" : "succeeded", 0, 1, 2, 1),
    );
    const censored = [...jobMetrics(jobs), ...schedulingWaitMetrics("x", jobs)].filter((one) => one.censored);
    const names = censored.flatMap(({ metric }) => /Wait(\w+)/.exec(metric)?.[1] ?? []);
    expect(names.sort()).toEqual(
      expected.flatMap((name) => (name.startsWith("P") ? name : [name, name])).sort(),
    );
  });

  it("have a histogram that counts unfinished waits apart", () => {
    const waits = [1, 1, 5, 9].map((wait) => partly<Wait>({ waitUs: seconds(wait), isCensored: wait === 9 }));
    const [all, group] = waitHistograms("pod", waits, new Map([["x", waits.slice(0, 1)]]));
    expect(all?.buckets.map(([, count]) => count)).toEqual([2, 1]);
    expect([all?.censored, group?.of, group?.censored]).toEqual([1, "x", 0]);
    expect(Object.values(valuesOf(schedulingWaitMetrics("x", waits.slice(0, 3))))).toEqual([
      2.333333, 4.92, 5,
    ]);
  });
});

describe("the outcomes of pods", () => {
  function outcomesOf(pods: PodRecord[], jobs: Partly<JobRecord>[] = [], model = warmedUp()): PodOutcomes {
    const outcomes = new PodOutcomes(model, storeOf(pods, jobs));
    for (const pod of pods) if (pod.boundUs >= 0) outcomes.bound(pod);
    return outcomes;
  }

  it("include in the scheduling wait a Pending pod that has waited longer than any other", () => {
    const scheduled = [podAt(0, 0), podAt(99, 600), podAt(100, 110), podAt(200, 230)];
    const ignored = [
      podAt(970, -1),
      podAt(99, -1),
      podAt(100, -1, -1, { deletingUs: 0 }),
      podAt(100, -1, 200, { removed: true }),
    ];
    expect(valuesOf(outcomesOf([...scheduled, ...ignored]).metrics())).toMatchObject({
      "schedulingWaitMean cluster": 20,
      "schedulingWaitMax cluster": 30,
      "podsCreated cluster": 8,
      "podsPlaced cluster": 4,
    });
    expect(valuesOf(outcomesOf([...scheduled, podAt(900, -1), podAt(100, -1)]).metrics())).toMatchObject({
      "schedulingWaitMean cluster": ">= 260",
      "schedulingWaitP99 cluster": ">= 100",
      "schedulingWaitMax cluster": ">= 900",
    });
  });

  it("have a wait until the binding, the pod's end or the end of the run", () => {
    const waits = outcomesOf([podAt(100, 110), podAt(100, -1, 150), podAt(100, -1), podAt(99, -1)]).waits();
    expect(waits.map(({ waitUs, isCensored }) => `${waitUs / 1e6} ${isCensored}`)).toEqual([
      "10 false",
      "50 true",
      "900 true",
    ]);
  });

  it("have a start-up time only after the warm-up", () => {
    const outcomes = outcomesOf([]);
    outcomes.started(podAt(99, 99, -1, { readyUs: seconds(500) }));
    expect(valuesOf(outcomes.metrics())).toEqual({ "podsCreated cluster": 0, "podsPlaced cluster": 0 });
    outcomes.started(podAt(100, 100, -1, { readyUs: seconds(104) }));
    expect(valuesOf(outcomes.metrics())["startupP99 cluster"]).toBeCloseTo(4, 1);
  });

  it("complete a Job with its last successful pod", () => {
    const ended = (at: number, phase: PodRecord["phase"]) =>
      podAt(0, 0, at, { owner: { kind: "Job", id: 0 }, phase });
    const jobs: Partly<JobRecord>[] = [
      { workload: "done", finished: "Complete" },
      { workload: "suspended", suspended: true },
      { workload: "earlier", finished: "Complete" },
      { workload: "arrived", arrival: 0 },
      { workload: "never-started", namespace: "shop", name: "run", suspended: true },
    ];
    const model = warmedUp({ cronJobs: [{ namespace: "shop", runs: [{ job: "run" }] }] });
    const pods = [ended(300, "Succeeded"), ended(200, "Succeeded"), ended(400, "Failed")];
    expect(
      valuesOf(
        outcomesOf(
          pods,
          jobs.map((job, id) => ({ ...job, id })),
          model,
        ).completions(),
      ),
    ).toEqual({
      "completion done": 300,
      "completion suspended": ">= 1000",
    });
  });

  it.each<[Partly<PodRecord>, object]>([
    [
      { node: 4, endedUs: 0 },
      { outcome: "Ready", node: "c-web-0", zone: "c", scheduledUs: 0, readyUs: 0, endedUs: 0, attempts: 2 },
    ],
    [{ ready: false }, { outcome: "NotReady", endedUs: null }],
    [
      { ...PENDING, message: "full" },
      { outcome: "Pending", zone: "", scheduledUs: null, readyUs: null, message: "full", reasons: {} },
    ],
    [
      { deletingUs: 0, disruptionReason: "Evicted" },
      { outcome: "Terminating", message: "Evicted" },
    ],
    [{ deletingUs: 0, removed: true }, { outcome: "Deleted" }],
    [{ phase: "Failed", removed: true }, { outcome: "Failed" }],
  ])("give a pod with %j its row", (fields, expected) => {
    const pod = requesting("cpu: 250m, memory: 1Ki, x.io/b: 2, x.io/a: 1", fields);
    const outcomes = outcomesOf([pod]);
    expect(outcomes.rows(true)[0]?.attempts).toBe(0);
    outcomes.attempt(pod);
    outcomes.attempt(pod);
    const demand = { priority: 0, cpuCores: 0.25, memoryBytes: 1024, otherRequests: "x.io/a=1 x.io/b=2" };
    expect(outcomes.rows(true)).toMatchObject([{ ...expected, demand }]);
    expect(outcomes.rows(false)[0]).not.toHaveProperty("reasons");
  });
});

describe("the usage of two nodes with 4 CPUs", () => {
  const nodes = TOPOLOGY.nodes.slice(0, 2);
  const horizonUs = seconds(1000);

  it("is averaged over the time after the warm-up, and DaemonSets do not make a node used", () => {
    const usage = new Usage(warmedUp({ topology: { ...TOPOLOGY, nodes } }), []);
    const [worker, daemon] = [
      requesting("cpu: 3", { node: 1 }),
      requesting("cpu: 1", { owner: { kind: "DaemonSet" } }, 1),
    ];
    for (const pod of [worker, worker, daemon]) usage.allocate(pod, 0);
    usage.podPending(0, 1);
    usage.podReady(seconds(100), 1);
    for (const pod of [worker, worker]) usage.release(pod, seconds(400));
    usage.podPending(seconds(550), -1);
    usage.nodeReady(seconds(550), -1);
    expect(valuesOf(usage.metrics(horizonUs))).toEqual({
      "podsPending cluster": 0.5,
      "podsPendingMax cluster": 1,
      "podsPendingAtEnd cluster": 0,
      "podsReady cluster": 1,
      "nodesReady cluster": 1.5,
      "utilisation resource/cpu": 0.25,
      "utilisationMax resource/cpu": 0.5,
      "utilisationAtEnd resource/cpu": 0.125,
      "nodesUsed cluster": 0.333333,
      "nodesUsedMax cluster": 1,
      "nodesUsedAtEnd cluster": 0,
      // The standard deviation is 1/4 for a third of the time, and then 1/8.
      "imbalance resource/cpu": 0.166667,
      // For a third of the time, 1 of the 8 CPUs is free on a used node.
      "fragmentation resource/cpu": 0.041667,
    });
    const second = {
      node: "a-web-1",
      zone: "a",
      pool: "web",
      presentUs: seconds(900),
      usedUs: seconds(300),
      requestedAtEnd: 0,
    };
    expect(usage.nodeRows(horizonUs)).toMatchObject([
      { resource: "cpu", usedUs: 0, requestedMean: 1, requestedAtEnd: 1 },
      { resource: "pods", requestedAtEnd: 1 },
      { ...second, resource: "cpu", allocatable: 4, requestedMean: 1, requestedMax: 3 },
      { ...second, resource: "pods", allocatable: 10, requestedMax: 1 },
    ]);
  });

  it("lists the resources by name", () => {
    const offering = nodes.map((node) => ({
      ...node,
      allocatable: { ...node.allocatable, memory: 1n, "a.io/gpu": 1n },
    }));
    const { columns } = new Usage(warmedUp({ topology: { ...TOPOLOGY, nodes: offering } }), []).series(
      horizonUs,
    );
    expect(columns.slice(3)).toEqual(["a.io/gpu", "cpu", "memory"].map((name) => `utilisation/${name}`));
  });

  it("is 0 on average if the run ends with the warm-up", () => {
    const values = valuesOf(
      new Usage(warmedUp({ topology: { ...TOPOLOGY, nodes } }), []).metrics(seconds(100)),
    );
    expect(new Set(Object.values(values))).toEqual(new Set([0]));
  });

  it("follows the capacity as nodes join and leave with their pods", () => {
    const later = TOPOLOGY.nodes
      .slice(0, 3)
      .map((node) => (node.id === 0 ? node : { ...node, joinsAtUs: 1 }));
    const usage = new Usage(warmedUp({ topology: { ...TOPOLOGY, nodes: later } }), []);
    const pod = requesting("cpu: 2");
    const node = (id: number, ...pods: PodRecord[]) => partly<NodeRecord>({ id, pods: new Set(pods) });
    usage.allocate(pod, 0);
    for (const at of [400, 500]) usage.setNodePresent(node(1), seconds(at), true);
    usage.setNodePresent(node(0, pod, requesting("cpu: 1", {}, 1)), seconds(700), false);
    usage.release(pod, seconds(800));
    expect(valuesOf(usage.metrics(horizonUs))).toMatchObject({
      "utilisation resource/cpu": 0.25,
      "utilisationMax resource/cpu": 0.5,
      "utilisationAtEnd resource/cpu": 0,
      "nodesUsed cluster": 0.666667,
      "imbalance resource/cpu": 0.083333,
      "fragmentation resource/cpu": 0.25,
    });
    const rows = usage.nodeRows(horizonUs).filter(({ resource }) => resource === "cpu");
    expect(rows.map(({ node, presentUs }) => `${node} ${presentUs / 1e6}`)).toEqual([
      "a-web-0 600",
      "a-web-1 600",
    ]);
  });
});

/** Tests the queue of jobs together with the rest of the cluster and of its scheduler configuration. */
import { expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { backfilling, definePolicy, type PolicyDefinition } from "../../../src/policies/authoring.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { compiledOf } from "../scenarios.ts";
import { tasksOf } from "./job-logs.ts";

interface Setup {
  readonly policy: string | Omit<PolicyDefinition, "name">;
  readonly allocatable: object;
  readonly workload: object;
  readonly profiles?: readonly object[];
  readonly controlPlane?: object;
  readonly files?: Readonly<Record<string, string>>;
}

/** Runs 50 minutes on one node. */
function runsOf({ policy, allocatable, workload, profiles, controlPlane, files }: Setup) {
  const configuration = {
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles,
  };
  const pool = {
    name: "node",
    count: 1,
    allocatable: { cpu: "4", memory: "64Gi", pods: "200", ...allocatable },
  };
  const spec = {
    horizon: "50m",
    controlPlane: controlPlane ?? { mode: "ideal", scheduler: { configuration } },
    topology: { sites: [{ name: "s", centres: [{ name: "a", nodePools: [pool] }] }] },
    workload,
    policies: [typeof policy === "string" ? policy : { name: "Mine", file: "own.ts" }],
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "queue" },
    spec,
  };
  const { model, policies } = compiledOf(JSON.stringify(scenario), { "own.ts": "", ...files });
  const own = typeof policy === "string" ? [] : [definePolicy({ name: "Mine", ...policy })];
  return policies.map((one) => simulate(model, one, 0, {}, registryWith(own)));
}

/** Returns for each pod the minute in which it was bound. */
function boundAt(setup: Setup): (number | null)[] {
  return runsOf(setup)
    .flatMap(({ pods }) => pods)
    .map(({ scheduledUs }) => (scheduledUs === null ? null : Math.floor(scheduledUs / SECOND / 60)));
}

function pod(name: string, requests: object, { duration = "10m", labels = {}, spec = {} } = {}): object {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels, annotations: { "seatrial.dev/duration": duration } },
    spec: {
      restartPolicy: "Never",
      containers: [{ name: "c", image: "c", resources: { requests, limits: requests } }],
      ...spec,
    },
  };
}

/** One pod arrives each second. */
function arriving(
  ...pods: readonly (readonly [requests: object, duration: string])[]
): Pick<Setup, "workload" | "files"> {
  const arrivals = pods.map(([, duration], index) => ({
    name: `p${index}`,
    pods: `${index}.yaml`,
    process: { times: [`${index + 1}s`] },
    duration,
  }));
  const files = pods.map(([requests, duration], index) => [
    `${index}.yaml`,
    JSON.stringify(pod("p", requests, { duration })),
  ]);
  return { workload: { arrivals }, files: Object.fromEntries(files) };
}

const withQueuePlugin = (name: string) => [
  { plugins: { multiPoint: { enabled: [{ name }], disabled: [{ name: "PrioritySort" }] } } },
];

it("Fcfs waits for a running job that ends after the horizon", () => {
  const pods = arriving([{ cpu: "3" }, "1h"], [{ cpu: "4" }, "5m"], [{ cpu: "1" }, "5m"]);
  expect(boundAt({ policy: "Fcfs", allocatable: {}, ...pods })).toEqual([0, null, null]);
});

it("Fcfs keeps the place of a pod that lacks a whole GPU, although the node's total suffices", () => {
  const gpu = (milli: number, duration: string) =>
    [{ "alibabacloud.com/gpu-milli": String(milli) }, duration] as const;
  const pods = arriving(gpu(600, "10m"), gpu(600, "10m"), gpu(600, "10m"), gpu(1_000, "1m"), gpu(300, "30m"));
  const allocatable = { "alibabacloud.com/gpu-milli": "3000" };
  expect(boundAt({ policy: "Fcfs", allocatable, ...pods })).toEqual([0, 0, 0, 10, 10]);
});

it.each(["Fcfs", "EasyBackfill"])(
  "%s keeps the place of a gang whose pods are still being created",
  (policy) => {
    const log = [
      { at: 60, run: 300, size: 60 },
      { at: 61, run: 1_200, size: 1 },
    ];
    const minutes = boundAt({
      policy,
      allocatable: { cpu: "60" },
      controlPlane: { managed: true },
      workload: { traces: [{ tasks: { file: "tasks.csv", order: "recorded" } }] },
      files: { "tasks.csv": tasksOf(log) },
    });
    expect(minutes.toSorted()).toEqual([...Array(60).fill(1), 6]);
  },
);

it("Fcfs does not start a part of a PodGroup in a cluster that has Coscheduling", () => {
  const group = {
    apiVersion: "scheduling.x-k8s.io/v1alpha1",
    kind: "PodGroup",
    metadata: { name: "g" },
    spec: { minMember: 3 },
  };
  const labels = { "scheduling.x-k8s.io/pod-group": "g" };
  const objects = [group, ...["a", "b", "c"].map((name) => pod(name, { cpu: "2" }, { labels }))];
  const profiles = withQueuePlugin("Coscheduling");
  const setup = { policy: "Fcfs", allocatable: {}, workload: { objects }, profiles };
  expect(boundAt(setup)).toEqual([null, null, null]);
  const warnings = runsOf(setup)[0]?.warnings;
  expect(warnings).toHaveLength(1);
  expect(warnings).toMatchSnapshot();
});

it("a policy that only holds jobs keeps the order of the cluster's configuration", () => {
  const objects = [pod("long", { cpu: "4" }), pod("short", { cpu: "4" }, { duration: "2m" })];
  const profiles = withQueuePlugin("ShortestJobFirst");
  expect(
    boundAt({ policy: { hold: () => undefined }, allocatable: {}, workload: { objects }, profiles }),
  ).toEqual([2, 0]);
});

it("a policy that controls the queue has one state for all profiles", () => {
  const names = ["default-scheduler", "batch"];
  const objects = names.map((schedulerName) => pod(schedulerName, { cpu: "1" }, { spec: { schedulerName } }));
  const create = () => {
    let isAsked = false;
    const hold = (): undefined => {
      isAsked = true;
    };
    return { hold, filter: () => (isAsked ? undefined : "hold was not called") };
  };
  const profiles = names.map((schedulerName) => ({ schedulerName }));
  expect(boundAt({ policy: { create }, allocatable: {}, workload: { objects }, profiles })).toEqual([0, 0]);
});

it("a pod that can never fit does not make EASY look at the whole queue after each start", () => {
  let estimates = 0;
  const estimate = (): number => {
    estimates++;
    return 600 * SECOND;
  };
  const objects = [
    pod("huge", { cpu: "64" }),
    ...Array.from({ length: 100 }, (_, i) => pod(`p${i}`, { cpu: "10m" })),
  ];
  const minutes = boundAt({
    policy: { create: (context) => backfilling(context, estimate) },
    allocatable: {},
    workload: { objects },
  });
  expect([minutes.filter((minute) => minute === 0).length, estimates]).toEqual([100, 0]);
});

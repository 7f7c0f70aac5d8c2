/** Each case provokes one bad state, and checks its diagnosis. The remedy that it names must then end the state. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { diagnose } from "../../../src/outages/diagnosis/diagnose.ts";
import { type ExplainedState, explainStates } from "../../../src/report/states.ts";
import { type App, app, type Parts, run } from "../../cluster/requests/runs.ts";
import { runFacts } from "../../hand-made.ts";

const MANAGED = "controlPlane: { managed: true }";
const ROLLOUT = "rollouts: [{ at: 2m, deployment: default/web, change: template }]";
const SMALL = "requests: { cpu: 100m }";

const web = (parts: App): Parts => ({ objects: app("web", parts) });
const withWorker = (parts: App, load: string): Parts => ({
  objects: [...app("web", { resources: SMALL }), app("worker", parts)[0] ?? ""],
  workload: [`load: [{ of: deployment/default/worker, ${load} }]`],
});
const latency = (metric: string, bound: string): string[] => [
  `objectives: [{ metric: ${metric}, of: service/default/web, atMost: ${bound} }]`,
];
const loaded = (parts: App, load: string, rate = 10): Parts => ({
  ...web({ replicas: 1, container: "", ...parts }),
  traffic: `from: { a: ${rate}/s }`,
  workload: [`load: [{ of: deployment/default/web, ${load} }]`],
  spec: latency("responseTimeP99", "450ms"),
});
const autoscaled = (resources: string, maxReplicas: number): Parts => ({
  objects: [
    ...app("web", { replicas: 1, resources }),
    `{ apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: { name: web }, spec: { scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }, maxReplicas: ${maxReplicas}, metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }] } }`,
  ],
  workload: ["load: [{ of: deployment/default/web, cpu: 10ms }]"],
});
const cronJob = (policy: string): Parts => ({
  objects: [
    ...app("web", { resources: SMALL }),
    `{ apiVersion: batch/v1, kind: CronJob, metadata: { name: sweep, annotations: { seatrial.dev/duration: 1h } }, spec: { schedule: "* * * * *", concurrencyPolicy: ${policy}, jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: "c:1", resources: { requests: { cpu: 1500m } } }] } } } } } }`,
  ],
});
const callsDb = (serviceTime: string): Parts => ({
  objects: [...app("web", { container: "" }), ...app("db", { container: "" })],
  workload: [
    "calls: [{ from: deployment/default/web, to: default/db }]",
    `load: [{ of: deployment/default/web, cpu: 1ms }, { of: deployment/default/db, cpu: 1ms, serviceTime: ${serviceTime} }]`,
  ],
  spec: latency("responseTime", "100ms"),
});
const acrossZones = (service: string): Parts => ({
  ...web({
    service,
    pod: "topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]",
  }),
  nodes: [1, 1],
  spec: latency("latencyP99", "2ms"),
});

const daemonSet = (cpu: string, strategy: string): string =>
  `{ apiVersion: apps/v1, kind: DaemonSet, metadata: { name: agent }, spec: { updateStrategy: { ${strategy} }, selector: { matchLabels: { app: agent } }, template: { metadata: { labels: { app: agent } }, spec: { containers: [{ name: c, image: "c:1", resources: { requests: { cpu: "${cpu}" } } }] } } } }`;
const agentRollout = (strategy: string, ...workload: string[]): Parts => ({
  objects: [...app("web", { resources: SMALL }), daemonSet("1", strategy)],
  workload: ["rollouts: [{ at: 2m, daemonSet: default/agent, change: template }]", ...workload],
});
const fillingEtcd = (growth: string): string =>
  `controlPlane: { etcd: { members: { a: 3 }, liveData: 1900Mi, growth: ${growth} } }`;

type Case = [title: string, expected: Partial<ExplainedState>, reason: RegExp, bad: Parts, remedied?: Parts];

const CASES: readonly Case[] = [
  [
    "a worker without a Service that exceeds its memory limit",
    { of: "deployment/default/worker", state: "restarts", setting: "resources.limits.memory", warns: true },
    /600Mi.* 512Mi/,
    withWorker({ resources: "limits: { memory: 512Mi }" }, "memory: 600Mi"),
    withWorker({ resources: "limits: { memory: 640Mi }" }, "memory: 600Mi"),
  ],
  [
    "a liveness probe that kills slow starters",
    { state: "restarts", cause: "slowStartKilled", setting: "startupProbe", warns: true },
    /livenessProbe of Deployment web/,
    {
      ...web({ container: "livenessProbe: { tcpSocket: { port: 80 } }" }),
      spec: ["kubelet: { readiness: 50s }"],
    },
  ],
  [
    "the overlapping Jobs of a CronJob",
    {
      of: "cronjob/default/sweep",
      cause: "overlappingJobs",
      object: "cronjob/default/sweep",
      setting: "concurrencyPolicy",
    },
    /3 Jobs of CronJob sweep run at once/,
    cronJob("Allow"),
    cronJob("Forbid"),
  ],
  [
    "another workload that holds the CPU",
    { of: "deployment/default/web", state: "unscheduled", cause: "rejected", warns: true },
    /enough free cpu \(Deployment big has 100 % of the requests\)/,
    {
      objects: [
        ...app("big", { replicas: 3, resources: "requests: { cpu: 1500m }" }),
        ...app("web", { replicas: 0 }),
      ],
      spec: [
        "actors: [{ name: later, at: 30s, do: [{ scale: { of: deployment/default/web, replicas: 2 } }] }]",
      ],
    },
  ],
  [
    "a surge pod that does not fit",
    { state: "rollOut", cause: "zeroMaxUnavailable", setting: "strategy", warns: true },
    /Pending: .* cpu.* maxUnavailable is 0 \(25% of 2/,
    { ...web({}), nodes: [1], workload: [ROLLOUT] },
    {
      ...web({ deployment: "strategy: { rollingUpdate: { maxUnavailable: 1 } }" }),
      nodes: [1],
      workload: [ROLLOUT],
    },
  ],
  [
    "a revision that never responds",
    {
      state: "rollOut",
      cause: "brokenRevision",
      remedy: expect.stringContaining("kubectl rollout undo"),
    },
    /ran a broken version/,
    {
      workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { ready: false } }]"],
    },
  ],
  [
    "a rollout that only waits for minReadySeconds",
    { state: "rollOut", cause: "rolloutWait", warns: false },
    /minReadySeconds/,
    { ...web({ deployment: "minReadySeconds: 400" }), workload: [ROLLOUT] },
  ],
  [
    "a CPU limit",
    { state: "slowResponses", setting: "resources.limits.cpu", warns: false },
    /CPU limit of Deployment web: 1 core, on a node with 2/,
    loaded({}, "cpu: 80ms", 6),
    loaded({ resources: SMALL }, "cpu: 80ms", 6),
  ],
  [
    "too little concurrency",
    { state: "slowResponses", setting: "spec.replicas" },
    /which serve 1 at a time/,
    loaded({}, "cpu: 1ms, serviceTime: 80ms, concurrency: 1"),
    loaded({}, "cpu: 1ms, serviceTime: 80ms, concurrency: 8"),
  ],
  [
    "work that is too slow even on an idle pod",
    { state: "slowResponses", setting: "" },
    /takes 200ms/,
    loaded({}, "cpu: 200ms", 1),
  ],
  [
    "a slow callee",
    { of: "service/default/web", state: "slowResponses" },
    /a request to Deployment db takes 300ms/,
    callsDb("300ms"),
    callsDb("30ms"),
  ],
  [
    "requests that cross zones",
    { state: "slowResponses", setting: "trafficDistribution" },
    /requests to Service web go from a to pods in b/,
    acrossZones(""),
    acrossZones("trafficDistribution: PreferClose"),
  ],
  [
    "an autoscaler whose pods request no CPU",
    { state: "cannotScale", cause: "noRequest", setting: "resources.requests", warns: true },
    /cpu .* Deployment web/,
    autoscaled("", 4),
    autoscaled("requests: { cpu: 500m }", 4),
  ],
  [
    "an autoscaler at its limit",
    {
      state: "cannotScale",
      object: "horizontalpodautoscaler/default/web",
      setting: "maxReplicas",
      warns: true,
    },
    /may not exceed 2 replicas/,
    autoscaled(SMALL, 2),
    autoscaled(SMALL, 12),
  ],
  [
    "pods that wait for new nodes",
    { state: "scheduledLate", cause: "newNodes", warns: false },
    /Cluster Autoscaler .* a\/w/,
    {
      nodes: [1],
      pool: "min: 1, max: 3",
      workload: ["rollouts: [{ at: 1m, deployment: default/web, change: { replicas: 4 } }]"],
      spec: [MANAGED, "autoscaling: { nodes: { provisioning: 2m } }"],
    },
  ],
  [
    "a leak",
    {
      state: "restarts",
      setting: "resources.limits.memory",
      remedy: expect.stringMatching(/growth .*Deployment worker/),
      warns: true,
    },
    /grows .* 512Mi/,
    withWorker({ resources: "limits: { memory: 512Mi }" }, "memory: 400Mi, memoryGrowth: 3Gi/h"),
  ],
  [
    "pods that are Pending because another workload filled the disks",
    {
      of: "deployment/default/web",
      state: "unscheduled",
      object: "deployment/default/worker",
      setting: "volumes",
    },
    /disk pressure.* Deployment worker .* hostPath/,
    {
      objects: [
        ...app("web", { resources: SMALL }),
        app("worker", {
          resources: SMALL,
          replicas: 1,
          pod: "volumes: [{ name: h, hostPath: { path: /data } }]",
        })[0] ?? "",
      ],
      nodes: [1],
      disks: "[{ size: 10Gi }]",
      workload: ["diskWrites: [{ of: deployment/default/worker, rate: 300Gi/h, to: hostPath }]"],
    },
  ],
  [
    "a full etcd database",
    {
      of: "kube-scheduler",
      state: "noLeader",
      cause: "databaseFull",
      setting: "quota-backend-bytes",
      warns: true,
    },
    /of live data fill etcd's quota of 2Gi/,
    { spec: ["controlPlane: { etcd: { members: { a: 3 }, liveData: 1900Mi, growth: 6Gi/h } }"] },
    { spec: ["controlPlane: { etcd: { members: { a: 3 }, liveData: 1900Mi, growth: 6Gi/h, quota: 8Gi } }"] },
  ],
  [
    "a queue that outweighs work that would be too slow by itself",
    { state: "slowResponses", setting: "resources.limits.cpu" },
    /CPU limit/,
    loaded({}, "cpu: 120ms", 8),
  ],
  [
    "a pod that no node is large enough for",
    { state: "restarts", remedy: expect.stringMatching(/nodes with more than 100Gi of memory/) },
    /100Gi.* its node/,
    withWorker({ resources: SMALL }, "memory: 100Gi"),
  ],
  [
    "disks that are full from the start",
    { state: "unscheduled", cause: "shortage", setting: "" },
    /no pod .* disk/,
    { disks: '[{ size: 10Gi, used: "90%" }]' },
  ],
  [
    "a disk to which a pod adds only the last bytes",
    { of: "deployment/default/web", cause: "shortage", object: "" },
    /no pod .* disk/,
    {
      disks: '[{ size: 100Gi, used: "84.99%" }]',
      workload: ["diskWrites: [{ of: deployment/default/web, rate: 1Mi/s, to: logs }]"],
    },
  ],
  [
    "a time-out that is shorter than the start of a node",
    { state: "unscheduled", setting: "max-node-provision-time", remedy: expect.stringMatching(/^Raise/) },
    /max-node-provision-time/,
    {
      nodes: [1],
      pool: "min: 1, max: 3",
      workload: ["rollouts: [{ at: 1m, deployment: default/web, change: { replicas: 4 } }]"],
      spec: [MANAGED, "autoscaling: { nodes: { provisioning: 4m, maxNodeProvisionTime: 1m } }"],
    },
  ],
  [
    "a DaemonSet pod whose node is full",
    { of: "daemonset/default/agent", cause: "daemonPod", setting: "priorityClassName" },
    /DaemonSet/,
    {
      nodes: [1],
      objects: [...app("web"), daemonSet("1", "")],
      // The Pending pod of the Deployment takes the place of the DaemonSet's old pod.
      workload: ["rollouts: [{ at: 2m, daemonSet: default/agent, change: template }]"],
    },
  ],
  [
    "a surge pod of a DaemonSet that does not fit",
    { state: "rollOut", remedy: "Set maxSurge: 0 and maxUnavailable: 1." },
    /maxUnavailable is 0/,
    agentRollout("rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }"),
    agentRollout("rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }"),
  ],
  [
    "a rollout that waits for a deletion while its old pods are OOM-killed",
    { state: "rollOut", setting: "updateStrategy" },
    /OnDelete/,
    agentRollout("type: OnDelete", "load: [{ of: daemonset/default/agent, memory: 100Gi }]"),
  ],
  [
    "a rollout that was stuck before etcd filled up",
    { state: "rollOut", cause: "brokenRevision" },
    /ran a broken version/,
    {
      workload: ["rollouts: [{ at: 30s, deployment: default/web, change: { ready: false } }]"],
      spec: [fillingEtcd("3Gi/h")],
    },
  ],
  [
    "a rollout that a full etcd refused",
    { state: "rollOut", cause: "databaseFull" },
    /live data/,
    { workload: [ROLLOUT], spec: [fillingEtcd("12Gi/h")] },
  ],
  [
    "the rollout of a DaemonSet that is in back-off after evictions",
    { state: "rollOut", cause: "shortage" },
    /disk/,
    {
      ...agentRollout(""),
      disks: "[{ size: 100Gi, used: 65% }, { nodes: a-w-1, growth: 30Gi/min }]",
      horizon: "7m",
    },
  ],
  [
    "the OOM kills of a deleted pod whose kubelet reaches no API server",
    { of: "deployment/default/worker", state: "restarts", setting: "resources.limits.memory" },
    /memory of its pods grows/,
    {
      ...withWorker(
        { replicas: 1, resources: "limits: { memory: 512Mi }" },
        "memory: 200Mi, memoryGrowth: 1Mi/s",
      ),
      spec: [
        "controlPlane: { managed: true, apiServer: { defaultUnreachableTolerationSeconds: 20 } }",
        "failures: [{ kind: apiUnreachable, scope: { nodeOf: deployment/default/worker }, at: 90s }]",
      ],
    },
  ],
  [
    "a rollout that reached no API server",
    { state: "rollOut", cause: "rolloutWait", warns: true },
    /no API server/,
    {
      workload: [ROLLOUT],
      spec: [
        MANAGED,
        "failures: [{ kind: certificate, scope: { apiServer: kube-apiserver-managed }, at: 90s }]",
      ],
    },
  ],
  [
    "a liveness probe whose call fails because its own node is cut off",
    { of: "deployment/default/web", state: "restarts", cause: "livenessDependency" },
    /Service default\/db/,
    {
      objects: [
        ...app("web", { replicas: 3, container: "livenessProbe: { tcpSocket: { port: 80 } }" }),
        ...app("db", { replicas: 3, resources: SMALL }),
      ],
      workload: ["calls: [{ from: deployment/default/web, to: default/db, probes: [liveness] }]"],
      spec: [MANAGED, "failures: [{ kind: isolate, scope: { node: a-w-0 }, at: 90s }]"],
    },
  ],
  [
    "the loss of etcd's quorum",
    { of: "etcd", state: "noLeader", cause: "leaderless", failures: ["lost"], warns: true },
    /etcd members/,
    {
      nodes: [2, 2],
      spec: [
        "controlPlane: { etcd: { members: { a: 1, b: 2 } } }",
        "failures: [{ name: lost, kind: power, scope: { centre: b }, at: 2m }]",
      ],
    },
  ],
];

function statesOf(result: Replication): ExplainedState[] {
  return [...explainStates(result, 6 * MINUTE).values()];
}

describe("the diagnosis of a bad state", () => {
  it.each(CASES)("explains %s", (_, expected, reason, bad, remedied) => {
    const wanted = expect.objectContaining({ ...expected, reason: expect.stringMatching(reason) });
    const states = statesOf(run(bad));
    expect(states).toContainEqual(wanted);
    const state = states.find((candidate) => wanted.asymmetricMatch(candidate));
    expect([state?.reason, state?.remedy]).toMatchSnapshot();
    if (remedied !== undefined) expect(statesOf(run(remedied))).toEqual([]);
  });

  it("finds nothing in a rollout that finishes, or in containers that restart with their node", () => {
    const reboot = "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 1m, for: 10s }]";
    expect(statesOf(run({ workload: [ROLLOUT], spec: [MANAGED, reboot] }))).toEqual([]);
  });

  it("counts a rollout as finished although its workload was scaled down meanwhile", () => {
    const changes =
      "rollouts: [{ at: 2m, deployment: default/web, change: template }, { at: 121s, deployment: default/web, change: { replicas: 2 } }]";
    const result = run({ ...web({ replicas: 8, resources: SMALL }), workload: [changes] });
    expect(result.conditions?.find(({ condition }) => condition === "rollOut")?.untilUs).toBeLessThan(
      3 * MINUTE,
    );
    expect(statesOf(result)).toEqual([]);
  });

  it("calls a rollout undone if a restore of etcd took it back", () => {
    const steps = "[{ backup: etcd-a-0 }, { wait: 2m }, { restore: [etcd-a-0] }]";
    const { conditions = [] } = run({
      workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { ready: false } }]"],
      spec: [
        "controlPlane: { etcd: { members: { a: 1 } } }",
        `actors: [{ name: restore, at: 1m, do: ${steps} }]`,
      ],
    });
    expect(conditions.find(({ condition }) => condition === "rollOut")).toMatchObject({
      cause: "undone",
      detail: "0 of 2",
    });
  });

  it("has no unfinished rollout of a DaemonSet that has no node left", () => {
    const steps = "[{ deleteNode: { node: a-w-0 } }]";
    const selector = "spec: { nodeSelector: { kubernetes.io/hostname: a-w-0 }, containers";
    const result = run({
      ...agentRollout(""),
      objects: [
        ...app("web", { resources: SMALL }),
        daemonSet("1", "type: OnDelete").replace("spec: { containers", selector),
      ],
      spec: [MANAGED, `actors: [{ name: remove, at: 3m, do: ${steps} }]`],
    });
    expect(result.pods.filter(({ workload }) => workload === "daemonset/default/agent")).toHaveLength(1);
    expect(statesOf(result)).toEqual([]);
  });

  it.each([
    [0, undefined],
    [1, 1],
  ])(
    "counts only the evictions of the descheduler that maxUnavailable: %i allows",
    (maxUnavailable, count) => {
      const budget = `{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: web }, spec: { maxUnavailable: ${maxUnavailable}, selector: { matchLabels: { app: web } } } }`;
      const { conditions = [] } = run({
        objects: [...app("web", { replicas: 3, resources: SMALL }), budget],
        spec: [
          "descheduler: { every: 1m }",
          "actors: [{ name: cordon, at: 90s, do: [{ cordon: { node: a-w-0 } }] }]",
        ],
      });
      expect(conditions.find(({ condition }) => condition === "evicted")?.amount).toBe(count);
    },
  );

  it("blames no failure unless a run without it was simulated, and lacks the state", () => {
    const result = run({
      ...web({ replicas: 6 }),
      spec: [MANAGED, "failures: [{ name: lost, kind: power, scope: { node: a-w-0 }, at: 1m }]"],
      horizon: "10m",
    });
    const blame = (conditionsWithoutFailures: Replication["conditions"]) =>
      [
        ...explainStates(
          { ...result, facts: runFacts(conditionsWithoutFailures ? { conditionsWithoutFailures } : {}) },
          10 * MINUTE,
        ).values(),
      ].map(({ failures, alsoWithoutFailures }) => [failures, alsoWithoutFailures]);
    expect(blame(undefined)).toEqual([[[], null]]);
    expect(blame([])).toEqual([[["lost"], false]]);
    expect(blame(result.conditions)).toEqual([[[], true]]);

    const harmless = result.failures.map((one) => ({ ...one, failure: "other" }));
    const [state] = explainStates(
      { ...result, unfelt: harmless, facts: runFacts({ conditionsWithoutFailures: [] }) },
      10 * MINUTE,
    ).values();
    expect(state).toMatchObject({ failures: [], alsoWithoutFailures: false });
  });

  it("blames each crash only for its own restarts, and takes two incidents for no lasting state", () => {
    const crash = (name: string, of: string, at: string): string =>
      `{ name: ${name}, kind: crash, scope: { containersOf: deployment/default/${of} }, at: ${at}, for: 30s }`;
    const result = run({
      objects: [...app("web", { resources: SMALL }), ...app("db", { resources: SMALL })],
      spec: [MANAGED, `failures: [${crash("first", "db", "1m")}, ${crash("second", "web", "3m")}]`],
    });
    expect(statesOf(result).map(({ of, failures, warns }) => [of, failures, warns])).toEqual([
      ["deployment/default/db", ["first"], false],
      ["deployment/default/web", ["second"], false],
    ]);
  });

  it("does not blame a failure for a leak that it only delays", () => {
    const leak = withWorker(
      { resources: "limits: { memory: 512Mi }" },
      "memory: 400Mi, memoryGrowth: 1800Mi/h",
    );
    const failure = "failures: [{ kind: power, scope: { centre: a }, at: 30s, for: 10s }]";
    const result = run({ ...leak, spec: [MANAGED, failure], horizon: "8m" });
    const facts = runFacts({ conditionsWithoutFailures: run(leak).conditions ?? [] });
    expect(statesOf({ ...result, facts })).toContainEqual(
      expect.objectContaining({ cause: "shortage", failures: [], alsoWithoutFailures: true }),
    );
  });

  it("names no holder if the pod would not fit without it either", () => {
    const objects = [
      ...app("big", { replicas: 3, resources: "requests: { cpu: 1200m }" }),
      ...app("small", { replicas: 3, resources: "requests: { cpu: 700m }" }),
      ...app("web", { replicas: 0, resources: "requests: { cpu: 1500m }" }),
    ];
    const workload = ["rollouts: [{ at: 1m, deployment: default/web, change: { replicas: 1 } }]"];
    expect(statesOf(run({ objects, workload })).map(({ reason }) => reason)).toEqual([
      expect.stringMatching(/^Deployment web [^(]* cpu\.$/),
    ]);
  });

  it.each([
    [
      "a full database, and not the quorum, for endpoints that could not be removed",
      "databaseFull",
      {
        spec: [
          fillingEtcd("12Gi/h"),
          "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]",
        ],
      },
    ],
    [
      "the missing request, and not minReplicas, for an overload",
      "noRequest",
      { ...autoscaled("", 4), traffic: "from: { a: 400/s }, timeout: 1s" },
    ],
  ])("blames %s", (_, root, parts) => {
    const result = run(parts);
    const [largest] = (result.causes ?? []).toSorted((a, b) => b.failedRequests - a.failedRequests);
    expect(largest && diagnose(result, largest).chain.at(-1)?.kind).toBe(root);
  });
});

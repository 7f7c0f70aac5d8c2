import { describe, expect, it } from "vitest";
import { recoveryTable } from "../../../src/assessment/judgement/recovery-table.ts";
import { present } from "../../../src/base/assert.ts";
import { outageStartUs } from "../../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { resultViolations } from "../../../src/cluster/invariants/result-invariants.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { diagnose } from "../../../src/outages/diagnosis/diagnose.ts";
import { trialFactsOf } from "../../../src/outages/trial-facts.ts";
import { summaryOfRun } from "../fuzz/combinations/properties.ts";
import { compiledOf } from "../scenarios.ts";

const LINK = { name: "link", kind: "linkDown", scope: { between: ["cloud", "edge"] }, at: "2m", for: "10m" };
const IDLE_NODE = { name: "idle", kind: "power", scope: { node: "cloud-w-1" }, at: "2m" };

/** Two pods of `web` and their clients are at the edge, and the control plane is in the cloud. */
function run(
  failures: readonly object[],
  { workload = {}, pod = {}, horizon = "25m", objects = [] as object[], reference = false } = {},
) {
  const nodePools = [{ name: "w", count: 2, allocatable: { cpu: "4", memory: "16Gi" } }];
  const labels = { app: "web" };
  const container = {
    name: "main",
    image: "web:1",
    readinessProbe: { tcpSocket: { port: 80 } },
    resources: { requests: { cpu: "500m" } },
  };
  const template = {
    metadata: { labels },
    spec: { nodeSelector: { "topology.kubernetes.io/zone": "edge" }, containers: [container], ...pod },
  };
  const web = { replicas: 2, strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template };
  const spec = {
    horizon,
    warmUp: "1m",
    topology: { regions: [{ name: "home", zones: ["cloud", "edge"].map((name) => ({ name, nodePools })) }] },
    controlPlane: { etcd: { members: { cloud: 3 } } },
    workload: {
      objects: [
        { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec: web },
        {
          apiVersion: "v1",
          kind: "Service",
          metadata: { name: "web" },
          spec: { selector: labels, ports: [{ port: 80 }] },
        },
        ...objects,
      ],
      traffic: [{ service: "default/web", from: { edge: "30/s" }, inCluster: true }],
      ...workload,
    },
    failures,
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "edge" },
    spec,
  };
  const { model, policies } = compiledOf(JSON.stringify(scenario));
  const result = simulate(model, present(policies[0], "a scenario has a policy"), 0, { reference });
  expect([...resultViolations(result, model.horizonUs)]).toEqual([]);
  const rowOf = (name: string) =>
    present(
      result.failures.find(({ failure }) => failure === name),
      "a failure has a row",
    );
  return { model, result, rowOf, failed: result.requests?.[0]?.failed ?? 0 };
}

describe("an outage that a failure causes after a recovery", () => {
  it("gives the recovery time, counted from its first failed request", () => {
    const { model, result, rowOf, failed } = run([LINK]);
    const row = rowOf("link");
    expect(outageStartUs(row)).toBeGreaterThanOrEqual(12 * MINUTE);
    expect(row.minShare).toBe(0);
    expect(row.lostRequests).toBeCloseTo(failed);
    expect((row.rtoUs ?? 0) / SECOND).toBeCloseTo(failed / 30, -0.5);
    expect(summaryOfRun(result, model).verdict.text).toMatch(/The outage began .* the repair\./);
  });

  it("blames tolerationSeconds, and a longer toleration shortens it", () => {
    const { result, failed } = run([LINK]);
    const cause = present(
      result.causes?.find(({ kind }) => kind === "nodeNotReady"),
      "the pods were stopped",
    );
    expect(diagnose(result, cause).field?.setting).toBe("tolerationSeconds");
    const tolerations = [{ key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" }];
    expect(run([LINK], { pod: { tolerations } }).failed).toBeLessThan(failed / 2);
  });

  it("is censored if the run ends during it", () => {
    const startUs = outageStartUs(run([LINK]).rowOf("link"));
    const horizon = `${Math.ceil(startUs / SECOND) + 5}s`;
    const { model, result, rowOf } = run([LINK], { horizon });
    expect(rowOf("link")).toMatchObject({ rtoUs: null, censored: true });
    expect(summaryOfRun(result, model).verdict.headline).toMatchSnapshot();
  });

  it("does not undo the recovery from a longer one if it is over when the run ends", () => {
    // The replacements have no readiness probe, so they fail a few requests when they start.
    const pod = { nodeSelector: {}, containers: [{ name: "main", image: "web:1" }] };
    const lost = { name: "lost", kind: "power", scope: { zone: "edge" }, at: "2m" };
    const workload = { traffic: [{ service: "default/web", from: { cloud: "30/s" }, inCluster: true }] };
    const whole = run([lost], { pod, workload });
    const lastUs = Math.max(...(whole.result.causes ?? []).map(({ untilUs }) => untilUs));
    expect(lastUs).toBeGreaterThan(7 * MINUTE);
    const { rowOf } = run([lost], { pod, workload, horizon: `${Math.ceil(lastUs / SECOND) + 5}s` });
    expect(rowOf("lost")).toMatchObject({ rtoUs: whole.rowOf("lost").rtoUs, censored: false });
  });

  it("belongs to its own failure, and not to one that began in between", () => {
    const { rowOf } = run([LINK, { ...IDLE_NODE, at: "5m" }]);
    expect(rowOf("link").rtoUs).toBeGreaterThan(0);
    expect(rowOf("idle").rtoUs).toBe(0);
  });
});

describe("a failure that takes the pods during the outage of a rollout", () => {
  const workload = {
    timings: [{ of: "deployment/default/web", ready: "60s" }],
    rollouts: [{ at: "8m", deployment: "default/web", change: "template" }],
  };
  const edge = { name: "edge", kind: "power", scope: { zone: "edge" }, at: "8m45s" };

  it("has a recovery time", () => {
    expect(run([{ ...edge, for: "3m" }], { workload }).rowOf("edge").rtoUs).toBeGreaterThan(3 * MINUTE);
  });

  it("is censored if it is never repaired", () => {
    expect(run([edge], { workload }).rowOf("edge")).toMatchObject({ rtoUs: null, censored: true });
  });
});

describe("replacements that are Pending until their nodes return", () => {
  it("make the recovery wait for the repair", () => {
    const workload = { traffic: [{ service: "default/web", from: { cloud: "30/s" }, inCluster: true }] };
    const { rowOf } = run([{ name: "edge", kind: "power", scope: { zone: "edge" }, at: "2m", for: "10m" }], {
      workload,
    });
    expect(rowOf("edge").users?.map(({ stage }) => stage)).toContain("repaired");
  });
});

describe("a bystander", () => {
  const edge = { name: "edge", kind: "power", scope: { zone: "edge" }, at: "148s", for: "1m" };

  it.each([false, true])("does not lengthen the RTO, and is not named (reference: %s)", (reference) => {
    const { model, result, rowOf } = run([IDLE_NODE, edge], { horizon: "10m", reference });
    const alone = run([edge], { horizon: "10m" }).rowOf("edge");
    expect(rowOf("idle")).toMatchObject({ rtoUs: 0, lostRequests: 0 });
    expect((rowOf("edge").rtoUs ?? 0) / SECOND).toBeCloseTo((alone.rtoUs ?? Number.NaN) / SECOND, -1.3);
    expect(result.outages).toMatchObject([{ attribution: "failure", failures: ["edge"] }]);
    expect(summaryOfRun(result, model).verdict.headline).not.toContain("cloud-w-1");
  });

  it.each(["3m15s", "5m"])(
    "that drains a node at %s, during the outage of a broken rollout, tests nothing",
    (at) => {
      const rollouts = [{ at: "3m", deployment: "default/web", change: { ready: false } }];
      const drain = { name: "drain", kind: "drain", scope: { node: "edge-w-0" }, at };
      const { model, result, rowOf } = run([drain], { workload: { rollouts }, horizon: "10m" });
      expect(result.outages).toMatchObject([{ attribution: "anyway", ongoing: true }]);
      expect(rowOf("drain")).toMatchObject({ rtoUs: null, censored: false, lostRequests: 0 });
      const table = recoveryTable(
        { ...trialFactsOf({ model, evidence: {} }), runs: [result], verdicts: [] },
        result.policy,
      );
      expect(table?.failures).toMatchObject([{ wasDown: true, result: "warn" }]);
    },
  );
});

describe("an unrelated later outage", () => {
  it("does not count if another failure causes it", () => {
    const { rowOf } = run([
      IDLE_NODE,
      { name: "edge", kind: "power", scope: { zone: "edge" }, at: "8m", for: "1m" },
    ]);
    expect(rowOf("edge").rtoUs).toBeGreaterThan(MINUTE);
    expect(rowOf("idle").rtoUs).toBe(0);
  });

  it.each([{}, { for: "5m" }])("does not count if a rollout causes it (%o)", (repair) => {
    const rollouts = [{ at: "8m", deployment: "default/web", change: "template" }];
    const { rowOf, failed } = run([{ ...IDLE_NODE, ...repair }], { workload: { rollouts } });
    expect(failed).toBeGreaterThan(30);
    expect(rowOf("idle")).toMatchObject({ rtoUs: 0, lostRequests: 0 });
  });

  it("does not count if the rollout of a database moves its primary", () => {
    const labels = { app: "db" };
    const containers = [{ name: "main", image: "spilo:3", readinessProbe: { tcpSocket: { port: 5432 } } }];
    const pod = { nodeSelector: { "topology.kubernetes.io/zone": "edge" }, containers };
    const objects = [
      {
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        metadata: { name: "db", annotations: { "seatrial.dev/application": "patroni" } },
        spec: {
          replicas: 3,
          serviceName: "db",
          selector: { matchLabels: labels },
          template: { metadata: { labels }, spec: pod },
        },
      },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "db" },
        spec: { selector: labels, ports: [{ port: 5432 }] },
      },
    ];
    const workload = {
      traffic: [{ service: "default/db", from: { edge: "30/s" }, inCluster: true }],
      rollouts: [{ at: "8m", statefulSet: "default/db", change: "template" }],
    };
    const { result, rowOf } = run([{ ...IDLE_NODE, for: "5m" }], { workload, objects });
    expect(result.causes?.filter(({ kind }) => kind === "noPrimary").map(({ failure }) => failure)).toEqual([
      undefined,
    ]);
    expect(rowOf("idle").rtoUs).toBe(0);
  });

  it("does not count if a peak in demand causes it, even with an autoscaler", () => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
    const objects = [
      {
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name: "web" },
        spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 3 },
      },
    ];
    const shape = { steps: [{ at: "8m", times: 100 }] };
    const workload = {
      load: [{ of: "deployment/default/web", cpu: "10ms" }],
      traffic: [{ service: "default/web", from: { edge: "30/s" }, inCluster: true, shape }],
    };
    const { rowOf, failed } = run([IDLE_NODE], { workload, objects, horizon: "10m" });
    expect(failed).toBeGreaterThan(30);
    expect(rowOf("idle").rtoUs).toBe(0);
  });
});

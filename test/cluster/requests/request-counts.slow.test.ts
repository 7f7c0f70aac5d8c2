import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { conditionSentences } from "../../../src/report/condition-sentences.ts";
import { app, run, totalsOf } from "./runs.ts";

const LOAD = "load: [{ of: deployment/default/web, cpu: 10ms }]";
const NODE_LOSS = "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]";

describe("request counts", () => {
  it("include the requests that were queued when the warm-up ended", () => {
    const traffic = "from: { a: 100/s }, shape: { steps: [{ at: 30s, times: 4 }, { at: 1m, times: 1 }] }";
    const { sent, failed } = totalsOf(
      run({ objects: app("web", { container: "" }), traffic, workload: [LOAD] }),
    );
    expect(failed).toBeCloseTo(0, 6);
    // 300 s at 100/s, and a backlog of 30 s at 400/s less the capacity of 200/s
    expect(sent).toBeCloseTo(36_000, -2);
  });

  it("do not hide a queue that never drains among the waiting requests", () => {
    const result = run({
      objects: app("web", { container: "" }),
      traffic: "from: { a: 400/s }",
      workload: [LOAD],
    });
    // Only the 200/s that the pods can serve in the last minute still wait. The excess has failed.
    expect(totalsOf(result).waiting).toBeCloseTo(200 * 60, -1);
    expect(totalsOf(result).failed).toBeGreaterThanOrEqual(200 * 240);
    expect(result.causes).toMatchObject([{ kind: "overloaded", ongoing: true }]);
  });

  it("lose as many requests to failures shorter than a load step as without a load model", () => {
    const rollout = "rollouts: [{ at: 2m, deployment: default/web, change: template }]";
    const plain = totalsOf(run({ workload: [rollout] })).failed;
    const loaded = run({ workload: [rollout, "load: [{ of: deployment/default/web, cpu: 100us }]"] });
    expect(plain).toBeGreaterThan(1);
    expect(totalsOf(loaded).failed).toBeCloseTo(plain, 1);
    expect(loaded.conditions?.find((row) => row.condition === "stoppedEarly")?.amount).toBeCloseTo(plain, 1);
  });

  it("say how many pods exited too early", () => {
    const { conditions } = run({
      workload: ["rollouts: [{ at: 2m, deployment: default/web, change: template }]"],
    });
    expect(conditions?.find((row) => row.condition === "stoppedEarly")?.detail).toMatch(/^[12]$/);
  });

  it("show no recovery while a peak that began during the outage keeps the Service down", () => {
    const { failures } = run({
      objects: app("web", { replicas: 3, container: "" }),
      traffic: "from: { a: 50/s }, shape: { steps: [{ at: 130s, times: 20 }, { at: 5m, times: 1 }] }",
      workload: ["load: [{ of: deployment/default/web, cpu: 10ms, queue: 20 }]"],
      spec: [
        "failures: [{ kind: crash, scope: { containersOf: deployment/default/web }, at: 2m, for: 15s }]",
      ],
    });
    expect(failures[0]?.rtoUs).toBeGreaterThanOrEqual(180e6);
  });

  it("count a replica as back when it is Ready, if its Service selects only the primary", () => {
    const { failures } = run({
      objects: app("web", { replicas: 3 }),
      horizon: "10m",
      spec: [
        "controlPlane: { managed: true }",
        "applications: { rules: [{ of: deployment/default/web, serves: primary, election: members, clients: direct }] }",
        "failures: [{ kind: power, scope: { centre: a }, at: 2m, for: 5s }]",
      ],
    });
    expect(failures[0]?.capacity).toMatchObject({ lostPods: 3, missingPods: 0 });
  });

  it("count a pod as back that runs on the successor of a terminated instance", () => {
    const { failures } = run({
      objects: app("web", { resources: 'requests: { cpu: "2" }' }),
      nodes: [2],
      pool: "min: 2, max: 2",
      horizon: "12m",
      spec: [
        "controlPlane: { managed: true }",
        "autoscaling: { nodes: { provisioning: 45s } }",
        "failures: [{ kind: terminateInstance, scope: { node: a-w-0 }, at: 2m }]",
      ],
    });
    expect(failures[0]?.capacity).toMatchObject({ lostPods: 1, missingPods: 0 });
  });

  it("measure utilisation against the capacity at the time, if a node is deleted", () => {
    const { metrics } = run({
      objects: app("web", { replicas: 4 }),
      nodes: [2],
      spec: [
        "controlPlane: { managed: true }",
        "failures: [{ kind: terminateInstance, scope: { node: a-w-0 }, at: 2m }]",
      ],
    });
    expect(
      metrics.find(({ metric, of }) => metric === "utilisationMax" && of === "resource/cpu")?.value,
    ).toBe(1);
  });

  it("agree with the time series", () => {
    const result = run({ spec: [NODE_LOSS] });
    const { rows, columns, intervalUs } = result.series;
    const column = columns.indexOf("availability/default/web");
    const measured = rows.slice((60 * SECOND) / intervalUs);
    const failed = measured.reduce(
      (sum, row) => sum + (1 - (row[column] ?? 0)) * 50 * (intervalUs / SECOND),
      0,
    );
    expect(totalsOf(result).failed).toBeCloseTo(failed, 4);
  });
});

describe("the lost requests of a failure", () => {
  it("follow the shape of the traffic", () => {
    const traffic = "from: { a: 50/s }, shape: { steps: [{ at: 100s, times: 8 }, { at: 200s, times: 1 }] }";
    const result = run({ traffic, spec: [NODE_LOSS] });
    expect(totalsOf(result).failed).toBeGreaterThan(200 * 40);
    expect((result.failures[0]?.lostRequests ?? 0) / totalsOf(result).failed).toBeCloseTo(1, 2);
  });

  it.each(["5s", "3m"])("exclude a peak in demand after the scheduler crashes for %s", (duration) => {
    const result = run({
      traffic: "from: { a: 100/s }, shape: { steps: [{ at: 150s, times: 5 }, { at: 4m, times: 1 }] }",
      workload: ["load: [{ of: deployment/default/web, cpu: 10ms, queue: 10 }]"],
      spec: [`failures: [{ kind: crash, scope: { scheduler: a }, at: 2m, for: ${duration} }]`],
    });
    expect(totalsOf(result).failed).toBeGreaterThan(20_000);
    expect(result.failures).toMatchObject([
      { rtoUs: 0, censored: false, lostRequests: expect.closeTo(0, 0) },
    ]);
  });

  it("exclude requests that failed before it too", () => {
    const result = run({
      objects: app("web", { replicas: 1, service: "type: LoadBalancer, externalTrafficPolicy: Local" }),
      nodes: [1, 1],
      traffic: "from: { s: 50/s }",
      spec: [
        "failures: [{ kind: apiUnreachable, scope: { nodeOf: deployment/default/web }, at: 2m, for: 5s }]",
      ],
    });
    expect(result.causes).toMatchObject([{ kind: "localTrafficPolicy", failedRequests: 25 * 300 }]);
    expect(result.failures).toMatchObject([{ rtoUs: 0, lostRequests: 0 }]);
  });
});

describe("conditions", () => {
  it("give the fraction that failed in the whole outage, not in its last moment", () => {
    const result = run({
      objects: app("web", { replicas: 1 }),
      horizon: "10m",
      spec: [NODE_LOSS, "network: { entryPoints: [{ name: port, kind: nodePort }] }"],
    });
    expect(result.conditions?.find((row) => row.condition === "unanswered")).toMatchObject({
      fromUs: 120 * SECOND,
      amount: expect.closeTo(totalsOf(result).failed / (50 * 480), 6),
    });
  });

  it("do not begin before the failure, even if no controller marks the lost pods", () => {
    const { conditions = [] } = run({ spec: ["failures: [{ kind: power, scope: { centre: a }, at: 2m }]"] });
    expect(conditions.find((row) => row.condition === "notReplaced")?.fromUs).toBe(120 * SECOND);
  });

  it("do not call a node unheard whose kubelet reports NotReady", () => {
    const { conditions } = run({
      spec: ["failures: [{ kind: notReady, scope: { node: a-w-0 }, at: 2m, for: 2m }]"],
    });
    expect(conditions?.filter((row) => row.condition === "notReady")).toEqual([]);
  });

  it("group the Pending pods of all workloads by reason", () => {
    const large = { resources: 'requests: { cpu: "3" }' };
    const picky = app("picky", { pod: "nodeSelector: { disk: ssd }" });
    const runs = [run({ objects: [...app("web"), ...app("one", large), ...app("two", large), ...picky] })];
    expect(conditionSentences({ runs }, runs[0]?.policy ?? "").sort()).toEqual([
      expect.stringMatching(/^2 pods of Deployment picky were still Pending.*selector/),
      expect.stringMatching(
        /^4 pods of Deployment one and Deployment two were still Pending.*Insufficient cpu/,
      ),
    ]);
  });

  it("name the PodDisruptionBudget that blocks a drain", () => {
    const budget =
      "{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: keep }, spec: { minAvailable: 2, selector: { matchLabels: { app: web } } } }";
    const spec = ["failures: [{ kind: drain, scope: { nodeOf: deployment/default/web }, at: 2m }]"];
    const runs = [run({ objects: [...app("web"), budget], spec })];
    expect(conditionSentences({ runs }, runs[0]?.policy ?? "").join()).toContain(
      "never finished: PodDisruptionBudget keep (minAvailable: 2) allowed no disruption",
    );
  });
});

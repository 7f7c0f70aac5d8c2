/**
 * Tests that a run's results report these problems with their causes: components without a leader, missed
 * CronJob runs, preempted pods, and pods that run twice.
 */
import { describe, expect, it } from "vitest";
import type { ConditionRow } from "../../../src/base/metrics/conditions.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";

const CRON = `
apiVersion: batch/v1
kind: CronJob
metadata: { name: backup }
spec:
  schedule: "*/10 * * * *"
  startingDeadlineSeconds: 60
  jobTemplate: { spec: { template: { metadata: { annotations: { seatrial.dev/duration: 1m } }, spec: { restartPolicy: Never, containers: [{ name: b, image: b }] } } } }
`;

function deployment(name: string, replicas: number, priority = ""): string {
  return `---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec: { replicas: ${replicas}, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } }, spec: { ${priority} containers: [{ name: c, image: c, resources: { requests: { cpu: "3" } } }] } } }
`;
}

function runWith(more: string, manifests: string): Replication {
  const { model, policies } = compiledOf(
    `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: causes }
spec:
  horizon: 65m
  topology: { sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }, { name: b }, { name: c }] }] }
  controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } }, controllerManager: { instances: [a] }, scheduler: { instances: [a] } }
  workload: { manifests: [all.yaml] }
${more}`,
    { "all.yaml": manifests },
  );
  const [policy] = policies;
  if (policy === undefined) throw new Error("a study has a policy");
  return simulate(model, policy, 0);
}

function found({ conditions = [] }: Replication, condition: ConditionRow["condition"]): ConditionRow[] {
  return conditions.filter((row) => row.condition === condition);
}

describe("a controller manager that is down for half an hour", () => {
  const run = runWith(
    "  failures: [{ at: 15m, kind: crash, scope: { controllerManager: a }, for: 30m }]",
    CRON,
  );

  it("is reported with its cause, although the failure affected no workload", () => {
    expect(run.failures).toEqual([]);
    expect(run.unfelt).toMatchObject([{ kind: "crash", atUs: 15 * MINUTE, endedUs: 45 * MINUTE }]);
    const [gap] = found(run, "noLeader");
    expect(gap).toMatchObject({ of: "kube-controller-manager", cause: "processesLost", fromUs: 15 * MINUTE });
    expect(gap?.untilUs).toBeGreaterThan(45 * MINUTE);
  });

  it("misses the CronJob runs whose starting deadline passed in the meantime", () => {
    expect(found(run, "missedRuns")).toMatchObject([
      { of: "cronjob/default/backup", cause: "noControllers", amount: 3, fromUs: 20 * MINUTE },
    ]);
  });
});

it("repeated losses of the etcd leader are reported as one row with a count", () => {
  const members = ["a", "b", "c"].map((centre) => `{ etcdMember: etcd-${centre}-0 }`);
  const run = runWith(
    `  failures: [{ at: 5m, kind: slow, latency: 4000, for: 15m, scope: { all: [${members}] } }]`,
    CRON,
  );
  const rows = found(run, "noLeader").filter(({ of }) => of === "etcd");
  expect(rows).toHaveLength(1);
  expect(rows[0]).toMatchObject({ cause: "slowDisk", unit: "times" });
  expect(rows[0]?.amount).toBeGreaterThan(3);
});

it("preempted pods are reported with the workloads that preempted them", () => {
  const high = `---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: high }
value: 1000
`;
  const run = runWith(
    "  actors: [{ name: release, at: 5m, do: [{ scale: { of: deployment/default/new, replicas: 2 } }] }]",
    high + deployment("old", 3) + deployment("new", 0, "priorityClassName: high,"),
  );
  expect(found(run, "preempted")).toMatchObject([
    { of: "deployment/default/old", amount: 2, detail: "deployment/default/new" },
  ]);
});

it("pods that stayed Ready through short partitions are not missing at the end, even without later events", () => {
  const run = runWith(
    "  failures: [{ every: 1m, start: 5m, count: 5, kind: isolate, scope: { node: a-w-1 }, for: 20s }]",
    deployment("web", 3),
  );
  expect(run.failures).toHaveLength(5);
  expect(run.failures.map(({ capacity }) => capacity?.missingPods)).toEqual([0, 0, 0, 0, 0]);
});

it("a StatefulSet pod runs twice if it is force-deleted while its node is only isolated", () => {
  const database = `---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec: { serviceName: db, replicas: 1, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: c, image: c }] } } }
`;
  const runFailure = (kind: string): Replication =>
    runWith(
      `  failures: [{ at: 5m, kind: ${kind}, scope: { nodeOf: statefulset/default/db }, for: 20m }]
  actors: [{ name: on-call, when: { podTerminatingFor: 2m }, do: [{ deletePods: { force: true } }] }]`,
      database,
    );
  const [twice] = found(runFailure("isolate"), "ranTwice");
  expect(twice).toMatchObject({ of: "statefulset/default/db", detail: "db-0" });
  expect(twice?.fromUs).toBeGreaterThan(12 * MINUTE);
  expect(twice?.untilUs).toBeLessThan(26 * MINUTE);
  expect(found(runFailure("power"), "ranTwice")).toEqual([]);
});

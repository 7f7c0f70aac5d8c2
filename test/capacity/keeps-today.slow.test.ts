/** Plans small clusters whose cheapest nodes would give up something that works today. */

import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { simulateOneSeed } from "./one-seed.ts";
import { container, workload } from "./snapshots.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
simulateOneSeed();

const app = (more: object = {}) => ({ containers: [container("app", 500)], ...more });
const service = (name: string) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80 }] },
});
const DB = workload("StatefulSet", "db", 3, app({ nodeSelector: { role: "data" } }));
const profile = (name: string) => ({
  applications: { rules: [{ of: "statefulset/default/db", profile: name }] },
});
let plans = 0;

/** Each zone has one node of each pool. `planned` counts the nodes of the pool `data`. */
async function planOf(objects: object[], fields: object, options: PlanOptions = {}, zones = ["a", "b", "c"]) {
  const allocatable = { cpu: "8", memory: "32Gi" };
  const nodePools = [
    { name: "app", count: 1, price: 1, allocatable, labels: { role: "app" } },
    { name: "data", count: 1, price: 4, allocatable, labels: { role: "data" } },
  ];
  const spec = {
    horizon: "5m",
    replications: 1,
    controlPlane: { managed: true },
    topology: { regions: [{ name: "r", zones: zones.map((name) => ({ name, nodePools })) }] },
    workload: { objects, defaultTraffic: { rate: "10/s" } },
    ...fields,
  };
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "s" }, spec };
  const file = join(workspace.folder, workspace.write(`s-${++plans}.yaml`, JSON.stringify(scenario)));
  // The search tries every cheaper combination, so a limit that leaves room for any answer makes it much faster.
  const all = {
    max: 3,
    simulate: false,
    challenge: false,
    survive: ["anyCentre"],
    out: `${file}-plan`,
    ...options,
  } as const;
  const plan = await findPlan(file, all, { workers: 0, skipsSecondPlan: true });
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const { report } = plan;
  const counts = report.byMonth?.months.at(-1)?.counts ?? report.plan.search.counts;
  const planned = zones.reduce((sum, zone) => sum + (counts?.[`${zone}/data`] ?? 0), 0);
  return { ...plan, planned, file: plan.planned?.text, answer: planAnswer(plan) };
}

describe("a plan by placement", () => {
  it.each([
    ["a Patroni cluster", profile("patroni"), {}, 2],
    ["a quorum in each month", profile("zookeeper"), { months: 3, growth: 0.01 }, 3],
    ["a StatefulSet without a profile", {}, {}, 3],
    ["a StatefulSet that must survive anyNode", {}, { survive: ["anyNode"] }, 3],
    ["a StatefulSet without a loss", {}, { survive: [] }, 1],
  ] as const)("has as many data nodes as %s needs", async (_, fields, options, nodes) => {
    expect((await planOf([DB], fields, options)).planned).toBe(nodes);
  });

  it("has a data node for each member of a quorum, says that this rule decides, and confirms nothing", async () => {
    const { answer, planned } = await planOf([DB], profile("zookeeper"));
    expect(planned).toBe(3);
    expect(answer.reasons[0]?.text).toMatch(
      /fewer in a\/data, default\/db can lose its quorum in the loss of zone/,
    );
    expect(JSON.stringify(answer)).not.toMatch(/confirmed/i);
  });

  it("says that the limits would gather the replicas", async () => {
    const pools = { "a/data": { max: 3 }, "b/data": { max: 3 }, "c/data": { max: 0 } };
    const { answer } = await planOf([DB], { plan: { pools } });
    expect(answer.verdict.status).toBe("fail");
    expect(answer.verdict.text).toMatch(/3 zones .* default\/db/);
    expect(answer.verdict.text).toMatchSnapshot();
  });

  it("names a quorum that today's nodes lose too", async () => {
    const { report } = await planOf([DB], profile("zookeeper"), {}, ["a", "b"]);
    expect(report.outagesAsToday).toMatchObject([{ kind: "quorum", of: "statefulset/default/db" }]);
  });
});

describe("a simulated plan", () => {
  const SIMULATED = { simulate: true };

  it("keeps the spread that an objective needs, also if the objective names a failure of the file", async () => {
    const web = workload("Deployment", "web", 2, app());
    const fields = {
      failures: [{ name: "node-lost", kind: "power", scope: { node: "a-app-0" }, at: "3m" }],
      objectives: [{ metric: "rto", of: "deployment/default/web", atMost: "3m", under: "node-lost" }],
    };
    const { report, file } = await planOf([web, service("web")], fields, {
      ...SIMULATED,
      survive: ["anyNode"],
    });
    expect(report).toMatchObject({ settled: true });
    expect(report.unreachable).toBeUndefined();
    expect(file).toMatch(/under:[\s[-]+anyNode/);
  });

  it("waits for a long toleration", async () => {
    const key = "node.kubernetes.io/unreachable";
    const tolerations = [{ key, operator: "Exists", effect: "NoExecute", tolerationSeconds: 1800 }];
    const { answer } = await planOf([workload("Deployment", "web", 3, app({ tolerations }))], {}, SIMULATED);
    expect(answer.verdict.status).toBe("pass");
  });

  it("does not claim the survival of a Service that has not started at the time of the loss", async () => {
    const readinessProbe = { tcpSocket: { port: 80 }, initialDelaySeconds: 400 };
    const web = workload("Deployment", "web", 3, {
      containers: [{ ...container("app", 500), readinessProbe }],
    });
    const { answer } = await planOf([web, service("web")], {}, SIMULATED);
    expect(answer.verdict.headline).toContain("except for default/web");
    expect(answer.warnings.join()).toContain("requests to default/web are already failing");
  });

  it("names the Service and the objective that today's nodes lose too", async () => {
    const single = workload("StatefulSet", "one", 1, app());
    const objectives = [{ metric: "rto", of: "statefulset/default/one", atMost: "3m" }];
    const { report } = await planOf([single, service("one")], { objectives }, SIMULATED);
    expect(report).toMatchObject({
      settled: true,
      unreachable: ["rto of statefulset/default/one"],
      outagesAsToday: [{ kind: "service", of: "service/default/one" }],
    });
  });

  it("sets an objective aside only for the workloads that miss it, and keeps a looser one", async () => {
    const objects = [workload("Deployment", "one", 1, app()), service("one"), DB, service("db")];
    const looser = { metric: "rto", of: "*", atMost: "10m" };
    const objectives = [{ ...looser, atMost: "3m" }, looser];
    const { file = "", answer } = await planOf(objects, { objectives }, SIMULATED);
    expect(parse(file).spec.objectives).toEqual([
      { metric: "rto", of: "statefulset/default/db", atMost: "3m" },
      looser,
    ]);
    expect(answer.warnings.join()).toContain(
      "misses the objective for recovery time (RTO) of one (at most 3m), as do",
    );
  });
});

describe("a pod that no number of nodes brings back", () => {
  const onApp = { nodeSelector: { role: "app" } };

  it("keeps its node while nothing fails, although it may stay Pending", async () => {
    const objects = [DB, workload("Deployment", "web", 2, app(onApp))];
    const appNodes = async (all: object[]) => {
      const { report } = await planOf(all, { plan: { allowPending: ["default/web-*"] } });
      return ["a", "b", "c"].reduce(
        (sum, zone) => sum + (report.plan.search.counts?.[`${zone}/app`] ?? 0),
        0,
      );
    };
    expect(await appNodes([...objects, service("web")])).toBeGreaterThan(0);
    expect(await appNodes(objects)).toBe(0);
  });

  it("may stay Pending in the simulation of a loss", async () => {
    const pinned = workload(
      "Deployment",
      "web",
      1,
      app({ nodeSelector: { "topology.kubernetes.io/zone": "a" } }),
    );
    const fields = { plan: { allowPending: ["default/web-*"] } };
    const { report } = await planOf([pinned, service("web")], fields, { simulate: true });
    expect(report).toMatchObject({ settled: true, outagesAsToday: [{ of: "service/default/web" }] });
  });

  it("keeps its node if only other pods call it", async () => {
    const objects = [DB, service("db"), workload("Deployment", "api", 2, app(onApp)), service("api")];
    const traffic = [{ service: "default/db", from: { r: "10/s" } }];
    const calls = [{ from: "statefulset/default/db", to: "default/api" }];
    const { report, planned } = await planOf([], {
      workload: { objects, traffic, calls },
      plan: { allowPending: ["default/api-*"] },
    });
    const total = Object.values(report.plan.search.counts ?? {}).reduce((sum, count) => sum + count, 0);
    expect(total).toBeGreaterThan(planned);
  });

  it("does not raise the counts if its volume stays attached to the lost node", async () => {
    const resources = { requests: { storage: "1Gi" } };
    const objects = [
      {
        apiVersion: "storage.k8s.io/v1",
        kind: "StorageClass",
        metadata: { name: "disk" },
        provisioner: "ebs.csi.aws.com",
        volumeBindingMode: "WaitForFirstConsumer",
      },
      {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name: "files" },
        spec: { accessModes: ["ReadWriteOnce"], storageClassName: "disk", resources },
      },
      workload(
        "Deployment",
        "web",
        1,
        app({ volumes: [{ name: "f", persistentVolumeClaim: { claimName: "files" } }] }),
      ),
      service("web"),
    ];
    const { report } = await planOf(objects, {}, { simulate: true, survive: ["anyNode"] }, ["a"]);
    expect(report).toMatchObject({ settled: true, outagesAsToday: [{ of: "service/default/web" }] });
  });
});

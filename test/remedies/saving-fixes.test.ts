/** The fixes that only a plan's second answer asks for. */
import { afterAll, describe, expect, it } from "vitest";
import { preemptedBy } from "../../src/remedies/fixes/priority.ts";
import { splitPool } from "../../src/remedies/fixes/split-pool.ts";
import { tenantsOf } from "../../src/remedies/fixes/tenants.ts";
import { Workspace } from "../app/cli/harness.ts";
import { candidatesIn, openedIn } from "./situations.ts";
import { apartFrom, ofKind, scenarioOf, selector, urgent, WEB, workload } from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function modelOf(objects: readonly object[]) {
  return (await (await openedIn(workspace, scenarioOf({ objects }))).compile()).compiled.model;
}

const apart = (name: string, replicas: number, rival: string, fields: object = {}): object =>
  workload(name, replicas, { pod: { ...apartFrom(selector(rival)), ...fields } });
const inZone = (zone: string) => ({ nodeSelector: { "topology.kubernetes.io/zone": zone } });

describe("tenants", () => {
  it.each<[string, object[], string[]]>([
    ["a common rival", [apart("web", 1, "db"), apart("api", 1, "db"), workload("db", 3)], ["api web", "db"]],
    [
      "three rivals",
      [apart("web", 3, "api"), apart("api", 2, "db"), apart("db", 1, "web")],
      ["db", "api", "web"],
    ],
    ["a term for its own pods", [apart("web", 2, "web"), workload("api", 2)], []],
    [
      "no node in common",
      [apart("web", 1, "api", inZone("a")), workload("api", 1, { pod: inZone("b") })],
      [],
    ],
  ])("with %s", async (_, objects, expected) => {
    const names = tenantsOf(await modelOf(objects)).map((tenant) => tenant.map(({ labels }) => labels.app));
    expect(names.map((tenant) => tenant.join(" "))).toEqual(expected);
  });
});

describe("a pool for a tenant", () => {
  const tenants = (pod: object = {}) => [apart("web", 2, "api", pod), workload("api", 2)];
  const ask = (objects: readonly object[]) =>
    candidatesIn(workspace, scenarioOf({ objects }), { fix: "tenantPool", subject: WEB });

  it("is not added if a DaemonSet selects the old pool by name", async () => {
    const daemonSet = ofKind("DaemonSet", { pod: { nodeSelector: { "seatrial.dev/node-pool": "w" } } });
    const logs = JSON.parse(JSON.stringify(daemonSet).replaceAll('"web"', '"logs"'));
    const { candidates, obstacles } = await ask([...tenants(), logs]);
    expect([candidates, obstacles]).toEqual([[], [expect.stringContaining("logs")]]);
  });

  it("is unsafe for a pod that uses the files of its node", async () => {
    const { candidates } = await ask(
      tenants({ volumes: [{ name: "data", hostPath: { path: "/srv/data" } }] }),
    );
    expect(candidates.map(({ candidate }) => candidate.isPatchable())).toEqual([false]);
  });

  const dedicated = {
    name: "w-pay",
    taint: { key: "dedicated", value: "pay", effect: "NoSchedule" },
  } as const;

  it.each([
    [10, { fraction: 0.3 }, [7, 3]],
    [10, { fraction: 0.01 }, [9, 1]],
    [10, { fraction: 0.9, keptMin: 0.4 }, [4, 6]],
    [4, { fraction: 0.1, movedMin: 0.75, keptMin: 0.5 }, [2, 3]],
    [1, { fraction: 0.5 }, [1, 1]],
    [1, { fraction: 0.5, isOwned: true }, [1, 0]],
    [4, { fraction: 0.1, movedMin: 0.75, keptMin: 0.5, isOwned: true }, [2, 2]],
    [0, { fraction: 0.5 }, [0, 0]],
  ])("divides %d nodes by %j", (count, division, expected) => {
    const parts = splitPool({ name: "w", count }, dedicated, { movedMin: 0, keptMin: 0, ...division });
    expect(parts.map((part) => part.count)).toEqual(expected);
  });

  it("divides the minimum and the ends of life, and renames the node group", () => {
    const group = "eks.amazonaws.com/nodegroup";
    const procurement = { endOfLife: { "2027-03": 3, "2028-01": 1 } };
    const pool = { name: "w", count: 4, min: 4, labels: { [group]: "w" }, procurement };
    const [rest, added] = splitPool(pool, dedicated, { fraction: 0.5, movedMin: 0, keptMin: 0 });
    expect([rest.min, rest.procurement]).toEqual([2, { endOfLife: { "2027-03": 2 } }]);
    expect([added.min, added.procurement]).toEqual([2, { endOfLife: { "2027-03": 1, "2028-01": 1 } }]);
    expect(added.labels).toEqual({ [group]: "w-pay", dedicated: "pay" });
  });
});

describe("packing", () => {
  const head = { apiVersion: "kubescheduler.config.k8s.io/v1", kind: "KubeSchedulerConfiguration" };
  const resources = [{ name: "cpu", weight: 3 }];
  const scoring = (type: string) => ({
    ...head,
    percentageOfNodesToScore: 30,
    profiles: [
      { pluginConfig: [{ name: "NodeResourcesFit", args: { scoringStrategy: { type, resources } } }] },
    ],
  });
  const configurationsFor = async (configuration: object | string) => {
    const spec = { controlPlane: { scheduler: { configuration } } };
    const scenario = scenarioOf({ objects: [workload("web", 2)], spec });
    const { candidates } = await candidatesIn(workspace, scenario, { fix: "packing", subject: "scheduler" });
    return candidates.map(({ candidate }) =>
      candidate.files.field(["controlPlane", "scheduler", "configuration"]),
    );
  };

  it("keeps the rest of a configuration, also of one in a file", async () => {
    const file = workspace.write("scheduler.yaml", JSON.stringify(scoring("LeastAllocated")));
    expect(await configurationsFor(scoring("LeastAllocated"))).toEqual([scoring("MostAllocated")]);
    expect(await configurationsFor(file)).toEqual([scoring("MostAllocated")]);
  });

  it("leaves a scheduler that packs already", async () => {
    expect(await configurationsFor(scoring("MostAllocated"))).toEqual([]);
  });
});

it("a priority preempts the workloads below it that can use its nodes", async () => {
  const isUrgent = { priorityClassName: "urgent" };
  const model = await modelOf([
    urgent,
    workload("web", 1, { pod: { ...isUrgent, ...inZone("a") } }),
    workload("peer", 1, { pod: isUrgent }),
    workload("dns", 1, { pod: { priorityClassName: "system-cluster-critical" } }),
    workload("elsewhere", 1, { pod: inZone("b") }),
    workload("batch", 1),
  ]);
  expect(preemptedBy(WEB, model)).toEqual(["deployment/default/batch"]);
});

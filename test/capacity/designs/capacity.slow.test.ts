/** How many nodes a design gets, and when its capacity counts as enough. The figures are worked out by hand. */

import { join } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Design } from "../../../src/capacity/designs/design.ts";
import { type ChosenDesign, findDesign } from "../../../src/capacity/designs/plan-designs.ts";
import { LAST_STAGE, type TrialStage } from "../../../src/capacity/designs/trial-runner.ts";
import { PlanStopped } from "../../../src/capacity/plan-options.ts";
import { Workspace } from "../../app/cli/harness.ts";
import {
  CITY,
  type Company,
  PG,
  PORTAL,
  rto,
  scenarioOfCompany,
  searchOf,
  TIMES,
  workload,
} from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const STRETCHED = {
  only: ["stretched"],
  etcd: [{ a: 1, b: 1, far: 1 }],
  stores: [{ of: PG, centres: [["a", "b", "far"]] }],
  times: TIMES,
};

async function assessed(
  company: Company,
  capacity = 1,
  isWanted = ({ layout }: Design): boolean => layout !== "today",
  last: TrialStage = "sites",
) {
  const { search, goal } = await searchOf(
    workspace,
    { objectives: [rto("30m", CITY)], layouts: STRETCHED, ...company },
    {},
    capacity,
  );
  return search.simulated(
    present(search.designs.find(isWanted), "there is such a design"),
    goal.objectives,
    last,
  );
}

describe("a part of the load", () => {
  it("gets no more remote nodes than it needs", async () => {
    // Two nodes have 7 cores beside the database, which is over 75 % of 9 pods.
    expect((await assessed({ pods: 9 }, 0.75)).nodes?.standing["far/app"]).toBe(2);
  });

  it("counts the pods that fit, and not the sum of the free cores", async () => {
    // Each node holds one of the four pods, although two nodes have 70 % of their 10 cores.
    const { result, nodes } = await assessed({ pods: 4, cpu: 2.5 }, 0.7);
    expect([result, nodes?.standing["far/app"]]).toEqual(["passes", 3]);
  });

  it("gives up a node at home once a further remote node can take its pods", async () => {
    // Three nodes must be left for 9 pods and the database. With two remote nodes, that takes 2 + 1 at home, not 2 + 2.
    const company = { pods: 9, objectives: [rto("30m", [CITY, "anyCentre"])] };
    const { result, nodes } = await assessed(company, 0.55, undefined, LAST_STAGE);
    expect([result, nodes?.standing]).toEqual(["passes", { "a/app": 2, "b/app": 1, "far/app": 2 }]);
  });

  it("is measured in the same way for a standby cluster", async () => {
    const clusters = [
      { name: "city", centres: ["city"] },
      { name: "dr", centres: ["far"] },
    ];
    const company = {
      pods: 4,
      cpu: 2.5,
      replicas: 1,
      remoteNodes: 2,
      spec: { clusters, controlPlane: { price: 0.1 } },
    };
    const { search } = await searchOf(workspace, { ...company, objectives: [rto("30m", CITY)] });
    expect((await search.trialsOfToday("sites")).find(({ losesHome }) => losesHome)?.carried).toBe(0.5);
  });

  it("is required even if some other pods may stay Pending", async () => {
    const spec = {
      plan: { allowPending: ["other/batch-*"], layouts: STRETCHED },
      controlPlane: { etcd: { members: { far: 3 } } },
    };
    const { misses } = await assessed(
      { pods: 9, remoteNodes: 1, spec },
      0.8,
      ({ layout }) => layout === "today",
    );
    expect(misses.map(({ kind }) => kind)).toContain("capacity");
  });
});

it("counts a recovery from the arrival of added nodes, even if another Service waits for them anyway", async () => {
  const service = {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "big", namespace: "shop" },
    spec: { selector: { app: "big" }, ports: [{ port: 80 }] },
  };
  const traffic = ["portal", "big"].map((name) => ({ service: `shop/${name}`, from: { city: "1/s" } }));
  const layouts = { ...STRETCHED, times: { ...TIMES, addNodes: "1h" } };
  const company = {
    pods: 5,
    objects: [workload("Deployment", "big", 1, 4), service],
    workload: { traffic },
    layouts,
  };
  const { misses } = await assessed(company, 1, ({ addsNodes }) => addsNodes);
  expect(misses).toContainEqual(
    expect.objectContaining({ kind: "objective", of: PORTAL, value: expect.closeTo(70 * 60, -2) }),
  );
});

it("gives a standby no spare node for its own failures", async () => {
  const company = {
    objectives: [rto("30m", [CITY, "anyNode"])],
    layouts: { only: ["hotStandby"], times: TIMES },
  };
  const { result, nodes } = await assessed(company, 1, undefined, LAST_STAGE);
  expect([result, nodes?.standing["far/app"]]).toEqual(["passes", 1]);
});

it("adds a node in an empty zone before it doubles the others", async () => {
  const centres = ["a", "b", "c"].map((name) => ({
    name,
    nodePools: [{ name: "app", count: 2, price: 1, allocatable: { cpu: 8, memory: "16Gi" } }],
  }));
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "portal" };
  const metrics = [
    { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } } },
  ];
  const hpa = {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name: "portal", namespace: "shop" },
    spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 10, metrics },
  };
  const spec = {
    topology: { sites: [{ name: "city", centres }] },
    controlPlane: { managed: true },
    applications: undefined,
    data: undefined,
  };
  const company = {
    replicas: 0,
    objects: [hpa],
    workload: { calls: [], load: [{ of: PORTAL, cpu: "500ms" }] },
    spec,
  };
  const { nodes } = await assessed({
    ...company,
    objectives: [rto("10m", "anyCentre")],
    layouts: { only: ["homeOnly"] },
  });
  expect(nodes?.standing).toEqual({ "a/app": 1, "b/app": 1, "c/app": 1 });
});

it.each(["1", "2"])(
  "never finds today's design too small for the default capacity, with seed %s",
  async (seed) => {
    const company = {
      pods: 4,
      cpu: 1.5,
      replicas: 0,
      remoteNodes: 2,
      objects: [workload("Deployment", "api", 4, 1.1), workload("Deployment", "search", 3, 2)],
      workload: { calls: [] },
      objectives: [rto("30m", CITY)],
      layouts: { only: ["homeOnly"] },
      spec: { controlPlane: { etcd: { members: { far: 3 } } }, applications: undefined, data: undefined },
    };
    const file = join(workspace.folder, workspace.write("today.yaml", scenarioOfCompany(company)));
    // The plan is stopped at its answer, because the comparison with other designs takes most of its time.
    const stop = new AbortController();
    const onChosen = vi.fn<(chosen: ChosenDesign) => void>(() => stop.abort());
    const options = { seed, challenge: false, out: `${file}-${seed}` };
    const plan = findDesign(file, options, { workers: 0, signal: stop.signal, onChosen });
    await expect(plan).rejects.toThrow(PlanStopped);
    const [{ designs, goal }] = present(onChosen.mock.lastCall, "a design passes");
    expect(goal.capacity).toBeLessThan(1);
    expect(designs[0]?.misses).toEqual([]);
  },
);

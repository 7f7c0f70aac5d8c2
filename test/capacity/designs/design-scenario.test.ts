/** What the scenario of a design keeps of the user's, and what is refused because it would be lost. */

import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Design } from "../../../src/capacity/designs/design.ts";
import { scenarioOf } from "../../../src/capacity/designs/design-scenario.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { refusalOf } from "../refusal.ts";
import { CITY, type Company, PG, PORTAL, rpo, rto, searchOf, TIMES, workload } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const objectives = [rto("5m", "anyCentre"), rto("1h", CITY), rpo("1m", CITY)];

describe("a scenario that the designs would not keep", () => {
  const clusters = [
    { name: "city", centres: ["city"], workload: { overrides: [{ of: PORTAL, replicas: 20 }] } },
    { name: "dr", centres: ["far"] },
  ];
  it.each([
    ["an override of one cluster", { clusters, controlPlane: { price: 0.1 } }, "spec.clusters[0]:"],
    [
      "an external datastore",
      { controlPlane: { etcd: { external: true }, apiServers: { a: 1 } } },
      "spec.controlPlane",
    ],
    ["a control plane on workers", { controlPlane: { nodes: ["a-app-0"] } }, "spec.controlPlane"],
    ["an unknown pool", { plan: { pools: { "c/app": { max: 3 } } } }, "a/app, b/app, far/app"],
    ["an objective for racks without any", { objectives: [rto("5m", "anyRack")] }, "racks"],
  ])("is refused: %s", async (_, spec, value) => {
    const message = await refusalOf(searchOf(workspace, { objectives, spec, remoteNodes: 1 }));
    expect(message).toContain(value);
    expect(message).toMatchSnapshot();
  });
});

describe("the scenario of a design", () => {
  async function specOf(company: Company, isWanted: (design: Design) => boolean, options = {}) {
    const { basis, goal, search } = await searchOf(workspace, { objectives, ...company }, options);
    const design = present(search.designs.find(isWanted), "there is such a design");
    return scenarioOf(design, { standing: {}, added: {} }, basis, goal).spec;
  }
  const layout = (name: string) => (design: Design) => design.layout === name;

  it("sends each cluster of one in each centre the part of the users that it is sized for", async () => {
    const { network, clusters } = await specOf(
      { objectives: [rto("5m", "anyCentre")] },
      layout("clusterPerCentre"),
    );
    expect(network?.entryPoints).toMatchObject([{ weights: { a: 1, b: 1, far: 1 } }]);
    expect(clusters?.map(({ replicas }) => replicas)).toEqual(["50%", "50%", "50%"]);
  });

  it.each(["stretched", "coldStandby"])(
    "gives %s a global DNS name that does not fail back to fenced stores",
    async (name) => {
      const spec = { network: { entryPoints: [{ name: "lb", kind: "loadBalancer", in: ["a", "b"] }] } };
      const { network } = await specOf({ spec, layouts: { times: TIMES } }, layout(name));
      expect(network?.entryPoints).toMatchObject([{ kind: "dns", failback: "manual" }, { name: "lb" }]);
    },
  );

  it("keeps the waits and the times of all steps of the user's runbook, but not those of the way back", async () => {
    const fence = { of: PG, in: "city" };
    const steps = [
      { wait: "4m" },
      { fence, duration: "3m" },
      { scale: { of: PORTAL, replicas: 2 }, duration: "50m" },
      { waitUntil: { reachable: "city" } },
      { wait: "9h" },
    ];
    const actors = [
      { name: "mine", when: { unreachable: { location: "city", for: "1m" } }, after: "5m", do: steps },
    ];
    const spec = await specOf(
      { spec: { actors }, layouts: { times: { promote: "1m" } }, objectives: [rto("1h", CITY)] },
      layout("coldStandby"),
    );
    expect(spec.actors?.[0]?.do).toMatchObject([
      { wait: "4m" },
      { fence, duration: "3m" },
      { scaleUp: "remote", duration: "50m" },
      { promoteReplica: {}, duration: "1m" },
    ]);
  });

  it("promotes nothing when the remote centre is lost", async () => {
    const applications = { rules: [{ of: PG, serves: "primary", election: "none" }] };
    const { actors } = await specOf(
      {
        spec: { applications },
        layouts: { times: TIMES, stores: [{ of: PG, centres: [["a", "b", "far"]] }] },
      },
      layout("stretched"),
    );
    expect(actors?.map(({ name }) => name)).toEqual(["a-lost", "b-lost", "city-lost"]);
  });

  it("leaves it to the profile whether a replica that is behind is promoted", async () => {
    const stores = [{ of: PG, centres: [["a", "b", "far"]], replication: ["remote"] }];
    const { applications } = await specOf({ layouts: { stores } }, layout("stretched"));
    expect(applications?.rules?.at(-1)?.replication).toEqual({ mode: "semiSync", replicas: 2, lag: "5s" });
  });

  it("has the standby replicas that the user has fixed", async () => {
    const { clusters } = await specOf(
      { replicas: 3, layouts: { stores: [{ of: PG, standbyReplicas: 2 }] } },
      layout("hotStandby"),
    );
    expect(clusters?.[1]?.workload?.overrides).toEqual([{ of: PG, centres: ["far"], replicas: 2 }]);
  });

  it("has no item in spec.data for a store about which it states nothing", async () => {
    const company = { spec: { data: [] }, objectives: [rto("5m", "anyCentre")] };
    expect((await specOf(company, layout("homeOnly"))).data).toEqual([]);
  });

  it("keeps an item of spec.data that states a single field", async () => {
    const data = [{ of: PG, writes: "10/s" }];
    const company = { spec: { data }, objectives: [rto("5m", "anyCentre")] };
    expect((await specOf(company, layout("homeOnly"))).data).toEqual(data);
  });

  it("does not tie a store that is a Deployment to centres", async () => {
    const applications = { rules: [{ of: "deployment/shop/cache", serves: "primary", cache: true }] };
    const company = {
      objects: [workload("Deployment", "cache", 2)],
      spec: { applications, data: [] },
      objectives: [rto("5m", "anyCentre")],
    };
    expect((await specOf(company, layout("witness"))).workload?.overrides).toBeUndefined();
  });

  it("has the prices of a price file, and its remote replica in the nearest centre", async () => {
    const site = (name: string, count: number) => ({
      name: `${name}-site`,
      centres: [{ name, nodePools: [{ name: "app", count, instanceType: "m6i.xlarge" }] }],
    });
    const links = [
      { between: ["a", "b"], oneWay: "10ms" },
      { between: ["a", "c"], oneWay: "1ms" },
    ];
    const topology = { sites: [site("a", 2), site("b", 1), site("c", 1)], links };
    const prices = join(workspace.folder, workspace.write("prices.csv", "type,price\nm6i.xlarge,0.25\n"));
    const company = {
      hasRemote: false,
      objectives: [rto("5m", "anyCentre")],
      workload: { traffic: [{ service: "shop/portal", from: { a: "1/s" } }] },
      spec: { topology },
    };
    const spec = await specOf(company, ({ stores }) => stores[0]?.centres?.length === 2, { prices });
    expect(spec.workload?.overrides).toMatchObject([{ centres: ["a", "c"] }]);
    expect(spec.topology?.sites?.[1]?.centres[0]?.nodePools).toMatchObject([{ price: 0.25 }]);
  });
});

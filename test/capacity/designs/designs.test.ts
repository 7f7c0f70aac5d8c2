/** The rules that make designs from a scenario. Nothing is simulated here. */

import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { certainMisses } from "../../../src/capacity/designs/arithmetic.ts";
import type { Design } from "../../../src/capacity/designs/design.ts";
import { modelOfDesign, scenarioOf } from "../../../src/capacity/designs/design-scenario.ts";
import { liftedRules } from "../../../src/capacity/designs/lifted-rules.ts";
import { runbooksOf } from "../../../src/scenario/designs/runbooks.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { CITY, type Company, NOT_IN_B, PG, rpo, rto, searchOf, TIMES, workload } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const OBJECTIVES = [rto("5m", "anyCentre"), rto("1h", CITY), rpo("1m", CITY)];
const SPREAD = { of: PG, centres: [["a", "b", "far"]], replication: ["nearest"] };

function open(company: Company, ...rest: Partial<[Parameters<typeof searchOf>[2], number]>) {
  return searchOf(workspace, { objectives: OBJECTIVES, ...company }, ...rest);
}

const layoutsOf = (designs: readonly Design[]): string[] => [...new Set(designs.map(({ layout }) => layout))];

describe("the designs", () => {
  it("begin with today's, and need a time to decide if they need a runbook", async () => {
    const automatic = ["today", "homeOnly", "witness", "stretched", "hotStandby", "clusterPerCentre"];
    expect(layoutsOf((await open({})).search.designs)).toEqual(automatic);
    expect(layoutsOf((await open({ layouts: { times: TIMES } })).search.designs)).toHaveLength(
      automatic.length + 3,
    );
  });

  it("are the same for stricter bounds", async () => {
    const strict = await open({ objectives: [rto("1s", "anyCentre"), rto("1s", CITY), rpo("0s", CITY)] });
    expect(strict.search.designs).toEqual((await open({})).search.designs);
  });

  it("have only the choices that the user has fixed", async () => {
    const etcd = { a: 2, b: 2, far: 1 };
    const { designs } = (
      await open({ layouts: { exclude: ["hotStandby", "clusterPerCentre"], etcd: [etcd], stores: [SPREAD] } })
    ).search;
    expect(designs.slice(1)).toMatchObject([
      {
        layout: "stretched",
        etcd,
        stores: [{ centres: ["a", "b", "far"], replicas: 3, replication: "nearest" }],
      },
    ]);
  });

  it("give the primary of several clusters the only etcd that the user has fixed", async () => {
    const { designs } = (await open({ layouts: { only: ["hotStandby"], etcd: [{ b: 3 }] } })).search;
    expect(designs.at(-1)?.etcd).toEqual({ b: 3 });
  });

  it("include etcd's majority outside the home site, and all replicas in one centre of each site", async () => {
    const { designs } = (await open({ replicas: 3 })).search;
    expect(designs.map(({ etcd }) => etcd)).toContainEqual({ a: 1, far: 2 });
    expect(designs.flatMap(({ stores }) => stores)).toContainEqual(
      expect.objectContaining({ centres: ["a", "far"], replicas: 3 }),
    );
  });

  it("keep a store's required rules and its replicas before they lift or add any", async () => {
    const { basis, search } = await open({ affinity: NOT_IN_B, remoteNodes: 1 });
    const stretched = search.designs.filter(({ layout }) => layout === "stretched");
    const liftedBy = (design: Design) => liftedRules(present(design.stores[0], "pg"), design, basis);
    const over = (centres: string) =>
      present(
        stretched.find(({ stores }) => stores[0]?.centres?.join("+") === centres),
        centres,
      );
    expect(stretched[0]?.stores).toMatchObject([{ centres: ["a", "far"], replicas: 2 }]);
    expect(liftedBy(over("a+far"))).toEqual({ forbidden: [], sharesDomain: false });
    expect(liftedBy(over("a+b+far"))).toEqual({ forbidden: ["b"], sharesDomain: false });
    const perCentre = present(search.designs.at(-1), "clusterPerCentre");
    expect(liftedBy(perCentre)).toEqual({ forbidden: ["b"], sharesDomain: true });
  });

  it("never stretch a managed control plane over two sites", async () => {
    const { search } = await open({ spec: { controlPlane: { managed: true, price: 0.1 } } });
    expect(layoutsOf(search.designs)).toEqual(["today", "homeOnly", "hotStandby", "clusterPerCentre"]);
    expect(search.omitted).toContainEqual({ layout: "stretched", cause: "managed" });
  });

  it("are refused with every error in the choices", async () => {
    const layouts = {
      home: "town",
      etcd: [{ c: 1 }],
      stores: [{ of: "statefulset/shop/db" }, { of: PG, centres: [["x"]] }],
    };
    await expect(open({ layouts })).rejects.toMatchObject({
      lines: ["home", "etcd", "stores\\[0\\]", "stores\\[1\\]"].map((field) =>
        expect.stringMatching(new RegExp(`company.yaml:\\d+.*plan.layouts.${field}`)),
      ),
    });
  });
});

describe("the failures", () => {
  it("are those of --survive, or else of the objectives, or else the standard ones", async () => {
    const { goal } = await open({}, { survive: ["anySite"] });
    expect([goal.tested, goal.objectives.map(({ under }) => under)]).toEqual([["anySite"], [[CITY], [CITY]]]);
    expect((await open({})).goal.tested).toEqual(["anyCentre", CITY]);
    expect((await open({ objectives: [rto("5m", undefined)] })).goal.tested).toEqual([
      "anyNode",
      "anyLink",
      "anyCentre",
      "anyIsolation",
      "anySite",
    ]);
  });

  it("include the standard ones for an RTO that names none, although another objective names some", async () => {
    const standard = ["anyNode", "anyLink", "anyCentre", "anyIsolation", "anySite"];
    const { goal } = await open({ objectives: [rto("5m", undefined), rpo("1h", CITY)] });
    expect([goal.tested, goal.recovered]).toEqual([[...standard, CITY], standard]);
  });

  it("do not include them for a metric that needs no failure", async () => {
    const objectives = [rto("5m", "anyCentre"), { metric: "podsPendingAtEnd", atMost: 0 }];
    expect((await open({ objectives })).goal.tested).toEqual(["anyCentre"]);
  });

  it("need no recovery if only an RPO names them", async () => {
    expect((await open({ objectives: [rto("5m", "anyNode"), rpo("1h", CITY)] })).goal.recovered).toEqual([
      "anyNode",
    ]);
  });
});

describe("a generated runbook", () => {
  const stepsOf = async (company: Company, layout: string) => {
    const { basis, goal, search } = await open(company);
    const design = present(
      search.designs.find((one) => one.layout === layout),
      layout,
    );
    return Object.fromEntries(
      runbooksOf(design, basis, goal).map(({ loss, steps }) => [
        loss.location,
        steps.map((step) =>
          Object.values(step).length > 1 && step.duration
            ? `${Object.keys(step)[0]} ${step.duration}`
            : Object.keys(step)[0],
        ),
      ]),
    );
  };

  it("fences first, and exists only for a loss that needs it", async () => {
    expect(await stepsOf({ layouts: { times: TIMES, stores: [SPREAD] } }, "stretched")).toEqual({
      city: ["fence 1m", "fence 1m", "forceNewCluster 5m", "promoteReplica 1m", "relaxReplication"],
    });
    expect(await stepsOf({ layouts: { times: TIMES } }, "backups")).toEqual({
      a: ["fence 1m", "fence 1m", "forceNewCluster 5m"],
      city: ["fence 1m", "scaleUp", "restoreData"],
    });
  });

  it.each([
    ["patroni", "1KB", []],
    ["patroni", "1MB", ["promoteReplica 1m"]],
    ["redis-sentinel", "1KB", ["promoteReplica 1m"]],
    ["galera", "1KB", ["forceQuorum 1m"]],
    ["minio", undefined, []],
    ["zookeeper", undefined, []],
    ["rabbitmq", undefined, []],
  ])("recovers %s with writes of %s by %j", async (profile, writeSize, steps) => {
    const spec = {
      applications: { rules: [{ of: PG, profile }] },
      data: writeSize && [{ of: PG, writes: "100/s", writeSize }],
    };
    const layouts = { times: TIMES, stores: [{ of: PG, centres: SPREAD.centres }] };
    expect(
      await stepsOf({ replicas: 3, spec, layouts, objectives: [rto("1h", CITY)] }, "stretched"),
    ).toMatchObject({
      city: ["fence 1m", "fence 1m", "forceNewCluster 5m", ...steps],
    });
  });

  const withProfile = (profile: string, item: object = {}, times: object = {}): Company => ({
    replicas: 3,
    spec: {
      applications: { rules: [{ of: PG, profile }] },
      data: [{ of: PG, writes: "9/s", backup: { every: "1h", in: "remote", restore: "9m" }, ...item }],
    },
    layouts: { times: { ...TIMES, ...times }, stores: [{ of: PG, centres: SPREAD.centres }] },
    objectives: [rto("1h", CITY)],
  });

  it.each([
    ["zookeeper", "stretched", "restoreData"],
    ["elasticsearch", "stretched", "restoreData"],
    ["mongodb", "stretched", "forceQuorum 1m"],
    ["mongodb", "warmStandby", "restoreData"],
    ["kafka", "warmStandby", "promoteReplica 1m"],
  ])("recovers %s in the layout %s by %s, which is documented", async (profile, layout, step) => {
    expect((await stepsOf(withProfile(profile), layout)).city?.at(-1)).toBe(step);
  });

  it("lets no automation promote a standby cluster that the product does not have", async () => {
    const company = withProfile("zookeeper");
    const layouts = { ...company.layouts, promoteAfter: "2m" };
    expect((await stepsOf({ ...company, layouts }, "hotStandby")).city?.at(-1)).toBe("restoreData");
  });

  it.each([
    ["stretched", ["cordon", "deletePods", "restoreData"]],
    ["warmStandby", ["fence 1m", "scaleUp", "restoreData"]],
  ])("restores a database with one pod in the layout %s", async (layout, steps) => {
    const of = "deployment/shop/postgres";
    const company = {
      objects: [workload("Deployment", "postgres", 1)],
      spec: { data: [{ of, writes: "9/s", backup: { every: "1h", in: "remote", restore: "9m" } }] },
      layouts: { times: TIMES, only: [layout] },
      objectives: [rto("1h", CITY), rto("1h", "anyCentre")],
    };
    const { city, a } = await stepsOf(company, layout);
    expect(city).toEqual(expect.arrayContaining(steps));
    expect(a?.slice(-3)).toEqual(["cordon", "deletePods", "restoreData"]);
    const { basis, goal, search } = await open(company);
    const design = present(search.designs.at(-1), layout);
    const nodes = { standing: { "a/app": 1, "b/app": 1, "far/app": 1 }, added: {} };
    const { applications = [] } = await modelOfDesign(scenarioOf(design, nodes, basis, goal), basis);
    expect(applications.map(({ name }) => name)).toContain(of);
  });

  it("scales up no warm standby whose Deployments have one replica", async () => {
    const company = { pods: 1, layouts: { times: TIMES }, objectives: [rto("1h", CITY)] };
    expect((await stepsOf(company, "warmStandby")).city).toEqual(["fence 1m", "promoteReplica 1m"]);
  });

  it.each([
    ["anyCentre", false],
    ["anyIsolation", true],
  ])("under %s promotes a replica of a primary that can continue alone: %s", async (under, promotes) => {
    const applications = { rules: [{ of: PG, profile: "patroni", replication: { mode: "semiSync" } }] };
    const company = { spec: { applications }, layouts: { times: TIMES }, objectives: [rto("1h", under)] };
    expect((await stepsOf(company, "homeOnly")).a?.includes("promoteReplica 1m")).toBe(promotes);
  });

  it("has the stated time for each fence", async () => {
    const { city } = await stepsOf(withProfile("galera", {}, { fence: "20s" }), "stretched");
    expect(city?.slice(0, 2)).toEqual(["fence 20s", "fence 20s"]);
  });

  it.each([
    [{}, ["addMember", "waitUntil", "rolloutRestart"]],
    [
      { size: "1GB", copyRate: "1Gbit/s" },
      ["addMember", "rebuildReplica", "switchover", "waitUntil", "rolloutRestart", "restoreTrafficTo"],
    ],
  ])("of a store with %j has the way back %j", async (item, expected) => {
    const { basis, goal, search } = await open(withProfile("mongodb", item));
    const design = present(
      search.designs.find(({ layout }) => layout === "stretched"),
      "stretched",
    );
    const [runbook] = runbooksOf(design, basis, goal);
    expect(runbook?.wayBack.map((step) => Object.keys(step)[0])).toEqual(expected);
  });

  it("takes its times from the user's own", async () => {
    const when = { unreachable: { location: "a", for: "2m" } };
    const actors = [
      { name: "mine", when, after: "7m", do: [{ forceNewCluster: "etcd-b-0", duration: "9m" }] },
    ];
    const { basis } = await open({ spec: { actors }, layouts: { times: { promote: "3m" } } });
    expect(basis.times).toMatchObject({
      trigger: "2m",
      decide: "7m",
      restoreEtcd: "9m",
      promote: "3m",
      addNodes: undefined,
      runbook: "mine",
    });
  });
});

describe("arithmetic", () => {
  it("discards a backup that is older than the RPO, and no other", async () => {
    const missesFor = async (bound: string) => {
      const { basis, goal, search } = await open({ objectives: [rpo(bound, CITY)] });
      return certainMisses(present(search.designs[1], "homeOnly"), basis, goal, goal.objectives);
    };
    expect(await missesFor("59m")).toEqual([
      { kind: "objective", objective: 0, of: PG, value: 3_600, failure: "site city lost" },
    ]);
    expect(await missesFor("1h")).toEqual([]);
  });
});

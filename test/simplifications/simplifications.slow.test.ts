/** Simulates, for each simplification, a run that relies on it and similar runs that do not. */

import { describe, expect, it } from "vitest";
import { recoveryTable } from "../../src/assessment/judgement/recovery-table.ts";
import { reliancesIn } from "../../src/assessment/judgement/reliances.ts";
import { present } from "../../src/base/assert.ts";
import { SIMPLIFICATION_NAMES } from "../../src/base/simplification-names.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { type TrialFacts, trialFactsOf } from "../../src/outages/trial-facts.ts";
import { simplificationNamed } from "../../src/simplifications/lists/evidence.ts";
import { app, company } from "../outages/company.ts";
import { ingress, kubeVip, pod } from "../scenario/evidence/objects.ts";

import {
  A_REPLACED,
  bound,
  CASES,
  copies,
  cut,
  DB,
  data,
  db,
  FAR_CUT_OFF,
  fail,
  LOAD,
  lose,
  loseCity,
  loseNodes,
  PATRONI,
  primary,
  risky,
  rule,
  running,
  type Setup,
  slow,
  specOf,
  spread,
  steps,
  together,
  WEB,
  web,
  withVolume,
} from "./simplification-cases.ts";

function compiled(setup: Setup) {
  return company(1, [], specOf(setup));
}

const runs = new Map<string, ReturnType<typeof runOf>>();

function runOf(setup: Setup) {
  const scenario = compiled(setup);
  const { model, policies } = scenario;
  const options = { audit: false };
  const { pods, nodes, events, series, ...run } = simulate(
    model,
    present(policies[0], "a policy"),
    0,
    options,
  );
  return { run, scenario };
}

/** Several tests read the same run. `factsOf` gives the facts that are stored beside it. */
function reliances(setup: Setup, factsOf: (scenario: ScenarioModel) => TrialFacts = trialFactsOf) {
  const key = JSON.stringify(setup);
  const { run, scenario } = runs.get(key) ?? runOf(setup);
  runs.set(key, { run, scenario });
  const facts: TrialFacts = JSON.parse(JSON.stringify(factsOf(scenario)));
  return reliancesIn(
    [run],
    recoveryTable({ ...facts, runs: [run], verdicts: [] }, run.policy)?.failures[0],
    facts,
  );
}

// A port without endpoints is simulated unless it is accepted.
describe.each(SIMPLIFICATION_NAMES.filter((name) => name !== "wrongPort"))(
  "the simplification %s",
  (name) => {
    const {
      fires,
      flatters: [metric, subject],
      nearMiss,
      settled,
    } = CASES[name];
    const found = (change?: Setup) => reliances({ ...fires, ...change }).filter((one) => one.name === name);

    it("is found in a run that relies on it", () => {
      const flattering = found().filter(({ metrics }) => metrics.includes(metric));
      expect(flattering.flatMap(({ subjects = [subject] }) => subjects)).toContain(subject);
    });

    it("is not found in a similar run that does not", () => {
      expect(found(nearMiss)).toEqual([]);
    });

    it("is settled by its field", () => {
      const assumptions = [{ accepts: name, text: "a drill has shown it" }];
      // An assumption changes only the stored facts, and not the run.
      const accepting = () => trialFactsOf(compiled({ ...fires, assumptions }));
      const left = simplificationNamed(name).remedy ? found(settled) : reliances(fires, accepting);
      expect(left.map((reliance) => reliance.name)).not.toContain(name);
    });
  },
);

it("a Lease that may hold the address of an unknown proxy matters only if etcd loses its quorum", () => {
  const setup = {
    web: [...web(3, 0.1), ingress("shop.example", "web"), kubeVip({ svc_enable: "true" })],
    controlPlane: { etcd: { members: { far: 1 } } },
  };
  const namesAfter = (centre: string) => reliances({ ...setup, ...lose(centre) }).map(({ name }) => name);
  expect(namesAfter("far")).toContain("serviceAddress");
  expect(namesAfter("b")).not.toContain("serviceAddress");
});

describe("a setting of a store", () => {
  const reboot = (centre: string, at: string) => ({ kind: "power", scope: { centre }, at, for: "30s" });
  const inTurn = { failures: [reboot("b", "2m"), reboot("far", "6m")] };
  it.each([
    ["restart", 0, inTurn, lose("b")],
    ["restart", 1, inTurn, { failures: [reboot("b", "2m")] }],
    ["jointRestart", 1, loseCity({ for: "30s" }), inTurn],
    ["deletion", 0, fail("drain", { centre: "b" }), inTurn],
    ["deletion", 1, fail("drain", { site: "city" }), fail("drain", { centre: "b" })],
    ["podLoss", 1, loseCity(), inTurn],
    ["partition", 0, fail("isolate", { centre: "b" }), lose("b")],
    ["nodeLoss", 0, fail("crash", { nodeOf: DB }), slow(2)],
    ["zoneLoss", 0, lose("b"), { pool: { count: 2 }, ...fail("power", { nodeOf: DB }) }],
  ])("matters only after its event %s, with over %i pods", (after, tolerates, harmful, harmless) => {
    const names = (events: Setup) =>
      reliances({ ...risky(after, tolerates), ...events }).map(({ name }) => name);
    expect(names(harmful)).toContain("storeSetting");
    expect(names(harmless)).not.toContain("storeSetting");
  });
});

describe("the table of simplifications", () => {
  it("reports a lost registry only for the capacity, if the surviving pods serve the requests", () => {
    const front = web(3, 0.1, { ...spread("web"), ...pod("db.default.svc:80/web") });
    expect(reliances({ ...CASES.lostAddOn.fires, web: front })).toMatchObject([
      { metrics: ["fullCapacity"] },
    ]);
  });

  it("finds nothing in an ordinary study", () => {
    for (const failure of [
      {},
      lose("a"),
      lose("b"),
      fail("power", { nodeOf: DB }),
      fail("isolate", { centre: "a" }),
    ])
      expect(reliances({ ...PATRONI, ...failure })).toEqual([]);
  });

  it("reports the volume of an unknown provisioner after the loss of one centre, but only for those that need it", () => {
    const setup = { ...withVolume("array.example.com"), ...A_REPLACED, workload: { calls: [] } };
    expect(reliances(setup)).toMatchObject([{ name: "survivingVolume", subjects: [DB] }]);
  });

  const names = (setup: Setup) => reliances(setup).map(({ name }) => name);

  it.each([
    ["two centres", together(lose("a"), lose("b"))],
    ["nodes", loseNodes("a-w-0", "b-w-0")],
    ["links", FAR_CUT_OFF],
  ])("sees the loss of a site that is written as that of %s", (_, failures) => {
    expect(names({ ...CASES.survivingVolume.fires, ...failures })).toContain("survivingVolume");
  });

  it("does not take one failed link for the loss of a site", () => {
    expect(names({ ...CASES.survivingVolume.fires, ...cut("a", "far") })).toEqual([]);
  });

  it("sees the loss of a centre in that of its nodes or links", () => {
    expect(names({ ...CASES.launchedNodes.fires, ...loseNodes("a-w-0") })).toContain("launchedNodes");
    expect(names({ ...running("apache/kafka:3.8.0"), ...FAR_CUT_OFF })).toContain("undetectedStore");
    expect(
      names({ ...running("apache/kafka:3.8.0"), ...FAR_CUT_OFF, applications: { detect: true } }),
    ).toContain("undetectedStore");
    expect(names({ db: db(6), ...rule("cassandra"), ...FAR_CUT_OFF })).toContain("lostPartitions");
    expect(names({ db: db(3), ...rule("cassandra"), ...FAR_CUT_OFF })).toEqual([]);
  });

  it.each([
    [1, "2m"],
    [2, "10m"],
  ])("reports the pods that remain without one of a centre's %i nodes for %s", (count, time) => {
    const setup = { pool: { count }, horizon: "20m", ...fail("power", { node: "b-w-0" }, { for: time }) };
    expect(names({ ...setup, web: web(3 * count, 7) })).toEqual(["unlimitedPods"]);
    expect(names({ ...setup, web: web(3 * count, 3) })).toEqual([]);
  });

  it("reports the RPO of copies if another cluster serves while it is cut off", () => {
    const found = reliances({ ...CASES.unpromotedCopy.fires, ...FAR_CUT_OFF });
    expect(found.find(({ name }) => name === "unpromotedCopy")?.metrics).toContain("rpo");
  });

  it("reports a standby centre that serves while the primary of its copy is blocked", () => {
    const setup = { ...data({ copies: { from: "a", to: "far", mode: "sync" } }), ...cut("a", "far") };
    const entryPoints = [{ name: "name", kind: "dns", prefer: ["a"], check: { service: "default/web" } }];
    expect(names({ ...setup, network: { standby: ["far"] } })).not.toContain("unpromotedCopy");
    expect(names({ ...setup, network: { standby: ["far"], entryPoints } })).toContain("unpromotedCopy");
  });

  it("asks for a timeout if the commits of one call add up to a second", () => {
    const withTimes = (times: number) =>
      names({
        ...copies("sync"),
        ...slow(30),
        workload: { calls: [{ from: WEB, to: "default/db", times }] },
      });
    expect([withTimes(2), withTimes(4)]).toEqual([[], ["slowRequests"]]);
  });

  it("takes a centre that loses nearly every packet for one that is cut off", () => {
    expect(names({ web: web(3, 7), ...fail("slow", { centre: "b" }, { loss: "99%" }) })).toContain(
      "unlimitedPods",
    );
  });

  it("reports the RPO of copies if their application goes on where they cannot follow", () => {
    const setup = {
      ...primary("patroni", { mode: "async" }),
      db: db(2, { ...spread("db"), nodeSelector: { "topology.kubernetes.io/region": "city" } }),
      ...data({ copies: { from: "a", to: "far", mode: "async" } }),
    };
    expect(names({ ...setup, ...together(lose("a"), cut("b", "far")) })).toContain("unpromotedCopy");
    expect(names({ ...setup, ...lose("a") })).not.toContain("unpromotedCopy");
  });

  it("reports an ingress controller whose connections take longer than its timeout", () => {
    const entryPoints = [
      {
        name: "edge",
        kind: "ingress",
        workload: "deployment/default/edge",
        connectTimeout: "1s",
      },
    ];
    const setup = { web: [...web(3, 0.1), ...app("edge", 1, { cpu: 0.1 })], network: { entryPoints } };
    expect([200, 20].map((factor) => names({ ...setup, ...slow(factor) }).includes("proxyTimeout"))).toEqual([
      true,
      false,
    ]);
  });

  it("accepts no providerOutage that the failure has not triggered", () => {
    const { fires, settled } = CASES.launchedNodes;
    const byNodes = { ...fires, ...loseNodes("a-w-0") };
    expect(names({ ...byNodes, ...settled })).toContain("launchedNodes");
  });

  it("does not ask to detect a single instance, or a store with a rule or copies", () => {
    const rules = [{ of: DB, serves: "any" }];
    for (const change of [
      running("apache/kafka:3.8.0", 1),
      { applications: { detect: false } },
      { applications: { rules } },
      { data: copies("async").data },
    ])
      expect(names({ ...CASES.undetectedStore.fires, ...loseCity(), ...change })).not.toContain(
        "undetectedStore",
      );
  });

  it("reports the pods that the loss of nodes leaves, unless the lost ones are replaced", () => {
    expect(names({ web: web(3, 7), ...loseNodes("b-w-0") })).toEqual(["unlimitedPods"]);
    expect(names({ web: web(3, 7), ...fail("isolate", { centre: "b" }) })).toEqual(["unlimitedPods"]);
    expect(names({ web: web(3, 7), ...loseNodes("b-w-0"), ...LOAD })).toEqual([]);
    expect(names({ web: web(3, 3), ...loseNodes("b-w-0") })).toEqual([]);
    expect(reliances(loseNodes("b-w-0", "far-w-0"))).toMatchObject([{ name: "unlimitedPods", of: DB }]);
  });

  it.each([
    [6, "default.replication.factor=3 min.insync.replicas=2 broker.rack=$ZONE", []],
    [6, "default.replication.factor=3 min.insync.replicas=2 broker.rack=$RACK", ["lostPartitions"]],
    [6, "default.replication.factor=3", ["lostPartitions"]],
    [3, "min.insync.replicas=2", ["lostPartitions"]],
    [3, "default.replication.factor=1", []],
    [3, "default.replication.factor=2", []],
  ])("judges the loss of a zone by %i brokers with %s", (brokers, setting, expected) => {
    const containers = [{ name: "main", image: "db:1", args: ["--override", setting] }];
    expect(
      names({ db: db(brokers, { ...spread("db"), containers }), ...rule("kafka"), ...lose("b") }),
    ).toEqual(expected);
  });

  const withStandby = (replicas: string, main = {}) => ({
    web: web(10, 0.1),
    db: [],
    workload: { calls: [] },
    clusters: [
      { name: "main", centres: ["city"], ...main },
      { name: "dr", centres: ["far"], replicas },
    ],
    network: {
      entryPoints: [{ name: "g", kind: "dns", prefer: ["main"], check: { service: "default/web" } }],
    },
  });
  const WEB_LOAD = { workload: { calls: [], load: [{ of: WEB, cpu: "1ms" }] } };

  it("counts the hop to a standby only if it had users, in any order of the clusters", () => {
    const setup = { ...withStandby("10%"), ...WEB_LOAD, ...bound("responseTime", "40ms") };
    for (const clusters of [setup.clusters, setup.clusters.toReversed()]) {
      expect(names({ ...setup, clusters, ...loseCity() })).toEqual(["clientHop"]);
      expect(names({ ...setup, clusters, ...lose("far") })).toEqual([]);
    }
  });

  it.each([
    ["an operator", {}, steps({ shiftTrafficFrom: "city" })],
    [
      "a broken rollout",
      { workload: { rollouts: [{ at: "4m", deployment: "default/web", change: { ready: false } }] } },
      {},
    ],
  ])("reports a smaller standby to which %s moves the users", (_, main, change) => {
    expect(names({ ...withStandby("10%", main), ...change })).toEqual(["unlimitedPods"]);
    expect(names({ ...withStandby("100%", main), ...change })).toEqual([]);
    expect(names({ ...withStandby("10%", main), ...change, ...WEB_LOAD })).toEqual([]);
  });

  it("lists an accepted row among the assumptions, and rejects an unknown name", () => {
    const accepting = (accepts: string) => compiled({ assumptions: [{ accepts, text: "4 replicas" }] });
    expect(accepting("lostPartitions").assumptions).toContainEqual(
      expect.objectContaining({ text: "4 replicas", isKey: true }),
    );
    expect(() => accepting("lostPartition")).toThrow();
  });
});

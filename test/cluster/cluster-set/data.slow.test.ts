/** Applications and stores that run in several clusters. */
import { describe, expect, it } from "vitest";
import { unconditional } from "../../../src/base/assumption.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { workloadOf } from "../../small-scenario.ts";
import {
  type DataCase,
  DB,
  DISK,
  GLOBAL,
  LINK_CUT,
  MAIN_LOST,
  OBJECTS,
  outcomeOf,
  PATRONI,
  PLAIN,
  RAFT,
  specOf,
  step,
  storeOf,
  TIMERS,
} from "./data-support.ts";
import { CITY, MAIN, problemsOf, REMOTE, runOf, STANDBY, serviceOf, twoClusters, WEB } from "./support.ts";

const PROMOTE = step("promoteReplica", "dr");
const BROKER = "statefulset/default/broker";
const SIZED = { size: "60MB" };

/** Returns the assumptions about the database that contain the term. */
function assumptionsOf(data: DataCase, term: string): string[] {
  const text = JSON.stringify(twoClusters(specOf(data)));
  const { compiled } = loadScenario("scenario.yaml", { readFile: () => text, list: () => undefined });
  const texts = unconditional(compiled?.assumptions).map(({ text }) => text);
  return texts.filter((text) => text.includes("default/db") && text.includes(term));
}

describe("a standby cluster", () => {
  it("leaves an outage that counts in the RTO if a runbook fences a primary that is only cut off", () => {
    const run = runOf(
      specOf({
        workload: { traffic: [{ service: "web", from: { a: "10/s" } }] },
        failures: [LINK_CUT],
        network: GLOBAL,
        runbooks: {
          "6m": [step("fence", "main"), { ...PROMOTE, duration: "2m" }],
        },
      }),
    );
    const row = run.failures.find(({ workload }) => workload === WEB);
    // The users stay beside the fenced primary, so their outage lasts from 6m to the end of the run.
    expect(row).toMatchObject({ outageAfterUs: 180_000_000, censored: true, rtoAtLeastUs: 360_000_000 });
  });

  it("serves reads, and refuses writes with a cause of its own", () => {
    const traffic = ["web", "reads"].map((service) => ({ service, from: { far: "10/s" } }));
    const { failing } = outcomeOf({ workload: { traffic }, horizon: "3m" });
    expect([failing(), failing("reads")]).toEqual([[["standbyCluster", 60, null]], []]);
  });

  it.each([
    ["Patroni", { rule: PATRONI }],
    [
      "an operator's database",
      { rule: { ...TIMERS, serves: "primary", election: "operator" }, workload: PLAIN },
    ],
    ["a Raft group", { rule: RAFT, workload: PLAIN }],
  ])("of %s takes over only when a runbook promotes it, and loses its lag", (_, kind) => {
    const { failing, metric, ends } = outcomeOf({
      ...kind,
      failures: [MAIN_LOST],
      runbooks: { "8m": [PROMOTE] },
    });
    expect(failing()).toEqual([
      ["standbyCluster", 60, 180],
      ["notPromoted", 180, 480],
      ["manualFailover", 480, 485],
    ]);
    expect([ends, metric("rpo"), metric("writesLost")]).toEqual([[485], 5, 500]);
  });

  it("of an application without a leader serves once it is promoted, and loses its lag", () => {
    const rule = { of: DB, serves: "quorum" };
    const { failing, metric } = outcomeOf({
      rule,
      workload: PLAIN,
      failures: [MAIN_LOST],
      runbooks: { "8m": [PROMOTE] },
    });
    expect(failing()).toEqual([
      ["standbyCluster", 60, 180],
      ["notPromoted", 180, 480],
    ]);
    expect([metric("rpo"), metric("writesLost")]).toEqual([5, 500]);
    const failures = [{ ...LINK_CUT, at: "2m" }, MAIN_LOST];
    expect(outcomeOf({ rule, workload: PLAIN, failures }).metric("rpo")).toBe(65);
    const node = { kind: "power", scope: { nodeOf: DB }, cluster: "main", at: "3m" };
    expect(outcomeOf({ rule, workload: PLAIN, failures: [node], horizon: "4m" }).metric("rpo")).toBe(0);
  });

  it("has two copies while it is promoted", () => {
    expect(outcomeOf({ failures: [MAIN_LOST], runbooks: { "4m": [PROMOTE] } }).metric("singleCopy")).toBe(0);
  });

  it("has no data if its pods first start after the primary is lost", () => {
    const late = { ...MAIN_LOST, name: "late", scope: { cluster: "dr" }, at: "0s", for: "4m" };
    const { ends, run } = outcomeOf({ failures: [late, MAIN_LOST], runbooks: { "10m": [PROMOTE] } });
    expect([ends, run.metrics.find(({ metric }) => metric === "rpo")?.censored]).toEqual([
      ["noReplica"],
      true,
    ]);
  });

  it("with controllers has what its brokers have", () => {
    const { metric } = outcomeOf({
      applications: {
        rules: [{ ...RAFT, of: [DB, BROKER], roles: { [DB]: "controller", [BROKER]: "replica" } }],
      },
      workload: { objects: [...PLAIN.objects, storeOf("broker", 2)] },
      across: { mode: "sync", lag: "5s" },
      failures: [MAIN_LOST],
      runbooks: { "4m": [PROMOTE] },
    });
    expect([metric("rpo"), metric("writesStopped")]).toEqual([0, 65]);
  });

  it("is promoted by promoteAfter, but not during a failover inside the primary cluster that is shorter", () => {
    const across = { lag: "5s", promoteAfter: "30s" };
    const lost = outcomeOf({ across, failures: [MAIN_LOST] });
    expect([lost.failing().at(-1), lost.periods("intervention")]).toEqual([["failover", 180, 215], []]);
    const crash = { kind: "crash", scope: { containersOf: DB }, cluster: "main", at: "3m", for: "10s" };
    expect(
      outcomeOf({ across: { promoteAfter: "2m" }, failures: [crash] })
        .failing()
        .at(-1),
    ).toEqual(["standbyCluster", expect.any(Number), null]);
  });

  it("is promoted by promoteAfter if nearly all packets from the primary are lost", () => {
    const rpo = (loss: string) =>
      outcomeOf({
        across: { promoteAfter: "30s" },
        failures: [
          {
            kind: "slow",
            scope: { between: ["a", "far"] },
            loss,
            at: "3m",
          },
        ],
      }).metric("rpo");
    expect(rpo("10%")).toBe(0);
    expect(rpo("99%")).toBeGreaterThan(30);
  });

  it("has a quorum of its own size, and needs its own API to be promoted", () => {
    const clusters = [MAIN, { ...STANDBY, replicas: { [DB]: 1 } }];
    const small = { clusters, failures: [MAIN_LOST], runbooks: { "5m": [step("forceQuorum", "dr")] } };
    expect(
      outcomeOf({ ...small, rule: RAFT, workload: PLAIN })
        .failing()
        .at(-1),
    ).toEqual(["manualFailover", 300, 305]);
    const failures = [MAIN_LOST, { kind: "crash", scope: { controlPlane: "dr" }, at: "3m" }];
    expect(outcomeOf({ failures, runbooks: { "5m": [PROMOTE] } }).ends).toEqual(["noApiAccess"]);
  });

  it.each([
    ["a rule", {}],
    ["a rule for a Raft group", { rule: RAFT, workload: PLAIN }],
  ])(
    "that is scaled up from 0 under %s copies the store over the link once, and has nothing before that",
    (_, kind) => {
      const small = { ...kind, clusters: [MAIN, { ...STANDBY, replicas: { [DB]: 0 } }], data: SIZED };
      const runbooks = { "2m": [{ scaleUp: "dr" }, step("rebuildReplica", "dr"), step("switchover", "dr")] };
      const { periods, failing, metric } = outcomeOf({ ...small, runbooks });
      const [[from = 0, until = 0] = []] = periods("catchingUp").slice(-1);
      expect(Number(until) - Number(periods("catchingUp")[0]?.[0] ?? from)).toBeCloseTo(60, -0.5);
      expect([failing().at(-1)?.[0], metric("rpo")]).toEqual(["manualFailover", 0]);
      const late = outcomeOf({
        ...small,
        failures: [MAIN_LOST],
        runbooks: { "4m": [{ scaleUp: "dr" }, PROMOTE] },
      });
      expect([late.ends.at(-1), late.failing().at(-1)?.[0]]).toEqual(["noReplica", "standbyEmpty"]);
    },
  );
});

describe("a former primary cluster", () => {
  const failures = [{ ...MAIN_LOST, for: "4m" }];

  it.each([
    ["Patroni", {}],
    ["a Raft group", { rule: RAFT, workload: PLAIN }],
  ])("of %s has a primary again when its power returns, unless it was fenced", (_, kind) => {
    const [[from, until] = []] = outcomeOf({ ...kind, failures, runbooks: { "4m": [PROMOTE] } }).periods(
      "twoWriters",
    );
    expect([Number(from) > 420, until]).toEqual([true, null]);
    const fenced = outcomeOf({ ...kind, failures, runbooks: { "4m": [step("fence", "main"), PROMOTE] } });
    expect([fenced.periods("twoWriters"), fenced.metric("writesStranded")]).toEqual([[], 0]);
  });

  it("without a leader or a quorum cannot be promoted", () => {
    const { ends } = outcomeOf({
      rule: { of: DB, serves: "quorum" },
      workload: PLAIN,
      runbooks: {
        "2m": [{ scale: { of: DB, replicas: 1 }, cluster: "main" }],
        "5m": [step("promoteReplica", "main")],
      },
    });
    expect(ends.at(-1)).toBe("tooFewMembers");
  });

  it("without a leader copies the store before it takes over again", () => {
    const { ends, metric } = outcomeOf({
      rule: { of: DB, serves: "quorum" },
      workload: PLAIN,
      data: SIZED,
      runbooks: {
        "2m": [step("fence", "main"), PROMOTE],
        "6m": [step("rebuildReplica", "main"), step("fence", "dr"), step("promoteReplica", "main")],
      },
    });
    expect([ends, metric("writesLost")]).toEqual([[120, 120, 420, 420, 420], 2 * 500]);
  });

  it("strands writes until the centre of its primary is rebuilt", () => {
    const { periods } = outcomeOf({
      topology: { sites: [CITY, REMOTE] },
      rule: { ...TIMERS, serves: "primary", election: "none", primaryIn: ["a"] },
      workload: PLAIN,
      data: { ...SIZED, copyRate: "1MB/s" },
      failures: [{ name: "cut", kind: "isolate", scope: { site: "remote" }, at: "3m", for: "2m" }],
      runbooks: { "4m": [PROMOTE], "6m": [step("rebuildReplica", "b")], "9m": [step("rebuildReplica", "a")] },
    });
    expect(periods("twoWriters")).toEqual([[240, 540]]);
  });

  it("is not demoted by the promotion of a standby that it reaches, and can be promoted again", () => {
    const runbooks = { "4m": [PROMOTE], "6m": [step("fence", "dr"), step("promoteReplica", "main")] };
    const { periods, ends } = outcomeOf({ runbooks });
    expect([periods("twoWriters"), ends]).toEqual([[[245, 360]], [245, 360, 365]]);
  });

  it("strands writes until it is rebuilt, and can then take over again without a loss", () => {
    const back = [step("rebuildReplica", "main"), step("switchover", "main")];
    const { periods, ends, metric } = outcomeOf({
      data: { ...SIZED, rewind: false },
      failures: [{ ...LINK_CUT, for: "2m" }],
      runbooks: { "4m": [PROMOTE], "6m": back },
    });
    // The copy takes 60 s, and the switchover 5 s for the lag and 5 s for the promotion.
    expect([periods("twoWriters"), ends]).toEqual([[[245, 360]], [245, 420, 430]]);
    // The standby lacks its lag and the 65 s since the cut.
    expect([metric("writesStranded"), metric("writesLost")]).toEqual([11_500, 11_500 + 7000]);
  });
});

describe("the modes of acrossClusters", () => {
  it("sync loses nothing, costs a round trip, and leaves the old cluster unable to write", () => {
    const { metric } = outcomeOf({
      across: { mode: "sync" },
      failures: [LINK_CUT],
      runbooks: { "4m": [PROMOTE] },
    });
    expect(
      ["rpo", "writesStranded", "writesStopped", "writeLatency"].map((one) => Math.round(metric(one))),
    ).toEqual([0, 0, 65, 20]);
  });

  it.each([
    ["fenced", step("fence", "dr")],
    ["relaxed", { relaxReplication: { of: DB } }],
  ])("sync stops writes over a cut link until the standby is %s", (_, remedy) => {
    const { metric } = outcomeOf({
      across: { mode: "sync" },
      failures: [LINK_CUT],
      runbooks: { "5m": [remedy] },
    });
    expect(metric("writesStopped")).toBeCloseTo(120, 0);
  });

  it.each([
    [{ cluster: "a" }, "b", 0],
    [{ site: "city" }, "far", 5],
  ])("sync with a cluster in each centre answers the loss of %j by promoting %s", (scope, promoted, rpo) => {
    const { metric, run } = outcomeOf({
      topology: { sites: [CITY, REMOTE] },
      clusters: ["a", "b", "far"].map((name) => ({ name, centres: [name] })),
      across: { mode: "sync", lag: "5s", promoteAfter: "30s" },
      network: GLOBAL,
      failures: [{ ...MAIN_LOST, scope }],
    });
    const primary = run.events.findLast(({ kind }) => kind === "Primary");
    expect([primary?.cluster, metric("rpo"), metric("writesStopped")]).toEqual([promoted, rpo, 35]);
  });

  it.each([
    ["async", "main", 305, 60],
    ["async", "dr", 305, 60],
    ["none", "dr", "primaryServes", 0],
  ])("%s with a restore in %s while the primary serves ends with %s", (mode, location, end, rpo) => {
    const { ends, metric } = outcomeOf({
      across: { mode },
      data: { backup: { every: "1m", in: "far", restore: "1m" } },
      runbooks: { "4m": [step("restoreData", location)] },
      horizon: "7m",
    });
    expect([ends, metric("rpo"), metric("writesStranded")]).toEqual([[end], rpo, 0]);
  });

  it("none serves nothing until a restore, which loses the writes since the backup", () => {
    const traffic = ["web", "reads"].map((service) => ({ service, from: { far: "10/s" } }));
    const { failing, ends, metric } = outcomeOf({
      across: { mode: "none" },
      data: { backup: { every: "1m", in: "far", restore: "2m" } },
      workload: { traffic },
      failures: [MAIN_LOST],
      runbooks: { "4m": [PROMOTE], "6m": [step("restoreData", "dr")] },
    });
    expect([ends, metric("rpo")]).toEqual([["noReplica", 485], 60]);
    expect(failing()).toEqual([
      ["notRestored", 60, 480],
      ["manualFailover", 480, 485],
    ]);
    expect(failing("reads")[0]).toEqual(failing()[0]);
  });

  it("independent keeps serving, and reports that the lost cluster's data has no copy", () => {
    const { failing, run } = outcomeOf({ across: { mode: "independent" }, failures: [MAIN_LOST] });
    const lost = run.conditions?.filter(({ condition }) => condition === "dataLost");
    expect([failing(), lost]).toMatchObject([[], [{ cause: "noCopy", cluster: "main" }]]);
    expect(run.metrics.filter(({ metric }) => metric === "rpo")).toMatchObject([{ of: DB, censored: true }]);
  });

  it("states the default, which for a cache is independent", () => {
    const store = assumptionsOf({ across: null }, "data[].acrossClusters");
    const cache = assumptionsOf({ across: null, data: { cache: true } }, "data[].acrossClusters");
    expect(store).toContainEqual(expect.stringContaining("cluster main"));
    expect(cache).toEqual([expect.not.stringContaining("cluster main")]);
    expect({ store, cache }).toMatchSnapshot();
    expect(assumptionsOf({}, "cluster main")).toEqual([]);
  });

  it.each<[string, DataCase]>([
    ["data[0].acrossClusters.primary", { across: { primary: "mian" } }],
    ["data[0].acrossClusters.promoteAfter", { across: { mode: "independent", promoteAfter: "1m" } }],
    ["data[0].acrossClusters", { data: { of: WEB } }],
    ["data[0].acrossClusters", { clusters: undefined }],
    ["network.globalServices[0]", { network: { globalServices: ["bd"] } }],
  ])("reports that %s cannot work or has no effect in %j", (path, data) => {
    const problems = problemsOf(specOf(data)).problems.filter((text) => text.includes(`spec.${path}: `));
    expect(problems).toHaveLength(1);
    expect(problems).toMatchSnapshot();
  });
});

describe("a global Service", () => {
  const onlyInMain = [MAIN, { ...STANDBY, workload: { objects: OBJECTS.slice(0, 2) } }];
  const single = { clusters: onlyInMain, across: null };

  it.each([
    ["a label", {}],
    [
      "clients that ask the application",
      { rule: { ...TIMERS, serves: "primary", election: "lease" }, workload: PLAIN },
    ],
    ["a quorum", { rule: RAFT, workload: PLAIN }],
  ])("with %s follows the primary to another cluster", (_, kind) => {
    const { failing } = outcomeOf({
      ...kind,
      network: GLOBAL,
      failures: [MAIN_LOST],
      runbooks: { "5m": [PROMOTE] },
    });
    // A label reaches the proxies up to a second later.
    expect(failing()).toEqual([
      ["notPromoted", 180, 300],
      ["manualFailover", 300, expect.toBeOneOf([305, 306])],
    ]);
  });

  it("reaches a store that only another cluster has, while the link works", () => {
    const { failing } = outcomeOf({ ...single, network: GLOBAL, failures: [{ ...LINK_CUT, for: "1m" }] });
    expect(failing()).toEqual([["partition", 180, 240]]);
  });

  it("is suggested for a call that its cluster cannot answer", () => {
    expect(problemsOf(specOf(single)).problems).toEqual([
      expect.stringMatching(/calls\[0\].to: .*fail in cluster dr.*network.globalServices/),
    ]);
    expect(outcomeOf({ ...single, horizon: "2m" }).metric("availability", "service/default/web")).toBe(0);
  });

  it("takes users to another cluster only while their own has no ready pod", () => {
    const { failing, run } = outcomeOf({
      clusters: [MAIN, { ...STANDBY, replicas: 0 }],
      network: { healRetransmission: false, globalServices: ["web"] },
      workload: { calls: [] },
      failures: [LINK_CUT],
      runbooks: { "5m": [{ scaleUp: "dr" }] },
    });
    expect([failing(), run.warnings]).toEqual([
      [
        ["partition", 180, 302],
        ["noReadinessProbe", 302, 304],
      ],
      [],
    ]);
  });
});

describe("a store that is no application", () => {
  const plain = { applications: undefined, across: null, workload: PLAIN };

  it("serves in a cluster that has one of its copies, and loses their lag with its own cluster", () => {
    const copies = { from: "a", to: "far", mode: "async", lag: "2s" };
    const { failing, metric } = outcomeOf({ ...plain, data: { copies }, failures: [MAIN_LOST] });
    expect([failing(), metric("rpo")]).toEqual([[], 2]);
  });

  it("is assumed to take over at once in a cluster that has a copy", () => {
    const data = { copies: { from: "a", to: "far", mode: "async" } };
    const assumptions = assumptionsOf({ ...plain, data }, "promotion");
    expect(assumptions).toEqual([expect.stringContaining("data[].copies")]);
    expect(assumptions).toMatchSnapshot();
    expect(assumptionsOf({ ...plain, data, clusters: undefined }, "promotion")).toEqual([]);
    expect(assumptionsOf({}, "data[].copies")).toEqual([]);
  });

  it("does not serve in a cluster that has none", () => {
    const topology = { sites: [CITY, REMOTE] };
    const data = { copies: { from: "a", to: "b", mode: "sync" } };
    expect(outcomeOf({ ...plain, topology, data }).failing()).toEqual([["noCopyThere", 60, null]]);
  });

  it("serves only in the first cluster if nothing describes its data", () => {
    const { failing } = outcomeOf({ ...plain, data: null, failures: [MAIN_LOST] });
    expect(
      failing()
        .map(([cause, , until]) => [cause, until])
        .at(-1),
    ).toEqual(["noCopyThere", null]);
    const assumptions = assumptionsOf({ ...plain, data: null }, "main");
    expect(assumptions).toHaveLength(1);
    expect(assumptions).toMatchSnapshot();
    expect(assumptionsOf({}, "main")).toEqual([]);
  });

  it("may be a Deployment with a claim", () => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const spec = {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "disk",
      resources: { requests: { storage: "1Gi" } },
    };
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec };
    const objects = [workloadOf("web", 1, { volumes }), serviceOf("web"), claim, DISK];
    const { failing } = outcomeOf({ ...plain, data: null, workload: { objects, calls: [] }, horizon: "2m" });
    expect(failing()).toEqual([["noCopyThere", 60, null]]);
  });

  it("serves in every cluster if it is declared independent", () => {
    const data = { writes: undefined, acrossClusters: { mode: "independent" } };
    expect(outcomeOf({ ...plain, data, failures: [MAIN_LOST] }).failing()).toEqual([]);
  });
});

describe("a centre of network.standby", () => {
  const standby = (data: object | undefined) =>
    outcomeOf({
      clusters: undefined,
      across: null,
      topology: { sites: [CITY, { name: "remote", centres: [{ name: "far" }] }] },
      network: { standby: ["far"] },
      workload: { calls: [{ from: WEB, to: "db", fraction: 0.25 }] },
      horizon: "3m",
      ...(data && { data }),
    });

  it("fails the requests that need a store without a copy there", () => {
    const { metric, failing } = standby(undefined);
    expect([metric("availability", "service/default/web"), failing()]).toEqual([
      0.75,
      [["noCopyThere", 60, null]],
    ]);
  });

  it.each([{ copies: { from: "a", to: "far", mode: "async" } }, { cache: true }])(
    "serves with %j",
    (data) => {
      expect(standby(data).failing()).toEqual([]);
    },
  );
});

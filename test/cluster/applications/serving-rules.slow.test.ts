/** Tests the serving rules in whole runs. Failures begin at 5m. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { DB, run, runUnpaired, service, workload } from "./harness.ts";

const PLAIN = [workload("db", ["a", "b", "c"]), service("db", { app: "db" })];
const LABELLED = [
  workload("db", ["a", "b", "c"]),
  service("db", { app: "db", role: "primary" }),
  service("reads", { app: "db", role: "replica" }),
];
const LABELS = { primaryLabel: ["role=primary"], replicaLabel: ["role=replica"] };

const lost = (centre: string, more: object = {}) => ({ kind: "power", scope: { centre }, at: "5m", ...more });
const cut = (a: string, b: string, more: object = {}) => ({
  kind: "linkDown",
  scope: { between: [a, b] },
  at: "5m",
  ...more,
});

function spec(rule: object, failures: readonly object[], more: object = {}) {
  const rules = [{ of: DB, detection: "20s", promotion: "5s", primaryIn: ["a", "b"], ...rule }];
  return { applications: { rules }, failures, ...more };
}

describe("the rule majority", () => {
  const majority = { serves: "majority", clients: "direct" };

  it("stops for the detection and promotion times when the leader is lost", () => {
    const { outageSeconds, primaries } = runUnpaired(PLAIN, spec(majority, [lost("a")]));
    expect(outageSeconds()).toBeCloseTo(25, 3);
    expect(primaries.map(({ atUs }) => atUs / SECOND)).toEqual([300, 325]);
  });

  it("loses only a follower's requests, until its loss is detected", () => {
    expect(runUnpaired(PLAIN, spec(majority, [lost("b")])).outageSeconds()).toBeCloseTo(20 / 3, 3);
  });

  it("detects the loss of each follower separately", () => {
    const rule = { ...majority, quorum: 1, primaryIn: ["c"] };
    const { outageSeconds } = runUnpaired(PLAIN, spec(rule, [lost("a"), lost("b", { at: "5m15s" })]));
    expect(outageSeconds()).toBeCloseTo(15 / 3 + (5 * 2) / 3 + 15 / 2, 3);
  });

  it("does not count the added members that have not started", () => {
    const actors = [{ name: "grow", at: "5m", do: [{ scale: { of: DB, replicas: 7 } }] }];
    expect(runUnpaired(PLAIN, spec(majority, [], { actors })).outageSeconds()).toBeCloseTo(0, 6);
  });

  it("does not blame a failure elsewhere for a quorum that a scale-down ended", () => {
    const actors = [{ name: "shrink", at: "8m", do: [{ scale: { of: DB, replicas: 1 } }] }];
    const slowLink = { kind: "slow", scope: { between: ["a", "b"] }, latency: 5, at: "5m" };
    const { causes = [] } = run(PLAIN, spec(majority, [slowLink], { actors })).result;
    const lasting = causes.filter(({ ongoing }) => ongoing);
    expect(lasting.map(({ kind, failure }) => [kind, failure])).toEqual([["noQuorum", "shrink/scale"]]);
  });

  it("blames the partition for members that are cut off, and not a later failure", () => {
    const cuts = [
      ["a", "b"],
      ["a", "c"],
      ["b", "c"],
    ].map((between) => ({ name: `cut-${between.join("")}`, kind: "linkDown", scope: { between }, at: "5m" }));
    const later = { name: "later", kind: "slow", scope: { centre: "a" }, latency: 5, at: "8m" };
    const { causes = [] } = run(PLAIN, spec(majority, [...cuts, later])).result;
    const lasting = causes.filter(({ ongoing, kind }) => ongoing && kind === "noQuorum");
    expect(lasting.map(({ failure }) => failure)).toEqual(["cut-bc"]);
  });

  it("serves nothing without a majority, although a pod runs", () => {
    const { outageSeconds, causes } = runUnpaired(PLAIN, spec(majority, [lost("a"), lost("b")]));
    expect(outageSeconds()).toBeCloseTo(900, 3);
    expect(causes).toContain("noQuorum/tooFewMembers");
  });

  it("blames the voting members for a lost quorum, and not the proxy that refuses the requests", () => {
    const proxy = [workload("proxy", ["c"], { kind: "Deployment" }), service("proxy", { app: "proxy" })];
    const rule = { serves: "majority", roles: { "deployment/default/proxy": "proxy" } };
    const { result } = runUnpaired([...PLAIN, ...proxy], spec(rule, [lost("a"), lost("b")]), ["proxy"]);
    const blamed = (result.causes ?? [])
      .filter(({ kind }) => kind === "noQuorum")
      .map(({ object }) => object);
    expect(new Set(blamed)).toEqual(new Set([DB]));
  });

  it("does not serve on the minority side of a partition", () => {
    const { outageSeconds } = runUnpaired(
      PLAIN,
      spec({ serves: "majority" }, [cut("a", "c"), cut("b", "c")]),
    );
    expect(outageSeconds()).toBeCloseTo(900, 3);
  });

  it("counts the vote of an arbiter, which never leads", () => {
    const objects = [workload("db", ["a", "b"]), workload("vote", ["c"]), service("db", { app: "db" })];
    const roles = { "statefulset/default/vote": "arbiter" };
    expect(runUnpaired(objects, spec({ ...majority, roles }, [lost("a")])).outageSeconds()).toBeCloseTo(
      25,
      3,
    );
    expect(runUnpaired(objects, spec(majority, [lost("a")])).outageSeconds()).toBeCloseTo(900, 3);
  });
});

describe("the rule quorum", () => {
  it("needs the given number of members", () => {
    const outage = (quorum: number) =>
      runUnpaired(PLAIN, {
        applications: { rules: [{ of: DB, serves: "quorum", quorum }] },
        failures: [lost("a")],
      }).outageSeconds();
    expect(outage(3)).toBeCloseTo(900, 3);
    expect(outage(2)).toBeLessThan(25);
  });
});

describe("the rule primary", () => {
  const primary = { serves: "primary" };

  it("moves a Service that selects the primary's label, and keeps serving reads", () => {
    const { outageSeconds, result } = run(LABELLED, spec({ ...primary, ...LABELS }, [lost("a")]), [
      "db",
      "reads",
    ]);
    expect(outageSeconds()).toBeGreaterThan(25);
    expect(outageSeconds()).toBeLessThan(28);
    // The lost primary is among the replicas' endpoints from the promotion until its pod is not Ready.
    expect(outageSeconds("reads")).toBeLessThan(20);
    expect(result.failures[0]?.users?.map(({ stage }) => stage)).toContain("failover");
  });

  it("keeps serving reads without a primary under a load model", () => {
    const traffic = [{ service: "reads", from: { c: "10/s" }, timeout: "1s" }];
    const workload = { objects: LABELLED, traffic };
    const rule = { ...primary, ...LABELS, election: "none" };
    expect(runUnpaired(LABELLED, spec(rule, [lost("a")], { workload })).outageSeconds("reads")).toBeLessThan(
      1,
    );
  });

  it("cannot move the label while the API is down", () => {
    const failures = [lost("a"), lost("control", { for: "5m" })];
    expect(runUnpaired(LABELLED, spec({ ...primary, ...LABELS }, failures)).outageSeconds()).toBeGreaterThan(
      300,
    );
    expect(runUnpaired(PLAIN, spec(primary, failures)).outageSeconds()).toBeCloseTo(25, 3);
  });

  it("skips the detection when the primary's pod is deleted, and loses no data", () => {
    const actors = [{ name: "restart", at: "5m", do: [{ deletePods: { of: "pod/default/db-0" } }] }];
    const objects = [workload("db", ["a"]), workload("spare", ["b", "c"])];
    const rule = { ...primary, of: [DB, "statefulset/default/spare"] };
    const { metric } = runUnpaired(objects, spec(rule, [], { actors }), []);
    expect(metric("writesStopped").value).toBeCloseTo(5, 3);
    expect(metric("rpo").value).toBe(0);
  });

  it("waits for the primary itself if nothing promotes a replica", () => {
    const { outageSeconds, causes } = runUnpaired(PLAIN, spec({ ...primary, election: "none" }, [lost("a")]));
    expect(outageSeconds()).toBeCloseTo(900, 3);
    expect(causes).toEqual(["noPrimary/noFailover"]);
  });

  it("resumes with the pod that replaces a Deployment's primary, although nothing promotes a replica", () => {
    const objects = [workload("db", ["a"], { kind: "Deployment" }), service("db", { app: "db" })];
    const of = "deployment/default/db";
    const actors = [{ name: "restart", at: "5m", do: [{ deletePods: { of } }] }];
    const { outageSeconds, metric } = runUnpaired(
      objects,
      spec({ ...primary, of, election: "none" }, [], { actors }),
    );
    expect(outageSeconds()).toBeLessThan(90);
    expect(metric("rpo", of).value).toBe(0);
  });

  it.each([
    ["alone", [workload("db", ["a", "b"])]],
    ["with the most up-to-date replica", [workload("db", ["a", "b", "c"]), workload("db2", ["a"])]],
  ])("replaces a primary that needs no majority and is cut off %s", (_, sets) => {
    const members = sets.map(({ metadata }) => `statefulset/default/${metadata.name}`);
    const isolated = ["b", "c", "control"].map((other) => cut("a", other));
    const { primaries } = runUnpaired(sets, spec({ ...primary, of: members, quorum: 1 }, isolated), []);
    expect(primaries.map(({ atUs }) => atUs / SECOND)).toEqual([325]);
  });

  describe("with an operator", () => {
    const rule = { ...primary, ...LABELS, election: "operator", operator: ["deployment/default/operator"] };
    const withOperatorIn = (zone: string) => [
      ...LABELLED,
      workload("operator", [zone], { kind: "Deployment" }),
    ];

    it("starts the failover when the pod is not Ready", () => {
      const seconds = runUnpaired(withOperatorIn("b"), spec(rule, [lost("a")])).outageSeconds();
      expect(seconds).toBeGreaterThan(40 + 25);
      expect(seconds).toBeLessThan(58 + 25);
    });

    it("waits for an operator that was lost too", () => {
      const { outageSeconds, causes } = runUnpaired(withOperatorIn("a"), spec(rule, [lost("a")]));
      expect(outageSeconds()).toBeCloseTo(900, 3);
      expect(causes).toEqual(["noPrimary/noOperator"]);
    });

    it("keeps its primary while the API is down", () => {
      expect(runUnpaired(withOperatorIn("b"), spec(rule, [lost("control")])).outageSeconds()).toBeCloseTo(
        0,
        6,
      );
    });
  });

  describe("with a lease", () => {
    const rule = { ...primary, ...LABELS, election: "lease", stepDown: "10s" };

    it("steps down while the API is down, unless it is in failsafe mode", () => {
      const { outageSeconds, causes } = runUnpaired(LABELLED, spec(rule, [lost("control")]));
      expect(outageSeconds()).toBeCloseTo(890, 3);
      expect(causes).toEqual(["noPrimary/noApiAccess"]);
      expect(
        runUnpaired(LABELLED, spec({ ...rule, failsafe: true }, [lost("control")])).outageSeconds(),
      ).toBeCloseTo(0, 6);
    });
  });
});

describe("replication", () => {
  const data = [{ of: DB, writes: "100/s" }];
  const replicated = (replication: object, failures: readonly object[], more: object = {}) =>
    runUnpaired(
      LABELLED,
      spec({ serves: "primary", ...LABELS, election: "lease", replication, ...more }, failures, { data }),
    );

  it("loses the lag of an asynchronous replica", () => {
    const { metric } = replicated({ mode: "async", lag: "2s" }, [lost("a")]);
    expect(["rpo", "writesLost", "writeLatency"].map((name) => metric(name).value)).toEqual([2, 200, 0]);
  });

  it("also loses what a primary accepts while it is cut off", () => {
    const isolated = ["b", "c", "control"].map((other) => cut("a", other));
    expect(
      replicated({ mode: "async", lag: "2s" }, isolated, { stepDown: "10s" }).metric("rpo").value,
    ).toBeGreaterThanOrEqual(12);
  });

  it("loses nothing with a synchronous replica, and waits one round trip for it", () => {
    const { metric } = replicated({ mode: "sync" }, [lost("a")]);
    expect(metric("rpo").value).toBe(0);
    expect(metric("writeLatency").value).toBe(2);
  });

  it("loses data, or does not fail over, when the synchronous replica is lost with the primary", () => {
    const both = [lost("a"), lost("b")];
    const promoted = replicated({ mode: "semiSync" }, both);
    expect(promoted.metric("rpo").value).toBe(1);
    expect(promoted.outageSeconds()).toBeCloseTo(25, 0);
    const refused = replicated({ mode: "semiSync", promoteAsync: false }, both);
    expect(refused.causes).toContain("noPrimary/noCandidate");
    expect(refused.outageSeconds()).toBeCloseTo(900, 3);
  });

  it("waits for each semi-synchronous replica that it loses", () => {
    const { metric } = replicated({ mode: "semiSync", replicas: 2 }, [lost("b"), lost("c", { at: "10m" })]);
    expect(metric("writesStopped").value).toBe(2 * 10);
  });

  it("blocks writes while too few synchronous replicas are left", () => {
    const { metric, causes } = replicated({ mode: "sync", replicas: 2 }, [lost("b")]);
    expect(metric("writesStopped").value).toBe(900);
    expect(causes).toEqual(["noPrimary/noSyncReplica"]);
  });

  it("reports a lower bound if no copy survives", () => {
    const { metric } = replicated(
      { mode: "sync" },
      ["a", "b", "c"].map((zone) => lost(zone)),
    );
    expect(metric("rpo")).toMatchObject({ value: 300, censored: true });
  });
});

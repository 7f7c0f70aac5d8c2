/** Each value of a table of procedures, through a built-in profile that has it. */
import { describe, expect, it } from "vitest";
import {
  cityCutOff,
  cityLost,
  cut,
  type Disaster,
  disaster,
  inZone,
  lost,
  RELAX,
  UNRELAX,
} from "./disasters.ts";
import { DB } from "./harness.ts";

const FORCE = inZone("forceQuorum", "c");
const PROMOTE = inZone("promoteReplica", "c");
const REBUILD = inZone("rebuildReplica", "city");
const SYNC = { profile: "patroni", replication: { mode: "sync" } };
const SIZED = { size: "60MB" };

function drill({ more, ...input }: Disaster) {
  const outcome = disaster({ ...input, more: { horizon: "12m", ...more } });
  const stranded = (outcome.result.conditions ?? [])
    .filter(({ of, condition }) => of === DB && condition === "twoWriters")
    .map(({ fromUs, untilUs }) => [fromUs, untilUs].map((us) => us && Math.round(us / 1e6)));
  return { ...outcome, stranded };
}

describe("what a step requires", () => {
  it("refuses at once what the product cannot do, with the reason and the alternative", () => {
    const rule = { profile: "minio", serves: "quorum" };
    const { result } = drill({ rule, data: null, failures: [cityLost()], runbooks: { "6m": [FORCE] } });
    const reason = expect.stringMatching(/half of its shards; instead, /);
    expect(result.runbooks?.[0]?.steps).toMatchObject([{ refusal: "unsupported", endUs: 360e6, reason }]);
    expect(result.conditions?.find(({ condition }) => condition === "stepRefused")?.facts).toEqual({
      reason,
    });
  });

  it("switches Patroni over only to its synchronous standby, unless that mode is off", () => {
    const zonesAfter = (...steps: object[]) => drill({ rule: SYNC, runbooks: { "6m": steps } });
    expect(zonesAfter(inZone("switchover", "c")).ends).toEqual(["notSynchronous"]);
    expect(zonesAfter(inZone("switchover", "b")).zones).toBe("b");
    expect(zonesAfter(RELAX, inZone("switchover", "c")).zones).toBe("c");
  });

  it("never vouches for a switchover to a standby that was chosen by chance", () => {
    const outcomes = ["b", "c"].map((to) => {
      const { ends, result } = drill({
        rule: SYNC,
        runbooks: { "5m": [RELAX], "6m": [UNRELAX, inZone("switchover", to)] },
      });
      return result.conditions?.some(({ facts }) => facts?.risk) ? "risk" : ends.at(-1);
    });
    expect(outcomes.sort()).toEqual(["notSynchronous", "risk"]);
  });

  it("takes no lock from a primary that renews it and does not reach its successor", () => {
    const { ends } = drill({
      rule: { profile: "patroni" },
      failures: [cut("a", "c")],
      runbooks: { "6m": [PROMOTE] },
    });
    expect(ends).toEqual(["membersCutOff"]);
  });
});

describe("the membership of a restored member", () => {
  const data = { backup: { every: "1m", in: "control", restore: "30s" } };
  const restore = (profile: string, location: string, input: Partial<Disaster>) =>
    drill({ rule: { profile }, data, runbooks: { "6m": [inZone("restoreData", location)] }, ...input });

  it("lets one of three serve alone only if the procedure resets it", () => {
    const [etcd, rabbitmq] = ["etcd", "rabbitmq"].map((one) => restore(one, "c", { failures: [cityLost()] }));
    expect([etcd?.ends, etcd?.zones]).toEqual([[395], "c"]);
    expect([rabbitmq?.ends, rabbitmq?.zones]).toEqual([["tooFewRestored"], ""]);
  });

  it("lets a restored majority serve", () => {
    const steps = [inZone("fence", "city"), inZone("restoreData", "city")];
    const outcome = restore("rabbitmq", "city", { failures: [lost("c")], runbooks: { "6m": steps } });
    expect(outcome.ends).toEqual([360, 395]);
    expect(outcome.outageSeconds()).toBeLessThan(100);
  });
});

describe("a primary that its successor reaches", () => {
  it.each([
    ["patroni", 367, 0],
    // It accepts writes for the 5 s of the promotion, and the replica lacks 2 s.
    ["redis-sentinel", 365, 7],
    ["postgresql-replication", 365, 357],
    ["repmgr", "primaryRuns", 0],
  ])("in %s ends the promotion with %s, and loses %i s", (profile, end, rpo) => {
    const rule = { profile, replication: { mode: "async", lag: "2s" } };
    const { ends, values } = drill({ rule, runbooks: { "6m": [PROMOTE] } });
    expect([...ends, ...values("rpo")]).toEqual([end, rpo]);
  });
});

describe("the members that a forced quorum has left out", () => {
  const forced = (profile: string, failures: object[], more: object = {}) =>
    drill({ rule: { profile }, data: SIZED, failures, runbooks: { "6m": [FORCE], ...more } });

  it("stop in MongoDB when they learn of it, and do not take over later", () => {
    const { stranded, zones } = forced("mongodb", [...cityCutOff({ for: "2m" }), lost("c", { at: "10m" })]);
    expect([stranded, zones]).toEqual([[[360, 420]], "c"]);
  });

  it("rejoin Galera after a power loss, and form no component while they are cut off", () => {
    const { stranded, metric } = forced("galera", [
      cityLost({ for: "90s" }),
      cut("a", "c", { for: "5m" }),
      cut("b", "c", { for: "5m" }),
    ]);
    expect([stranded, metric("singleCopy").censored]).toEqual([[], undefined]);
  });

  it("keep a component of Galera that they have formed, until they restart", () => {
    const { stranded } = forced("galera", [...cityCutOff({ for: "2m" }), cityLost({ at: "8m", for: "10s" })]);
    expect(stranded).toEqual([[360, 480]]);
  });

  it("regain their quorum in etcd when they are cut off again, but not in MongoDB", () => {
    const failures = [cityLost({ for: "90s" }), ...cityCutOff({ at: "10m", for: "1m" })];
    expect(["etcd", "mongodb"].map((one) => forced(one, failures).stranded)).toEqual([[[600, 660]], []]);
  });

  it("are not rebuilt across a cut", () => {
    expect(forced("consul", cityCutOff({ for: "4m" }), { "7m": [REBUILD] }).stranded).toEqual([[360, 540]]);
  });
});

describe("the data of a returning member", () => {
  const endOfRebuild = (rule: object, ...steps: object[]) =>
    drill({
      rule,
      data: SIZED,
      failures: cityCutOff({ for: "2m" }),
      runbooks: { "6m": steps, "8m": [REBUILD] },
    }).ends.at(-1);

  it("is rewound by Patroni, and copied without a table", () => {
    const steps = [inZone("fence", "city"), PROMOTE];
    expect(endOfRebuild({ profile: "patroni" }, ...steps)).toBe(480);
    expect(endOfRebuild({ serves: "primary", election: "lease" }, ...steps)).toBe(540);
  });

  it("is copied by MongoDB only if it has diverged", () => {
    expect(endOfRebuild({ profile: "mongodb" }, FORCE)).toBe(540);
    const runbooks = { "6m": [inZone("fence", "b")], "8m": [REBUILD] };
    expect(drill({ rule: { profile: "mongodb" }, data: SIZED, runbooks }).ends).toEqual([360, 480]);
  });
});

describe("an old site", () => {
  it("has its own primary for as long as it has its own etcd, unless it is fenced", () => {
    const more = { controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } } };
    const failures = [cityLost({ for: "3m" }), ...cityCutOff({ at: "7m", for: "4m" })];
    const strandedAfter = (...first: object[]) =>
      drill({
        rule: SYNC,
        failures,
        more,
        runbooks: { "6m": [...first, { forceNewCluster: "etcd-c-0" }, PROMOTE, RELAX] },
      }).values("writesStranded")[0];
    expect(strandedAfter()).toBeGreaterThan(10_000);
    expect(strandedAfter(inZone("fence", "city"))).toBe(0);
  });

  it("keeps its own primary after a restore of etcd, although its links are up", () => {
    const more = { controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } } };
    const runbooks = { "4m": [{ backup: "etcd-c-0" }], "6m": [{ restore: ["etcd-c-0"] }, PROMOTE, RELAX] };
    expect(drill({ rule: SYNC, failures: [cityLost({ for: "4m" })], more, runbooks }).stranded).toEqual([
      [540, null],
    ]);
  });

  it("keeps its synchronous replica if only the successor is told of the promotion", () => {
    const rule = { profile: "postgresql-replication", replication: { mode: "sync" } };
    expect(drill({ rule, runbooks: { "6m": [PROMOTE] } }).stranded).toEqual([[365, null]]);
  });

  it("keeps a primary whose pod is deleted by force, until a fence", () => {
    const runbooks = {
      "6m": [PROMOTE],
      "7m": [{ deletePods: { of: DB, force: true } }],
      "10m": [inZone("fence", "city")],
    };
    const { stranded } = drill({
      rule: { profile: "postgresql-replication" },
      failures: cityCutOff(),
      runbooks,
    });
    expect(stranded).toEqual([[365, 600]]);
  });

  it("keeps the replication mode that it last learned", () => {
    const rule = { profile: "postgresql-replication", replication: { mode: "sync" } };
    const strandedWith = (at: string) =>
      drill({ rule, failures: [...cityCutOff(), lost("b")], runbooks: { [at]: [RELAX], "6m": [PROMOTE] } })
        .stranded;
    expect([strandedWith("4m"), strandedWith("7m")]).toEqual([[[365, null]], []]);
  });

  it("strands writes after an automatic failover too, without a size or a step", () => {
    const failures = ["b", "c"].map((other) => cut("a", other, { for: "3m" }));
    expect(drill({ rule: { profile: "redis-sentinel" }, failures }).stranded).toEqual([[325, 480]]);
  });
});

it.each([
  ["elasticsearch", [cityLost()], FORCE, true],
  ["consul", [cityLost()], FORCE, false],
  ["redis-sentinel", [], PROMOTE, true],
  ["redis-sentinel", [cityLost()], PROMOTE, false],
])("records the risk of a procedure of %s after %j", (profile, failures, step, isRisky) => {
  const { conditions = [] } = drill({ rule: { profile }, failures, runbooks: { "6m": [step] } }).result;
  expect(conditions.some(({ facts }) => facts?.risk !== undefined)).toBe(isRisky);
});

it("loses the whole lag in a promotion, although the run is younger than that", () => {
  const rule = { profile: "postgresql-replication", replication: { mode: "async", lag: "15m" } };
  expect(drill({ rule, failures: [cityLost()], runbooks: { "6m": [PROMOTE] } }).values("rpo")).toEqual([900]);
});

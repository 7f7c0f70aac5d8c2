/** Tests the steps on data, and the copying of data, in whole runs. Failures begin at 300s, and runs end at 1200s. */

import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import { Backups } from "../../../src/cluster/applications/backups.ts";
import { Replication } from "../../../src/cluster/applications/replication.ts";
import { type Copy, WriteLog } from "../../../src/cluster/applications/write-log.ts";
import { recoveryTimeOf } from "../../../src/outages/recovery-time.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { trialFacts } from "../../hand-made.ts";
import { sentenceWith } from "../../printed-text.ts";
import { miscountedWrites } from "../fuzz/combinations/acknowledged-writes.ts";
import { compiledOf } from "../scenarios.ts";
import {
  cityCutOff,
  cityLost,
  cut,
  type Disaster,
  disaster,
  inZone,
  lost,
  OBJECTS,
  RELAX,
  specOf,
  TOPOLOGY,
  UNRELAX,
} from "./disasters.ts";
import { DB, scenarioText, service, workload } from "./harness.ts";

const ASYNC = { serves: "primary", replication: { mode: "async", lag: "2s" } };
const patroni = (mode: string, more: object = {}) => ({
  profile: "patroni",
  replication: { mode, lag: "2s", ...more },
});
const PROMOTE = inZone("promoteReplica", "c");
const FORCE = inZone("forceQuorum", "c");
const FENCE = inZone("fence", "city");
const REBUILD = inZone("rebuildReplica", "city");
const RESTORE = inZone("restoreData", "c");
/** The writes take half of a link, so a whole copy takes 100 MB / 0.5 MB/s = 200s. */
const SIZED = { size: "100MB", writeSize: "5KB" };

describe("synchronous Patroni", () => {
  it.each(["sync", "semiSync"])("does not promote an asynchronous replica by itself with %s", (mode) => {
    expect(disaster({ rule: patroni(mode), failures: [cityLost()] }).zones).toBe("");
    expect(disaster({ rule: patroni(mode, { promoteAsync: true }), failures: [cityLost()] }).zones).toBe("c");
  });

  it("promotes the synchronous standby, and then the one that took its place", () => {
    const { zones, values } = disaster({
      rule: patroni("semiSync"),
      failures: [lost("a"), lost("b", { at: "10m" })],
    });
    expect([zones, ...values("rpo")]).toEqual(["bc", 0]);
  });

  it("waits for a primary that had continued alone", () => {
    const failures = [lost("b", { for: "4m" }), lost("c"), lost("a", { at: "8m", for: "5m" })];
    const { zones, values } = disaster({ rule: patroni("semiSync"), failures });
    expect([zones, ...values("rpo")]).toEqual(["a", 0]);
  });

  it("does not let a primary that has lost the API continue alone", () => {
    const failures = ["b", "c", "control"].map((other) => cut("a", other));
    const { zones, values } = disaster({ rule: patroni("semiSync", { timeout: "2s" }), failures });
    expect([zones, ...values("rpo")]).toEqual(["b", 0]);
  });
});

describe("promoteReplica", () => {
  it("loses the lag, and a strictly synchronous primary accepts writes only after relaxReplication", () => {
    const runbooks = { "8m": [PROMOTE], "10m": [RELAX] };
    const { ends, values, metric } = disaster({ rule: patroni("sync"), failures: [cityLost()], runbooks });
    expect(ends).toEqual([485, 600]);
    expect(values("rpo", "writesLost", "writesStopped")).toEqual([2, 200, 300]);
    expect(metric("singleCopy")).toMatchObject({ value: 900, censored: true });
  });

  it.each([
    ["none", {}],
    ["members", { stepDown: "never" }],
  ])("works with the election %s", (election, more) => {
    const rule = { ...ASYNC, election, ...more };
    const { zones, values } = disaster({ rule, failures: [cityLost()], runbooks: { "8m": [PROMOTE] } });
    expect([zones, ...values("rpo", "writesStopped")]).toEqual(["c", 2, 185]);
  });

  it("works on a pod that was evicted while cut off, and the outage from the fence belongs to the failure", () => {
    const topology = {
      ...TOPOLOGY,
      sites: TOPOLOGY.sites.map(({ name, centres }) => ({
        name,
        centres: [
          ...centres.filter((one) => one.name !== "control"),
          ...(name === "city" ? [{ name: "control" }] : []),
        ],
      })),
    };
    // The pod in c is evicted after 10m 50s, but keeps running.
    const input = {
      rule: { ...ASYNC, election: "none" },
      failures: [{ kind: "isolate", scope: { site: "city" }, at: "5m", for: "12m" }],
      isPaired: true,
      runbooks: { "12m": [FENCE, { ...PROMOTE, duration: "1m" }] },
      more: { topology, workload: { objects: OBJECTS, traffic: [{ service: "db", from: { a: "10/s" } }] } },
    };
    const { ends, result } = disaster(input);
    expect(ends).toEqual([720, 785]);
    expect(result.failures[0]?.outageAfterUs).toBe(420_000_000);
  });

  it("hands over without loss if the primary can be reached", () => {
    const { zones, values } = disaster({
      rule: { ...ASYNC, election: "operator" },
      runbooks: { "8m": [PROMOTE] },
    });
    expect([zones, ...values("rpo", "writesStopped")]).toEqual(["c", 0, 2 + 5]);
  });
});

describe("a step whose goal holds", () => {
  it("ends at once and harms nothing", () => {
    const steps = ["promoteReplica", "switchover", "forceQuorum", "rebuildReplica"];
    const data = { ...SIZED, backup: { every: "1m", in: "c", restore: "1m" } };
    const runbooks = { "8m": steps.map((kind) => inZone(kind, "city")) };
    const { ends, values } = disaster({ rule: ASYNC, data, runbooks });
    expect([...ends, ...values("writesStopped", "singleCopy")]).toEqual([480, 480, 480, 480, 0, 0]);
  });
});

describe("a step that cannot work is refused", () => {
  const backup = (location: string) => ({ backup: { every: "1m", in: location, restore: "1m" } });
  it.each<[string, object, object[], object[], object?]>([
    ["noReplica", ASYNC, [lost("c")], [PROMOTE]],
    ["noApiAccess", patroni("sync"), [cityLost(), lost("control")], [PROMOTE]],
    ["tooFewMembers", ASYNC, [cityLost()], [PROMOTE]],
    ["backupUnreachable", ASYNC, [cityLost()], [RESTORE], backup("b")],
    ["membersCutOff", ASYNC, [cut("a", "c")], [inZone("switchover", "c")]],
    ["noSource", ASYNC, [cityLost()], [inZone("switchover", "c")]],
    ["replicaBehind", ASYNC, [], [inZone("fence", "c"), inZone("switchover", "c")]],
    ["tooFewReplicas", patroni("sync"), [cityLost()], [PROMOTE, RELAX, UNRELAX]],
    ["writesOutrunLink", ASYNC, [], [inZone("rebuildReplica", "c")], { size: "1MB", writeSize: "10KB" }],
  ])("with %s", (cause, rule, failures, steps, data = {}) => {
    expect(disaster({ rule, failures, data, runbooks: { "8m": steps } }).ends.at(-1)).toBe(cause);
  });
});

it("pauses the writes of a switchover only for the lag, even at the instant at which the link returns", () => {
  const failures = [cut("a", "c", { for: "3m" })];
  const { values } = disaster({ rule: ASYNC, failures, runbooks: { "7m30s": [inZone("switchover", "c")] } });
  expect(values("writesStopped")[0]).toBeLessThan(10);
  expect(values("writesStopped")[0]).toBeGreaterThan(2);
});

describe("two writers", () => {
  const manual = { ...ASYNC, election: "none" };

  it("strand the writes of a primary that is cut off, until it is fenced", () => {
    const runbooks = { "8m": [PROMOTE], "10m": [FENCE] };
    const { values, periods } = disaster({ rule: manual, failures: cityCutOff(), runbooks });
    expect(values("writesStranded", "writesLost")).toEqual([120 * 100, (2 + 180 + 120) * 100]);
    expect(periods("twoWriters")).toEqual([["a", 480, 600]]);
  });

  it("do not arise after fence", () => {
    const runbooks = { "8m": [FENCE, PROMOTE] };
    const { values } = disaster({ rule: manual, failures: cityCutOff({ for: "5m" }), runbooks });
    expect(values("writesStranded", "writesLost")).toEqual([0, (2 + 180) * 100]);
  });

  it("arise when an old primary returns, unless a lock stops it", () => {
    const stranded = (rule: object) =>
      disaster({ rule, failures: [cityLost({ for: "5m" })], runbooks: { "8m": [PROMOTE] } }).periods(
        "twoWriters",
      );
    expect(stranded(manual)).toEqual([["a", expect.any(Number), null]]);
    expect(stranded(patroni("semiSync"))).toEqual([]);
  });

  it("end when Sentinels meet again", () => {
    const rule = { ...ASYNC, stepDown: "never" };
    const { periods, zones } = disaster({
      rule,
      failures: cityCutOff({ for: "5m" }),
      runbooks: { "8m": [PROMOTE] },
    });
    expect([zones, periods("twoWriters")]).toEqual(["c", [["a", 480, 600]]]);
  });
});

describe("forceQuorum", () => {
  it.each([
    ["a Raft group", { serves: "majority" }, 1],
    [
      "a primary that writes to a majority",
      { serves: "primary", replication: { mode: "majority", lag: "2s" } },
      2,
    ],
  ])("lets a minority of %s continue", (_, rule, rpo) => {
    const { values } = disaster({ rule, failures: [cityLost()], runbooks: { "8m": [FORCE] } });
    expect(values("rpo", "writesStopped")).toEqual([rpo, 185]);
  });

  it("does not interrupt a primary that still serves", () => {
    const rule = { ...ASYNC, stepDown: "never", primaryIn: ["c"] };
    const { ends, values } = disaster({ rule, failures: [cityLost()], runbooks: { "8m": [FORCE] } });
    expect([...ends, ...values("writesStopped")]).toEqual([480, 0]);
  });

  it("lets a minority without a leader continue, and the others rejoin by themselves", () => {
    const failures = [cityLost({ for: "5m" }), lost("b", { at: "15m" }), lost("a", { at: "15m" })];
    const { periods } = disaster({
      rule: { serves: "quorum" },
      data: null,
      failures,
      runbooks: { "8m": [FORCE] },
    });
    expect(periods("noQuorum").map(([, ...times]) => times)).toEqual([
      [300, 480],
      [900, null],
    ]);
  });

  it("leaves a Raft group a second quorum, until rebuildReplica brings back the full membership", () => {
    const failures = [...cityCutOff({ for: "5m" }), lost("c", { at: "18m" })];
    const runbooks = { "8m": [FORCE], "12m": [REBUILD] };
    const { ends, periods, zones, values } = disaster({
      rule: { serves: "majority" },
      data: SIZED,
      failures,
      runbooks,
    });
    expect(periods("twoWriters").map(([, ...times]) => times)).toEqual([[480, 720]]);
    expect(ends).toEqual([485, 920]);
    expect(zones).toBe("ca");
    expect(values("writesStopped")).toEqual([5 + 25]);
  });
});

describe("a backup", () => {
  const data = { backup: { every: "1h", in: "control", restore: "4m" } };
  const everything = [cityLost(), lost("c")];

  it("gives the RPO if no replica survives, even if its interval is longer than the run", () => {
    const { metric } = disaster({ rule: ASYNC, data, failures: everything });
    expect([metric("rpo").value, metric("rpo").censored]).toEqual([3600, undefined]);
  });

  it("gives the RPO if the only member left was Pending until after the failure", () => {
    const more = {
      actors: [
        { name: "cordon", at: "0s", do: [{ cordon: { centre: "c" } }] },
        { name: "uncordon", at: "6m", do: [{ uncordon: { centre: "c" } }] },
      ],
    };
    const { metric, result } = disaster({ rule: ASYNC, data, failures: [cityLost()], more });
    expect(result.pods.some(({ zone }) => zone === "c")).toBe(true);
    expect(metric("rpo").value).toBe(3600);
  });

  it("ages while its centre is unreachable", () => {
    const failures = [cut("a", "control", { at: "4m" }), ...everything];
    expect(disaster({ rule: ASYNC, data, failures }).values("rpo")).toEqual([3660]);
  });

  it("is restored in its time, and the other members then copy everything", () => {
    const { ends, values, periods } = disaster({
      rule: ASYNC,
      data: { ...data, ...SIZED },
      failures: cityCutOff({ for: "10m" }),
      runbooks: { "5m": [FENCE, RESTORE], "16m": [REBUILD] },
    });
    expect(ends).toEqual([300, 545, 1160]);
    expect(values("rpo", "writesStranded")).toEqual([3600, 0]);
    expect(periods("catchingUp")).toHaveLength(2);
  });
});

describe("a database whose only volume is in the lost zone", () => {
  const storageClass = {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "disk" },
    provisioner: "ebs.csi.aws.com",
    volumeBindingMode: "WaitForFirstConsumer",
  };
  const claim = {
    storageClassName: "disk",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  const { spec, ...rest } = workload("db", ["a", "c"]);
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
  const objects = [
    storageClass,
    { ...rest, spec: { ...spec, replicas: 1, volumeClaimTemplates } },
    service("db", { app: "db" }),
  ];
  const recover = (steps: object[], manifests: readonly object[] = objects) =>
    disaster(
      {
        rule: { serves: "primary", election: "none" },
        data: { backup: { every: "1m", in: "c", restore: "2m" } },
        // The pod starts in a, because c has no power at first.
        failures: [lost("c", { at: "0s", for: "1m" }), lost("a")],
        runbooks: { "8m": steps },
        more: { horizon: "30m" },
      },
      manifests,
    );
  const deletion = (claims: boolean) => ({ deletePods: { of: DB, force: true, claims } });

  it("is restored in another zone after its claim has been deleted", () => {
    const { ends, values, zones } = recover([deletion(true), RESTORE]);
    expect([zones, ...values("rpo")]).toEqual(["c", 60]);
    // The new volume does not wait for the old one to be detached.
    expect(ends[1]).toBeLessThan(480 + 60 + 120);
  });

  it("serves nothing from its empty volume", () => {
    expect(recover([deletion(true)]).values("writesStopped")).toEqual([1500]);
  });

  it("cannot be restored while its claim exists", () => {
    expect(recover([deletion(false), RESTORE]).ends[1]).toBe("nowhereToRestore");
  });

  it("needs volumeClaimTemplates for claims", () => {
    expect(() => recover([deletion(true)], OBJECTS)).toThrow(/volumeClaimTemplates/);
  });
});

describe("a replica with a size", () => {
  it("has the data if an unrelated failure begins while the store is still starting", () => {
    const actors = [
      { name: "cordon", at: "0s", do: [{ cordon: { centre: "c" } }] },
      { name: "uncordon", at: "2m", do: [{ uncordon: { centre: "c" } }] },
    ];
    const failures = [cut("b", "control", { at: "1m", for: "10s" }), cityLost()];
    const data = { size: "500GB", writeSize: "100B" };
    const { metric } = disaster({ rule: ASYNC, data, failures, more: { actors } });
    expect(metric("rpo").value).toBeLessThan(60);
  });

  it("catches up its backlog at the bandwidth minus the writes", () => {
    const { periods } = disaster({ rule: ASYNC, data: SIZED, failures: [cut("a", "c", { for: "100s" })] });
    expect(periods("catchingUp")).toEqual([["c", 400, 500]]);
  });

  it("pauses while its path is cut, and falls further behind", () => {
    const failures = [cut("a", "c", { for: "100s" }), cut("a", "c", { at: "450s", for: "30s" })];
    expect(disaster({ rule: ASYNC, data: SIZED, failures }).periods("catchingUp")).toEqual([["c", 400, 560]]);
  });

  it("shares a link with the copy of another application", () => {
    const other = "statefulset/default/other";
    const more = {
      applications: { rules: [DB, other].map((of) => ({ of, ...ASYNC, primaryIn: ["a"] })) },
      data: [
        { of: DB, writes: "1/s", size: "100MB" },
        { of: other, writes: "1/s", size: "20MB" },
      ],
    };
    const again = (of: string) => [{ fence: { of, in: "c" } }, { rebuildReplica: { of, in: "c" } }];
    const runbooks = { "5m": again(DB), "300s": again(other) };
    const { ends } = disaster({ rule: ASYNC, runbooks, more }, [
      ...OBJECTS,
      workload("other", ["a", "b", "c"]),
    ]);
    expect(ends).toEqual([300, 420, 300, 340]);
  });

  it("never catches up if the writes fill its link, and says so", () => {
    const { result, metric } = disaster({ rule: ASYNC, data: { size: "1MB", writeSize: "10KB" } });
    const row = { condition: "catchingUp", cause: "writesOutrunLink", detail: "c", untilUs: null };
    expect(result.conditions).toContainEqual(expect.objectContaining(row));
    expect(metric("singleCopy").censored).toBe(true);
  });

  it("follows a detour, and shares its links", () => {
    const topology = { ...TOPOLOGY, routing: { convergence: "1s" } };
    const runbooks = { "5m": [FENCE, PROMOTE, REBUILD] };
    const input = { rule: { ...ASYNC, election: "none" }, data: { size: "100MB" }, runbooks };
    const failures = [
      cut("a", "c", { at: "355s" }),
      cut("a", "control", { at: "355s" }),
      cut("c", "control", { at: "355s" }),
    ];
    expect(disaster({ ...input, more: { topology } }).ends.at(-1)).toBe(305 + 100);
    // Half is left when both copies begin to cross the link from c to b.
    expect(disaster({ ...input, failures, more: { topology } }).ends.at(-1)).toBe(355 + 1 + 98 + 1);
  });

  it("is promoted while it is behind only with the loss of what it lacks", () => {
    const failures = [cut("a", "c", { for: "100s" }), cityLost({ at: "450s" })];
    const { zones, values } = disaster({ rule: { ...ASYNC, election: "lease" }, data: SIZED, failures });
    expect([zones, ...values("rpo")]).toEqual(["c", 52]);
  });

  it("confirms no write while it is behind", () => {
    const failures = [cut("a", "c", { for: "100s" }), lost("b", { at: "400s" })];
    const rule = { serves: "primary", election: "lease", replication: { mode: "sync", lag: "0s" } };
    // Without new writes, the backlog of 50 MB has the link to itself.
    expect(disaster({ rule, data: SIZED, failures }).values("writesStopped")).toEqual([50]);
  });

  it("leaves the endpoints while it is behind", () => {
    const objects = [workload("db", ["a", "b", "c"]), service("db", { app: "db" })];
    const rule = { serves: "majority", clients: "service" };
    const runbooks = { "5m": [inZone("fence", "c"), inZone("rebuildReplica", "c")] };
    const { outageSeconds, ends } = disaster({ rule, data: SIZED, runbooks }, objects);
    expect(ends).toEqual([300, 500]);
    expect(outageSeconds()).toBeLessThan(1);
  });

  it.each([
    ["copies the whole store", {}, 200],
    ["only undoes its own writes with rewind", { rewind: true }, 90],
  ])("that was the primary %s", (_, more, seconds) => {
    const failures = ["b", "c", "control"].map((other) => cut("a", other, { for: "117s" }));
    const { periods } = disaster({
      rule: { ...ASYNC, election: "lease" },
      data: { ...SIZED, ...more },
      failures,
    });
    expect(periods("catchingUp")).toEqual([["a", 417, 417 + seconds]]);
  });
});

describe("the summary", () => {
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  async function summaryOf(input: Disaster): Promise<string> {
    workspace.write("db.yaml", scenarioText(OBJECTS, specOf(input), ["db"]));
    const { stdout } = await workspace.inProcess("run", "db.yaml", "--replications", "1", "--no-challenge");
    return stdout;
  }

  it("gives stranded writes as an upper bound, and advises no fence for an automatic failover", async () => {
    const failures = ["b", "c"].map((other) => cut("a", other, { for: "5m" }));
    const text = await summaryOf({ rule: { ...ASYNC, stepDown: "never" }, data: SIZED, failures });
    expect(text).toContain("30,200");
    expect(text).toMatch(/^db +RTO +\d+s\ndb +RPO +up to 5m 02s/m);
    expect(text).not.toContain("Fence");
    expect(sentenceWith(text, "Try:")).toMatchSnapshot();
  });

  it("blames the bandwidth for a replica that the writes have outrun", async () => {
    const data = { size: "1MB", writeSize: "20KB" };
    const text = await summaryOf({ rule: { ...ASYNC, election: "lease" }, data, failures: [cityLost()] });
    expect(sentenceWith(text, "falling behind")).toContain("in c ");
  });

  it("names the role that lets a runbook promote a replica's StatefulSet", () => {
    const replica = "statefulset/default/replica";
    const rule = { ...ASYNC, election: "none", of: [DB, replica], roles: { [replica]: "replica" } };
    const objects = [workload("db", ["a"]), workload("replica", ["c"]), service("db", { app: "db" })];
    expect(() => disaster({ rule, runbooks: { "8m": [PROMOTE] } }, objects)).toThrow(/the role nonVoting/);
  });
});

describe("a profile", () => {
  it.each([
    ["rewinds a former primary after an automatic failover", {}, false],
    ["copies the whole store with rewind: false", { rewind: false }, true],
  ])("of Patroni %s", (_, more, isWholeCopy) => {
    const failures = ["b", "c", "control"].map((other) => cut("a", other, { for: "117s" }));
    const { periods } = disaster({ rule: patroni("async"), data: { ...SIZED, ...more }, failures });
    expect(periods("catchingUp").map(([, from, until]) => Number(until) - Number(from) >= 200)).toEqual([
      isWholeCopy,
    ]);
  });

  it("of Galera loses nothing in a forced quorum, because writes waited for every member", () => {
    const input = { rule: { profile: "galera" }, failures: [cityLost()], runbooks: { "8m": [FORCE] } };
    expect(disaster(input).values("rpo")).toEqual([0]);
    expect(disaster({ ...input, failures: cityCutOff() }).values("rpo")[0]).toBeGreaterThan(100);
  });
});

describe("the check that every acknowledged write is kept or counted", () => {
  afterEach(() => vi.restoreAllMocks());
  const behind = {
    rule: { ...ASYNC, election: "lease" },
    data: { ...SIZED, copyRate: "1MB/s" },
    failures: [cut("a", "c", { for: "100s" }), cityLost({ at: "450s" })],
  };
  const restored = {
    rule: ASYNC,
    data: { backup: { every: "1m", in: "c", restore: "1m" } },
    failures: [cityLost()],
    runbooks: { "6m": [RESTORE] },
  };
  const offBy = (errorUs: number) =>
    function (this: WriteLog, { positionUs }: Copy): number {
      return Math.max(0, this.headUs - positionUs + errorUs);
    };

  it.each([
    [
      "a loss is counted one second too short",
      behind,
      () => vi.spyOn(WriteLog.prototype, "missingUs").mockImplementation(offBy(-1_000_000)),
    ],
    [
      "a loss is counted one second too long",
      behind,
      () => vi.spyOn(WriteLog.prototype, "missingUs").mockImplementation(offBy(1_000_000)),
    ],
    [
      "a promotion counts nothing",
      behind,
      () => vi.spyOn(Replication.prototype, "promote").mockReturnValue(),
    ],
    [
      "a restore counts nothing",
      restored,
      () => vi.spyOn(Replication.prototype, "restoreBackup").mockReturnValue(),
    ],
    [
      "a restore of damaged data counts nothing",
      { ...restored, failures: [{ kind: "dataDamage", scope: { data: DB }, at: "5m", unnoticedFor: "20m" }] },
      () =>
        vi
          .spyOn(Backups.prototype, "lossBy")
          .mockReturnValue({ atUs: 0, untilUs: null, missingUs: 0, centre: 0 }),
    ],
  ])("fails if %s", (_, input, injectBug) => {
    const compiled = compiledOf(scenarioText(OBJECTS, specOf(input), ["db"]));
    expect(miscountedWrites(compiled)).toEqual([]);
    injectBug();
    expect(miscountedWrites(compiled)).toHaveLength(1);
  });
});

describe("the loss of the city with its etcd members", () => {
  it("is ended by the runbook, which later copies the data back and returns the primary", () => {
    const recover = [{ forceNewCluster: "etcd-c-0" }, { wait: "2m" }, PROMOTE, RELAX];
    const goBack = [{ waitUntil: { reachable: "city" } }, REBUILD, inZone("switchover", "a"), UNRELAX];
    const { result, ends, zones, values } = disaster({
      rule: patroni("sync", { lag: "5s" }),
      data: SIZED,
      failures: [cityLost({ for: "25m" })],
      isPaired: true,
      more: {
        horizon: "50m",
        controlPlane: { etcd: { members: { a: 1, b: 1, c: 1 } } },
        actors: [
          { name: "disaster", when: { noEtcdLeaderFor: "5m" }, after: "10m", do: [...recover, ...goBack] },
        ],
      },
    });
    const rto = recoveryTimeOf(
      result,
      "service/default/db",
      trialFacts({ horizonUs: 50 * 60e6, hasEtcd: true }),
    );
    expect([rto.end, Math.floor(rto.value / 60)]).toEqual(["operator", 17]);
    expect(ends.filter((end) => typeof end !== "number")).toEqual([]);
    expect([zones, ...values("rpo", "writesStranded")]).toEqual(["ca", 5, 0]);
    expect(ends[5]).toBeGreaterThan(30 * 60 + 200);
  });
});

describe("published failovers", () => {
  // blog.github.com/2018-10-30-oct21-post-incident-analysis
  it("GitHub, 2018: a partition of 43s moves the primary for good, strands writes, and forbids a quick failback", () => {
    const failures = ["b", "c"].map((other) => cut("a", other, { for: "43s" }));
    const back = inZone("switchover", "a");
    const { zones, ends, periods, values } = disaster({
      rule: { ...ASYNC, stepDown: "never" },
      data: SIZED,
      failures,
      runbooks: { "6m": [back], "8m": [inZone("rebuildReplica", "a"), back] },
    });
    expect(periods("twoWriters")).toEqual([["a", 325, 343]]);
    expect(values("writesLost")).toEqual([(2 + 43) * 100]);
    expect(ends).toEqual(["replicaBehind", 543, 550]);
    expect(zones).toBe("ba");
  });

  // wikitech.wikimedia.org/wiki/Switch_Datacenter
  it("Wikimedia: in a switchover, reads continue, writes pause, and nothing is lost", () => {
    const objects = [
      workload("db", ["a", "b", "c"]),
      service("db", { app: "db", role: "primary" }),
      service("reads", { app: "db", role: "replica" }),
    ];
    const labels = { primaryLabel: ["role=primary"], replicaLabel: ["role=replica"], clients: "service" };
    const traffic = ["db", "reads"].map((name) => ({ service: name, from: { c: "10/s" } }));
    const { zones, values, outageSeconds } = disaster({
      rule: { ...ASYNC, ...labels, election: "none", promotion: "160s" },
      runbooks: { "5m": [inZone("switchover", "c")] },
      more: { workload: { objects, traffic } },
    });
    expect([zones, ...values("writesStopped", "writesLost")]).toEqual(["c", 162, 0]);
    expect(outageSeconds("reads")).toBeCloseTo(0, 6);
  });
});

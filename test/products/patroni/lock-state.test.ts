/** Tests the state that Patroni keeps beside its lock. The primary starts in a, and its nearest replica is in b. */
import { describe, expect, it } from "vitest";
import { DB, runUnpaired, scenarioText, service, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";

const ZONES = ["a", "b", "c"];
const IN_ETCD = { configuration: { lockInEtcd: true } };
const lose = (centre: string, at = "3m", more = {}) => ({ kind: "power", scope: { centre }, at, ...more });
const step = (at: string, action: object) => ({ actors: [{ name: "on-call", at, do: [action] }] });
const promote = (at: string) => step(at, { promoteReplica: { of: DB, in: "c" } });

function patroni(rule: object, failures: readonly object[], more = {}, replication = 0) {
  const rules = [{ of: DB, profile: "patroni", primaryIn: ["a"], promotion: "1s", ...rule }];
  const data = [{ of: DB, writes: "10/s", writeSize: "20KB" }];
  const spec = { horizon: "10m", applications: { rules }, data, failures, ...more };
  const ran = runUnpaired([workload("db", ZONES), service("db", { app: "db" })], spec, ["db"], replication);
  return { ...ran, stopped: ran.metric("writesStopped").value };
}

describe("the limit on lag", () => {
  const lagging = { replication: { mode: "async", lag: "10s" } };

  it("leaves a replica beyond it to a manual promotion", () => {
    const { causes, stopped } = patroni(lagging, [lose("a")], promote("6m"));
    expect(causes).toContain("noPrimary/lagAboveLimit");
    expect(stopped).toBeCloseTo(181, 0);
  });

  it("can be raised", () => {
    const rule = { ...lagging, configuration: { maximumLagOnFailover: "3MB" } };
    expect(patroni(rule, [lose("a")]).stopped).toBeLessThan(35);
  });

  it("does not count the writes of a primary that is cut off", () => {
    const { stopped, metric } = patroni({}, [lose("a", "3m", { kind: "isolate" })]);
    expect(metric("rpo").value).toBeGreaterThan(10);
    expect(stopped).toBeLessThan(35);
  });
});

describe("the lock", () => {
  it("needs no API server if it is in etcd", () => {
    const crash = { kind: "crash", scope: { apiServer: "kube-apiserver-control-0" }, at: "3m", for: "3m" };
    expect(patroni(IN_ETCD, [crash]).stopped).toBe(0);
    expect(patroni({}, [crash]).stopped).toBeGreaterThan(150);
  });

  it("must expire before a manual promotion, however long that takes", () => {
    const rule = { configuration: { ttl: "3m" }, replication: { mode: "async", promoteAsync: false } };
    expect(patroni(rule, [lose("a")], promote("185s")).stopped).toBeCloseTo(185, -1.1);
  });

  it("is renewed by a new leader of etcd, which delays only other members", () => {
    const outage = lose("control", "3m", { for: "1m", kind: "crash", scope: { controlPlane: "main" } });
    expect(patroni(IN_ETCD, [outage, lose("a")]).stopped).toBeGreaterThan(90);
    expect(patroni({}, [outage, lose("a")]).stopped).toBeLessThan(90);
    expect(patroni(IN_ETCD, [outage]).stopped).toBeLessThan(60);
  });

  it("lasts another ttl in the API for a member that has missed its renewals", () => {
    const away = ["b", "c"].map((one) => lose(one, "3m", { kind: "isolate", for: "2m" }));
    expect(patroni({}, [...away, lose("a", "4m")], { data: [] }).stopped).toBeGreaterThan(90);
    expect(patroni(IN_ETCD, [...away, lose("a", "4m")], { data: [] }).stopped).toBeLessThan(90);
  });
});

describe("failsafe mode", () => {
  const stopped = (rule: object, ...failures: object[]) =>
    patroni({ ...rule, failsafe: true }, failures).stopped;

  it("needs a lost member until its lease in etcd expires, or while its pod exists", () => {
    expect(stopped(IN_ETCD, lose("c"), lose("control", "4m"))).toBe(0);
    expect(stopped(IN_ETCD, lose("c"), lose("control", "190s"))).toBeGreaterThan(300);
    expect(stopped({}, lose("c"), lose("control", "4m"))).toBeGreaterThan(300);
  });

  it("ends with the next check after a member is lost, and does not begin again", () => {
    const cut = lose("c", "5m", { kind: "isolate", for: "18s" });
    expect(stopped(IN_ETCD, lose("control"), cut)).toBeGreaterThan(282);
  });
});

describe("the synchronous standby", () => {
  const sync = { replication: { mode: "sync", lag: "0s" } };

  it("is the only replica that is promoted, even if another lacks nothing", () => {
    expect(patroni(sync, [lose("b"), lose("a")]).causes.at(-1)).toBe("noPrimary/noCandidate");
  });

  it("must reach the other voter with quorum commit", () => {
    const rule = { ...sync, configuration: { quorumCommit: true } };
    expect(patroni(rule, [lose("a")]).stopped).toBeLessThan(35);
    expect(patroni(rule, [lose("c"), lose("a")]).causes.at(-1)).toBe("noPrimary/noCandidate");
  });

  it("is not replaced without the lock", () => {
    expect(patroni({ ...sync, stepDown: "never" }, [lose("control"), lose("b", "4m")]).stopped).toBe(360);
  });

  it("is not the former primary after a switchover", () => {
    const switchover = step("3m", { switchover: { of: DB, to: "b" } });
    expect(patroni(sync, [lose("c", "5m")], switchover).stopped).toBeCloseTo(31, 0);
  });

  it("is any replica when synchronous mode is switched on again", () => {
    const actors = [
      { name: "off", at: "3m", do: [{ relaxReplication: { of: DB } }] },
      { name: "on", at: "4m", do: [{ restoreReplication: { of: DB } }] },
    ];
    const stops = [0, 1, 2, 3, 4, 5].map((one) => patroni(sync, [lose("c", "5m")], { actors }, one).stopped);
    expect(new Set(stops)).toEqual(new Set([0, 30]));
  });
});

it.each([
  ["patroni:4", "", 2 ** 20, true],
  ["ghcr.io/zalando/spilo-17:4", "", 2 ** 25, true],
  ["ghcr.io/zalando/spilo-17:4", "maximum_lag_on_failover: 1048576", 2 ** 20, true],
  ["patroni:4", "use_pg_rewind: false", 2 ** 20, undefined],
])("reads the settings of %s from '%s'", (image, setting, lagBytesMax, rewinds) => {
  const db = workload("db", ZONES, { container: { image, args: [setting] } });
  const [model] = compiledOf(scenarioText([db], { applications: { detect: true } })).model.applications ?? [];
  expect([model?.lock?.lagBytesMax, model?.rewindsAfterFailover]).toEqual([lagBytesMax, rewinds]);
});

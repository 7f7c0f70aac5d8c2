/** Tests when an isolated primary of CloudNativePG stops, and what its open sessions lose. */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { mean } from "../../../src/engine/variates.ts";
import { summaryOf } from "../../../src/report/summary/summary.ts";
import { DB, run, scenarioText, service, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { inputOf } from "../../report/hand-made-runs.ts";

describe("a Cluster resource", () => {
  function secondsOf(spec: object, version = "1.28.0") {
    const labels = { app: "operator" };
    const containers = [{ name: "manager", image: `ghcr.io/cloudnative-pg/cloudnative-pg:${version}` }];
    const objects = [
      {
        apiVersion: "postgresql.cnpg.io/v1",
        kind: "Cluster",
        metadata: { name: "db" },
        spec: { instances: 3, storage: { size: "1Gi" }, ...spec },
      },
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "operator" },
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
      },
    ];
    return compiledOf(scenarioText(objects)).model.applications?.flatMap(({ stepDownUs, sessionsUs = 0 }) => [
      mean(stepDownUs) / SECOND,
      sessionsUs / SECOND,
    ]);
  }
  const probe = (liveness: object) => ({ probes: { liveness } });

  it.each([
    [{}, 30, 180],
    [{ smartShutdownTimeout: 0 }, 30, 0],
    [{ stopDelay: 180 }, 30, 0],
    [{ livenessProbeTimeout: 45 }, 50, 180],
    [probe({ periodSeconds: 2 }), 6, 180],
    [{ livenessProbeTimeout: 45, ...probe({ failureThreshold: 1 }) }, 10, 180],
    [probe({ terminationGracePeriodSeconds: 20 }), 30, 20],
    [probe({ isolationCheck: { enabled: false } }), Infinity, 0],
  ])("with %j fails its probe after %d s, and keeps its sessions for %d s", (spec, ...expected) => {
    expect(secondsOf(spec)).toEqual(expected);
  });

  it("has no isolation check under an operator before 1.27", () => {
    expect(secondsOf({}, "1.26.1")).toEqual([Infinity, 0]);
  });
});

describe("an isolated primary", () => {
  const FAST = { configuration: { smartShutdownTimeout: "0s" } };
  const isolated = (rule: object, duration = "5m", ...others: object[]) =>
    run([workload("db", ["a", "b", "c"]), service("db", { app: "db", role: "primary" })], {
      applications: { rules: [{ of: DB, profile: "cloudnativepg", primaryIn: ["a"], ...rule }] },
      failures: [{ kind: "isolate", scope: { centre: "a" }, at: "3m", for: duration }, ...others],
    });

  it.each([
    [{}, "5m", 211],
    [{}, "40s", 211],
    [{}, "20s", 0],
    [FAST, "5m", 31],
    [{ stepDown: "30s" }, "5m", 31],
    [{ replication: { mode: "sync" } }, "5m", 0],
    [{ configuration: { livenessProbeTimeout: "110s" } }, "5m", 291],
  ])("with %j and a partition of %s loses %d s of writes", (rule, duration, seconds) => {
    expect(isolated(rule, duration).metric("rpo").value).toBeCloseTo(seconds, 0);
  });

  it("writes throughout the partition without the isolation check", () => {
    expect(isolated({ configuration: { isolationCheck: false } }).metric("rpo").value).toBeGreaterThan(300);
  });

  it("serves no more requests because of its sessions", () => {
    expect(isolated({}).outageSeconds()).toBe(isolated(FAST).outageSeconds());
  });

  it("stops writing when it loses its power", () => {
    const power = { kind: "power", scope: { centre: "a" }, at: "5m" };
    expect(isolated({}, "5m", power).metric("rpo").value).toBeCloseTo(121, 0);
  });

  it("loses nothing if it is back in office before another member is promoted", () => {
    const noApi = { kind: "power", scope: { centre: "control" }, at: "3m" };
    expect(isolated({}, "5m", noApi).metric("rpo").value).toBe(0);
  });

  it("gets the advice to skip the smart shutdown", () => {
    expect(JSON.stringify(summaryOf(inputOf([isolated({}).result], [])))).toContain(
      "smartShutdownTimeout: 0",
    );
  });
});

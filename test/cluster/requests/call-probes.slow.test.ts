/** A tenth of the requests to `web` need `db`, and so do some of the probes of `web`. */

import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { expectRefusal } from "../refusal.ts";
import { app, type Parts, READINESS, run, totalsOf } from "./runs.ts";

const probe = (kind: string): string => `${kind}Probe: { httpGet: { path: /, port: 80 }, periodSeconds: 5 }`;
const ALL_PROBES = [READINESS, probe("liveness"), probe("startup")].join(", ");
const scale = (at: string, replicas: number): string =>
  `{ at: ${at}, deployment: default/db, change: { replicas: ${replicas} } }`;
const DB_DOWN = `${scale("2m", 0)}, ${scale("5m", 1)}`;
const DB_CRASH =
  "failures: [{ name: db, kind: crash, scope: { containersOf: deployment/default/db }, at: 2m, for: 2m }]";

function runWith(call: string, rollouts = DB_DOWN, { workload = [], ...parts }: Parts = {}): Replication {
  return run({
    objects: [...app("web", { container: ALL_PROBES }), ...app("db", { replicas: 1 })],
    horizon: "12m",
    workload: [
      `calls: [{ from: deployment/default/web, to: default/db, ${call} }]`,
      `rollouts: [${rollouts}]`,
      ...workload,
    ],
    ...parts,
  });
}

function secondsOf({ causes = [] }: Replication, kind: string): { from: number; until: number } {
  const rows = causes.filter((row) => row.kind === kind);
  return {
    from: Math.min(...rows.map(({ fromUs }) => fromUs)) / SECOND,
    until: Math.max(...rows.map(({ untilUs }) => untilUs)) / SECOND,
  };
}

describe("a probe that calls another Service", () => {
  it("takes every pod out of the endpoints after failureThreshold periods, until the callee is back", () => {
    const without = totalsOf(runWith("fraction: 10%")).failed;
    const result = runWith("fraction: 10%, probes: [readiness]");
    const { from, until } = secondsOf(result, "readinessDependency");
    expect(from).toBeGreaterThan(130);
    expect(from).toBeLessThan(138);
    expect(until).toBeLessThan(325);
    expect(totalsOf(result).failed).toBeCloseTo(without + 0.9 * 50 * (until - from), -2.5);
    expect(rankCauses([result])[0]).toMatchObject({
      setting: "readinessProbe",
      remedy: expect.stringMatching(/default\/db .*readinessProbe/),
    });
  });

  it("restarts the containers, which return only after their back-off", () => {
    const result = runWith("fraction: 10%, probes: [readiness, liveness]");
    expect(secondsOf(result, "livenessDependency").until).toBeGreaterThan(330);
    expect(result.causes?.some(({ ongoing }) => ongoing)).toBe(false);
  });

  it.each(["readiness", "startup"])("keeps a new pod from becoming Ready, as a %s probe", (kind) => {
    const actors = "actors: [{ name: delete, at: 3m, do: [{ deletePods: { of: deployment/default/web } }] }]";
    const result = runWith(`fraction: 0, probes: [${kind}]`, DB_DOWN, { spec: [actors] });
    const { from, until } = secondsOf(result, `${kind}Dependency`);
    expect(from).toBeGreaterThan(kind === "startup" ? 180 : 130);
    expect(until).toBeGreaterThan(300);
    expect(result.causes?.some(({ ongoing }) => ongoing)).toBe(false);
  });

  it("is not blamed for the requests that need the callee themselves", () => {
    const result = runWith("probes: [readiness]", "", { spec: [DB_CRASH] });
    expect(rankCauses([result])[0]).toMatchObject({ kind: "crash", share: expect.closeTo(1, 1) });
  });

  it("names the failure that took the callee down", () => {
    const { causes = [] } = runWith("fraction: 0, probes: [readiness]", "", { spec: [DB_CRASH] });
    expect(causes.find(({ kind }) => kind === "readinessDependency")?.failure).toBe("db");
  });

  it("fails if the callee takes longer than its timeoutSeconds", () => {
    const failedWith = (serviceTime: string): number => {
      const workload = [`load: [{ of: deployment/default/db, cpu: 1ms, serviceTime: ${serviceTime} }]`];
      const objects = [...app("web"), ...app("db", { container: "" })];
      return totalsOf(runWith("fraction: 1%, probes: [readiness]", "", { objects, workload })).failed;
    };
    expect(failedWith("10ms")).toBe(0);
    expect(failedWith("4s")).toBeGreaterThan(1_000);
  });

  it("costs no events while nothing changes", () => {
    const eventsIn = (horizon: string, probes: string): number => runWith(probes, "", { horizon }).steps;
    const added = (horizon: string): number =>
      eventsIn(horizon, "probes: [readiness]") - eventsIn(horizon, "");
    expect(added("30m")).toBeLessThan(added("5m") + 20);
  });

  it("must exist", () => {
    expectRefusal(
      () => runWith("probes: [liveness]", "", { objects: [...app("web"), ...app("db")] }),
      "probes[0]",
    );
  });
});

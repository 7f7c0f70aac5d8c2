/** A switchover at 300 s takes about 20 s, and the callers cache the old address for 10 s more. The run ends at 1,200 s. */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { manualActionFor, recoveryTimeOf } from "../../../src/outages/recovery-time.ts";
import { trialFacts } from "../../hand-made.ts";
import { run, runUnpaired, scenarioText, service, workload } from "../applications/harness.ts";
import { compiledOf } from "../scenarios.ts";

const WEB = "deployment/default/web";
const ORDERS = { name: "orders", centres: ["a", "b"], failover: "20s", dnsTtl: "10s" };
const SWITCHOVER = { name: "move", at: "300s", do: [{ switchover: { of: "external/orders", to: "b" } }] };

interface Case {
  readonly call?: object;
  readonly entry?: object;
  readonly workload?: object;
  readonly spec?: object;
}

function specOf({ call, entry, workload: more, spec }: Case) {
  return {
    external: [{ ...ORDERS, formerPrimary: "reads", ...entry }],
    workload: {
      objects: [workload("web", ["c"], { kind: "Deployment" }), service("web", { app: "web" })],
      traffic: [{ service: "web", from: { c: "10/s" } }],
      calls: [{ from: WEB, to: "orders", keepAliveFraction: 1, ...call }],
      ...more,
    },
    actors: [SWITCHOVER],
    ...spec,
  };
}

const LOAD = { load: [{ of: WEB, cpu: "1ms" }] };
const RESTART = { name: "restart", at: "600s", do: [{ deletePods: { of: WEB } }] };
const LOSE_A = { kind: "power", scope: { centre: "a" }, at: "600s" };

describe("Connections to a former primary", () => {
  it.each<[string, Case, number]>([
    ["fail until the run ends", {}, 900],
    ["fail under load too", { workload: LOAD }, 900],
    ["are not kept by a standby", { entry: { formerPrimary: "refuses" } }, 30],
    ["are not opened if the address stays", { entry: { dnsTtl: "0s" } }, 20],
    ["are only those that are kept", { call: { keepAliveFraction: 0.5 } }, 30 + 870 / 2],
    ["answer reads", { call: { reads: 0.75 } }, 30 + 870 / 4],
    ["answer reads under load", { call: { reads: 0.75 }, workload: LOAD }, 30 + 870 / 4],
    ["end with their lifetime", { call: { connectionLifetime: "2m" } }, 150],
    ["end at once with a driver that reconnects", { call: { connectionLifetime: "0s" } }, 30],
    ["end when their pod restarts", { spec: { actors: [SWITCHOVER, RESTART] } }, 300],
    ["hang when it vanishes", { call: { deadConnectionTimeout: "100s" }, spec: { failures: [LOSE_A] } }, 400],
    [
      "follow a failover too",
      {
        spec: {
          actors: [],
          failures: [
            { kind: "crash", scope: { external: { name: "orders", centre: "a" } }, at: "300s", for: "25s" },
          ],
        },
      },
      900,
    ],
  ])("%s", (_, input, seconds) => {
    expect(runUnpaired([], specOf(input)).outageSeconds("web")).toBeCloseTo(seconds, -1.2);
  });

  it.each([
    [undefined, "yes"],
    ["1h", "unknown"],
  ])("with the lifetime %s need a manual action: %s", (connectionLifetime, expected) => {
    const { result } = run([], specOf({ call: { connectionLifetime } }));
    const [web, facts] = ["service/default/web", trialFacts({ horizonUs: 20 * MINUTE, hasEtcd: true })];
    expect(manualActionFor(result, web, recoveryTimeOf(result, web, facts), facts)).toBe(expected);
  });

  it("are not called dead when their lifetime ends", () => {
    const { failures } = run([], specOf({ call: { connectionLifetime: "2m" } })).result;
    expect(failures.flatMap(({ users = [] }) => users.map(({ stage }) => stage))).toContain("recycled");
  });

  it("are kept by users too", () => {
    const traffic = [
      {
        service: "orders",
        from: { c: "10/s" },
        inCluster: true,
        keepAliveFraction: 1,
        connectionLifetime: "1m",
      },
    ];
    const { outageSeconds, result } = run([], specOf({ workload: { traffic, calls: [] } }));
    expect(outageSeconds("orders")).toBeCloseTo(90, -1);
    expect(result.causes?.at(-1)?.kind).toBe("readOnlyConnection");
  });

  it("are assumed not to exist, unless the call states its connections", () => {
    const isAssumed = (keepAliveFraction?: number) =>
      compiledOf(scenarioText([], specOf({ call: { keepAliveFraction } }))).assumptions?.some(
        ({ field }) => field === "workload.calls[0].keepAliveFraction",
      );
    expect([undefined, 0, 1].map(isAssumed)).toEqual([true, false, false]);
  });
});

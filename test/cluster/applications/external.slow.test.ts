/** Pods in zone c call a service with replicas in a and b, and a failover of 60 s. Failures begin at 300 s. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { quorumOutcomes } from "../../../src/outages/aftermath.ts";
import { diagnose } from "../../../src/outages/diagnosis/diagnose.ts";
import { recoveryTimeOf } from "../../../src/outages/recovery-time.ts";
import { adviceFor } from "../../../src/remedies/list/list.ts";
import { trialFacts } from "../../hand-made.ts";
import { compiledOf } from "../scenarios.ts";
import { cityLost, cut, lost, TOPOLOGY } from "./disasters.ts";
import { run, runUnpaired, service, workload } from "./harness.ts";

const of = "external/orders";
const WEB = "deployment/default/web";
const STANDBY = { standby: { centres: ["control"], lag: "5s" } };
const probe = { httpGet: { path: "/", port: 80 }, periodSeconds: 1 };
const crash = (external: unknown, more = {}) => ({ kind: "crash", scope: { external }, at: "5m", ...more });

interface Case {
  readonly failures?: readonly object[];
  readonly entry?: object;
  readonly call?: object;
  readonly users?: object;
  /** They begin at 400 s. */
  readonly steps?: readonly object[];
  readonly more?: object;
}

function outcomeOf({ failures = [lost("a")], entry, call, users, steps, more }: Case, runScenario = run) {
  const backup = { every: "1m", in: "c", restore: "30s" };
  return runScenario([], {
    topology: TOPOLOGY,
    horizon: "15m",
    network: { healRetransmission: false },
    external: [{ name: "orders", centres: ["a", "b"], failover: "60s", ...entry }],
    data: [{ of, writes: "10/s", size: "1MB", backup }],
    workload: {
      objects: [
        workload("web", ["c"], { kind: "Deployment", container: { readinessProbe: probe } }),
        service("web", { app: "web" }),
      ],
      traffic: [{ service: "web", from: { c: "10/s" }, ...users }],
      calls: [{ from: WEB, to: "orders", ...call }],
    },
    failures,
    ...(steps && { actors: [{ name: "runbook", at: "400s", do: steps }] }),
    ...more,
  });
}

describe("a service outside the cluster", () => {
  it.each<[string, Case, [store: number, caller: number, causes: string]]>([
    ["fails over with its centre", {}, [60, 60, "noPrimary"]],
    ["reports a short failover", { entry: { failover: "2s" } }, [2, 2, "noPrimary"]],
    ["is found after the DNS cache", { entry: { dnsTtl: "30s" } }, [90, 90, "noPrimary staleAddress"]],
    [
      "leaves dead connections",
      { call: { keepAliveFraction: 1, deadConnectionTimeout: "200s" } },
      [60, 200, "deadConnection"],
    ],
    [
      "closes its connections in a crash",
      { failures: [crash({ name: "orders", centre: "a" })], call: { keepAliveFraction: 1 } },
      [60, 60, "noPrimary"],
    ],
    [
      "restarts after its own failure",
      { failures: [crash("orders", { for: "100s" })] },
      [154, 154, "noPrimary"],
    ],
    ["outlives the nodes of its centre", { failures: [lost("a", { scope: { node: "a-w-0" } })] }, [0, 0, ""]],
    ["answers reads while writes wait", { failures: [lost("b")], call: { reads: 1 } }, [60, 0, ""]],
    ["is not reached across a cut", { failures: [cut("a", "c", { for: "20s" })] }, [20, 20, "partition"]],
    ["ignores a cut that no caller crosses", { failures: [cut("a", "control")] }, [0, 0, ""]],
    ["restarts after a brief crash", { failures: [crash("orders", { for: "1s" })] }, [60, 60, "noPrimary"]],
    [
      "blames no failure for a switchover",
      { failures: [cut("a", "control")], steps: [{ switchover: { of, to: "b" } }] },
      [0, 0, "noPrimary"],
    ],
    // The load model also fails the step of 1 s at whose end the failure begins.
    ["fails calls that have a timeout", { call: { timeout: "1s" } }, [60, 61, "noPrimary"]],
    [
      "is too slow over a slow link",
      { failures: [cut("a", "c", { kind: "slow", latency: 100, for: "20s" })], call: { timeout: "1s" } },
      [0, 20, "slowNetwork"],
    ],
    [
      "has a standby that a runbook promotes",
      { entry: STANDBY, failures: [cityLost()], steps: [{ promoteReplica: { of, in: "control" } }] },
      [154, 154, "noPrimary"],
    ],
  ])("%s", (_, input, expected) => {
    const { metric, result } = outcomeOf(input);
    const causes = new Set(result.causes?.map(({ kind, object }) => (object === of ? kind : object)));
    const seconds = [of, WEB].map((one) => Math.round(metric("rto", one).value));
    expect([...seconds, [...causes].join(" ")]).toEqual(expected);
  });

  it.each([
    ["automatic", { name: "orders", centre: "a" }],
    ["repair", "orders"],
  ])("has an outage whose end is %s, after a short crash of %j", (end, scope) => {
    const { result } = outcomeOf({ failures: [crash(scope, { for: "20s" })] });
    const facts = trialFacts({ horizonUs: 900e6, hasEtcd: true });
    expect(recoveryTimeOf(result, of, facts).end).toBe(end);
    expect(recoveryTimeOf(result, "service/default/web", facts).end).toBe(end);
  });

  it("counts its callers in its RTO although it has users of its own", () => {
    const { metric } = outcomeOf({
      failures: [cut("a", "c", { for: "20s" })],
      users: { service: "orders", from: { a: "1/s" } },
    });
    expect(metric("rto", of).value).toBeCloseTo(20, 0);
  });

  it("needs the repair of a crash, without which its runbook could not act", () => {
    const failures = [crash("orders", { at: "4m", for: "90s" }), cityLost()];
    const { result } = outcomeOf({
      entry: STANDBY,
      failures,
      steps: [{ promoteReplica: { of, in: "control" } }],
    });
    const facts = trialFacts({ horizonUs: 900e6, hasEtcd: false, applications: [of] });
    expect(recoveryTimeOf(result, of, facts).end).toBe("repair");
    expect(quorumOutcomes([result], facts)[0]?.lostFor.end).toBe("repair");
  });

  it("fails the probes that call it", () => {
    const { outageSeconds } = outcomeOf({ call: { fraction: 0, probes: ["readiness"] } });
    expect(outageSeconds("web")).toBeCloseTo(60, -1);
  });

  it.each([{}, { timeout: "1s" }])("has the RTO of its own users with %j", (more) => {
    const { metric } = outcomeOf({ users: { service: "orders", ...more }, entry: { dnsTtl: "30s" } });
    expect(metric("rto", of).value).toBeCloseTo(90, -0.5);
  });

  it("is stopped for a restore, which loses the writes since the backup", () => {
    const { metric, causes } = outcomeOf({ failures: [], steps: [{ restoreData: { of, in: "a" } }] });
    expect([metric("rpo", of).value, causes[0]]).toEqual([60, "noPrimary/restoring"]);
  });

  it.each<Case>([
    { entry: STANDBY, failures: [cityLost()], steps: [{ restoreData: { of, in: "control" } }] },
    {
      failures: [],
      steps: [
        { fence: { of, in: "b" } },
        { rebuildReplica: { of, in: "b" } },
        { switchover: { of, to: "b" } },
      ],
    },
  ])("serves again after $steps", (input) => {
    const { runbooks = [], causes = [] } = outcomeOf(input, runUnpaired).result;
    expect(runbooks[0]?.steps.map(({ refusal }) => refusal)).toEqual(input.steps?.map(() => undefined));
    expect(causes.at(-1)).toMatchObject({ object: of, ongoing: false });
  });

  it.each<[string, Case]>([
    ["fails over sooner", {}],
    ["(centres and election", { entry: { election: "none" } }],
    ["add a standby", { failures: [cityLost()] }],
    ["(promoteReplica)", { entry: STANDBY, failures: [cityLost()] }],
  ])("gets the advice: %s", (text, input) => {
    const { result } = outcomeOf(input);
    expect(adviceFor(diagnose(result, present(result.causes?.at(-1), "a cause")))).toContain(text);
  });

  it.each<[string, Case]>([
    ["a preset", { entry: { preset: "other" } }],
    ["a centre", { entry: { centres: ["x"] } }],
    ["a failover time", { entry: { failover: undefined } }],
    ["without a selector", { entry: { service: "web" } }],
    ["a store outside", { failures: [crash("other")] }],
    ["a centre of orders", { failures: [crash({ name: "orders", centre: "c" })] }],
    ["has a replica", { steps: [{ promoteReplica: { of, in: "c" } }] }],
  ])("expects: %s", (text, input) => expect(() => outcomeOf(input)).toThrow(text));
});

describe("the procedures of a managed database", () => {
  const PROMOTE = { promoteReplica: { of, in: "control" } };
  const apiDown = (centre: string) => ({ kind: "provider", scope: { centre }, at: "5m", for: "200s" });

  function stepOf(step: object, { failures = [cityLost()], entry }: Case = {}) {
    const managed = { preset: "rds-multi-az", ...STANDBY, ...entry };
    const { result } = outcomeOf({ failures, entry: managed, steps: [step] }, runUnpaired);
    const { refusal, endUs } = present(result.runbooks?.[0]?.steps[0], "the step has begun");
    const rows = result.conditions ?? [];
    return {
      end: refusal ?? (endUs && Math.round(endUs / 1e6)),
      risks: rows.flatMap(({ facts }) => facts?.risk ?? []),
      causes: rows.map(({ cause }) => cause),
    };
  }

  // The step begins at 400 s, the API returns at 500 s, and the promotion in a failover takes 54 s.
  it.each<[string, object, Case, number]>([
    ["promote a standby in 5m", PROMOTE, {}, 700],
    ["do so beside a running primary", PROMOTE, { failures: [] }, 700],
    ["do not apply without a preset", PROMOTE, { entry: { preset: undefined } }, 454],
    [
      "apply to any provider that elects",
      PROMOTE,
      { entry: { preset: undefined, election: "provider" } },
      700,
    ],
    [
      "wait for the API without a preset too",
      PROMOTE,
      { entry: { preset: undefined }, failures: [cityLost(), apiDown("control")] },
      554,
    ],
    ["give way to a duration", { ...PROMOTE, duration: "20s" }, {}, 474],
    ["wait for the API", PROMOTE, { failures: [cityLost(), apiDown("control")] }, 800],
    ["need the API only beside the standby", PROMOTE, { failures: [cityLost(), apiDown("a")] }, 700],
    [
      "count a duration from the API's return",
      { ...PROMOTE, duration: "150s" },
      { failures: [cityLost(), apiDown("control")] },
      704,
    ],
    [
      "restore only through the API",
      { restoreData: { of, in: "control" } },
      { failures: [cityLost(), apiDown("control")] },
      584,
    ],
    ["switch RDS over by a promotion", { switchover: { of, to: "control" } }, { failures: [] }, 700],
    ["switch over between zones as in a failover", { switchover: { of, to: "b" } }, { failures: [] }, 454],
  ])("%s", (_, step, input, end) => {
    expect(stepOf(step, input)).toMatchObject({ end, risks: [] });
  });

  it("name the API as the cause while they wait", () => {
    expect(stepOf(PROMOTE, { failures: [cityLost(), apiDown("control")] }).causes).toContain("noProviderApi");
  });

  it.each([
    ["of a standby", { entry: { centres: ["a"] } }, "control", 700],
    ["of the last zone", { entry: { election: "quorum" }, failures: [lost("a")] }, "b", 454],
  ])("let forceQuorum %s act, with a warning", (_, input, location, end) => {
    const step = stepOf({ forceQuorum: { of, in: location } }, input);
    expect(step).toMatchObject({ end, risks: [expect.any(String)] });
    expect(step.risks).toMatchSnapshot();
  });
});

describe("the scenario managed-database", () => {
  const read = (path: string): string => readFileSync(`scenarios/managed-database/${path}`, "utf8");
  const text = read("scenario.yaml").replace("[manifests]", "[shop.yaml]");

  it.each([0, 1, 2, 3])("agrees with the calculation in its README in run %i", (replication) => {
    const { model, policies } = compiledOf(text, { "shop.yaml": read("manifests/shop.yaml") });
    const { metrics } = simulate(model, present(policies[0], "a policy"), replication);
    const value = (metric: string, subject = of): number =>
      present(
        metrics.find((one) => one.metric === metric && one.of === subject),
        metric,
      ).value;
    const [min, max, rpo] = replication % 2 === 0 ? [90, 150, 0] : [1050, 1050, 5];
    expect(value("rto")).toBeGreaterThanOrEqual(min);
    expect(value("rto")).toBeLessThanOrEqual(max);
    expect(value("rto", "deployment/shop/web")).toBeCloseTo(value("rto"));
    expect([value("rpo"), value("writesLost")]).toEqual([rpo, 40 * rpo]);
  });
});

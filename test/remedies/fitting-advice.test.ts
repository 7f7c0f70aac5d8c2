/** A remedy must be possible, new to the scenario, and about what took part in the outage. */
import { describe, expect, it } from "vitest";
import type { CauseFacts, Safeguard } from "../../src/base/metrics/cause-facts.ts";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { safeguardsOf } from "../../src/cluster/results/safeguards.ts";
import { subjectOf } from "../../src/kube/rules/workload-kinds.ts";
import { externalAdvice } from "../../src/remedies/list/external.ts";
import { textOf } from "../../src/remedies/list/remedy.ts";
import { leaveCluster } from "../../src/remedies/list/requests.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { adviceOf } from "../../src/report/data/advice.ts";
import { resultsByFailure } from "../../src/report/data/run-failures.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { app } from "../cluster/requests/runs.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { inputOf, type Run, runOf } from "../report/hand-made-runs.ts";

const [WEB, DB] = ["statefulset/shop/web", "statefulset/shop/db"];

/** The times are in seconds after the failure. */
function cause(kind: CauseRow["kind"], from: number, until: number, more: Partial<CauseRow> = {}): CauseRow {
  const period = { fromUs: MINUTE + from * SECOND, untilUs: MINUTE + until * SECOND, ongoing: false };
  return {
    of: "service/shop/web",
    object: WEB,
    kind,
    effect: "direct",
    failure: "outage",
    failedRequests: 10 * (until - from),
    ...period,
    ...more,
  };
}

function losing(seconds: number, causes: readonly CauseRow[] = [], of = DB): Run {
  const run = runOf(0, [{ name: "web", seconds: 300 }], { causes });
  return { ...run, metrics: [...run.metrics, measurement("rpo", of, seconds)] };
}

function changesFor(...parts: Parameters<typeof inputOf>): string[] {
  const input = inputOf(...parts);
  const summary = summaryOf(input);
  return adviceOf(summary, resultsByFailure(input, summary), true).items.map(({ change }) => change);
}

function scenarioOf(objects: readonly string[], more = "") {
  const pool = '{ name: w, count: 3, allocatable: { cpu: "8", memory: 8Gi } }';
  const spec = `horizon: 5m, topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [${pool}] }] }] }, workload: { objects: [${objects}] }, ${more}`;
  return compiledOf(
    `{ apiVersion: seatrial.dev/v1alpha1, kind: Scenario, metadata: { name: advice }, spec: { ${spec} } }`,
  );
}

describe("a remedy", () => {
  it.each<[Safeguard, CauseRow["kind"], RegExp, CauseFacts?]>([
    ["bfd", "partition", /bfd/, { isRouted: true, partition: { cutOff: "link", centre: 0 } }],
    ["dnsFallback", "noHealthyCentre", /fallback/],
    ["oneCheckSuccess", "noHealthyCentre", /successes/],
    ["preStopSleep", "exitedEarly", /Add a preStop/],
    ["readinessProbe", "brokenVersion", /a readinessProbe/],
    ["retries", "partition", /retry/],
    ["startupProbe", "slowStartKilled", /a startupProbe/],
    ["trafficDistribution", "packetLoss", /trafficDistribution/],
    ["zeroMaxUnavailable", "brokenVersion", /maxUnavailable/],
  ])("proposes %s only if the scenario lacks it", (safeguard, kind, change, facts = {}) => {
    // Only a Deployment can roll out with maxUnavailable 0.
    const object = "deployment/shop/web";
    const remedy = (...safeguards: Safeguard[]) =>
      rankCauses([
        { replication: 0, causes: [cause(kind, 0, 60, { object, facts: { ...facts, safeguards } })] },
      ])[0]?.remedy;
    expect(remedy()).toMatch(change);
    expect(remedy(safeguard)).not.toMatch(change);
    expect(remedy(safeguard)).not.toBe("");
  });

  it("moves users to another cluster only if the outage lasts for the two minutes that this takes", () => {
    const remedyAfter = (seconds: number) =>
      leaveCluster(cause("noQuorum", 0, seconds, { facts: { worksElsewhere: true } }));
    expect(remedyAfter(119)).toBe("");
    expect(remedyAfter(120)).toContainEqual(expect.objectContaining({ fix: "serviceCheck" }));
  });

  it("knows the safeguards of the Service that was called", () => {
    const { model } = scenarioOf([
      ...app("web"),
      ...app("api", { service: "trafficDistribution: PreferClose" }),
    ]);
    const objects = new Map(model.objects.map((one) => [subjectOf(one), one]));
    const row = { of: "service/default/web", object: "deployment/default/api" };
    expect(safeguardsOf(row, model, objects)).not.toContain("trafficDistribution");
    expect(safeguardsOf({ ...row, via: "service/default/api" }, model, objects)).toContain(
      "trafficDistribution",
    );
  });

  it.each([
    ["sync", false, /^Raise replication.replicas .* first\.$/],
    ["semiSync", true, /^Use mode sync/],
  ] as const)("builds on replication that is already %s", (mode, waitsForAll, change) => {
    expect(
      changesFor([losing(5)], [], { syncStores: [{ of: DB, mode, replicas: 1, waitsForAll }] })[0],
    ).toMatch(change);
  });

  it.each([DB, "etcd"])("asks for no placement of %s if two sites allow none", (of) => {
    const changes = (facts: CauseFacts) =>
      changesFor([losing(1, [cause("noQuorum", 0, 300, { facts })], of)], [], { quorumStores: [DB] }).at(-1);
    const [placeable, withTwoSites] = [changes({}), changes({ lostOneOfTwoSites: true })];
    expect(placeable).toContain("quorum");
    expect(placeable).not.toContain("three sites");
    expect(withTwoSites).toContain("three sites");
    expect([placeable, withTwoSites]).toMatchSnapshot();
  });

  it("names the grace period only if requests failed until it had passed", () => {
    const remedy = (seconds: number) => {
      const run = losing(0, [cause("nodeFailure", 0, seconds, { effect: "deadEndpoint" })]);
      const failures = run.failures.map((row) => ({
        ...row,
        stages: { ...row.stages, nodeUnknown: 50 * SECOND },
      }));
      return changesFor([{ ...run, failures }])[0];
    };
    expect(remedy(51)).toContain("node-monitor-grace-period");
    expect(remedy(18)).not.toContain("node-monitor-grace-period");
    expect(remedy(18)).toMatchSnapshot();
  });

  it("offers a managed database only the standby that its provider has", () => {
    const advice = (facts: CauseFacts) =>
      textOf(externalAdvice({ outage: "tooFewMembers", ...facts }, "external db") ?? "");
    expect(advice({})).toContain("add a standby there");
    expect(advice({ storeTrait: "standbyInOwnRegion" })).not.toContain("add a standby");
    expect(advice({ storeTrait: "standbyInOtherRegion" })).toContain("add a standby in another region");
  });

  it("for a missed RTO starts with what remained at its expiry, however small, and ignores lost writes", () => {
    const run = losing(1, [
      cause("entryFailover", 0, 200),
      cause("overloaded", 200, 300, { failedRequests: 50 }),
    ]);
    expect(changesFor([run])).toEqual([
      expect.stringMatching(/^Move clients/),
      expect.stringMatching(/^Replicate/),
    ]);
    expect(changesFor([run], [{ metric: "rto", of: WEB, atMost: 240 }])).toEqual([
      expect.stringMatching(/more replicas/),
    ]);
  });
});

describe("the default lag of replication", () => {
  it.each([
    ["profile: zookeeper", 1, ["built in"]],
    ["profile: patroni", 1, ["applications.rules[].replication.lag"]],
    ["profile: patroni", 0, []],
    ["profile: patroni", 30, []],
    ["profile: patroni, replication: { mode: async, lag: 1s }", 1, []],
  ])("with %s and a loss of %ds is listed as %j", (rule, seconds, fields) => {
    const db =
      "{ apiVersion: apps/v1, kind: StatefulSet, metadata: { name: db, namespace: shop }, spec: { replicas: 3, serviceName: db, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: c, image: db }] } } } }";
    const { assumptions: recorded = [] } = scenarioOf(
      [db],
      `applications: { rules: [{ of: ${DB}, ${rule} }] }`,
    );
    const { assumptions } = summaryOf(inputOf([losing(seconds)], [], { assumptions: recorded }));
    expect(
      assumptions.flatMap(({ text, field }) => (text === "replication lags by 1s for shop/db" ? field : [])),
    ).toEqual(fields);
  });
});

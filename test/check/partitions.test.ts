/** Detects a Kafka's lost partitions in a hand-made zone outage from 100s to 400s, which is noticed within 45s. */
import { expect, it } from "vitest";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import { partitionsUnavailable } from "../../src/check/rules/partitions-unavailable.ts";
import type { Impact } from "../../src/check/rules/rule.ts";
import type { ApplicationModel } from "../../src/cluster/applications/rules/model.ts";
import { constant, DB, type Partly, partly, SERVICE, seconds } from "../hand-made.ts";

interface Trial {
  /** A letter for each broker: "x" is in the lost zone. */
  brokers?: string;
  partitions?: Partly<NonNullable<ApplicationModel["partitions"]>>;
  hasControllers?: boolean;
  causes?: Partly<CauseRow>[];
  kind?: "zoneOutage" | "drain";
}

const CONTROL_PLANE = {
  controllerManager: {
    nodeMonitorGracePeriodUs: seconds(40),
    nodeMonitorPeriodUs: seconds(5),
    leaderElection: {},
  },
  apiServers: { failoverUs: constant(0) },
  etcd: { members: [] },
};

function findings(
  { brokers = "xxo", partitions, hasControllers = true, causes = [], kind = "zoneOutage" }: Trial,
  isOutage: boolean,
) {
  const pods = [...brokers].map((node) => ({ node, createdUs: 0, boundUs: 0, readyUs: 0, endedUs: null }));
  const members = [
    { workload: DB, role: "member" },
    { workload: "statefulset/shop/other", role: hasControllers ? "controller" : "member" },
  ] as const;
  const impact = partly<Impact>({
    setup: { job: { scope: "snapshot" }, model: { controlPlane: CONTROL_PLANE } },
    run: { result: { causes }, pods: new Map([[DB, partly(pods)]]) },
    timed: { trial: { kind }, fromUs: seconds(100), untilUs: seconds(400), nodes: ["x"] },
    target: {
      service: SERVICE,
      application: { members, partitions: { factor: 3, minInSync: 2, ...partitions } },
    },
  });
  return partitionsUnavailable.detect?.inTrial?.(impact, isOutage);
}

function refused(from: number, until: number, minInSync = 2) {
  return {
    of: SERVICE,
    fromUs: seconds(from),
    untilUs: seconds(until),
    facts: {
      products: ["kafka"],
      partitions: { factor: 3, minInSync: 2, remedy: { factor: 3, minInSync, byZone: true } },
    },
  };
}

it.each([
  [0, 145, 0],
  [0, 146, 1],
  [355, 900, 0],
])("writes that are refused from %is to %is give %i findings", (from, until, count) => {
  expect(findings({ causes: [refused(from, until)] }, false)).toHaveLength(count);
});

it("ignores a drain, another Service and a silent follower", () => {
  const row = refused(100, 400);
  expect(findings({ causes: [row], kind: "drain" }, false)).toEqual([]);
  expect(
    findings(
      {
        causes: [
          { ...row, of: "service/shop/other" },
          { ...row, facts: { ...row.facts, outage: "silentFollower" } },
        ],
      },
      false,
    ),
  ).toEqual([]);
});

it.each([
  [2, /2 of the 3 brokers run there\. Set broker.rack/],
  [1, /run there\.$/],
])("quotes a remedy only if it keeps min.insync.replicas at 2 (it has %i)", (minInSync, why) => {
  expect(findings({ causes: [refused(100, 400, minInSync)] }, false)).toMatchObject([
    { severity: "critical", why: expect.stringMatching(why) },
  ]);
});

it.each<[string, number, Trial]>([
  ["two lost brokers of six", 1, { brokers: "xxoooo" }],
  ["two lost brokers of six, with racks", 0, { brokers: "xxoooo", partitions: { rackLabel: "zone" } }],
  ["two lost brokers of three, with racks", 1, { partitions: { rackLabel: "zone" } }],
  ["one lost broker", 0, { brokers: "xoo" }],
  ["brokers that are the lost quorum", 0, { hasControllers: false }],
  ["no spare replica", 1, { brokers: "xo", hasControllers: false, partitions: { factor: 2 } }],
  ["a single broker", 0, { brokers: "x", partitions: { factor: 1, minInSync: 1 } }],
  ["a drain", 0, { kind: "drain" }],
  ["refused writes, which explain the outage itself", 0, { causes: [refused(100, 400)] }],
])("an outage with %s hides %i findings", (_, count, trial) => {
  expect(findings(trial, true)).toHaveLength(count);
});

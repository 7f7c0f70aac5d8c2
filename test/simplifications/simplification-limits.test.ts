/** Tests on hand-made runs where each simplification begins to matter. Unless a case says otherwise, the failure is at 100s. */
import { describe, expect, it } from "vitest";
import type { Evidence } from "../../src/base/evidence.ts";
import type { FailureRow } from "../../src/base/metrics/replication.ts";
import type { ApplicationModel } from "../../src/cluster/applications/rules/model.ts";
import type { Model } from "../../src/cluster/model/model.ts";
import type { OutageRun } from "../../src/outages/recovery-time.ts";
import { SIMPLIFICATIONS } from "../../src/simplifications/lists/definitions.ts";
import type { Simplification } from "../../src/simplifications/shared/definition.ts";
import type { SharedFacts } from "../../src/simplifications/shared/facts.ts";
import { conditionRow, DB, failureRow, type Partly, partly, SERVICE, seconds, WEB } from "../hand-made.ts";

const {
  busyControlPlane,
  clientHop,
  launchedNodes,
  lossyCommits,
  lostAutoscaler,
  lostPartitions,
  primaryWithoutPods,
  proxyTimeout,
  slowRequests,
  undetectedStore,
  unpromotedCopy,
} = SIMPLIFICATIONS;

type Known<Found extends Evidence> = Partly<SharedFacts> & { readonly evidence?: readonly Found[] };

function usesOf<Found extends Evidence>(
  { reliedOn }: Simplification<Found>,
  run: Partly<OutageRun>,
  { evidence = [], ...facts }: Known<NoInfer<Found>> = {},
) {
  return reliedOn(partly({ failures: [failureRow()], metrics: [], backends: { [SERVICE]: [WEB] }, ...run }), {
    evidence,
    facts: partly({
      stores: [],
      calls: [{ from: [WEB], to: [DB] }],
      slowdowns: [],
      users: [{ of: SERVICE, centres: [0] }],
      ...facts,
    }),
    measured: undefined,
  });
}

/** Returns the evidence of `lostPartitions` for a store with these fields. */
function partitioned(store: Partly<ApplicationModel>) {
  const applications = [{ name: DB, members: [{ workload: DB, role: "member" as const }], ...store }];
  return { evidence: lostPartitions.detectInModel?.(partly<Model>({ applications })) ?? [] };
}

/** Requests wait 50s for the new pods, and all are back after 80s. */
function losing(workload: string, lostPods: number, at = 100): Partly<FailureRow> {
  return {
    ...failureRow({ workload, atUs: seconds(at) }),
    users: [{ stage: "podsReady" }],
    capacity: { lostPods, missingPods: 0, fullUs: seconds(80) },
  };
}

const podsIn = (...centres: number[]) => centres.map((centre) => ({ workload: DB, centre, readyUs: 0 }));
const launch = (at: number) =>
  conditionRow("cluster", "nodesAdded", at, at, { facts: { firstPodsUs: [seconds(at)] } });
const CENTRE_LOSS = {
  atUs: seconds(100),
  endedUs: seconds(200),
  seenFrom: 1,
  centres: [0],
  down: [],
  places: ["a"],
};

describe("capacity", () => {
  it.each([
    [100, []],
    [149, ["availability", "fullCapacity", "podsPendingAtEnd"]],
    [150, ["fullCapacity", "podsPendingAtEnd"]],
    [180, ["podsPendingAtEnd"]],
    [200, []],
  ])("from a node that is launched at %ds flatters %j", (at, flattered) => {
    const run = {
      failures: [losing(WEB, 1)],
      conditions: [launch(at)],
      facts: { centreLosses: [CENTRE_LOSS] },
    };
    const withProviderDownIn = (centre: number) =>
      usesOf(launchedNodes, run, { evidence: [{ id: "outage", centres: [centre] }] });
    expect(withProviderDownIn(0).map(({ metrics }) => metrics?.[0])).toEqual(flattered);
    expect(withProviderDownIn(1)).toEqual([]);
  });

  it.each([
    [2, 99, 0],
    [2, 100, 1],
    [2, 180, 0],
    [1, 100, 0],
  ])("from an autoscaler without %d of two pods at %ds has %d uses", (lost, at, count) => {
    const run = {
      failures: [losing(WEB, lost)],
      conditions: [launch(at)],
      facts: { workloadPods: [{ of: WEB, countBefore: 2 }] },
    };
    expect(usesOf(lostAutoscaler, run, { evidence: [{ id: WEB }] })).toHaveLength(count);
    expect(usesOf(lostAutoscaler, run, { evidence: [] })).toEqual([]);
  });

  it.each([
    [400, 179, true],
    [399, 179, false],
    [400, 180, false],
  ])("for 600 pods, and %d more at %ds, strains the control plane: %s", (pods, at, isFound) => {
    expect(usesOf(busyControlPlane, { failures: [losing(WEB, 600), losing(DB, pods, at)] }).length > 0).toBe(
      isFound,
    );
  });
});

describe("a store", () => {
  const kafka = (fields: Partly<ApplicationModel["partitions"]>, profile = "kafka") => ({
    profile,
    partitions: { factor: 3, minInSync: 2, assumed: [], ...fields },
  });

  it.each<[string, number, Partly<ApplicationModel>]>([
    ["every partition", 2, { profile: "cassandra" }],
    ["have 3 replicas", 1, kafka({ assumed: [{ about: "factor", setting: "default.replication.factor" }] })],
    ["one replica", 2, kafka({ assumed: [{ about: "minInSync", setting: "min.insync.replicas" }] })],
    ["are its zones", 2, kafka({ rackLabel: "zone", assumed: [{ about: "racks", setting: "rackLabel" }] })],
    ["racks of different sizes", 3, kafka({ rackLabel: "zone", factor: 4 }, "kafka-zookeeper")],
  ])("assumes %j once %d of five members are lost", (text, least, store) => {
    const textsAfter = (lost: number) =>
      usesOf(
        lostPartitions,
        { failures: [losing(DB, lost)], facts: { dataPods: podsIn(0, 0, 1, 1, 2) } },
        partitioned(store),
      ).map((use) => use.text);
    expect([least - 1, least].map(textsAfter)).toEqual([[], [expect.stringContaining(text)]]);
    expect(textsAfter(least)).toMatchSnapshot();
  });

  it.each([
    [[0, 0, 1, 1], 1, 1],
    [[0, 1, 1], 0, 1],
    [[0, 0, 1], 0, 1],
    [[0, 0, 2, 2], 0, 0],
    [[1, 2], 0, 0],
  ])(
    "in the centres %j, of which 0 is cut off from 1, has %d uses with a profile and %d without",
    (centres, withProfile, without) => {
      const run = { facts: { dataPods: podsIn(...centres), centreLosses: [CENTRE_LOSS] } };
      expect(usesOf(lostPartitions, run, partitioned({ profile: "cassandra" }))).toHaveLength(withProfile);
      expect(usesOf(undetectedStore, run, { evidence: [{ id: DB }] })).toHaveLength(without);
    },
  );

  it.each([
    [1, 0],
    [2, 1],
  ])("with copies that loses %d of two pods has %d uses", (lost, count) => {
    const run = { failures: [losing(DB, lost), losing(WEB, 5)], facts: { dataPods: podsIn(0, 1) } };
    expect(usesOf(primaryWithoutPods, run, { stores: [{ of: DB, centres: [0, 1] }] })).toHaveLength(count);
  });

  it.each([
    [100, 200, 1],
    [200, 200, 0],
    [201, 200, 1],
    [150, 300, 1],
  ])(
    "whose copy serves at %ds, with a runbook that ends an outage at %ds, has %d uses",
    (at, ended, count) => {
      const facts = {
        unpromotedCopies: [{ of: DB, standInUs: seconds(at) }],
        endedByRunbooks: [{ of: SERVICE, untilUs: seconds(ended) }],
      };
      expect(
        usesOf(unpromotedCopy, {
          facts,
          outages: [{ of: SERVICE, fromUs: seconds(100), untilUs: seconds(200) }],
        }),
      ).toHaveLength(count);
    },
  );
});

describe("a link of 1ms", () => {
  const slowed = (latency: number, loss = 0) => ({
    slowdowns: [{ name: "outage", latency, loss, links: [{ from: 0, to: 1, oneWayUs: 1000 }] }],
  });
  const run = {
    metrics: [{ metric: "responseTime", of: SERVICE, value: 0.25 }],
    facts: { workloadPods: [{ of: WEB, centres: [1, 2] }], slowedCommits: [{ of: DB, meanUs: 1 }] },
  };

  it.each<[string, number, Simplification, Known<Evidence & Record<string, unknown>>]>([
    ["users without a timeout", 500, slowRequests, {}],
    [
      "an ingress that connects within 5s",
      2500,
      proxyTimeout,
      { evidence: [{ id: "ingress", kind: "connect", timeoutUs: seconds(5) }] },
    ],
    [
      "a route's timeout of 2s",
      100,
      proxyTimeout,
      { evidence: [{ id: WEB, kind: "route", timeoutUs: seconds(2) }] },
    ],
    [
      "a response time with 250ms to spare",
      126,
      clientHop,
      {
        links: [{ from: 1, to: 2, oneWayUs: seconds(1) }],
        evidence: [{ id: SERVICE, metric: "responseTime", of: SERVICE, atMostUs: seconds(0.5) }],
      },
    ],
  ])("matters to %s once it is %d times as slow", (_, least, row, facts) => {
    expect(
      [least - 1, least].map((factor) => usesOf(row, run, { ...facts, ...slowed(factor) }).length),
    ).toEqual([0, 1]);
  });

  it("matters to commits from a loss of 10 %, until it is dead", () => {
    expect([0.09, 0.1, 1].map((loss) => usesOf(lossyCommits, run, slowed(1, loss)).length)).toEqual([
      0, 1, 0,
    ]);
  });
});

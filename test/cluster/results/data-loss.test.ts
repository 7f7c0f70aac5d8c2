import { describe, expect, it } from "vitest";
import { CentreStore } from "../../../src/cluster/applications/centre-store.ts";
import { LinkShares } from "../../../src/cluster/applications/link-shares.ts";
import type { ClusterCore } from "../../../src/cluster/core.ts";
import { centreStoresOf, type DataCopyModel, type DataModel } from "../../../src/cluster/model/data.ts";
import { DataItems } from "../../../src/cluster/results/data-items.ts";
import { partly, seconds, TOPOLOGY, valuesOf } from "../../hand-made.ts";
import { threeCentresScenario, unstartedCluster } from "../scenarios.ts";

/** At this second, exactly these centres have no power, and these cannot be reached. */
type Change = readonly [at: number, down: readonly number[], unreachable?: readonly number[]];

/** The store takes 10 writes per second. The warm-up ends at 50s, and the run at 1000s. */
function lossOf(
  source: Pick<DataModel, "source">,
  changes: readonly Change[],
  memberCentres: readonly number[] = [],
) {
  const sim = { now: 0 };
  let [down, unreachable]: (readonly number[])[] = [[], []];
  const isPowered = (centre: number): boolean => !down?.includes(centre);
  const memberCentre = (member: number): number => memberCentres[member] ?? -1;
  const core = partly<ClusterCore>({
    model: { topology: TOPOLOGY, warmUpUs: seconds(50) },
    sim,
    api: { onAvailability: () => {} },
    network: {
      hops: { isAnyDegraded: false, addedLagUs: () => 0, streamBytesPerSecond: () => Infinity },
      bytesPerSecond: () => undefined,
      route: () => [],
      isCentrePowered: isPowered,
      connected: (_: number, to: number) => isPowered(to) && !unreachable?.includes(to),
      latencyUs: (from: number, to: number) => 1000 * Math.abs(from - to),
    },
    etcd: {
      voters: () => [...memberCentres.keys()],
      memberUp: (member: number) => isPowered(memberCentre(member)),
      memberCentre,
    },
  });
  const data = [{ of: "db", writesPerSecond: 10, ...source }];
  const pods = { haveRule: false, used: new Set<never>(), servingSinceUs: () => undefined };
  const stores = centreStoresOf({ data }).map(
    (one) => new CentreStore(core, one, pods, new LinkShares(core.network, () => {})),
  );
  const copies = new DataItems(core, data, { copies: { all: stores }, volumeLosses: () => [] });
  for (const change of changes) {
    for (const store of stores.filter(({ nextUs }) => nextUs < seconds(change[0]))) {
      sim.now = store.nextUs;
      store.update(true);
    }
    [sim.now, down, unreachable] = [seconds(change[0]), change[1], change[2]];
    for (const store of stores) store.update(true);
    copies.networkChanged();
  }
  sim.now = seconds(1000);
  return { values: Object.values(valuesOf(copies.metrics())).slice(0, 3), rows: copies.conditions() };
}

describe("the RPO, the lost writes and the time without writes", () => {
  const copy = (mode: DataCopyModel["mode"], centre = 1, lag = 2): DataCopyModel => ({
    centre,
    mode,
    lagUs: mode === "async" ? seconds(lag) : 0,
    timeoutUs: mode === "semiSync" ? seconds(30) : 0,
  });
  const partitionThenLoss: Change[] = [
    [100, [], [1]],
    [120, [], [1]],
    [200, [0], [1]],
    [300, []],
  ];

  it.each<[string, DataCopyModel[], Change[], (number | string)[]]>([
    ["are 0 without a failure", [copy("async")], [], [0, 0, 0]],
    [
      "follow from the lag of an asynchronous replica",
      [copy("async")],
      [
        [100, [0]],
        [150, [0]],
      ],
      [2, 20, 900],
    ],
    ["include the time for which it was unreachable", [copy("async")], partitionThenLoss, [102, 1020, 100]],
    [
      "do not include a partition that has ended",
      [copy("async")],
      [
        [100, [], [1]],
        [120, []],
        [900, [0]],
      ],
      [2, 20, 100],
    ],
    [
      "lose nothing with a synchronous one, which blocks writes",
      [copy("sync")],
      partitionThenLoss,
      [0, 0, 200],
    ],
    [
      "block until the timeout of a semi-synchronous one, and lose the rest",
      [copy("semiSync")],
      partitionThenLoss,
      [70, 700, 130],
    ],
    [
      "leave out the warm-up, and lose no more than was written",
      [copy("async")],
      [
        [1, [0]],
        [60, []],
      ],
      [1, 10, 10],
    ],
    [
      "take the worst of several outages",
      [copy("async")],
      [[60, [0]], [70, []], ...partitionThenLoss],
      [102, 1020, 110],
    ],
    [
      "are lower bounds if the replica goes down at the same instant",
      [copy("async")],
      [
        [100, [0]],
        [100, [0, 1]],
      ],
      [">= 100", ">= 1000", 900],
    ],
    [
      "are not if it goes down later",
      [copy("async")],
      [
        [100, [0]],
        [101, [0, 1]],
      ],
      [2, 20, 900],
    ],
  ])("%s", (_, copies, changes, expected) => {
    expect(lossOf({ source: { centre: 0, copies } }, changes).values).toEqual(expected);
  });

  it("name the most up-to-date replica that is left, and the first of equal ones", () => {
    const copies = [copy("async", 1, 5), copy("async", 2, 3), copy("async", 1, 3)];
    const changes: Change[] = [
      [100, [0]],
      [200, []],
      [300, [0, 2]],
      [400, []],
      [500, [0, 1, 2]],
    ];
    expect(lossOf({ source: { centre: 0, copies } }, changes).rows).toMatchObject([
      { cause: null, amount: 30, detail: "c", fromUs: seconds(100), untilUs: seconds(200) },
      { cause: null, amount: 30, detail: "b" },
      { cause: "noCopy", amount: 0, detail: "", untilUs: null },
    ]);
  });
});

describe("the data in etcd", () => {
  it.each([
    ["2+2", [0, 0, 1, 1], [0], [0.001, 0.01, 900]],
    ["2+2+1", [0, 0, 1, 1, 2], [0], [0, 0, 0]],
    ["2+2+1", [0, 0, 1, 1, 2], [0, 1], [0.001, 0.01, 900]],
    ["2+0+1", [0, 0, 2], [0], [0.002, 0.02, 900]],
    ["3", [0, 0, 0], [0], [">= 100", ">= 1000", 900]],
  ])(
    "with the members %s %j loses one link latency of writes if %j hold half of them",
    (_, members, down, expected) => {
      expect(lossOf({}, [[100, down]], members).values).toEqual(expected);
    },
  );

  it("loses the writes of every restore, and has the longest period with any as its RPO", () => {
    const losses = unstartedCluster(threeCentresScenario("    []")).etcdLosses;
    expect(losses.metrics()).toEqual([]);
    for (const [since, writes] of [
      [70, 5],
      [90, 2],
      [10, 0],
    ] as const)
      losses.etcdRestored({
        ledUntilUs: 0,
        atUs: seconds(200),
        sinceUs: seconds(since),
        untilUs: seconds(100),
        writes,
      });
    expect(valuesOf(losses.metrics())).toEqual({ "rpo etcd/objects": 30, "writesLost etcd/objects": 7 });
    expect(losses.conditions().map(({ amount, detail }) => `${amount} ${detail}`)).toEqual([
      "5 30",
      "2 10",
      "0 0",
    ]);
  });
});

/** Tests which inputs get a margin for a hand-made outage of 200s, which begins at 100s. */
import { describe, expect, it } from "vitest";
import { readingOf } from "../../../src/assessment/margins/groups.ts";
import { inputsOf } from "../../../src/assessment/margins/inputs/table.ts";
import { findLimit } from "../../../src/assessment/margins/limit.ts";
import type { MarginOutage } from "../../../src/assessment/margins/outage.ts";
import type { MarginSample } from "../../../src/assessment/margins/samples.ts";
import type { CopySource } from "../../../src/base/metrics/damage-facts.ts";
import type { ApplicationModel } from "../../../src/cluster/applications/rules/model.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import {
  constant,
  DB,
  failureModel,
  failureRow,
  modelWith,
  type Partly,
  partly,
  SERVICE,
  seconds,
  WEB,
} from "../../hand-made.ts";

interface Case extends Partly<MarginOutage> {
  readonly model?: Partly<Model>;
  readonly spec?: Partly<ScenarioSpec>;
}

const fixed = (count: number) => constant(seconds(count));
const waitedFor = (...names: MarginOutage["stages"][number]["stage"][]) => ({
  stages: names.map((stage) => ({ stage, durationUs: 1 })),
});
const STORE: Partly<ApplicationModel> = {
  name: DB,
  serves: "primary",
  election: "lease",
  members: [{ workload: DB }],
  detectionUs: fixed(25),
  promotionUs: fixed(5),
  replication: { lagUs: seconds(2), confirmations: 0 },
  recovery: { backups: [{ everyUs: seconds(3600), restoreUs: seconds(600) }] },
};
const withStore = (fields: Partly<ApplicationModel>) => ({
  model: { applications: [{ ...STORE, ...fields }] },
});
const BY_STORE = { causes: [{ object: DB }] };
const LOSS = { losses: new Map([[DB, 8]]) };
const RESTORED = { run: { runbooks: [{ sinceUs: 0, steps: [{ kind: "restoreData", of: DB }] }] } } as const;

function inputsIn({ model, spec = {}, run, ...fields }: Case) {
  const outage = partly<MarginOutage>({
    seconds: 200,
    stages: [],
    causes: [],
    services: [],
    losses: new Map(),
    run: { failures: [failureRow()], metrics: [], ...run },
    ...fields,
  });
  const usual = {
    kubelet: {
      bootUs: fixed(90),
      start: { sandboxUs: fixed(1), imagePullUs: fixed(2), containerUs: fixed(3), readinessUs: fixed(4) },
    },
    network: { entryFailoverUs: fixed(30) },
    applications: [STORE],
  };
  const assumptions = [
    { condition: { decides: "nodeDetection" } },
    { condition: { decides: "podStart", workloads: [WEB] } },
  ] as const;
  return {
    outage,
    inputs: inputsOf(
      partly({ model: modelWith({ ...usual, ...model }), spec, assumptions, outages: [outage] }),
    ),
  };
}

it.each<[string, Case, string[]]>([
  ["a stage without length", { stages: [{ stage: "noticed", durationUs: 0 }] }, []],
  ["the detection of nodes", waitedFor("noticed"), ["nodeDetection 40 assumed"]],
  ["a failed node", { causes: [{ kind: "nodeFailure" }] }, ["nodeDetection 40 assumed"]],
  [
    "a starting pod with stated timings",
    { causes: [{ kind: "starting", object: "deployment/shop/cart" }] },
    ["podStart 10"],
  ],
  ["a repair alone", waitedFor("repaired"), []],
  ["pods after a repair", waitedFor("repaired", "podsReady"), ["podStart 10 assumed", "nodeBoot 90 assumed"]],
  ["a stated boot", { ...waitedFor("restarted"), spec: { kubelet: { boot: "90s" } } }, ["nodeBoot 90"]],
  [
    "launched nodes",
    {
      ...waitedFor("scheduled"),
      model: { autoscaling: { nodes: { provisioningUs: fixed(120) } } },
      run: { conditions: [{ condition: "nodesAdded" }] },
    },
    ["nodeStart 120 assumed", "newNodes 0 assumed"],
  ],
  [
    "delivered nodes",
    {
      ...waitedFor("scheduled"),
      model: {
        actors: [
          {
            steps: [
              { kind: "addNodes", takesUs: fixed(500) },
              { kind: "drain", takesUs: fixed(900) },
            ],
          },
        ],
      },
      run: { runbooks: [{ sinceUs: 0, steps: [{ kind: "addNodes" }] }] },
    },
    ["nodeStart 500", "newNodes 0 assumed"],
  ],
  ["people", waitedFor("reacted"), ["people 1"]],
  [
    "people with guessed times",
    { ...waitedFor("reacted"), spec: { assumptions: [{ field: "actors" }] } },
    ["people 1 assumed"],
  ],
  ["users who move", waitedFor("clients"), ["entryDetection 30"]],
  ["a failover", BY_STORE, ["storeDetection 25"]],
  ["a store without elections", { ...BY_STORE, ...withStore({ election: "none" }) }, []],
  [
    "a failover that a lag can prevent",
    { ...BY_STORE, ...withStore({ lock: {}, writeBytes: 1, hasDefaultDetection: true }) },
    ["storeDetection 25 assumed", "lag 2"],
  ],
  [
    "a managed failover",
    { ...BY_STORE, ...withStore({ isPlaced: true, election: "none" }) },
    ["storeFailover 30 assumed"],
  ],
  ["lost writes", LOSS, ["lag 2"]],
  [
    "stranded writes",
    { ...LOSS, run: { metrics: [{ metric: "writesStranded", of: DB, value: 1 }] } },
    ["storeDetection 25", "lag 2"],
  ],
  [
    "a loss near the standby's lag",
    { ...LOSS, ...withStore({ acrossClusters: { lagUs: seconds(10) } }) },
    ["lag 10 assumed"],
  ],
  [
    "a loss far below that lag",
    { ...LOSS, ...withStore({ acrossClusters: { lagUs: seconds(60) } }) },
    ["lag 2"],
  ],
  ["a loss in a quorum store", { ...LOSS, ...withStore({ serves: "quorum" }) }, []],
  ["a loss by a restore", { ...LOSS, ...RESTORED }, ["backupInterval 3600"]],
  ["the wait for a restore", { ...BY_STORE, ...RESTORED }, ["storeDetection 25", "restore 600"]],
  ["an unknown load", { services: [SERVICE] }, ["busy 0 assumed"]],
  ["one load", { services: [SERVICE], spec: { workload: { load: [{ busy: "40%" }, {}] } } }, ["busy 0.4"]],
  [
    "different loads",
    { services: [SERVICE], spec: { workload: { load: [{ busy: "40%" }, { busy: "50%" }] } } },
    ["traffic 1"],
  ],
])("an outage with %s has its inputs", (_, one, expected) => {
  expect(
    inputsIn(one).inputs.map(
      ({ input, value, offset = 0, isAssumed }) => `${input} ${value + offset}${isAssumed ? " assumed" : ""}`,
    ),
  ).toEqual(expected);
});

describe("damaged data", () => {
  const HOUR = 3600;
  const daily = { everyUs: seconds(24 * HOUR), restoreUs: seconds(600), retentionUs: seconds(168 * HOUR) };
  const logged = { ...daily, pointInTime: { archiveEveryUs: seconds(300), replayUs: seconds(900) } };
  const recovery = {
    backups: [daily, logged],
    delayedReplica: { delayUs: seconds(HOUR), restoreUs: seconds(120) },
  };
  const failed = { causes: [{ object: DB, fromUs: seconds(100) }] };

  /** The damage went unnoticed for 20m, and the restore started 10m later. */
  function restoredFrom(source: CopySource, harm: Case, destroysBackups = false) {
    const ageUs = seconds(source.kind === "backup" ? 24 * HOUR + 1200 : 1200);
    const damage = {
      unnoticedUs: seconds(1200),
      destroysBackups,
      chosenAfterUs: seconds(600),
      copy: { source, ageUs },
    };
    const conditions = [{ of: DB, fromUs: seconds(100), untilUs: null, facts: { damage } }];
    return inputsIn({ ...withStore({ recovery }), ...harm, run: { ...RESTORED.run, conditions } });
  }

  it.each<[CopySource, Case, boolean, string[]]>([
    [{ kind: "backup", backup: 0 }, failed, false, ["backup[0].restore", "backup[0].retention"]],
    [{ kind: "backup", backup: 0 }, LOSS, false, ["backup[0].every", "backup[0].retention"]],
    [
      { kind: "pointInTime", backup: 1 },
      failed,
      false,
      ["backup[1].restore", "backup[1].pointInTime.replay", "backup[1].retention"],
    ],
    [{ kind: "pointInTime", backup: 1 }, LOSS, false, ["backup[1].retention"]],
    [
      { kind: "pointInTime", backup: 1 },
      LOSS,
      true,
      ["backup[1].pointInTime.archiveEvery", "backup[1].retention"],
    ],
    [{ kind: "delayedReplica" }, failed, false, ["delayedReplica.restore", "delayedReplica.delay"]],
  ])(
    "has the notice and the times of the copy %j, and no failover or lag",
    (source, harm, destroysBackups, fields) => {
      expect(restoredFrom(source, harm, destroysBackups).inputs.map(({ field }) => field)).toEqual([
        "failures[].unnoticedFor",
        ...fields.map((field) => `data[].${field}`),
      ]);
    },
  );

  it("marks only the unchanged placeholders of this store's backup as assumed", () => {
    const spec: Partial<ScenarioSpec> = {
      data: [{ of: DB, backup: { every: "24h", in: "b", restore: "10m", retention: "7d" } }],
      assumptions: [
        { text: "writes", field: "data" },
        { text: "restore", field: `data[${DB}].backup.restore`, placeholder: "30m" },
        { text: "retention", field: `data[${DB}].backup.retention`, placeholder: "7d" },
      ],
    };
    const harm = { ...failed, ...withStore({ recovery: { backups: [daily] } }), spec };
    const { inputs } = restoredFrom({ kind: "backup", backup: 0 }, harm);
    expect(inputs.map(({ field, isAssumed }) => [field, isAssumed])).toEqual([
      ["failures[].unnoticedFor", false],
      ["data[].backup.restore", false],
      ["data[].backup.retention", true],
    ]);
  });

  it.each<[CopySource, number]>([
    [{ kind: "backup", backup: 0 }, 144 * HOUR - 600],
    [{ kind: "pointInTime", backup: 1 }, 168 * HOUR - 600],
    [{ kind: "delayedReplica" }, HOUR - 600],
  ])("expects the latest notice where the copy %j ends", (source, expected) => {
    const { inputs, outage } = restoredFrom(source, failed);
    expect(inputs[0]?.estimate?.(outage, 50)).toBeCloseTo(expected);
  });

  it("changes only the copy of the input", () => {
    const { inputs } = restoredFrom({ kind: "pointInTime", backup: 1 }, failed);
    const model = partly<Model>(withStore({ recovery }).model);
    const changed = inputs
      .slice(1)
      .map((input) => input.inModel?.(model, 60).applications?.[0]?.recovery?.backups);
    expect(changed).toEqual([
      [daily, { ...logged, restoreUs: seconds(60) }],
      [daily, { ...logged, pointInTime: { ...logged.pointInTime, replayUs: seconds(60) } }],
      [daily, { ...logged, retentionUs: seconds(168 * HOUR - 60) }],
    ]);
  });
});

it("estimates the limits from the people's part of the outage, and from the pods that are left", () => {
  const run = {
    runbooks: [{ sinceUs: seconds(120), steps: [{ actedUs: seconds(220) }, { actedUs: seconds(302) }] }],
    failures: [{ ...failureRow(), capacity: { lostPods: 1 } }],
    facts: { workloadPods: [{ countBefore: 4 }] },
  };
  const { inputs, outage } = inputsIn({ run, services: [SERVICE] });
  expect(inputs.map((one) => one.estimate?.(outage, 50))).toEqual([1 + 50 / 100, 3 / 4]);
});

it.each([
  ["power", [0], WEB, false],
  ["power", [0], DB, true],
  ["power", [0, 1], WEB, true],
  ["isolate", [0], WEB, true],
] as const)(
  "a store's detection can affect %s of the nodes %j with a pod of %s: %s",
  (kind, nodes, workload, expected) => {
    const model = {
      topology: { centres: [{}], nodes: [{ centre: 0 }, { centre: 0 }] },
      failures: [
        failureModel(
          kind,
          nodes.map((node) => ({ kind: "node", node })),
        ),
      ],
    };
    const [detection] = inputsIn({ ...BY_STORE, model }).inputs;
    expect(
      detection?.canAffect?.(partly({ failures: [{ failure: kind, workload, capacity: { lostPods: 1 } }] })),
    ).toBe(expected);
  },
);

describe("the limit", () => {
  it.each([
    ["s", 0.2, 0.201],
    ["s", 2, 2.01],
    ["s", 20, 20.1],
    ["s", 30, 31],
    ["share", 0.2, 0.201],
    ["share", 0.25, 0.26],
    ["factor", 1, 1.001],
    ["factor", 1.25, 1.26],
    ["flag", 0, 1],
  ] as const)("of an input in %s without a margin at %d is missed at %d", async (unit, value, missedAt) => {
    const range = {
      unit,
      start: { value, holds: true, used: 1 },
      missed: undefined,
      estimate: value,
      max: 100,
    };
    expect(await findLimit(range, async () => ({ holds: false, used: Infinity }))).toEqual({
      holdsAt: value,
      missedAt,
    });
  });

  // The limit is 300s above the start. The search aims 1.5 % below it, and then tries 4.5 % more.
  it.each([200, 900])("of a linear input takes two more runs after an estimate of %d", async (estimate) => {
    const tried: number[] = [];
    await findLimit(
      { unit: "s", start: { value: 100, holds: true, used: 0.25 }, missed: undefined, estimate, max: 1000 },
      async (value) => {
        tried.push(value);
        return { holds: value <= 400, used: value / 400 };
      },
    );
    expect(tried).toEqual([estimate, 395, 408]);
  });
});

const RTO = { metric: "rto", of: SERVICE, atMost: 60 };
const AVAILABILITY = { metric: "availability", of: SERVICE, atLeast: 0.5 };

it.each<[Objective, number, Partly<MarginSample["distortions"]>, number]>([
  [RTO, 90, [], 1.5],
  [
    RTO,
    15,
    [
      { kind: "openOutage", of: SERVICE },
      { kind: "backlog", of: DB },
      { kind: "overload", of: SERVICE },
    ],
    0.25,
  ],
  [RTO, 15, [{ kind: "backlog", of: SERVICE }], Infinity],
  [AVAILABILITY, 0.875, [], 0.25],
  [AVAILABILITY, 0.875, [{ kind: "openOutage", of: SERVICE }], Infinity],
])("of %j, a value of %d with the distortions %j uses %d", (objective, value, distortions, used) => {
  const sample = {
    policy: "default",
    replication: 0,
    metrics: [{ metric: objective.metric, of: SERVICE, value, unit: objective === RTO ? "s" : "share" }],
  };
  const samples = [partly<MarginSample>({ ...sample, distortions: [{ kind: "overload", of: SERVICE }] })];
  expect(
    readingOf({ objective, caches: [], services: [SERVICE], samples }, [partly({ ...sample, distortions })]),
  ).toEqual({ holds: used <= 1, used });
});

it.each([
  [
    "clients",
    [
      ["network.entryPoints[].check", 30, true],
      ["network.entryPoints[].ttl", 60, false],
    ],
  ],
  [
    "balancer",
    [
      ["network.entryPoints[].advert", 3, true],
      ["network.entryPoints[].hold", 9, true],
    ],
  ],
] as const)("the stage %s gives margins to the timers of its entry points", (stage, expected) => {
  const entryPoints = [
    { name: "gslb", kind: "dns", ttlUs: seconds(60), check: { failures: 3, everyUs: seconds(10) } },
    { name: "vip", kind: "vrrp", advertUs: seconds(1) },
    { name: "anycast", kind: "bgp", holdUs: seconds(9) },
    { name: "nginx", kind: "ingress" },
  ] as const;
  const { inputs } = inputsIn({
    ...waitedFor(stage),
    model: { network: { entryPoints } },
    spec: { network: { entryPoints: [{ name: "gslb", ttl: "1m" }] } },
  });
  expect(inputs.map(({ field, value, isAssumed }) => [field, value, isAssumed])).toEqual(expected);
});

it.each([
  [{}, true],
  [{ lag: "2s" }, false],
])("the lag of an external store with %j is assumed: %s", (replication, isAssumed) => {
  const { inputs } = inputsIn({
    ...withStore({ name: "external/db", isPlaced: true }),
    losses: new Map([["external/db", 2]]),
    spec: { external: [{ name: "db", replication }] },
  });
  expect(inputs).toMatchObject([{ field: "external[].replication.lag", isAssumed }]);
});

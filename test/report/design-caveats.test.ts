/** Starts from a hand-made plan without caveats, and expects each change to add its own. */
import { expect, it } from "vitest";
import type { DesignBasis } from "../../src/capacity/designs/basis.ts";
import type { DesignPlan } from "../../src/capacity/designs/plan-designs.ts";
import type { DesignTrial } from "../../src/capacity/designs/trial.ts";
import { NO_FAILURE } from "../../src/capacity/designs/trial.ts";
import { assumptionsOf } from "../../src/report/designs/assumptions.ts";
import { designReasonSentence, notesOf } from "../../src/report/designs/caveats.ts";
import { improvedVerdict, improvementTexts, stricterOf } from "../../src/report/designs/improvement.ts";
import type { ScenarioSpec } from "../../src/scenario/schema/scenario.ts";
import { DB, modelWith, type Partly, partly, SERVICE, WEB } from "../hand-made.ts";

interface Changes extends Partly<DesignPlan> {
  readonly trial?: Partly<DesignTrial>;
  readonly spec?: Partly<ScenarioSpec>;
}

const LOSS = {
  name: "site metro lost",
  classes: ["anySite"],
  site: "metro",
  location: "metro",
  centres: ["a", "b"],
  needsRecovery: true,
} as const;
const RTO = { metric: "rto", of: WEB, atMost: 60, under: ["anySite"] } as const;
const RPO = { ...RTO, metric: "rpo", of: DB };
const STORE = {
  of: DB,
  isPlaced: true,
  backupIn: [],
  application: { serves: "primary", primaryIn: [0], members: [{ role: "member", replicas: 2 }] },
} as const;
const TIMES = { decide: "5m", fence: "1m", addNodes: "1h" };
const ALL_TIMES = { ...TIMES, promote: "1m", promoteAfter: "1m" };
const STATEFUL = modelWith({
  objects: [{ kind: "StatefulSet", metadata: { namespace: "shop", name: "db" } }],
});
const LOST_WRITES = { outcome: { stores: [{ store: DB, rpo: { value: 5 }, lostWrites: null }] } };

/** A month has 730 hours. */
function designAt(price: number, trial: Partly<DesignTrial> = {}) {
  const trials = [
    { failure: LOSS, losesHome: true, carried: 1, judged: {}, caches: [], summary: [], ...trial },
  ];
  return { price, design: { layout: "stretched", stores: [] }, trials } as const;
}

function planWith({ basis, goal, trial, spec, ...fields }: Changes): DesignPlan {
  const usual: Partly<DesignBasis> = {
    model: modelWith(),
    homeSite: "metro",
    home: ["a", "b"],
    remote: ["c"],
    currency: "",
    controlPlanePrice: 1,
    times: TIMES,
    choices: {},
    stores: [],
    pools: [],
    assumptions: [],
    opened: { parsed: { scenario: { spec: { topology: { sites: [] }, ...spec } } } },
  };
  return partly({
    basis: { ...usual, ...basis },
    goal: {
      source: "objectives",
      objectives: [RTO],
      places: [LOSS],
      tested: ["anySite"],
      capacity: 1,
      ...goal,
    },
    best: designAt(1, trial),
    conflict: [],
    shown: [],
    reasons: [],
    untested: [],
    omitted: [],
    tradeOffs: [],
    ...fields,
  });
}

it.each<[string, RegExp, Changes]>([
  ["missing times", /automatic/, { basis: { times: {}, hasEtcd: true } }],
  ["a missing time for etcd", /restoreEtcd/, { basis: { hasEtcd: true } }],
  ["a missing time for a store", /promote/, { basis: { stores: [STORE] } }],
  ["a control plane without a price", /control plane/, { basis: { controlPlanePrice: undefined } }],
  ["an outage of the provider", /provider/, { basis: { model: modelWith({ providerOutage: {} }) } }],
  ["a StatefulSet without a rule", /shop\/db/, { best: undefined, basis: { model: STATEFUL } }],
  [
    "an objective for all failures",
    /under/,
    { best: undefined, spec: { objectives: [{}, { under: "anyNode" }] } },
  ],
  [
    "a store in one site",
    /shop\/db.* metro/,
    { basis: { times: ALL_TIMES, model: modelWith({ placedStores: [{ name: DB, centres: [0, 1] }] }) } },
  ],
  [
    "a relaxed objective",
    /≤ 2m.* 365/,
    { conflict: [{ objective: 0, relaxed: { assessment: designAt(0.5), value: 119.5 } }] },
  ],
  [
    "a primary that could move",
    /primaryIn: \[c\]/,
    {
      best: undefined,
      conflict: [{ objective: 0 }],
      goal: { objectives: [RPO] },
      basis: { stores: [STORE], times: ALL_TIMES },
    },
  ],
  [
    "the price of less capacity",
    /40 %.* 365 .*plan.layouts.capacity: 40%/,
    { otherCapacity: { fraction: 0.4, best: designAt(0.5) } },
  ],
  ["a part of the load", /60 %.* 50 %/, { goal: { capacity: 0.5 }, trial: { carried: 0.6 } }],
  [
    "the price of full capacity",
    /50 %.* 876/,
    {
      goal: { capacity: 0.5 },
      basis: { choices: { capacity: "50%" } },
      trial: { carried: 0.6 },
      otherCapacity: { best: designAt(1.2) },
    },
  ],
  [
    "a capacity that the load raises",
    /50 %/,
    { goal: { capacity: 0.5 }, best: { ...designAt(1), nodes: { capacity: 1 } } },
  ],
  [
    "an outage that no objective covers",
    /shop\/web/,
    {
      trial: {
        judged: {
          harms: [
            { kind: "quorum", of: DB },
            { kind: "service", of: SERVICE },
          ],
        },
      },
    },
  ],
  ["lost writes", /shop\/db.* 5s/, { trial: LOST_WRITES }],
  [
    "three replicas in two centres",
    /shop\/db/,
    {
      best: {
        ...designAt(1, { failure: NO_FAILURE, replicaCentres: { [DB]: ["b", "a", "a"] } }),
        design: { stores: [{ store: STORE, centres: ["a", "b"], replicas: 3 }] },
      },
    },
  ],
])("a plan has a note on %s", (_, values, changes) => {
  const notes = notesOf(planWith(changes));
  expect(notes).toEqual([expect.stringMatching(values)]);
  expect(notes[0]).toMatchSnapshot();
});

it("a plan words the reasons about its objectives and their gaps itself", () => {
  const sentenceOf = (kind: "unappliedObjectives" | "dataLoss", changes: Changes) =>
    designReasonSentence({ kind, of: DB }, planWith(changes));
  expect(sentenceOf("unappliedObjectives", { untested: [RPO] })).toContain("other failures: RPO of shop/db");
  const lost = { trial: LOST_WRITES, reasons: [{ kind: "dataLoss" }] } as const;
  expect(sentenceOf("dataLoss", lost)).toContain("shop/db loses 5s of writes");
  expect(notesOf(planWith(lost))).toEqual([]);
});

it.each<[string, Changes]>([
  ["people whom no recovery needs", { basis: { times: {} }, goal: { places: [] } }],
  ["less capacity at the same price", { otherCapacity: { fraction: 0.4, best: designAt(1) } }],
  ["more capacity than is required", { goal: { capacity: 0.5 } }],
  ["a loss that an objective bounds", { goal: { objectives: [RTO, RPO] }, trial: LOST_WRITES }],
  ["a lost cache", { trial: { caches: [DB], judged: { harms: [{ kind: "data", of: DB }] } } }],
  [
    "the primary's place if only an RTO is missed",
    {
      best: undefined,
      conflict: [{ objective: 0 }],
      goal: { objectives: [RTO, RPO] },
      basis: { stores: [STORE], times: ALL_TIMES },
    },
  ],
])("a plan has no note on %s", (_, changes) => {
  expect(notesOf(planWith(changes))).toEqual([]);
});

it.each<[string, RegExp, Changes]>([
  [
    "an omitted layout",
    /witness/,
    {
      omitted: [
        { layout: "witness", cause: "managed" },
        { layout: "backups", cause: "excluded" },
      ],
    },
  ],
  ["replicated storage", /shop\/db/, { basis: { model: modelWith({ storage: [{ of: DB }] }) } }],
  [
    "added nodes",
    /c\/app/,
    {
      basis: { pools: [{ name: "c/app" }, { name: "c/gpu" }] },
      best: { nodes: { standing: {}, added: { "c/app": 1 } } },
    },
  ],
  ["a runbook", /"dr"/, { basis: { times: { runbook: "dr" } } }],
  ["no time to add nodes", /nodes/, { basis: { times: { decide: "5m", fence: "1m" } } }],
  ["a store without automatic promotion", /promote/, { basis: { stores: [STORE] } }],
  ["an unplaced store", /shop\/db/, { basis: { stores: [{ ...STORE, isPlaced: false }], times: ALL_TIMES } }],
  ["no time to fence", /1m/, { basis: { times: { ...TIMES, fence: undefined } } }],
  ["a StatefulSet without a rule", /copies/, { basis: { model: STATEFUL } }],
  ["declared copies", /spec.data/, { basis: { model: STATEFUL }, spec: { data: [{ of: DB, copies: [] }] } }],
  ["selected pools", /plan.pools/, { spec: { plan: { pools: {} } } }],
  ["a node autoscaler", /autoscaler/, { spec: { clusters: [{ autoscaling: { nodes: {} } }] } }],
])("a plan has an assumption about %s", (_, values, changes) => {
  const usual = assumptionsOf(planWith({}));
  expect(usual).toHaveLength(4);
  const added = assumptionsOf(planWith(changes)).filter((text) => !usual.includes(text));
  expect(added).toEqual([expect.stringMatching(values)]);
  expect(added[0]).toMatchSnapshot();
});

const TRIED = { base: designAt(1), changes: [{ summary: "TTL 5s" }] };
const FIXED = { ...TRIED, reached: { assessment: designAt(1), values: [30], misses: [] } };

it.each([
  [2, 30, 30, "* Fixes"],
  [2, 29, 29, "Fixes"],
  [1, 40, 40, "Fixes"],
])(
  "fixes that reach 30s at a price of 1 compete with a design at %d that reaches %ds",
  (price, value, shown, start) => {
    const plan = planWith({
      improvement: FIXED,
      tradeOffs: [{ stricter: { assessment: designAt(price), value } }],
    });
    expect(stricterOf(0, plan)?.value).toBe(shown);
    expect(improvementTexts(plan)).toEqual([
      `${start}: TTL 5s.`,
      ...(start === "Fixes" ? [expect.stringContaining("a stretched cluster reaches 30s (RTO")] : []),
    ]);
  },
);

it("fixes give a verdict only if they leave no miss", () => {
  const plans = [FIXED, TRIED, { ...FIXED, reached: { misses: [{}] } }].map((improvement) =>
    planWith({ improvement }),
  );
  expect(plans.map(improvedVerdict)).toEqual([
    "With fixes, a stretched cluster does: 730 a month.",
    undefined,
    undefined,
  ]);
});

it.each([
  [8, "730 a month, with 9 nodes instead of the table's 8."],
  [9, "730 a month."],
])("a fixed design of 9 nodes that has %i in the table costs %s", (listed, text) => {
  const sized = (count: number) => ({
    assessment: { ...designAt(1), nodes: { standing: { "a/web": count } } },
  });
  const plan = planWith({ improvement: { reached: { ...sized(9), misses: [] } }, shown: [sized(listed)] });
  expect(improvedVerdict(plan)).toContain(text);
});

it("names a called Service that fails for long in the chosen design", () => {
  const calleeOutages = [{ failure: LOSS.name, of: "service/shop/mail", neededBy: SERVICE, seconds: 400 }];
  const notes = notesOf(planWith({ trial: { outcome: { stores: [], calleeOutages } } }));
  expect(notes).toEqual([expect.stringMatching(/shop\/mail .* 6m 40s/)]);
});

/** Tests which pools a plan sizes, with which limits, prices and machine types. */
import { describe, expect, it } from "vitest";
import { currencyOf, withCandidates } from "../../src/capacity/machine-choice.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import {
  currentCounts,
  keepsZones,
  type PlanPool,
  poolsOf,
  searchPools,
  workersIn,
} from "../../src/capacity/pools.ts";
import { withCounts } from "../../src/capacity/variant.ts";
import type { OpenedScenario } from "../../src/experiments/input/open-scenario.ts";
import type { PriceList } from "../../src/kube/machines/prices.ts";
import type { Scenario } from "../../src/scenario/schema/scenario.ts";
import type { NodePoolInput } from "../../src/scenario/schema/topology.ts";
import { type Partly, partly } from "../hand-made.ts";

type Spec = Partly<Scenario["spec"]>;

function openedWith(nodePools: Partly<NodePoolInput>[], spec: Spec = {}, options: PlanOptions = {}) {
  const topology = {
    sites: [{ name: "eu", centres: [{ name: "eu-1a", nodePools }, { name: "eu-1b" }] }],
    ...spec.topology,
  };
  return partly<OpenedScenario<PlanOptions>>({
    file: "s.yaml",
    options,
    parsed: { scenario: { spec: { ...spec, topology } } },
  });
}

const POOLS = [
  { name: "web", count: 2, price: 3 },
  { name: "db", count: 1 },
  { name: "control", count: 3, taints: [{ key: "node-role.kubernetes.io/control-plane" }] },
];
const MACHINES = { big: { allocatable: { cpu: "8" }, price: 7 } };
const textOf = ({ name, min, max, price, priced }: PlanPool): string =>
  `${name} ${min}-${max} ${price} ${priced}`;

describe("the pools of a plan", () => {
  const poolsFor = (plan: Spec["plan"], options: PlanOptions = {}) =>
    searchPools(openedWith(POOLS, { plan }), options);

  it.each<[string, Spec["plan"], PlanOptions, string[]]>([
    [
      "are all, and the control plane keeps its size",
      undefined,
      {},
      ["eu-1a/web 0-Infinity 3 hourly", "eu-1a/db 0-Infinity 1 none", "eu-1a/control 3-3 0 none"],
    ],
    [
      "are the one of --pool",
      undefined,
      { pool: "eu-1a/control", min: 2, max: 2 },
      ["eu-1a/control 2-2 1 none"],
    ],
    [
      "are those of spec.plan, whose limits and prices come first",
      {
        machines: MACHINES,
        pools: { "eu-1a/web": { min: 4, max: 4, price: 5 }, "eu-1b/new": { machine: "big" } },
      },
      { min: 1, max: 9 },
      ["eu-1a/web 4-4 5 relative", "eu-1b/new 1-9 7 relative"],
    ],
  ])("%s", (_, plan, options, expected) => {
    expect(poolsFor(plan, options).map(textOf)).toEqual(expected);
  });

  it.each<[Spec["plan"], PlanOptions, string]>([
    [undefined, { pool: "eu-1b/web" }, "--pool:"],
    [undefined, { min: 3, max: 2 }, "--min:"],
    [{ pools: { "eu-1a/web": { machine: "big" } } }, {}, "web.machine:"],
    [{ pools: { "eu-1a/web": { min: 3, max: 2 } } }, {}, "web.min:"],
    [{ pools: { "eu-1b/new": {} } }, {}, "eu-1b/new"],
    [{ machines: MACHINES, pools: { "us/new": { machine: "big" } } }, {}, "us/new"],
    [{ ratios: [{ "eu-1a/web": 1, "eu-1a/gone": 1 }] }, {}, "eu-1a/gone"],
  ])("refuse %j with %j", (plan, options, field) => {
    expect(() => poolsFor(plan, options)).toThrow(field);
    expect(() => poolsFor(plan, options)).toThrowErrorMatchingSnapshot();
  });

  it("can be a single one of spec.plan, and have a type only if one is known", () => {
    expect(poolsFor({ pools: { "eu-1a/db": { max: 2 } } })).toStrictEqual([
      { name: "eu-1a/db", group: "db", priced: "none", min: 0, max: 2, price: 1 },
    ]);
    expect(poolsFor({ machines: MACHINES, pools: { "eu-1a/db": { machine: "big" } } })[0]?.type).toBe("big");
  });

  it("must exist", () => {
    expect(() => searchPools(openedWith([]), {})).toThrow("spec.topology");
    expect(() => searchPools(openedWith([]), {})).toThrowErrorMatchingSnapshot();
  });

  it("are grouped by their names without the zone", () => {
    const pools = ["apps-eu-1a", "apps-1a", "apps-a", "apps-b", "data"].map((name) => ({ name }));
    expect(searchPools(openedWith(pools), {}).map(({ group }) => group)).toEqual([
      "apps",
      "apps",
      "apps",
      "apps-b",
      "data",
    ]);
  });

  it("count workers only, and keep every zone only for the loss of one, and without explicit limits", () => {
    expect(workersIn(poolsFor(undefined), { "eu-1a/web": 4, "eu-1a/control": 3 })).toBe(4);
    const keeps = (spec: Spec, ...survive: Parameters<typeof keepsZones>[1]) =>
      keepsZones(partly<Scenario>({ spec }), survive);
    expect([
      keeps({}, "anyNode", "anySite"),
      keeps({}, "anyCentre"),
      keeps({}, "anyRack"),
      keeps({ plan: { pools: {} } }, "anySite"),
    ]).toEqual([true, true, false, false]);
  });

  it("get the tried counts and machines, without a node autoscaler", () => {
    const plan = {
      machines: MACHINES,
      pools: { "eu-1a/db": { machine: "big" }, "eu-1b/new": { machine: "big" } },
    };
    const { scenario } = openedWith(
      POOLS.slice(0, 2).map((pool) => ({ ...pool, max: 9 })),
      { plan, autoscaling: { nodes: {} } },
    ).parsed;
    expect(currentCounts(scenario)).toEqual({ "eu-1a/web": 2, "eu-1a/db": 1, "eu-1b/new": 0 });
    const tried = withCounts(scenario, { "eu-1a/db": 5, "eu-1b/new": 6, "eu-1b/unknown": 7 });
    expect(poolsOf(tried).map(({ zone, pool }) => ({ zone, ...pool }))).toEqual([
      { zone: "eu-1a", name: "web", count: 2, price: 3 },
      { zone: "eu-1a", name: "db", count: 5, allocatable: { cpu: "8" } },
      { zone: "eu-1b", name: "new", count: 6, allocatable: { cpu: "8" } },
    ]);
    expect(tried.spec.autoscaling).toEqual({});
  });
});

describe("the machine types of a plan", () => {
  const priceList = (currency: string, ...types: string[]): PriceList => ({
    currency,
    prices: types.map((type, index) => ({
      type,
      capacityType: "on-demand",
      location: "",
      hourly: index + 1,
    })),
  });
  const PRICES = priceList("", "m5.large", "m5.xlarge", "m6g.large", "g4dn.xlarge");

  function candidatesFor(pool: Partly<NodePoolInput>, patterns: string[], prices: PriceList | undefined) {
    const opened = openedWith([
      { name: "web", count: 2, instanceType: "m5.large", ...pool },
      ...POOLS.slice(2),
    ]);
    const { scenario, pools } = withCandidates(
      opened.parsed.scenario,
      searchPools(opened, {}, prices),
      patterns,
      prices,
    );
    return {
      pools: pools.filter(({ isControlPlane }) => !isControlPlane).map(textOf),
      added: poolsOf(scenario)[2]?.pool,
    };
  }

  it.each([
    ["m5.large", ["eu-1a/web 0-Infinity 1 hourly", "eu-1a/web-m5-xlarge 0-Infinity 2 hourly"]],
    [
      "c5.large",
      [
        "eu-1a/web 0-0 1 none",
        "eu-1a/web-m5-large 0-Infinity 1 hourly",
        "eu-1a/web-m5-xlarge 0-Infinity 2 hourly",
      ],
    ],
    ["g5.xlarge", ["eu-1a/web 0-0 1 none", "eu-1a/web-g4dn-xlarge 0-Infinity 4 hourly"]],
  ])(
    "are added next to a pool of %s if they have a price and match its GPUs, and replace a pool without a price",
    (instanceType, expected) => {
      expect(candidatesFor({ instanceType }, ["m5.*,g4dn.xlarge"], PRICES).pools).toEqual(expected);
    },
  );

  it("keep the role, the disk and the extra reservation of their pool", () => {
    const labels = {
      role: "web",
      "beta.kubernetes.io/arch": "amd64",
      "node.kubernetes.io/instance-type": "m5.large",
    };
    const { added } = candidatesFor(
      { labels, allocatable: { cpu: "1430m", "ephemeral-storage": "9Gi" } },
      ["m6g.large"],
      PRICES,
    );
    expect(added?.labels).toEqual({
      role: "web",
      "beta.kubernetes.io/arch": "arm64",
      "seatrial.dev/node-pool": "web",
    });
    // Both types have two CPUs.
    expect(added).toMatchObject({ count: 0, allocatable: { cpu: "1430m", "ephemeral-storage": "9Gi" } });
    expect(added?.allocatable).not.toHaveProperty("memory");
  });

  it("keep a pod limit that their pool has lowered, and shorten a long name to 30 characters", () => {
    const { added } = candidatesFor(
      { name: "w".repeat(31), allocatable: { pods: "20" } },
      ["m5.xlarge"],
      PRICES,
    );
    expect(added).toMatchObject({ name: `${"w".repeat(30)}-m5-xlarge`, allocatable: { pods: "20" } });
  });

  it.each([
    ["m5.large", undefined, "--prices"],
    ["m5.lareg", PRICES, '"m5.large"'],
    ["c5.*", PRICES, '"c5.*"'],
    ["g4dn.xlarge", PRICES, "--types"],
  ])("refuse %s in case %#", (pattern, prices, value) => {
    expect(() => candidatesFor({}, [pattern], prices)).toThrow(value);
    expect(() => candidatesFor({}, [pattern], prices)).toThrowErrorMatchingSnapshot();
  });

  it("have the currency of the option, the scenario or the price file, which must agree", () => {
    const currency = (
      option: string | undefined,
      stated: string | undefined,
      inFile: string,
      pools = POOLS,
    ) => {
      const opened = openedWith(
        pools,
        { topology: { currency: stated } },
        option === undefined ? {} : { currency: option },
      );
      return currencyOf(opened, searchPools(opened, {}), priceList(inFile));
    };
    expect([
      currency("EUR", "USD", ""),
      currency(undefined, "USD", "", POOLS.slice(1)),
      currency(undefined, undefined, "CHF"),
    ]).toEqual(["EUR", "USD", "CHF"]);
    expect(() => currency(undefined, "USD", "CHF")).toThrow("s.yaml: spec.topology.currency: expected CHF");
    expect(() => currency("1 2", undefined, "")).toThrow('got "1 2"');
    const withoutPrices = () => currency("EUR", undefined, "", POOLS.slice(1));
    expect(withoutPrices).toThrow("--currency:");
    expect(withoutPrices).toThrowErrorMatchingSnapshot();
  });
});

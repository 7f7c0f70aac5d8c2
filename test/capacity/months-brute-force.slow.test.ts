/**
 * Compares the total cost of monthly plans with a search over every schedule. The test decides by itself whether pods fit,
 * and prices owned, rented and committed nodes by itself. `SEATRIAL_CASES=200` runs more cases.
 */
import { range, sum } from "d3-array";
import { afterAll, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { MultiPoolReport } from "../../src/capacity/multi-pool-report.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { Workspace } from "../app/cli/harness.ts";

const CASES = Number(process.env.SEATRIAL_CASES ?? 4);
const MONTHS = 4;
const NODES_MAX = 7;

const workspace = new Workspace();
afterAll(() => workspace.remove());

function caseOf(seed: number) {
  const random = new RandomStreams(String(seed)).stream("brute force");
  const pools = [4, 6 + 2 * random.below(4)].map((cores, index) => ({
    name: `p${index}`,
    cores,
    count: random.below(3),
    price: (cores * (6 + random.below(9))) / 100,
    isOwned: random.below(2) === 0,
    // One pool can always deliver, so that no month is short.
    leadMonths: index === 0 ? random.below(3) : 0,
    lifetimeMonths: 2 + random.below(4),
    lastMonth: 1 + random.below(6),
    discount: random.below(2) * 0.35,
  }));
  // Each fourth case has pods of two sizes, for which the plan need not be the cheapest.
  const sizes = seed % 4 === 3 ? [3, 1] : [1 + random.below(2)];
  return { pools, sizes, replicas: range(MONTHS + 1).map(() => 1 + random.below(sizes.length > 1 ? 5 : 10)) };
}

type Case = ReturnType<typeof caseOf>;
type Pool = Case["pools"][number];

/** Whether the pods can be packed on the nodes that the loss of the largest one leaves. */
function fits(
  { pools, sizes: [size = 1, small] }: Case,
  counts: readonly number[],
  replicas: number,
): boolean {
  const left = pools.flatMap(({ cores }, index) => range(counts[index] ?? 0).map(() => cores)).slice(0, -1);
  return (
    sum(left, (cores) => Math.floor(cores / size)) >= replicas &&
    sum(left) >= replicas * (size + (small ?? 0))
  );
}

/** Lists every series of sizes that the pool can have, each with its lowest cost. */
function seriesOf(pool: Pool): { counts: number[]; cost: number }[] {
  const choices = range(MONTHS).reduce<number[][]>(
    (all) => all.flatMap((earlier) => range(NODES_MAX + 1).map((count) => [...earlier, count])),
    [[]],
  );
  return choices.flatMap((counts) => {
    const bought: number[] = [];
    for (const [index, count] of counts.entries()) {
      const held =
        (index < pool.lastMonth ? pool.count : 0) +
        sum(bought.slice(Math.max(0, index - pool.lifetimeMonths + 1)));
      if (pool.isOwned && count < held) return [];
      if (index < pool.leadMonths && count > (pool.isOwned ? held : (counts[index - 1] ?? pool.count)))
        return [];
      bought.push(count - held);
    }
    const discount = pool.isOwned ? 0 : pool.discount;
    const costs = range(NODES_MAX + 1).map((committed) =>
      sum(counts, (count) => committed * (1 - discount) + Math.max(0, count - committed)),
    );
    return { counts, cost: pool.price * Math.min(...costs) };
  });
}

function cheapestOf(one: Case): number {
  const [first = [], second = []] = one.pools.map((pool) => seriesOf(pool).sort((a, b) => a.cost - b.cost));
  const isEnough = one.replicas
    .slice(1)
    .map((replicas) =>
      range(NODES_MAX + 1).map((a) => range(NODES_MAX + 1).map((b) => fits(one, [a, b], replicas))),
    );
  const costs = first.map(({ counts, cost }) => {
    const other = second.find((own) =>
      isEnough.every((table, at) => table[counts[at] ?? 0]?.[own.counts[at] ?? 0]),
    );
    return cost + (other?.cost ?? Number.POSITIVE_INFINITY);
  });
  return Math.min(...costs);
}

function scenarioOf({ pools, sizes, replicas }: Case): string {
  const nodePools = pools.map((pool) => ({
    name: pool.name,
    count: pool.count,
    price: pool.price,
    allocatable: { cpu: String(pool.cores), memory: "64Gi" },
    procurement: {
      leadTime: `${pool.leadMonths}mo`,
      ...(pool.isOwned
        ? { lifetime: `${pool.lifetimeMonths}mo`, endOfLife: `2027-0${pool.lastMonth}` }
        : { commitment: { discount: pool.discount, term: `${MONTHS}mo` } }),
    },
  }));
  const objects = sizes.map((cpu) => {
    const labels = { app: `w${cpu}` };
    const containers = [{ name: "main", image: "app", resources: { requests: { cpu } } }];
    const template = { metadata: { labels }, spec: { containers } };
    const spec = { replicas: replicas[0], selector: { matchLabels: labels }, template };
    return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: labels.app }, spec };
  });
  const topology = { regions: [{ name: "r", zones: [{ name: "a", nodePools }] }] };
  const spec = { horizon: "15m", controlPlane: { managed: true }, topology, workload: { objects } };
  return JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "random" },
    spec,
  });
}

it.each(range(CASES))(
  "costs what the cheapest schedule costs, or states a bound below that (seed %i)",
  async (seed) => {
    const one = caseOf(seed);
    const forecast = ["month,load", ...one.replicas.map((count, month) => `${month},${count}`)].join("\n");
    const { code, stdout, stderr } = await workspace.inProcess(
      ...["plan", workspace.write("scenario.yaml", scenarioOf(one)), "--survive", "anyNode", "--no-simulate"],
      ...[
        "--forecast",
        workspace.write("forecast.csv", forecast),
        "--start",
        "2027-01",
        "--max",
        String(NODES_MAX),
      ],
      ...["--out", "out"],
    );
    expect(code, stdout + stderr).toBe(0);
    const report = JSON.parse(workspace.read("out/plan.json")) as MultiPoolReport;
    const { months, bound } = present(report.byMonth, "months were asked for");
    const [total, cheapest] = [sum(months.slice(1), ({ cost }) => cost), cheapestOf(one)];
    for (const { month, counts } of months.slice(1))
      expect(fits(one, Object.values(counts), one.replicas[month] ?? 0), `month ${month}`).toBe(true);
    if (one.sizes.length === 1) expect(bound).toBeCloseTo(cheapest, 6);
    // With both kinds, the plan may rent for more, instead of buying a machine that would be idle after the last month.
    if (one.sizes.length === 1 && one.pools[0]?.isOwned === one.pools[1]?.isOwned)
      expect(total).toBeCloseTo(cheapest, 6);
    expect(total).toBeGreaterThan(cheapest - 1e-6);
    expect(bound).toBeLessThan(cheapest + 1e-6);
    expect(stdout).toMatch(
      total < (bound ?? 0) + 1e-6 ? /No plan .*costs less/ : /The cost is .* above a lower bound/,
    );
  },
);

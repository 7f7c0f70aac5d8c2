/** Tests that a layout gains nothing by a value that its runs do not have. */
import { expect, it } from "vitest";
import { rankLayouts } from "../../../src/assessment/choice/layouts/layout-ranking.ts";
import type { LayoutView } from "../../../src/assessment/choice/layouts/layouts-view.ts";
import { measurement } from "../../../src/base/metrics/metric-table.ts";
import type { MetricValue } from "../../../src/base/metrics/replication.ts";
import { inputOf, runOf } from "../../report/hand-made-runs.ts";

const DB = "statefulset/shop/db";

interface Traits {
  readonly rtoSeconds: number;
  readonly etcdMs?: number;
  readonly mode?: string;
  readonly metrics?: readonly MetricValue[];
}

function layout(name: string, { rtoSeconds, etcdMs, mode, metrics = [] }: Traits): LayoutView {
  const run = runOf(0, [{ name: "web", seconds: rtoSeconds }]);
  const result = inputOf([{ ...run, metrics: [...run.metrics, ...metrics] }], [], { policies: ["default"] });
  return {
    name,
    question: "",
    sketch: { sites: [], clusters: [], replication: mode === undefined ? [] : [{ of: DB, pods: 2, mode }] },
    latencies: etcdMs === undefined ? [] : [{ centre: "a", medianUs: 1_000 * etcdMs }],
    cells: [{ failure: "outage", result }],
  };
}

const losing = (seconds: number, of = DB) => ({ metrics: [measurement("rpo", of, seconds)] });
const writing = (mode: string, ms: number) => ({ mode, metrics: [measurement("writeLatency", DB, ms)] });

it.each<[string, string, Partial<Traits>, Partial<Traits>]>([
  ["etcd writes faster", "slow by writes", { etcdMs: 30 }, { etcdMs: 4 }],
  ["control plane is managed", "quick by recovery", { etcdMs: 30 }, {}],
  ["store writes faster", "slow by writes", writing("sync", 30), writing("async", 1)],
  ["store has no write latency", "quick by recovery", writing("sync", 30), { mode: "async" }],
  ["store loses less", "slow by data", losing(5), losing(0)],
  ["file describes no data", "quick by recovery", losing(5), {}],
  ["rival restores etcd", "slow by data", losing(5, "etcd/objects"), {}],
])("if the slow layout's %s, the choice is %s", (_, expected, quick, slow) => {
  const layouts = [
    layout("quick", { rtoSeconds: 60, ...quick }),
    layout("slow", { rtoSeconds: 300, ...slow }),
  ];
  const { chosen, steps } = rankLayouts({ layouts, replications: 1 });
  expect(`${chosen.map(({ name }) => name)} by ${steps.map(({ merit }) => merit)}`).toBe(expected);
});

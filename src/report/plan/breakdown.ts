/** "Why this many": the steps from the sum of the requests to the plan, as sentences and as a table. */

import { counted, type TextTable } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { SetBreakdown, StepName } from "../../capacity/breakdown.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { monthName } from "./months.ts";
import { poolNames, unitOf } from "./resources.ts";
import { rulesText } from "./rule-costs.ts";
import { lossesText, type Terms } from "./words.ts";

export interface BreakdownAnswer {
  readonly title: string;
  /** For the terminal, the most useful first. */
  readonly sentences: readonly string[];
  readonly table: TextTable;
}

/** More sets of nodes than this get no columns of their own. */
const COLUMNS_MAX = 4;

export function breakdownAnswer(report: MultiPoolReport, terms: Terms): BreakdownAnswer | undefined {
  const { sets = [], month } = report.breakdown ?? {};
  if (sets.length === 0) return undefined;
  const used = report.pools.filter(({ name }) => sets.some(({ pools }) => pools.includes(name)));
  const nameOf = ({ pools }: SetBreakdown): string => listText(poolNames(used, pools), 2);
  const sum = (of: (set: SetBreakdown) => number): number => sets.reduce((all, set) => all + of(set), 0);
  const nodesFor = (step: StepName): number => sum(({ steps }) => steps[step] ?? 0);
  const divisions = sets.flatMap((set) => divisionText(set, sets.length > 1 ? ` ${nameOf(set)}` : ""));
  const gaps = gapsText(sets, nameOf);
  const loss = `the loss of ${lossesText(report.survive, terms)}`;
  const all: [step: StepName, name: string, explanation: string][] = [
    ["requests", "requests", divisions.join("; ")],
    ["daemonSets", "DaemonSets", "Their pods take a part of every node."],
    [
      "packing",
      "fragmentation",
      `Free capacity is split into ${gaps}. Larger nodes or smaller pods may help, unless a later step needs these nodes too.`,
    ],
    [
      "rules",
      `${nodesFor("dearestRule") > 0 ? "other " : ""}placement rules`,
      "Required spread and affinity, node selectors and host ports.",
    ],
    ["loss", loss, "They replace the lost nodes, and keep replicas apart."],
    [
      "lossPacking",
      "fragmentation after the loss",
      "The scheduler spreads pods, which leaves only small gaps.",
    ],
    ["drain", "the drain", "The evicted pods need other nodes, also those of StatefulSets."],
    ["headroom", "headroom", "The requests stay within --utilisation."],
    [
      "dearestRule",
      rulesText(report.ruleCosts?.dearest.rules ?? []),
      "These nodes are not needed in a plan without it.",
    ],
    ["rest", ...restOf(report)],
  ];
  const steps = all.filter(([step]) => nodesFor(step) > 0);
  const when = report.byMonth && month !== undefined ? ` in ${monthName(report.byMonth, month)}` : "";
  const total = sum(({ nodes }) => nodes);
  const title = `Why ${counted(total, "node")}${when}`;
  const fragmented = nodesFor("packing") + nodesFor("lossPacking");
  const parts = all.flatMap(([step, name]) => {
    const nodes = step === "packing" ? fragmented : nodesFor(step);
    return nodes === 0 || step === "lossPacking" ? [] : `${nodes} for ${name}`;
  });
  const columns = sets.length > 1 && sets.length <= COLUMNS_MAX ? sets : [];
  const cells = (of: (set: SetBreakdown) => number): string[] => [...columns.map(of), sum(of)].map(String);
  return {
    title,
    sentences: [
      `${title}: ${listText(parts, parts.length)}.`,
      ...(divisions.length > 0
        ? [`Requests: ${divisions.slice(0, 2).join("; ")}${divisions.length > 2 ? "; ..." : "."}`]
        : []),
      ...(fragmented > 0 ? [`Fragmentation: the scheduler leaves ${gaps}.`] : []),
    ],
    table: {
      header: ["NEEDED FOR", ...columns.map(nameOf), "NODES", "WHY"],
      rows: [
        ...steps.map(([step, name, why]) => [name, ...cells((set) => set.steps[step] ?? 0), why]),
        ["the plan", ...cells(({ nodes }) => nodes), ""],
      ],
      endsWithText: true,
    },
  };
}

/** For example `630 cores / 15.89 a node = 40`. */
function divisionText({ division }: SetBreakdown, where: string): string[] {
  if (division === undefined) return [];
  const { resource, requested, onOtherNodes, perNode, nodes } = division;
  const { amount } = unitOf(resource);
  const all = amountText(resource, requested);
  const left = onOtherNodes === 0 ? all : `(${all} - ${amount(onOtherNodes)} on other nodes)`;
  return [`${left} / ${amount(perNode)} a node = ${nodes}${where}`];
}

/** Names the largest pod of each set of nodes, starting with the set that loses most to fragmentation. */
function gapsText(sets: readonly SetBreakdown[], nameOf: (set: SetBreakdown) => string): string {
  const lost = ({ steps }: SetBreakdown): number => (steps.packing ?? 0) + (steps.lossPacking ?? 0);
  const sizes = sets
    .toSorted((a, b) => lost(b) - lost(a))
    .flatMap((set) => {
      if (set.division === undefined || lost(set) === 0) return [];
      const where = sets.length > 1 ? ` (${counted(lost(set), "node")} of ${nameOf(set)})` : "";
      return amountText(set.division.resource, set.division.largestPod) + where;
    });
  return `gaps too small for ${sizes.length > 0 ? `pods of up to ${listText(sizes, 2)}` : "a pod"}`;
}

function amountText(resource: string, value: number): string {
  const { unit, amount } = unitOf(resource);
  if (resource === "cpu") return counted(amount(value), "core");
  return `${amount(value)} ${unit === "count" ? "" : `${unit} of `}${resource}`;
}

/** Names what can have added the nodes that no step explains. */
function restOf({ breakdown, byMonth, byPlacement, plan }: MultiPoolReport): [name: string, why: string] {
  if (breakdown?.isBySums)
    return ["all else", "The cluster is large, so the steps above are lower bounds from sums."];
  const isBought = (pool: string) =>
    byMonth?.orders.some((order) => order.pool === pool && order.ruleNodes !== order.nodes);
  const pools = (breakdown?.sets ?? []).flatMap((set) => (set.steps.rest ? set.pools : []));
  if (pools.every((pool) => byMonth?.procurement[pool]?.ownership === "owned" && !isBought(pool)))
    return breakdown?.sets.every(({ steps }) => !steps.rest || steps.dearestRule)
      ? [
          "owned nodes that only the rule uses",
          "Without the rule, these would be spare, but owned nodes stay.",
        ]
      : ["spare owned nodes", "By placement, the pods fit without these, but owned nodes stay."];
  const causes = [
    byMonth && "nodes kept from other months",
    (byMonth ? byMonth.simulated.length > 0 : byPlacement) && "the simulation",
    (byMonth ?? !(plan.search.proven || byPlacement)) && "an inexact search",
    "pool limits",
  ].filter(Boolean);
  const name = byMonth === undefined ? causes.join(" or ") : "other reasons";
  return [name, `By placement, the pods fit without these. Possible causes: ${causes.join(", ")}.`];
}

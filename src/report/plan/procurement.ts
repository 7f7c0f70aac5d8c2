/** Says which pools a plan takes for owned and which for rented, and what it assumes where the file is silent. */

import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { Procurement } from "../../capacity/months/procurement.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { kindsOf } from "./months.ts";
import { purchasesOf } from "./purchases.ts";
import { poolNames } from "./resources.ts";

const BASES: Readonly<Record<Procurement["basis"], string>> = {
  file: "",
  cloud: ", as they are in a cloud",
  autoscaler: ", as a node autoscaler scales them",
  default: ", as they have no cloud provider or node autoscaler",
};

/** Whether the plan weighs a purchase or a commitment against the load after its last month. */
export function usesOutlook({ procurement, commitments }: MonthlyPlan): boolean {
  const kinds = new Set(Object.values(procurement).map(({ ownership }) => ownership));
  return kinds.size > 1 || commitments.some((one) => one.plannedMonths < one.termMonths);
}

export function procurementAssumptions(report: MultiPoolReport, plan: MonthlyPlan): string[] {
  const pools = kindsOf(report, plan)
    .flatMap((kind) => kind.pools)
    .flatMap((pool) => {
      const terms = plan.procurement[pool.name];
      return terms === undefined || pool.isControlPlane ? [] : { ...pool, terms };
    });
  const nodesOf = (some: typeof pools): string => {
    if (some.length === pools.length) return "the nodes";
    const names = some.map(({ name }) => name);
    return `the nodes of ${listText(poolNames(pools, names))}`;
  };
  const about = (some: typeof pools, text: (nodes: string) => string): string[] =>
    some.length === 0 ? [] : [text(nodesOf(some))];
  const ownership = [...Map.groupBy(pools, ({ terms }) => terms.ownership)].map(([kind, same]) => {
    const basis = same.map(({ terms }) => terms.basis).find((one) => one !== "file") ?? "file";
    const fate = kind === "owned" ? "and stay until their end of life" : "and follow the load";
    return `${nodesOf(same)} are ${kind} ${fate}${BASES[basis]}`;
  });
  const isInferred = pools.some(({ terms }) => terms.basis !== "file");
  const unsized = Object.keys(report.now).filter((name) => report.now[name] && !plan.procurement[name]);
  const { orders } = purchasesOf(plan);
  const bought = pools.filter(({ name }) => orders.some(({ pool }) => pool === name));
  const owned = pools.flatMap(({ terms }) => (terms.ownership === "owned" ? terms : []));
  const lifetimes = new Set(
    owned.flatMap(({ purchasePrice, lifetimeMonths }) => (purchasePrice ? lifetimeMonths : [])),
  );
  return [
    ...(ownership.length === 0
      ? []
      : [`${ownership.join("; ")}${isInferred ? " (procurement.ownership)" : ""}`]),
    ...about(
      bought.filter(({ terms }) => terms.leadMonths === undefined),
      (nodes) => `${nodes} arrive at once (procurement.leadTime)`,
    ),
    ...about(
      bought.filter(({ terms }) => terms.ownership === "owned" && terms.purchasePrice === undefined),
      (nodes) => `${nodes} are paid for by the hour (procurement.purchasePrice)`,
    ),
    ...about(
      pools.filter(
        ({ name, terms }) => report.now[name] && terms.ownership === "owned" && terms.endOfLife.length === 0,
      ),
      (nodes) => `${nodes} that run today outlast the plan (procurement.endOfLife)`,
    ),
    ...(unsized.length === 0
      ? []
      : [`the counts and costs leave out ${listText(unsized)}, which the plan does not size`]),
    ...(usesOutlook(plan) ? ["after the plan, the load repeats its last year on top of its trend"] : []),
    ...(lifetimes.size === 1
      ? [`a purchase is spread over ${counted([...lifetimes][0] ?? 0, "month")}`]
      : []),
  ];
}

/** Lists the inputs of a plan for its report. */

import { counted, type TextTable } from "../../base/text-table.ts";
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import { VERSION } from "../../base/version.ts";
import { boundsText, listText } from "../../base/words.ts";
import type { ProjectionReport } from "../../capacity/months/exceptions.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import { ALL } from "../../capacity/months/projection.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import type { PlanPool } from "../../capacity/pools.ts";
import type { Note } from "../data/report.ts";
import { type Money, moneyOf } from "./money.ts";
import { monthName } from "./months.ts";
import { claimText } from "./multi-pool.ts";
import { amountText } from "./usage.ts";
import { percent, rounded } from "./words.ts";

/** A longer list of files or growth rates ends with their number. */
const NAMES_MAX = 12;

export function inputNotes(plan: CapacityPlan): Note[] {
  const { files, seed } = plan.inputs;
  const report = plan.kind === "multiPool" ? plan.report : undefined;
  const projection = (report?.byMonth ?? report?.growth)?.projection;
  const lines = [
    `The nodes must ${report ? claimText(report, 2, plan.terms) : "meet the objectives"}.`,
    ...(projection ? [`Load as a multiple of today's: ${factorsText(projection)}.`] : []),
    `Files: ${listText(files, NAMES_MAX)}.`,
    `Seatrial ${VERSION}, seed ${seed}, policy ${plan.report.policy ?? "default"}, scheduled as in Kubernetes ${plan.kubernetesVersion}.`,
  ];
  return [{ text: "", table: poolTable(plan) }, ...lines.map((text) => ({ text }))];
}

/** Pools with the same name and facts share a row. */
function poolTable(plan: CapacityPlan): TextTable {
  const priced = plan.kind === "multiPool" ? plan.report : plan.priced;
  const byMonth = plan.kind === "multiPool" ? plan.report.byMonth : undefined;
  const money = moneyOf(priced);
  const factsOf = ({ name, type, price, priced: basis }: PlanPool): string[] => {
    const { cpu = 0, memory = 0 } = plan.inputs.sizes[name] ?? {};
    const size = `${rounded(cpu)} CPU, ${amountText(memory, "memory")}`;
    const priceText = `${money.prefix}${Number(price.toPrecision(6))}${basis === "hourly" ? " an hour" : ""}`;
    const facts = [type === undefined ? size : `${type}: ${size}`, basis === "none" ? "no price" : priceText];
    return byMonth ? [...facts, procurementText(byMonth, name, price, money)] : facts;
  };
  const alike = Map.groupBy(priced.pools, (pool) => [pool.group, ...factsOf(pool)].join());
  const rows = [...alike.values()].map((pools) => {
    const today = pools.map(({ name }) => `${priced.now[name] ?? 0} in ${name.split("/")[0]}`);
    return pools.slice(0, 1).flatMap((pool) => [pool.group, today.join(", "), ...factsOf(pool)]);
  });
  const header = ["POOL", "NODES TODAY", "ALLOCATABLE", "PRICE", ...(byMonth ? ["PROCUREMENT"] : [])];
  return { header, rows, labelColumns: header.length };
}

function procurementText(plan: MonthlyPlan, pool: string, hourly: number, money: Money): string {
  const own = plan.procurement[pool];
  const lead = own?.leadMonths ? `lead time ${counted(own.leadMonths, "month")}` : "no lead time";
  if (own?.ownership !== "owned") {
    const { discount, termMonths = 0 } = own?.commitment ?? {};
    const offer = discount
      ? `; ${percent(discount)} less if committed for ${counted(termMonths, "month")}`
      : "";
    return `rented; ${lead}${offer}`;
  }
  const { purchasePrice, lifetimeMonths } = own;
  const running = hourly * HOURS_PER_MONTH - (purchasePrice ?? 0) / lifetimeMonths;
  const price =
    purchasePrice === undefined
      ? ""
      : `, ${money.whole(purchasePrice)} to buy, ${money.whole(running)} a month to run`;
  const ends = own.endOfLife.map(({ month, nodes }) => `; ${nodes} retired after ${monthName(plan, month)}`);
  return `owned${price}; lifetime ${counted(own.lifetimeMonths, "month")}; ${lead}${ends.join("")}`;
}

function factorsText({ rate, rateOf, factors }: ProjectionReport): string {
  const texts = factors.map(({ name, min, max }) => {
    const [subject, own] = name === ALL ? ["workloads in general", rate] : [name, rateOf[name]];
    const source = own === undefined ? "forecast" : `${percent(own)} a month`;
    return `${subject} ${boundsText([min, max], (factor) => factor.toFixed(2))} (${source})`;
  });
  return listText(texts, NAMES_MAX);
}

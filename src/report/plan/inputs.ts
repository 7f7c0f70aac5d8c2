/** Lists the inputs of a plan for its report. */

import type { TextTable } from "../../base/text-table.js";
import { groupedBy } from "../../base/units/lists.js";
import { VERSION } from "../../base/version.js";
import { boundsText, listText } from "../../base/words.js";
import type { ProjectionReport } from "../../capacity/months/exceptions.js";
import { ALL } from "../../capacity/months/projection.js";
import type { CapacityPlan } from "../../capacity/plan-capacity.js";
import type { PlanPool } from "../../capacity/pools.js";
import type { Note } from "../data/report.js";
import { moneyOf } from "./money.js";
import { claimText } from "./multi-pool.js";
import { amountText } from "./usage.js";
import { percent, rounded } from "./words.js";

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
  const money = moneyOf(priced);
  const factsOf = ({ name, type, price, priced: basis }: PlanPool): string[] => {
    const { cpu = 0, memory = 0 } = plan.inputs.sizes[name] ?? {};
    const size = `${rounded(cpu)} CPU, ${amountText(memory, "memory")}`;
    const priceText = `${money.prefix}${Number(price.toPrecision(6))}${basis === "hourly" ? " an hour" : ""}`;
    return [type === undefined ? size : `${type}: ${size}`, basis === "none" ? "no price" : priceText];
  };
  const alike = groupedBy(priced.pools, (pool) => [pool.group, ...factsOf(pool)].join());
  const rows = [...alike.values()].map((pools) => {
    const today = pools.map(({ name }) => `${priced.now[name] ?? 0} in ${name.split("/")[0]}`);
    return pools.slice(0, 1).flatMap((pool) => [pool.group, today.join(", "), ...factsOf(pool)]);
  });
  return { header: ["POOL", "NODES TODAY", "ALLOCATABLE", "PRICE OF A NODE"], rows, labelColumns: 4 };
}

function factorsText({ rate, rateOf, factors }: ProjectionReport): string {
  const texts = factors.map(({ name, min, max }) => {
    const [subject, own] = name === ALL ? ["workloads in general", rate] : [name, rateOf[name]];
    const source = own === undefined ? "forecast" : `${percent(own)} a month`;
    return `${subject} ${boundsText([min, max], (factor) => factor.toFixed(2))} (${source})`;
  });
  return listText(texts, NAMES_MAX);
}

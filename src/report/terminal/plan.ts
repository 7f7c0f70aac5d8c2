/** Formats the output of `seatrial plan` when it sizes several node pools. */

import type { Growth } from "../../analysis/capacity/growth.js";
import type { MultiPoolReport } from "../../analysis/capacity/multi-pool.js";
import type { StaticPlan } from "../../analysis/capacity/plan.js";
import type { Counts, FitResult } from "../../analysis/capacity/plan-cluster.js";
import type { ReplicaPrice } from "../../analysis/capacity/replicas.js";
import { countsText, type SearchPool } from "../../analysis/capacity/search.js";
import type { Survival } from "../../analysis/capacity/survivals.js";
import { constraintsOf } from "../../analysis/snapshot/binding.js";
import { counted, tableLines } from "../../base/text-table.js";
import { type TopologyTerms, termFor } from "../../base/topology-terms.js";
import { capitalised } from "../words.js";

type Terms = TopologyTerms | undefined;

const LOSSES: Readonly<Record<Survival, string>> = {
  anyNode: "node",
  anyRack: "rack",
  anyCentre: "centre",
  anySite: "site",
};

/**
 * Returns one line with the estimated node counts if all pools are resized. It is printed as a hint after the
 * result of a single-pool plan.
 */
export function allPoolsLine(survive: Survival, plan: StaticPlan, terms: Terms): string {
  const { counts, proven } = plan.search;
  const domain = termFor(LOSSES[survive], terms);
  const head = `Sizing all pools to survive the loss of any ${domain}`;
  if (counts === null) return `${head}: none of the node counts tried is enough.`;
  const quality = proven ? "cheapest" : "cheapest found";
  return `${head}: ${countsText(counts)} (the ${quality}, by placement only; --survive any${capitalised(domain)} verifies it by simulation).`;
}

export function multiPoolText(report: MultiPoolReport, terms: Terms): string {
  const { plan } = report;
  const blocks = [
    [
      `${report.name}: nodes needed to run all pods${lossesText(report.survive, terms)}, policy ${report.policy}`,
    ],
    [`The current nodes are ${plan.now.fits ? "enough" : `not enough: ${shortfallText(plan.now, terms)}`}.`],
    resultLines(report, terms),
    proofLines(report, terms),
    ...(report.growth === undefined ? [] : [growthLines(report.growth, terms)]),
    ...(report.headroom === undefined ? [] : [headroomLines(report.headroom, terms)]),
    ...(report.sizes === undefined ? [] : [sizeLines(report.sizes, terms)]),
    ...(report.replicas === undefined ? [] : [replicaLines(report.replicas)]),
    ...(report.rules === undefined ? [] : [ruleLines(report.rules)]),
  ];
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

function lossesText(survive: readonly Survival[], terms: Terms): string {
  if (survive.length === 0) return "";
  return ` after the loss of any ${survive.map((loss) => termFor(LOSSES[loss], terms)).join(" or ")}`;
}

/**
 * Replaces "centre" or "site" in the name of a failure (such as `centre north`) with the scenario's own word,
 * such as "zone". plan.json always keeps the standard words.
 */
function inTerms(text: string, terms: Terms): string {
  return text.replace(/(?<=^|^with )(?:centre|site)(?= )/, (kind) => termFor(kind, terms));
}

/** For example: `with centre north lost, 3 pods stay Pending: …` */
function shortfallText({ lost, left }: FitResult, terms: Terms): string {
  const [binding] = constraintsOf(left);
  const state = lost === undefined ? "" : `with ${inTerms(lost, terms)} lost, `;
  // The counts failed although no pod is Pending. Such a result comes from simulation, typically because lost
  // pods were never replaced.
  if (left.length === 0) return `${state}pods are not replaced`;
  const why = binding === undefined ? "" : `: ${binding.text}`;
  return `${state}${counted(left.length, "pod stays", "pods stay")} Pending${why}`;
}

function resultLines({ plan, pools, now, hopeless }: MultiPoolReport, terms: Terms): string[] {
  const { search, alone, oneLess } = plan;
  if (hopeless !== undefined) return [`No number of nodes is enough: ${inTerms(hopeless, terms)}.`];
  if (search.counts === null) {
    const noResult = `None of the ${search.tried} combinations of node counts tried is enough.`;
    return [noResult, ...(plan.now.fits ? [] : [`Limiting factor: ${shortfallText(plan.now, terms)}.`])];
  }
  const { counts } = search;
  const sum = (of: Counts, by: (pool: SearchPool) => number): number =>
    pools.reduce((total, pool) => total + (of[pool.name] ?? 0) * by(pool), 0);
  const price = (pool: SearchPool): number => pool.price;
  const priced = pools.some((pool) => pool.price !== 1);
  const table = tableLines({
    header: ["pool", "current", "cheapest", "if only this pool changes"],
    rows: [
      ...pools.map(({ name }) => [
        name,
        String(now[name] ?? 0),
        String(counts[name] ?? 0),
        alone[name] === null ? "–" : String(alone[name]),
      ]),
      ["total", String(sum(now, () => 1)), String(sum(counts, () => 1)), ""],
      ...(priced ? [["price", rounded(sum(now, price)), rounded(sum(counts, price)), ""]] : []),
    ],
  });
  const certainty = search.proven
    ? "Every cheaper combination was tried, and none is enough."
    : `This is the cheapest of the ${search.tried} combinations tried; a cheaper one may exist.`;
  const limits = oneLess.flatMap(({ pool, answer }) =>
    answer.fits
      ? [`  one node fewer in ${pool}: also enough, but costs more elsewhere or is outside the limits`]
      : [`  one node fewer in ${pool}: ${shortfallText(answer, terms)}`],
  );
  const worse = search.worseWithMore.map(
    ({ kept, broken }) => `More nodes do not always help here: ${kept} is enough, but ${broken} is not.`,
  );
  return [
    ...table,
    certainty,
    ...worse,
    ...(limits.length === 0 ? [] : ["", "Limiting factors:", ...limits]),
  ];
}

function proofLines({ proofs, simulated, settled }: MultiPoolReport, terms: Terms): string[] {
  if (!simulated) return ["This result is based on placement only; it was not verified by simulation."];
  return [
    settled
      ? "Verified by simulation:"
      : "Inconclusive: simulation did not confirm that these counts are enough and minimal:",
    ...proofs.flatMap(({ counts, pool, lost, met, expected, replications, detail, binding, replay }) => {
      const what = pool === undefined ? "these counts" : `one node fewer in ${pool}`;
      const state = lost === undefined ? "no failure" : `${inTerms(lost, terms)} lost`;
      const surprise = met === expected ? "" : ` (placement predicted ${expected ? "enough" : "not enough"})`;
      return [
        `  ${what}, ${state}: ${met ? "met" : "MISSED"} in ${counted(replications, "replication")}${surprise}: ${detail}`,
        ...(binding === undefined ? [] : [`    ${binding}`]),
        ...(replay === undefined ? [] : [`    ${replay}`]),
        ...(met || expected === met ? [] : [`    with ${countsText(counts)}`]),
      ];
    }),
  ];
}

function growthLines(
  { rate, months, limited, after, alive }: NonNullable<MultiPoolReport["growth"]>,
  terms: Terms,
): string[] {
  const percent = `${rounded(rate * 100)} %`;
  const last = (growth: Growth): string =>
    `${growth.limited ? "more than " : ""}${counted(growth.months, "month")}`;
  return [
    `At ${percent} growth per month, the current nodes last ${last({ months, limited, after })}, or ${last(alive)} if nothing fails.`,
    ...(after === undefined ? [] : [`  In month ${months + 1}, ${shortfallText(after, terms)}.`]),
  ];
}

function headroomLines(headroom: NonNullable<MultiPoolReport["headroom"]>, terms: Terms): string[] {
  const states =
    headroom[0]?.more.map(({ lost }) => (lost === undefined ? "now" : `${inTerms(lost, terms)} lost`)) ?? [];
  return tableLines({
    header: ["more pods that fit", ...states],
    rows: headroom.map(({ workload, more }) => [workload, ...more.map((one) => String(one.more))]),
  });
}

/**
 * Reports how many nodes are needed with each node size. Which size is cheaper depends on the prices, so it
 * also gives the price ratio at which two sizes cost the same.
 */
function sizeLines(sizes: NonNullable<MultiPoolReport["sizes"]>, terms: Terms): string[] {
  const found = sizes.flatMap(({ size, nodes }) => (nodes === null ? [] : [{ size, nodes }]));
  const [first, second] = [...found].sort((a, b) => b.nodes - a.nodes);
  const lines = sizes.map(({ size, nodes }) =>
    nodes === null
      ? `Using only the pools named "${size}": no number of nodes is enough.`
      : `Using only the pools named "${size}", of equal size in every ${termFor("centre", terms)}: ${nodes} nodes.`,
  );
  if (first !== undefined && second !== undefined && second.nodes > 0) {
    const times = rounded(first.nodes / second.nodes);
    lines.push(
      `${second.size} is cheaper than ${first.size} if a node costs less than ${times} times as much.`,
    );
  }
  return lines;
}

function replicaLines(replicas: readonly ReplicaPrice[]): string[] {
  return replicas.map(({ workload, free, next }) => {
    const spare =
      free === 0
        ? ""
        : `The cheapest combination fits ${counted(free, "more replica")} of ${workload} at no extra cost; `;
    const one = free === 0 ? `One more replica of ${workload}` : "the next one";
    return `${spare}${one} ${next === null ? "does not fit with any of the node counts tried" : `costs ${rounded(next)}`}.`;
  });
}

function ruleLines(rules: NonNullable<MultiPoolReport["rules"]>): string[] {
  return rules.map(({ workload, cost }) =>
    cost === null
      ? `With the required spread and pod affinity rules of ${workload} relaxed, none of the node counts tried is enough.`
      : `With the required spread and pod affinity rules of ${workload} relaxed, the cheapest combination would cost ${rounded(cost)}.`,
  );
}

function rounded(value: number): string {
  return String(Number(value.toPrecision(3)));
}

/** A plan of several pools as people read it. */

import type { Answer, Counts } from "../../analysis/capacity/estate.js";
import type { Growth } from "../../analysis/capacity/growth.js";
import type { MultiPoolReport } from "../../analysis/capacity/multi-pool.js";
import type { StaticPlan } from "../../analysis/capacity/plan.js";
import type { ReplicaPrice } from "../../analysis/capacity/replicas.js";
import { countsText, type SearchPool } from "../../analysis/capacity/search.js";
import type { Survival } from "../../analysis/capacity/survivals.js";
import { constraintsOf } from "../../analysis/snapshot/binding.js";
import { counted, tableLines } from "../../base/text-table.js";

const LOSSES: Readonly<Record<Survival, string>> = {
  anyNode: "node",
  anyRack: "rack",
  anyCentre: "centre",
  anySite: "site",
};

/** The joint answer in one line, for those who asked about one pool. */
export function jointLine(survive: Survival, plan: StaticPlan): string {
  const { counts, proven } = plan.search;
  const loss = `with any one ${LOSSES[survive]} lost`;
  if (counts === null) return `All pools at once, ${loss}: no counts that were tried are enough.`;
  const least = proven ? "cheapest" : "cheapest found";
  return `All pools at once, ${loss}, by placement: ${countsText(counts)} (the ${least}; --survive ${survive} proves it).`;
}

export function multiPoolText(report: MultiPoolReport): string {
  const { plan } = report;
  const blocks = [
    [
      `${report.name}: nodes with which everything runs${lossesText(report.survive)}, policy ${report.policy}`,
    ],
    [`Now: ${plan.now.fits ? "enough" : `not enough; ${missingText(plan.now)}`}.`],
    answerLines(report),
    proofLines(report),
    ...(report.growth === undefined ? [] : [growthLines(report.growth)]),
    ...(report.headroom === undefined ? [] : [headroomLines(report.headroom)]),
    ...(report.sizes === undefined ? [] : [sizeLines(report.sizes)]),
    ...(report.replicas === undefined ? [] : [replicaLines(report.replicas)]),
    ...(report.rules === undefined ? [] : [ruleLines(report.rules)]),
  ];
  return blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

function lossesText(survive: readonly Survival[]): string {
  if (survive.length === 0) return "";
  return `, with any one ${survive.map((loss) => LOSSES[loss]).join(" or ")} lost`;
}

/** `with centre north lost 3 pods find no node: …` */
function missingText({ lost, left }: Answer): string {
  const [binding] = constraintsOf(left);
  const state = lost === undefined ? "" : `with ${lost} lost `;
  // Simulation has said so: what was lost is not made again.
  if (left.length === 0) return `${state}pods are not replaced`;
  const why = binding === undefined ? "" : `: ${binding.text}`;
  return `${state}${counted(left.length, "pod finds", "pods find")} no node${why}`;
}

function answerLines({ plan, pools, now, hopeless }: MultiPoolReport): string[] {
  const { search, alone, oneLess } = plan;
  if (hopeless !== undefined) return [`No number of nodes is enough: ${hopeless}.`];
  if (search.counts === null) {
    const most = `No counts of these pools that were tried (${search.tried}) are enough.`;
    return [most, ...(plan.now.fits ? [] : [`What binds: ${missingText(plan.now)}.`])];
  }
  const { counts } = search;
  const sum = (of: Counts, by: (pool: SearchPool) => number): number =>
    pools.reduce((total, pool) => total + (of[pool.name] ?? 0) * by(pool), 0);
  const price = (pool: SearchPool): number => pool.price;
  const priced = pools.some((pool) => pool.price !== 1);
  const table = tableLines({
    header: ["pool", "now", "cheapest", "it alone"],
    rows: [
      ...pools.map(({ name }) => [
        name,
        String(now[name] ?? 0),
        String(counts[name] ?? 0),
        alone[name] === null ? "–" : String(alone[name]),
      ]),
      ["together", String(sum(now, () => 1)), String(sum(counts, () => 1)), ""],
      ...(priced ? [["price", number(sum(now, price)), number(sum(counts, price)), ""]] : []),
    ],
  });
  const certainty = search.proven
    ? "None that is cheaper is enough: all were tried."
    : `The cheapest of ${search.tried} combinations tried; that none is cheaper is not proven.`;
  const bind = oneLess.flatMap(({ pool, answer }) =>
    answer.fits
      ? [`  one less of ${pool}: enough as well, but dearer elsewhere or beyond its limits`]
      : [`  one less of ${pool}: ${missingText(answer)}`],
  );
  const worse = search.worseWithMore.map(
    ({ kept, broken }) => `More is not always better here: ${kept} is enough, ${broken} is not.`,
  );
  return [...table, certainty, ...worse, ...(bind.length === 0 ? [] : ["", "What binds:", ...bind])];
}

function proofLines({ proofs, simulated, settled }: MultiPoolReport): string[] {
  if (!simulated) return ["By placement alone; no simulation has proven it."];
  return [
    settled
      ? "Proven by simulation:"
      : "Undecided: simulation has not proven this answer, or that it is the least:",
    ...proofs.flatMap(({ counts, pool, lost, met, expected, replications, detail, binding, replay }) => {
      const what = pool === undefined ? "the answer" : `one less of ${pool}`;
      const state = lost === undefined ? "nothing lost" : `${lost} lost`;
      const surprise = met === expected ? "" : ` (placement said ${expected ? "enough" : "not enough"})`;
      return [
        `  ${what}, ${state}: ${met ? "met" : "MISSED"} in ${counted(replications, "replication")}${surprise}: ${detail}`,
        ...(binding === undefined ? [] : [`    ${binding}`]),
        ...(replay === undefined ? [] : [`    ${replay}`]),
        ...(met || expected === met ? [] : [`    with ${countsText(counts)}`]),
      ];
    }),
  ];
}

function growthLines({
  rate,
  months,
  limited,
  after,
  alive,
}: NonNullable<MultiPoolReport["growth"]>): string[] {
  const percent = `${number(rate * 100)} %`;
  const last = (growth: Growth): string =>
    growth.limited ? `more than ${growth.months}` : String(growth.months);
  return [
    `At ${percent} a month the nodes of now last until month ${last({ months, limited, after })}; with nothing lost until month ${last(alive)}.`,
    ...(after === undefined ? [] : [`  In month ${months + 1} ${missingText(after)}.`]),
  ];
}

function headroomLines(headroom: NonNullable<MultiPoolReport["headroom"]>): string[] {
  const states = headroom[0]?.more.map(({ lost }) => (lost === undefined ? "now" : `${lost} lost`)) ?? [];
  return tableLines({
    header: ["more pods that fit", ...states],
    rows: headroom.map(({ workload, more }) => [workload, ...more.map((one) => String(one.more))]),
  });
}

/** Which of two sizes is cheaper depends on what a node of each costs. */
function sizeLines(sizes: NonNullable<MultiPoolReport["sizes"]>): string[] {
  const found = sizes.flatMap(({ size, nodes }) => (nodes === null ? [] : [{ size, nodes }]));
  const [first, second] = [...found].sort((a, b) => b.nodes - a.nodes);
  const lines = sizes.map(({ size, nodes }) =>
    nodes === null
      ? `Only ${size}: no number is enough.`
      : `Only ${size}, alike in all centres: ${nodes} nodes.`,
  );
  if (first !== undefined && second !== undefined && second.nodes > 0) {
    const times = number(first.nodes / second.nodes);
    lines.push(`${second.size} is cheaper than ${first.size} below ${times} times its price.`);
  }
  return lines;
}

function replicaLines(replicas: readonly ReplicaPrice[]): string[] {
  return replicas.map(({ workload, free, next }) => {
    const room = free === 0 ? "" : `${free} more of ${workload} cost nothing on the cheapest nodes; `;
    const one = free === 0 ? `One more of ${workload}` : "the next";
    return `${room}${one} ${next === null ? "finds no room on any counts that were tried" : `costs ${number(next)}`}.`;
  });
}

function ruleLines(rules: NonNullable<MultiPoolReport["rules"]>): string[] {
  return rules.map(({ workload, cost }) =>
    cost === null
      ? `Without the hard rules of ${workload} about other pods: no counts that were tried are enough.`
      : `Without the hard rules of ${workload} about other pods the cheapest would cost ${number(cost)}.`,
  );
}

function number(value: number): string {
  return String(Number(value.toPrecision(3)));
}

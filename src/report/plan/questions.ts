/** The answers to the optional questions of `seatrial plan`. */

import { counted } from "../../base/text-table.ts";
import { termFor } from "../../base/topology-terms.ts";
import { lossText } from "../../capacity/detail-text.ts";
import type { GrowthAnswer } from "../../capacity/months/growth.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import type { ReplicaPrice } from "../../capacity/replicas.ts";
import type { SizeAnswer } from "../../capacity/sizes.ts";
import type { Note } from "../data/report.ts";
import { lastingText } from "./growth.ts";
import { type Money, moneyOf } from "./money.ts";
import { rounded, shortfallText, type Terms } from "./words.ts";

/** A paragraph in the terminal, and a card in the report. */
export interface PlanBlock {
  readonly title: string;
  readonly notes: readonly Note[];
}

/** Returns one block for each question that was asked. */
export function questionBlocks(report: MultiPoolReport, terms: Terms): PlanBlock[] {
  const money = moneyOf(report);
  const { sizes, growth, headroom, replicas, rules } = report;
  const notes = (texts: readonly string[] = []): Note[] => texts.map((text) => ({ text }));
  const sizesByPool = [...Map.groupBy(sizes ?? [], ({ pool }) => pool).values()];
  const blocks = [
    { title: "One kind of node", notes: sizesByPool.flatMap((ofPool) => sizeNotes(ofPool, money, terms)) },
    { title: "Growth", notes: notes(growth && growthLines(growth, terms)) },
    { title: "Headroom", notes: headroom === undefined ? [] : [headroomNote(headroom, terms)] },
    { title: "One more replica", notes: notes(replicas && replicaLines(replicas, money)) },
    { title: "The cost of placement rules", notes: notes(rules && ruleLines(rules, money)) },
  ].filter((block) => block.notes.length > 0);
  if (report.byMonth === undefined) return blocks;
  const dated = (note: Note, index: number): Note =>
    index === 0 ? { ...note, text: `For today's load only: ${note.text}` } : note;
  return blocks.map(({ title, notes: own }) => ({ title, notes: own.map(dated) }));
}

/** The headline says how long the current nodes last. */
function growthLines({ months, after, alive, isShortNow }: GrowthAnswer, terms: Terms): string[] {
  if (isShortNow === true) return [];
  return [
    ...(after === undefined
      ? []
      : [`On the current nodes in month ${months + 1}, ${shortfallText(after, terms)}.`]),
    ...(alive.months > months ? [`If nothing fails, they last ${lastingText(alive)}.`] : []),
  ];
}

function headroomNote(headroom: NonNullable<MultiPoolReport["headroom"]>, terms: Terms): Note {
  const states =
    headroom[0]?.more.map(({ lost }) => (lost === undefined ? "now" : `${lossText(lost, terms)} lost`)) ?? [];
  const table = {
    header: ["more pods that fit", ...states],
    rows: headroom.map(({ workload, more }) => [workload, ...more.map((one) => String(one.more))]),
  };
  return { text: "", table };
}

/** Without prices, it also gives the price ratio at which the two sizes with the most nodes cost the same. */
function sizeNotes(sizes: readonly SizeAnswer[], money: Money, terms: Terms): Note[] {
  const found = sizes.flatMap(({ nodes, ...size }) => (nodes === null ? [] : [{ ...size, nodes }]));
  const rows = found
    .toSorted((a, b) => (a.cost ?? 0) - (b.cost ?? 0))
    .map(({ size, nodes, cost = 0, isOutsideLimits }) => [
      isOutsideLimits === true ? `${size} (outside spec.plan's limits)` : size,
      String(nodes),
      ...(money.isPriced ? [money.amount(cost)] : []),
    ]);
  const header = ["ONLY", "NODES", ...(money.isPriced ? [money.isMonthly ? "A MONTH" : "COST"] : [])];
  const [first, second] = found.toSorted((a, b) => b.nodes - a.nodes);
  const ratio = !money.isPriced && first !== undefined && second !== undefined && second.nodes > 0;
  const pool = sizes[0]?.pool;
  const [scope, total] = pool === undefined ? ["", ""] : [` for ${pool}`, " (the cost is of all pools)"];
  return [
    {
      text: `With one kind of node${scope}, in equal numbers in every ${termFor("centre", terms)}${total}:`,
      ...(rows.length > 0 && { table: { header, rows } }),
    },
    ...sizes
      .filter(({ nodes }) => nodes === null)
      .map(({ size, reason }) => ({
        text: `Only ${size}: ${reason === undefined ? "none of the counts tried is enough" : `no number is enough, because ${reason}`}.`,
      })),
    ...(ratio
      ? [
          {
            text: `${second.size} is cheaper than ${first.size} if a node costs less than ${rounded(first.nodes / second.nodes)} times as much.`,
          },
        ]
      : []),
  ];
}

function replicaLines(replicas: readonly ReplicaPrice[], money: Money): string[] {
  return replicas.map(({ workload, free, next }) => {
    const spare =
      free === 0
        ? ""
        : `The cheapest combination fits ${counted(free, "more replica")} of ${workload} at no extra cost; `;
    const one = free === 0 ? `One more replica of ${workload}` : "the next one";
    return `${spare}${one} ${next === null ? "does not fit with any of the node counts tried" : `costs ${money.text(next)}`}.`;
  });
}

function ruleLines(rules: NonNullable<MultiPoolReport["rules"]>, money: Money): string[] {
  return rules.map(({ workload, cost }) =>
    cost === null
      ? `With the required spread and pod affinity rules of ${workload} relaxed, none of the node counts tried is enough.`
      : `With the required spread and pod affinity rules of ${workload} relaxed, the cheapest combination would cost ${money.text(cost)}.`,
  );
}

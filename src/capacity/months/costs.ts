/**
 * Prices a schedule. An owned machine costs its price in every month of its life, which spreads its purchase over that
 * time. A rented one costs its price while it is there, unless a commitment pays for it.
 */
import type { Counts } from "../../placement/pools/counts.ts";
import { costOf, EPSILON, pointOf } from "../search/space.ts";
import { continued } from "./outlook.ts";
import type { SupplyPool } from "./procurement.ts";

/** One term of a commitment. It covers one kind of node in all zones of its `site`, or else of all sites. */
export interface Term {
  readonly site?: string;
  readonly pools: readonly string[];
  /** The first month. */
  readonly month: number;
  readonly termMonths: number;
  /** The months of the term that the plan covers. Only those are part of the plan's cost. */
  readonly plannedMonths: number;
  /** The hourly prices of one node. */
  readonly price: number;
  readonly committedPrice: number;
}

export interface Commitment extends Term {
  readonly nodes: number;
  /** The saving against renting without it, in hourly prices summed over the planned months. */
  readonly saving: number;
}

export interface Costs {
  /** The hourly cost of each month, from month 1. */
  readonly months: readonly number[];
  readonly total: number;
  readonly commitments: readonly Commitment[];
}

export function costsOf(pools: readonly SupplyPool[], steps: readonly { readonly counts: Counts }[]): Costs {
  const months = steps.map(({ counts }) => costOf({ pools }, pointOf({ pools }, counts)));
  const commitments = termsOf(pools, steps.length).map((term): Commitment => {
    const { month, plannedMonths, price, committedPrice } = term;
    const sizes = steps.map(({ counts }) => term.pools.reduce((sum, name) => sum + (counts[name] ?? 0), 0));
    const used = sizes.slice(month - 1, month - 1 + plannedMonths);
    const outlook = continued(sizes, term.termMonths - plannedMonths).slice(
      month - 1,
      month - 1 + term.termMonths,
    );
    const nodes = Math.min(worthCommitting(used, term), worthCommitting(outlook, term));
    const savings = used.map((count) => Math.min(count, nodes) * price - nodes * committedPrice);
    for (const [index, saving] of savings.entries())
      months[month - 1 + index] = (months[month - 1 + index] ?? 0) - saving;
    return { ...term, nodes, saving: sumOf(savings) };
  });
  return {
    months: months.map((cost) => sumOf([cost])),
    total: sumOf(months),
    commitments: commitments.filter(({ nodes }) => nodes > 0).sort((a, b) => a.month - b.month),
  };
}

/** A committed node pays off if it is used in more of the months than its price pays for without a commitment. */
function worthCommitting(used: readonly number[], { price, committedPrice }: Term): number {
  const breakEven = Math.floor((used.length * committedPrice) / price + EPSILON);
  return Math.floor(used.toSorted((a, b) => b - a)[breakEven] ?? 0);
}

/** The first term begins in month 1, and each further one when the one before it ends. */
export function termsOf(pools: readonly SupplyPool[], length: number): Term[] {
  const offers = pools.flatMap(({ name, group, price, procurement }) =>
    procurement.ownership === "rented" && procurement.commitment && price > 0
      ? { name, offer: { group, price, ...procurement.commitment } }
      : [],
  );
  return [...Map.groupBy(offers, ({ offer }) => JSON.stringify(offer)).values()].flatMap((same) => {
    const { price = 0, discount = 0, termMonths = 1, site } = same[0]?.offer ?? {};
    return Array.from({ length: Math.ceil(length / termMonths) }, (_, index) => ({
      ...(site !== undefined && { site }),
      pools: same.map(({ name }) => name),
      month: 1 + index * termMonths,
      termMonths,
      plannedMonths: Math.min(termMonths, length - index * termMonths),
      price,
      committedPrice: price * (1 - discount),
    }));
  });
}

/** Like `costOf`, it drops the noise of floating point, so that equal costs compare as equal. */
function sumOf(values: readonly number[]): number {
  return Number(values.reduce((sum, value) => sum + value, 0).toPrecision(12));
}

/** What follows from a pool's `procurement` for its price, and the rules that its fields must keep. */
import { present } from "../base/assert.ts";
import { monthsIn } from "../base/units/calendar.ts";
import { HOURS_PER_MONTH } from "../base/units/time.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { type GeneralProcurement, type PoolProcurement, PROCUREMENT_DEFAULTS } from "./schema/procurement.ts";
import type { NodePoolInput, TopologyInput } from "./schema/topology.ts";

const OWNED_FIELDS = ["purchasePrice", "runningCost", "lifetime", "endOfLife"] as const;

/** Returns the ownership that the pool states, or that its other fields imply. */
export function statedOwnership(own: PoolProcurement = {}): PoolProcurement["ownership"] {
  if (own.ownership !== undefined) return own.ownership;
  if (OWNED_FIELDS.some((field) => own[field] !== undefined)) return "owned";
  return own.commitment && "rented";
}

/** Converts a validated period. */
export function periodMonths(period: string): number {
  return present(monthsIn(period), `the schema accepted ${period} as a period`);
}

export function lifetimeMonthsOf(own: PoolProcurement = {}, general: GeneralProcurement = {}): number {
  return periodMonths(own.lifetime ?? general.lifetime ?? PROCUREMENT_DEFAULTS.lifetime);
}

/** Returns the pool's hourly price, if the scenario itself gives one. */
export function ownPriceOf(
  { price, procurement }: NodePoolInput,
  general: GeneralProcurement | undefined,
): number | undefined {
  const { purchasePrice, runningCost } = procurement ?? {};
  if (purchasePrice === undefined || runningCost === undefined) return price;
  return (purchasePrice / lifetimeMonthsOf(procurement, general) + runningCost) / HOURS_PER_MONTH;
}

/** Returns the purchase price, spread over the hours of the machine's life. */
export function hourlyPurchasePriceOf(
  { procurement }: NodePoolInput,
  general: GeneralProcurement | undefined,
): number {
  return (procurement?.purchasePrice ?? 0) / lifetimeMonthsOf(procurement, general) / HOURS_PER_MONTH;
}

type Report = (path: YamlPath, message: string, details?: { value?: unknown }) => void;

export function checkProcurement(topology: TopologyInput | undefined, report: Report): void {
  for (const [s, site] of (topology?.sites ?? []).entries())
    for (const [c, centre] of site.centres.entries())
      for (const [p, pool] of (centre.nodePools ?? []).entries()) {
        const at = ["topology", "sites", s, "centres", c, "nodePools", p, "procurement"];
        for (const [field, message] of errorsOf(pool, topology?.procurement))
          report([...at, field], message, { value: pool.procurement?.[field] });
      }
}

function errorsOf({ price, procurement = {} }: NodePoolInput, general: GeneralProcurement | undefined) {
  const errors: [field: keyof PoolProcurement, message: string][] = [];
  const { purchasePrice, runningCost, commitment } = procurement;
  const ownership = statedOwnership(procurement);
  for (const field of ownership === "rented" ? OWNED_FIELDS : (["commitment"] as const))
    if (procurement[field] !== undefined)
      errors.push([field, `expected no ${field}, because the pool's machines are ${ownership}`]);
  if (runningCost !== undefined && purchasePrice === undefined)
    errors.push(["runningCost", "expected purchasePrice too"]);
  if (purchasePrice !== undefined && (price === undefined) === (runningCost === undefined))
    errors.push(["purchasePrice", "expected either runningCost or the pool's price with it"]);
  const priceOfLife = (price ?? 0) * HOURS_PER_MONTH * lifetimeMonthsOf(procurement, general);
  if (price !== undefined && runningCost === undefined && (purchasePrice ?? 0) > Math.ceil(priceOfLife))
    errors.push([
      "purchasePrice",
      `expected at most ${Math.ceil(priceOfLife)}, which the pool's price comes to over the lifetime; if that price is only the running cost, replace it with runningCost`,
    ]);
  if (price !== undefined && commitment?.price !== undefined && commitment.price >= price)
    errors.push(["commitment", `expected an hourly price below the pool's price of ${price}`]);
  return errors;
}

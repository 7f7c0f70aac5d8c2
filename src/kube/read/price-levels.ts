/**
 * Tells hourly prices from those of another period by their size. A month is 730 hours, which is far more than the
 * prices of providers differ. The rough values here only choose between two readings, and never enter a cost.
 */
import { machineType } from "../machines/catalogue.ts";
import { relativePrice } from "../machines/prices.ts";

export interface ListedAmount {
  readonly type: string;
  readonly amount: number;
  readonly currency: string;
}

export type LikelyPeriod = "hour" | "other" | "unclear";

/** Says whether the median amount is closer to a usual price for one hour, or to one for `hours`. */
export function likelyPeriod(amounts: readonly ListedAmount[], hours: number): LikelyPeriod {
  const known = amounts.filter(({ type }) => machineType(type) !== undefined);
  const [ifSmall, ifLarge] = UNKNOWN_SIZES.map((size) => {
    const levels = (known.length > 0 ? known : amounts)
      .map((one) => levelOf(one, size))
      .sort((a, b) => a - b);
    const median = levels[Math.floor(levels.length / 2)] ?? 1;
    // The limit is the geometric mean of the two periods.
    return hours > 1 ? median * median <= hours : median * median >= hours;
  });
  if (ifSmall !== ifLarge) return "unclear";
  return ifSmall ? "hour" : "other";
}

/** Dollars an hour for one unit of {@link relativePrice}. An m6i.large has 3 units, and costs about $0.10. */
const USUAL_PRICE = 0.035;
/** A small and a large node in those units, for the types that are not in the catalogue. */
const UNKNOWN_SIZES = [3, 32];
/** The order of magnitude of a dollar in other currencies. `¥` lies between the yuan and the yen. */
const PER_DOLLAR: readonly (readonly [RegExp, number])[] = [
  [/AED|BRL|CNY|DKK|HKD|ILS|MYR|NOK|PLN|RON|SAR|SEK/, 5],
  [/CZK|MXN|PHP|THB|TRY|TWD|UAH|ZAR|¥/, 25],
  [/HUF|INR|JPY|RUB|₹/, 150],
  [/ARS|CLP|COP|KRW|NGN/, 1500],
  [/IDR|VND/, 20_000],
];

/** Returns the amount as a multiple of the usual hourly price. */
function levelOf({ type, amount, currency }: ListedAmount, unknownSize: number): number {
  const gpus = machineType(type)?.gpus;
  const size =
    gpus === undefined ? unknownSize : relativePrice(type, { "nvidia.com/gpu": gpus }, "on-demand");
  const perDollar = PER_DOLLAR.find(([codes]) => codes.test(currency))?.[1] ?? 1;
  return amount / (USUAL_PRICE * size * perDollar);
}

/** Finds the columns of a price list that hold prices and their units. */
import { CURRENCIES, periodHours, withoutFiller, wordsOf } from "./price-periods.ts";

export interface PriceColumn {
  /** The name as the header writes it. */
  readonly name: string;
  /** The length in hours of the period that the name states, as in `Monthly cost` or `price (EUR/h)`. */
  readonly hours: number | "unstated" | "unknown";
  /** The columns that state the unit of each row's price. */
  readonly unitColumns: readonly string[];
}

/** The words of a price column's name without its currency and period, in the order of preference. */
const ON_DEMAND_NAMES = [
  "price",
  "",
  "on demand",
  "on demand price",
  "on demand cost",
  "linux on demand cost",
  "cost",
  "retail price",
  "list price",
  "unit price",
  "price unit",
];
const SPOT_NAMES = ["spot", "spot price", "spot cost", "price spot"];
const NAME_WORDS = new Set([...ON_DEMAND_NAMES, ...SPOT_NAMES].flatMap((name) => name.split(" ")));

/** A billing cycle, period or interval is not a unit, because hourly prices are also invoiced monthly. */
const UNIT_NAME =
  /^(?!billing ?(?:period|interval))(?:(?:price|pricing|billing|billed|time|usage|cost|rate) ?)?(?:units?|period|per|interval|uom|(?:preis)?einheit|unit[éà]|unidade?|eenheid|unit ?of ?measure(?:ment)?|unit (?:description|name|type))$/;

export function priceColumns(
  header: readonly string[],
): Record<"onDemand" | "spot", PriceColumn | undefined> {
  const unitsOf = (prefix: string): string[] =>
    header.filter((name) => {
      const words = wordsOf(name).join(" ");
      return words.startsWith(prefix) && UNIT_NAME.test(words.slice(prefix.length));
    });
  const [units, spotUnits] = [unitsOf(""), unitsOf("spot ")];
  const others = header.filter((name) => !units.includes(name) && !spotUnits.includes(name));
  return {
    onDemand: bestColumn(others, ON_DEMAND_NAMES, units),
    spot: bestColumn(others, SPOT_NAMES, spotUnits.length > 0 ? spotUnits : units),
  };
}

const TERM = /(?<![\d.])(?:([1-5])[ _-]?y(?:ea)?r?|(12|24|36|48|60)[ _-]?mo(?:nth)?)s?(?![a-z])/i;

/** Returns the term of a commitment that a column's name states, as `Reserved 3yr` does. */
export function termMonthsIn(name: string): number | undefined {
  const [, years, months] = TERM.exec(name) ?? [];
  return 12 * Number(years) || Number(months) || undefined;
}

/** Committed prices have the period of the on-demand prices, unless their column states its own. */
export function committedColumn(name: string, onDemand: PriceColumn): PriceColumn {
  const periods = wordsOf(name.replace(TERM, "")).map((word) => periodHours([word]));
  const hours = periods.findLast((one) => one !== undefined);
  return hours === undefined ? { ...onDemand, name } : { name, hours, unitColumns: [] };
}

/** A list often has hourly and monthly prices side by side. The hourly ones need no conversion, and are preferred. */
function bestColumn(
  header: readonly string[],
  names: readonly string[],
  unitColumns: readonly string[],
): PriceColumn | undefined {
  const parsed = header.flatMap((name) => parseName(name) ?? []);
  const found = names.flatMap((wanted) => parsed.filter(({ subject }) => subject === wanted));
  const best =
    found.find(({ hours, subject }) => hours === 1 || (hours === "unstated" && subject === names[0])) ??
    found.find(({ hours }) => hours === "unstated") ??
    found.find(({ hours }) => hours !== "unknown") ??
    found[0];
  return best && { name: best.name, hours: best.hours, unitColumns };
}

function parseName(
  name: string,
): (Omit<PriceColumn, "unitColumns"> & { readonly subject: string }) | undefined {
  const words = wordsOf(name);
  const subject = words.filter((word) => NAME_WORDS.has(word)).join(" ");
  const rest = withoutFiller(words.filter((word) => !NAME_WORDS.has(word)));
  if (rest.length === 0) return subject === "" ? undefined : { name, subject, hours: "unstated" };
  const isRate = name.includes("/") || words.includes("per");
  // `price 3yr` names the term of a reservation, and not the period of the price.
  const hours = isRate || rest.length === 1 ? periodHours(rest) : undefined;
  if (hours === undefined)
    return isRate && isPriceRate(name) ? { name, subject, hours: "unknown" } : undefined;
  // `monthly` and `EUR/month` are prices, but `month` may be a date.
  const isPrice =
    subject !== "" || isRate || name.match(CURRENCIES) !== null || /ly$|^annual$/.test(rest.join());
  return isPrice ? { name, subject, hours } : undefined;
}

/** `spot per vCPU` is a price with an unknown period, but `spot interruptions per month` is not a price. */
function isPriceRate(name: string): boolean {
  const words = wordsOf(name.replace("/", " per "));
  const measured = withoutFiller(words.slice(0, words.indexOf("per")));
  return measured.length > 0 && measured.every((word) => NAME_WORDS.has(word));
}

/** Reads and names the months of the calendar, without a clock or a locale. */

/** A month as `12 * year + index`, where January has the index 0. A month without a year is in one of the first years. */
export type CalendarMonth = number;

/** No plan that starts without a year reaches this year. */
const YEAR_MIN = 1900;

const NAMES = "January February March April May June July August September October November December".split(
  " ",
);

/** The names in German, French, Spanish, Italian, Portuguese and Dutch, without accents. */
const OTHER_NAMES = [
  "januar janner janvier enero gennaio janeiro januari",
  "februar fevrier febrero febbraio fevereiro februari",
  "marz maerz mrz mars marzo marco maart mrt",
  "avril abril aprile",
  "mai mayo maggio maio mei",
  "juni juin junio giugno junho",
  "juli juillet julio luglio julho",
  "aout agosto augustus",
  "septembre septiembre settembre setembro",
  "oktober octobre octubre ottobre outubro",
  "novembre noviembre novembro",
  "dezember decembre diciembre dicembre dezembro",
];

/** For example `August 2027`, `Aug 2027` in short, or `August` if the year is not known. */
export function monthText(month: CalendarMonth, form?: "short"): string {
  const name = NAMES[month % 12]?.slice(0, form === "short" ? 3 : undefined) ?? "";
  return hasYear(month) ? `${name} ${Math.floor(month / 12)}` : name;
}

/** For example `2027-08`, or `August` if the year is not known. */
export function isoMonthText(month: CalendarMonth): string {
  if (!hasYear(month)) return monthText(month);
  return `${Math.floor(month / 12)}-${String((month % 12) + 1).padStart(2, "0")}`;
}

export function hasYear(month: CalendarMonth): boolean {
  return month >= 12 * YEAR_MIN;
}

/**
 * Returns the months that a text can mean, such as `2027-01`, `Jan-27`, `März` or `31.01.2027`. A date such as
 * `01/02/2027` has two readings.
 */
export function monthReadings(text: string): CalendarMonth[] {
  const plain = text
    .normalize("NFD")
    .replaceAll(/\p{M}/gu, "")
    .toLowerCase()
    .replace(/[t ]\d\d?:\d\d.*$/, "");
  const numbers: readonly string[] = plain.match(/\d+/g) ?? [];
  const named = new Set((plain.match(/[a-z]{3,}/g) ?? []).flatMap(monthsNamed));
  const yearAt = numbers[0]?.length === 4 ? 0 : numbers.length - 1;
  const year = numbers[yearAt] ?? "0000";
  const others = numbers.filter((_, index) => index !== yearAt).map((number) => Number(number) - 1);
  if (!/^(?:19|20|00)?\d\d$/.test(year) || named.size > 1 || named.size + others.length > 2) return [];
  // Other letters mean another period, as in Q1 2027.
  if (named.size === 0 && /[a-z]/.test(plain)) return [];
  const indices = named.size === 1 ? [...named] : others.slice(0, yearAt === 0 ? 1 : 2);
  const january = 12 * (Number(year) + (year.length === 2 ? 2000 : 0));
  return [...new Set(indices)].filter((index) => index >= 0 && index < 12).map((index) => january + index);
}

/** Returns the indices of the months whose name starts with a lower-case word without accents. */
export function monthsNamed(word: string): number[] {
  return NAMES.flatMap((name, index) =>
    `${name.toLowerCase()} ${OTHER_NAMES[index]}`.split(" ").some((one) => one.startsWith(word))
      ? [index]
      : [],
  );
}

export const PERIOD_EXPECTED = "expected a time such as 45d, 6w, 2mo or 5y";

const DAYS_PER_MONTH = 30;
const DAYS_PER: Readonly<Record<string, number>> = { d: 1, w: 7, m: DAYS_PER_MONTH, y: 12 * DAYS_PER_MONTH };

/** Rounds a period up to whole months. `2m` is not accepted, because elsewhere it means two minutes. */
export function monthsIn(period: string): number | undefined {
  const [, count, unit = ""] = /^(\d{1,3}) ?(d|days?|w|weeks?|mo|months?|y|years?)$/.exec(period) ?? [];
  const days = DAYS_PER[unit.charAt(0)];
  return days && Math.ceil((Number(count) * days) / DAYS_PER_MONTH);
}

/** Reads the period that a price is for, as price lists write it: `Hrs`, `1 Hour`, `1/Month`, `EUR per year`, `monthly`. */
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import { CURRENCY_IN_TEXT } from "../machines/currencies.ts";

/** The French `heure` contains EUR. */
export const CURRENCIES = new RegExp(`(?!(?<=h)eure)(?:${CURRENCY_IN_TEXT})`, "gi");
export const PERIOD_EXPECTED = "expected a period: second, minute, hour, day, week, month or year";

/** The length of each period in hours. `m` is missing, because it could mean a minute or a month. */
const PERIODS: readonly (readonly [RegExp, number])[] = [
  [/^(?:s|secs?|seconds?)$/, 1 / 3600],
  [/^(?:mins?|minutes?)$/, 1 / 60],
  [/^(?:h|hrs?|hours?|hourly|std|stunden?|stündlich|heures?|horas?|ora|uur)$/, 1],
  [/^(?:d|days?|daily)$/, 24],
  [/^(?:wks?|weeks?|weekly)$/, 7 * 24],
  [
    /^(?:mos?|mths?|months?|monthly|monate?|monatlich|mtl|mois|mensuel|m[eê]s|meses?|mensu?al|mensile|maand|månad|måned|miesiąc|месяц|月)$/,
    HOURS_PER_MONTH,
  ],
  [
    /^(?:y|yrs?|years?|yearly|annum|annual|annually|jahre?|jährlich|année|annuel|a[ñn]os?|anual|anno|jaar|år|год|年)$/,
    12 * HOURS_PER_MONTH,
  ],
];

/** Every price is for one machine, so `instance-hour` means the same as `hour`. */
const FILLER = /^(?:per|pro|par|por|in|an?|instance|node|vm|machine|server)$/;

/** Splits a text into numbers, lower-case words and other symbols, and leaves out currencies and punctuation. */
export function wordsOf(text: string): string[] {
  const spaced = withEnglishPriceWords(text)
    .normalize("NFKC")
    .replace(/(?<=[a-z])(?=[A-Z])/g, " ")
    .replace(CURRENCIES, " ");
  return spaced.toLowerCase().match(/\p{L}+|\d+|[^\s/_()[\],.-]/gu) ?? [];
}

const CHINESE_WORDS: readonly (readonly [RegExp, string])[] = [
  [/美元/g, "USD"],
  [/欧元/g, "EUR"],
  [/人民币|(?<![\p{Script=Han}])元|(?<=[价格])元/gu, "CNY"],
  [/￥/g, "¥"],
  [/价格|单价/g, "price"],
  [/^(?:计费)?单位$/g, "unit"],
  [/每/g, "per"],
  [/小时/g, "hour"],
];

/** `单价（元/小时）` becomes `price（CNY/hour）`. */
export function withEnglishPriceWords(text: string): string {
  return CHINESE_WORDS.reduce((result, [word, english]) => result.replaceAll(word, ` ${english} `), text);
}

export function withoutFiller(words: readonly string[]): string[] {
  return words.filter((word) => !FILLER.test(word));
}

/** Returns the length in hours of the period that the words name, or undefined if they are anything else. */
export function periodHours(words: readonly string[]): number | undefined {
  const [, count = "1", name = ""] = /^(?:([1-9]\d{0,5}) )?(\S+)$/.exec(withoutFiller(words).join(" ")) ?? [];
  const hours = PERIODS.find(([pattern]) => pattern.test(name))?.[1];
  return hours === undefined ? undefined : hours * Number(count);
}

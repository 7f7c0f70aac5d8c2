/**
 * Finds the duration in a cell that people have typed. A cell without one can be the name of a class, or a duration in words
 * that are not known here. The difference matters, because the second may be stricter than the study's objective.
 *
 * Every number of the cell must therefore be explained: by a unit, or as the number of a class. "Tier 1 (15 min)" is 900
 * seconds, "Tier 1" and "Gold" are classes, and any other text, such as "15 mionaid", "2-4h" or "Sync", is unclear.
 */
import { sumOf } from "../../../base/units/lists.js";
import { isClassName } from "./classes.js";
import { secondsOfUnit } from "./time-units.js";

/** An objective is an upper bound anyway. */
const AT_MOST = /^(?:r[tp]o\s*:?|[<≤≦≈~]=?|max\.?|up to|within|до|不超过|小于|\s)+|\s*(?:以内|内)$/g;
const AMOUNT = /((?:(?<![\p{L}\d])\.)?\d+(?:[.,]\d+)*)[\s-]?\s*([\p{L}\p{M}]*)/gu;
/** A mark before three digits may separate thousands. */
const PLAIN_NUMBER = /^(?:0?[.,]\d+|\d+(?:[.,](?:\d{1,2}|\d{4,}))?)$/;
const CLASS_BEFORE = /(?:tier|level|class|prio(?:rity)?|category|\bp)[ -]?$/;
const CLASS_AFTER = /^[级級类類等档급]/;
const BETWEEN_PARTS = /^\.?\s*(?:and|und|et|og|och|[iyeи])?\s*$/;
/** These must be the whole cell, because "near zero" and "no loss of orders" are not zero. */
const ZERO = new RegExp(
  `^(?:${[
    "zero|(?:no|zero)(?: data)? loss|lossless|kein(?:erlei)? (?:daten)?verlust|aucune perte(?: de données)?",
    "sin pérdidas?(?: de datos)?|без потерь(?: данных)?",
    "零|ゼロ|(?:数据)?(?:不允许|不可|不能|不|零|无)(?:数据)?丢失(?:数据)?|障害(?:発生)?直前|データ損失なし",
  ].join("|")})$`,
);

interface Amount {
  readonly value: number;
  readonly word: string;
  /** In seconds. */
  readonly unit: number | undefined;
  /** The text since the previous amount. */
  readonly before: string;
  readonly after: string;
}

/** Returns seconds. `headerUnit` is the unit of a bare number. */
export function durationIn(cell: string, headerUnit: number | undefined): number | "none" | "unclear" {
  const text = withDigits(cell.normalize("NFKC").toLowerCase().replace(AT_MOST, ""));
  if (ZERO.test(text)) return 0;
  const amounts = amountsIn(text).filter((amount, index, all) => !isClass(amount, all[index - 1]));
  const [first, ...others] = amounts;
  if (first === undefined) return isClassName(text) ? "none" : "unclear";
  if (others.length === 0 && first.value === 0) return 0;
  const bareUnit = /^[\d.,]+$/.test(text) ? headerUnit : undefined;
  const isOneDuration = others.every(
    ({ before, unit = 0 }, index) => BETWEEN_PARTS.test(before) && unit < (amounts[index]?.unit ?? 0),
  );
  const seconds = sumOf(amounts, ({ value, unit }) => value * (unit ?? bareUnit ?? Number.NaN));
  return isOneDuration && !/^[-−]/.test(text) && !Number.isNaN(seconds) ? seconds : "unclear";
}

function amountsIn(text: string): Amount[] {
  let end = 0;
  return Array.from(text.matchAll(AMOUNT), ({ 0: whole, 1: digits = "", 2: word = "", index }) => {
    const before = text.slice(end, index);
    end = index + whole.length;
    const value = PLAIN_NUMBER.test(digits) ? Number(digits.replace(",", ".")) : Number.NaN;
    return { value, word, unit: secondsOfUnit(word), before, after: text.slice(index + digits.length) };
  });
}

/** As in "Tier 1 critical", "2级" and "Stufe 2". */
function isClass({ value, word, unit, before, after }: Amount, previous: Amount | undefined): boolean {
  if (unit !== undefined || !Number.isInteger(value) || value > 9) return false;
  if (CLASS_BEFORE.test(before) || CLASS_AFTER.test(word)) return true;
  return (
    previous === undefined && word === "" && /\p{L}[ -]?$/u.test(before) && !/^\s*[-–~/:]\s*\d/.test(after)
  );
}

const CHINESE_DIGITS = "一二三四五六七八九";
/** A numeral after another, as in 一两天 (a day or two), is left as it is. */
const CHINESE_NUMBER =
  /(?<![一二三四五六七八九十百几数])(?:([一二三四五六七八九]?)(十))?([一二三四五六七八九]?)(?=[个個]?(?:半|小[时時]|時間|钟头|星期)|[秒分天周週])/g;

/** `两小时` becomes `2小时`, and `一个半小时` becomes `1.5小时`. */
function withDigits(text: string): string {
  const digitOf = (numeral: string): number => (numeral === "" ? 0 : CHINESE_DIGITS.indexOf(numeral) + 1);
  return text
    .replaceAll(/[两兩]/g, "二")
    .replaceAll(CHINESE_NUMBER, (whole, tens: string | undefined, ten: string | undefined, ones: string) =>
      whole === "" ? "" : String((ten === undefined ? 0 : 10 * (digitOf(tens ?? "") || 1)) + digitOf(ones)),
    )
    .replace(/(\d+)[个個]半/, "$1.5")
    .replace(/(\d+)(時間|小[时時]|[分天])半/, "$1.5$2")
    .replace(/半(?=[个個]?小[时時]|[分天日])/, "0.5");
}

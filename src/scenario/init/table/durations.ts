/**
 * Finds the duration in a cell that people have typed. A cell without one can be the name of a class, or a duration in words
 * that are not known here. The difference matters, because the second may be stricter than the study's objective.
 *
 * Every number of the cell must therefore be explained: by a unit, or as the number of a class. "Tier 1 (15 min)" is 900
 * seconds, "Tier 1" and "Gold" are classes, and any other text, such as "15 mionaid", "2-4h" or "Sync", is unclear.
 */
import { parseDuration, SECOND } from "../../../base/units/time.ts";
import { unitAtStart, withDigits } from "../../../base/units/time-words.ts";
import { clockSeconds, type TimeFormat } from "../../../kube/read/time-formats.ts";
import { isClassName } from "./classes.ts";

/** An objective is an upper bound anyway. */
const AT_MOST = /^(?:r[tp]o\s*:?|[<≤≦≈~]=?|max\.?|up to|within|до|不超过|小于|\s)+|\s*(?:以内|内)$/g;
const AMOUNT = /((?:(?<![\p{L}\d])\.)?\d+(?:[.,]\d+)*)[\s-]?\s*([\p{L}\p{M}]*)/gu;
/** A mark before three digits may separate thousands. */
const PLAIN_NUMBER = /^(?:0?[.,]\d+|\d+(?:[.,](?:\d{1,2}|\d{4,}))?)$/;
const CLASS_BEFORE = /(?:tier|level|class|prio(?:rity)?|category|\bp)[ -]?$/;
const CLASS_AFTER = /^[级級类類等档급]/;
/** Go reads this as 3.6 seconds, but whoever means that leaves out the zero. */
const THOUSANDS = /^[1-9]\d{0,2}\.\d\d0(?!\d)/;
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
  readonly hasUnit: boolean;
  /** The offsets of the number's start and of its unit's end. */
  readonly start: number;
  readonly end: number;
  /** The text since the previous amount. */
  readonly before: string;
  readonly after: string;
}

/** Returns seconds, or else why it cannot. `clockSeconds` explains the reasons that are about a time with colons. */
export function durationIn(
  cell: string,
  format: TimeFormat,
): number | "none" | "unclear" | "unstated" | "contradictory" {
  const text = withDigits(cell.normalize("NFKC").toLowerCase().replace(AT_MOST, ""));
  if (ZERO.test(text) || /^0+:00$/.test(text)) return 0;
  const clock = clockSeconds(text, format);
  if (clock !== undefined) return clock;
  const amounts = amountsIn(text).filter((amount, index, all) => !isClass(amount, all[index - 1]));
  const [first, ...others] = amounts;
  if (first === undefined) return isClassName(text) ? "none" : "unclear";
  if (others.length === 0 && first.value === 0) return 0;
  if (/^[\d.,]+$/.test(text))
    return format.unit === undefined || Number.isNaN(first.value) ? "unclear" : first.value * format.unit;
  const duration = text.slice(first.start, (others.at(-1) ?? first).end);
  // A line break separates two durations.
  const us =
    /^[-−]/.test(text) || THOUSANDS.test(duration) || /\n\s*\d/.test(duration)
      ? undefined
      : parseDuration(duration);
  return us === undefined ? "unclear" : us / SECOND;
}

function amountsIn(text: string): Amount[] {
  let wordEnd = 0;
  return Array.from(text.matchAll(AMOUNT), ({ 0: whole, 1: digits = "", 2: word = "", index }) => {
    const before = text.slice(wordEnd, index);
    wordEnd = index + whole.length;
    const unit = unitAtStart(word);
    return {
      value: PLAIN_NUMBER.test(digits) ? Number(digits.replace(",", ".")) : Number.NaN,
      word,
      hasUnit: unit !== undefined,
      start: index,
      end: wordEnd - word.length + (unit?.word ?? word).length,
      before,
      after: text.slice(index + digits.length),
    };
  });
}

/** As in "Tier 1 critical", "2级" and "Stufe 2". */
function isClass({ value, word, hasUnit, before, after }: Amount, previous: Amount | undefined): boolean {
  if (hasUnit || !Number.isInteger(value) || value > 9) return false;
  if (CLASS_BEFORE.test(before) || CLASS_AFTER.test(word)) return true;
  return (
    previous === undefined && word === "" && /\p{L}[ -]?$/u.test(before) && !/^\s*[-–~/:]\s*\d/.test(after)
  );
}

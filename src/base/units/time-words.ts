/** The words for units of time in the main European and Asian languages, in lower case. */

/** Each unit in seconds, its words in scripts with spaces, and those that the next word follows without one. */
const UNITS: readonly (readonly [seconds: number, words: string, unspaced: string])[] = [
  [0.001, "ms|msecs?|milliseconds?|мс", "毫秒|ミリ秒"],
  [
    1,
    "s|secs?|se[kg]|se[ck][ou]nd\\p{L}*|segundos?|sekunti?[ia]*|saniye|sn|detik|giây|с|сек|секунд\\p{L}*",
    "秒[钟鐘間]?|초|วินาที",
  ],
  [
    60,
    "m|mn|mins?|minuu?t\\p{L}*|minút\\p{L}*|perc|dk|dakika|menit|phút|λεπτά|м|мин|минут\\p{L}*|хв|хвилин\\p{L}*",
    "分[钟鐘間]?|분|นาที",
  ],
  [
    3600,
    "h|hrs?|hours?|std|stunden?|heures?|horas?|or[ae]|óra|uur|uren|tim(?:er?|mar|me)?|tunti?[ia]*|godz|godzin[ay]?|hod|hodin[ay]?|saat|jam|giờ|ώρ(?:α|ες)|ч|час(?:а|ов)?|год|годин[аи]?",
    "[个個]?(?:小[时時]|钟头)|時間|시간|ชั่วโมง",
  ],
  [
    86_400,
    "d|days?|tag(?:en?)?|j|jours?|d[ií]as?|giorn[oi]|dag(?:en?|er|ar)?|døgn|dygn|päivää?|dzień|dn[iyí]|den|nap|zile|gün|hari|ngày|д|дн|день|дн[яіе]й?|днів|сут(?:ки|ок)?",
    "天|日間?|일|วัน",
  ],
  [
    604_800,
    "w|wks?|weeks?|wochen?|semaines?|semanas?|settiman[ae]|weken|u[kg]er?|veck(?:a|or)|viikkoa?|tydzień|tygodnie?|hafta|minggu|tuần|нед|недел[яиь]",
    "[个個]?星期|周|週間?|주|สัปดาห์",
  ],
];

/** These match a whole word of a header, where "time" is not the Danish hour. */
export const TIME_UNITS = UNITS.map(
  ([seconds, words, unspaced]) => [new RegExp(`^(?!time$)(?:${words}|${unspaced})$`, "u"), seconds] as const,
);

const AFTER_A_NUMBER = [
  ...UNITS.map(
    ([seconds, words, unspaced]) => [new RegExp(`^(?:(?:${words})$|${unspaced})`, "u"), seconds] as const,
  ),
  // In a header, "ns", "US" and "y" mean something else.
  [/^(?:ns|nanoseconds?)$/, 1e-9],
  [/^(?:[uµμ]s|microseconds?)$/, 1e-6],
  [/^(?:y|yrs?|years?)$/, 365 * 86_400],
] as const;

export interface TimeUnit {
  readonly word: string;
  readonly seconds: number;
}

/** `letters` follow a number, and can have further words, as 分钟以内 (minutes at most) does. */
export function unitAtStart(letters: string): TimeUnit | undefined {
  for (const [pattern, seconds] of AFTER_A_NUMBER) {
    const word = pattern.exec(letters)?.[0];
    if (word !== undefined) return { word, seconds };
  }
  return undefined;
}

const CHINESE_DIGITS = "一二三四五六七八九";
/** A numeral after another, as in 一两天 (a day or two), is left as it is. */
const CHINESE_NUMBER =
  /(?<![一二三四五六七八九十百几数])(?:([一二三四五六七八九]?)(十))?([一二三四五六七八九]?)(?=[个個]?(?:半|小[时時]|時間|钟头|星期)|[秒分天周週])/g;

/** `两小时` becomes `2小时`, and `一个半小时` becomes `1.5小时`. */
export function withDigits(text: string): string {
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

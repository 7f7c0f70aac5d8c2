/** The words for units of time in the main European and Asian languages, in lower case. */

/** Each unit in seconds, its words in scripts with spaces, and those that the next word follows without one. */
const UNITS: readonly (readonly [seconds: number, words: string, unspaced: string])[] = [
  [0.001, "ms|msecs?|milliseconds?|мс", "毫秒|ミリ秒"],
  [
    1,
    "s|secs?|se[kg]|se[ck][ou]nd\\p{L}*|segundos?|sekunti?[ia]*|saniye|sn|detik|giây|с|сек|секунд\\p{L}*",
    "秒|초|วินาที",
  ],
  [
    60,
    "m|mn|mins?|minuu?t\\p{L}*|minút\\p{L}*|perc|dk|dakika|menit|phút|λεπτά|м|мин|минут\\p{L}*|хв|хвилин\\p{L}*",
    "分|분|นาที",
  ],
  [
    3600,
    "h|hrs?|hours?|std|stunden?|heures?|horas?|or[ae]|óra|uur|uren|tim(?:er?|mar|me)?|tunti?[ia]*|godz|godzin[ay]?|hod|hodin[ay]?|saat|jam|giờ|ώρ(?:α|ες)|ч|час(?:а|ов)?|год|годин[аи]?",
    "[个個]?(?:小[时時]|钟头)|時間|시간|ชั่วโมง",
  ],
  [
    86_400,
    "d|days?|tag(?:en?)?|j|jours?|d[ií]as?|giorn[oi]|dag(?:en?|er|ar)?|døgn|dygn|päivää?|dzień|dn[iyí]|den|nap|zile|gün|hari|ngày|д|дн|день|дн[яіе]й?|днів|сут(?:ки|ок)?",
    "天|日|일|วัน",
  ],
  [
    604_800,
    "w|wks?|weeks?|wochen?|semaines?|semanas?|settiman[ae]|weken|u[kg]er?|veck(?:a|or)|viikkoa?|tydzień|tygodnie?|hafta|minggu|tuần|нед|недел[яиь]",
    "[个個]?星期|周|週|주|สัปดาห์",
  ],
];

/** These match a whole word of a header. */
export const TIME_UNITS = UNITS.map(
  ([seconds, words, unspaced]) => [new RegExp(`^(?:${words}|${unspaced})$`, "u"), seconds] as const,
);
const AFTER_A_NUMBER = UNITS.map(
  ([seconds, words, unspaced]) => [new RegExp(`^(?:(?:${words})$|${unspaced})`, "u"), seconds] as const,
);

/** `letters` follow a number, and can have further words, as 分钟以内 (minutes at most) does. */
export function secondsOfUnit(letters: string): number | undefined {
  return AFTER_A_NUMBER.find(([unit]) => unit.test(letters))?.[1];
}

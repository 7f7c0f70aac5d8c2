/** Parses durations and directives in HAProxy and nginx configuration. */

const UNIT_MS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/**
 * Parses a duration such as "2s", "400ms" or "1m" into milliseconds. `bare` is the unit of a number without a
 * suffix, which is ms in HAProxy and s in nginx.
 */
export function durationMs(text: string, bare: "ms" | "s"): number {
  const found = /^(\d+(?:\.\d+)?)(us|ms|s|m|h)?$/.exec(text);
  if (found === null) return Number.NaN;
  return Number(found[1]) * (UNIT_MS[found[2] ?? bare] ?? Number.NaN);
}

/**
 * Returns the value of the last directive named `words`. For example, "timeout connect" gives "5s" for the
 * line "timeout connect 5s".
 */
export function wordAfter(config: string, words: string): string | undefined {
  const pattern = new RegExp(`(?:^|[\\s;{])${words}[ =]+([^\\s;]+)`, "g");
  return [...config.matchAll(pattern)].at(-1)?.[1];
}

/** Times and directives in the text that HAProxy and nginx are given. */

const UNIT_MS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** "2s", "400ms", "1m"; a bare number is in `bare` (HAProxy: ms, nginx: s). */
export function durationMs(text: string, bare: "ms" | "s"): number {
  const found = /^(\d+(?:\.\d+)?)(us|ms|s|m|h)?$/.exec(text);
  if (found === null) return Number.NaN;
  return Number(found[1]) * (UNIT_MS[found[2] ?? bare] ?? Number.NaN);
}

/** The word after `words` ("timeout connect" in "timeout connect 5s"), the last if there are several. */
export function wordAfter(config: string, words: string): string | undefined {
  const pattern = new RegExp(`(?:^|[\\s;{])${words}[ =]+([^\\s;]+)`, "g");
  return [...config.matchAll(pattern)].at(-1)?.[1];
}

/** Searches for the smallest integer that passes a test. All larger ones must pass it too. */

/** `fails` is known to fail, and `passes` to pass. */
export function smallestBetween(fails: number, passes: number, test: (value: number) => boolean): number {
  if (passes - fails <= 1) return passes;
  const middle = (fails + passes) >> 1;
  return test(middle) ? smallestBetween(fails, middle, test) : smallestBetween(middle, passes, test);
}

/** Tests few large values, which are expensive. Returns undefined if `max` fails. */
export function smallestByDoubling(
  fails: number,
  max: number,
  test: (value: number) => boolean,
): number | undefined {
  if (fails >= max) return undefined;
  const next = Math.min(max, 2 * fails || 1);
  return test(next) ? smallestBetween(fails, next, test) : smallestByDoubling(next, max, test);
}

/** Regular expressions in manifests, which are written for RE2 or PCRE. */

/** Returns undefined if the pattern is not valid in JavaScript. */
export function patternOf(source: string, flags = ""): RegExp | undefined {
  try {
    return new RegExp(source, flags);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

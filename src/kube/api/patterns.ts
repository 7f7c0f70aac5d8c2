/** Regular expressions of manifests, which are written for RE2 or PCRE. */

/** undefined: JavaScript does not know it. */
export function patternOf(written: string, flags = ""): RegExp | undefined {
  try {
    return new RegExp(written, flags);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

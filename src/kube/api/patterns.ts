/**
 * Compiles the regular expressions in manifests. They are written for RE2 or PCRE, so some are not valid in
 * JavaScript.
 */

/** Compiles a regular expression, or returns undefined if it is not valid in JavaScript. */
export function patternOf(source: string, flags = ""): RegExp | undefined {
  try {
    return new RegExp(source, flags);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/**
 * Finds common causes of YAML syntax errors that the parser's message does not reveal: unrendered templates,
 * tabs and no-break spaces.
 */
import { lineAndColumn } from "./yaml-parts.ts";

interface Cause {
  readonly offset: number;
  readonly message: string;
}

/**
 * The known causes of syntax errors. Each has a pattern, a message, and the maximum distance in lines between
 * a match of the pattern and the parser's error.
 */
const CAUSES: readonly (readonly [pattern: RegExp, message: string, distanceMax: number])[] = [
  [
    // A Go template or Jinja expression.
    /\{\{-? *[\w.$/"(][^\n{}]*\}\}|\{%-? *[a-z][^\n{}]*%\}/g,
    "expected YAML, found a template: render it first (a Helm chart: helm template NAME CHART > NAME.yaml) and use the output",
    Number.POSITIVE_INFINITY,
  ],
  [/^ *\t/gm, "expected well-formed YAML: tabs are not allowed as indentation", 2],
  [
    /(?:^[ \u00A0]*|[:-] *)[\u00A0\u2007\u202F\u3000]/gm,
    "expected a space, found a no-break space, which YAML does not treat as whitespace (it often comes from web pages or email)",
    2,
  ],
];

/**
 * Returns the likely cause of a syntax error at this 1-based line, or undefined if no known cause applies.
 */
export function causeOf(text: string, errorLine: number): Cause | undefined {
  for (const [pattern, message, distanceMax] of CAUSES) {
    for (const { index } of text.matchAll(pattern)) {
      if (Math.abs(lineAndColumn(text, index).line - errorLine) <= distanceMax)
        return { offset: index, message };
    }
  }
  return undefined;
}

/** What is behind a parser's complaint, where the parser cannot know it: templates, tabs, no-break spaces. */
import { lineAndColumn } from "./yaml-parts.js";

interface Cause {
  readonly offset: number;
  readonly message: string;
  /** As written. */
  readonly value: string;
}

/** What people do not see, or do not know to be no YAML, and how near to the parser's complaint it stands, in lines. */
const CAUSES: readonly (readonly [what: RegExp, message: string, near: number])[] = [
  [
    // An action of Go's templates or of Jinja.
    /\{\{-? *[\w.$/"(][^\n{}]*\}\}|\{%-? *[a-z][^\n{}]*%\}/g,
    "expected YAML, found a template: render it first (a Helm chart: helm template NAME CHART > NAME.yaml) and give the result",
    Number.POSITIVE_INFINITY,
  ],
  [/^ *\t/gm, "expected well-formed YAML: tabs are not allowed as indentation", 2],
  [
    /(?:^[ \u00A0]*|[:-] *)[\u00A0\u2007\u202F\u3000]/gm,
    "expected a space, found a no-break space, which YAML takes for a letter (pages and mails bring it along)",
    2,
  ],
];

/** What the complaint of a parser about this line (from 1) comes from, where it is one of these. */
export function causeOf(text: string, complaintLine: number): Cause | undefined {
  for (const [what, message, near] of CAUSES) {
    for (const { index, 0: value } of text.matchAll(what)) {
      if (Math.abs(lineAndColumn(text, index).line - complaintLine) <= near)
        return { offset: index, message, value };
    }
  }
  return undefined;
}

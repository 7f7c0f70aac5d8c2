/**
 * Quotes an error of helm or kustomize in one line, without text from values or manifests.
 *
 * The programs repeat their input in many forms: whole, in part, encoded or without quotes. A search for the values
 * cannot find all of these, so only the wording that is known to be the program's own is kept. All other text becomes
 * an ellipsis, which also makes an error of an unknown form safe to show.
 */

/** Text that may be quoted. A pattern needs the flag `g`, and `accepts` can reject some of its matches. */
export type Phrase = RegExp | { readonly pattern: RegExp; accepts(text: string): boolean };

const LENGTH_MAX = 300;
const ONLY_SEPARATORS = /^[\s:;,.()'"/-]*$/;

/** Matches whole phrases, of which each is the source of a regular expression. */
export function anyOf(...sources: readonly string[]): RegExp {
  return new RegExp(`(?<!\\w)(?:${sources.join("|")})(?!(?<=\\w)\\w)`, "gm");
}

/** The name of a field. A key with other characters may be a password that was taken for a key. */
export const FIELD_NAME = "[a-z][A-Za-z_-]{0,39}";

/** Both programs parse with go-yaml (scannerc.go, parserc.go and decode.go), and then with encoding/json. */
const PARSER_WORDING = anyOf(
  "yaml: line \\d+",
  "yaml: unmarshal errors(?::\\s+line \\d+)?",
  `(?:mapping )?key (?:"${FIELD_NAME}" )?already (?:defined at line \\d+|set in map)`,
  "mapping key|already defined at line \\d+",
  "(?:mapping (?:keys|values)|block sequence entries) are not allowed in this context",
  "(?:did|could) not find expected (?:'.'(?: or '.'| indicator)?|<document start>|key|node content|comment or line break|whitespace(?: or line break)?|alphabetic or numeric character|hexdecimal number|tag URI)",
  "found character that cannot start any token",
  "found unexpected (?:end of stream|document indicator|non-alphabetical character|':')",
  "found (?:unknown (?:escape character|directive name)|undefined tag handle|invalid Unicode character escape code)",
  "found a tab character (?:that violates indentation|where an indentation space is expected)",
  "control characters are not allowed|invalid (?:leading|trailing) UTF-8 octet",
  "yaml: (?:unknown anchor|anchor|invalid map key|cannot decode)|value contains itself",
  "map merge requires map or sequence of maps as the value|unsupported map key",
  "invalid Yaml document separator|document contains excessive aliasing",
  "cannot unmarshal (?:array|bool|number|object|string|!!(?:str|seq|map|int|float|bool))",
  "into Go (?:value|struct field [A-Za-z.]+) of type [\\w.[\\]]+(?: \\{\\})?",
  `unknown field(?: "${FIELD_NAME}")?`,
  "invalid character|unexpected end of JSON input",
  "no such file or directory|permission denied|^it ended with \\w+$",
);

/** Returns the error without the warnings before it. A template can print any amount of text. */
export function errorIn(printed: string): string {
  const start = Math.max(0, printed.search(/^error: /im));
  return printed.slice(start, start + 20_000).replace(/^error: /i, "");
}

export function quoteError(error: string, wording: readonly Phrase[]): string {
  const spans = [PARSER_WORDING, ...wording].flatMap((phrase) =>
    [...error.matchAll(phrase instanceof RegExp ? phrase : phrase.pattern)]
      .filter(([text]) => phrase instanceof RegExp || phrase.accepts(text))
      .map(({ 0: text, index }) => ({ start: index, end: index + text.length })),
  );
  let quoted = "";
  let done = 0;
  for (const { start, end } of spans.sort((a, b) => a.start - b.start)) {
    quoted += elided(error.slice(done, start)) + error.slice(Math.max(done, start), end);
    done = Math.max(done, end);
  }
  const line = (quoted + elided(error.slice(done)))
    .replace(/[\s\p{Cc}]+/gu, " ")
    .replace(/^(?:…?:)? |[ .]+$/g, "");
  if (line === "…") return "run it yourself to see its error";
  return line.length > LENGTH_MAX ? `${line.slice(0, LENGTH_MAX)}…` : line;
}

/** Keeps the separators at both ends of the text. */
function elided(text: string): string {
  if (ONLY_SEPARATORS.test(text)) return text;
  return `${/^(?:[,;:]?\s|\/)/.exec(text)?.[0] ?? ""}…${/[,;:]?\s$/.exec(text)?.[0] ?? ""}`;
}

/**
 * Makes a bundle pure ASCII, because V8 stores a source with a single character beyond Latin-1 in twice the memory. esbuild
 * escapes strings and names, but neither comments nor regular expressions.
 */
import { readFileSync } from "node:fs";
import { parseSync, Visitor } from "rolldown/utils";

const NOT_ASCII = /[\u0080-\uffff]/;
/** Few files have such a line, and only those are parsed. */
const BETWEEN_SLASHES = /\/[^\n\u0080-\uffff]*[\u0080-\uffff][^\n]*\//;

/** Turns `/µs/` into `new RegExp("µs")`. An escape within the literal would change its `source`, which the JSON schema shows. */
export const withPatternsAsStrings = {
  name: "patterns-as-strings",
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const text = readFileSync(path, "utf8");
      const isCandidate = NOT_ASCII.test(text) && BETWEEN_SLASHES.test(text);
      return { contents: isCandidate ? patternsAsStrings(path, text) : text, loader: "ts" };
    });
  },
};

/** Escapes what is left in the bundle. */
export function asAscii(code) {
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return code.replace(new RegExp(NOT_ASCII, "g"), escaped);
}

function patternsAsStrings(path, text) {
  const literals = [];
  const Literal = (node) => node.regex && NOT_ASCII.test(node.regex.pattern) && literals.push(node);
  new Visitor({ Literal }).visit(parseSync(path, text).program);
  // From the last to the first, so that the earlier positions stay valid.
  return literals.reduceRight(
    (edited, { start, end, regex: { pattern, flags } }) =>
      `${edited.slice(0, start)}new RegExp(${JSON.stringify(pattern)}, "${flags}")${edited.slice(end)}`,
    text,
  );
}

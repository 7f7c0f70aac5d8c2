/**
 * Our sentences are expected only in `test/answers`, which `npm run wording` rewrites. A test that repeated one would
 * fail whenever it is reworded, and would have to be corrected by hand.
 *
 * A message of Kubernetes or etcd is a fact, and not our wording. A comment that starts with "Verbatim from" and names
 * the program allows such text up to the next blank line.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT, SOURCES } from "./sources.ts";

/** Fewer words are usually a name or a term, such as "the API server". */
const PHRASE_WORDS = 5;
const WORDS = new RegExp(`(?<![\\w'])[A-Za-z']+(?:,? [A-Za-z']+){${PHRASE_WORDS - 1},}`, "g");
const VERBATIM = /^ *(?:\/\/|\/\*\*) Verbatim from [\s\S]*?(?:\n\n|$(?!\n))/gm;
const COMMENT = /^ *\/\*[\s\S]*?\*\/|(?:^| )\/\/ .*/gm;
/** The message of an assertion names an invariant, and is not written for users. */
const ASSERTION = /\b(?:assert|present)\([^;]*;/g;
/** The second form is that of `it.each(rows)("title", …)`. */
const TITLE = /(?:\b(?:it|describe|testLaw)|\))\(\s*(?:"(?:[^"\\\n]|\\.)*"|'.*'|`.*`),/g;

const filesIn = (folder: string, ending: RegExp): string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).filter((path) => ending.test(path));

it("no test repeats a phrase of the source", () => {
  const texts = SOURCES.map(({ text }) => text.replace(COMMENT, "").replace(ASSERTION, ""));
  const ours = new Set(texts.flatMap(proseIn).flatMap(phrasesOf));
  const repeated = filesIn("test", /\.tsx?$/).flatMap((path) =>
    quotedProseIn(readFileSync(join(ROOT, "test", path), "utf8"))
      .filter((prose) => phrasesOf(prose).some((phrase) => ours.has(phrase)))
      .map((prose) => `test/${path}: ${prose}`),
  );
  expect(repeated).toEqual([]);
});

it("every file of recorded wording belongs to a test", () => {
  const tests = filesIn("test/answers/wording", /\.snap$/).map((path) => path.replace(/\.snap$/, ""));
  expect(tests.filter((path) => !existsSync(join(ROOT, "test", path)))).toEqual([]);
});

it("no recorded wording is missing, as it is after a rewrite if the test did not find its sentence", () => {
  const isMissing = (path: string): boolean =>
    /= `(?:undefined|null)`;$/m.test(readFileSync(join(ROOT, "test/answers/wording", path), "utf8"));
  expect(filesIn("test/answers/wording", /\.snap$/).filter(isMissing)).toEqual([]);
});

it.each([
  ['expect(text).toContain("a b c d e");', ["a b c d e"]],
  ["const rows = [[1, /^a b, c d e f/]];", ["a b, c d e", "b, c d e f"]],
  ["const { a, b, c, d, e } = row;", []],
  ['expect(text).toContain("a b c d");', []],
  ['it("a b c d e", () => {}); // a b c d e', []],
  ['// Verbatim from etcd.\nf("a b c d e");\n\nf("v w x y z");', ["v w x y z"]],
])("the search finds the right phrases in %j", (code, phrases) => {
  expect(quotedProseIn(code).flatMap(phrasesOf)).toEqual(phrases);
});

function quotedProseIn(testCode: string): string[] {
  return proseIn(testCode.replace(VERBATIM, "").replace(COMMENT, "").replace(TITLE, ""));
}

/** The head of a loop can have five words too. */
function proseIn(text: string): string[] {
  return (text.match(WORDS) ?? []).filter((words) => !words.startsWith("const "));
}

/** Words with several commas between them are a list of names in the code. */
function phrasesOf(prose: string): string[] {
  const words = prose.split(" ");
  return words
    .slice(PHRASE_WORDS - 1)
    .map((_, start) => words.slice(start, start + PHRASE_WORDS).join(" "))
    .filter((phrase) => !/,.*,/.test(phrase));
}

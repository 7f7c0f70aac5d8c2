/**
 * `outages` only measures, and `report` words what it has measured. A string of three or more words in `outages` is
 * therefore taken for a sentence. The name of a failure, such as `node ${name} lost`, has at most two of its own.
 */
import { type ESTree, parseSync, Visitor } from "rolldown/utils";
import { expect, it } from "vitest";
import { SOURCES } from "./sources.ts";

const SENTENCE_WORDS = 3;
/** An assertion's message names an invariant. That of `BadInput` rejects the input, so there is no result to word. */
const EXEMPT_CALLS = ["assert", "present", "BadInput"];

it("outages has no sentences", () => {
  const files = SOURCES.filter(({ path }) => path.startsWith("outages/"));
  expect(files).not.toEqual([]);
  expect(files.flatMap(({ path, text }) => sentencesIn(text).map((found) => `${path}: ${found}`))).toEqual(
    [],
  );
});

// biome-ignore-start lint/suspicious/noTemplateCurlyInString: The strings are source code.
it.each([
  ['const text = "a b c";', 1],
  ["const text = 'a, \"b\" c';", 1],
  ["const text = `a ${x} b ${y} c`;", 1],
  ['const text = `a ${x ? "b c d" : ""}`;', 1],
  ['assert(x, "a b c"); throw new Error("d e f");', 1],
  ["const name = `node ${x} lost (${n})`;", 0],
  ['const name = "deployment/shop/web";', 0],
  ['// "a b c"\n/** `a b c` */', 0],
  ['assert(x, "a b c"); present(f(x), "a b c");', 0],
  ['throw new BadInput([`a b c ${x ? "d e f" : ""}`]);', 0],
])("the search for sentences in %j finds %d", (code, count) => {
  expect(sentencesIn(code)).toHaveLength(count);
});
// biome-ignore-end lint/suspicious/noTemplateCurlyInString: The strings are source code.

function sentencesIn(code: string): string[] {
  const { program, errors } = parseSync("file.ts", code);
  expect(errors).toEqual([]);
  const strings: { text: string; start: number }[] = [];
  const exemptCalls: { start: number; end: number }[] = [];
  const noteCall = ({ callee, start, end }: ESTree.CallExpression | ESTree.NewExpression): void => {
    if (callee.type === "Identifier" && EXEMPT_CALLS.includes(callee.name)) exemptCalls.push({ start, end });
  };
  new Visitor({
    CallExpression: noteCall,
    NewExpression: noteCall,
    Literal: ({ value, start }) => {
      if (typeof value === "string") strings.push({ text: value, start });
    },
    TemplateLiteral: ({ quasis, start }) => {
      strings.push({ text: quasis.map(({ value }) => value.raw).join("…"), start });
    },
  }).visit(program);
  return strings
    .filter(({ start }) => !exemptCalls.some((call) => call.start <= start && start < call.end))
    .map(({ text }) => text)
    .filter((text) => text.split(" ").filter((word) => /[a-z]/i.test(word)).length >= SENTENCE_WORDS);
}

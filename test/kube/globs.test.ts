import { expect, it } from "vitest";
import { expandPaths } from "../../src/kube/read/files.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { memorySource } from "./helpers.ts";

const SPECIAL = ["[a]1", "{a,b}1", "(a|b)1", "!a1", "+(a)1", "@(a)1", "$a^1", '"a"1', "a (copy)1"];
const source = memorySource(
  Object.fromEntries(
    ["a1", "b1", ".a1", "d/a1", "d/e/a1", ...SPECIAL.map((name) => `s/${name}`)].map((path) => [path, ""]),
  ),
);

it.each([
  ["*", ["a1", "b1"]],
  ["?1", ["a1", "b1"]],
  ["**1", ["a1", "b1"]],
  ["**/a1", ["a1", "d/a1", "d/e/a1"]],
  ["d/**", ["d/a1", "d/e/a1"]],
  ["d/*/**", ["d/e/a1"]],
  ["d\\*\\a?", ["d/e/a1"]],
])("the glob %s matches %j", (pattern, expected) => {
  expect(expandPaths([pattern], source, new Problems())).toEqual(expected);
});

it.each(SPECIAL)("the punctuation in %s has no special meaning in a glob", (name) => {
  expect(expandPaths([`s/${name.slice(0, -1)}?`], source, new Problems())).toEqual([`s/${name}`]);
});

import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { generatedLists } from "../../tools/lists/lists.ts";

it.each([...generatedLists()])("%s is up to date (if not, run npm run docs)", (path, text) => {
  expect(readFileSync(path, "utf8")).toBe(text);
});

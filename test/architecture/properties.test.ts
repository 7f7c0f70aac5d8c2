/** `fc.assert` returns a promise. A test that does not await it passes whatever its property finds. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "./sources.ts";

const NOT_AWAITED = /(?<!await )\bfc\s*\.assert\(/;

it("every test awaits its properties", () => {
  const files = readdirSync(join(ROOT, "test"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) => ({ path, text: readFileSync(join(ROOT, "test", path), "utf8") }))
    .filter(({ text }) => /^import .* from "fast-check"/m.test(text));
  expect(files).not.toEqual([]);
  expect(files.filter(({ text }) => NOT_AWAITED.test(text)).map(({ path }) => path)).toEqual([]);
});

it.each([
  ["fc.assert(property);", true],
  ["await fc.assert(property);", false],
])("%s lacks its await: %s", (code, lacksAwait) => {
  expect(NOT_AWAITED.test(code)).toBe(lacksAwait);
});

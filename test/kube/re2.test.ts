import { expect, it } from "vitest";
import { compileRe2 } from "../../src/kube/devices/re2.ts";

it.each([
  ["[[:upper:]][[:digit:]]+", "A100"],
  [String.raw`\ANV`, "NV"],
  [String.raw`(?i)(?P<size>\d+gb)\z`, "80GB"],
  [String.raw`\\A`, undefined],
])("finds what RE2 finds for %s", (pattern, found) => {
  expect(compileRe2(pattern)?.exec("NVIDIA A100 80GB")?.[0]).toBe(found);
});

it("refuses syntax that would have another meaning in JavaScript", () => {
  expect([String.raw`\pL`, "[[:^alpha:]]", "("].map(compileRe2)).toEqual([undefined, undefined, undefined]);
});

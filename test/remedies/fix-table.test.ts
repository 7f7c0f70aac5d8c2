import { join } from "node:path";
import { expect, expectTypeOf, it } from "vitest";
import { type defineFixes, RANK } from "../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import type { candidatesOf } from "../../src/remedies/workloads/candidates.ts";
import { filesWithFixes } from "../../tools/lists/fix-table.ts";
import { ROOT } from "../../tools/lists/lists.ts";

it("has each definition of a fix, so no two files define the same name", async () => {
  const modules: { FIXES: object }[] = await Promise.all(
    filesWithFixes(ROOT).map((file) => import(join(ROOT, file))),
  );
  expect(modules.flatMap((module) => Object.keys(module.FIXES)).sort()).toEqual(Object.keys(FIXES).sort());
});

it("lets the compiler refuse an unknown name and a fix without code", () => {
  expectTypeOf<"replicas">().toExtend<FixName>();
  expectTypeOf<"unknown">().not.toExtend<FixName>();
  expectTypeOf<Parameters<typeof candidatesOf>[number]>().toExtend<FixName>();
  expectTypeOf({ withoutCode: { rank: RANK.setting } }).not.toExtend<Parameters<typeof defineFixes>[0]>();
  expect(Object.entries(FIXES).filter(([, { alternatives }]) => alternatives.length === 0)).toEqual([]);
});

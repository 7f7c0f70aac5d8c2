import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "seatrial-budgets-"));
afterAll(() => rmSync(folder, { recursive: true }));

function checked(text: string) {
  const file = join(folder, "times.tsv");
  writeFileSync(file, `cpuSeconds\twallSeconds\tfile\n${text}`);
  const { status, stdout } = spawnSync(process.execPath, [".ci/check-budgets.mjs", file], {
    encoding: "utf8",
  });
  return [status, ...(stdout.match(/\S+\.ts/g) ?? [])];
}

const others = (seconds: number): string => `${seconds}\t1\tother.test.ts\n`.repeat(100);

it("names each file that exceeds the budget of its kind", () => {
  const files =
    "3\t1\ta.test.ts\n3\t1\tb.slow.test.ts\n9\t1\tc.slow.test.ts\n9\t1\ttest/docs/commands.slow.test.ts\n";
  expect(checked(others(1) + files)).toEqual([1, "a.test.ts", "c.slow.test.ts"]);
});

it("passes on a slow machine, and ignores the time that a file has waited", () => {
  expect(checked(`${others(500)}500\t9000\ta.test.ts\n`)).toEqual([0]);
});

it("fails if no time was recorded", () => {
  expect(checked("")).toEqual([1]);
});

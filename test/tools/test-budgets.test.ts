import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "seatrial-budgets-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the exit code and the subject of each failure. Every kind of test has a file of one second. */
function checked(
  text: string,
  reference = "0.5\t990\n1.5\t1010\n",
  others = ["x.test.ts", "x.slow.test.ts", "x.answers.ts"],
) {
  const files = {
    times: `cpuSeconds\twallSeconds\tendUnixSeconds\tfile\n${others.map((file) => line(1, file)).join("")}${text}`,
    reference,
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  const args = [".ci/check-budgets.mjs", ...Object.keys(files).map((name) => join(folder, name))];
  const { status, stdout } = spawnSync(process.execPath, args, { encoding: "utf8" });
  return [status, ...(stdout.match(/(?<=failed: ).*?(?= took| recorded)/g) ?? [])];
}

/** The long wall time is no cost. It only selects the samples of the reference job. */
const line = (seconds: number, file: string, end = 1000): string => `${seconds}\t500\t${end}\t${file}\n`;

it("names each file that exceeds the budget of its kind, unless the machine is that much slower", () => {
  const files = [
    line(100, "a.test.ts"),
    line(100, "b.slow.test.ts"),
    line(1000, "c.slow.test.ts"),
    line(1000, "test/docs/commands.slow.test.ts"),
  ].join("");
  expect(checked(files)).toEqual([1, "a.test.ts", "c.slow.test.ts"]);
  expect(checked(files, "10\t1000\n")).toEqual([0]);
});

it("compares a file with the reference job of the time in which it ran", () => {
  const slowerLater = "1\t1000\n10\t4600\n";
  const files = line(100, "early.test.ts") + line(100, "late.test.ts", 5000);
  expect(checked(files, slowerLater)).toEqual([1, "early.test.ts"]);
});

it("fails if many cheap files exceed the total", () => {
  expect(checked(line(20, "a.test.ts").repeat(100))).toEqual([1, "the project quick"]);
});

it("fails if a time is missing", () => {
  expect(checked("", "")).toEqual([1, "the reference job"]);
  expect(checked(line(1, "late.test.ts", 5000))).toEqual([1, "the reference job"]);
  expect(checked("", "1\t1000\n", ["x.test.ts", "x.answers.ts"])).toEqual([1, "no file of the project slow"]);
});

import { expect, it } from "vitest";
import type { Problem } from "../../../src/base/problem.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";

it("keeps the problem behind each line, and none for a line that is about no file", () => {
  const problem: Problem = {
    file: "a.yaml",
    line: 3,
    path: "kind",
    message: "m",
    severity: "warning",
    warning: "noEffect",
  };
  const error = new BadInput([problem, "--flag: n"]);
  expect(error.lines).toEqual(["a.yaml:3: warning: kind: m", "--flag: n"]);
  expect(error.problems).toEqual([problem, undefined]);
});

/**
 * Checks that the YAML examples in docs/reference/scenario.md and docs/reference/failure-kinds.md compile.
 */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { memory, WEB_MANIFEST } from "./support.ts";

const text = readFileSync("docs/reference/scenario.md", "utf8");
const example = /```yaml\n(# Question[\s\S]*?)```/.exec(text)?.[1] ?? "";

function compileWithoutProblems(scenario: string) {
  const files = memory({ "scenario.yaml": scenario, "manifests/web.yaml": WEB_MANIFEST });
  const { problems, compiled } = loadScenario("scenario.yaml", files);
  expect(problems.list().map(formatProblem)).toEqual([]);
  return compiled?.model;
}

describe("docs/reference/scenario.md", () => {
  it("opens with an example that compiles", () => {
    expect(compileWithoutProblems(example)?.failures).toHaveLength(1);
  });

  it("shows only valid distributions", () => {
    const block = /A distribution has one of these forms:\n\n```yaml\n([\s\S]*?)```/.exec(text)?.[1] ?? "";
    const lines = block.trim().split("\n");
    expect(lines).toHaveLength(8);
    for (const line of lines)
      compileWithoutProblems(example.replace("  workload:", `  kubelet:\n    boot: ${line}\n  workload:`));
  });
});

describe("docs/reference/failure-kinds.md", () => {
  it("opens with failures that compile", () => {
    const page = readFileSync("docs/reference/failure-kinds.md", "utf8");
    const failures = /```yaml\nfailures:\n([\s\S]*?)```/.exec(page)?.[1] ?? "";
    const scenario = example.replace(/^ {4}- \{ kind: power.*\n/m, failures);
    expect(compileWithoutProblems(scenario)?.failures).toHaveLength(4);
  });
});

/** Checks that the YAML example in docs/reference/study.md is valid. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { parseStudy, variantScenario } from "../../src/scenario/study.ts";
import { memory } from "./support.ts";

const text = readFileSync("docs/reference/study.md", "utf8");

describe("docs/reference/study.md", () => {
  it("opens with an example whose variants are valid scenarios", () => {
    const example = /```yaml\n(# Question[\s\S]*?)```/.exec(text)?.[1] ?? "";
    const base = readFileSync("scenarios/node-failure-defaults/scenario.yaml", "utf8");
    const problems = new Problems();
    const study = parseStudy(
      "study.yaml",
      memory({ "study.yaml": example, "scenario.yaml": base }),
      problems,
    );
    const variants = study?.variants ?? [];
    const scenarios = variants.map((variant) =>
      study === undefined ? undefined : variantScenario(study, variant, problems),
    );
    expect(problems.list().map(formatProblem)).toEqual([]);
    const counts = scenarios.map(
      (one) => one?.scenario.spec.topology?.sites?.[0]?.centres[0]?.nodePools?.[0]?.count,
    );
    expect(counts).toEqual([10, 10, 10, 12, 10]);
    expect(scenarios.map((one) => one?.scenario.spec.network?.entryFailover)).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
      "5s",
    ]);
  });
});

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../src/kube/read/problems.js";
import { loadScenario } from "../../src/scenario/compile/compile.js";
import { FAILURE_KINDS_HEADER, failureKindsReference } from "../../tools/docs/failure-kinds.js";
import { scenarioReference } from "../../tools/docs/field-reference.js";
import { memory, WEB_MANIFEST } from "./support.js";

const FILE = "docs/reference/scenario.md";
const text = readFileSync(FILE, "utf8");
const GENERATED = "## All fields\n";

describe("docs/reference/scenario.md", () => {
  // The tables are generated from the schema. To update them, run `npx vitest run test/scenario/docs.test.ts
  // -u`.
  it("lists every field of the schema with its default", async () => {
    const whole = `${text.slice(0, text.indexOf(GENERATED))}${GENERATED}\n${scenarioReference()}`;
    const header = whole.indexOf(FAILURE_KINDS_HEADER);
    expect(header).toBeGreaterThan(0);
    const kinds = whole.slice(header, whole.indexOf("\n\n", header) + 1);
    await expect(whole.replace(kinds, failureKindsReference)).toMatchFileSnapshot(`../../${FILE}`);
  });

  it("opens with an example that compiles", () => {
    const example = /```yaml\n(# Question[\s\S]*?)```/.exec(text)?.[1] ?? "";
    const { problems, study } = loadScenario(
      "scenario.yaml",
      memory({ "scenario.yaml": example, "manifests/web.yaml": WEB_MANIFEST }),
    );
    expect(problems.list().map(formatProblem)).toEqual([]);
    expect(study?.model.failures).toHaveLength(1);
  });

  it("shows only valid distributions", () => {
    const block = /A distribution of durations:\n\n```yaml\n([\s\S]*?)```/.exec(text)?.[1] ?? "";
    const lines = block.trim().split("\n");
    expect(lines).toHaveLength(8);
    const example = /```yaml\n(# Question[\s\S]*?)```/.exec(text)?.[1] ?? "";
    for (const line of lines) {
      const kubelet = `  kubelet:\n    boot: ${line}\n  workload:`;
      const { problems } = loadScenario(
        "scenario.yaml",
        memory({
          "scenario.yaml": example.replace("  workload:", kubelet),
          "manifests/web.yaml": WEB_MANIFEST,
        }),
      );
      expect(problems.list().map(formatProblem)).toEqual([]);
    }
  });
});

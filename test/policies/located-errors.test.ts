import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { loadPolicy } from "../../src/policies/load.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { threeCentresScenario } from "../cluster/scenarios.ts";

const folder = mkdtempSync(join(tmpdir(), "seatrial-located-"));
afterAll(() => rmSync(folder, { recursive: true }));

describe("an error of a policy file", () => {
  it.each([
    ["an invalid score", "return 0.5;", "InvalidScoreError", 5],
    ["an exception", "return (undefined as any).cpu;", "TypeError", 6],
    ["an invalid call of the API", "return view.node(999).id;", "AssertionError", 6],
    ["a thrown string", 'throw "no";', "no", 5],
  ])("names only its own line for %s", async (title, statement, start, line) => {
    const file = join(folder, `${title}.ts`);
    writeFileSync(
      file,
      `import { definePolicy } from "seatrial";
       type Unused = number;
       export default definePolicy({
         name: "Mine", dependsOn: "cluster",
         score(view) {
           ${statement}
         },
       });`,
    );
    // The file's policy takes the place of a plugin that the default profile uses for scoring.
    const registry = new Map(registryWith()).set("ImageLocality", await loadPolicy(file));
    const { model, policies } = threeCentresScenario("    []");
    const policy = present(policies[0], "a scenario has a policy");
    expect(() => simulate(model, policy, 0, { referenceScan: true }, registry)).toThrow(
      expect.objectContaining({
        stack: expect.stringMatching(new RegExp(`^${start}.*\\n    at .*\\.ts:${line}$`)),
      }),
    );
  });
});

/** A fix that edits the question stops the search with an internal error, so each one must pass the same guard here. */
import { afterAll, expect, it } from "vitest";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import { Workspace } from "../app/cli/harness.ts";
import { FIX_CASES, FIX_NAMES } from "./fix-cases.ts";
import { deployment, scenario as inTwoZones } from "./patch/project.ts";
import { candidatesIn } from "./situations.ts";
import { DB, scenario, spilo } from "./store-designs.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const NEVER_TRIED = "weakerReplication";

/** It needs a file beside its scenario, but no program. */
function renderedCase() {
  workspace.write("web.yaml", deployment("web"));
  const manifests = "  workload:\n    manifests: [{ manifests: [web.yaml] }]\n";
  return { scenario: inTwoZones(manifests), subject: "deployment/default/web" };
}

it.each(FIX_NAMES.filter((fix) => fix !== NEVER_TRIED))(
  "every proposal of %s passes the guard, and its files compile",
  async (fix) => {
    const place = (index: number, position: number): string => `alternative ${index}, proposal ${position}`;
    const unreached = new Set(
      FIXES[fix].alternatives.flatMap((one, index) => one.map((_, position) => place(index, position))),
    );
    const cases = { ...FIX_CASES[fix], ...(fix === "spread" && { "a rendered workload": renderedCase() }) };
    for (const [title, { scenario: text, ...asked }] of Object.entries(cases)) {
      const { candidates, obstacles } = await candidatesIn(workspace, text, { fix, ...asked });
      expect.soft(candidates, `${title}: ${obstacles}`).not.toEqual([]);
      for (const { candidate, index, proposed } of candidates) {
        for (const position of proposed.keys()) unreached.delete(place(index, position));
        expect(candidate.files.fieldEdits(), title).not.toEqual([]);
        await expect(candidate.files.compile(), title).resolves.toBeDefined();
      }
    }
    expect([...unreached], "add a case to fix-cases.ts").toEqual([]);
  },
);

it("only says why it does not weaken the replication", async () => {
  const { candidates, obstacles } = await candidatesIn(workspace, scenario(spilo()), {
    fix: NEVER_TRIED,
    subject: DB,
  });
  expect([candidates, obstacles]).toEqual([[], [expect.stringContaining("RPO")]]);
  expect(obstacles).toMatchSnapshot();
});

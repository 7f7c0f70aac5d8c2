/**
 * Runs the commands of the gallery of shipped scenarios, and checks the answers on its page. CI leaves out the expensive
 * ones. `SEATRIAL_SCENARIOS=all npm run wording -- docs/gallery` rewrites all answers.
 */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { withGenerated } from "../../tools/docs/markdown.ts";
import type { Entry } from "../../tools/gallery/entry.ts";
import { GALLERY, GALLERY_PAGE, sectionText } from "../../tools/gallery/list.ts";
import { Results } from "../../tools/gallery/results.ts";
import { Workspace } from "../app/cli/harness.ts";
import { ROOT, readPage } from "./pages.ts";

const IS_NIGHTLY = process.env.SEATRIAL_SCENARIOS === "all";

// The page is one snapshot, so all scenarios share one test.
it("the gallery has the answers that its commands give", { timeout: 1_800_000 }, async () => {
  const workspace = new Workspace();
  onTestFinished(() => workspace.remove());
  symlinkSync(join(ROOT, "scenarios"), join(workspace.folder, "scenarios"));
  let page = readPage(GALLERY_PAGE);
  const errors: string[] = [];
  for (const [name, entry] of Object.entries(GALLERY)) {
    if (entry.isNightly && !IS_NIGHTLY) continue;
    try {
      page = withGenerated(page, name, sectionText(name, entry, await run(workspace, name, entry)));
    } catch (error) {
      errors.push(`${name}: ${error}`);
    }
  }
  await expect.soft(page).toMatchFileSnapshot(join(ROOT, GALLERY_PAGE));
  expect(errors, "These answers no longer hold. Rewrite them in tools/gallery.").toEqual([]);
});

async function run(workspace: Workspace, name: string, { command }: Entry): Promise<Results> {
  const out = join("results", name);
  const { code, stderr, json } = await workspace.withJson([...command.split(" "), "--out", out]);
  // Exit code 1 only means that an objective was missed.
  expect([0, 1], stderr).toContain(code);
  return new Results(join(workspace.folder, out), json);
}

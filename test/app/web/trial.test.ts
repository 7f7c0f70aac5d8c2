/** The runs by which a first scenario was tried are those that running it makes. */
import { expect, it } from "vitest";
import { openFiles, triedResult } from "../../../src/app/web/open.js";
import { runFolder } from "../../../src/app/web/run.js";
import { deployment } from "../cli/harness.js";

const SERVICE =
  "kind: Service\napiVersion: v1\nmetadata: { name: web }\nspec: { selector: { app: web }, ports: [{ port: 80 }] }\n";

it("shows a scenario made of manifests by the runs of its trial, which are what it comes to", async () => {
  const options = { workers: 0, tell: () => {} };
  const bytes = new TextEncoder().encode(`${deployment(3)}---\n${SERVICE}`);
  const opened = await openFiles([{ path: "web.yaml", bytes }], options);
  if (opened.kind !== "opened") throw new Error(opened.lines.join("\n"));
  const { folder } = opened;
  const text = folder.files.find(({ path }) => path === folder.path)?.text ?? "";
  expect(triedResult(text)?.replications).toHaveLength(5);
  const shown = async (runs: string) => {
    const choice = { policy: "", horizon: "", runs };
    const ran = await runFolder({ kind: "run", folder, changes: [], choice }, options);
    if (ran.kind !== "ran") throw new Error(ran.lines.join("\n"));
    return ran;
  };
  // A number of runs that is said, be it the same one, has them made.
  expect(await shown("")).toEqual(await shown("5"));
});

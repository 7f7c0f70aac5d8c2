/**
 * When the web page generates a scenario from manifests, it simulates the scenario as a trial and caches the
 * result. This tests that the cached result equals that of a new simulation.
 */
import { expect, it } from "vitest";
import { openFiles, trialResult } from "../../../src/app/web/open.js";
import { runFolder } from "../../../src/app/web/run.js";
import { deployment } from "../cli/harness.js";

const SERVICE =
  "kind: Service\napiVersion: v1\nmetadata: { name: web }\nspec: { selector: { app: web }, ports: [{ port: 80 }] }\n";

it("gives the same result from the cached trial as from running the generated scenario", async () => {
  const options = { workers: 0, report: () => {} };
  const bytes = new TextEncoder().encode(`${deployment(3)}---\n${SERVICE}`);
  const opened = await openFiles([{ path: "web.yaml", bytes }], options);
  if (opened.kind !== "opened") throw new Error(opened.lines.join("\n"));
  const { folder } = opened;
  const text = folder.files.find(({ path }) => path === folder.path)?.text ?? "";
  expect(trialResult(text)?.replications).toHaveLength(5);
  const shown = async (runs: string) => {
    const choice = { policy: "", horizon: "", runs };
    const ran = await runFolder({ kind: "run", folder, changes: [], choice }, options);
    if (ran.kind !== "ran") throw new Error(ran.lines.join("\n"));
    return ran;
  };
  // An empty `runs` option uses the cached result. An explicit number of replications forces a new
  // simulation, even if it equals the default of 5.
  expect(await shown("")).toEqual(await shown("5"));
});

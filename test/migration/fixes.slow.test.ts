import { afterAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { DNS } from "../remedies/entry-designs.ts";
import { alternativesFor } from "../remedies/situations.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

it.each([
  ["shorterTtl", "entryPoint/gslb", DNS],
  ["serviceCheck", "service/shop/portal", DNS],
  ["serviceCheck", "service/shop/portal", { name: "edge", kind: "nodePort" }],
] as const)("tries the fix %s for %s under the former key doors, with %j", async (fix, subject, entry) => {
  const entriesWithFix = async (network: object) => {
    const asked = { fix, subject, cause: { of: "service/shop/portal" } };
    const { found } = await alternativesFor(workspace, { spec: { network } }, asked);
    return found.map(({ model }) => model.network.entryPoints);
  };
  const current = await entriesWithFix({ entryPoints: [entry] });
  expect(current).not.toEqual([]);
  expect(await entriesWithFix({ doors: [entry] })).toEqual(current);
});

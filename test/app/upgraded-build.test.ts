/** Tests the cache of a process whose package is upgraded while it runs, as can happen during `check --watch`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, it, vi } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "seatrial-upgrade-"));
afterAll(() => rmSync(folder, { recursive: true }));

vi.mock("../../src/base/package-files.ts", async (importOriginal) => ({
  ...(await importOriginal<object>()),
  builtFile: (path: string) => pathToFileURL(join(folder, path)),
}));

function startProcess() {
  vi.resetModules();
  return import("../../src/app/cli/user-cache.ts");
}

it("keeps the results of the old code from the new build", async () => {
  vi.stubEnv("SEATRIAL_CACHE_DIR", folder);
  writeFileSync(join(folder, "code.sha256"), "old");
  const old = await startProcess();
  old.userTrialCache();
  writeFileSync(join(folder, "code.sha256"), "new");
  old.userTrialCache()?.set("job", []);
  expect(old.userTrialCache()?.get("job")).toEqual([]);
  expect((await startProcess()).userTrialCache()?.get("job")).toBeUndefined();
});

/** Builds what the selected tests need, so that none runs an outdated build. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { TestProject } from "vitest/node";

/** A slow test may need the types or the web page's opening result. */
const NEEDS_COMPLETE_BUILD = /\.slow\.test\.ts$/;
/** These tests use the built package: the CLI, worker threads and the library. */
const NEEDS_LIGHT_BUILD = /\/test\/(?:answers\/|app\/cli\/|experiments\/runner\/|library\/|docs\/manual\.)/;

export default function setup({ vitest }: TestProject): void {
  const isSelected = (pattern: RegExp): boolean => vitest.state.getPaths().some((path) => pattern.test(path));
  if (isSelected(NEEDS_COMPLETE_BUILD)) ensureBuild();
  else if (isSelected(NEEDS_LIGHT_BUILD)) ensureBuild("--light");
}

function ensureBuild(...flags: string[]): void {
  const script = fileURLToPath(new URL("../tools/build/ensure.mjs", import.meta.url));
  execFileSync(process.execPath, [script, ...flags], { stdio: "inherit" });
}

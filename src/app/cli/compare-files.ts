/** What `seatrial compare` does with its files: policies side by side, layouts side by side, or a first difference. */

import { userFiles } from "../../analysis/input/files.js";
import { layoutFiles } from "../../analysis/input/shipped.js";
import type { ExpectCells } from "../../analysis/runner/pool.js";
import { runLayouts } from "./compare-layouts.js";
import type { RunOptions } from "./options.js";
import { runStudy } from "./run-study.js";
import type { Terminal } from "./terminal.js";

export interface CompareOptions extends RunOptions {
  /** The replication in which it is looked for. */
  readonly firstDifference?: number;
}

/** Returns the exit code. */
export async function compareFiles(
  written: readonly string[],
  options: CompareOptions,
  terminal: Terminal,
  expect: ExpectCells,
): Promise<number> {
  const files = layoutFiles(written, userFiles());
  const [file = ""] = files;
  if (files.length > 1) return runLayouts(files, options, terminal);
  if (options.firstDifference === undefined) return runStudy(file, options, "all", terminal, expect);
  // Only now: it brings the simulation's code along, which the other ways leave to the pool.
  const { showDivergence } = await import("./first-difference.js");
  return showDivergence(file, options, options.firstDifference, terminal);
}

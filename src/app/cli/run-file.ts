/** What `seatrial run` does with its file: a scenario under one policy, or a study of many variants. */

import { BadInput } from "../../analysis/input/bad-input.js";
import { kindOfFile } from "../../analysis/input/file-kind.js";
import { userFiles } from "../../analysis/input/files.js";
import { scenarioFile } from "../../analysis/input/shipped.js";
import type { ExpectCells } from "../../analysis/runner/pool.js";
import { runStudy } from "./run-study.js";
import { runStudyFile, type VariantsOptions } from "./run-variants.js";
import type { Terminal } from "./terminal.js";

/** Returns the exit code. */
export function runFile(
  file: string,
  options: VariantsOptions,
  terminal: Terminal,
  expect: ExpectCells,
): Promise<number> {
  const from = userFiles();
  // The standard input can be read but once.
  const isStudy = file !== "-" && kindOfFile(scenarioFile(file, from), from) === "Study";
  const only = (["resume", "shard", "variant"] as const).filter((name) => options[name] !== undefined);
  if (!isStudy && only.length > 0) {
    throw new BadInput(only.map((name) => `--${name}: expected a file of kind Study, got "${file}"`));
  }
  return isStudy && options.variant === undefined
    ? runStudyFile(file, options, terminal, expect)
    : runStudy(file, options, "first", terminal, expect);
}

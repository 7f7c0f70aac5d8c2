/** `seatrial check`: finds what would take a Service down. */
import type { CheckResult, Finding } from "../../base/check/result.js";
import type { TextFile } from "../../kube/read/texts.js";
import type { RunnerOptions } from "../runner/runner.js";
import { createAssessor } from "./assess.js";
import type { Edit } from "./fixes/edits.js";
import type { CheckInput } from "./types.js";

export interface CheckOptions {
  /** The results folder, for the commands that replay trials. Nothing is written. */
  readonly out: string;
  readonly runner: RunnerOptions;
  /** If false, no fixes are searched for. */
  readonly fixes?: boolean;
  /** Selects the findings that need no fix. */
  readonly skip?: (finding: Finding) => boolean;
  readonly onProgress?: (stage: "trials" | "fixes", finished: number, total: number) => void;
}

export interface CheckOutput {
  readonly result: CheckResult;
  /** The files to write, with paths relative to the results folder. */
  readonly files: readonly TextFile[];
  readonly edits: readonly Edit[];
}

export async function runCheck(
  input: CheckInput,
  { out, runner, onProgress }: CheckOptions,
): Promise<CheckOutput> {
  const assess = createAssessor({
    out,
    runner,
    onProgress: (finished, total) => onProgress?.("trials", finished, total),
  });
  const assessment = await assess(input);
  const { name, findings, services, unchecked, trials, runs, assumptions } = assessment;
  return {
    result: { name, findings, services, unchecked, trials, runs, assumptions },
    files: assessment.replayFiles(),
    edits: [],
  };
}

/** `seatrial check`: finds what would take a Service down. */
import type { CheckResult } from "../../base/check/result.js";
import type { TextFile } from "../../kube/read/texts.js";
import type { RunnerOptions } from "../runner/runner.js";
import { createAssessor } from "./assess.js";
import type { CheckInput } from "./types.js";

export interface CheckOptions {
  /** The results folder, for the commands that replay trials. Nothing is written. */
  readonly out: string;
  readonly runner: RunnerOptions;
  readonly onProgress?: (stage: "trials" | "fixes", finished: number, total: number) => void;
}

export interface CheckOutput {
  readonly result: CheckResult;
  /** The files to write, with paths relative to the results folder. */
  readonly files: readonly TextFile[];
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
  };
}

/** What a command hands to `assess` for a challenge: the scenario, and how its simulations are run. */

import type { CompactRun } from "../base/metrics/replication.ts";
import type { FollowUpOptions } from "../experiments/execution/kind.ts";
import type { Version } from "../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../experiments/input/options.ts";
import type { RunOutcome } from "../experiments/runner/runs.ts";
import type { ChallengeOptions } from "./challenge/placements.ts";
import type { Purpose } from "./depth.ts";

/** The files, compiled with their failures, under one of their policies. */
export interface AssessedScenario extends Version {
  readonly opened: OpenedScenario<ExperimentInputOptions>;
  readonly purpose: Purpose;
  /** The default is the first. */
  readonly policy?: string;
  /** The scenario's own runs that this process has. They save time, and change no result. */
  readonly outcomes?: readonly RunOutcome<CompactRun>[];
}

export type AssessOptions = FollowUpOptions &
  Pick<
    ChallengeOptions,
    "isWanted" | "unoptimised" | "onSampling" | "onFail" | "endsAtFail" | "keptSamples" | "keepsOrdinaryRuns"
  >;

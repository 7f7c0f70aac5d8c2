/** What a command hands to `assess` for a challenge: the scenario, and how its simulations are run. */

import type { CompactRun } from "../base/metrics/replication.js";
import type { FollowUpOptions } from "../experiments/execution/kind.js";
import type { Version } from "../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import type { ExperimentInputOptions } from "../experiments/input/options.js";
import type { RunOutcome } from "../experiments/runner/runs.js";
import type { ChallengeOptions } from "./challenge/placements.js";
import type { Purpose } from "./depth.js";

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

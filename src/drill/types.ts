import type { Judgement, ObjectiveMeasurement } from "../assessment/judgement/judge.ts";
import type { ScenarioResults } from "../assessment/scenario-results.ts";
import type { Micros } from "../base/units/time.ts";
import type { Model } from "../cluster/model/model.ts";
import type { Exercise } from "../outages/exercises.ts";
import type { Objective } from "../scenario/objectives.ts";
import type { Calibration } from "./calibrate.ts";
import type { ComparedStage } from "./compare.ts";
import type { Expectation } from "./expected.ts";
import type { Total } from "./objectives.ts";
import type { Undo } from "./undo.ts";

/** What the model says about one failure or drain. */
export interface Prediction {
  readonly exercise: Exercise;
  readonly model: Model;
  /** Those that apply to the failure. */
  readonly objectives: readonly Objective[];
  readonly expectation: Expectation;
  readonly results: ScenarioResults;
}

export interface DrillComparison {
  readonly prediction: Prediction;
  /** Since 1970, if it is known. */
  readonly beganUs: Micros | undefined;
  readonly rows: readonly ComparedStage[];
  /** The stages without which the drill cannot pass, and which were not observed. */
  readonly missing: readonly ComparedStage[];
  /** The workloads and Services that were hit in reality, and in no run. */
  readonly unexpected: readonly string[];
  readonly totals: readonly Total[];
  /** Set if a sheet was given, and the failure is known to have been undone. */
  readonly undo: Undo | undefined;
  /** Whether that came before a runbook had done its work. */
  readonly skipsRunbook: boolean;
  /** The objectives that the drill missed, and whether the calibrated study misses them too. */
  readonly misses: readonly (ObjectiveMeasurement & { readonly isReproduced: boolean })[];
  readonly calibrations: readonly Calibration[];
  /** The inputs that were measured, and need no change. */
  readonly confirmations: readonly Calibration[];
  /** The same observations, compared with runs of calibrated.yaml. */
  readonly calibrated: Pick<DrillComparison, "prediction" | "rows" | "unexpected">;
  /** Sentences about how the evidence was read. */
  readonly notes: readonly string[];
  readonly judgement: Judgement;
}

/** The result of confirming the winner of a study that tunes the scheduler, and its files. */
import type { Ranking } from "../../base/metrics/ranking.ts";
import type { MetricValue } from "../../base/metrics/replication.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import type { LenientPolicy } from "../../scenario/plugin-points.ts";
import type { ExportedPolicy } from "../../scenario/scheduler-export.ts";
import type { PendingRisk } from "../statistics/placed-work.ts";
import type { SlowerRecovery } from "../statistics/slower-recovery.ts";
import type { WorseHarm } from "../statistics/worse-harm.ts";
import { csvChunks } from "./csv.ts";
import type { ResultFile } from "./results-folder.ts";
import { TUNED_FILE, TUNED_NOTICE } from "./tuned-file.ts";

export const CONFIRMATION_FILE = "confirmation.csv";

export interface Entrant {
  readonly variant: number;
  readonly policy: string;
  readonly name: string;
}

export interface Confirmation {
  readonly baseline: Entrant;
  readonly winner: Entrant;
  readonly seeds: number;
  /** Whether the seeds made no difference, as on a recorded log. They then confirm nothing. */
  readonly isRepeated: boolean;
  readonly lenientPolicies: readonly LenientPolicy[];
  /** The paths outside the scheduler's configuration in which the winner differs from the baseline. */
  readonly otherChanges: readonly string[];
  readonly risk?: PendingRisk | undefined;
  readonly slower?: SlowerRecovery | undefined;
  /** Whether the winner plans with the actual run times. */
  readonly isClairvoyant?: boolean;
  /** The primary metric on the new seeds, followed by those of `also`. The rows are called `baseline` and `winner`. */
  readonly rankings: readonly Ranking[];
  readonly values: readonly (MetricValue & { readonly entrant: Entrant; readonly replication: number })[];
}

/** A variant that is less safe than its baseline. One of the other fields says why. */
export interface LessSafe {
  readonly name: string;
  readonly slower?: SlowerRecovery | undefined;
  /** What the loss of another centre or node has shown. */
  readonly weakness?: WorseHarm | undefined;
  /** Why such a loss could not be simulated. */
  readonly error?: string | undefined;
}

export type Tuning =
  | { readonly outcome: "noWinner" | "notRun" }
  | ({ readonly outcome: "notHeld" } & Confirmation)
  | ({ readonly outcome: "held"; readonly exported: ExportedPolicy } & Confirmation);

export function tuningFiles(tuning: Tuning | undefined): ResultFile[] {
  if (tuning === undefined || !("values" in tuning)) return [];
  const header = ["variant", "policy", "replication", "metric", "of", "unit", "value", "censored"];
  const rows = tuning.values.map(
    ({ entrant: { variant, policy }, replication, metric, of, unit, value, censored }) => [
      ...[variant, policy, replication],
      ...[metric, of, unit, value, censored === true],
    ],
  );
  const table = { file: CONFIRMATION_FILE, chunks: csvChunks({ file: CONFIRMATION_FILE, header, rows }) };
  if (tuning.outcome !== "held" || !("configuration" in tuning.exported)) return [table];
  const basis = tuning.isRepeated ? "tried it on one workload only" : "confirmed it on new seeds";
  const chunks = [`${TUNED_NOTICE}, which ${basis}.\n`, writeYaml(tuning.exported.configuration)];
  return [table, { file: TUNED_FILE, chunks }];
}

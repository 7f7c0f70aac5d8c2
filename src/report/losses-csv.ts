/** Builds losses.csv, which shows how each policy recovers if another centre or node fails than the scenario's. */
import type { TriedPolicy } from "../assessment/choice/loss-trials.js";
import { derived, type Table } from "../experiments/results/columns.js";
import { RECOVERY_COLUMNS, recoveryCsvRows } from "../outages/recovery-csv.js";
import type { FailureOutcome } from "../outages/types.js";

export const LOSSES_FILE = "losses.csv";

/** The columns of recovery.csv, and two more. */
const LOSS_COLUMNS = RECOVERY_COLUMNS.flatMap((name): readonly string[] =>
  name === "atRisk" ? [name, "placement", "failingShare"] : [name],
);

export function lossesCsv(tried: readonly TriedPolicy[] = []): Table[] {
  const rows = tried.flatMap(({ policy, trials }) =>
    trials.flatMap(({ others, searched }) => [
      ...lossRows(policy, "own", others),
      ...lossRows(policy, "worst", searched),
    ]),
  );
  return rows.length === 0 ? [] : [{ file: LOSSES_FILE, header: LOSS_COLUMNS, rows }];
}

function lossRows(policy: string, placement: "own" | "worst", failures: readonly FailureOutcome[]) {
  const failingFractions = failures.flatMap(({ rows }) => rows.map(({ failing }) => derived(failing)));
  return recoveryCsvRows({ policy, failures }).map((cells, row) =>
    cells.toSpliced(LOSS_COLUMNS.indexOf("placement"), 0, placement, failingFractions[row] ?? null),
  );
}

/** Builds losses.csv, which shows how each policy recovers if another centre or node fails than the scenario's. */
import type { TriedPolicy } from "../assessment/choice/loss-trials.ts";
import { present } from "../base/assert.ts";
import { derived, type Table } from "../experiments/results/columns.ts";
import { RECOVERY_COLUMNS, recoveryCsvRows } from "../outages/recovery-csv.ts";
import type { FailureOutcome } from "../outages/types.ts";

export const LOSSES_FILE = "losses.csv";

/** The columns of recovery.csv, and three more. */
const LOSS_COLUMNS = [
  ...RECOVERY_COLUMNS.flatMap((name): readonly string[] =>
    name === "atRisk" ? [name, "placement", "failingShare"] : [name],
  ),
  "peakFailingShare",
];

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
  const rows = failures.flatMap((outcome) => outcome.rows);
  return recoveryCsvRows({ policy, failures }).map((cells, index) => {
    const { failing, peakFailing = null } = present(rows[index], "each row has its cells");
    const released = cells.toSpliced(LOSS_COLUMNS.indexOf("placement"), 0, placement, derived(failing));
    return [...released, derived(peakFailing)];
  });
}

/** Two pods that are spread over nodes only. With this seed, the scenario's own runs have them in different centres. */
import { present } from "../../src/base/assert.ts";
import { RECOVERY_COLUMNS, recoveryCsvRows } from "../../src/outages/recovery-csv.ts";
import { app } from "../outages/company.ts";
import { HOST, type resultOf, rto, specOf, spread } from "./challenge/support.ts";

export const WEB = "deployment/default/web";
export const LOSS = { name: "a", kind: "power", scope: { centre: "a" }, at: "3m" };
export const PODS = [...app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }), ...app("solo", 1)];
const SOLO_IN_A = { placement: [{ of: "deployment/default/solo", nodes: ["a-w-0"] }] };

export function luckyWith(more: object) {
  return specOf(
    PODS,
    { seed: "1", replications: 1, failures: [LOSS], objectives: [rto(WEB)], ...more },
    SOLO_IN_A,
    { a: 3, b: 2, c: 2 },
  );
}

export function atRiskOf({ report }: Awaited<ReturnType<typeof resultOf>>) {
  const rows = recoveryCsvRows(present(report.recovery?.[0], "something failed"));
  const cell = (row: (typeof rows)[number], column: "of" | "atRisk") => row[RECOVERY_COLUMNS.indexOf(column)];
  return Object.fromEntries(rows.map((row) => [cell(row, "of"), cell(row, "atRisk")]));
}

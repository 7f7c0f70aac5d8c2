import { type SettingRow, withoutFailover } from "../../scenario/applications/settings/row.ts";
import { POSTGRESQL_ROWS } from "../postgresql/settings.ts";

export const CLOUDNATIVEPG_ROWS: readonly SettingRow[] = [
  ...POSTGRESQL_ROWS,
  {
    source: "https://github.com/cloudnative-pg/cloudnative-pg: docs/src/failure_modes.md",
    find: ({ resource }) =>
      resource?.in("metadata", "annotations", "cnpg.io/reconciliationLoop").value === "disabled" &&
      withoutFailover("cnpg.io/reconciliationLoop=disabled"),
  },
];

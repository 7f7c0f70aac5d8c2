import { ifSet, type SettingRow, withoutFailover } from "../../scenario/applications/settings/row.ts";
import { POSTGRESQL_ROWS } from "../postgresql/settings.ts";

export const REPMGR_ROWS: readonly SettingRow[] = [
  ...POSTGRESQL_ROWS,
  {
    source: "https://www.repmgr.org/docs/current/repmgrd-basic-configuration.html",
    find({ ofStore }) {
      // Bitnami's image enables the failover, but a whole repmgr.conf of the user's has repmgr's default, which is manual.
      const hasWholeFile = ofStore.has(/\bnode_id\s*=/) && ofStore.has(/(?:^[ \t]*|["']|\\n)conninfo\s*=/m);
      return hasWholeFile && !ofStore.has(/\bfailover\s*=/)
        ? withoutFailover("a repmgr.conf without failover=automatic")
        : ifSet(ofStore, ["failover"], ["manual"], withoutFailover);
    },
  },
];

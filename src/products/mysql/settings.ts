import { ifSet, loses, type SettingRow, unflushed } from "../../scenario/applications/settings/row.ts";

export const INNODB_FLUSH_ROW: SettingRow = {
  image: /(^|\/)(mysql|mariadb|percona-server)$/,
  source: "https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html",
  find: (store) =>
    ifSet(store.ofStore, ["innodb_flush_log_at_trx_commit"], ["0", "2"], (setting) =>
      unflushed(setting, store),
    ),
};

export const MYSQL_REPLICATION_ROWS: readonly SettingRow[] = [
  INNODB_FLUSH_ROW,
  {
    source: "https://dev.mysql.com/doc/refman/8.4/en/replication-options-binary-log.html",
    find: ({ ofStore }) =>
      ifSet(ofStore, ["sync_binlog"], ["0"], (setting) =>
        loses(setting, "a crash drops commits from the binary log", "jointRestart"),
      ),
  },
];

/** PostgreSQL's own settings, which hold under every failover manager. */
import { OFF, type SettingsText } from "../../scenario/applications/settings/reader.ts";
import {
  asynchronous,
  type Finding,
  ifSet,
  inClients,
  isAsync,
  type SettingRow,
  stops,
  unflushed,
  waitingFor,
} from "../../scenario/applications/settings/row.ts";

export const POSTGRESQL_ROWS: readonly SettingRow[] = [
  {
    source: "https://www.postgresql.org/docs/current/runtime-config-replication.html",
    find(store) {
      const { ofStore, holders } = store;
      const isNamed = ofStore.has(/synchronous_standby_names[ "']*[=:] *["']*[\w*]/);
      const stated = ofStore.count(
        "num_synchronous_replicas|synchronous_standby_names(?:\\W+(?:any|first))?",
      );
      const replicas = stated ?? Number(isNamed);
      if (!isAsync(store) || replicas === 0 || localCommit(ofStore)) return undefined;
      const effect = `commits block without ${replicas} of its standbys`;
      // A list that the user wrote may name only some standbys. Bitnami's variable names them all.
      const rule =
        isNamed || replicas >= holders ? undefined : ({ replication: { mode: "sync", replicas } } as const);
      return {
        ...stops("synchronous_standby_names", effect, holders - 1 - replicas),
        rule,
        worse: waitingFor(store, replicas),
      };
    },
  },
  {
    source: "https://www.postgresql.org/docs/current/runtime-config-wal.html#GUC-SYNCHRONOUS-COMMIT",
    find: (store) =>
      !isAsync(store) && (localCommit(store.ofStore) ?? inClients(store, ({ text }) => localCommit(text))),
  },
  {
    image: /(^|\/)(postgres(ql)?|postgis|timescaledb)$/,
    source: "https://www.postgresql.org/docs/current/non-durability.html",
    find: (store) =>
      [
        ...["fsync", "full_page_writes"].map((name) =>
          ifSet(store.ofStore, [name], OFF, (setting) => ({
            setting,
            effect: "a crash can corrupt the database",
            after: "jointRestart",
          })),
        ),
        ifSet(store.ofStore, ["synchronous_commit"], OFF, (setting) => unflushed(setting, store)),
      ].filter((finding) => finding !== undefined),
  },
  {
    source:
      "https://www.postgresql.org/docs/current/runtime-config-replication.html#GUC-RECOVERY-MIN-APPLY-DELAY",
    find: ({ members }) =>
      members.every(({ text }) => text.has(/recovery_min_apply_delay[ "'=:]+[1-9]/)) &&
      stops("recovery_min_apply_delay", "a standby replays its backlog before it takes over"),
  },
];

function localCommit(text: SettingsText): Finding | undefined {
  return ifSet(text, ["synchronous_commit", "synchronous_commit(?:_mode)?"], [...OFF, "local"], asynchronous);
}

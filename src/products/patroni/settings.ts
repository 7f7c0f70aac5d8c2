/** The settings of Patroni that weaken its replication or its failover. */
import { ON } from "../../scenario/applications/settings/reader.ts";
import {
  asynchronous,
  barredMembers,
  ifSet,
  isAsync,
  type SettingRow,
  stops,
  withoutFailover,
} from "../../scenario/applications/settings/row.ts";
import { POSTGRESQL_ROWS } from "../postgresql/settings.ts";

export const PATRONI_ROWS: readonly SettingRow[] = [
  {
    source: "https://github.com/patroni/patroni: docs/replication_modes.rst",
    find(store) {
      const { ofStore, rule, resource } = store;
      // The expansion of an operator's resource has read these.
      if (isAsync(store) || resource !== undefined) return undefined;
      if (ofStore.word("synchronous_mode_strict", ON) && !ofStore.word("synchronous_mode", [...ON, "quorum"]))
        return asynchronous("synchronous_mode_strict without synchronous_mode");
      const count = ofStore.count("synchronous_node_count") ?? 1;
      const replicas = Math.min(count, store.holders - 1);
      // Strict mode insists on one standby, however many are wanted.
      if (replicas <= (rule.replication?.replicas ?? 1) || rule.replication?.mode !== "semiSync")
        return undefined;
      return {
        ...stops(`synchronous_node_count=${count}`, "commits wait until a lost standby is dropped"),
        rule: { replication: { mode: "semiSync", replicas } },
      };
    },
  },
  ...POSTGRESQL_ROWS,
  {
    source: "https://github.com/patroni/patroni: docs/pause.rst, docs/yaml_configuration.rst (Tags)",
    find: (store) =>
      ifSet(store.ofStore, ["pause", "(?<![\\w-])pause(?=[ \"'\\\\]*[:=])"], ON, withoutFailover) ??
      barredMembers(
        "the tag nofailover or failover_priority ≤ 0",
        store,
        (text) =>
          text.word("nofailover", ON) !== undefined ||
          text.count("failover_priority") === 0 ||
          text.has(/failover_priority[ "'=:]+-\d/),
      ),
  },
];

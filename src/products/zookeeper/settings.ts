import { OFF } from "../../scenario/applications/settings/reader.ts";
import {
  doubting,
  ifSet,
  minorityOf,
  type SettingRow,
  stops,
  unflushed,
} from "../../scenario/applications/settings/row.ts";

export const ZOOKEEPER_ROWS: readonly SettingRow[] = [
  {
    source: "https://zookeeper.apache.org/doc/current/zookeeperAdmin.html (Unsafe Options)",
    find: (store) =>
      ifSet(store.ofStore, ["forceSync", "force_sync"], OFF, (setting) => unflushed(setting, store)),
  },
  {
    source: "https://zookeeper.apache.org/doc/current/zookeeperObservers.html",
    find: doubting(({ members, voters }) => {
      const servers = members[0]?.text.occurrences(/(?<![\w.-])[\w.-]+:\d+:\d+(?!\d|:observer)/g) ?? 0;
      return (
        members[0]?.text.has(/:\d+:observer/) &&
        servers > 0 &&
        minorityOf(servers) < minorityOf(voters) &&
        stops("observers", `only ${servers} of its pods can vote`, minorityOf(servers))
      );
    }),
  },
];

import {
  doubting,
  ifSet,
  type SettingRow,
  stops,
  unflushed,
} from "../../scenario/applications/settings/row.ts";

export const ELASTICSEARCH_ROWS: readonly SettingRow[] = [
  {
    source: "https://www.elastic.co/docs/reference/elasticsearch/index-settings/index-modules",
    find: doubting(({ all }) =>
      all.counts("number_of_replicas").includes(0) && !all.has(/auto_expand_replicas\W+\d/)
        ? { setting: "number_of_replicas=0", effect: "a shard is lost with its node", after: "podLoss" }
        : ifSet(all, ["wait_for_active_shards"], ["all"], (setting) =>
            stops(setting, "writes wait until every copy is back"),
          ),
    ),
  },
  {
    source: "https://www.elastic.co/docs/reference/elasticsearch/index-settings/translog",
    find: (store) =>
      ifSet(store.all, ["translog.durability", "durability"], ["async"], (setting) =>
        unflushed(setting, store),
      ),
  },
  {
    source: "https://www.elastic.co/docs: Shard allocation awareness",
    find: doubting(
      ({ ofStore, all, holders }) =>
        holders > 3 &&
        ofStore.has(/seed_hosts|spec\.node(Sets|Pools)/) &&
        // This attribute of ECK only keeps the copies on different nodes.
        !all.has(/awareness(?!\W+attributes\W+k8s_node_name["' ]*$(?!\n.*zone))/im) &&
        stops(
          "no shard allocation awareness",
          "all copies of a shard can be in one zone",
          all.count("number_of_replicas") ?? 1,
        ),
    ),
  },
];

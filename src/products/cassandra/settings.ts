import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import {
  doubting,
  ifSet,
  inClients,
  loses,
  mayStop,
  type SettingRow,
  type Store,
  stops,
  tolerating,
} from "../../scenario/applications/settings/row.ts";

const DYNAMO = "https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html";

const CONSISTENCY = ["consistency", "(?<!(?:read|serial).?)(?:write_)?consistency(?:_level)?"] as const;

const WEAK_LEVELS = ["ANY", "ONE", "LOCAL_ONE"];

export const CASSANDRA_ROWS: readonly SettingRow[] = [
  {
    source: DYNAMO,
    find: doubting((store) => {
      const factor = keyspaceFactor(store);
      const needed = store.all.word(CONSISTENCY[1], WEAK_LEVELS) ? 1 : majorityOf(factor);
      if (factor < 3)
        return stops(
          `a keyspace of replication factor ${factor}`,
          `a request needs ${needed} of ${factor} replicas`,
          factor - needed,
        );
      // The cassandra.yaml of an image that is configured by variables has SimpleSnitch.
      const hasDefaultSnitch = store.ofStore.has(/^CASSANDRA_SEEDS=/m) && !store.ofStore.has(/snitch/i);
      return (
        store.holders > factor &&
        (hasDefaultSnitch || store.all.has(/SimpleS(trategy|nitch)/)) &&
        stops("SimpleStrategy or SimpleSnitch", "the replicas of a row can share a zone", factor - needed)
      );
    }),
  },
  {
    source: DYNAMO,
    find: (store) =>
      inClients(
        store,
        ({ text }) =>
          ifSet(
            text,
            ["consistency", "consistency(?:_level)?"],
            keyspaceFactor(store) > 3 ? ["ALL"] : ["ALL", "THREE"],
            (setting) => ({
              ...mayStop(store, stops(setting, "a request needs every replica")),
              // In a larger ring, a lost node fails only the requests for its own rows.
              fact: store.holders <= keyspaceFactor(store) ? tolerating(store, 0) : undefined,
            }),
          ) ??
          ifSet(text, CONSISTENCY, ["EACH_QUORUM"], (setting) =>
            mayStop(store, stops(setting, "a write needs a quorum in every datacenter", 1)),
          ) ??
          ifSet(text, CONSISTENCY, WEAK_LEVELS, (setting) =>
            loses(setting, "an acknowledged write can be lost with one node", "podLoss"),
          ),
      ),
  },
];

function keyspaceFactor({ all }: Store): number {
  const factors = all.counts("replication_factor").filter((factor) => factor > 0);
  if (factors.length > 0) return Math.min(...factors);
  // The factor of a keyspace with one datacenter follows the name of that datacenter.
  return all.count("NetworkTopologyStrategy\\W+[\\w-]+(?=\\W+\\d+\\W*\\})") || 3;
}

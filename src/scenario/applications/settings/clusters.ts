/** The settings of sharded stores and of coordination services, and those that any store can have. */
import { majorityOf } from "../../../cluster/applications/rules/quorum.ts";
import { toleratedServers } from "../../../kube/read/operators/minio.ts";
import { podSpecOf } from "../../../kube/rules/workload-kinds.ts";
import { OFF } from "./reader.ts";
import {
  type Finding,
  ifSet,
  inClients,
  loses,
  mayStop,
  minorityOf,
  type SettingRow,
  type Store,
  stops,
  tolerating,
  unflushed,
} from "./row.ts";

const DYNAMO = "https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html";
const CONSISTENCY = ["consistency", "(?<!(?:read|serial).?)(?:write_)?consistency(?:_level)?"] as const;
const WEAK_LEVELS = ["ANY", "ONE", "LOCAL_ONE"];

export const SHARDED_ROWS: readonly SettingRow[] = [
  {
    profiles: ["elasticsearch"],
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
    profiles: ["elasticsearch"],
    source: "https://www.elastic.co/docs/reference/elasticsearch/index-settings/translog",
    find: (store) =>
      ifSet(store.all, ["translog.durability", "durability"], ["async"], (setting) =>
        unflushed(setting, store),
      ),
  },
  {
    profiles: ["elasticsearch"],
    source: "https://www.elastic.co/docs: Shard allocation awareness",
    find: doubting(
      ({ own, all, holders }) =>
        holders > 3 &&
        own.has(/seed_hosts|spec\.node(Sets|Pools)/) &&
        // This attribute of ECK only keeps the copies on different nodes.
        !all.has(/awareness(?!\W+attributes\W+k8s_node_name["' ]*$(?!\n.*zone))/im) &&
        stops(
          "no shard allocation awareness",
          "all copies of a shard can be in one zone",
          all.count("number_of_replicas") ?? 1,
        ),
    ),
  },
  {
    profiles: ["cassandra"],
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
      const hasDefaultSnitch = store.own.has(/^CASSANDRA_SEEDS=/m) && !store.own.has(/snitch/i);
      return (
        store.holders > factor &&
        (hasDefaultSnitch || store.all.has(/SimpleS(trategy|nitch)/)) &&
        stops("SimpleStrategy or SimpleSnitch", "the replicas of a row can share a zone", factor - needed)
      );
    }),
  },
  {
    profiles: ["cassandra"],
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
  {
    profiles: ["cockroachdb"],
    source: "https://www.cockroachlabs.com/docs/stable/configure-replication-zones",
    find: doubting(
      ({ all, own, holders }) =>
        ifSet(all, ["num_replicas"], ["1"], (setting) => stops(setting, "a range stops with its node")) ??
        (holders > 3 &&
          own.has(/--join/) &&
          !own.has(/--locality/) &&
          stops(
            "no --locality",
            "the replicas of a range can share a zone",
            minorityOf(all.count("num_replicas") ?? 3),
          )),
    ),
  },
  {
    profiles: ["ingesters"],
    source: "https://grafana.com/docs/loki/latest/get-started/components/#replication-factor",
    // An ingester that shuts down can leave the ring first, and then no write fails.
    find: doubting(({ own }) =>
      ifSet(own, ["replication_factor"], ["2"], (setting) =>
        stops(setting, "a write needs both of its ingesters"),
      ),
    ),
  },
  {
    profiles: ["minio"],
    source: "https://github.com/minio/minio: docs/erasure/storage-class/README.md",
    find({ own, holders, members }) {
      const parity = own.count("storage_class_standard\\W+EC");
      if (parity === undefined) return undefined;
      const volumes = members[0] && podSpecOf(members[0].workload.object)?.volumes;
      const drives =
        own.rangeSize(/\.\.\.\d+\}\S*\{(\d+)\.\.\.(\d+)\}/) ??
        (volumes?.filter((one) => one.volumeClaimTemplate).length || 1);
      // MinIO raises the parity of new objects while drives are offline, but cannot read the older ones.
      const tolerates = toleratedServers(holders, drives, parity);
      const effect = `requests fail without ${tolerates + 1} of its servers`;
      return { ...stops(`the parity EC:${parity}`, effect, tolerates), rule: { tolerates } };
    },
  },
];

export const COORDINATION_ROWS: readonly SettingRow[] = [
  {
    profiles: ["zookeeper"],
    source: "https://zookeeper.apache.org/doc/current/zookeeperAdmin.html (Unsafe Options)",
    find: (store) =>
      ifSet(store.own, ["forceSync", "force_sync"], OFF, (setting) => unflushed(setting, store)),
  },
  {
    profiles: ["zookeeper"],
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
  {
    profiles: ["etcd"],
    source: "https://etcd.io/docs/v3.5/op-guide/configuration/#unsafe-features",
    find: (store) => store.own.has(/unsafe.no.fsync(?!\W+false)/i) && unflushed("--unsafe-no-fsync", store),
  },
  {
    profiles: ["vault"],
    image: /(^|\/)(vault|openbao)$/,
    source: "https://developer.hashicorp.com/vault/docs/concepts/seal",
    find: ({ own, all, voters, rule }) =>
      own.has(/\bstorage"?[\s:{]+"(?!inmem)/) &&
      !all.has(/\bseal"?[\s:{[]+"(?!shamir)|_SEAL_TYPE=|unseal/i) && {
        ...stops(
          "no seal stanza",
          "a pod that restarts stays sealed until it is unsealed by hand",
          rule.quorum === 1 ? voters - 1 : minorityOf(voters),
        ),
        after: "restart",
      },
  },
];

export const COMMON_ROWS: readonly SettingRow[] = [
  {
    source: "https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#stable-network-id",
    find: (store) =>
      store.rule.election !== "none" &&
      store.holders > 1 &&
      inClients(store, ({ connections }) => {
        const [pod, ...others] = new Set(connections.map((one) => one.pod));
        const isMember = store.members.some(
          ({ workload }) => pod?.replace(/-\d{1,3}$/, "") === workload.object.metadata.name,
        );
        if (!isMember || others.length > 0) return undefined;
        const finding = stops(`only the address of ${pod}`, "that client cannot connect without this pod");
        // A former primary returns as a replica, so its client would still fail.
        return store.rule.serves === "primary" ? finding : mayStop(store, finding);
      }),
  },
];

/** For a setting that stops only some shards, or only if certain pods are lost. */
function doubting(find: (store: Store) => Finding | false | undefined): SettingRow["find"] {
  return (store) => {
    const finding = find(store);
    return finding && mayStop(store, finding);
  };
}

function keyspaceFactor({ all }: Store): number {
  const factors = all.counts("replication_factor").filter((one) => one > 0);
  if (factors.length > 0) return Math.min(...factors);
  // The factor of a keyspace with one datacenter follows the name of that datacenter.
  return all.count("NetworkTopologyStrategy\\W+[\\w-]+(?=\\W+\\d+\\W*\\})") || 3;
}

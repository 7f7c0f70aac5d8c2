/** The settings of PostgreSQL, MySQL, MongoDB and Redis. */
import { cumsum, range, sum } from "d3-array";
import { ROLES } from "../../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../../cluster/applications/rules/quorum.ts";
import { keyOfAny } from "../workloads.ts";
import { OFF, ON } from "./reader.ts";
import {
  asynchronous,
  barredMembers,
  type Finding,
  fewCandidates,
  ifSet,
  inClients,
  isAsync,
  loses,
  mayStop,
  minorityOf,
  type SettingRow,
  type Store,
  stops,
  unflushed,
  waitingFor,
  withoutFailover,
} from "./row.ts";

const REDIS = ["redis-sentinel", "redis-replication", "redis-cluster"];

const GALERA_OPTIONS =
  "https://mariadb.com/docs/galera-cluster/reference/wsrep-variable-details/wsrep_provider_options";

export const MYSQL_ROWS: readonly SettingRow[] = [
  {
    profiles: ["galera", "mysql-replication"],
    image: /(^|\/)(mysql|mariadb|percona-server)$/,
    source: "https://dev.mysql.com/doc/refman/8.4/en/innodb-parameters.html",
    find: (store) =>
      ifSet(store.own, ["innodb_flush_log_at_trx_commit"], ["0", "2"], (setting) =>
        unflushed(setting, store),
      ),
  },
  {
    profiles: ["mysql-replication"],
    source: "https://dev.mysql.com/doc/refman/8.4/en/replication-options-binary-log.html",
    find: ({ own }) =>
      ifSet(own, ["sync_binlog"], ["0"], (setting) =>
        loses(setting, "a crash drops commits from the binary log", "jointRestart"),
      ),
  },
  {
    profiles: ["galera"],
    source: GALERA_OPTIONS,
    find: ({ own }) =>
      ["pc.ignore_sb", "pc.ignore_quorum"].flatMap(
        (name) =>
          ifSet(own, [name], ON, (setting) => ({
            setting,
            effect: "both sides of a partition accept writes",
            after: "partition",
          })) ?? [],
      ),
  },
  {
    profiles: ["galera"],
    source: GALERA_OPTIONS,
    find(store) {
      const { members, voters } = store;
      const weights = members
        .filter(({ role }) => ROLES[role].votes)
        .flatMap(({ workload, text }) => Array<number>(workload.replicas).fill(text.count("pc_weight") ?? 1))
        .sort((a, b) => b - a);
      const tolerates = cumsum(weights).filter((lost) => 2 * lost < sum(weights)).length;
      return (
        tolerates < minorityOf(voters) &&
        mayStop(
          store,
          stops("unequal pc.weight", `the quorum can be lost with ${tolerates + 1} of its pods`, tolerates),
        )
      );
    },
  },
  {
    profiles: ["galera"],
    source: GALERA_OPTIONS,
    find: ({ own, holders }) =>
      ifSet(own, ["pc.recovery"], OFF, (setting) => ({
        ...stops(setting, "it needs a manual bootstrap after all pods have stopped", holders - 1),
        after: "jointRestart",
      })),
  },
];

export const MONGODB_ROWS: readonly SettingRow[] = [
  {
    profiles: ["mongodb"],
    source: "https://www.mongodb.com/docs/manual/reference/write-concern/",
    find: (store) =>
      store.clients.some(({ text }) => text.word(WRITE_CONCERN, WRITE_CONCERNS))
        ? inClients(store, ({ text }) => writeConcern(text.word(WRITE_CONCERN, WRITE_CONCERNS), store))
        : writeConcern(store.all.word("defaultWriteConcern\\W+w", WRITE_CONCERNS), store),
  },
  {
    profiles: ["mongodb"],
    source: "https://www.mongodb.com/docs/manual/reference/replica-configuration/",
    find(store) {
      const { own, all, members, resource, holders, voters } = store;
      // Workloads that share a resource or a script each have the whole list of members.
      const list = resource || own.has(/rs\.(initiate|reconfig)/) ? members[0]?.text : all;
      const zeros = (name: string): number => list?.counts(name).filter((value) => value === 0).length ?? 0;
      const [passive, voting] = [zeros("(?<![\\w-])priority"), Math.max(1, voters - zeros("votes"))];
      // An arbiter always has priority 0, and some scripts state that.
      const barred =
        passive - (list?.occurrences(/\{(?=[^{}]*arbiterOnly\W+true)[^{}]*priority\W+0[^{}]*/g) ?? 0);
      const finding = hasOneCandidate(store)
        ? withoutFailover("priority=0 for all secondaries")
        : mayStop(store, fewCandidates("priority=0 for a member", holders - barred));
      return [
        ...(voting < voters
          ? [
              mayStop(
                store,
                stops("votes=0 for a member", `only ${voting} of its pods can vote`, minorityOf(voting)),
              ),
            ]
          : []),
        ...(barred > 0 ? [finding] : []),
      ];
    },
  },
  {
    profiles: ["mongodb"],
    source: "https://www.mongodb.com/docs/manual/reference/write-concern/",
    find: ({ all, holders, voters }) =>
      ifSet(all, ["writeConcernMajorityJournalDefault"], OFF, (setting) =>
        loses(
          setting,
          "acknowledged writes can be rolled back if a majority restarts",
          "jointRestart",
          Math.min(holders, majorityOf(voters)) - 1,
        ),
      ),
  },
  {
    profiles: ["mongodb"],
    source: "https://www.mongodb.com/docs/manual/reference/connection-string-options/",
    find: (store) => inClients(store, ({ text }) => ifSet(text, ["directConnection"], ON, staysWithPrimary)),
  },
];

const SENTINEL = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/";
const REDIS_CONF = "https://github.com/redis/redis: redis.conf";

export const REDIS_ROWS: readonly SettingRow[] = [
  {
    profiles: ["redis-sentinel"],
    source: SENTINEL,
    find({ own, voters, rule }) {
      const quorum = own.count("sentinel_quorum|sentinel monitor \\S+ \\S+ \\S+") ?? 0;
      if (quorum <= majorityOf(voters)) return undefined;
      const setting = `a Sentinel quorum of ${quorum}`;
      if (quorum > voters) return withoutFailover(setting);
      return {
        ...stops(setting, `a failover needs ${quorum} of ${voters} Sentinels`, voters - quorum),
        // A master that steps down would do so without this quorum, which a real one ignores.
        rule: rule.stepDown === "never" ? { quorum } : undefined,
        worse: { quorum },
      };
    },
  },
  {
    profiles: REDIS,
    source: REDIS_CONF,
    find(store) {
      const { own, holders, voters, members, rule } = store;
      const needed = own.count("min_(?:replicas|slaves)_to_write") ?? 0;
      const lagSeconds = own.count("min_(?:replicas|slaves)_max_lag") ?? 10;
      // With a Sentinel in each pod, the master and the replicas that it needs are a quorum.
      const isQuorum =
        !rule.sharded &&
        rule.election !== "none" &&
        members.every(({ role }) => role === "member" || role === "proxy");
      if (needed === 0 || lagSeconds === 0 || (isQuorum && needed < majorityOf(voters))) return undefined;
      const replicas = rule.sharded ? Number(rule.configuration?.replicas ?? 1) : holders - 1;
      const stepDown = `${lagSeconds}s`;
      const isSimulated = !rule.sharded && (rule.election ?? "members") === "members" && needed <= replicas;
      const quorum = isQuorum ? { quorum: needed + 1 } : { minReplicasToWrite: needed };
      return {
        ...stops(
          `min-replicas-to-write=${needed}`,
          "a master with fewer replicas refuses writes",
          replicas - needed,
        ),
        rule: isSimulated && (isQuorum || needed >= holders / 2) ? { ...quorum, stepDown } : undefined,
        worse: waitingFor(store, needed),
      };
    },
  },
  {
    profiles: ["redis-sentinel"],
    // The lookup blocks Sentinel, which can then enter TILT mode. That depends on the version and on the cluster's DNS.
    source: "https://github.com/redis/redis/issues/12184",
    find: ({ own, stated }) =>
      stated.risks === undefined &&
      ifSet(own, ["resolve-hostnames"], ON, (setting) => ({
        ...stops(setting, "Sentinel can stall on the host name of a lost pod"),
        isAssumedSafe: true,
      })),
  },
  {
    profiles: ["redis-sentinel"],
    source: SENTINEL,
    find: (store) =>
      barredMembers("replica-priority=0", store, (text) => text.count("(?:replica|slave)_priority") === 0),
  },
  {
    profiles: ["redis-sentinel"],
    source: "https://redis.io/docs/latest/develop/reference/sentinel-clients/",
    find: (store) =>
      store.members.every(({ role }) => role !== "proxy") &&
      inClients(
        store,
        ({ text, connections }) =>
          text.has(/\b6379\b|rediss?:\/\//) &&
          !text.has(/sentinel|26379|master.?(name|set)|role:master/i) &&
          connections.every(
            ({ service, pod }) =>
              !pod &&
              !keyOfAny(service.selector ?? {}, [
                ...(store.rule.primaryLabel ?? []),
                ...(store.rule.replicaLabel ?? []),
              ]),
          ) &&
          staysWithPrimary("an address without Sentinel"),
      ),
  },
  {
    profiles: ["redis-cluster"],
    source: REDIS_CONF,
    find({ own, members }) {
      const pattern = "cluster_(?:replica|slave)_no_failover";
      return ifSet(own, ["cluster-replica-no-failover", pattern], ON, (setting) => ({
        ...stops(setting, "no replica is promoted"),
        [members.every(({ text }) => text.word(pattern, ON)) ? "fact" : "worse"]: { election: "none" },
      }));
    },
  },
  {
    profiles: REDIS,
    image: /(^|\/)(redis|valkey)$/,
    source: "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
    find({ own }) {
      const log = "appendonly|aof_enabled";
      if (own.word(log, ON)) return undefined;
      if (own.has(/\bsave +(""|''|$)/m))
        return loses(
          "no persistence",
          "a master that restarts is empty, and empties its replicas",
          "restart",
        );
      return ifSet(own, ["appendonly", log], OFF, (setting) =>
        loses(setting, "a master that crashes returns to its last snapshot", "jointRestart"),
      );
    },
  },
];

function staysWithPrimary(setting: string): Finding {
  return stops(setting, "that client does not follow a new primary");
}

/** Whether only the first pod can lead. Without elections, only majority writes stop a primary that is cut off. */
function hasOneCandidate(store: Store): boolean {
  const { members, resource, all, holders } = store;
  const listed = resource?.onlyWarning().in("spec", "memberConfig").list();
  const name = members[0]?.workload.object.metadata.name.replace(/\W/g, ".");
  const isBarred = (ordinal: number): boolean =>
    listed
      ? Number(listed[ordinal]?.at("priority").value ?? 1) === 0
      : all.has(new RegExp(`\\{(?=[^{}]*\\b${name}-${ordinal}\\b)[^{}]*priority\\W+0(?![.\\d])`));
  return members.length === 1 && !isAsync(store) && range(1, holders).every(isBarred);
}

const WRITE_CONCERN = "(?<=[?&;])w|write_concern(?:\\W+w)?|mongo(?:db)?_w";
const WRITE_CONCERNS = ["majority", ..."01234567"];

function writeConcern(value: string | undefined, store: Store): Finding | undefined {
  if (value === undefined) return undefined;
  const { holders, voters } = store;
  // MongoDB limits its majority to the voting members that hold data.
  const needed = value === "majority" ? Math.min(holders, majorityOf(voters)) : Number(value);
  if (needed <= 1) return isAsync(store) ? undefined : asynchronous(`w=${value}`);
  const isMajority = needed === majorityOf(voters);
  if (isMajority && !isAsync(store)) return undefined;
  const effect = `writes need ${needed} of the ${holders} members with data${voters > holders ? ", and an arbiter does not count" : ""}`;
  const replication = isMajority
    ? ({ mode: "majority" } as const)
    : ({ mode: "sync", replicas: needed - 1 } as const);
  return {
    ...stops(`w=${value}`, effect, holders - needed),
    rule: needed <= holders ? { replication } : undefined,
  };
}

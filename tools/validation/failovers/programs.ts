/** Writes the settings of a recorded series as the containers and configuration files of a StatefulSet. */

export type Settings = Readonly<Record<string, string | number | boolean>>;

export interface Program {
  readonly image: string;
  /** The settings that affect the prediction. */
  readonly modelled: RegExp;
  /** The settings that are known not to affect the time without writes. */
  readonly irrelevant?: RegExp;
  install(settings: Settings): Installation;
}

export interface Installation {
  readonly args?: readonly string[];
  readonly env?: Settings;
  /** The lines of the mounted configuration file. */
  readonly file?: readonly string[];
  readonly sidecar?: string;
  /** Default: 3, or the setting `members`. */
  readonly pods?: number;
}

/** These keys describe the recorder and its client. They are not settings of the program. */
const NOTES = /^(reads|leader|power|driver|lanes|unseal|queue|stream|index)$/;

const ELASTIC_CHECKS = ["leader_check", "follower_check"].map((one) => `cluster.fault_detection.${one}`);

export const PROGRAMS: Readonly<Record<string, Program>> = {
  patroni: {
    image: "registry.example/patroni",
    modelled: /^(ttl|loop_wait|retry_timeout|synchronous_mode(_strict)?|failsafe_mode|store)$/,
    irrelevant: /^(use_pg_rewind|use_slots|(master|primary)_start_timeout)$/,
    install: ({ store = "etcd", ...dcs }) => ({
      file: [
        /etcd/.test(String(store))
          ? "etcd3: { host: 192.0.2.1:2379 }"
          : "kubernetes: { use_endpoints: true }",
        "bootstrap:",
        "  dcs:",
        ...linesOf(dcs, (key, value) => `    ${key}: ${value}`),
      ],
    }),
  },
  mongodb: {
    image: "mongo",
    modelled:
      /^((electionTimeout|heartbeatInterval|catchUpTimeout)Millis|heartbeatTimeoutSecs|writeConcern)$/,
    install: ({ writeConcern = "majority", ...settings }) => ({
      args: ["mongod", "--replSet", "rs0"],
      file: [
        `rs.initiate({ _id: "rs0", members, settings: { ${linesOf(settings, (key, value) => `${key}: ${value}`).join(", ")} } });`,
        ...(/majority/.test(String(writeConcern))
          ? []
          : ["db.adminCommand({ setDefaultRWConcern: 1, defaultWriteConcern: { w: 1 } });"]),
      ],
    }),
  },
  rabbitmq: {
    image: "rabbitmq",
    modelled: /^((raft\.adaptive_failure_detector|aten)\.poll_interval|net_ticktime)$/,
    irrelevant: /^cluster_partition_handling$/,
    install: (settings) => ({
      file: ["cluster_formation.peer_discovery_backend = k8s", ...linesOf(settings, assignment)],
    }),
  },
  galera: {
    image: "mariadb",
    modelled: /^evs\.(suspect|inactive)_timeout$/,
    irrelevant: /^pc\.recovery$/,
    install: (settings) => ({
      file: [
        "wsrep_cluster_address=gcomm://db-0.db,db-1.db,db-2.db",
        `wsrep_provider_options="${linesOf(settings, assignment).join("; ")}"`,
      ],
    }),
  },
  nats: {
    image: "nats",
    // Its election timers are constants.
    modelled: /^$/,
    install: (settings) => ({
      file: [
        "jetstream { store_dir: /data }",
        "cluster { routes: [nats://db:6222] }",
        ...linesOf(settings, assignment),
      ],
    }),
  },
  "redis-cluster": {
    image: "valkey/valkey",
    modelled: /^(cluster-node-timeout|cluster-require-full-coverage|shutdown-on-sigterm|masters|replicas)$/,
    irrelevant: /^append(only|fsync)$/,
    install: ({ masters = 3, replicas = 3, ...settings }) => ({
      pods: Number(masters) + Number(replicas),
      env: { VALKEY_CLUSTER_REPLICAS: Math.floor(Number(replicas) / Number(masters)) },
      file: [
        "cluster-enabled yes",
        ...linesOf(settings, (key, value) => `${key} ${value === false ? "no" : value}`),
      ],
    }),
  },
  consul: {
    image: "hashicorp/consul",
    modelled: /^(raft_multiplier|leave_on_terminate)$/,
    install: ({ raft_multiplier, ...settings }) => ({
      args: ["agent", "-server", "-bootstrap-expect=3"],
      file: [JSON.stringify({ ...settings, performance: { raft_multiplier } })],
    }),
  },
  vault: {
    image: "hashicorp/vault",
    modelled: /^(storage|performance_multiplier)$/,
    install: ({ storage = "raft", ...settings }) => ({
      args: ["server"],
      file: [`storage "${storage}" {`, ...linesOf(settings, (key, value) => `  ${key} = "${value}"`), "}"],
    }),
  },
  elasticsearch: {
    image: "opensearchproject/opensearch",
    modelled:
      /^((cluster\.fault_detection\.)?(leader|follower)_check\.(interval|timeout|retry_count)|cluster\.publish\.timeout|retry_count|interval)$/,
    install({ retry_count, interval, ...settings }) {
      const forBoth = Object.entries({ retry_count, interval }).flatMap(([key, value]) =>
        value === undefined ? [] : ELASTIC_CHECKS.map((check) => `${check}.${key}: ${value}`),
      );
      return { file: [...linesOf(settings, (key, value) => `${key}: ${value}`), ...forBoth] };
    },
  },
  zookeeper: {
    image: "zookeeper",
    modelled: /^(tickTimeMs|syncLimit)$/,
    install: ({ tickTimeMs = 2000, syncLimit = 5 }) => ({
      env: { ZOO_TICK_TIME: tickTimeMs, ZOO_SYNC_LIMIT: syncLimit },
    }),
  },
  "redis-sentinel": {
    image: "redis",
    modelled: /^downAfterMs$/,
    install: ({ downAfterMs = 30_000 }) => ({
      sidecar: "sentinel",
      file: [`sentinel down-after-milliseconds main ${downAfterMs}`],
    }),
  },
};

export function installationOf(program: Program, { members = 3, ...settings }: Settings) {
  const own = Object.entries(settings).filter(([key]) => !NOTES.test(key));
  return { pods: Number(members), ...program.install(Object.fromEntries(own)) };
}

/** Returns the settings that may affect a failover, but that no profile reads. */
export function unmodelledSettings({ modelled, irrelevant }: Program, settings: Settings): string[] {
  return Object.keys(settings).filter(
    (key) => key !== "members" && ![NOTES, modelled, irrelevant].some((known) => known?.test(key)),
  );
}

function linesOf(settings: Settings, line: (key: string, value: Settings[string]) => string): string[] {
  return Object.entries(settings).map(([key, value]) => line(key, value));
}

function assignment(key: string, value: Settings[string]): string {
  return `${key} = ${value}`;
}

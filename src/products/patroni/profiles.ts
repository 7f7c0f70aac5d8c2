/**
 * Patroni, which Zalando's operator runs in its Spilo image. The primary renews the leader lock every `loop_wait`, and
 * the lock expires `ttl` after the last renewal. etcd tells the replicas at once. In the Kubernetes API nothing happens,
 * so they notice it in their own loop, which each renewal restarts (Kubernetes.watch).
 *
 * A primary that is cut off notices it at its next renewal. It retries for `retry_timeout`, and demotes itself when the
 * last attempt has timed out. Both times therefore depend on when the lock was last renewed. The promotion time is
 * an estimate that covers the recorded failovers.
 *
 * In synchronous mode the primary names its synchronous standbys, and replaces a silent one only when it has dropped out
 * of the members or of pg_stat_replication (_ReplicaList). That time is estimated as `ttl`. A standby that is shut down
 * gives up its role first (while_not_sync_standby). With `synchronous_mode: quorum`, any standby confirms.
 * Only a synchronous standby is promoted automatically (docs/replication_modes.rst, Synchronous mode).
 */

import { SECOND } from "../../base/units/time.ts";
import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { between, mechanism } from "../../scenario/applications/mechanism.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { PATRONI_PROCEDURES } from "./procedures.ts";
import { PATRONI_ROWS } from "./settings.ts";

/** The values that parse_bool in utils.py takes for true. */
const TRUE = "true|on|yes|1";
/** A replica's loop is this much longer than the primary's. */
const REPLICA_DELAY_US = SECOND / 2;
/** With one endpoint, this many attempts share `retry_timeout` (_calculate_timeouts in etcd.py and kubernetes.py). */
const ATTEMPTS = { etcd: 3, kubernetes: 2 };
/** In failsafe mode, the primary calls a member twice, and waits 2 s each time (call_failsafe_member). */
const FAILSAFE_TIMEOUT_US = 4 * SECOND;

const SIGNS = [starts("patroni(?= +\\S+\\.ya?ml)"), "^port 8008$", "^PATRONI_(SCOPE|NAME)=|^\\s*loop_wait:"];

export const PATRONI: BuiltInProfile = {
  name: "patroni",
  title: "Patroni",
  rank: 20,
  limitsLag: true,
  sources: [
    "https://github.com/patroni/patroni: docs/dynamic_configuration.rst, docs/dcs_failsafe_mode.rst, patroni/dcs/kubernetes.py",
    "https://github.com/zalando/postgres-operator: docs/reference/cluster_manifest.md",
  ],
  assumes: "its leader lock is in the Kubernetes API",
  // Spilo sets use_pg_rewind (configure_spilo.py), although Patroni itself does not.
  rewinds: true,
  procedures: PATRONI_PROCEDURES,
  settingRows: PATRONI_ROWS,
  workloads: [
    { image: "(^|/)(spilo[^/]*|patroni)$", signs: SIGNS },
    { image: "postgres|timescale", when: ["^PATRONI_(SCOPE|NAME|KUBERNETES_\\w+)="] },
  ],
  groupBy: [
    "^label (?:cluster-name|postgres-operator.crunchydata.com/cluster)=(.*)|^(?:PATRONI_)?SCOPE=(.*)",
  ],
  rule: {
    serves: "primary",
    election: "lease",
    promotion: { uniform: { min: "1s", max: "5s" } },
    primaryLabel: [
      "spilo-role=master",
      "spilo-role=primary",
      "role=master",
      "role=primary",
      "postgres-operator.crunchydata.com/role=master",
    ],
    replicaLabel: ["spilo-role=replica", "role=replica", "postgres-operator.crunchydata.com/role=replica"],
  },
  overrides: [
    // Spilo's default (configure_spilo.py).
    {
      when: "^container \\S+ \\S*spilo|^label application=spilo$|^SPILO_\\w+=",
      configuration: { maximumLagOnFailover: "32Mi" },
    },
    { when: `failsafe_mode\\W+(${TRUE})\\b`, failsafe: true },
    { when: `synchronous_mode\\W+(${TRUE}|quorum)\\b`, replication: { mode: "semiSync" } },
    { when: `synchronous_mode_strict\\W+(${TRUE})\\b`, replication: { mode: "sync" } },
  ],
  mechanism: mechanism(
    {
      ttl: { pattern: "(?<![\\w.-])ttl", default: "30s", unit: "s" },
      loopWait: { pattern: "\\bloop_wait", default: "10s", unit: "s" },
      retryTimeout: { pattern: "\\bretry_timeout", default: "10s", unit: "s" },
      lockInEtcd: { pattern: "^\\s*etcd3?:|^(PATRONI_)?ETCD3?_(HOSTS?|URL)=\\S", default: false },
      quorumCommit: { pattern: "synchronous_mode\\W+quorum", default: false },
      maximumLagOnFailover: { pattern: "\\bmaximum_lag_on_failover", default: "1Mi", unit: "B" },
      usePgRewind: { pattern: "use_pg_rewind\\W+(false|off|no|0)\\b", default: true },
    },
    ({ ttl, loopWait, retryTimeout, lockInEtcd, quorumCommit, maximumLagOnFailover, usePgRewind }) => {
      const replicaLoopUs = loopWait + REPLICA_DELAY_US;
      const noticedUs = lockInEtcd ? ttl : Math.ceil(ttl / replicaLoopUs) * replicaLoopUs;
      const attempts = lockInEtcd ? ATTEMPTS.etcd : ATTEMPTS.kubernetes;
      const retriesUs = retryTimeout * (1 + 1 / attempts);
      const everyUs = Math.round(Math.max(SECOND, loopWait, retriesUs));
      return {
        detectionUs: between(Math.max(0, noticedUs - loopWait), noticedUs),
        stepDownUs: between(retriesUs, retriesUs + loopWait),
        heartbeat: { timeoutUs: retryTimeout / attempts, attempts },
        lock: {
          isInEtcd: lockInEtcd,
          ttlUs: ttl,
          loopUs: loopWait,
          lagBytesMax: maximumLagOnFailover,
          failsafeCheck: { everyUs, timeoutUs: FAILSAFE_TIMEOUT_US },
        },
        rewinds: usePgRewind,
        syncTimeoutUs: ttl,
        choosesSyncReplicas: !quorumCommit,
        promotesOnlySync: true,
        ...(lockInEtcd && { assumes: "its leader lock is in the control plane's etcd" }),
      };
    },
  ),
};

export const PROFILES = [PATRONI];

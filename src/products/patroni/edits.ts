/** How the fixes change the settings of Patroni, also under the operators of Zalando and Crunchy Data. */
import { present } from "../../base/assert.ts";
import { SECOND } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import type {
  ProductEdits,
  Replication,
  ReplicationChange,
  SettingChange,
} from "../../remedies/fixes/product-edits.ts";
import type { Store } from "../../remedies/fixes/store.ts";
import { DETECTION_FACTOR, SHORTER_TIMERS, shorterDetection } from "../../remedies/fixes/stores/detection.ts";
import type { Edit } from "../../remedies/manifests/edits.ts";
import { durationUs } from "../../scenario/scalars.ts";
import { STAND_IN_PRODUCTS, SYNCHRONOUS_COMMIT } from "../postgresql/edits.ts";
import {
  configurationEdits,
  configurationSteps,
  isBootstrapEdit,
  ZALANDO_RESOURCE,
} from "./configuration-edits.ts";
import { PATRONI } from "./profiles.ts";

/** Patroni's "Dynamic Configuration Settings". */
const TTL_MIN_SECONDS = 20;
const TTL_LIMIT = `Patroni allows no ttl below ${TTL_MIN_SECONDS}s.`;

export const EDITS: ProductEdits = {
  resources: {
    [ZALANDO_RESOURCE]: {
      quorumCommit: () => ({
        obstacle: "The synchronous_mode of Zalando's resource is true or false, and cannot be quorum.",
      }),
    },
  },
  profiles: {
    patroni: {
      fasterDetection,
      replication,
      acknowledgement: { ...SYNCHRONOUS_COMMIT, stepsAfter: synchronousCommitSteps },
      growsWithStandby: true,
    },
  },
  // A rule without a profile can describe a store that Patroni manages.
  otherStores: { failsafe, quorumCommit },
  otherProducts: STAND_IN_PRODUCTS,
  replicatedForm: {
    image: /^(postgres(ql)?|postgis|pgvector|timescaledb)\d*$/,
    port: 5432,
    precedence: 1,
    profile: PATRONI.name,
    text: "Patroni members with a synchronous standby",
    assumes: "its Service follows the primary",
    cost: "Writes wait for a standby.",
    primaryLabel: present(PATRONI.rule.primaryLabel?.[0], "Patroni labels its primary"),
  },
  ignoresOnRestart: isBootstrapEdit,
};

function fasterDetection(store: Store, original: Store): SettingChange {
  if (store.stated.detection === undefined && store.targets.length > 0) return shorterTimers(store, original);
  const { lock, detectionUs } = store.application;
  // A stated detection time stands for the ttl, which the manifests may not show.
  const ttlUs = original.stated.detection === undefined && lock ? lock.ttlUs : mean(detectionUs);
  const factor = (TTL_MIN_SECONDS * SECOND) / ttlUs;
  return factor < 1
    ? shorterDetection(store, original, { factor: Math.max(DETECTION_FACTOR, factor) })
    : { obstacle: TTL_LIMIT };
}

/** Patroni requires loop_wait + 2 × retry_timeout ≤ ttl. These are never lowered to its minimums of 1 s and 3 s. */
function shorterTimers(store: Store, { settings: { configuration = {} } }: Store): SettingChange {
  const seconds = (name: string, usual: string): number =>
    durationUs(String(configuration[name] ?? usual)) / SECOND;
  const old = seconds("ttl", "30s");
  const ttl = Math.max(TTL_MIN_SECONDS, Math.round(DETECTION_FACTOR * old));
  if (ttl >= old) return { obstacle: TTL_LIMIT };
  const loop = Math.min(seconds("loopWait", "10s"), Math.floor(ttl / 4));
  const retry = Math.min(seconds("retryTimeout", "10s"), Math.floor((ttl - loop) / 2));
  const timers = { ttl, loop_wait: loop, retry_timeout: retry };
  return {
    summary: `ttl ${old} -> ${ttl}, loop_wait ${loop}, retry_timeout ${retry}`,
    cost: SHORTER_TIMERS,
    edits: configurationEdits(store, timers),
    stepsAfter: configurationSteps(store, timers),
    rule: { configuration: { ttl: `${ttl}s`, loopWait: `${loop}s`, retryTimeout: `${retry}s` } },
    setting: "Patroni's timers",
  };
}

function replication(store: Store, { mode, replicas }: Replication): ReplicationChange {
  const hasQuorumCommit = store.settings.configuration?.quorumCommit;
  const { mode: oldMode, replicas: oldReplicas = 1 } = store.settings.replication ?? {};
  const settings = {
    synchronous_mode: hasQuorumCommit ? "quorum" : true,
    ...((mode === "sync" || oldMode === "sync") && { synchronous_mode_strict: mode === "sync" }),
    ...(replicas !== oldReplicas && { synchronous_node_count: replicas }),
  };
  const name = mode === "sync" ? "synchronous_mode_strict" : "synchronous_mode";
  return {
    summary: `${name} with ${replicas === 1 ? "1 standby" : `${replicas} standbys`}`,
    setting: `Patroni's ${name}`,
    edits: configurationEdits(store, settings),
    // It names all three settings, because it replaces the step of an earlier change of the replication.
    stepsAfter: configurationSteps(store, {
      synchronous_mode: settings.synchronous_mode,
      synchronous_mode_strict: mode === "sync",
      synchronous_node_count: replicas,
    }),
    promoteAsync: false,
  };
}

function synchronousCommitSteps(store: Store, edits: readonly Edit[]): string[] {
  const { setting, strong } = SYNCHRONOUS_COMMIT;
  return edits.some(isBootstrapEdit)
    ? configurationSteps(store, { [`postgresql.parameters.${setting}`]: strong })
    : [];
}

function failsafe(store: Store): SettingChange {
  return {
    summary: "failsafe_mode: true",
    cost: "Without the API, the primary then stays only while it reaches every member.",
    edits: configurationEdits(store, { failsafe_mode: true }),
    rule: { failsafe: true },
    setting: "Patroni's failsafe_mode",
    stepsAfter: configurationSteps(store, { failsafe_mode: true }),
  };
}

function quorumCommit(store: Store): SettingChange {
  return {
    summary: "synchronous_mode: quorum",
    cost: "It needs Patroni 4, and a failover must then reach more standbys.",
    edits: configurationEdits(store, { synchronous_mode: "quorum" }),
    rule: { configuration: { quorumCommit: true } },
    setting: "Patroni's synchronous_mode",
    stepsAfter: configurationSteps(store, { synchronous_mode: "quorum" }),
  };
}

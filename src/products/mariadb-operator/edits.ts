/** How the fixes change the settings of a MariaDB. */
import { SECOND } from "../../base/units/time.ts";
import { operatorId } from "../../kube/read/operators/operator.ts";
import type {
  Correction,
  ProductEdits,
  Replication,
  ReplicationChange,
  SettingChange,
} from "../../remedies/fixes/product-edits.ts";
import { resourceOf, type Store } from "../../remedies/fixes/store.ts";
import { SHORTER_TIMERS } from "../../remedies/fixes/stores/detection.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { durationUs } from "../../scenario/scalars.ts";
import { GALERA_PROFILE, REPLICATION_PROFILE } from "./names.ts";
import { MARIADB } from "./operator.ts";

/** MariaDB has no strictly synchronous mode, so a timeout that outlasts any outage takes its place. */
const STRICT_TIMEOUT = "720h";

/** Source: `reconcileSemiSync` in pkg/controller/replication/semi_sync.go. */
const STRICT_CAVEAT =
  "With so long a timeout, a restarted replica blocks on its own writes until the operator configures it.";

const CORRECTIONS: readonly Correction[] = [
  {
    setting: /^autoFailover=false$/,
    summary: "set primary.autoFailover to true",
    step: "Set primary.autoFailover to true in spec.replication or spec.galera of the MariaDB.",
    cost: "The operator then replaces a primary whose pod is not Ready, even after a short stall.",
    assumes: "nothing else chooses the primary",
  },
  {
    setting: /^only the Service of all pods in its client /,
    summary: "send the writes of its clients to the primary Service",
    step: "Change the host of each client that writes from the Service NAME to NAME-primary.",
    cost: "The primary then also serves the reads of those clients, unless they use NAME-secondary.",
    assumes: "those clients then recover as fast as the primary Service",
  },
  {
    setting: /^the webhook of its operator$/,
    summary: "run the operator's webhook in several zones",
    step: "Enable webhook.ha in the values of the operator's chart, and spread the webhook's pods over the zones.",
    cost: "The webhook then has more pods.",
    assumes: "a pod of the webhook survives the failure",
  },
];

export const EDITS: ProductEdits = {
  corrections: CORRECTIONS,
  profiles: {
    [REPLICATION_PROFILE]: { failoverDelay, replication },
    // Galera has only one mode.
    [GALERA_PROFILE]: { replication: () => undefined },
  },
};

function failoverDelay(store: Store, secondsMax: number, original: Store): SettingChange {
  const delayIn = ({ settings }: Store): number =>
    durationUs(String(settings.configuration?.autoFailoverDelay ?? "0s")) / SECOND;
  // The replicas must still be Ready when the delay ends. The operator's manual suggests 20 s for a probe that fails after 30 s.
  const readinessUs = durationUs(String(store.settings.configuration?.readinessFailure ?? "30s"));
  const seconds = Math.min(secondsMax, Math.floor((2 * readinessUs) / (3 * SECOND)));
  if (delayIn(store) <= seconds) return undefined;
  const resource = resourceOf(store, operatorId(MARIADB));
  const delay = { autoFailoverDelay: `${seconds}s` };
  return {
    summary: `autoFailoverDelay ${delayIn(original)}s -> ${seconds}s`,
    topic: "failoverDelay",
    cost: SHORTER_TIMERS,
    edits: resource && setMembers(resource, ["spec", "replication", "primary"], delay),
    rule: { configuration: delay },
    setting: "replication.primary.autoFailoverDelay",
  };
}

function replication(store: Store, { mode, replicas }: Replication): ReplicationChange | undefined {
  // The primary waits for one acknowledgement, however many replicas it has.
  if (replicas > 1) return undefined;
  const resource = resourceOf(store, operatorId(MARIADB));
  const isStrict = mode === "sync";
  // A primary that does not wait while no replica is connected continues alone, whatever its timeout.
  const mustWaitAlone = isStrict && store.settings.configuration?.semiSyncWaitNoSlave === false;
  const settings = {
    semiSyncEnabled: true,
    semiSyncAckTimeout: isStrict ? STRICT_TIMEOUT : undefined,
    ...(mustWaitAlone && { semiSyncWaitNoSlave: true }),
  };
  const switches = mustWaitAlone ? "semiSyncEnabled and semiSyncWaitNoSlave" : "semiSyncEnabled";
  const setting = isStrict ? `${switches} with a semiSyncAckTimeout of ${STRICT_TIMEOUT}` : switches;
  return {
    summary: setting,
    setting,
    ...(isStrict && { caveat: STRICT_CAVEAT }),
    edits: resource && setMembers(resource, ["spec", "replication"], settings),
  };
}

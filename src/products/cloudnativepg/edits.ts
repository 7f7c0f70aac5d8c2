/** How the fixes change the settings of a CloudNativePG Cluster. */
import { mappingAt } from "../../base/units/plain-data.ts";
import { SECOND } from "../../base/units/time.ts";
import { LABEL_ZONE } from "../../kube/api/well-known.ts";
import { operatorId } from "../../kube/read/operators/operator.ts";
import type {
  ProductEdits,
  Replication,
  ReplicationChange,
  SettingChange,
} from "../../remedies/fixes/product-edits.ts";
import { resourceOf, type Store } from "../../remedies/fixes/store.ts";
import { SHORTER_TIMERS } from "../../remedies/fixes/stores/detection.ts";
import type { Edit, WrittenObject } from "../../remedies/manifests/edits.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { durationUs } from "../../scenario/scalars.ts";
import { archiveLog, copySetting } from "./copy-edits.ts";
import { CLOUDNATIVEPG_CLUSTER } from "./operator.ts";

const CLUSTER = operatorId(CLOUDNATIVEPG_CLUSTER);

export const EDITS: ProductEdits = {
  resources: { [CLUSTER]: { spreadOverZones, copySetting, archiveLog } },
  // These also apply to the pods of a snapshot, whose Cluster cannot be edited.
  profiles: { cloudnativepg: { failoverDelay, fastShutdown, replication, growsWithStandby: true } },
};

function failoverDelay(store: Store, seconds: number, original: Store): SettingChange {
  const delayIn = ({ settings }: Store): number =>
    durationUs(String(settings.configuration?.failoverDelay ?? "0s")) / SECOND;
  if (delayIn(store) <= seconds) return undefined;
  const cluster = resourceOf(store, CLUSTER);
  return {
    summary: `failoverDelay ${delayIn(original)} -> ${seconds}`,
    topic: "failoverDelay",
    cost: SHORTER_TIMERS,
    edits: cluster && setMembers(cluster, ["spec"], { failoverDelay: seconds }),
    rule: { configuration: { failoverDelay: `${seconds}s` } },
    setting: "failoverDelay",
  };
}

function fastShutdown(store: Store): SettingChange {
  const cluster = resourceOf(store, CLUSTER);
  return {
    summary: "smartShutdownTimeout: 0",
    cost: "Every shutdown of an instance then ends its open sessions at once.",
    edits: cluster && setMembers(cluster, ["spec"], { smartShutdownTimeout: 0 }),
    rule: { configuration: { smartShutdownTimeout: "0s" } },
    setting: "smartShutdownTimeout",
  };
}

function replication(store: Store, { mode, replicas }: Replication): ReplicationChange {
  const cluster = resourceOf(store, CLUSTER);
  const dataDurability = mode === "sync" ? "required" : "preferred";
  const hasQuorum = !hasOldOperator(store);
  const synchronous = {
    method: "any",
    number: replicas,
    dataDurability,
    ...(hasQuorum && { failoverQuorum: true }),
  };
  return {
    summary: `postgresql.synchronous to any ${replicas}, ${dataDurability}`,
    setting: "postgresql.synchronous",
    edits: cluster && [
      ...setMembers(cluster, ["spec", "postgresql", "synchronous"], synchronous),
      // The operator refuses both forms together.
      ...setMembers(cluster, ["spec"], { minSyncReplicas: undefined, maxSyncReplicas: undefined }),
    ],
    ...(hasQuorum && { caveat: "Its failoverQuorum needs CloudNativePG 1.28.", promoteAsync: false }),
  };
}

/** CloudNativePG has the field `failoverQuorum` since 1.28. */
function hasOldOperator({ application, targets }: Store): boolean {
  return application.operators
    .flatMap((operator) => targets[0]?.manifests.target(operator)?.workload.template.spec.containers ?? [])
    .some(({ image }) => Number(/cloudnative-pg:v?1\.(\d+)/.exec(image)?.[1]) < 28);
}

/** CloudNativePG keeps its instances on different nodes, but by default not in different zones. */
function spreadOverZones(cluster: WrittenObject): Edit[] | undefined {
  const { topologyKey, podAntiAffinityType } = mappingAt(cluster.manifest, "spec", "affinity");
  if (topologyKey !== undefined || podAntiAffinityType === "required") return undefined;
  return setMembers(cluster, ["spec", "affinity"], { topologyKey: LABEL_ZONE });
}

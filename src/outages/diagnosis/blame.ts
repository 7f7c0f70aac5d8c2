/** Names the field behind each root cause. It is undefined if no single field would change the outcome. */

import { unreachable } from "../../base/assert.ts";
import type { Shortage } from "../../base/metrics/cause-facts.ts";
import type { ReasonCode } from "../../base/metrics/pending-reasons.ts";
import type { Setting } from "../../base/metrics/settings.ts";
import type { Slowness } from "../../base/metrics/state-facts.ts";
import { formatSubject, parseSubject } from "../../base/metrics/subject.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import type { Binding } from "./binding.ts";
import { resourceOfPressure } from "./rejections.ts";
import type { BlamedField, Root } from "./types.ts";

/** `workload` is the object of the cause. */
export function fieldOfRoot(root: Root, workload: string): BlamedField | undefined {
  const ofWorkload = (setting: Setting | undefined): BlamedField | undefined =>
    setting && { object: workload, setting };
  switch (root.kind) {
    case "oneReplica":
      if (workloadKindOfSubject(workload)?.size !== "replicas") return undefined;
      return root.autoscaler
        ? { object: root.autoscaler, setting: "minReplicas" }
        : ofWorkload("spec.replicas");
    case "tooFewMembers":
      return root.over?.domain === "site" ? undefined : ofWorkload("spec.replicas");
    case "orderedWait":
      return ofWorkload("podManagementPolicy");
    case "notRerouted":
      return ofWorkload("topology.routing");
    case "usersCutOff":
      return root.moveBy === "newName" || root.moveBy === "newCheck"
        ? ofWorkload("check.service")
        : undefined;
    case "maxReplicas":
      return { object: root.autoscaler, setting: "maxReplicas" };
    case "pinned":
      return ofWorkload(root.rules[0]);
    case "evictedWhileCutOff":
      return ofWorkload("tolerationSeconds");
    case "drawnTogether":
      return ofWorkload("podAffinity");
    case "sharedClaim":
    case "sharedDisk":
      return ofWorkload("volumes");
    case "onePodService":
      return { object: root.service, setting: "spec.selector" };
    case "notKeptApart":
      return ofWorkload(root.rule);
    case "noRule":
      return ofWorkload("topologySpreadConstraints");
    case "rejected":
      if (
        root.immediateClass === undefined ||
        root.reasons.every(({ code }) => code === "resource" || code === "pods")
      )
        return ofWorkload(settingOfBinding(root));
      return {
        object: formatSubject({ kind: "storageclass", namespace: "", name: root.immediateClass }),
        setting: "volumeBindingMode",
      };
    case "blockedDrain":
      return root.budgets.map(({ of, field }) => ({ object: of, setting: field }))[0];
    case "notAdmitted":
      return ofWorkload(root.rejection.by === "priority" ? "priorityClassName" : "securityContext");
    case "overQuota":
      return root.quota === undefined ? undefined : { object: root.quota, setting: "spec.hard" };
    case "webhook":
      return ofWorkload("failurePolicy");
    case "neverReady":
      return root.lastHealthyPod === "rolledOut" ? strategyOf(workload) : ofWorkload("image");
    case "evicted":
      if (root.by === "scheduler") return ofWorkload("priorityClassName");
      if (root.by === "descheduler")
        return ofWorkload(root.threshold ? "targetThresholds" : "DeschedulerPolicy");
      if ("nodePool" in root && (root.by === "expiry" || root.forcedAfterUs !== undefined)) {
        const object = formatSubject({ kind: "nodepool", namespace: "", name: root.nodePool });
        return {
          object,
          setting: root.forcedAfterUs === undefined ? "expireAfter" : "terminationGracePeriod",
        };
      }
      return root.budgets?.[0]
        ? { object: root.budgets[0].of, setting: root.budgets[0].field }
        : ofWorkload("PodDisruptionBudget");
    case "shortage":
      return fieldOfShortage(root);
    case "overlappingJobs":
      return { object: root.of, setting: "concurrencyPolicy" };
    case "newNodes":
      return fieldOfNewNodes(root);
    case "daemonPod":
      return ofWorkload("priorityClassName");
    case "zeroMaxUnavailable":
      return strategyOf(workload);
    case "rolloutWait":
      return root.waitsFor === "deletion" ? strategyOf(workload) : undefined;
    case "brokenRevision":
      return ofWorkload("image");
    case "blockedMirror":
      return ofWorkload("copies");
    case "slow": {
      if (root.by === "commit") {
        const setting = root.delayedBy === "primary" ? "primaryIn" : root.setting;
        return setting && { object: root.of, setting };
      }
      const isLocal = root.by === "podLink" && root.from === root.to;
      const setting = isLocal ? undefined : SETTINGS_OF_SLOWNESS[root.by];
      return setting && { object: root.of, setting };
    }
    case "noRequest":
      return { object: root.of, setting: "resources.requests" };
    case "twoAutoscalers":
      return { object: root.autoscaler, setting: "scaleTargetRef" };
    case "databaseFull":
      if (root.cause === "freePages") return undefined;
      return {
        object: "etcd",
        setting: root.cause === "neverCompacted" ? "auto-compaction-retention" : "quota-backend-bytes",
      };
    case "notAttempted":
    case "lostPods":
    case "leaderless":
    case "providerWait":
    case "inFlightLimit":
    case "strictReconfigCheck":
    case "reducedCluster":
    case "lastPod":
    case "nowhereElse":
    case "cordoned":
    case "noLeader":
    case "noNewNode":
    case "lostApiEndpoint":
    case "noFailover":
    case "needsRunbook":
    case "noProcedure":
    case "operatorLost":
      return undefined;
    default:
      return unreachable(root);
  }
}

export function strategyOf(workload: string): BlamedField {
  return {
    object: workload,
    setting: parseSubject(workload).kind === "deployment" ? "strategy" : "updateStrategy",
  };
}

/** No time-out helps if the only pool that was tried has no machines. */
function fieldOfNewNodes({
  timedOut,
  outcome,
  pools,
}: Extract<Root, { kind: "newNodes" }>): BlamedField | undefined {
  const isAlternating = pools.length > 1 && outcome === "outOfStock";
  if (!timedOut || (outcome === "outOfStock" && !isAlternating)) return undefined;
  return {
    object: "nodes",
    setting: isAlternating ? "initial-node-group-backoff-duration" : "max-node-provision-time",
  };
}

const SETTINGS_OF_SLOWNESS: Partial<Record<Slowness["by"], Setting>> = {
  cpuLimit: "resources.limits.cpu",
  nodeCpu: "resources.requests",
  concurrency: "spec.replicas",
  podLink: "trafficDistribution",
};

/** A request cannot cover a use that keeps growing, but a limit keeps it from harming other pods. */
function fieldOfShortage({ resource, limit, holder }: Shortage): BlamedField | undefined {
  if (holder === undefined) return undefined;
  const object = holder.of;
  if (limit !== undefined) return { object, setting: limit.field };
  if (holder.isOnHost) return { object, setting: "volumes" };
  const isSteady = resource === "memory" && holder.growsWith === undefined;
  return { object, setting: isSteady ? "resources.requests.memory" : `resources.limits.${resource}` };
}

const SETTINGS_OF_REASONS: Partial<Record<ReasonCode, Setting>> = {
  spread: "topologySpreadConstraints",
  label: "topologySpreadConstraints",
  affinity: "podAffinity",
  antiAffinity: "podAntiAffinity",
  taint: "tolerations",
  ports: "hostPort",
  volumeZone: "volumes",
  volumeInUse: "volumes",
  resource: "resources.requests",
};

/** A placement rule comes before the requests, because it would also keep the pod off new or larger nodes. */
function settingOfBinding({ reasons, rules }: Binding): Setting | undefined {
  const settings = [
    ...rules,
    ...reasons.flatMap((one) => (resourceOfPressure(one) ? [] : (SETTINGS_OF_REASONS[one.code] ?? []))),
  ];
  return settings.find((setting) => setting !== "resources.requests") ?? settings[0];
}

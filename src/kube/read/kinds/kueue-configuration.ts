/** Reads the Configuration of Kueue's controller manager (config.kueue.x-k8s.io). */

import { parseCompactDuration, SECOND } from "../../../base/units/time.ts";
import {
  DEFAULT_KUEUE_SETTINGS,
  DEFAULT_WAIT_FOR_PODS_READY,
  type FairSharingStrategy,
  type KueueConfiguration,
  type WaitForPodsReady,
} from "../../api/kueue.ts";
import { newMetadata } from "../../api/metadata.ts";
import type { Field } from "../field.ts";
import { checkKnownFields } from "./known-fields.ts";
import { readLabelSelector } from "./metadata.ts";

const STRATEGIES: readonly FairSharingStrategy[] = ["LessThanOrEqualToFinalShare", "LessThanInitialShare"];

const FIELDS =
  "apiVersion kind metadata namespace manageJobsWithoutQueueName managedJobsNamespaceSelector " +
  "internalCertManagement waitForPodsReady clientConnection integrations multiKueue fairSharing " +
  "admissionFairSharing resources featureGates objectRetentionPolicies visibilityServer queueVisibility webhook " +
  "leaderElection metrics health pprofBindAddress controller tls";

/** The feature gates that change the modelled decisions, with their defaults (pkg/features of Kueue v0.19). */
const GATE_DEFAULTS: Readonly<Record<string, boolean>> = {
  FairSharingPreemptWithinNominal: true,
  FairSharingPrioritizeNonBorrowing: true,
  FlavorFungibility: true,
  FlavorFungibilityPreserveScanProgress: true,
  KueueDRAIntegration: true,
  PartialAdmission: true,
  PrioritizePreemptorWorkloads: false,
  PriorityBoost: false,
  PrioritySortingWithinCohort: true,
  ReclaimablePods: true,
  RecomputeAssignmentUponPreemptionTargetsOverlap: false,
  SchedulerLongRequeueInterval: false,
  SchedulerTimestampPreemptionBuffer: false,
  SchedulingEquivalenceHashing: true,
  WorkloadPriorityClassDefaulting: false,
};

const UNMODELLED = { warning: "unsimulatedField", hideValue: true } as const;

export function readKueueConfiguration(object: Field): KueueConfiguration {
  checkKnownFields(object, [], FIELDS);
  checkFeatures(object);
  const known = "quotaCheckStrategy excludeResourcePrefixes transformations deviceClassMappings";
  const mappings = checkKnownFields(object, ["resources"], known).at("deviceClassMappings").list();
  return {
    kind: "KueueConfiguration",
    // The file has no metadata. A fixed name makes two different Configurations a conflict.
    metadata: newMetadata("kueue"),
    fairSharing: readFairSharing(object.at("fairSharing"), isV1beta1(object)),
    waitForPodsReady: readWaitForPodsReady(object),
    manageJobsWithoutQueueName: object.at("manageJobsWithoutQueueName").booleanOr(false),
    managedJobsNamespaceSelector:
      readLabelSelector(object.at("managedJobsNamespaceSelector")) ??
      DEFAULT_KUEUE_SETTINGS.managedJobsNamespaceSelector,
    excludeResourcePrefixes: object.in("resources", "excludeResourcePrefixes").strings(),
    deviceClassResources: Object.fromEntries(
      mappings.flatMap((mapping) => {
        const resource = mapping.at("name").string();
        return mapping
          .at("deviceClassNames")
          .strings()
          .map((name) => [name, resource]);
      }),
    ),
  };
}

function checkFeatures(object: Field): void {
  for (const [name, isOn] of Object.entries(GATE_DEFAULTS)) {
    const gate = object.in("featureGates", name);
    if (gate.booleanOr(isOn) !== isOn)
      gate.problem(`only the default of this feature gate (${isOn}) is modelled`, UNMODELLED);
  }
  const frameworks = object.in("integrations", "frameworks");
  if (frameworks.list().length > 0 && !frameworks.strings().includes("batch/job"))
    frameworks.problem("Jobs wait for quota, although this list lacks batch/job", UNMODELLED);
}

/** In v1beta1, fair sharing and waitForPodsReady each need `enable: true`. */
function isV1beta1(object: Field): boolean {
  return String(object.at("apiVersion").value).endsWith("/v1beta1");
}

function readFairSharing(fairSharing: Field, needsEnable: boolean): readonly FairSharingStrategy[] {
  if (!fairSharing.checkMapping() || !fairSharing.at("enable").booleanOr(!needsEnable)) return [];
  const list = fairSharing.at("preemptionStrategies");
  const strategies = list.list().map((strategy) => strategy.oneOf(STRATEGIES));
  if (strategies.length === 0 && needsEnable) return STRATEGIES;
  if (strategies.length !== 1 && strategies.join() !== STRATEGIES.join()) {
    list.problem(`expected ${STRATEGIES.join(" or ")}, or both in this order`);
  }
  return strategies;
}

function readWaitForPodsReady(object: Field): WaitForPodsReady | undefined {
  const known = "enable timeout recoveryTimeout blockAdmission requeuingStrategy";
  const wait = checkKnownFields(object, ["waitForPodsReady"], known);
  const isDisabled = object.in("featureGates", "DisableWaitForPodsReady").booleanOr(false);
  if (isDisabled || !wait.at("enable").booleanOr(!isV1beta1(object))) return undefined;
  const defaults = DEFAULT_WAIT_FOR_PODS_READY;
  if (isV1beta1(object) && !wait.at("blockAdmission").present)
    wait.problem("blockAdmission is on by default in v1beta1, but it is not modelled", UNMODELLED);
  const timeoutSeconds = readSeconds(wait.at("timeout")) || defaults.timeoutSeconds;
  const requeuing = wait.at("requeuingStrategy");
  const count = (key: "backoffBaseSeconds" | "backoffMaxSeconds" | "backoffLimitCount"): number =>
    requeuing.at(key).integerOr(defaults[key], { min: 0 });
  return {
    timeoutSeconds,
    // The value "0s" switches this timeout off.
    recoveryTimeoutSeconds:
      (readSeconds(wait.at("recoveryTimeout")) ?? timeoutSeconds) || Number.POSITIVE_INFINITY,
    requeuesByEvictionTime:
      requeuing.at("timestamp").oneOf(["Eviction", "Creation"], "Eviction") === "Eviction",
    backoffBaseSeconds: count("backoffBaseSeconds"),
    backoffMaxSeconds: count("backoffMaxSeconds"),
    backoffLimitCount: count("backoffLimitCount"),
  };
}

function readSeconds(field: Field): number | undefined {
  const text = field.optionalString();
  if (text === undefined) return undefined;
  const durationUs = parseCompactDuration(text);
  if (durationUs === undefined) field.problem('expected a duration such as "10m"');
  return (durationUs ?? 0) / SECOND;
}

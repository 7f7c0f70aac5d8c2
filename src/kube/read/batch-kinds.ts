/**
 * The kinds for gangs and queues. Several share their name with a kind of another API group (Job, PodGroup,
 * Workload), so they are looked up by group and kind, and one manifest may give any number of objects.
 */

import type { KubernetesObject } from "../api/objects.ts";
import { groupOf } from "./api-groups.ts";
import { itemsOf } from "./api-rules/rule.ts";
import type { Field } from "./field.ts";
import { readNativePodGroup, readNativeWorkload } from "./kinds/gangs.ts";
import {
  readClusterQueue,
  readCohort,
  readLocalQueue,
  readResourceFlavor,
  readWorkloadPriorityClass,
} from "./kinds/kueue.ts";
import { readKueueConfiguration } from "./kinds/kueue-configuration.ts";
import { readKueueWorkload } from "./kinds/kueue-workload.ts";
import { readHyperNode, readVolcanoJob, readVolcanoPodGroup } from "./kinds/volcano.ts";

export interface BatchKind {
  readonly group: string;
  readonly kind: string;
  readonly read: (object: Field) => KubernetesObject | readonly KubernetesObject[];
  /** Set for a configuration file, which no API server serves. */
  readonly isFile?: true;
  /** A warning for every object of the kind, about a part of its behaviour that is not modelled. */
  readonly caveat?: string;
  /**
   * What happens instead, for each field that is not modelled. A `*` in a path stands for all items of a list.
   */
  readonly unmodelled?: Readonly<Record<string, string>>;
}

const KUEUE = "kueue.x-k8s.io";
const VOLCANO =
  "Volcano's queues and node scores are not modelled: its gangs are placed by the default scheduler profile";
const NO_CHECKS = "Workloads start as soon as they have quota";
const NO_SUBGROUPS = "only the minimum and the topology of the whole gang apply";
const OWN_PRIORITY = "each pod has its own priority";

/** Coscheduling (PreFilter) and Volcano (enqueue) hold a group back until the cluster has these resources free. */
export const MIN_RESOURCES = {
  "spec.minResources": "the group does not wait until these resources are free",
};

export const BATCH_KINDS: readonly BatchKind[] = [
  {
    group: "scheduling.k8s.io",
    kind: "PodGroup",
    read: readNativePodGroup,
    unmodelled: {
      "spec.resourceClaims": "the group claims no devices",
      "spec.disruptionMode": "the group's pods are preempted one by one",
      "spec.priorityClassName": OWN_PRIORITY,
      "spec.priority": OWN_PRIORITY,
      "spec.preemptionPolicy": "each pod has its own preemption policy",
      "spec.parentCompositePodGroupName": "the group is scheduled on its own",
    },
  },
  { group: "scheduling.k8s.io", kind: "Workload", read: readNativeWorkload },
  {
    group: "batch.volcano.sh",
    kind: "Job",
    read: readVolcanoJob,
    caveat: VOLCANO,
    unmodelled: {
      "spec.policies": "a failed pod is replaced, and each task runs to its own end",
      "spec.tasks.*.policies": "a failed pod is replaced, and each task runs to its own end",
      "spec.tasks.*.dependsOn": "all tasks start together",
      "spec.tasks.*.partitionPolicy": NO_SUBGROUPS,
      "spec.minSuccess": "each task runs to its own end",
    },
  },
  {
    group: "scheduling.volcano.sh",
    kind: "PodGroup",
    read: readVolcanoPodGroup,
    caveat: VOLCANO,
    unmodelled: {
      ...MIN_RESOURCES,
      "spec.priorityClassName": OWN_PRIORITY,
      "spec.minTaskMember": NO_SUBGROUPS,
      "spec.subGroupPolicy": NO_SUBGROUPS,
    },
  },
  { group: "topology.volcano.sh", kind: "HyperNode", read: readHyperNode },
  {
    group: KUEUE,
    kind: "ResourceFlavor",
    read: readResourceFlavor,
    unmodelled: { "spec.topologyName": "Kueue admits by quota alone, without topology-aware scheduling" },
  },
  {
    group: KUEUE,
    kind: "ClusterQueue",
    read: readClusterQueue,
    unmodelled: {
      "spec.admissionChecks": NO_CHECKS,
      "spec.admissionChecksStrategy": NO_CHECKS,
      "spec.admissionScope": "past usage does not change the order of Workloads",
      "spec.concurrentAdmissionPolicy": "a Workload stays on the flavor that it gets first",
    },
  },
  { group: KUEUE, kind: "Cohort", read: readCohort },
  { group: KUEUE, kind: "LocalQueue", read: readLocalQueue },
  { group: KUEUE, kind: "WorkloadPriorityClass", read: readWorkloadPriorityClass },
  { group: KUEUE, kind: "Workload", read: readKueueWorkload },
  {
    group: `config.${KUEUE}`,
    kind: "Configuration",
    read: readKueueConfiguration,
    isFile: true,
    unmodelled: {
      "waitForPodsReady.blockAdmission": "admission does not wait for the pods of other Workloads",
      "resources.transformations": "requests count against quota unchanged",
      "resources.quotaCheckStrategy": "a ClusterQueue must cover every requested resource",
      "resources.deviceClassMappings.*.sources": "each device counts as one unit of quota",
    },
  },
];

const BY_NAME = new Map(BATCH_KINDS.map((entry) => [`${entry.group}/${entry.kind}`, entry]));

export function batchKindOf(object: Field, kind: string): BatchKind | undefined {
  return BY_NAME.get(`${groupOf(object.at("apiVersion").value)}/${kind}`);
}

/** Returns the fields of the object that are set but not modelled, each with its warning. */
export function unmodelledFieldsOf(
  object: Field,
  { unmodelled = {} }: Pick<BatchKind, "unmodelled">,
): [Field, string][] {
  return Object.entries(unmodelled).flatMap(([path, effect]) =>
    path
      .split(".")
      .reduce((fields, key) => fields.flatMap((one) => (key === "*" ? itemsOf(one) : one.at(key))), [object])
      .filter((field) => field.present && !isDefault(field))
      .map((field): [Field, string] => [field, `${path.split(".").at(-1)} is not modelled: ${effect}`]),
  );
}

/** Whether the value of a field that is not modelled asks for the modelled behaviour. */
function isDefault({ value }: Field): boolean {
  // The disruptionMode for single pods is `Pod` in v1alpha2, and `{single: {}}` in later versions.
  return (
    value === false ||
    value === 0 ||
    value === "Pod" ||
    value === "PreemptLowerPriority" ||
    value === "BlockUndeclared" ||
    Object.hasOwn(Object(value), "single")
  );
}

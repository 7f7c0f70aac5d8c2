/** Reads Kueue's queues and flavors in the API versions v1beta2 and v1beta1. */
import type { Quantity } from "../../../base/units/quantity.ts";
import type {
  ClusterQueue,
  Cohort,
  LocalQueue,
  ResourceFlavor,
  ResourceGroup,
  ResourceQuotas,
  WorkloadPriorityClass,
} from "../../api/kueue.ts";
import type { Field } from "../field.ts";
import { readTaint, readToleration } from "./affinity.ts";
import { checkKnownFields } from "./known-fields.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";

export function readResourceFlavor(object: Field): ResourceFlavor {
  const spec = checkKnownFields(object, ["spec"], "nodeLabels nodeTaints tolerations topologyName");
  return {
    kind: "ResourceFlavor",
    metadata: readMetadata(object, "cluster"),
    nodeLabels: spec.at("nodeLabels").stringMap(),
    nodeTaints: spec.at("nodeTaints").list().map(readTaint),
    tolerations: spec.at("tolerations").list().map(readToleration),
  };
}

export function readCohort(object: Field): Cohort {
  const spec = checkKnownFields(object, ["spec"], "parentName parent resourceGroups fairSharing");
  return { kind: "Cohort", ...readQuotaHolder(object, nameIn(spec, "parentName", "parent")) };
}

const QUEUE_FIELDS =
  "cohortName cohort resourceGroups fairSharing queueingStrategy namespaceSelector preemption flavorFungibility " +
  "stopPolicy admissionChecks admissionChecksStrategy admissionScope concurrentAdmissionPolicy";

export function readClusterQueue(object: Field): ClusterQueue {
  const spec = checkKnownFields(object, ["spec"], QUEUE_FIELDS);
  const namespaceSelector = readLabelSelector(spec.at("namespaceSelector"));
  if (!spec.at("namespaceSelector").present) {
    const message =
      "without a namespaceSelector, this ClusterQueue admits nothing; {} selects all namespaces";
    spec.problem(message, { warning: "unschedulablePod", hideValue: true });
  }
  return {
    kind: "ClusterQueue",
    ...readQuotaHolder(object, nameIn(spec, "cohortName", "cohort")),
    queueingStrategy: spec.at("queueingStrategy").oneOf(["BestEffortFIFO", "StrictFIFO"], "BestEffortFIFO"),
    namespaceSelector,
    ...readPreemption(object),
    flavorFungibility: readFungibility(object),
    isStopped: isStopped(object),
  };
}

export function readLocalQueue(object: Field): LocalQueue {
  const spec = checkKnownFields(object, ["spec"], "clusterQueue stopPolicy fairSharing");
  return {
    kind: "LocalQueue",
    metadata: readMetadata(object, "namespaced"),
    clusterQueue: spec.at("clusterQueue").string(),
    isStopped: isStopped(object),
  };
}

export function readWorkloadPriorityClass(object: Field): WorkloadPriorityClass {
  const metadata = readMetadata(object, "cluster");
  return { kind: "WorkloadPriorityClass", metadata, value: object.at("value").integer() };
}

function nameIn(spec: Field, key: string, olderKey: string): string | undefined {
  return spec.at(key).optionalString() || spec.at(olderKey).optionalString() || undefined;
}

function isStopped(object: Field): boolean {
  const field = object.in("spec", "stopPolicy");
  const policy = field.oneOf(["None", "Hold", "HoldAndDrain"], "None");
  // A queue from a cluster has been drained already.
  if (policy === "HoldAndDrain" && !object.in("metadata", "uid").present) {
    const message = "draining is not modelled: the queue admits nothing, but running Jobs keep their quota";
    field.problem(message, { warning: "unsimulatedField" });
  }
  return policy !== "None";
}

function readQuotaHolder(object: Field, parent: string | undefined): Omit<Cohort, "kind"> {
  const weight = optionalQuantity(checkKnownFields(object, ["spec", "fairSharing"], "weight").at("weight"));
  const covered = new Set<string>();
  return {
    metadata: readMetadata(object, "cluster"),
    parent,
    resourceGroups: object
      .in("spec", "resourceGroups")
      .list()
      .map((group) => readResourceGroup(group, parent !== undefined, covered)),
    weight: weight === undefined ? 1 : Number(weight) / 1e9,
  };
}

/** `covered` collects the resources of the groups that have been read. */
function readResourceGroup(group: Field, hasParent: boolean, covered: Set<string>): ResourceGroup {
  checkKnownFields(group, [], "coveredResources flavors");
  const coveredResources = group.at("coveredResources").strings();
  for (const name of coveredResources) {
    if (covered.has(name))
      group.at("coveredResources").problem(`expected ${name} in only one resource group`);
    covered.add(name);
  }
  for (const key of ["coveredResources", "flavors"]) {
    if (!group.at(key).present) group.at(key).reportMissing("a list with at least one entry");
  }
  const flavors = group
    .at("flavors")
    .list()
    .map((flavor) => {
      const list = flavor.at("resources");
      const resources = list.list().map((resource) => readQuotas(resource, hasParent));
      const names = resources.map(({ name }) => name);
      if (names.length !== coveredResources.length || !coveredResources.every((one) => names.includes(one))) {
        const message = `expected one quota for each of the coveredResources (${coveredResources.join(", ")})`;
        list.problem(message, { hideValue: true });
      }
      return { name: flavor.at("name").string(), resources };
    });
  return { coveredResources, flavors };
}

function readQuotas(resource: Field, hasParent: boolean): ResourceQuotas {
  checkKnownFields(resource, [], "name nominalQuota borrowingLimit lendingLimit");
  const nominal = resource.at("nominalQuota");
  if (!nominal.present) nominal.reportMissing("a quantity");
  const [borrowingLimit, lendingLimit] = ["borrowingLimit", "lendingLimit"].map((key) => {
    const limit = resource.at(key);
    if (limit.present && !hasParent) limit.problem("expected no limit without a cohortName or parentName");
    return optionalQuantity(limit);
  });
  const nominalQuota = optionalQuantity(nominal) ?? 0n;
  return { name: resource.at("name").string(), nominalQuota, borrowingLimit, lendingLimit };
}

function optionalQuantity(field: Field): Quantity | undefined {
  return field.present ? field.quantity() : undefined;
}

function readPreemption(
  object: Field,
): Pick<ClusterQueue, "withinClusterQueue" | "reclaimWithinCohort" | "borrowWithinCohort"> {
  const known = "withinClusterQueue reclaimWithinCohort borrowWithinCohort";
  const preemption = checkKnownFields(object, ["spec", "preemption"], known);
  const borrow = checkKnownFields(preemption, ["borrowWithinCohort"], "policy maxPriorityThreshold");
  const reclaim = preemption.at("reclaimWithinCohort").oneOf(["Never", "LowerPriority", "Any"], "Never");
  const borrows = borrow.at("policy").oneOf(["Never", "LowerPriority"], "Never") !== "Never";
  if (borrows && reclaim === "Never") {
    borrow.at("policy").problem("expected Never, because reclaimWithinCohort is Never");
  }
  const maxPriorityThreshold = borrow.at("maxPriorityThreshold").integerOr(Number.POSITIVE_INFINITY);
  return {
    withinClusterQueue: preemption
      .at("withinClusterQueue")
      .oneOf(["Never", "LowerPriority", "LowerOrNewerEqualPriority"], "Never"),
    reclaimWithinCohort: reclaim,
    borrowWithinCohort: borrows ? { maxPriorityThreshold } : undefined,
  };
}

function readFungibility(object: Field): ClusterQueue["flavorFungibility"] {
  const known = "whenCanBorrow whenCanPreempt preference";
  const fungibility = checkKnownFields(object, ["spec", "flavorFungibility"], known);
  // v1beta1 called MayStopSearch `Borrow` in one field and `Preempt` in the other.
  const policy = (key: string, older: string, fallback: "MayStopSearch" | "TryNextFlavor") =>
    fungibility.at(key).value === older
      ? "MayStopSearch"
      : fungibility.at(key).oneOf(["MayStopSearch", "TryNextFlavor"], fallback);
  return {
    whenCanBorrow: policy("whenCanBorrow", "Borrow", "MayStopSearch"),
    whenCanPreempt: policy("whenCanPreempt", "Preempt", "TryNextFlavor"),
    preference: fungibility
      .at("preference")
      .oneOf(["BorrowingOverPreemption", "PreemptionOverBorrowing"], "BorrowingOverPreemption"),
  };
}

/** Reads Kubernetes' own gangs (scheduling.k8s.io), and the fields with which Jobs and pods join a gang. */
import { type Gang, type GangPolicy, type SchedulingGroup, VOLCANO_SCHEDULER } from "../../api/gangs.ts";
import type { Field } from "../field.ts";
import { readMetadata } from "./metadata.ts";

export function readNativePodGroup(object: Field): Gang {
  const spec = object.at("spec");
  const policy = readGangPolicy(spec.at("schedulingPolicy"), spec.at("schedulingConstraints"));
  return { kind: "Gang", metadata: readMetadata(object, "namespaced"), policy };
}

/**
 * Returns the groups that a Workload of Kubernetes 1.35 contains. Later versions hold only templates, which
 * the scheduler never reads, because controllers create PodGroups from them.
 */
export function readNativeWorkload(object: Field): Gang[] {
  const metadata = readMetadata(object, "namespaced");
  return object
    .in("spec", "podGroups")
    .list()
    .map((group) => ({
      kind: "Gang",
      metadata: { ...metadata, name: groupInWorkload(metadata.name, group.at("name").string()) },
      policy: readGangPolicy(group.at("policy"), group.at("schedulingConstraints")),
    }));
}

/** Reads a Job's `spec.scheduling`. A gang without a `minCount` needs `parallelism` pods. */
export function readJobGang(scheduling: Field, parallelism: number): GangPolicy | undefined {
  if (!scheduling.present) return undefined;
  const policy = scheduling.withDefaults({ schedulingPolicy: { basic: {} } }).at("schedulingPolicy");
  return readGangPolicy(policy, scheduling.at("schedulingConstraints"), Math.max(1, parallelism));
}

/** Reads the group that a pod or a pod template names. */
export function readSchedulingGroup(pod: Field): SchedulingGroup | undefined {
  const spec = pod.at("spec");
  const name = spec.in("schedulingGroup", "podGroupName").optionalString();
  if (name !== undefined) return { name };
  const reference = spec.at("workloadRef");
  if (reference.present) {
    return {
      name: groupInWorkload(reference.at("name").string(), reference.at("podGroup").string()),
      replicaKey: reference.at("podGroupReplicaKey").stringOr(""),
    };
  }
  if (spec.at("schedulerName").value !== VOLCANO_SCHEDULER) return undefined;
  const annotations = pod.in("metadata", "annotations");
  const annotated =
    annotations.at("scheduling.k8s.io/group-name").value ??
    annotations.at("scheduling.volcano.sh/group-name").value;
  return typeof annotated === "string" ? { name: annotated } : undefined;
}

function groupInWorkload(workload: string, group: string): string {
  return `${workload}.${group}`;
}

function readGangPolicy(policy: Field, constraints: Field, defaultCount?: number): GangPolicy {
  const gang = policy.at("gang");
  if (
    policy.requireMapping("a policy, either basic or gang") &&
    gang.present === policy.at("basic").present
  ) {
    policy.problem("expected exactly one of basic and gang", { hideValue: true });
  }
  const count = gang.at("minCount");
  const minCount = !gang.present
    ? 1
    : count.present || defaultCount === undefined
      ? count.integer({ min: 1 })
      : defaultCount;
  const [first, second] = constraints.at("topology").list();
  second?.problem("expected at most one topology constraint", { hideValue: true });
  return { minCount, ...(first && { topology: { kind: "label", key: first.at("key").string() } }) };
}

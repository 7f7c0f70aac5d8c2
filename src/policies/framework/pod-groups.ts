/** Finds the group of a pod: a PodGroup of Coscheduling, or a gang of Kubernetes or Volcano. */
import { type GangPolicy, type SchedulingGroup, VOLCANO_SCHEDULER } from "../../kube/api/gangs.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { GangDomains } from "./gang-domains.ts";
import type { PodGroupInfo } from "./pod-info.ts";

/** The label that assigns a pod to a PodGroup, as in scheduler-plugins (util.PodGroupLabel). */
const LABEL = "scheduling.x-k8s.io/pod-group";

export class PodGroups {
  /** Both maps are keyed by `namespace/name`. */
  readonly #groups = new Map<string, PodGroupInfo>();
  readonly #gangs = new Map<string, GangPolicy>();
  readonly #domains: GangDomains;

  constructor(objects: readonly KubernetesObject[]) {
    this.#domains = new GangDomains(objects.filter((object) => object.kind === "HyperNode"));
    for (const object of objects) {
      if (object.kind !== "PodGroup" && object.kind !== "Gang") continue;
      const { namespace, name, creationTimestamp } = object.metadata;
      const key = `${namespace}/${name}`;
      if (object.kind === "Gang") {
        this.#gangs.set(key, object.policy);
        continue;
      }
      const { minMember, scheduleTimeoutSeconds } = object;
      this.#groups.set(key, {
        key,
        minMember,
        createdUs: creationTimestamp === undefined ? 0 : Date.parse(creationTimestamp) * 1000,
        timeoutUs: scheduleTimeoutSeconds === undefined ? undefined : scheduleTimeoutSeconds * 1_000_000,
      });
    }
  }

  /** Returns undefined if the pod names no group. */
  of(
    namespace: string,
    labels: Labels,
    { schedulingGroup, schedulerName }: PodSpec,
  ): PodGroupInfo | undefined {
    if (schedulingGroup !== undefined)
      return this.#gangOf(namespace, schedulingGroup, schedulerName === VOLCANO_SCHEDULER);
    const name = labels[LABEL];
    if (name === undefined || name === "") return undefined;
    return this.#groups.get(`${namespace}/${name}`) ?? missingGroup(`${namespace}/${name}`);
  }

  #gangOf(namespace: string, group: SchedulingGroup, isVolcano: boolean): PodGroupInfo | undefined {
    const { name, replicaKey, task } = group;
    const policy = group.policy ?? this.#gangs.get(`${namespace}/${name}`);
    // A snapshot may have been taken without Volcano's objects. Its pods are then placed one by one.
    if (policy === undefined && isVolcano) return undefined;
    const key = `${namespace}/${name}${replicaKey ? `/${replicaKey}` : ""}`;
    const tiers = policy?.topology && this.#domains.tiersOf(policy.topology);
    const gang = { name, tiers, task, isVolcano, countsSucceeded: isVolcano || group.policy !== undefined };
    if (policy === undefined) return { ...missingGroup(key), gang };
    return { key, minMember: policy.minCount, createdUs: 0, timeoutUs: undefined, gang };
  }
}

function missingGroup(key: string): PodGroupInfo {
  return { key, minMember: 1, createdUs: 0, timeoutUs: undefined, isMissing: true };
}

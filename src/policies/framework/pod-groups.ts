/** The label that assigns a pod to a PodGroup, as in scheduler-plugins (util.PodGroupLabel). */
import type { KubernetesObject, Labels } from "../../kube/api/objects.js";
import type { PodGroupInfo } from "./types.js";

const LABEL = "scheduling.x-k8s.io/pod-group";

export class PodGroups {
  /** Keyed by `namespace/name`. */
  readonly #groups = new Map<string, PodGroupInfo>();

  constructor(objects: readonly KubernetesObject[]) {
    for (const object of objects) {
      if (object.kind !== "PodGroup") continue;
      const { namespace, name, creationTimestamp } = object.metadata;
      const { minMember, scheduleTimeoutSeconds } = object;
      this.#groups.set(`${namespace}/${name}`, {
        key: `${namespace}/${name}`,
        minMember,
        createdUs: creationTimestamp === undefined ? 0 : Date.parse(creationTimestamp) * 1000,
        timeoutUs: scheduleTimeoutSeconds === undefined ? undefined : scheduleTimeoutSeconds * 1_000_000,
      });
    }
  }

  /**
   * Returns the PodGroup that a pod's labels name. Returns undefined if the pod does not have the label or
   * the group does not exist.
   */
  of(namespace: string, labels: Labels): PodGroupInfo | undefined {
    const name = labels[LABEL];
    return name === undefined ? undefined : this.#groups.get(`${namespace}/${name}`);
  }
}

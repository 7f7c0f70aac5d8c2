/** What a RuntimeClass adds to a pod, and whether it gives the pod its own kernel. */
import type { Labels, ObjectMeta, ResourceList } from "./metadata.ts";
import type { PodSpec } from "./pods.ts";
import type { Toleration } from "./tolerations.ts";

/** A container runtime configuration, with its overhead and scheduling constraints. */
export interface RuntimeClass {
  readonly kind: "RuntimeClass";
  readonly metadata: ObjectMeta;
  readonly handler: string;
  /** The resources that the runtime needs for each pod (overhead.podFixed). */
  readonly overhead: ResourceList;
  /**
   * The node selector that is added to the class's pods (scheduling.nodeSelector). `tolerations` comes from
   * scheduling.tolerations.
   */
  readonly nodeSelector: Labels;
  readonly tolerations: readonly Toleration[];
}

/**
 * The handlers that run pods in a virtual machine or on a user-space kernel: Kata Containers, gVisor,
 * Firecracker and Hyper-V.
 */
const SANDBOXES = /^(?:kata|runsc|gvisor|firecracker|hyperv|runhcs-.*hypervisor)/;

/** Whether the pods of this class are isolated from the node's kernel. */
export function isSandbox({ handler }: RuntimeClass): boolean {
  return SANDBOXES.test(handler);
}

/** Returns the spec with the overhead, node selector and tolerations of the class. */
export function withRuntimeClass(spec: PodSpec, { metadata, ...found }: RuntimeClass): PodSpec {
  const known = new Set(spec.tolerations.map((toleration) => JSON.stringify(toleration)));
  const more = found.tolerations.filter((toleration) => !known.has(JSON.stringify(toleration)));
  return {
    ...spec,
    runtimeClassName: metadata.name,
    overhead: found.overhead,
    nodeSelector: { ...spec.nodeSelector, ...found.nodeSelector },
    tolerations: more.length === 0 ? spec.tolerations : [...spec.tolerations, ...more],
  };
}

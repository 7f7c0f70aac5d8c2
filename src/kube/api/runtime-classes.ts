/** What a RuntimeClass adds to a pod, and whether it gives the pod its own kernel. */
import type { PodSpec, RuntimeClass } from "./objects.js";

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

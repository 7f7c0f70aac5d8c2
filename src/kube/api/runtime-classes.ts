/** Runtime classes: what they make of a pod, and which of them give it a kernel of its own. */
import type { PodSpec, RuntimeClass } from "./objects.js";

/** Handlers that run pods in a virtual machine, or on a kernel in user space: Kata Containers, gVisor, Firecracker, Hyper-V. */
const SANDBOXES = /^(?:kata|runsc|gvisor|firecracker|hyperv|runhcs-.*hypervisor)/;

/** Its pods do not share the node's kernel. */
export function isSandbox({ handler }: RuntimeClass): boolean {
  return SANDBOXES.test(handler);
}

/** The spec as one of this class. */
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

import type { Fix } from "../../base/check/result.ts";
import { workloadSize } from "../../kube/rules/workload-kinds.ts";
import { podRequestsOf, roundedAmount } from "../../policies/framework/pod-requests.ts";
import type { Manifests } from "./targets.ts";

interface Version {
  readonly manifests: () => Manifests;
}

/** Returns how much more these workloads request after a change. */
export function addedResources(workloads: readonly string[], before: Version, after: Version): Fix["cost"] {
  const requested = (version: Version, resource: string): number =>
    [...new Set(workloads)].reduce((sum, subject) => {
      const workload = version.manifests().target(subject)?.workload;
      if (workload === undefined) return sum;
      const spec = version.manifests().injectedSpecOf(workload);
      const perPod = resource === "pods" ? 1 : roundedAmount(podRequestsOf(spec).effective, resource);
      return sum + perPod * (workloadSize(workload) ?? 0);
    }, 0);
  const added = (resource: string): number => requested(after, resource) - requested(before, resource);
  return { cpuCores: added("cpu") / 1000, memoryBytes: added("memory"), nodes: 0, pods: added("pods") };
}

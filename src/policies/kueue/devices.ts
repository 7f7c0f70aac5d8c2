/** Counts the devices of a pod's ResourceClaimTemplates against quota (pkg/dra/claims.go of Kueue). */
import type { ResourceClaimTemplate } from "../../kube/api/devices.ts";
import type { KueueSettings } from "../../kube/api/kueue.ts";
import type { PodSpec } from "../../kube/api/pods.ts";

/** Returns the number of devices by quota resource, or the reason why Kueue does not admit such a pod. */
export function claimedDevices(
  { resourceClaims = [] }: PodSpec,
  templateOf: (name: string) => ResourceClaimTemplate | undefined,
  { deviceClassResources }: KueueSettings,
): ReadonlyMap<string, number> | string {
  const counts = new Map<string, number>();
  for (const { source, sourceName } of resourceClaims) {
    if (source === "ResourceClaim")
      return `Kueue counts only ResourceClaimTemplates, and not the ResourceClaim ${sourceName}`;
    const template = templateOf(sourceName);
    if (template === undefined) return `ResourceClaimTemplate ${sourceName} doesn't exist`;
    for (const {
      alternatives: [request, other],
    } of template.spec.requests) {
      if (request === undefined) continue;
      const { deviceClassName, count, adminAccess } = request;
      if (other !== undefined || count === "All" || adminAccess === true) {
        return `ResourceClaimTemplate ${sourceName}: Kueue does not support firstAvailable, adminAccess or the allocationMode All`;
      }
      const resource = Object.hasOwn(deviceClassResources, deviceClassName)
        ? deviceClassResources[deviceClassName]
        : undefined;
      if (resource === undefined)
        return `DeviceClass ${deviceClassName} is not in resources.deviceClassMappings of Kueue's Configuration`;
      counts.set(resource, (counts.get(resource) ?? 0) + count);
    }
  }
  return counts;
}

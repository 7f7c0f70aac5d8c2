/**
 * Does what Dapr's injector does (pkg/injector/patcher in github.com/dapr/dapr). The sidecar has no default resources, so
 * without an annotation it has no CPU request, and a HorizontalPodAutoscaler cannot compute the pod's utilisation.
 * Unlike the proxy of a mesh, it does not intercept the requests to a Service.
 */
import { DAPR } from "../api/meshes.ts";
import type { PodSpec, PodTemplate } from "../api/pods.ts";
import { injectedContainer } from "./injected-container.ts";

export function withDaprSidecar({ annotations, spec }: PodTemplate): PodSpec {
  if (!/^(?:true|t|yes|y|on|1)$/i.test(annotations[DAPR.enabledBy] ?? "") || hasDaprSidecar(spec))
    return spec;
  return { ...spec, containers: [...spec.containers, injectedContainer(DAPR, annotations)] };
}

export function hasDaprSidecar({ containers, initContainers }: PodSpec): boolean {
  return [...containers, ...initContainers].some(({ name }) => name === DAPR.container);
}

/**
 * Dapr's sidecar (pkg/injector/annotations and pkg/injector/patcher/sidecar_container.go). It has no default resources, so
 * without an annotation it has no CPU request, and a HorizontalPodAutoscaler cannot compute the pod's utilisation.
 */
import type { PlainSidecar } from "../../kube/read/meshes.ts";

export const ENABLED = "dapr.io/enabled";

export const DAPR: PlainSidecar = {
  name: "Dapr",
  container: "daprd",
  image: "ghcr.io/dapr/daprd",
  isRequested: (annotations) => /^(?:true|t|yes|y|on|1)$/i.test(annotations[ENABLED] ?? ""),
  resources: { requests: {}, limits: {} },
  resourceAnnotations: {
    requests: { cpu: "dapr.io/sidecar-cpu-request", memory: "dapr.io/sidecar-memory-request" },
    limits: { cpu: "dapr.io/sidecar-cpu-limit", memory: "dapr.io/sidecar-memory-limit" },
  },
};

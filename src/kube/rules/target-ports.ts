/** Relates the ports of a Service to the ports that containers declare. */
import type { Container } from "../api/containers.ts";
import { type PodSpec, sidecarsOf } from "../api/pods.ts";
import type { ServicePort } from "../api/services.ts";

/** The containers that run for as long as the pod does. */
export function runningContainers(spec: PodSpec): Container[] {
  return [...spec.containers, ...sidecarsOf(spec)];
}

/**
 * Returns the container that declares the target port. A name must also have the Service port's protocol (FindPort in
 * k8s.io/endpointslice). Kubernetes never looks a number up, so its declared protocol does not matter.
 */
export function targetContainer(
  spec: PodSpec,
  { port, protocol, targetPort = port }: ServicePort,
): Container | undefined {
  return runningContainers(spec).find(({ ports }) =>
    ports.some(
      (one) => one.containerPort === targetPort || (one.name === targetPort && one.protocol === protocol),
    ),
  );
}

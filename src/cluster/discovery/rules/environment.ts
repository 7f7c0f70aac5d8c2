/** The Service environment variables that the kubelet sets, once, when it creates a container. */
import type { Micros } from "../../../base/units/time.ts";

export interface VariableFacts {
  readonly serviceCreatedUs: Micros;
  readonly containerStartedUs: Micros;
  readonly sameNamespace: boolean;
  /** Whether the Service has `clusterIP: None`. */
  readonly headless: boolean;
}

/**
 * Returns whether a container has the environment variables for a Service. The kubelet sets them only for
 * Services that are in the same namespace, have a cluster IP, and existed when the container started
 * (getServiceEnvVarMap).
 */
export function hasVariables(facts: VariableFacts): boolean {
  return facts.sameNamespace && !facts.headless && facts.serviceCreatedUs < facts.containerStartedUs;
}

/**
 * Returns the name of the environment variable that holds the Service's cluster IP, such as
 * `SHOP_CHECKOUT_SERVICE_HOST`.
 */
export function hostVariable(service: string): string {
  return `${service.toUpperCase().replaceAll("-", "_")}_SERVICE_HOST`;
}

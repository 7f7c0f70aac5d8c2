/** The Service environment variables that the kubelet sets, once, when it creates a container. */
import type { Micros } from "../../../base/units/time.js";

export interface VariableFacts {
  readonly serviceCreatedUs: Micros;
  readonly containerStartedUs: Micros;
  readonly sameNamespace: boolean;
  /** Whether the Service has `clusterIP: None`. */
  readonly headless: boolean;
}

/**
 * A container has variables only for Services that existed when it started (kubelet, getServiceEnvVarMap).
 */
export function hasVariables(facts: VariableFacts): boolean {
  return facts.sameNamespace && !facts.headless && facts.serviceCreatedUs < facts.containerStartedUs;
}

/** Returns the name of the Service's host variable, such as `SHOP_CHECKOUT_SERVICE_HOST`. */
export function hostVariable(service: string): string {
  return `${service.toUpperCase().replaceAll("-", "_")}_SERVICE_HOST`;
}

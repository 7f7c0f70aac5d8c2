/** The variables that a kubelet gives a container for the Services of its namespace, once, as it makes it. */
import type { Micros } from "../../../base/units/time.js";

/** What there is to know of the Service and of the container; times in µs. */
export interface VariableFacts {
  readonly serviceMadeUs: Micros;
  readonly containerStartedUs: Micros;
  readonly sameNamespace: boolean;
  /** clusterIP None. */
  readonly headless: boolean;
}

/** A running container never hears of a Service that came after it (kubelet, getServiceEnvVarMap). */
export function hasVariables(facts: VariableFacts): boolean {
  return facts.sameNamespace && !facts.headless && facts.serviceMadeUs < facts.containerStartedUs;
}

/** Upper case, and "_" for "-": `SHOP_CHECKOUT_SERVICE_HOST`. */
export function hostVariable(service: string): string {
  return `${service.toUpperCase().replaceAll("-", "_")}_SERVICE_HOST`;
}

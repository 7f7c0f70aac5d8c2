/** The objects that say which controller puts a load balancer in front of a Service. */
import type { ObjectMeta } from "./metadata.ts";

export interface ControllerClass {
  readonly kind: "IngressClass" | "GatewayClass";
  readonly metadata: ObjectMeta;
  /** Undefined only in an invalid manifest. */
  readonly controller: string | undefined;
}

/** Registers a Service in a target group of AWS, whose load balancer may have been created outside the cluster. */
export interface TargetGroupBinding {
  readonly kind: "TargetGroupBinding";
  readonly metadata: ObjectMeta;
  /** As `namespace/name`. */
  readonly service: string;
  /** Undefined if the controller takes it from the target group. */
  readonly targets: "nodes" | "pods" | undefined;
  /** Undefined if the protocol of the target group is not given. */
  readonly type: "network" | "application" | undefined;
}

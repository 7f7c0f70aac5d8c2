/** Reads IngressClasses, GatewayClasses and TargetGroupBindings. An invalid value in them is only a warning. */
import type { ControllerClass, TargetGroupBinding } from "../../api/load-balancers.ts";
import type { Field } from "../field.ts";
import { readMetadata } from "./metadata.ts";

export function readControllerClass(kind: ControllerClass["kind"]): (object: Field) => ControllerClass {
  const key = kind === "IngressClass" ? "controller" : "controllerName";
  return (object) => ({
    kind,
    metadata: readMetadata(object.tolerant(), "cluster"),
    controller: object.tolerant().in("spec", key).string() || undefined,
  });
}

const TARGETS = { ip: "pods", instance: "nodes", "": undefined } as const;

/** Source: apis/elbv2/v1beta1/targetgroupbinding_types.go in the AWS Load Balancer Controller. */
export function readTargetGroupBinding(object: Field): TargetGroupBinding {
  const metadata = readMetadata(object.tolerant(), "namespaced");
  const spec = object.tolerant().at("spec");
  const protocol = spec.at("targetGroupProtocol").optionalString();
  return {
    kind: "TargetGroupBinding",
    metadata,
    service: `${metadata.namespace}/${spec.in("serviceRef", "name").string()}`,
    targets: TARGETS[spec.at("targetType").oneOf(["ip", "instance"], "")],
    type: protocol === undefined ? undefined : protocol.startsWith("HTTP") ? "application" : "network",
  };
}

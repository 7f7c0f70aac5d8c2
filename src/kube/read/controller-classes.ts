/** Gives each Ingress and Gateway the controller of its class, which may be in a later file. */
import type { ControllerClass } from "../api/load-balancers.ts";
import type { IngressDialect } from "./ingress-dialect.ts";
import { readIngress } from "./kinds/routes.ts";
import type { ReadObject } from "./operators/custom-resources.ts";

export function resolveClasses(all: readonly ReadObject[], dialects: readonly IngressDialect[]): void {
  const classes = all.flatMap(({ object }) =>
    object.kind === "IngressClass" || object.kind === "GatewayClass" ? [object] : [],
  );
  if (classes.length === 0) return;
  const named = (kind: ControllerClass["kind"], name: string): ControllerClass | undefined =>
    classes.find((one) => one.kind === kind && one.metadata.name === name);
  const byDefault = defaultIngressClass(classes);
  for (const read of all) {
    const { object, field } = read;
    if (object.kind === "Gateway") {
      const controller = named("GatewayClass", object.className)?.controller;
      if (controller !== undefined) read.object = { ...object, controller };
    } else if (object.kind === "Ingress") {
      const ingressClass =
        object.className === undefined ? byDefault : named("IngressClass", object.className);
      // The controller decides what the paths mean. The first reading has already reported the problems.
      if (ingressClass !== undefined)
        read.object = field.collectProblems((again) => readIngress(again, dialects, ingressClass)).value;
    }
  }
}

/** Of several defaults, the DefaultIngressClass admission plugin takes the newest, and then the first by name. */
function defaultIngressClass(classes: readonly ControllerClass[]): ControllerClass | undefined {
  const createdMs = ({ metadata }: ControllerClass): number =>
    Date.parse(metadata.creationTimestamp ?? "") || 0;
  return classes
    .filter(({ metadata }) => metadata.annotations["ingressclass.kubernetes.io/is-default-class"] === "true")
    .sort((a, b) => createdMs(b) - createdMs(a) || (a.metadata.name < b.metadata.name ? -1 : 1))[0];
}

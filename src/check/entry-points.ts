/** Chooses the entry points of a check's scenarios. Those of seatrial.yaml replace them. */
import { cloudControllerOf } from "../kube/api/cloud-providers.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { generatedDocument, type YamlDocument } from "../kube/read/yaml-document.ts";
import { asksForCloud, exposures } from "../kube/rules/exposure.ts";
import { isProxyClass } from "../scenario/evidence/ingress-controllers.ts";
import type { Contribution, Guess, Part } from "../scenario/init/part.ts";
import { entryPointsPart, otherLoadBalancers } from "../scenario/init/parts/entry-points.ts";
import type { EntryPointInput } from "../scenario/schema/entry-points.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";

const OBJECT_NAME = /^[a-z\d](?:[a-z\d.-]*[a-z\d])?$/;

/** The ingress controller is left out, so that a Service fails only for reasons of its own. */
export const outerEntryPointsPart: Part = (facts) =>
  only(entryPointsPart(facts), ({ kind }) => kind !== "ingress");

/** The whole input is compiled with the cloud's load balancers, so that the check lists their assumptions. */
export const cloudEntryPointsPart: Part = (facts) => ({
  ...only(entryPointsPart(facts), ({ kind }) => kind === "cloudLoadBalancer"),
  assumptions: [
    ...otherLoadBalancers([...exposures(facts.objects).values()]),
    ...otherClasses(facts.objects).flatMap(guessAbout),
  ],
});

function only({ spec }: Contribution, isKept: (entryPoint: EntryPointInput) => boolean): Contribution {
  const entryPoints = spec?.network?.entryPoints?.filter(isKept) ?? [];
  return entryPoints.length === 0 ? {} : { spec: { network: { entryPoints } } };
}

/**
 * Returns placeholders for the missing classes of proxies. The trials have no ingress entry point, so a cloud's load
 * balancer would otherwise serve the routes of those classes.
 */
export function proxyClassDocuments(
  objects: readonly KubernetesObject[],
  own: ScenarioFields,
): YamlDocument[] {
  const missing = otherClasses(objects).filter(
    ({ name, controller }) => controller === undefined && isProxyClass(name) && OBJECT_NAME.test(name),
  );
  if (missing.length === 0) return [];
  if (own.network?.entryPoints === undefined && ![...exposures(objects).values()].some(asksForCloud))
    return [];
  return missing.map(({ kind, name }) => {
    const [group, key] =
      kind === "IngressClass"
        ? ["networking.k8s.io", "controller"]
        : ["gateway.networking.k8s.io", "controllerName"];
    const spec = { [key]: `example.com/${name}` };
    return generatedDocument("placeholders", { apiVersion: `${group}/v1`, kind, metadata: { name }, spec });
  });
}

interface OtherClass {
  readonly kind: "IngressClass" | "GatewayClass";
  readonly name: string;
  /** Undefined if the class is not in the input. */
  readonly controller: string | undefined;
}

/** Returns the classes in use that are not known to be a cloud provider's. */
function otherClasses(objects: readonly KubernetesObject[]): OtherClass[] {
  const classes = new Map<string, OtherClass>();
  for (const object of objects) {
    if (object.kind !== "Ingress" && object.kind !== "Gateway") continue;
    const { className: name, controller } = object;
    if (!name || cloudControllerOf(object) !== undefined) continue;
    classes.set(`${object.kind} ${name}`, { kind: `${object.kind}Class`, name, controller });
  }
  return [...classes.values()];
}

function guessAbout({ kind, name, controller }: OtherClass): Guess[] {
  if (isProxyClass(controller ?? name)) return [];
  const text =
    controller === undefined
      ? `${kind} ${name} is not in the input, so its controller is unknown (add the class if it is a cloud provider's)`
      : `the controller ${controller}, which is not simulated, stops sending to a pod as fast as kube-proxy`;
  return [{ text, field: "network.entryPoints" }];
}

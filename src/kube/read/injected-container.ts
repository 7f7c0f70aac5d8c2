/** Builds the container that a webhook injects, with the resources that the pod's annotations set. */
import { parseQuantity, QUANTITY_EXPECTED } from "../../base/units/quantity.ts";
import type { Container, ResourceRequirements } from "../api/containers.ts";
import type { Labels, ResourceList } from "../api/metadata.ts";
import type { Field } from "./field.ts";
import type { AnnotationCheck, InjectedSidecar, KnownMeshes } from "./meshes.ts";

/** `written` is a container of the pod that customises the injected one. */
export function injectedContainer(
  sidecar: InjectedSidecar,
  annotations: Labels,
  written?: Container,
): Container {
  const { requests, limits } = resourcesOf(sidecar, annotations);
  return {
    name: sidecar.container,
    ports: [],
    ...written,
    image: sidecar.image,
    imagePullPolicy: "IfNotPresent",
    resources: {
      // The API server defaults a request to its limit.
      requests: { ...limits, ...requests, ...written?.resources.requests },
      limits: { ...limits, ...written?.resources.limits },
    },
  };
}

/** The API server accepts any text in an annotation, so an invalid value is only a warning. */
export function checkProxyAnnotations(annotations: Field, { sidecars, simulated }: KnownMeshes): void {
  if (!annotations.present) return;
  const check = ({ key, isValid, expected }: AnnotationCheck): void => {
    const field = annotations.at(key);
    if (typeof field.value === "string" && !isValid(field.value))
      field.problem(`expected ${expected}; the proxy's default is simulated`, { warning: "invalidValue" });
  };
  for (const { resourceAnnotations } of sidecars)
    for (const keys of [resourceAnnotations.requests, resourceAnnotations.limits])
      for (const key of Object.values(keys)) check({ key, isValid: isAmount, expected: QUANTITY_EXPECTED });
  for (const { annotationChecks } of simulated) annotationChecks.forEach(check);
}

function isAmount(text: string): boolean {
  return (parseQuantity(text) ?? -1n) >= 0n;
}

/** One annotation replaces all defaults (as in Istio's template "resources" in injection-template.yaml). */
function resourcesOf(
  { resources, resourceAnnotations }: InjectedSidecar,
  annotations: Labels,
): ResourceRequirements {
  const amounts = (texts: Labels, textOf: (text: string) => string | undefined): ResourceList =>
    Object.fromEntries(
      Object.entries(texts).flatMap(([name, text]) => {
        const amount = parseQuantity(textOf(text) ?? "") ?? -1n;
        return amount < 0n ? [] : [[name, amount]];
      }),
    );
  const requests = amounts(resourceAnnotations.requests, (key) => annotations[key]);
  const limits = amounts(resourceAnnotations.limits, (key) => annotations[key]);
  if (Object.keys({ ...requests, ...limits }).length > 0) return { requests, limits };
  return { requests: amounts(resources.requests, String), limits: amounts(resources.limits, String) };
}

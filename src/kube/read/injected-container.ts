/** Builds the container that a webhook injects, with the resources that the pod's annotations set. */
import { parseQuantity } from "../../base/units/quantity.ts";
import type { Container, ResourceRequirements } from "../api/containers.ts";
import type { InjectedSidecar } from "../api/meshes.ts";
import type { Labels, ResourceList } from "../api/metadata.ts";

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

/** One annotation replaces all of Istio's defaults (the template "resources" in injection-template.yaml). */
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

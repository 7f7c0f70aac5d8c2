/** Chooses the entry points from the Services of type LoadBalancer, the Ingresses and the Gateways. */

import { CLOUD_PROVIDERS, type CloudProvider } from "../../../kube/api/cloud-providers.ts";
import type { Node } from "../../../kube/api/nodes.ts";
import type { RouteObject } from "../../../kube/api/routes.ts";
import type { ProviderName } from "../../../kube/providers/table.ts";
import { asksForCloud, cloudControllerFor, type Exposure, exposures } from "../../../kube/rules/exposure.ts";
import { referenceTitle } from "../../balancers/registry.ts";
import { ingressControllers, ingressEntryPoint } from "../../evidence/ingress-controllers.ts";
import { hasAnnouncer, isAnnouncerClass } from "../../evidence/service-addresses.ts";
import type { EntryPointInput } from "../../schema/entry-points.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution, Guess } from "../part.ts";

/** The scheme of a Node's providerID, and the annotations that only this provider's controllers read. */
const PROVIDER_MARKS: Readonly<
  Record<CloudProvider, { readonly scheme: string; readonly annotation: RegExp }>
> = {
  aws: { scheme: "aws://", annotation: /^service\.beta\.kubernetes\.io\/aws-load-balancer-/ },
  google: { scheme: "gce://", annotation: /^(?:cloud\.google\.com|networking\.gke\.io)\// },
  azure: { scheme: "azure://", annotation: /^service\.beta\.kubernetes\.io\/azure-/ },
};

const CLOUD_OF: Readonly<Partial<Record<ProviderName, CloudProvider>>> = {
  eks: "aws",
  "eks-auto-mode": "aws",
  fargate: "aws",
  gke: "google",
  "gke-autopilot": "google",
  aks: "azure",
};

const FIELD = "network.entryPoints";
const NO_PROXY =
  "the ingress controller or gateway never fails (the manifests do not show which pods it runs in)";

export function entryPointsPart({
  objects,
  nodes,
  zones,
  provider: product,
  configuration,
  own,
}: ClusterFacts): Contribution {
  const all = [...exposures(objects).values()];
  const isRouted = all.some(({ proxyRoutes }) => proxyRoutes.length > 0);
  const [controller, ...others] = isRouted ? ingressControllers(objects, all) : [];
  // With several, any choice is a guess.
  const ingress = controller && others.length === 0 ? ingressEntryPoint(controller) : undefined;
  const cloud = product && CLOUD_OF[product];
  // GKE serves an Ingress that has no class.
  const isClassless = ({ kind, className }: RouteObject): boolean =>
    kind === "Ingress" && className === undefined;
  const isForGke =
    cloud === "google" &&
    ingress === undefined &&
    all.some(({ proxyRoutes }) => proxyRoutes.some(isClassless));
  const provider = isForGke || all.some(asksForCloud) ? (providerOf(all, nodes) ?? cloud) : undefined;
  // Without a load balancer that checks the nodes, a Local Service would lose the requests of zones that have no pod.
  const hasLocal = all.some(({ service }) => service.type !== "ClusterIP" && service.routing?.externalLocal);
  const isServedByCloud = provider !== undefined && all.some(({ unknownRoutes }) => unknownRoutes.length > 0);
  const hasOpenShiftRoute = (configuration?.resources("route.openshift.io", "Route") ?? []).length > 0;
  const lacksProxy = ingress === undefined && (hasOpenShiftRoute || (isRouted && !isServedByCloud));
  const unknownProxy: Guess[] = lacksProxy ? [{ text: NO_PROXY, field: FIELD }] : [];
  // The compiler adds the announced addresses and the ingress controller, which a guessed load balancer would replace.
  const isAnnounced =
    !own.omitsFacts && configuration !== undefined && hasAnnouncer({ objects, configuration });
  const isSimulated = ({ service }: Exposure): boolean =>
    provider === undefined && isAnnounced && isAnnouncerClass(service.loadBalancerClass ?? "");
  const unknown = [...unknownProxy, ...otherLoadBalancers(all.filter((exposure) => !isSimulated(exposure)))];
  if (provider === undefined && (isAnnounced || (ingress === undefined && !hasLocal)))
    return { assumptions: unknown };
  const generic: EntryPointInput[] = [
    { name: "dns", kind: "dns" },
    ...(hasLocal ? [{ name: "lb", kind: "loadBalancer" as const, to: [...zones] }] : []),
  ];
  const outer: EntryPointInput[] =
    provider === undefined ? generic : [{ name: provider, kind: "cloudLoadBalancer", provider }];
  const guesses = [
    provider === undefined && "DNS health checks move clients away from a lost zone",
    provider === undefined &&
      hasLocal &&
      `a load balancer in each zone checks the nodes as ${referenceTitle("loadBalancer")} does`,
    isServedByCloud &&
      ingress === undefined &&
      "the cloud load balancer serves the Ingresses and HTTPRoutes, because no ingress controller was found",
  ];
  return {
    spec: { network: { entryPoints: [...outer, ...(ingress === undefined ? [] : [ingress])] } },
    comments: { [FIELD]: "chosen from the Services of type LoadBalancer, the Ingresses and the Gateways" },
    assumptions: [
      ...guesses.flatMap((text): Guess[] => (text === false ? [] : [{ text, field: FIELD }])),
      ...unknown,
    ],
  };
}

/** Names each `loadBalancerClass` that belongs to no cloud provider, such as that of MetalLB. */
export function otherLoadBalancers(all: readonly Exposure[]): Guess[] {
  const classes = all.flatMap((one) => (asksForCloud(one) ? [] : (one.service.loadBalancerClass ?? [])));
  return [...new Set(classes)].map((name) => ({
    text: `the load balancers of the class ${name}, which is not simulated, send to the nodes`,
    field: FIELD,
  }));
}

function providerOf(all: readonly Exposure[], nodes: readonly Node[]): CloudProvider | undefined {
  const annotations = all.flatMap(({ service }) => Object.keys(service.metadata.annotations));
  return (
    CLOUD_PROVIDERS.find((one) =>
      nodes.some(({ providerId }) => providerId?.startsWith(PROVIDER_MARKS[one].scheme)),
    ) ??
    all.flatMap((one) => cloudControllerFor(one)?.provider ?? (one.binding ? "aws" : []))[0] ??
    CLOUD_PROVIDERS.find((one) => annotations.some((key) => PROVIDER_MARKS[one].annotation.test(key)))
  );
}

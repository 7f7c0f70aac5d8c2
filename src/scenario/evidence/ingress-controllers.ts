/** Recognises the proxies that implement Ingresses and Gateways, and says which of them serves a route. */
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { RouteObject } from "../../kube/api/routes.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { ProviderName } from "../../kube/providers/table.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { Exposure } from "../../kube/rules/exposure.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import type { IngressController } from "../balancers/balancer.ts";
import { GATEWAY_CONTROLLERS, INGRESS_CONTROLLERS } from "../balancers/registry.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";

/** The products whose pods can be recognised, in the order in which they are tried. */
const WITH_PODS = INGRESS_CONTROLLERS.flatMap((product) =>
  product.pods ? { product, ...product.pods } : [],
).sort((a, b) => a.rank - b.rank);
const CLASS_WORD = new RegExp(INGRESS_CONTROLLERS.map(({ classWord }) => classWord).join("|"));
/** The proxy of a gateway can also run as a sidecar, so gateways are known by their labels. */
const GATEWAY_LABELS = [
  "gateway.networking.k8s.io/gateway-name",
  ...GATEWAY_CONTROLLERS.map(({ podLabel }) => podLabel),
];

/** Whether the name or the controller of a class is a usual one of a proxy that runs in the cluster. */
export function isProxyClass(name: string): boolean {
  return CLASS_WORD.test(name) || GATEWAY_CONTROLLERS.some(({ className }) => className.test(name));
}

export function routingProxies(objects: readonly KubernetesObject[]): WorkloadObject[] {
  const controllerAbove = topControllers(objects);
  return objects
    .filter(isWorkload)
    .filter((one) => (productOf(one) ?? gatewayOf(one)) !== undefined)
    .filter((one) => workloadSize(one) !== 0 && (controllerAbove(one) ?? one) === one);
}

/** Returns the proxies that can be an entry point. `all` are the exposures of the objects. */
export function ingressControllers(
  objects: readonly KubernetesObject[],
  all: readonly Exposure[],
): WorkloadObject[] {
  const routed = all.filter(({ proxyRoutes }) => proxyRoutes.length > 0);
  // If every route leads to the proxy, it is an application's own gateway, behind the real controller.
  return routingProxies(objects).filter(
    (proxy) => all.some((one) => selects(one, proxy)) && !routed.every((one) => selects(one, proxy)),
  );
}

export function selects({ service: { metadata, selector } }: Exposure, workload: WorkloadObject): boolean {
  return (
    metadata.namespace === workload.metadata.namespace &&
    selector !== undefined &&
    compileMatchLabels(selector)(workload.template.labels)
  );
}

export function ingressEntryPoint(controller: WorkloadObject, name = "ingress"): EntryPointInput {
  const entryPoint = { name, kind: "ingress", workload: subjectOf(controller) } as const;
  return productOf(controller)?.retriesByDefault ? entryPoint : { ...entryPoint, tries: 1 };
}

export interface RouteServers {
  readonly proxies: readonly WorkloadObject[];
  /** Whether there is one, and the manifests name it. */
  readonly isCertain: boolean;
}

/** Returns those of the proxies that may serve the route. One that its class names excludes the others. */
export function serversOf(
  route: RouteObject,
  proxies: readonly WorkloadObject[],
  configuration: PodConfiguration,
  provider: ProviderName | undefined,
): RouteServers {
  const named = (some: readonly WorkloadObject[]): RouteServers => ({
    proxies: some,
    isCertain: some.length === 1,
  });
  if (route.kind === "HTTPRoute") {
    const parents = (route.parents ?? []).map(({ gateway }) => gateway.replace(/^.*\//, ""));
    const own = proxies.filter((one) => parents.includes(gatewayOf(one) ?? ""));
    return named(
      own.length > 0
        ? own
        : proxies.filter((proxy) => !gatewayOf(proxy) && !productOf(proxy)?.servesOnlyIngresses),
    );
  }
  const classOf = (proxy: WorkloadObject): string | undefined =>
    /--ingress-class=(\S+)/.exec(configuration.linesOf(proxy).join("\n"))?.[1];
  const all = proxies.filter((one) => gatewayOf(one) === undefined);
  if (route.className === undefined) {
    // GKE serves an Ingress without a class, and a controller with a class of its own usually ignores it.
    const own = provider?.startsWith("gke") ? [] : all;
    return { proxies: own, isCertain: own.length === 1 && own.every((one) => classOf(one) === undefined) };
  }
  const ofClass = all.filter((one) => classOf(one) === route.className);
  if (ofClass.length > 0) return named(ofClass);
  const others = all.filter((one) => classOf(one) === undefined);
  const classWord = CLASS_WORD.exec(route.controller ?? route.className)?.[0];
  if (classWord !== undefined)
    return named(others.filter((proxy) => productOf(proxy)?.classWord === classWord));
  // A name with a domain is that of a provider's add-on.
  const isOfOther = route.controller !== undefined || route.className.includes(".");
  return { proxies: isOfOther ? [] : others, isCertain: false };
}

function productOf({ metadata, template: { spec } }: WorkloadObject): IngressController | undefined {
  return WITH_PODS.find(
    ({ image, workloadName }) =>
      spec.containers.some((container) => image.test(container.image)) &&
      (workloadName?.test(`${metadata.namespace} ${metadata.name}`) ?? true),
  )?.product;
}

function gatewayOf({ template: { labels } }: WorkloadObject): string | undefined {
  return GATEWAY_LABELS.map((key) => labels[key]).find((name) => name !== undefined);
}

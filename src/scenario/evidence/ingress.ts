/** Finds the ingress controller through which users reach their Services. */

import { withNamespace } from "../../base/metrics/subject.js";
import { nameText } from "../../base/words.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { RouteObject } from "../../kube/api/routes.js";
import { compileMatchLabels } from "../../kube/api/selectors.js";
import type { WorkloadObject } from "../../kube/api/workloads.js";
import { type Exposure, exposures, routesOf } from "../../kube/rules/exposure.js";
import { topControllers } from "../../kube/rules/snapshot/workloads.js";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.js";
import type { ObjectContext, WrittenObjects } from "../compile/objects.js";
import { NETWORK_DEFAULTS } from "../defaults.js";
import type { EntryPointInput } from "../schema/entry-points.js";
import type { ScenarioSpec } from "../schema/scenario.js";
import { assumeFact, type Completed } from "./facts.js";
import { nameOf } from "./service-graph.js";

/** The images of proxies that implement Ingresses or Gateways. Only nginx retries on another pod by default. */
const NGINX_IMAGE = /ingress-nginx\/controller|nginx-ingress/;
const OTHER_PROXY_IMAGE =
  /(?:^|\/)(?:traefik|kong|kong-gateway|haproxy-ingress|haproxytech\/kubernetes-ingress)(?:[:@]|$)/;
/** Envoy also runs as a sidecar, so gateways that use it are known by their labels. */
const GATEWAY_LABELS = [
  "gateway.networking.k8s.io/gateway-name",
  "gateway.envoyproxy.io/owning-gateway-name",
];
/** The words by which the name or the controller of a class tells its product. */
const PRODUCT = /nginx|traefik|kong|haproxy|istio|contour|cilium|apisix/;

/** `all` are the exposures of the objects. */
export function ingressControllers(
  objects: readonly KubernetesObject[],
  all: readonly Exposure[],
): WorkloadObject[] {
  const controllerAbove = topControllers(objects);
  return objects.filter(isWorkload).filter((workload) => {
    const { labels } = workload.template;
    const isProxy =
      hasImage(workload, NGINX_IMAGE) || hasImage(workload, OTHER_PROXY_IMAGE) || gatewayOf(workload);
    if (!isProxy || workloadSize(workload) === 0 || (controllerAbove(workload) ?? workload) !== workload)
      return false;
    const selectsIt = ({ service: { metadata, selector } }: Exposure): boolean =>
      metadata.namespace === workload.metadata.namespace &&
      selector !== undefined &&
      compileMatchLabels(selector)(labels);
    // If every route leads to the proxy, it is an application's own gateway, behind the real controller.
    return !all.filter(({ proxyRoutes }) => proxyRoutes.length > 0).every(selectsIt) && all.some(selectsIt);
  });
}

export function ingressEntryPoint(controller: WorkloadObject, name = "ingress"): EntryPointInput {
  const entryPoint = { name, kind: "ingress", workload: subjectOf(controller) } as const;
  return hasImage(controller, NGINX_IMAGE) ? entryPoint : { ...entryPoint, tries: 1 };
}

/** Adds the one controller that serves all routes to the Services with users. How they reach it stays as it is. */
export function withIngressController(given: Completed, context: ObjectContext): Completed {
  const { spec, written } = given;
  const { entryPoints = [], entryFailover = NETWORK_DEFAULTS.entryFailover } = spec.network ?? {};
  if (entryPoints.some(({ kind }) => kind === "ingress") || routesOf(written.objects).length === 0)
    return given;
  const all = [...exposures(written.objects).values()];
  const routes = all.flatMap(({ service, proxyRoutes }) =>
    hasUsers(nameOf(service), spec) ? proxyRoutes : [],
  );
  const [controller, ...others] = (
    routes.length === 0 ? [] : ingressControllers(written.objects, all)
  ).filter((one) => routes.every((route) => mayServe(one, route, written)));
  if (controller === undefined || others.length > 0 || !context.facts?.use("lostAddOn")) return given;
  const text = `users pass the ingress controller ${nameText(subjectOf(controller))}`;
  assumeFact(context, text, "network.entryPoints", [subjectOf(controller)]);
  const isTaken = entryPoints.some(({ name }) => name === "ingress");
  const network = {
    ...spec.network,
    entryPoints: [...entryPoints, ingressEntryPoint(controller, isTaken ? "ingress-controller" : undefined)],
    ...(entryPoints.length === 0 && { entryFailover }),
  };
  return { spec: { ...spec, network }, written: { ...written, areUnroutedDirect: true } };
}

/** Requests for a host, and the default traffic, can go to any Service with a route. */
function hasUsers(name: string, { workload: { traffic = [], defaultTraffic } = {} }: ScenarioSpec): boolean {
  const listed = traffic.filter(({ service }) => service === undefined || withNamespace(service) === name);
  return listed.length > 0 ? listed.some(({ inCluster }) => !inCluster) : defaultTraffic !== undefined;
}

function mayServe(proxy: WorkloadObject, route: RouteObject, { configuration }: WrittenObjects): boolean {
  const gateway = gatewayOf(proxy);
  if (route.kind === "HTTPRoute")
    return gateway === undefined
      ? !hasImage(proxy, NGINX_IMAGE)
      : (route.parents ?? []).some((parent) => parent.gateway.endsWith(`/${gateway}`));
  if (gateway !== undefined) return false;
  const ownClass = /--ingress-class=(\S+)/.exec(configuration.linesOf(proxy).join("\n"))?.[1];
  if (ownClass !== undefined && route.className !== undefined) return ownClass === route.className;
  const product = PRODUCT.exec(route.controller ?? route.className ?? "")?.[0];
  return product === undefined ? route.controller === undefined : hasImage(proxy, new RegExp(product));
}

function gatewayOf({ template: { labels } }: WorkloadObject): string | undefined {
  return GATEWAY_LABELS.map((key) => labels[key]).find((name) => name !== undefined);
}

function hasImage({ template }: WorkloadObject, image: RegExp): boolean {
  return template.spec.containers.some((container) => image.test(container.image));
}

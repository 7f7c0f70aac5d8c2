/** Tells from Services, Ingresses and the Gateway API's objects how clients outside the cluster reach each Service. */
import { type CloudController, cloudControllerOf } from "../api/cloud-providers.ts";
import type { Gateway } from "../api/gateways.ts";
import type { TargetGroupBinding } from "../api/load-balancers.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { RouteObject } from "../api/routes.ts";
import type { Service } from "../api/services.ts";
import { ANNOTATION_INGRESS_CLASS } from "../api/well-known.ts";

export interface Exposure {
  readonly service: Service;
  /** The routes to the Service that a proxy in the cluster implements, or whose class is not known. */
  readonly proxyRoutes: readonly RouteObject[];
  /** Those of them whose controller is not known. */
  readonly unknownRoutes: readonly RouteObject[];
  /** The routes to the Service that a cloud provider implements. */
  readonly cloudRoutes: readonly CloudRoute[];
  readonly binding: TargetGroupBinding | undefined;
}

interface CloudRoute {
  readonly route: RouteObject;
  readonly controller: CloudController;
  /** The kind and name of the class, if it is not in the input and only its name suggests the controller. */
  readonly guessedFrom: string | undefined;
}

export function routesOf(objects: readonly KubernetesObject[]): RouteObject[] {
  return objects.flatMap((object) =>
    object.kind === "Ingress" || object.kind === "HTTPRoute" ? [object] : [],
  );
}

/** Returns the routes for clients outside the cluster. A route whose only parents are Services configures a mesh. */
export function exposingRoutes(objects: readonly KubernetesObject[]): RouteObject[] {
  return routesOf(objects).filter(({ parents = [], meshParents }) => !meshParents || parents.length > 0);
}

/** Returns the exposure of every Service, by `namespace/name`. */
export function exposures(objects: readonly KubernetesObject[]): Map<string, Exposure> {
  const nameOf = ({ metadata }: KubernetesObject): string => `${metadata.namespace}/${metadata.name}`;
  const gateways = new Map(objects.flatMap((one) => (one.kind === "Gateway" ? [[nameOf(one), one]] : [])));
  const bindings = new Map(
    objects.flatMap((one) => (one.kind === "TargetGroupBinding" ? [[one.service, one]] : [])),
  );
  const all = new Map<string, Exposure>();
  for (const service of objects.filter((one) => one.kind === "Service")) {
    const binding = bindings.get(nameOf(service));
    all.set(nameOf(service), { service, binding, proxyRoutes: [], unknownRoutes: [], cloudRoutes: [] });
  }
  for (const route of exposingRoutes(objects)) {
    const classes = [route, ...(route.parents ?? []).flatMap(({ gateway }) => gateways.get(gateway) ?? [])];
    const [cloud] = classes.flatMap((holder) => {
      const controller = cloudControllerOf(holder);
      return controller === undefined ? [] : [{ route, controller, guessedFrom: guessedClass(holder) }];
    });
    const isUnknown = classes.every(({ controller }) => controller === undefined);
    const backends = route.rules.flatMap((rule) => rule.backends).filter(({ other }) => other === undefined);
    for (const name of new Set(backends.map(({ service }) => service))) {
      const known = all.get(name);
      if (known === undefined) continue;
      const unknownRoutes = isUnknown ? [...known.unknownRoutes, route] : known.unknownRoutes;
      if (cloud === undefined)
        all.set(name, { ...known, proxyRoutes: [...known.proxyRoutes, route], unknownRoutes });
      else all.set(name, { ...known, cloudRoutes: [...known.cloudRoutes, cloud] });
    }
  }
  return all;
}

function guessedClass({ kind, className, controller, metadata }: RouteObject | Gateway): string | undefined {
  if (controller !== undefined || ANNOTATION_INGRESS_CLASS in metadata.annotations) return undefined;
  return `${kind}Class ${className}`;
}

/** Returns the controller that the routes to a Service name, or else its `loadBalancerClass`. */
export function cloudControllerFor({ service, cloudRoutes }: Exposure): CloudController | undefined {
  return cloudRoutes[0]?.controller ?? cloudControllerOf({ controller: service.loadBalancerClass });
}

/** Whether a cloud provider, if the cluster has one, puts a load balancer in front of the Service. */
export function asksForCloud(exposure: Exposure): boolean {
  const { service, binding } = exposure;
  if (binding !== undefined || cloudControllerFor(exposure) !== undefined) return true;
  return service.type === "LoadBalancer" && service.loadBalancerClass === undefined;
}

/**
 * Returns the Services that clients reach without passing an ingress controller in the cluster. If the manifests
 * have no routes at all, they do not tell, and the list is empty.
 */
export function directServices(
  objects: readonly KubernetesObject[],
  hasCloudLoadBalancer: boolean,
): string[] {
  if (exposingRoutes(objects).length === 0) return [];
  return [...exposures(objects)].flatMap(([name, { service, binding, proxyRoutes, cloudRoutes }]) => {
    const hasAddress = service.type === "LoadBalancer" || service.type === "NodePort";
    const isDirect = cloudRoutes.length > 0 || binding !== undefined ? hasCloudLoadBalancer : hasAddress;
    return isDirect && proxyRoutes.length === 0 ? [name] : [];
  });
}

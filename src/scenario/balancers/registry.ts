/**
 * The load balancers, address announcers and proxies of src/products, by the role in which a scenario asks for them. They
 * import parts of the scenario's compiler, so the main thread of the web page cannot load this module.
 */
import { present } from "../../base/assert.ts";
import { BALANCER_BY_PRODUCT } from "../../products/lists/balancer.ts";
import type { Balancer, ReferenceRole } from "./balancer.ts";

export const BALANCERS: readonly Balancer[] = Object.values(BALANCER_BY_PRODUCT);

export const ANNOUNCERS = Object.entries<Balancer>(BALANCER_BY_PRODUCT)
  .flatMap(([product, { announcer }]) => (announcer ? { ...announcer, product } : []))
  .sort((a, b) => a.rank - b.rank);
export const INGRESS_CONTROLLERS = BALANCERS.flatMap(({ ingressController }) => ingressController ?? []);
export const GATEWAY_CONTROLLERS = BALANCERS.flatMap(({ gateway }) => gateway ?? []);
export const NETWORK_AGENTS = BALANCERS.flatMap(({ networkAgent }) => networkAgent ?? []);
export const PROXY_PROGRAMS = BALANCERS.flatMap(({ proxy }) => proxy ?? []);

/** Returns the name of the product whose behaviour is the default of this entry point. */
export function referenceTitle(role: ReferenceRole): string {
  const reference = BALANCERS.find((balancer) => balancer.reference?.of === role)?.reference;
  return present(reference, "each role has a reference product").title;
}

/** Returns a pattern for the images whose whole name, without the registry and the tag, matches one of `names`. */
export function imagesNamed(names: readonly RegExp[]): RegExp {
  return new RegExp(`(?:^|/)(?:${names.map(({ source }) => source).join("|")})(?:[:@]|$)`);
}

/** Ingresses and HTTPRoutes, in one common form. */
import type { Canary, ParentReference } from "./gateways.ts";
import type { ObjectMeta } from "./metadata.ts";

/** HTTP routing rules, which map requests to Services. */
export interface RouteObject {
  readonly kind: "Ingress" | "HTTPRoute";
  readonly metadata: ObjectMeta;
  readonly rules: readonly RouteRule[];
  /** The class of an Ingress, if it names one or gets the default one. */
  readonly className?: string;
  /** The `controller` of that IngressClass, if it is in the input. */
  readonly controller?: string;
  /** The Gateways among an HTTPRoute's parentRefs. Undefined if it has no parentRefs. */
  readonly parents?: readonly ParentReference[];
  /** The Services among its parentRefs, as `namespace/name`. A mesh routes their requests by it. */
  readonly meshParents?: readonly string[];
  readonly canary?: Canary;
}

export interface RouteRule {
  /**
   * The host name to match. An empty string matches any host, and in "*.example" the wildcard stands for one label in an
   * Ingress and for any number in an HTTPRoute.
   */
  readonly host: string;
  /**
   * How `path` is matched. "text" matches a string prefix, even within a path segment (ImplementationSpecific
   * in ingress-nginx). "pattern" means a regular expression. It must match the whole path in an HTTPRoute,
   * but only the start of the path in an Ingress. "glob" must match the whole path, with the wildcards `*` and `?`.
   */
  readonly match: "exact" | "prefix" | "text" | "pattern" | "glob";
  readonly path: string;
  /** The HTTP method to match. If it is undefined, any method matches. */
  readonly method?: string;
  /** The headers that the request must have, if any. */
  readonly headers?: readonly RouteValue[];
  readonly query?: readonly RouteValue[];
  readonly backends: readonly RouteBackend[];
  /** Set if the rule answers with a redirect instead of forwarding. */
  readonly redirects?: true;
  /** Set for the default backend of an Ingress, which gets only what no other rule matches. */
  readonly isDefault?: true;
}

/**
 * A match on an HTTP header or a query parameter. Header names are in lower case. `value` is compared
 * literally, unless `isPattern` makes it a regular expression that must match the whole value.
 */
export interface RouteValue {
  readonly name: string;
  readonly value: string;
  readonly isPattern: boolean;
}

export interface RouteBackend {
  /** The backend Service, as `namespace/name`. */
  readonly service: string;
  /** The port number or, in an Ingress, the port name; undefined if it is not set. */
  readonly port: number | string | undefined;
  readonly weight: number;
  /** Set if the backend is not a Service. */
  readonly other?: { readonly group: string; readonly kind: string };
}

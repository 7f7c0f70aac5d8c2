/** The objects of the Gateway API that decide which HTTPRoutes apply to a request. */
import type { LabelSelector, ObjectMeta } from "./metadata.ts";

export interface Gateway {
  readonly kind: "Gateway";
  readonly metadata: ObjectMeta;
  readonly className: string;
  /** The `controllerName` of its GatewayClass, if that is in the input. */
  readonly controller?: string;
  readonly listeners: readonly Listener[];
}

export interface Listener {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  /** An empty string matches any host. */
  readonly hostname: string;
  /** The namespaces whose routes may attach. */
  readonly namespaces: "Same" | "All" | LabelSelector;
}

/** A Gateway, or some of its listeners, to which an HTTPRoute asks to be attached. */
export interface ParentReference {
  /** As `namespace/name`. */
  readonly gateway: string;
  readonly sectionName?: string | undefined;
  readonly port?: number | undefined;
}

/** Allows HTTPRoutes in other namespaces to refer to Services in its own. */
export interface ReferenceGrant {
  readonly kind: "ReferenceGrant";
  readonly metadata: ObjectMeta;
  readonly routeNamespaces: readonly string[];
  /** The names of the Services. An empty string stands for all of them. */
  readonly services: readonly string[];
}

/** The annotations that make an Ingress a canary in ingress-nginx. Those that are not set are empty strings. */
export interface Canary {
  /** The controller whose annotations make it a canary, as messages name it. */
  readonly controllerTitle: string;
  /** The fraction of the requests that it gets if no header or cookie decides. */
  readonly fraction: number;
  readonly header: string;
  readonly headerValue: string;
  readonly headerPattern: string;
  readonly cookie: string;
}

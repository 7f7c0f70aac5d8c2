/**
 * The form of src/products/NAME/balancer.ts: what a scenario needs to know about a product that carries requests.
 *
 * The simulator has only neutral kinds of entry point. A product says how its manifests show one, and with which settings.
 * For example, an ingress controller names the image of its pods and reads the annotations that change its retries.
 */

import type { IngressRetries } from "../../cluster/entry-points/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { RouteObject } from "../../kube/api/routes.ts";
import type { Field } from "../../kube/read/field.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import type { RawManifest } from "../evidence/manifests.ts";
import type { Announcer } from "./announcer.ts";

export interface Balancer {
  readonly announcer?: Announcer;
  readonly ingressController?: IngressController;
  /** Set for an implementation of the Gateway API whose pods only their label shows. */
  readonly gateway?: GatewayController;
  readonly proxy?: ProxyProgram;
  readonly networkAgent?: NetworkAgent;
  /** Set if an entry point behaves by default as this product does. The assumptions then cite its `title`. */
  readonly reference?: { readonly of: ReferenceRole; readonly title: string };
}

/** `announcer` stands for a `vrrp` or `bgp` entry point on nodes. The others are kinds of entry point. */
export type ReferenceRole = "announcer" | "loadBalancer" | "ingress";

export interface IngressController {
  /** The word by which the name or the controller of an IngressClass or a GatewayClass names it. */
  readonly classWord: string;
  /** Without it, no workload is taken to serve the routes of its classes. */
  readonly pods?: {
    /** A workload that several products recognise belongs to the one with the lowest rank. */
    readonly rank: number;
    /** Matches the image of any container. */
    readonly image: RegExp;
    /** For an image that others run too: it must match the workload's namespace or name. */
    readonly workloadName?: RegExp;
  };
  /** Set if it tries another pod without being configured to. */
  readonly retriesByDefault?: true;
  /** Set if it does not implement the Gateway API. */
  readonly servesOnlyIngresses?: true;
  /**
   * Returns a function that gives the retries which the manifests set for a route, or without one for all routes. It is asked
   * for every `ingress` entry point, whatever product the workload `controller` runs.
   */
  retryReader?(
    controller: KubernetesObject | undefined,
    written: WrittenObjects,
  ): (route: RouteObject | undefined) => Partial<IngressRetries>;
}

export interface GatewayController {
  /** Matches the usual names and controllers of its GatewayClasses. */
  readonly className: RegExp;
  /** The label of its pods that has the name of their Gateway. */
  readonly podLabel: string;
}

/** A program that passes requests on, and that teams also run as an ordinary workload or as a sidecar. */
export interface ProxyProgram {
  /** Matches the whole name of its images, without the registry and the tag. Each of its calls gets a share of the requests. */
  readonly imageName: RegExp;
  /** A workload or an image with this word in its name carries requests, even if it is also called a controller. */
  readonly nameWord?: string;
  /**
   * What `nameWord` means in the technology column of a table of services. `runtime` counts anywhere in a cell, so a database
   * beside it is only what the service uses. `stateless` counts only as the whole cell.
   */
  readonly inTables?: "runtime" | "stateless";
  /** Like `imageName`, for the images that accept no connection after their stop signal. */
  readonly abruptImageName?: RegExp;
  /** Its folder in /var/lib, which holds no data that a second replica would lack. */
  readonly cacheFolder?: string;
  /** Returns the setting because of which a workload resolves names only when it starts, if `image` is the product's. */
  staticResolution?(image: string, configurationText: string): string | undefined;
}

/** The DaemonSet of a container network. Its settings can make the whole cluster, or some calls, depend on one node. */
export interface NetworkAgent {
  /** Its name in a sentence. */
  readonly title: string;
  readonly image: RegExp;
  /** The ConfigMap, and the key in it, with the host at which the agents reach the API. */
  readonly apiAddress: { readonly map: string; readonly key: string };
  egressPolicies?(manifests: readonly RawManifest[], nodes: readonly TopologyNode[]): EgressPolicy[];
}

/** Sends the calls that leave the cluster through fixed nodes, without a failover. */
export interface EgressPolicy {
  /** The kind and the name of its object. */
  readonly source: string;
  /** The names of the nodes. */
  readonly gateways: readonly string[];
  /** Each has a `podSelector` and a `namespaceSelector`, which choose the callers. */
  readonly selectors: readonly Field[];
}

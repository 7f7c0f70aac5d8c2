/**
 * Classifies OpenShift's Route. It exposes one Service through the cluster's router, which runs HAProxy and is assumed never to
 * fail, as is any ingress controller that the input lacks. annotations.ts has its annotations.
 */

import { HARMLESS } from "../../kube/read/common-reasons.ts";
import type { CustomKinds, KindFieldClasses } from "../../kube/read/products.ts";

const ROUTE = { group: "route.openshift.io", kinds: ["Route"] };

export const ROUTE_KIND: CustomKinds = {
  ...ROUTE,
  harmless: "it only shows that users call its Service, through a router that is assumed never to fail",
};

export const ROUTE_FIELDS: KindFieldClasses = {
  ...ROUTE,
  // scenario/importance reads them.
  simulated: ["spec.to.(kind|name) spec.path"],
  harmless: {
    "it only chooses the names under which the Service is reached": ["spec.(host|subdomain|wildcardPolicy)"],
    "it only counts beside alternateBackends": ["spec.to.weight"],
    [HARMLESS.encrypts]: ["spec.tls"],
    [HARMLESS.choosesProtocol]: ["spec.port"],
    [HARMLESS.rewrites]: ["spec.httpHeaders"],
  },
  gaps: { "all requests go to the Service in spec.to": ["spec.alternateBackends spec.to.weight=0"] },
};

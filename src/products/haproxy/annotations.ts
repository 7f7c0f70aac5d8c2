/** Classifies the annotations of the two ingress controllers that run HAProxy, and of OpenShift's router. */

import { GAP, HARMLESS } from "../../kube/read/common-reasons.ts";
import type { FieldClasses } from "../../kube/read/field-classes.ts";

const HAPROXY = "(haproxy.(org|com)|haproxy-ingress.github.io|haproxy.router.openshift.io)/";
/** Source: modules/nw-route-specific-annotations.adoc in openshift/openshift-docs. */
const ROUTER = "router.openshift.io/";

export const ANNOTATION_CLASSES: FieldClasses = {
  harmless: {
    [HARMLESS.encrypts]: [
      `${HAPROXY}(ssl-redirect*|client-(ca|crt-optional)|ssl-certificate|server-(ssl|ca|crt)|secure-*|hsts*)`,
    ],
    [HARMLESS.rewrites]: [
      `${HAPROXY}(cors-*|path-rewrite|rewrite-target|app-root|(request|response)-set-header|set-host|headers)`,
      `${HAPROXY}(forwarded-for|forwardfor|set-forwarded-headers|src-ip-header|proxy-body-size)`,
    ],
    [HARMLESS.choosesProtocol]: [`${HAPROXY}(server-proto|backend-protocol|(|send-)proxy-protocol)`],
    [HARMLESS.admits]: [
      `${HAPROXY}((allow|deny)-list|(white|black)list|*list-source-range|ip_(white|allow)list)`,
      `${HAPROXY}auth-(type|secret|realm|tls-*)`,
    ],
    [HARMLESS.spreadsEvenly]: [
      `${HAPROXY}(load-balance|balance|balance-algorithm)=roundrobin`,
      `haproxy.${ROUTER}balance=(random|leastconn)`,
    ],
    [HARMLESS.observes]: [`${HAPROXY}request-capture*`],
    [HARMLESS.checksPath]: [`${HAPROXY}(check-http|health-check-uri)`],
    [HARMLESS.switchesOff]: [`haproxy.${ROUTER}pod-concurrent-connections=0`],
    "it only limits how long a request can hang or a connection can idle": [
      `haproxy.${ROUTER}(timeout|timeout-tunnel)`,
    ],
    "it only changes the cookie that keeps a client on a pod while that pod is ready": [
      `haproxy.${ROUTER}disable_cookies ${ROUTER}(cookie_name|cookie-same-site)`,
    ],
    "it only limits each client address, which a failure does not change": [
      `haproxy.${ROUTER}rate-limit-connections*`,
    ],
  },
  gaps: {
    [GAP.timeouts]: [`${HAPROXY}(timeout-*|retries)`],
    [GAP.healthCheck]: [
      `${HAPROXY}(check|check-interval|health-check-*|agent-check-*) ${ROUTER}haproxy.health.check.interval`,
    ],
    [GAP.stickiness]: [`${HAPROXY}(cookie-persistence*|affinity|session-cookie-*)`],
    [GAP.balancing]: [`${HAPROXY}(load-balance|balance*|blue-green-*)`],
    [GAP.rateLimit]: [
      `${HAPROXY}(rate-limit-*|limit-*|pod-maxconn|maxconn-server|pod-concurrent-connections)`,
    ],
    [GAP.authServer]: [`${HAPROXY}(auth-url|oauth*)`],
    [GAP.routing]: [`${HAPROXY}(request-redirect*|ssl-passthrough)`],
    [GAP.customCode]: [`${HAPROXY}(*config-snippet|config-backend|cr-backend|route-acl)`],
  },
};

import { MILLISECOND, parseCompactDuration, SECOND } from "../../base/units/time.ts";
import {
  type MeshFacet,
  NO_RETRIES,
  type ProxiedRequests,
  type ProxyPolicy,
} from "../../scenario/compile/mesh-facet.ts";
import { LINKERD } from "./proxy.ts";

const FAILURE_ACCRUAL = "balancer.linkerd.io/failure-accrual";
/** parse_consecutive_params in Linkerd's policy controller. */
const DEFAULT_ACCRUAL = { failures: 7, minPenaltyUs: SECOND } as const;

export const MESH: MeshFacet = {
  name: LINKERD.name,
  proxy: {
    policy: proxyPolicy,
    drainAnnotations: (_, seconds) => ({ [LINKERD.drainSetting]: String(seconds) }),
  },
  routingAnnotations: /linkerd\.io\//,
  ejectionAnnotation: FAILURE_ACCRUAL,
};

/**
 * Linkerd retries nothing by default. Its balancer, however, uses only endpoints that it is connected to, and of those it
 * avoids one whose requests stay pending (peak EWMA). That is modelled as unlimited tries, so the few requests that hang
 * first are not counted. A pod whose proxy answers with an error stays in use, unless failure accrual ejects it.
 */
function proxyPolicy({ protocol, service }: ProxiedRequests): ProxyPolicy {
  if (protocol === "tcp") return { retries: NO_RETRIES, ejection: undefined };
  const { annotations } = service.metadata;
  const setting = (suffix: string): string => annotations[`${FAILURE_ACCRUAL}${suffix}`] ?? "";
  const ejection = {
    failures: Number(/^\d+$/.exec(setting("-consecutive-max-failures"))?.[0] ?? DEFAULT_ACCRUAL.failures),
    forMs:
      (parseCompactDuration(setting("-consecutive-min-penalty")) ?? DEFAULT_ACCRUAL.minPenaltyUs) /
      MILLISECOND,
    maxFraction: 1,
    silenceMs: Infinity,
  };
  const accrues = ["consecutive", "unified"].includes(setting("")) && ejection.failures > 0;
  return {
    retries: { onRefusal: true, onTimeout: true, tries: Infinity },
    ejection: accrues ? ejection : undefined,
  };
}

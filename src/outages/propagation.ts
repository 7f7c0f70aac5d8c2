/** The delay that the analyses allow between a change of a pod and its effect on requests. */
import { SECOND } from "../base/units/time.ts";

/** The proxies know about this much later that a pod is Ready or gone, given kube-proxy's minSyncPeriod of 1 s. */
export const PROPAGATION_US = 2 * SECOND;

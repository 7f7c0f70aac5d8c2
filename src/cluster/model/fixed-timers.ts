/** The long timers of Kubernetes that a scenario cannot change. The time to settle after a failure depends on them. */
import { MINUTE, SECOND } from "../../base/units/time.ts";

/** The attach-detach controller's reconcilerMaxWaitForUnmountDuration. */
export const MAX_WAIT_FOR_UNMOUNT_US = 6 * MINUTE;
/** The kubelet's longest back-off after a failed mount (maxDurationBeforeRetry). */
export const MOUNT_RETRY_MAX_US = 122 * SECOND;
/** The time after which Karpenter cancels a request for a machine if its Node has not registered. */
export const PROVISION_MAX_US = 15 * MINUTE;
/** The kubelet's longest back-off before it restarts a container. */
export const RESTART_MAX_US = 5 * MINUTE;
/**
 * The longest back-off after a failed call to the provider: --retry-interval-max of the CSI external-attacher, and
 * defaultMaxExponentialBackoffDelay of the AWS Load Balancer Controller.
 */
export const PROVIDER_RETRY_MAX_US = { volumes: 5 * MINUTE, targets: 1000 * SECOND } as const;

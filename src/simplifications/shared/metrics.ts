/** The groups of metrics that a simplification can make too good. */

export const FAILED_REQUESTS = ["availability", "requestsLost"];
export const REQUESTS = [...FAILED_REQUESTS, "rto"];
export const RESPONSE_TIMES = ["responseTime", "responseTimeP95", "responseTimeP99", "responseTimeMax"];
export const LOST_WRITES = ["rpo", "writesLost", "writesStranded"];
/** The metrics that get worse when a store stops serving. */
export const SERVING = [...REQUESTS, "writesStopped"];
/** Requests, data and capacity. */
export const RECOVERY = [...SERVING, ...LOST_WRITES, "fullCapacity"];

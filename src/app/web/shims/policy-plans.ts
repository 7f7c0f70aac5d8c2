/** Replaces app/experiments/policy-plans.ts in the web page, which does not plan capacity. */
export { unavailable as planPolicies } from "./unavailable.ts";

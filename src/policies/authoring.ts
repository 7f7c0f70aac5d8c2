/**
 * Everything that a policy file may import from "seatrial". The package's entry point re-exports all of it.
 */

export type { PolicyJob, PolicyJobs } from "./framework/jobs.js";
export type { DependsOn, Normalizer, PluginContext, PluginFactory } from "./framework/plugin.js";
export { MAX_NODE_SCORE } from "./framework/plugin.js";
export type { PodInfo, PodShape } from "./framework/pod-info.js";
export { podNumber } from "./framework/pod-number.js";
export { CPU, EPHEMERAL_STORAGE, MEMORY } from "./framework/resource-ids.js";
export type { NodeInfo, SchedulerView } from "./framework/view.js";
export type { Estimate, Reservation } from "./job-helpers.js";
export { oncePerPass, requestedTime, reservationsAhead, sparePods } from "./job-helpers.js";
export type { PolicyContext, PolicyDefinition, PolicyRules } from "./policy.js";
export { definePolicy } from "./policy.js";
export { backfilling } from "./research/easy-backfill.js";
export { strictOrder } from "./research/fcfs.js";
export type { TypicalPod } from "./research/gpu-cards/fragmentation.js";
export { demandTimesFree, freeFractionAfter, freeFractionOf } from "./view-helpers.js";

/**
 * Everything that a policy file may import from "seatrial". The package's entry point re-exports all of it.
 */

export type { PolicyJob, PolicyJobs } from "./framework/jobs.ts";
export type { DependsOn, Normalizer, PluginContext, PluginFactory } from "./framework/plugin.ts";
export { MAX_NODE_SCORE } from "./framework/plugin.ts";
export type { PodInfo, PodShape } from "./framework/pod-info.ts";
export { podNumber } from "./framework/pod-number.ts";
export { CPU, EPHEMERAL_STORAGE, MEMORY } from "./framework/resource-ids.ts";
export type { NodeInfo, SchedulerView } from "./framework/view.ts";
export type { Estimate, Reservation } from "./job-helpers.ts";
export { oncePerPass, requestedTime, reservationsAhead, sparePods } from "./job-helpers.ts";
export type { PolicyContext, PolicyDefinition, PolicyRules } from "./policy.ts";
export { definePolicy } from "./policy.ts";
export { backfilling } from "./research/easy-backfill.ts";
export { strictOrder } from "./research/fcfs.ts";
export type { TypicalPod } from "./research/gpu-cards/fragmentation.ts";
export { demandTimesFree, freeFractionAfter, freeFractionOf } from "./view-helpers.ts";

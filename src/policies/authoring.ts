/**
 * Everything that a policy file may import from "seatrial". The package's entry point re-exports all of it.
 */

export { podNumber } from "./framework/pod-number.js";
export type {
  DependsOn,
  NodeInfo,
  Normalizer,
  PluginContext,
  PluginFactory,
  PodInfo,
  PodShape,
  SchedulerView,
} from "./framework/types.js";
export { CPU, EPHEMERAL_STORAGE, MAX_NODE_SCORE, MEMORY } from "./framework/types.js";
export type { PolicyDefinition, PolicyRules } from "./policy.js";
export { definePolicy } from "./policy.js";
export { demandTimesFree, freeFractionAfter, freeFractionOf } from "./view-helpers.js";

// Deprecated names of release 0.1.0.

export {
  /** @deprecated Use `freeFractionAfter`. */
  freeFractionAfter as freeShareAfter,
  /** @deprecated Use `freeFractionOf`. */
  freeFractionOf as freeShareOf,
} from "./view-helpers.js";

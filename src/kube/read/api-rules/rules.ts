/**
 * Collects the validation rules of this folder by API type. If several files have a rule for one type, all of
 * them run.
 */
import { LIMIT_RULES } from "./limits.ts";
import { NETWORK_RULES } from "./network.ts";
import { PLACEMENT_RULES } from "./placement.ts";
import { POD_RULES } from "./pods.ts";
import { RESOURCE_RULES } from "./resources.ts";
import type { Rule } from "./rule.ts";
import { WORKLOAD_RULES } from "./workloads.ts";

const ALL = [PLACEMENT_RULES, POD_RULES, RESOURCE_RULES, LIMIT_RULES, WORKLOAD_RULES, NETWORK_RULES];

/** The rules that the API server applies to each type, in addition to checking the types of its fields. */
export const RULES: ReadonlyMap<string, readonly Rule[]> = new Map(
  ALL.flatMap((rules) => Object.keys(rules)).map((type) => [type, ALL.flatMap((rules) => rules[type] ?? [])]),
);

/**
 * The released forms of assumptions. Only code that writes or reads such a form uses this module.
 *
 * - Shards have two lists. `assumptions` holds those without a condition, and `outageDefaults` the
 *   others, each with the keys of its condition among its own.
 * - plan.json and the dry run of an autoscaler have a phrase for each.
 */
import { present } from "./assert.ts";
import { type Assumption, type AssumptionCondition, unconditional } from "./assumption.ts";
import { Conversion } from "./translation.ts";

/** Returns phrases such as "no zone is left without nodes (spec.plan.pools)". */
export function assumptionPhrases(assumptions: readonly Assumption[]): string[] {
  return assumptions.map(({ text, field }) => (field === undefined ? text : `${text} (${field})`));
}

/** Returns the keys of plan.json for a plan of several pools. The deciding assumptions are in both lists. */
export function planAssumptionRecords(assumptions: readonly Assumption[]): {
  readonly assumptions: readonly string[];
  readonly decidingAssumptions?: readonly string[];
} {
  const deciding = assumptions.filter(({ decidesResult }) => decidesResult);
  return {
    assumptions: assumptionPhrases(assumptions),
    ...(deciding.length > 0 && { decidingAssumptions: assumptionPhrases(deciding) }),
  };
}

/** The translation table (base/translation.ts) of a compiled scenario, or of its results. */
export const WITH_ASSUMPTIONS = { $object: new Conversion(withTwoLists, withOneList) } as const;

export interface OneList {
  readonly assumptions?: readonly Assumption[];
}

export interface TwoLists extends OneList {
  readonly outageDefaults?: readonly DefaultRecord[];
}

type DefaultRecord = AssumptionCondition & Required<Pick<Assumption, "text" | "file" | "field">>;

/** `outageDefaults` directly follows `assumptions`, because the order of the keys is visible in JSON. */
function withTwoLists(data: OneList): TwoLists {
  const { assumptions = [] } = data;
  const lists = {
    assumptions: unconditional(assumptions),
    outageDefaults: assumptions.flatMap(defaultRecord),
  };
  const members = Object.entries(data).flatMap(([key, value]) =>
    key === "assumptions" ? Object.entries(lists) : [[key, value]],
  );
  return Object.fromEntries(members);
}

function withOneList({ outageDefaults, ...data }: TwoLists): OneList {
  if (outageDefaults === undefined) return data;
  const conditional = outageDefaults.map(
    ({ text, field, file, ...condition }): Assumption => ({ text, field, condition, file }),
  );
  return { ...data, assumptions: [...(data.assumptions ?? []), ...conditional] };
}

function defaultRecord({ text, field, file, condition }: Assumption): DefaultRecord[] {
  if (condition === undefined) return [];
  const { decides, ...limits } = condition;
  return [{ decides, text, field: present(field, "a default has a field"), ...limits, file }];
}

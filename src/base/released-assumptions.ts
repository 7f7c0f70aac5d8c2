/**
 * Translates assumptions to and from the forms that are released. Only code that writes or reads such a form calls this.
 *
 * Shards and the library's results have two lists: `assumptions` holds those without a condition, and `outageDefaults` the
 * others, each with the keys of its condition among its own.
 */
import { present } from "./assert.js";
import { type Assumption, type AssumptionCondition, unconditional } from "./assumption.js";

/** A compiled scenario or its results. */
interface WithAssumptions {
  readonly assumptions?: readonly Assumption[];
}

export interface WithTwoLists extends WithAssumptions {
  readonly outageDefaults?: readonly ReleasedDefault[];
}

type ReleasedDefault = AssumptionCondition & Required<Pick<Assumption, "text" | "file" | "field">>;

/** `outageDefaults` directly follows `assumptions`, because the order of the keys is visible in JSON. */
export function withTwoLists<Data extends WithAssumptions>(data: Data): Data & WithTwoLists {
  const { assumptions = [] } = data;
  const members = Object.entries(data).flatMap(([key, value]) =>
    key === "assumptions"
      ? Object.entries({
          assumptions: unconditional(assumptions),
          outageDefaults: assumptions.flatMap(releasedDefault),
        })
      : [[key, value]],
  );
  return Object.fromEntries(members);
}

/** The inverse of {@link withTwoLists}. */
export function withOneList<Data extends WithAssumptions>(released: Data & WithTwoLists): Data {
  const { outageDefaults, ...data } = released;
  if (outageDefaults === undefined) return released;
  const conditional = outageDefaults.map(
    ({ text, field, file, ...condition }): Assumption => ({ text, field, condition, file }),
  );
  return { ...(data as Data), assumptions: [...(released.assumptions ?? []), ...conditional] };
}

function releasedDefault({ text, field, file, condition }: Assumption): ReleasedDefault[] {
  if (condition === undefined) return [];
  const { decides, ...limits } = condition;
  return [{ decides, text, field: present(field, "a default has a field"), ...limits, file }];
}

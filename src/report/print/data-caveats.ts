/**
 * States what a row such as "RPO ≤ 0s: met" would hide from a reader of the first page.
 *
 * An objective on the RPO of all stores exempts the caches, and another may name only some stores or some failures. Two
 * writers count against no objective if their store is exempt. For example, `db` meets its RPO of 0, while `sessions`, a
 * cache, loses 2s with its node and has two primaries for as long as its centre is cut off.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { listText, nameText } from "../../base/words.ts";
import type { FailureOutcome, StoreOutcome } from "../../outages/types.ts";
import { rpoCell } from "../recovery-text.ts";

type Loss = StoreOutcome & Pick<FailureOutcome, "failure">;

export interface ConditionsUnder {
  /** It is undefined unless the failures take turns. */
  readonly failure: string | undefined;
  readonly conditions: readonly Pick<ConditionRow, "of" | "condition">[];
}

/** Has a sentence for each store that loses writes to which no objective applies, and for each cache without one. */
export function uncoveredStoreSentences(
  outcomes: readonly Pick<FailureOutcome, "failure" | "stores">[],
): string[] {
  const all = outcomes.flatMap(({ failure, stores }) => stores.map((store) => ({ ...store, failure })));
  return [...Map.groupBy(all, ({ store }) => store)].flatMap(([store, own]) => {
    const open = own.filter(({ objective, isBoundedElsewhere }) => !objective && !isBoundedElsewhere);
    const losses = open.filter((loss) => sizeOf(loss) > 0).sort(largerFirst);
    const isExempt = open.length === own.length;
    const isCache = own.some((loss) => loss.isCache);
    if (losses.length === 0 && !(isCache && isExempt)) return [];
    const scope = isExempt ? (isCache ? ", because it is a cache" : "") : " under every failure";
    const subject = `No RPO objective covers ${nameText(store)}${scope}.`;
    return losses.length === 0 ? subject : `${subject} It loses ${lossesText(losses)}.`;
  });
}

/** Has a sentence for each store whose old members accepted writes beside the new ones. */
export function twoWritersSentences(results: readonly ConditionsUnder[]): string[] {
  const found = results.flatMap(({ failure, conditions }) =>
    conditions.flatMap(({ of, condition }) => (condition === "twoWriters" ? { of, failure } : [])),
  );
  return Array.from(
    Map.groupBy(found, ({ of }) => of),
    ([of, own]) => {
      const failures = [...new Set(own.flatMap(({ failure }) => failure ?? []))];
      const under = failures.length > 0 ? ` under ${listText(failures)}` : "";
      const what =
        of === "etcd"
          ? `two quorums${under}: its old members still accept writes, which are lost`
          : `two writers${under}: the old primary still accepts writes, which the new one does not get`;
      return `${nameText(of)} has ${what}.`;
    },
  );
}

const LOSSES_MAX = 2;

/** `losses` has the largest first. */
function lossesText(losses: readonly Loss[]): string {
  const groups = Array.from(
    Map.groupBy(losses, amountOf),
    ([amount, own]) => `${amount} under ${listText(own.map(({ failure }) => failure))}`,
  );
  const rest = groups.length > LOSSES_MAX ? ["less under other failures"] : [];
  return [...groups.slice(0, LOSSES_MAX), ...rest].join("; ");
}

function amountOf(loss: Loss): string {
  return loss.rpo?.censored ? "all its data" : `${rpoCell(loss)} of writes`;
}

function sizeOf({ rpo }: Loss): number {
  return rpo === null ? 0 : rpo.censored ? Number.MAX_VALUE : rpo.value;
}

function largerFirst(a: Loss, b: Loss): number {
  return sizeOf(b) - sizeOf(a);
}

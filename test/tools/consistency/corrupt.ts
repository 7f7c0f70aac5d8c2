/**
 * Corrupts a valid history of etcd operations, to test that the consistency checkers detect the corruption.
 */

import type { RandomStream } from "../../../src/engine/random.ts";
import type { KeyValue, KvOutcome, Operation, RangeOutcome } from "../../../tools/consistency/history.ts";

/**
 * Returns the history with a random change to one response, either to its revision or to its result. The
 * change can happen to leave the response valid. A history without responses is returned unchanged.
 */
export function corrupt(history: readonly Operation[], random: RandomStream): readonly Operation[] {
  const answered = [...history.keys()].filter((at) => history[at]?.answer !== undefined);
  const at = answered[random.below(Math.max(1, answered.length))];
  const operation = at === undefined ? undefined : history[at];
  if (at === undefined || operation?.answer === undefined) return history;
  const { header, outcome } = operation.answer;
  const changed =
    random.below(3) === 0 || outcome.type === "put"
      ? { header: { revision: Math.max(1, header.revision + random.below(5) - 2) }, outcome }
      : { header, outcome: corruptOutcome(outcome, history, random) };
  return history.with(at, { ...operation, answer: changed });
}

function corruptOutcome(outcome: KvOutcome, history: readonly Operation[], random: RandomStream): KvOutcome {
  switch (outcome.type) {
    case "put":
    case "lease":
      return outcome;
    case "deleteRange":
      return { type: "deleteRange", deleted: outcome.deleted === 0 ? 1 : outcome.deleted - 1 };
    case "range":
      return corruptRange(outcome, history, random);
    case "txn": {
      const results = outcome.results.map((result) => corruptOutcome(result, history, random));
      if (random.below(2) === 0) return { ...outcome, succeeded: !outcome.succeeded };
      return { ...outcome, results: results as typeof outcome.results };
    }
  }
}

/**
 * Corrupts the result of a read. It either substitutes the result of a random read from the same history, or
 * alters one field of the first key-value pair.
 */
function corruptRange(
  outcome: RangeOutcome,
  history: readonly Operation[],
  random: RandomStream,
): RangeOutcome {
  const [kv] = outcome.kvs;
  if (kv === undefined || random.below(2) === 0) {
    const reads = history
      .map((operation) => operation.answer?.outcome)
      .filter((other) => other?.type === "range");
    const other = reads[random.below(Math.max(1, reads.length))];
    return other ?? { type: "range", kvs: [], count: 0 };
  }
  const corruptions: readonly Partial<KeyValue>[] = [
    { value: `${kv.value}?` },
    { version: kv.version + 1 },
    { modRevision: kv.modRevision - 1 },
    { createRevision: kv.createRevision + 1 },
  ];
  const wrong = { ...kv, ...corruptions[random.below(corruptions.length)] };
  return { ...outcome, kvs: outcome.kvs.with(0, wrong) };
}

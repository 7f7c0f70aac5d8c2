/**
 * A brute-force reference implementation of the linearizability check. It tries every order of the operations
 * that is consistent with their call and return times. An operation without a response may also be left out,
 * because it may never have taken effect.
 */
import type { KeyValue, KvOutcome, KvRequest, Operation } from "../../../tools/consistency/history.ts";
import { NaiveStore } from "./naive-store.ts";

/**
 * Returns whether the history is linearizable. The search is only fast enough for up to about seven
 * operations.
 */
export function isLinearizableByBruteForce(history: readonly Operation[], usesRevisions = true): boolean {
  const place = (store: NaiveStore, left: readonly Operation[]): boolean => {
    if (left.every((operation) => operation.answer === undefined)) return true;
    return left.some((operation) => {
      const isTooEarly = left.some(
        (other) => other.returnUs !== undefined && other.returnUs < operation.callUs,
      );
      if (isTooEarly) return false;
      const rest = left.filter((other) => other !== operation);
      return variantsOf(operation, usesRevisions).some((request) => {
        const next = store.copy();
        const answer = next.apply(request);
        const recorded = operation.answer;
        if (recorded !== undefined) {
          if (usesRevisions && recorded.header.revision !== answer.header.revision) return false;
          if (comparable(recorded.outcome, usesRevisions) !== comparable(answer.outcome, usesRevisions))
            return false;
        }
        return place(next, rest);
      });
    });
  };
  return place(new NaiveStore(), history);
}

/**
 * Returns the requests to try for an operation, which is normally just its own request. The exception is a
 * transaction that compares modRevision with a value above 0 while revisions are ignored. That comparison may
 * succeed or fail if the key exists, and always fails otherwise. The transaction is therefore tried twice:
 * once with a condition that the key exists, and once with a condition that is always false.
 */
function variantsOf({ request }: Operation, usesRevisions: boolean): readonly KvRequest[] {
  if (usesRevisions || request.type !== "txn") return [request];
  const [compare] = request.compare;
  if (compare === undefined || request.compare.length > 1)
    throw new Error("the brute-force checker supports exactly one comparison");
  if (compare.target !== "modRevision" || compare.result !== "equal")
    throw new Error("the brute-force checker supports only modRevision equality");
  if (compare.operand === 0) return [request];
  const exists = { ...compare, result: "greater", operand: 0 } as const;
  const never = { key: compare.key, target: "version", result: "less", operand: 0 } as const;
  return [
    { ...request, compare: [exists] },
    { ...request, compare: [never] },
  ];
}

function comparable(outcome: KvOutcome, usesRevisions: boolean): string {
  return JSON.stringify(outcome, (_, value: unknown) => {
    if (usesRevisions || typeof value !== "object" || value === null || !("modRevision" in value))
      return value;
    const { key, value: held } = value as KeyValue;
    return { key, value: held };
  });
}

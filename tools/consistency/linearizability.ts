/**
 * Checks whether a history of a key-value store is linearizable (Herlihy & Wing 1990), which means that a
 * sequential store could have produced it by executing each request at one instant between its call and its
 * return. If it is not, the checker finds the first response that cannot be explained.
 *
 * By default the whole store is checked at once, including the revision of every response. When revisions are
 * ignored, each key is checked separately, because a history is linearizable if and only if the history of
 * each object is. This is the locality theorem, which Horn & Kroening 2015 and Lowe 2017 also use to reduce
 * the search. If any request can touch several keys, all keys are checked together.
 */
import { assert } from "../../src/base/assert.ts";
import { atText, describeKv, describeOperation, type KeyValue, nameOf, type Operation } from "./history.ts";
import { findContradiction } from "./revision-checks.ts";
import { searchLinearization } from "./search.ts";
import { KeyTable, type StoreState } from "./store.ts";
import { keysOf, onlyKeyOf, StoreModel } from "./store-model.ts";
import { findValueContradiction } from "./value-checks.ts";

export interface LinearizabilityOptions {
  /** Whether to check the revisions and versions in responses. Defaults to true. */
  readonly revisions?: boolean;
  /** The store before the first operation. Defaults to an empty store at revision 1. */
  readonly initial?: { readonly revision: number; readonly kvs: readonly KeyValue[] };
  /** How many model steps to try before giving up. Defaults to {@link DEFAULT_MAX_STEPS}. */
  readonly maxSteps?: number;
}

/**
 * A search of this many steps takes about two seconds. For comparison, a history of 2,000 operations with 20
 * unknown outcomes needs about 10,000 steps when revisions are checked.
 */
const DEFAULT_MAX_STEPS = 1_000_000;

export type LinearizabilityResult =
  /**
   * `order` lists the operations that took effect, in sequence. When revisions are ignored, it is grouped by
   * key.
   */
  | { readonly verdict: "linearizable"; readonly order: readonly Operation[]; readonly steps: number }
  | { readonly verdict: "violation"; readonly counterexample: Counterexample; readonly steps: number }
  /** The step budget was exhausted. */
  | { readonly verdict: "undecided"; readonly steps: number };

/** The first response that cannot be explained, with its context. */
export interface Counterexample {
  /**
   * The operation whose response makes the history non-linearizable. Until that response, the history is
   * linearizable.
   */
  readonly culprit: Operation;
  /** A linearization of the operations that returned before the culprit. */
  readonly prefix: readonly Operation[];
  /**
   * The operations that could have come next after the longest valid order found, but whose responses do not
   * fit there. They include `culprit` or an operation that conflicts with it, and the concurrent operations.
   */
  readonly unplaced: readonly Operation[];
  /** A human-readable explanation of several lines. */
  readonly text: string;
}

/**
 * Checks whether the history is linearizable. The operations may be in any order, and those of one client may
 * overlap. The history must not contain serializable reads or reads of past revisions.
 */
export function checkLinearizability(
  history: readonly Operation[],
  options: LinearizabilityOptions = {},
): LinearizabilityResult {
  const check = new Check(options);
  const operations = history.filter(isRelevant).sort(byCall);
  for (const operation of operations) checkShape(operation);
  const order: Operation[] = [];
  let isUndecided = false;
  const whole = { operations, keys: check.initialKeys };
  for (const part of check.usesRevisions ? [whole] : partition(whole)) {
    const decision = check.decide(part.operations, part.keys);
    if (decision.verdict === "none") {
      const counterexample = check.explain(part.operations, part.keys);
      return { verdict: "violation", counterexample, steps: check.steps };
    }
    if (decision.verdict === "undecided") isUndecided = true;
    order.push(...decision.order);
  }
  if (isUndecided) return { verdict: "undecided", steps: check.steps };
  return { verdict: "linearizable", order, steps: check.steps };
}

/** Returns false for a read without a response, which has no effect and gives no information. */
function isRelevant({ request, answer }: Operation): boolean {
  return answer !== undefined || request.type !== "range";
}

function checkShape({ request, answer, callUs, returnUs }: Operation): void {
  assert(
    (answer === undefined) === (returnUs === undefined),
    "an operation has both a response and a return time, or neither",
  );
  assert(returnUs === undefined || callUs <= returnUs, "an operation returns after its call");
  const isPast = request.type === "range" && (request.serializable === true || (request.revision ?? 0) > 0);
  assert(!isPast, "a linearizable read requests the latest revision");
}

function byCall(a: Operation, b: Operation): number {
  return a.callUs - b.callUs;
}

/**
 * Operations that are checked together, and the keys to track in addition to those that the operations name.
 */
interface Part {
  readonly operations: readonly Operation[];
  readonly keys: readonly string[];
}

/**
 * Groups the operations by key in ascending order. Returns a single group if any operation may touch more
 * than one key.
 */
function partition(whole: Part): readonly Part[] {
  const parts = new Map<string, Operation[]>();
  for (const operation of whole.operations) {
    const key = onlyKeyOf(operation.request);
    if (key === undefined) return [whole];
    parts.getOrInsert(key, []).push(operation);
  }
  return [...parts]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, operations]) => ({ operations, keys: [key] }));
}

interface Decision {
  readonly verdict: "found" | "none" | "undecided";
  readonly order: readonly Operation[];
  readonly state: StoreState;
  /** The reason for the verdict "none", if the revision or value checks found it without a search. */
  readonly contradiction?: string;
}

class Check {
  readonly usesRevisions: boolean;
  readonly initialKeys: readonly string[];
  steps = 0;
  readonly #initialKvs: readonly KeyValue[];
  readonly #initialRevision: number;
  /**
   * The maximum number of search steps for each call of `decide`. During `explain`, all calls share this
   * budget.
   */
  #stepsLeft: number;
  #isExplaining = false;

  constructor(options: LinearizabilityOptions) {
    this.usesRevisions = options.revisions ?? true;
    this.#initialKvs = options.initial?.kvs ?? [];
    this.initialKeys = this.#initialKvs.map((kv) => kv.key);
    this.#initialRevision = options.initial?.revision ?? 1;
    this.#stepsLeft = options.maxSteps ?? DEFAULT_MAX_STEPS;
  }

  /** Decides whether the operations are linearizable. They must be sorted by call time. */
  decide(operations: readonly Operation[], keys: readonly string[]): Decision {
    const table = new KeyTable([...keys, ...keysOf(operations)]);
    const initial = table.state(this.#initialRevision, this.#initialKvs);
    const contradiction = this.usesRevisions
      ? findContradiction(operations, this.#initialRevision)
      : findValueContradiction(operations, this.#initialKvs);
    if (contradiction !== undefined) {
      return { verdict: "none", order: [], state: initial, contradiction: contradiction.text };
    }
    const model = new StoreModel(operations, table, initial, this.usesRevisions);
    const result = searchLinearization(model.spans, model, this.#stepsLeft);
    this.steps += result.steps;
    if (this.#isExplaining) this.#stepsLeft = Math.max(0, this.#stepsLeft - result.steps);
    const order = result.order.map((number) => operations[number] as Operation);
    return { verdict: result.verdict, order, state: result.state };
  }

  /**
   * Finds the first response that makes the history non-linearizable. Operations still in flight at that time
   * are treated as having an unknown outcome. Every prefix of a linearizable history is linearizable, so a
   * binary search finds that response.
   */
  explain(operations: readonly Operation[], keys: readonly string[]): Counterexample {
    this.#isExplaining = true;
    const answered = operations.filter(isAnswered).sort((a, b) => a.returnUs - b.returnUs);
    let good = 0;
    let bad = answered.length;
    while (bad - good > 1) {
      const middle = (good + bad) >>> 1;
      if (this.decide(prefixThrough(operations, answered, middle), keys).verdict === "none") bad = middle;
      else good = middle;
    }
    const before = this.decide(prefixThrough(operations, answered, good), keys);
    const window = prefixThrough(operations, answered, bad);
    const failed = this.decide(window, keys);
    const culprit = answered[bad - 1] as AnsweredOperation;
    const unplaced = failed.contradiction === undefined ? candidates(window, failed.order) : [culprit];
    return { culprit, prefix: before.order, unplaced, text: explanation(culprit, before, failed, unplaced) };
  }
}

type AnsweredOperation = Operation & { readonly returnUs: number };

function isAnswered(operation: Operation): operation is AnsweredOperation {
  return operation.answer !== undefined && operation.returnUs !== undefined;
}

/**
 * Returns the history as it was just after the first `count` responses had arrived. Operations that were
 * still in flight then lose their responses.
 */
function prefixThrough(
  operations: readonly Operation[],
  answered: readonly AnsweredOperation[],
  count: number,
): Operation[] {
  const last = answered[count - 1];
  if (last === undefined) return [];
  const kept = new Set<Operation>(answered.slice(0, count));
  return operations
    .filter((operation) => operation.callUs <= last.returnUs)
    .map((operation) => {
      if (kept.has(operation) || operation.answer === undefined) return operation;
      const { client, number, callUs, request } = operation;
      return { client, number, callUs, request };
    })
    .filter(isRelevant);
}

/**
 * Returns the operations that could come next after `order`. These are the remaining operations that were
 * called before any remaining operation returned.
 */
function candidates(window: readonly Operation[], order: readonly Operation[]): Operation[] {
  const placed = new Set(order);
  const left = window.filter((operation) => !placed.has(operation));
  const firstReturnUs = Math.min(...left.filter(isAnswered).map((operation) => operation.returnUs));
  const next = left.filter((operation) => operation.callUs <= firstReturnUs);
  return [...next.filter(isAnswered), ...next.filter((operation) => !isAnswered(operation))];
}

/** The maximum number of operations in each list of an explanation. */
const SHOWN = 6;

function explanation(
  culprit: Operation,
  before: Decision,
  failed: Decision,
  unplaced: readonly Operation[],
): string {
  const lines = [
    `The history stops being linearizable ${atText(culprit.returnUs ?? culprit.callUs)}, with the response to ${nameOf(culprit)}:`,
  ];
  if (failed.contradiction !== undefined) {
    lines.push(`  ${failed.contradiction}`);
  } else {
    const shown = failed.order.slice(-SHOWN);
    const left = failed.order.length - shown.length;
    lines.push(
      `The longest order that explains the responses so far${left > 0 ? ` (after ${left} others)` : ""}:`,
    );
    for (const operation of shown) lines.push(`  ${describeOperation(operation)}`);
    lines.push(`leads to ${describeState(failed.state)}. None of these operations can follow it:`);
    for (const operation of unplaced.slice(0, SHOWN)) lines.push(`  ${describeOperation(operation)}`);
    if (unplaced.length > SHOWN) lines.push(`  and ${unplaced.length - SHOWN} more`);
  }
  if (before.verdict === "undecided")
    lines.push("(There may be an earlier violation. The step budget ran out before that could be checked.)");
  return lines.join("\n");
}

function describeState(state: StoreState): string {
  const kvs = state.kvs.filter((kv) => kv !== undefined);
  return `revision ${state.revision} with ${kvs.length === 0 ? "no keys" : kvs.map(describeKv).join(", ")}`;
}

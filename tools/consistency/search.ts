/**
 * Searches for a linearization: an order of the operations that respects their calls and returns, and in
 * which a sequential specification gives every recorded response (Herlihy & Wing 1990). The search walks
 * forward through a linked list of calls and returns and backtracks at dead ends (Wing & Gong 1993). It
 * remembers each visited point, which is a set of placed operations and a state (Lowe 2017, also the source
 * of the linked list).
 *
 * An operation is "known" if it has a response and "unknown" otherwise. Unknown operations can be placed
 * anywhere after their call or not at all, which makes the search expensive. Four rules prune it:
 * - An operation that is known to change nothing is placed as soon as it fits. This never excludes a
 *   solution.
 * - An unknown operation is placed only if it can make a difference ({@link SearchModel.mayMatter}). Unknown
 *   operations with the same effect are placed only in call order.
 * - A step is skipped if a remaining operation could never be placed after it ({@link
 *   SearchModel.isDeadEnd}).
 * - A point is skipped if an earlier point failed with the same known operations placed, the same state, and
 *   a subset of its unknown operations placed.
 */

/** The sequential specification. Operations are numbered from 0 in call order. */
export interface SearchModel<State> {
  readonly initial: State;
  /**
   * Returns the state after the operation, or undefined if the recorded response is impossible in `state`.
   * Returns the same state object if nothing changed. An operation without a response may have two possible
   * effects (see `variants`), and `variant` selects one of them.
   */
  step(state: State, operation: number, variant: number): State | undefined;
  variants(operation: number): number;
  /** Whether the response alone shows that the operation changes nothing. */
  isPure(operation: number): boolean;
  /**
   * Whether placing the operation `unknown`, which has no response, can make a difference if `next` follows
   * it immediately. `after` is the state after `unknown`. The search calls this for each operation that could
   * come next.
   */
  mayMatter(unknown: number, after: State, next: number): boolean;
  /** Whether to call `mayMatter`, which costs a scan of all operations that could come next. */
  readonly prunesUnknown: boolean;
  /**
   * Whether applying the operation, which turns `before` into `after`, makes it impossible to place some
   * remaining operation in the order. Returning false is always safe. The model can track the remaining
   * operations through {@link SearchModel.placed}.
   */
  isDeadEnd(before: State, after: State, operation: number): boolean;
  /** Called when the search appends the operation to its order, and again when backtracking removes it. */
  placed(operation: number, isPlaced: boolean): void;
  /**
   * Whether two operations with responses can both be valid as the next one, so that the search may have to
   * try both.
   */
  readonly branchesOnKnown: boolean;
  hash(state: State): number;
  equal(a: State, b: State): boolean;
}

/** The call and return times of an operation. Without `returnUs` its outcome is unknown. */
export interface Span {
  readonly callUs: number;
  readonly returnUs?: number | undefined;
  /**
   * For an operation without a response, a number (≥ 0) that it shares with the operations that have the same
   * effect. -1 means that it is not interchangeable with any other operation.
   */
  readonly effectClass: number;
}

export interface SearchResult<State> {
  readonly verdict: "found" | "none" | "undecided";
  /**
   * The linearization, or the longest valid order reached if none was found. An operation without a response
   * that is not listed is assumed to have had no effect.
   */
  readonly order: readonly number[];
  /** The state after the last operation of `order`. */
  readonly state: State;
  /** The number of model steps tried. */
  readonly steps: number;
}

/** `spans` must be sorted by call time. Returns "undecided" after `maxSteps` steps. */
export function searchLinearization<State>(
  spans: readonly Span[],
  model: SearchModel<State>,
  maxSteps: number,
): SearchResult<State> {
  return new Search(spans, model, maxSteps).run();
}

/**
 * Converts comparisons of visited search states into the step budget: this many comparisons take about as
 * long as one model step.
 */
const COMPARED_PER_STEP = 4;

/** A choice to which the search can backtrack. */
interface Frame<State> {
  readonly state: State;
  /** The number of operations placed before this choice. */
  readonly placed: number;
  /**
   * The timeline entry of the operation that was chosen, and which of its possible effects (`variant`) was
   * used.
   */
  readonly entry: number;
  readonly variant: number;
}

class Search<State> {
  readonly #model: SearchModel<State>;
  readonly #maxSteps: number;
  readonly #timeline: Timeline;
  readonly #visited: VisitedPoints<State>;
  readonly #frames: Frame<State>[] = [];
  readonly #trail: number[] = [];
  #state: State;
  #steps = 0;
  #best: number[] = [];
  #bestState: State;
  #bestKnown = -1;

  constructor(spans: readonly Span[], model: SearchModel<State>, maxSteps: number) {
    this.#model = model;
    this.#maxSteps = maxSteps;
    this.#timeline = new Timeline(spans);
    this.#visited = new VisitedPoints(spans, model);
    this.#state = model.initial;
    this.#bestState = model.initial;
  }

  run(): SearchResult<State> {
    this.#placePure();
    let entry = this.#timeline.first;
    let variant = 0;
    while (this.#timeline.knownLeft > 0) {
      if (this.#steps + this.#visited.compared / COMPARED_PER_STEP > this.#maxSteps)
        return this.#result("undecided");
      if (this.#choose(entry, variant)) {
        this.#placePure();
        entry = this.#timeline.first;
        variant = 0;
        continue;
      }
      this.#recordBest();
      const frame = this.#frames.pop();
      if (frame === undefined) return this.#result("none");
      this.#undo(frame);
      entry = frame.entry;
      variant = frame.variant + 1;
    }
    this.#recordBest();
    return this.#result("found");
  }

  /**
   * Appends to the order each operation that can come next and does not change the state, such as a read
   * whose response matches.
   */
  #placePure(): void {
    const timeline = this.#timeline;
    for (let entry = timeline.first; timeline.isCall(entry);) {
      const operation = timeline.operationOf(entry);
      if (
        !timeline.isUnknown(operation) &&
        this.#model.isPure(operation) &&
        this.#step(this.#state, operation, 0) === this.#state
      ) {
        entry = this.#place(entry);
      } else {
        entry = timeline.after(entry);
      }
    }
  }

  /**
   * Appends to the order the first candidate operation that is valid and leads to an unvisited search state.
   * It tries the candidates starting at the given timeline entry and variant, and returns false if none is
   * left.
   */
  #choose(entry: number, variant: number): boolean {
    const timeline = this.#timeline;
    for (
      let at = entry, variantIndex = variant;
      timeline.isCall(at);
      at = timeline.after(at), variantIndex = 0
    ) {
      const operation = timeline.operationOf(at);
      const isUnknown = timeline.isUnknown(operation);
      if (isUnknown && !timeline.isFirstOfClass(operation)) continue;
      for (; variantIndex < this.#model.variants(operation); variantIndex += 1) {
        const after = this.#step(this.#state, operation, variantIndex);
        if (after === undefined) continue;
        // Skip an operation without a response if it would have no visible effect here, because that is the
        // same as omitting it.
        if (isUnknown && (after === this.#state || !this.#canMatter(operation, after))) continue;
        if (this.#model.isDeadEnd(this.#state, after, operation)) continue;
        if (this.#tryPoint(at, variantIndex, after, isUnknown)) return true;
      }
    }
    return false;
  }

  #tryPoint(entry: number, variant: number, after: State, isUnknown: boolean): boolean {
    const operation = this.#timeline.operationOf(entry);
    if ((isUnknown || this.#model.branchesOnKnown) && !this.#visited.isNew(operation, after)) return false;
    this.#frames.push({ state: this.#state, placed: this.#trail.length, entry, variant });
    this.#place(entry);
    this.#state = after;
    return true;
  }

  #canMatter(unknown: number, after: State): boolean {
    if (!this.#model.prunesUnknown) return true;
    const timeline = this.#timeline;
    for (let at = timeline.first; timeline.isCall(at); at = timeline.after(at)) {
      const next = timeline.operationOf(at);
      if (next !== unknown && this.#model.mayMatter(unknown, after, next)) {
        for (let variantIndex = 0; variantIndex < this.#model.variants(next); variantIndex += 1) {
          if (this.#step(after, next, variantIndex) !== undefined) return true;
        }
      }
    }
    return false;
  }

  #step(state: State, operation: number, variant: number): State | undefined {
    this.#steps += 1;
    return this.#model.step(state, operation, variant);
  }

  /** Appends the operation to the order and returns the timeline entry that followed its call. */
  #place(entry: number): number {
    const operation = this.#timeline.operationOf(entry);
    this.#trail.push(operation);
    this.#visited.toggle(operation);
    this.#model.placed(operation, true);
    return this.#timeline.takeOut(operation);
  }

  #undo(frame: Frame<State>): void {
    while (this.#trail.length > frame.placed) {
      const operation = this.#trail.pop() as number;
      this.#visited.toggle(operation);
      this.#model.placed(operation, false);
      this.#timeline.putBack(operation);
    }
    this.#state = frame.state;
  }

  /** Saves the current order if it contains more operations with responses than any order before. */
  #recordBest(): void {
    const known = this.#timeline.knownCount - this.#timeline.knownLeft;
    if (known <= this.#bestKnown) return;
    this.#bestKnown = known;
    this.#best = this.#trail.slice();
    this.#bestState = this.#state;
  }

  #result(verdict: SearchResult<State>["verdict"]): SearchResult<State> {
    if (verdict === "undecided") this.#recordBest();
    return { verdict, order: this.#best, state: this.#bestState, steps: this.#steps };
  }
}

/** The sentinel entry at the end of the list, which is neither a call nor a return. */
const END = 0;

/**
 * The calls and returns of the operations that are not yet in the order, as a doubly linked list sorted by
 * time. Entries are numbered from 1.
 */
class Timeline {
  readonly knownCount: number;
  #knownLeft: number;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** For each entry, the operation number if it is a call, or ~operation if it is a return. */
  readonly #entries: Int32Array;
  readonly #callOf: Int32Array;
  /** For each operation, the entry of its return, or END if it has no response. */
  readonly #returnOf: Int32Array;
  /**
   * For each operation without a response, the previously called operation with the same `effectClass`, or
   * -1.
   */
  readonly #previousOfClass: Int32Array;
  readonly #isOut: Uint8Array;

  constructor(spans: readonly Span[]) {
    const moments: { readonly us: number; readonly code: number }[] = [];
    for (const [operation, span] of spans.entries()) {
      moments.push({ us: span.callUs, code: operation });
      if (span.returnUs !== undefined) moments.push({ us: span.returnUs, code: ~operation });
    }
    // Calls sort before returns at the same time, because an operation that ends when another begins may have
    // overlapped it.
    moments.sort(
      (a, b) => a.us - b.us || Math.sign(b.code + 0.5) - Math.sign(a.code + 0.5) || a.code - b.code,
    );
    const size = moments.length + 1;
    this.#next = new Int32Array(size);
    this.#previous = new Int32Array(size);
    this.#entries = new Int32Array(size);
    this.#callOf = new Int32Array(spans.length);
    this.#returnOf = new Int32Array(spans.length);
    this.#isOut = new Uint8Array(spans.length);
    for (let entry = 0; entry < size; entry += 1) {
      this.#next[entry] = (entry + 1) % size;
      this.#previous[entry] = (entry + size - 1) % size;
      const moment = moments[entry - 1];
      if (moment === undefined) continue;
      this.#entries[entry] = moment.code;
      if (moment.code >= 0) this.#callOf[moment.code] = entry;
      else this.#returnOf[~moment.code] = entry;
    }
    this.knownCount = spans.filter((span) => span.returnUs !== undefined).length;
    this.#knownLeft = this.knownCount;
    this.#previousOfClass = previousOfClass(spans);
  }

  get knownLeft(): number {
    return this.#knownLeft;
  }

  /** The first entry, or END if the list is empty. */
  get first(): number {
    return this.#next[END] as number;
  }

  after(entry: number): number {
    return this.#next[entry] as number;
  }

  /**
   * Whether the entry is a call. Any operation whose call precedes the first return in the list may be placed
   * next.
   */
  isCall(entry: number): boolean {
    return entry !== END && (this.#entries[entry] as number) >= 0;
  }

  operationOf(callEntry: number): number {
    return this.#entries[callEntry] as number;
  }

  isUnknown(operation: number): boolean {
    return this.#returnOf[operation] === END;
  }

  isFirstOfClass(unknown: number): boolean {
    const before = this.#previousOfClass[unknown] as number;
    return before < 0 || this.#isOut[before] === 1;
  }

  /** Unlinks the operation and returns the entry after its call. */
  takeOut(operation: number): number {
    const call = this.#callOf[operation] as number;
    const before = this.#previous[call] as number;
    this.#unlink(call);
    if (!this.isUnknown(operation)) {
      this.#unlink(this.#returnOf[operation] as number);
      this.#knownLeft -= 1;
    }
    this.#isOut[operation] = 1;
    return this.#next[before] as number;
  }

  /** Undoes `takeOut`. Operations must be put back in reverse order. */
  putBack(operation: number): void {
    if (!this.isUnknown(operation)) {
      this.#relink(this.#returnOf[operation] as number);
      this.#knownLeft += 1;
    }
    this.#relink(this.#callOf[operation] as number);
    this.#isOut[operation] = 0;
  }

  #unlink(entry: number): void {
    const before = this.#previous[entry] as number;
    const after = this.#next[entry] as number;
    this.#next[before] = after;
    this.#previous[after] = before;
  }

  #relink(entry: number): void {
    this.#next[this.#previous[entry] as number] = entry;
    this.#previous[this.#next[entry] as number] = entry;
  }
}

function previousOfClass(spans: readonly Span[]): Int32Array {
  const last = new Map<number, number>();
  const found = new Int32Array(spans.length).fill(-1);
  for (const [operation, span] of spans.entries()) {
    if (span.returnUs !== undefined || span.effectClass < 0) continue;
    found[operation] = last.get(span.effectClass) ?? -1;
    last.set(span.effectClass, operation);
  }
  return found;
}

/** A position in the search: the set of operations already in the order, and the resulting state. */
interface Point<State> {
  readonly state: State;
  /**
   * A bit set of the operations with responses that are already in the order. It starts at 32-bit word
   * `knownFrom`, and the omitted earlier words have all bits set.
   */
  readonly known: Uint32Array;
  readonly knownFrom: number;
  readonly unknown: Uint32Array;
}

/**
 * The search positions (points) that were already visited. They are compared in full, so a hash collision
 * costs time but never gives a wrong result.
 */
class VisitedPoints<State> {
  /** The number of point comparisons so far. */
  compared = 0;
  readonly #model: SearchModel<State>;
  readonly #isUnknown: Uint8Array;
  /** For each operation, its bit index in `#known` if it has a response, and otherwise in `#unknown`. */
  readonly #place: Int32Array;
  readonly #known: Uint32Array;
  readonly #unknown: Uint32Array;
  readonly #points = new Map<number, Point<State>[]>();
  #hash = 0;

  constructor(spans: readonly Span[], model: SearchModel<State>) {
    this.#model = model;
    this.#isUnknown = new Uint8Array(spans.length);
    this.#place = new Int32Array(spans.length);
    let known = 0;
    let unknown = 0;
    for (const [operation, span] of spans.entries()) {
      const isUnknown = span.returnUs === undefined;
      this.#isUnknown[operation] = isUnknown ? 1 : 0;
      this.#place[operation] = isUnknown ? unknown++ : known++;
    }
    this.#known = new Uint32Array((known >>> 5) + 1);
    this.#unknown = new Uint32Array((unknown >>> 5) + 1);
  }

  toggle(operation: number): void {
    const place = this.#place[operation] as number;
    const words = this.#isUnknown[operation] === 1 ? this.#unknown : this.#known;
    words[place >>> 5] = (words[place >>> 5] as number) ^ (1 << (place & 31));
    if (words === this.#known) this.#hash ^= mixBits(place);
  }

  /**
   * Whether appending the operation leads to a search position that is still worth exploring, given those
   * already visited. If so, records that position as visited.
   */
  isNew(operation: number, state: State): boolean {
    this.toggle(operation);
    const hash = (this.#hash ^ mixBits(this.#model.hash(state))) >>> 0;
    const isNew = this.#keep(hash, state);
    this.toggle(operation);
    return isNew;
  }

  #keep(hash: number, state: State): boolean {
    const bucket = this.#points.get(hash);
    if (bucket?.some((point) => this.#covers(point, state))) return false;
    let from = 0;
    while (from < this.#known.length && this.#known[from] === 0xffffffff) from += 1;
    let to = this.#known.length;
    while (to > from && this.#known[to - 1] === 0) to -= 1;
    const point = {
      state,
      known: this.#known.slice(from, to),
      knownFrom: from,
      unknown: this.#unknown.slice(),
    };
    if (bucket === undefined) this.#points.set(hash, [point]);
    else bucket.push(point);
    return true;
  }

  /** Whether everything reachable from the current point was also reachable from the visited point. */
  #covers(point: Point<State>, state: State): boolean {
    this.compared += 1;
    for (let word = 0; word < this.#unknown.length; word += 1) {
      if (((point.unknown[word] as number) & ~(this.#unknown[word] as number)) !== 0) return false;
    }
    const to = point.knownFrom + point.known.length;
    for (let word = 0; word < this.#known.length; word += 1) {
      const there =
        word < point.knownFrom ? 0xffffffff : word < to ? (point.known[word - point.knownFrom] as number) : 0;
      if (there !== this.#known[word]) return false;
    }
    return this.#model.equal(point.state, state);
  }
}

/** Mixes the bits of a 32-bit value (the MurmurHash3 finaliser). */
function mixBits(value: number): number {
  let bits = Math.imul((value + 0x9e3779b9) ^ ((value + 0x9e3779b9) >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return bits ^ (bits >>> 16);
}

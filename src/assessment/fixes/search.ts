/**
 * The one search for changes, which `--try-fixes` and the search for designs share.
 *
 * It pursues the worst problem (pursuit.ts), and then the next. When none is left, it drops every change that is not needed, and
 * assesses the result fully. What that finds is the next problem. An ordinary operation that a candidate blocks is one more
 * problem of that candidate, so the pursuit either removes it or takes the change back.
 *
 * The changes that the manifests speak against (remedies/safety.ts) wait until all others have been tried for every problem.
 * The search then continues with them, and returns both results.
 */
import { assert, present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.js";
import type { ChangeSet, Move } from "../../remedies/fixes/change-set.js";
import { FIXES } from "../../remedies/fixes/table.js";
import { FIX_RANKS, type FixName } from "../../remedies/list/remedy.js";
import { orderedNeeds } from "./attempts.js";
import { type Aim, Pursuit, type PursuitProgress } from "./pursuit.js";
import {
  EVERYTHING,
  type EvaluateFix,
  type FixEvidence,
  type FixProblem,
  type FixTrial,
  type FixTrialScope,
  INVALID,
  type OpenIn,
  OWN_RUNS,
  type Steps,
  scopeOf,
  TrialLog,
  worseThan,
} from "./trials.js";

/** The candidates that the search may try on its way forward. Dropping changes does not count. */
export const CANDIDATES_MAX = 60;

/** The changes that the manifests speak against get at least this many, however many the others have used. */
const UNSAFE_CANDIDATES_MIN = 10;

export interface FixSearchResult<Found extends FixEvidence>
  extends Pick<PursuitProgress<Found>, "obstacles"> {
  /** The candidates with changes that the search recommends, each with its deepest trial. */
  readonly chosen: readonly FixTrial<Found>[];
  /** In a search for a PASS: a candidate that does better than the chosen one, but has a change that the manifests speak against. */
  readonly unsafe?: FixTrial<Found> | undefined;
  readonly trials: readonly FixTrial<Found>[];
  readonly stoppedBy: "limit" | "interrupt" | null;
}

/** `pass` asks for one candidate without problems, and `gain` for one candidate for each fix that makes a problem smaller. */
export async function searchFixes<Found extends FixEvidence>(
  original: ChangeSet,
  evaluate: EvaluateFix<Found>,
  goal: "pass" | "gain",
): Promise<FixSearchResult<Found>> {
  const log = new TrialLog<Found>();
  const progress: PursuitProgress<Found> = {
    log,
    budget: CANDIDATES_MAX,
    // A ranking writes no patch.
    triesUnsafe: goal === "gain",
    withUnsafeLeft: new Set(),
    seen: [],
    lackingNodes: new Set(),
    obstacles: [],
  };
  const search = new FixSearcher(progress);
  const isComplete = await log.run(
    goal === "pass" ? search.follow(original) : search.rank(original),
    evaluate,
  );
  const left = problemsLeft(log.trials, (search.unsafe ?? search.chosen.at(-1))?.candidate ?? original);
  return {
    chosen: search.chosen.filter(({ candidate }) => candidate.moves.length > 0),
    unsafe: search.unsafe,
    trials: log.trials,
    obstacles: progress.obstacles,
    stoppedBy: !isComplete ? "interrupt" : progress.budget === 0 && left.length > 0 ? "limit" : null,
  };
}

/** Returns the problems that any trial of the candidate has shown. */
export function problemsLeft(trials: readonly FixTrial[], { key }: ChangeSet): FixProblem[] {
  const problems = trials.flatMap(({ candidate, found }) => (candidate.key === key ? found.problems : []));
  return [...new Map(problems.map((problem) => [problem.key, problem])).values()];
}

class FixSearcher<Found extends FixEvidence> {
  chosen: FixTrial<Found>[] = [];
  unsafe: FixTrial<Found> | undefined;
  readonly #progress: PursuitProgress<Found>;
  readonly #log: TrialLog<Found>;
  /** The size of each problem that has no solution. */
  readonly #accepted = new Map<string, number>();
  /** The changes that only the challenge shows to be needed, with the failures under which it does. */
  readonly #challenged = new Map<Move, FixTrialScope>();
  readonly #openIn: OpenIn = (trial) => worseThan(this.#accepted, trial);

  constructor(progress: PursuitProgress<Found>) {
    this.#progress = progress;
    this.#log = progress.log;
  }

  *follow(original: ChangeSet): Steps<Found, void> {
    const progress = this.#progress;
    const safe = yield* this.#settled(original);
    this.chosen = [safe];
    const reopened = [...progress.withUnsafeLeft].filter((key) => this.#accepted.has(key));
    if (reopened.length === 0) return;
    for (const key of reopened) this.#accepted.delete(key);
    progress.triesUnsafe = true;
    progress.budget = Math.max(progress.budget, UNSAFE_CANDIDATES_MIN);
    const further = yield* this.#settled(safe.candidate);
    if (!further.candidate.isPatchable()) this.unsafe = further;
  }

  /** Pursues every problem that is not accepted, and returns the full assessment of the result. */
  *#settled(start: ChangeSet): Steps<Found, FixTrial<Found>> {
    let current = yield* this.#log.tried(start, [OWN_RUNS, EVERYTHING], this.#openIn);
    for (let isDone = false; !isDone; ) {
      const [target] = this.#openIn(current);
      assert(target?.blocked === undefined, "no pursuit ends with a change that blocks an operation");
      current = yield* target ? this.#solved(current, target) : this.#confirmed(current.candidate);
      isDone = target === undefined && this.#openIn(current).length === 0;
    }
    return current;
  }

  *rank(original: ChangeSet): Steps<Found, void> {
    const start = yield* this.#log.tried(original, [OWN_RUNS], this.#openIn);
    const done = new Set<FixName>();
    for (const target of start.found.problems) {
      const openIn: OpenIn = ({ found }) =>
        found.problems.filter(({ key, size, blocked }) =>
          key === target.key ? !isClearlyLower(size, target.size) : key === INVALID.key || blocked,
        );
      for (const { fix } of orderedNeeds(target, new Set())) {
        if (done.has(fix)) continue;
        done.add(fix);
        const siblingsIn: OpenIn = ({ found }) =>
          found.problems.filter(({ failure }) => failure === target.failure);
        const gained = yield* new Pursuit(this.#progress, {
          target,
          openIn,
          siblingsIn,
          unblocksWith: "anyFix",
        }).from(start, fix);
        if (gained === undefined) continue;
        const reached = gained.found.problems.find(({ key }) => key === target.key)?.size ?? 0;
        const lostIn: OpenIn = (trial) => [
          ...openIn(trial),
          ...trial.found.problems.filter(
            ({ key, size }) => key === target.key && isClearlyLower(reached, size),
          ),
        ];
        const { candidate } = gained;
        const lean = yield* this.#dropped(
          candidate,
          candidate.moves,
          () => [scopeOf("runs", [target]), OWN_RUNS],
          lostIn,
        );
        if (this.chosen.some((one) => one.candidate.key === lean.key)) continue;
        // A change can seem to help only because its own runs had lucky placements.
        this.chosen.push(yield* this.#log.tried(lean, [EVERYTHING], openIn));
      }
    }
  }

  /** Returns a trial without the target. Otherwise the target is accepted, as small as it can be made. */
  *#solved(start: FixTrial<Found>, target: FixProblem): Steps<Found, FixTrial<Found>> {
    const known = new Map([
      ...this.#accepted,
      ...start.found.problems.map(({ key, size }) => [key, size] as const),
    ]);
    // The challenge reports one culprit at a time, so its new findings are not the fault of a change.
    const harmsIn: OpenIn = (trial) => (trial.scope.depth === "challenge" ? [] : worseThan(known, trial));
    const pursuitOf = (avoided: OpenIn, unblocksWith: Aim["unblocksWith"]): Pursuit<Found> => {
      const openIn: OpenIn = (trial) => [
        ...new Set([
          ...avoided(trial),
          ...harmsIn(trial),
          ...trial.found.problems.filter(({ key }) => key === target.key),
        ]),
      ];
      return new Pursuit(this.#progress, { target, openIn, siblingsIn: this.#openIn, unblocksWith });
    };
    const scope = scopeOf(start.scope.depth, this.#openIn(start));
    const old = this.#log.of(start.candidate).flatMap(({ found }) => found.uncovered ?? []);
    const addedIn: OpenIn = ({ found }) =>
      (found.uncovered ?? []).filter(({ key }) => old.every((one) => one.key !== key));
    const [careful, pursuit] = [
      pursuitOf(addedIn, "rolloutLimits"),
      pursuitOf(target.isMinor ? addedIn : () => [], "anyFix"),
    ];
    // The second pursuit repeats the known trials, unless one of them was refused for such a harm or blocked an operation.
    let next = (yield* careful.from(start)) ?? (yield* pursuit.from(start));
    // A round of known trials counts too, so that the search always ends.
    if (next !== undefined && this.#progress.budget > 0) this.#progress.budget--;
    if (next === undefined) {
      const { nearest } = pursuit;
      const whole = nearest && (yield* this.#log.tried(nearest.trial.candidate, [OWN_RUNS], harmsIn));
      const isKept = nearest !== undefined && whole !== undefined && harmsIn(whole).length === 0;
      this.#accepted.set(target.key, isKept ? nearest.size : target.size);
      next = isKept ? whole : start;
    }
    if (scope.depth === "challenge")
      for (const move of next.candidate.moves.slice(start.candidate.moves.length))
        this.#challenged.set(move, scope);
    return next;
  }

  /** Drops the changes that are not needed, and returns the full assessment, or the first trial with an open problem. */
  *#confirmed(candidate: ChangeSet): Steps<Found, FixTrial<Found>> {
    const [log, openIn] = [this.#log, this.#openIn];
    if (candidate.moves.length === 0) return yield* log.tried(candidate, [EVERYTHING], openIn);
    const { seen } = this.#progress;
    const cheap = [scopeOf("runs", seen), OWN_RUNS, scopeOf("seeds", seen)];
    const trial = yield* log.tried(candidate, cheap, openIn);
    if (openIn(trial).length > 0) return trial;
    const plain = candidate.moves.filter((move) => !this.#challenged.has(move));
    const lean = yield* this.#dropped(candidate, plain, () => cheap, openIn);
    const full = yield* log.tried(lean, [EVERYTHING], openIn);
    if (openIn(full).length > 0) {
      // What was dropped may be what the challenge misses.
      const scope = scopeOf("challenge", openIn(full));
      if (lean.key === candidate.key || openIn(yield* log.tried(candidate, [EVERYTHING], openIn)).length > 0)
        return full;
      for (const move of plain) if (!lean.moves.includes(move)) this.#challenged.set(move, scope);
      return yield* this.#confirmed(candidate);
    }
    const others = lean.moves.filter((move) => this.#challenged.has(move));
    const scopesFor = (move: Move): FixTrialScope[] => [
      ...cheap,
      this.#challenged.get(move) ?? EVERYTHING,
      EVERYTHING,
    ];
    const leaner = yield* this.#dropped(lean, others, scopesFor, openIn);
    return leaner === lean ? full : yield* this.#confirmed(leaner);
  }

  /** What is unsafe goes first, then what costs money, then the timers, and among equals the later change. */
  *#dropped(
    candidate: ChangeSet,
    moves: readonly Move[],
    scopesFor: (move: Move) => readonly FixTrialScope[],
    openIn: OpenIn,
  ): Steps<Found, ChangeSet> {
    const isOpen = (trial: FixTrial): boolean => openIn(trial).length > 0;
    const isUnsafe = (move: Move): boolean => !candidate.isPatchable(candidate.without(move));
    const rankOf = (move: Move): number => FIX_RANKS[move.wanted.fix];
    const unsafe = candidate.isPatchable() ? [] : moves.filter(isUnsafe);
    const others = moves.filter((move) => !unsafe.includes(move));
    const ordered = [...unsafe, ...others.toReversed().sort((a, b) => rankOf(b) - rankOf(a))];
    // The units of an amount are dropped in batches, so that an estimate which was far too high takes few trials.
    const batches = [
      ...groupedBy(ordered, (move) => (FIXES[move.wanted.fix].units ? move.alternative : move)).values(),
    ];
    let kept = candidate;
    for (let batch = batches.shift(); batch !== undefined; batch = batches.shift()) {
      const without = batch.reduce((one, move) => one.without(move), kept);
      const scopes = scopesFor(present(batch[0], "a batch has a move"));
      const isNeeded =
        without.key !== kept.key &&
        (!without.isPatchable(kept) ||
          this.#log.of(without).some(isOpen) ||
          isOpen(yield* this.#log.tried(without, scopes, openIn)));
      if (!isNeeded) kept = without;
      else
        batches.unshift(
          ...partsOf(
            batch,
            batch.some((move) => this.#challenged.has(move)),
          ),
        );
    }
    // A change can have been needed only because of one that was dropped after it.
    const left = moves.filter((move) => kept.moves.includes(move));
    return kept === candidate ? kept : yield* this.#dropped(kept, left, scopesFor, openIn);
  }
}

/**
 * Splits a batch that is needed. An amount for a risk is only split by its objects: the last unit that the samples of one seed
 * do not need is the one that those of another seed miss.
 */
function partsOf(batch: readonly Move[], isForRisk: boolean): Move[][] {
  const parts = isForRisk
    ? [...groupedBy(batch, ({ wanted }) => wanted.subject).values()]
    : [batch.slice(0, batch.length / 2), batch.slice(batch.length / 2)];
  return batch.length > 1 && parts.length > 1 ? parts : [];
}

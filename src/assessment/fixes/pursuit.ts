/**
 * Pursues one problem. It applies the first remedy for its cause, and repeats the failures that missed. It then follows what that
 * brings to light, such as a replica that finds no node, and takes the change back if that leads nowhere.
 */

import { isClearlyLower } from "../../experiments/statistics/clearly-better.js";
import type { ChangeSet } from "../../remedies/fixes/change-set.js";
import { FIXES } from "../../remedies/fixes/table.js";
import type { FixName } from "../../remedies/list/remedy.js";
import { attemptsFor, type FixAttempt, hasLostCause, orderedNeeds } from "./attempts.js";
import {
  EVERYTHING,
  type FixEvidence,
  type FixProblem,
  type FixTrial,
  type FixTrialScope,
  type OpenIn,
  OWN_RUNS,
  type Steps,
  scopeOf,
  type TrialLog,
} from "./trials.js";

/** An amount may be raised this often in a row without a measured gain, because an outage that lasts has no length. */
const STALLS_MAX = 2;

/** What the pursuits of one search share. */
export interface PursuitProgress<Found extends FixEvidence> {
  readonly log: TrialLog<Found>;
  /** The number of candidates that may still be tried. */
  budget: number;
  /** Whether changes that the manifests speak against are tried. */
  triesUnsafe: boolean;
  /** The keys of the pursued problems for which such a change was left out. */
  readonly withUnsafeLeft: Set<string>;
  /** The problems that were pursued, or repeated with them. */
  readonly seen: FixProblem[];
  /** The workloads for which more nodes have been a remedy. */
  readonly lackingNodes: Set<string>;
  /** Why a remedy was not simulated, in full sentences, with the key of the pursued problem. */
  readonly obstacles: { readonly text: string; readonly problem: string }[];
}

export interface Aim {
  readonly target: FixProblem;
  /** What must be gone: the target, and what the changes have made worse. */
  readonly openIn: OpenIn;
  /** The problems that may have the same remedy, and whose failures are repeated too. */
  readonly siblingsIn: OpenIn;
  /** What may make up for a change that blocks an operation: only the limits of a rollout, which cost nothing, or any fix. */
  readonly unblocksWith: "rolloutLimits" | "anyFix";
}

export class Pursuit<Found extends FixEvidence> {
  /** The trial in which the target was smallest, and nothing else was open. */
  nearest: { readonly trial: FixTrial<Found>; readonly size: number } | undefined;
  readonly #progress: PursuitProgress<Found>;
  readonly #aim: Aim;
  readonly #visited = new Set<string>();
  /** The names of the changes that have blocked an operation, which they would do again on top of any other. */
  readonly #blocking = { alone: new Set<string>(), candidate: new Set<string>() };

  constructor(progress: PursuitProgress<Found>, aim: Aim) {
    this.#progress = progress;
    this.#aim = aim;
  }

  /** Returns a trial of all failures without open problems, or undefined. With `only`, the first change is one of that fix. */
  *from(trial: FixTrial<Found>, only?: FixName, stalls = 0): Steps<Found, FixTrial<Found> | undefined> {
    const { log, seen } = this.#progress;
    const { openIn, siblingsIn } = this.#aim;
    const { candidate, scope } = trial;
    const [problem] = openIn(trial);
    if (problem === undefined) {
      const isWhole = scope.depth === "challenge" || (scope.depth === "runs" && scope.failures === undefined);
      return isWhole ? trial : yield* this.from(yield* log.tried(candidate, [OWN_RUNS], openIn));
    }
    const isLimited = problem.blocked !== undefined && this.#aim.unblocksWith === "rolloutLimits";
    if (isLimited && problem.blocked.kind !== "rollout") return undefined;
    const siblings = [problem, ...siblingsIn(trial)];
    seen.push(...siblings);
    for (const attempt of this.#attempts(trial, problem, siblings, isLimited ? "unblockRollout" : only)) {
      const next = yield* log.tried(attempt.candidate, scopesFor(scope, siblings), openIn);
      const effect = this.#effectOf(attempt, problem, next);
      if (effect === "none" && !(FIXES[attempt.wanted.fix].units && stalls < STALLS_MAX)) continue;
      const solved = yield* this.from(next, undefined, effect === "none" ? stalls + 1 : 0);
      // After a gain, the other remedies have been tried on top of this one.
      if (solved !== undefined || effect === "gain") return solved;
    }
    return undefined;
  }

  *#attempts(
    { candidate }: FixTrial,
    problem: FixProblem,
    siblings: readonly FixProblem[],
    only?: FixName,
  ): Generator<FixAttempt> {
    const progress = this.#progress;
    const { lackingNodes, obstacles } = progress;
    for (const { fix, subject } of siblings.flatMap(({ needs }) => needs()))
      if (fix === "nodes") lackingNodes.add(subject);
    const needsOf = (one: FixProblem) =>
      orderedNeeds(one, lackingNodes).filter(({ fix }) => fix === (only ?? fix));
    const others = siblings.flatMap((one) => needsOf(one).slice(0, 1));
    const onObstacle = (text: string): number => obstacles.push({ text, problem: this.#aim.target.key });
    for (const attempt of attemptsFor(needsOf(problem), others, candidate, onObstacle)) {
      if (attempt.isUnsafe && !progress.triesUnsafe) {
        progress.withUnsafeLeft.add(this.#aim.target.key);
        return;
      }
      // The same change to another object may be what blocks an operation, so the change is then tried alone.
      for (const extent of ["candidate", "alone"] as const) {
        const next = attempt[extent];
        if (progress.budget === 0) return;
        if (this.#blocking[extent].has(attempt.name)) continue;
        if (!this.#visited.has(next.key)) {
          this.#visited.add(next.key);
          if (progress.log.of(next).length === 0) progress.budget--;
          yield { ...attempt, candidate: next };
        }
        if (problem.blocked || !this.#blocksOperation(next)) break;
        this.#blocking[extent].add(attempt.name);
      }
    }
  }

  #blocksOperation(candidate: ChangeSet): boolean {
    return this.#progress.log
      .of(candidate)
      .some(({ found }) => found.problems.some(({ blocked }) => blocked));
  }

  /** A `gain` makes the target clearly smaller and nothing worse. `other` is any other sign that the change has had an effect. */
  #effectOf({ wanted }: FixAttempt, problem: FixProblem, trial: FixTrial<Found>): "gain" | "other" | "none" {
    const open = this.#aim.openIn(trial);
    const same = open.find(({ key }) => key === problem.key);
    if (same === undefined) return "other";
    if (!isClearlyLower(same.size, problem.size)) return hasLostCause(wanted, same) ? "other" : "none";
    if (open.some(({ key }) => key !== this.#aim.target.key)) return "other";
    if (isClearlyLower(same.size, this.nearest?.size ?? this.#aim.target.size))
      this.nearest = { trial, size: same.size };
    return "gain";
  }
}

/**
 * Returns the scopes in which the problems show, from the cheapest on. A challenge is not limited to their failures, because
 * sampling takes much of its time, and a candidate that passes it needs the whole.
 */
function scopesFor({ depth }: FixTrialScope, problems: readonly FixProblem[]): FixTrialScope[] {
  const own = scopeOf("runs", problems);
  return { runs: [own], seeds: [own, scopeOf("seeds", problems)], challenge: [own, OWN_RUNS, EVERYTHING] }[
    depth
  ];
}

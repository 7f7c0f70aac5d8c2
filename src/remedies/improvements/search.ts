/**
 * Searches for the changes that improve the recovery from a scenario's failures.
 *
 * `seatrial check` looks for the first change that removes a finding. An outage is usually only shortened, by several
 * changes that can mask each other, so this search measures all of them, in three steps:
 *
 * 1. Each remedy is tried alone, from its smallest alternative on, until its cause is gone and nothing is worse.
 * 2. Each change is extended by the remedy for what then ends the same outages.
 * 3. While the best change misses an objective, the others are added to it.
 *
 * Every change is simulated with the seeds of the original runs, and screened first (screening.ts).
 */

import { isDeepEqual } from "../../base/units/plain-data.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import type { ValidatedScenario } from "../../experiments/input/open-scenario.js";
import { addedResources } from "../manifests/added-resources.js";
import { bestFirst, comparedAs, effectsBetween, isCloser, missedIn, type VersionResults } from "./effects.js";
import type { EditedFiles } from "./files.js";
import { type Need, needsOf } from "./needs.js";
import type { Change, Proposal } from "./remedies/remedy.js";
import { type FailureNames, failuresToScreen, screenedEffects } from "./screening.js";
import type { FieldEdit, Improvement, Improvements, UnhelpfulChange } from "./types.js";

/** Each change can take as long as the scenario itself. */
export const CHANGES_MAX = 24;
/** The first two steps leave the rest to the third, which looks for a way to meet all objectives. */
const EARLY_CHANGES_MAX = 18;

/**
 * Simulates one version of the files under some failures, or under all, and repeats no run of an earlier call. It
 * returns the error of a failed run, or undefined if it was interrupted.
 */
export type SimulateFailures = (
  failures?: FailureNames,
) => Promise<VersionResults | { readonly error: string } | undefined>;

/** `count` numbers the changes from 1. */
export type Simulate = (
  scenario: Pick<ValidatedScenario, "compiled" | "objectives">,
  count: number,
  files: EditedFiles,
) => SimulateFailures;

interface Move {
  readonly need: Need;
  readonly proposal: Proposal;
}

/** The files after some moves, and what the simulation made of them. */
interface State {
  readonly moves: readonly Move[];
  readonly trial: VersionResults;
  readonly improvement: Improvement;
  /** Set if screening discarded the change. `trial` then has only the runs of those failures. */
  readonly screened?: UnhelpfulChange["screened"];
}

type Measured = Pick<State, "trial" | "screened"> & Pick<Improvement, "missed" | "better" | "worse">;

/** Without `screens`, every change is simulated under all failures, which is the reference for the tests. */
export async function findImprovements(
  files: EditedFiles,
  original: VersionResults,
  simulate: Simulate,
  screens: boolean,
): Promise<Improvements> {
  const search = new Search(files, original, simulate, screens);
  const singles: State[] = [];
  for (const need of needsOf(original)) singles.push(...(await search.tryRemedy([], need)));
  for (const single of bestFirst(singles)) await extend(single, original, search);
  search.limit = CHANGES_MAX;
  await combine(search);
  return search.result();
}

/** Tries the change together with the first remedy that then applies to the same outages. */
async function extend(
  { moves, trial, screened }: State,
  original: VersionResults,
  search: Search,
): Promise<void> {
  const outages = moves.flatMap(({ need }) => [...need.outages]);
  // Under the failures that were not simulated, the original runs show which objects need a remedy.
  const elsewhere = screened === undefined ? [] : needsOf(original);
  for (const need of needsOf(trial)) {
    if (!outages.some((one) => need.outages.has(one))) continue;
    const whole = joinedNeed(need, elsewhere);
    if ((await search.tryRemedy(moves, whole)).length > 0) return;
  }
}

function joinedNeed(need: Need, others: readonly Need[]): Need {
  const other = others.find(({ remedy }) => remedy === need.remedy);
  return other === undefined
    ? need
    : { ...need, subjects: [...new Set([...other.subjects, ...need.subjects])] };
}

/** Starts with the simplest change that misses the fewest objectives, and adds whatever brings it closer to them. */
async function combine(search: Search): Promise<void> {
  const [first, ...others] = bestFirst(search.helpful()).toSorted(
    (a, b) => a.improvement.missed - b.improvement.missed || a.moves.length - b.moves.length,
  );
  if (first === undefined) return;
  let best = first;
  const adopt = (states: readonly State[]): void => {
    const closer = states.filter(({ trial, screened }) => !screened && isCloser(best.trial, trial));
    best = bestFirst(closer)[0] ?? best;
  };
  const isWanted = ({ need }: Move): boolean =>
    needsOf(best.trial).some(({ remedy, isMissed }) => isMissed && remedy === need.remedy);
  for (const { moves } of others) {
    const added = moves.filter(({ need }) => !hasRemedy(best.moves, need));
    if (added.some(isWanted)) adopt([(await search.tryMoves([...best.moves, ...added])) ?? []].flat());
  }
  // A change can bring a cause to light that no earlier run had.
  for (let last: State | undefined; last !== best; ) {
    last = best;
    for (const need of needsOf(last.trial))
      if (need.isMissed && best.improvement.missed > 0) adopt(await search.tryRemedy(best.moves, need));
  }
}

/** Simulates each set of edits at most once, and records what it could not simulate. */
class Search {
  limit = EARLY_CHANGES_MAX;
  readonly #files: EditedFiles;
  readonly #original: VersionResults;
  readonly #simulate: Simulate;
  readonly #screens: boolean;
  readonly #states = new Map<string, State | undefined>();
  readonly #notTried = new Set<string>();
  #stoppedBy: Improvements["stoppedBy"] = null;

  constructor(files: EditedFiles, original: VersionResults, simulate: Simulate, screens: boolean) {
    this.#files = files;
    this.#original = original;
    this.#simulate = simulate;
    this.#screens = screens;
  }

  /** Returns the alternatives that were simulated on top of `moves`. */
  async tryRemedy(moves: readonly Move[], need: Need): Promise<State[]> {
    const states = new Set<State>();
    for (const proposal of hasRemedy(moves, need) ? [] : need.remedy) {
      const state = await this.tryMoves([...moves, { need, proposal }]);
      if (state === undefined) continue;
      states.add(state);
      const remains = needsOf(state.trial).some(({ remedy }) => remedy === need.remedy);
      if (!remains && state.improvement.worse.every(({ failure }) => failure === null)) break;
    }
    return [...states];
  }

  /** Returns undefined if a move does not apply, or if the search has stopped. */
  async tryMoves(moves: readonly Move[]): Promise<State | undefined> {
    let files = this.#files;
    const changes: Change[] = [];
    const { model, runs } = this.#original;
    const waits = runs
      .flatMap(({ conditions = [] }) => conditions)
      .filter(({ condition }) => condition === "unscheduled");
    const fullClusters = new Set(waits.flatMap(({ cluster }) => cluster ?? []));
    const causes = runs.flatMap((run) => run.causes ?? []);
    for (const { need, proposal } of moves) {
      const change = proposal({ files, model, subjects: need.subjects, causes, fullClusters });
      if (change !== undefined && "obstacle" in change) this.#notTried.add(change.obstacle);
      if (change === undefined || "obstacle" in change) return undefined;
      changes.push(change);
      files = files.with(change.edits);
    }
    const edits = files.fieldEdits();
    const key = edits
      .map((edit) => JSON.stringify(edit))
      .sort()
      .join();
    if (this.#states.has(key)) return this.#states.get(key);
    const summaries = changes.map(({ summary }) => summary);
    if (this.#states.size >= this.limit) this.#stoppedBy ??= "limit";
    if (this.#states.size >= this.limit || this.#stoppedBy === "interrupt") return undefined;
    const measured = await this.#measure(files, moves, edits).catch((error: unknown) => {
      if (error instanceof BadInput) return { error: error.message };
      throw error;
    });
    let state: State | undefined;
    if (measured === undefined) this.#stoppedBy = "interrupt";
    else if ("error" in measured)
      this.#notTried.add(`"${summaries.join(" + ")}" could not be simulated: ${measured.error}`);
    else {
      const { trial, screened, ...effects } = measured;
      const cost = this.#costOf(moves, files, trial);
      const caveats = [...new Set(changes.flatMap(({ caveats }) => caveats))];
      const improvement = { changes: summaries, edits, ...effects, cost, caveats, recovery: trial.table };
      state = { moves, trial, improvement, screened };
    }
    this.#states.set(key, state);
    return state;
  }

  /** Returns the changes that are better in some respect than the original files, and than each simpler change. */
  helpful(): State[] {
    const kept: State[] = [];
    for (const state of this.#confirmed().sort(
      (a, b) => a.improvement.edits.length - b.improvement.edits.length,
    )) {
      const simpler = kept
        .filter((one) => isPartOf(one, state.moves, state.improvement.edits))
        .map(({ trial }) => trial);
      const gainsOver = (other: VersionResults): boolean =>
        effectsBetween(other, state.trial).better.length > 0;
      if ([this.#original, ...simpler].every(gainsOver)) kept.push(state);
    }
    return kept;
  }

  result(): Improvements {
    const helpful = bestFirst(this.helpful());
    const others = this.#simulated().filter((one) => !helpful.includes(one));
    return {
      missed: missedIn(this.#original),
      helpful: helpful.map(({ improvement }) => improvement),
      unhelpful: others.map(({ improvement: { changes, better, worse }, screened }) => ({
        changes,
        better,
        worse,
        ...(screened && { screened }),
      })),
      unfixed: missedFailures(this.#original).filter((failure) =>
        this.#confirmed().every(({ trial }) => missedFailures(trial).includes(failure)),
      ),
      editedFields: [
        ...new Set(
          this.#simulated().flatMap(({ improvement }) =>
            improvement.edits.map(({ path }) => String(path.at(-1))),
          ),
        ),
      ],
      notTried: [...this.#notTried],
      stoppedBy: this.#stoppedBy,
    };
  }

  #simulated(): State[] {
    return [...this.#states.values()].filter((one) => one !== undefined);
  }

  /** The changes that were simulated under all failures. */
  #confirmed(): State[] {
    return this.#simulated().filter(({ screened }) => screened === undefined);
  }

  async #measure(
    files: EditedFiles,
    moves: readonly Move[],
    edits: readonly FieldEdit[],
  ): Promise<Measured | { readonly error: string } | undefined> {
    const simulate = this.#simulate(await files.compile(), this.#states.size + 1, files);
    // To be helpful, the change must gain over each of its helpful parts. The largest is the hardest to beat.
    const part = this.helpful().findLast((one) => isPartOf(one, moves, edits));
    const base = part?.trial ?? this.#original;
    const added = moves.filter((move) => !part?.moves.some((one) => isSameMove(one, move)));
    const needs = added.map(({ need }) => need);
    const failures = this.#screens ? failuresToScreen(base, needs, part?.improvement.worse) : undefined;
    if (failures !== undefined) {
      const trial = await simulate(failures);
      if (trial === undefined || "error" in trial) return trial;
      if (screenedEffects(base, trial, failures).better.length === 0) {
        const screened = { failures: [...failures], against: part?.improvement.changes ?? [] };
        return {
          trial,
          screened,
          missed: missedIn(base),
          ...screenedEffects(this.#original, trial, failures),
        };
      }
    }
    const trial = await simulate();
    if (trial === undefined || "error" in trial) return trial;
    return { trial, missed: missedIn(trial), ...effectsBetween(this.#original, trial) };
  }

  #costOf(moves: readonly Move[], files: EditedFiles, { model }: VersionResults): Improvement["cost"] {
    const added = (count: (one: VersionResults["model"]) => number): number =>
      count(model) - count(this.#original.model);
    const subjects = moves.flatMap(({ need }) => need.subjects);
    return {
      ...addedResources(subjects, this.#files, files),
      nodes: added(
        ({ topology }) => topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined).length,
      ),
      etcdMembers: added(({ controlPlane }) => controlPlane.etcd.members.length),
    };
  }
}

function missedFailures(trial: VersionResults): string[] {
  const missed = trial.table.failures.filter(({ result }) => result === "missed");
  return [...new Set(missed.map(({ failure }) => comparedAs(failure, trial)))];
}

function isSameMove(a: Move, b: Move): boolean {
  return a.proposal === b.proposal && isDeepEqual(a.need.subjects, b.need.subjects);
}

function hasRemedy(moves: readonly Move[], { remedy }: Need): boolean {
  return moves.some(({ need }) => need.remedy === remedy);
}

/** Whether a change has all remedies of the part, if only as other alternatives, or all its edits. */
function isPartOf(part: State, moves: readonly Move[], edits: readonly FieldEdit[]): boolean {
  return (
    part.moves.every(({ need }) => hasRemedy(moves, need)) ||
    part.improvement.edits.every((edit) => edits.some((one) => isDeepEqual(one, edit)))
  );
}

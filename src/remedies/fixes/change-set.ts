/** The user's files with a sequence of changes. A change is kept as its proposal, so that an earlier one can be dropped. */

import { assert, present } from "../../base/assert.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import { listText } from "../../base/words.ts";
import { distinctQuestions, mayWrite, type Question, questionText } from "../safety.ts";
import type { EditedFiles } from "./files.ts";
import type { Alternative, Change, DiagnosedNeed } from "./fix.ts";
import { changedQuestion } from "./question.ts";
import { type Revision, type Revisions, revisedChange, revisionKey } from "./revisions.ts";
import { FIXES } from "./table.ts";

/** One step of a search: an alternative of a fix, chosen for a need. Each of its proposals gives a {@link Change} of the files. */
export interface Move {
  readonly wanted: DiagnosedNeed;
  readonly alternative: Alternative;
}

/** All changes to one object, merged into a single change. */
export interface ShownChange extends Change {
  /** The moves that were merged into this change. */
  readonly moves: readonly Move[];
  readonly parts: readonly MadeChange[];
}

export interface MadeChange {
  readonly move: Move;
  readonly change: Change;
}

/** Gets each reason for which a fix that applies cannot be simulated. */
export type OnObstacle = (obstacle: string) => void;

export class ChangeSet {
  readonly files: EditedFiles;
  readonly moves: readonly Move[];
  /** What the moves have done. */
  readonly #changes: readonly Change[];
  readonly #parent: ChangeSet | undefined;
  #revisions: Revisions;
  #key: string | undefined;

  constructor(files: EditedFiles, last?: { parent: ChangeSet; move: Move; changes: readonly Change[] }) {
    this.files = files;
    this.moves = last ? [...last.parent.moves, last.move] : [];
    this.#changes = last ? [...last.parent.#changes, ...last.changes] : [];
    this.#parent = last?.parent;
    this.#revisions = last ? last.parent.#revisions : new Map();
  }

  /** It is the same for the same edited files. */
  get key(): string {
    const sorted = (_: string, value: unknown): unknown =>
      isMapping(value)
        ? Object.fromEntries(
            Object.keys(value)
              .sort()
              .map((key) => [key, value[key]]),
          )
        : value;
    this.#key ??= this.files
      .editedObjects()
      .map(({ after }) => JSON.stringify(after, sorted))
      .sort()
      .join();
    return this.#key;
  }

  /** Whether the changes that it adds to `base` may enter a patch without `--unsafe-fixes`. */
  isPatchable(base?: ChangeSet): boolean {
    const known = base ? questionsIn(base.#changes).map(questionText) : [];
    const added = questionsIn(this.#changes).filter((question) => !known.includes(questionText(question)));
    return mayWrite(added, "patch");
  }

  /** Returns undefined if the first proposal does not apply. */
  with(wanted: DiagnosedNeed, alternative: Alternative, onObstacle?: OnObstacle): ChangeSet | undefined {
    const subjects = FIXES[wanted.fix].units?.({ ...wanted, files: this.files }) ?? [wanted.subject];
    const next = subjects.reduce<ChangeSet>(
      (one, subject) => one.#after({ wanted: { ...wanted, subject }, alternative }, onObstacle),
      this,
    );
    return next === this ? undefined : next;
  }

  without(move: Move): ChangeSet {
    if (this.#parent === undefined || !this.moves.includes(move)) return this;
    const last = this.moves.at(-1);
    return last === undefined || last === move ? this.#parent : this.#parent.without(move).#after(last);
  }

  /** Makes the moves again, with what the sources have rendered for some of their changes. */
  revised(revisions: ReadonlyMap<Change, Revision>): ChangeSet {
    if (revisions.size === 0) return this;
    const all = new Map(this.#revisions);
    for (const [change, revision] of revisions)
      all.set(revisionKey(change), { ...all.get(revisionKey(change)), ...revision });
    const start = new ChangeSet(this.files.original);
    start.#revisions = all;
    return this.moves.reduce((changes, move) => changes.#after(move), start);
  }

  /** Returns what one of its moves has done. */
  changesOf(move: Move): readonly Change[] {
    const parent = present(this.#parent, "the move is one of this set");
    return move === this.moves.at(-1) ? this.#changes.slice(parent.#changes.length) : parent.changesOf(move);
  }

  /** Whether it adds to `base` a change that no patch can make. */
  hasWorkByHand(base?: ChangeSet): boolean {
    const countIn = (changes: readonly Change[]): number =>
      changes.filter(({ isWorkByHand }) => isWorkByHand).length;
    return countIn(this.#changes) > (base ? countIn(base.#changes) : 0);
  }

  /** Returns the part that a patch can make. It also lacks a setting of a standby that people have yet to build, for example. */
  withoutWorkByHand(): ChangeSet {
    return this.keeping(({ change }) => !change.isWorkByHand);
  }

  /** Returns only these changes. Ask the result whether it {@link has} them, because one can need another. */
  only(changes: readonly ShownChange[]): ChangeSet {
    const parts = changes.flatMap((change) => change.parts);
    return this.keeping(({ move, change }) =>
      parts.some((part) => part.move === move && isSameChange(part.change, change)),
    );
  }

  has({ parts }: Pick<ShownChange, "parts">): boolean {
    return parts.every(
      ({ move, change }) =>
        this.moves.includes(move) && this.changesOf(move).some((other) => isSameChange(other, change)),
    );
  }

  /**
   * An edit can hold an index or a whole list that an earlier change has written. Each kept change is therefore proposed
   * again without the others, and is left out too if it then differs.
   */
  keeping(isKept: (made: MadeChange) => boolean): ChangeSet {
    const move = this.moves.at(-1);
    if (this.#parent === undefined || move === undefined) return this;
    const own = this.changesOf(move);
    const kept = own.filter((change) => isKept({ move, change }));
    const parent = this.#parent.keeping(isKept);
    if (parent === this.#parent && kept.length === own.length) return this;
    if (kept.length === 0) return parent;
    return parent.#after(move, undefined, (change) => kept.some((made) => isSameChange(made, change)));
  }

  /**
   * Returns the changes as they are shown: one for each object, and then one for the work by hand on each object. Whatever
   * `patched` lacks counts as work by hand.
   */
  shown(patched: ChangeSet = this.withoutWorkByHand()): ShownChange[] {
    const made = this.moves.flatMap((move) => this.changesOf(move).map((change) => ({ move, change })));
    const isPatched = (part: MadeChange): boolean => patched.has({ parts: [part] });
    const byObject = (changes: readonly MadeChange[]): ShownChange[] =>
      Array.from(Map.groupBy(changes, ({ change }) => change.of ?? change.topic ?? change).values(), merged);
    const byHand = byObject(made.filter((change) => !isPatched(change)));
    return [
      ...byObject(made.filter(isPatched)),
      ...byHand.map((change): ShownChange => ({ ...change, isWorkByHand: true })),
    ];
  }

  #after(move: Move, onObstacle?: OnObstacle, isWanted = (_: Change) => true): ChangeSet {
    let { files } = this;
    const changes: Change[] = [];
    for (const proposal of move.alternative) {
      const proposed = proposal({ ...move.wanted, files });
      const change =
        proposed && "edits" in proposed ? revisedChange(proposed, this.#revisions, files) : proposed;
      // Only the first proposal is needed, so a later one that no value can make must not turn a patch into work by hand.
      if (change && "whyByHand" in change && changes[0] && !changes[0].isWorkByHand) continue;
      if (change !== undefined && "edits" in change && change.edits.length > 0 && isWanted(change)) {
        const field = changedQuestion(files, change.edits);
        assert(field === undefined, `the fix ${move.wanted.fix} changes ${field}`);
        changes.push({ ...change, unblocks: move.wanted.unblocks });
        files = files.with(change.edits);
      } else if (changes.length === 0) {
        if (change !== undefined && "obstacle" in change) onObstacle?.(change.obstacle);
        return this;
      }
    }
    return new ChangeSet(files, { parent: this, move, changes });
  }
}

function isSameChange(a: Change, b: Change): boolean {
  return a.of === b.of && a.summary === b.summary && a.isWorkByHand === b.isWorkByHand;
}

function merged(made: readonly MadeChange[]): ShownChange {
  const all = made.map(({ change }) => change);
  const current = all.filter(
    (change, index) => !all.slice(index + 1).some(({ topic }) => topic && topic === change.topic),
  );
  const assumes = listText(
    current.flatMap((change) => change.assumes ?? []),
    Infinity,
  );
  const whyByHand = [...new Set(current.flatMap((change) => change.whyByHand ?? []))].join(" ");
  return {
    ...all[0],
    ...(whyByHand !== "" && { whyByHand }),
    summary: current.map(({ summary }) => summary).join(", "),
    edits: all.flatMap(({ edits }) => edits),
    sourceFiles: [...new Set(all.flatMap(({ sourceFiles = [] }) => sourceFiles))],
    caveats: [...new Set(current.flatMap(({ caveats }) => caveats))],
    // An objection to an earlier step holds for the steps that build on it.
    questions: distinctQuestions(
      questionsIn(
        all.filter((change) => current.includes(change) || !mayWrite(change.questions ?? [], "patch")),
      ),
    ),
    manualSteps: [...new Set(current.flatMap(({ manualSteps = [] }) => manualSteps))],
    ...(assumes !== "" && { assumes }),
    moves: [...new Set(made.map(({ move }) => move))],
    parts: made,
  };
}

/** For example `shop/api: replicas 1 -> 2, spread over zones`, or `By hand for shop/db: a backup every 1h`. */
export function changeText({
  of,
  summary,
  isWorkByHand,
}: Pick<Change, "of" | "summary" | "isWorkByHand">): string {
  if (isWorkByHand) return `By hand${of === undefined ? "" : ` for ${of}`}: ${summary}`;
  return of === undefined ? summary : `${of}: ${summary}`;
}

/** The costs of all changes come before their manual steps and questions. */
export function caveatsOf(changes: readonly Change[]): string[] {
  return [
    ...new Set([
      ...changes.flatMap(({ caveats }) => caveats),
      ...changes.flatMap(({ manualSteps = [] }) => manualSteps),
      ...questionsIn(changes).map(questionText),
    ]),
  ];
}

export function questionsIn(changes: readonly Change[]): Question[] {
  return changes.flatMap(({ questions = [] }) => questions);
}

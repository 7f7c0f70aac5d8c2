/**
 * The one state of what the user has opened. Each edit changes it at once, also one that is half typed or invalid. The steps of
 * a study, the browser's history, Undo and Download only read it.
 *
 * The state is an address, which names files and the changes to them, and what was typed since. write-study.ts moves the latter
 * into the files when a view needs them. That is no edit, so Undo still goes back one field at a time.
 */
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { RowCell } from "../study/messages.ts";
import type { ValueEntries } from "../values/messages.ts";
import type { SiteRow } from "../values/site-rows.ts";
import { type Address, NO_SELECTION, type Step, stepInAddress } from "./address.ts";

/** What the files do not have yet. */
export interface Typed {
  /** The tables and the user's own manifests. */
  readonly sources?: readonly TextFile[];
  /** The cells whose value replaces that of a fix, even if it is the one that the table had. */
  readonly cells?: readonly RowCell[];
  readonly sites?: readonly SiteRow[];
  readonly values?: ValueEntries;
}

export interface WorkState {
  readonly address: Address;
  readonly typed: Typed;
  /** Names what the user had entered and the study no longer has, until they dismiss it. */
  readonly losses: readonly string[];
}

export type Unwritten = Omit<WorkState, "address">;

interface Revision {
  readonly state: WorkState;
  /** Each edit has its own. */
  readonly number: number;
}

export class Work {
  #current: Revision;
  readonly #earlier: Revision[];
  #editCount = 0;
  #savedNumber = 0;
  /** The field of the last edit, until the user goes to another view. */
  #field: string | undefined;

  /** The changes that a link brings can be undone too. */
  constructor(address: Address, { typed, losses }: Unwritten = { typed: {}, losses: [] }) {
    const revisionWith = (count: number): Revision => ({
      state: { address: { ...address, changes: address.changes.slice(0, count) }, typed, losses },
      number: 0,
    });
    this.#earlier = address.changes.map((_, count) => revisionWith(count));
    this.#current = revisionWith(address.changes.length);
  }

  get state(): WorkState {
    return this.#current.state;
  }

  get address(): Address {
    return this.state.address;
  }

  get isSaved(): boolean {
    return this.#current.number === this.#savedNumber;
  }

  get canUndo(): boolean {
    return this.#earlier.length > 0;
  }

  /** Successive edits of one `field` are undone together. */
  edit(change: Partial<WorkState>, field?: string): void {
    if (field === undefined || field !== this.#field) this.#earlier.push(this.#current);
    this.#field = field;
    this.#current = { state: { ...this.state, ...change }, number: ++this.#editCount };
  }

  /** Changes the state without an edit by the user. */
  amend(change: Partial<WorkState>): void {
    this.#field = undefined;
    this.#current = { ...this.#current, state: { ...this.state, ...change } };
  }

  /** Returns whether that was an edit, because the address has other files or changes. */
  visit(address: Address): boolean {
    const isEdit = !haveSameFiles(address, this.address);
    if (isEdit) this.edit({ address });
    else this.amend({ address });
    return isEdit;
  }

  /** The address is then that of the view in which the edit was made. */
  undo(): void {
    this.#field = undefined;
    this.#current = this.#earlier.pop() ?? this.#current;
  }

  /** Identifies the present edit. */
  get revision(): number {
    return this.#current.number;
  }

  /** The user may have gone on typing while `revision` was saved. */
  markSaved(revision = this.revision): void {
    this.#savedNumber = revision;
  }

  /** An entry of the history has the study as it was then, so it decides only the step unless the files are still the same. */
  addressAt(entry: Address, step: Step): Address {
    if (step === "result" && haveSameFiles(entry, this.address)) return entry;
    return { ...this.address, ...NO_SELECTION, step: stepInAddress(step) };
  }
}

export function haveSameFiles(a: Address, b: Address): boolean {
  return isDeepEqual([a.files, a.sites, a.changes], [b.files, b.sites, b.changes]);
}

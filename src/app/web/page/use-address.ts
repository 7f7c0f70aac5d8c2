/**
 * Shows the user's work in the browser's address and history. The entries of one piece of work share a number, so Back and
 * Forward in a study only choose the step, and never bring back an older state.
 */
import { useEffect, useMemo, useState } from "preact/hooks";
import { type Address, formatAddress, parseAddress } from "./address.ts";
import type { Session } from "./session.ts";
import { type Unwritten, Work } from "./work.ts";

/** It is a new object after each navigation. */
export interface Location {
  readonly work: Work;
  /** The parameters that could not be read. */
  readonly errors: readonly string[];
  /** Whether an edit has led here, which only Undo takes back. */
  readonly followsEdit: boolean;
}

/** The part of the address that changes without a new entry in the history, and without loading anything. */
export type Cursor = Pick<Address, "seconds" | "zoom" | "select">;

export function useAddress(session: Session): readonly [Location, Tab] {
  const tab = useMemo(() => new Tab(session, (next) => setCurrent(next)), [session]);
  const [current, setCurrent] = useState((): Location => tab.readEntry());
  useEffect(() => {
    const listening = new AbortController();
    const { signal } = listening;
    addEventListener("popstate", () => setCurrent(tab.readEntry()), { signal });
    addEventListener("beforeunload", (event) => tab.unsaved() && event.preventDefault(), { signal });
    return () => listening.abort();
  }, [tab]);
  return [current, tab];
}

export class Tab {
  readonly #session: Session;
  readonly #show: (location: Location) => void;
  readonly #works = new Map<number, Work>();
  /** The history outlasts a reload, so the numbers start at the time of this one. */
  #lastNumber = performance.timeOrigin;
  #current: Work | undefined;

  constructor(session: Session, show: (location: Location) => void) {
    this.#session = session;
    this.#show = show;
  }

  /** Goes to another view of the work, or edits it if the address has other changes. */
  continue(work: Work, address: Address): void {
    const step = this.#stepOf(work.address);
    const followsEdit = work.visit(address) && step !== undefined;
    const fragment = formatAddress(address);
    // After an edit, Back would show the same state at the same step again.
    const staysHere = fragment === location.hash || (followsEdit && step === this.#stepOf(address));
    history[staysHere ? "replaceState" : "pushState"](this.#enter(work), "", fragment);
    this.#show({ work, errors: [], followsEdit });
  }

  start(address: Address, unwritten?: Unwritten): void {
    this.continue(new Work(address, unwritten), address);
  }

  /** Returns the latest study with edits that were not downloaded. The changes of an example are all in its address. */
  unsaved(): Work | undefined {
    return [...this.#works.values()].findLast((work) => !work.isSaved && this.#stepOf(work.address));
  }

  /** Returns the location for the current entry of the history. */
  readEntry(): Location {
    const { address, errors } = parseAddress(location.hash);
    const step = errors.length > 0 ? undefined : this.#stepOf(address);
    const known = this.#works.get(history.state);
    const typedFor = this.#current?.address.files === address.files ? this.#current : undefined;
    const work = (step && (known ?? typedFor)) ?? new Work(address);
    work.visit(step && known ? known.addressAt(address, step) : address);
    history.replaceState(this.#enter(work), "");
    if (work.address !== address) writeAddress(work.address);
    return { work, errors, followsEdit: false };
  }

  /** Makes the work the current one, and returns its number. */
  #enter(work: Work): number {
    const number = [...this.#works].find(([, other]) => other === work)?.[0] ?? ++this.#lastNumber;
    this.#works.set(number, work);
    this.#current = work;
    return number;
  }

  #stepOf(address: Address) {
    return this.#session.studyOf(address)?.step;
  }
}

export function writeAddress(address: Address): void {
  history.replaceState(history.state, "", formatAddress(address));
}

export function writeCursor(cursor: Partial<Cursor>): void {
  writeAddress({ ...parseAddress(location.hash).address, ...cursor });
}

/**
 * Checks etcd's watch guarantees, using the categories of its robustness tests:
 *
 * - filter: events are in the requested range.
 * - ordered: revisions never decrease.
 * - unique: no event is delivered twice.
 * - atomic: all events of a revision arrive in one response.
 * - reliable: no event is missing between the first and the last revision that the watcher has seen.
 * - resumable: a watch with a start revision begins with the first change at or after it.
 * - bookmarkable: a progress notification means that all events up to its revision have been delivered.
 *
 * Two further rules check that each event equals the committed change (content) and that no event arrives
 * before its write was issued (future).
 */
import type { Micros } from "../../src/base/units/time.ts";
import type { ChangeEvent, StoreHistory } from "./changes.ts";
import { atText, covers, describeKv, type KeyRange, rangeText, type Violation } from "./history.ts";
import { sameKv } from "./store-model.ts";

/** One watch on one member, as the client observed it. */
export interface WatchRecord {
  readonly client: string | number;
  /** The client's sequence number. */
  readonly number: number;
  /** A `startRevision` of 0 means that the watch starts when it is created. */
  readonly request: KeyRange & { readonly startRevision: number };
  /** The store's revision in the response that confirmed the watch, if the client knows it. */
  readonly createdRevision?: number | undefined;
  /** In order of arrival. */
  readonly responses: readonly WatchRecordResponse[];
  /** Set if the watch was rejected or cancelled because its next revision had been compacted. */
  readonly compacted?: { readonly atUs: Micros; readonly revision: number } | undefined;
}

export interface WatchRecordResponse {
  readonly atUs: Micros;
  /** The member's revision when it sent the response. */
  readonly header: { readonly revision: number };
  /** Empty in a progress notification. */
  readonly events: readonly ChangeEvent[];
}

/** Returns the violations in the order of the watches. `store` must contain every committed change. */
export function checkWatches(watches: readonly WatchRecord[], store: StoreHistory): Violation[] {
  return watches.flatMap((watch) => new WatchCheck(watch, store).run());
}

class WatchCheck {
  readonly #watch: WatchRecord;
  readonly #store: StoreHistory;
  readonly #violations: Violation[] = [];
  /** The revisions of the last event and of the last progress notification. */
  #eventRevision = 0;
  #progressRevision = 0;
  /** The next revision that the watcher must receive, or undefined while it is unknown. */
  #nextRevision: number | undefined;
  /** The revision and key of each event delivered so far. */
  readonly #delivered = new Set<string>();
  /** Whether an earlier response contained events. */
  #hasBegun = false;

  constructor(watch: WatchRecord, store: StoreHistory) {
    this.#watch = watch;
    this.#store = store;
    if (watch.request.startRevision > 0) this.#nextRevision = watch.request.startRevision;
    else if (watch.createdRevision !== undefined) this.#nextRevision = watch.createdRevision + 1;
  }

  run(): Violation[] {
    for (const response of this.#watch.responses) {
      if (response.events.length === 0) this.#checkProgress(response);
      else this.#checkEvents(response);
    }
    this.#checkCompaction();
    return this.#violations;
  }

  #checkProgress(response: WatchRecordResponse): void {
    const { revision } = response.header;
    const lowest = Math.max(this.#progressRevision, this.#eventRevision);
    if (revision < lowest) {
      this.#report(
        "watch-bookmarkable",
        response,
        `a progress notification at revision ${revision} after ${lowest}`,
      );
    }
    this.#expectThrough(revision, response);
    this.#progressRevision = Math.max(this.#progressRevision, revision);
    this.#nextRevision = Math.max(this.#nextRevision ?? 0, revision + 1);
  }

  #checkEvents(response: WatchRecordResponse): void {
    const first = response.events[0]?.kv.modRevision ?? 0;
    if (first === this.#eventRevision) {
      this.#report("watch-atomic", response, `the events of revision ${first} are split across responses`);
    }
    const byRevision = new Map<number, ChangeEvent[]>();
    for (const event of response.events) {
      this.#checkEvent(event, response);
      const revision = event.kv.modRevision;
      byRevision.set(revision, [...(byRevision.get(revision) ?? []), event]);
    }
    for (const [revision, events] of byRevision) this.#checkRevision(revision, events, response);
    if (this.#eventRevision > response.header.revision) {
      const what = `events up to revision ${this.#eventRevision} from a member at revision ${response.header.revision}`;
      this.#report("watch-future", response, what);
    }
    this.#hasBegun = true;
  }

  /** Checks the rules that apply to a single event. */
  #checkEvent(event: ChangeEvent, response: WatchRecordResponse): void {
    const { key, modRevision } = event.kv;
    const { request } = this.#watch;
    if (!covers(request, key))
      this.#report("watch-filter", response, `${eventText(event)} is outside the watched range`);
    if (modRevision < this.#eventRevision) {
      this.#report("watch-ordered", response, `${eventText(event)} after revision ${this.#eventRevision}`);
    }
    const name = `${modRevision}\0${key}`;
    if (this.#delivered.has(name))
      this.#report("watch-unique", response, `${eventText(event)} was delivered twice`);
    this.#delivered.add(name);
    if (modRevision <= this.#progressRevision) {
      const what = `${eventText(event)} after a progress notification at revision ${this.#progressRevision}`;
      this.#report("watch-bookmarkable", response, what);
    }
    if (request.startRevision > 0 && modRevision < request.startRevision) {
      this.#report("watch-resumable", response, `${eventText(event)} is before the start revision`);
    }
    this.#eventRevision = Math.max(this.#eventRevision, modRevision);
  }

  /**
   * Compares a response's events of one revision with the committed change, and checks for a gap before that
   * revision.
   */
  #checkRevision(revision: number, events: readonly ChangeEvent[], response: WatchRecordResponse): void {
    if (this.#nextRevision !== undefined && revision < this.#nextRevision) return;
    this.#expectThrough(revision - 1, response);
    this.#nextRevision = revision + 1;
    const change = this.#store.change(revision);
    if (change === undefined) {
      this.#report(
        "watch-content",
        response,
        `${events.map(eventText).join(", ")}: there was no change at this revision`,
      );
      return;
    }
    const expected = change.events.filter((event) => covers(this.#watch.request, event.kv.key));
    const got = events.filter((event) => covers(this.#watch.request, event.kv.key));
    if (
      expected.length !== got.length ||
      !expected.every((event) => got.some((other) => sameEvent(event, other)))
    ) {
      // Delivering only part of a revision violates atomicity. Any other mismatch is wrong content.
      const isPart = got.every((event) => expected.some((other) => sameEvent(event, other)));
      const what = `delivered ${got.map(eventText).join(", ")}, but the committed change was ${expected.map(eventText).join(", ")}`;
      this.#report(isPart ? "watch-atomic" : "watch-content", response, what);
    }
    const knownUs = change.calledUs ?? Number.NEGATIVE_INFINITY;
    if (knownUs > response.atUs) {
      this.#report(
        "watch-future",
        response,
        `revision ${revision}, whose write was issued later, ${atText(knownUs)}`,
      );
    }
  }

  /** Reports any undelivered change in the watched range up to and including the revision. */
  #expectThrough(revision: number, response: WatchRecordResponse): void {
    const from = this.#nextRevision;
    if (from === undefined) return;
    for (let at = Math.max(from, this.#store.firstRevision + 1); at <= revision; at += 1) {
      const missed = this.#store
        .change(at)
        ?.events.filter((event) => covers(this.#watch.request, event.kv.key));
      if (missed === undefined || missed.length === 0) continue;
      this.#report(
        !this.#hasBegun && this.#watch.request.startRevision > 0 ? "watch-resumable" : "watch-reliable",
        response,
        `${missed.map(eventText).join(", ")} was not delivered before revision ${revision + 1}`,
      );
    }
    this.#nextRevision = Math.max(from, revision + 1);
  }

  #checkCompaction(): void {
    const { compacted } = this.#watch;
    if (compacted === undefined || this.#nextRevision === undefined) return;
    // A watch may start at the compaction revision itself, so the cancellation is valid only if the watch
    // needed an earlier revision.
    if (this.#nextRevision < compacted.revision) return;
    const text =
      `${this.#name()}: ended ${atText(compacted.atUs)} as compacted through ${compacted.revision}, ` +
      `although its next revision was ${this.#nextRevision}`;
    this.#violations.push({ rule: "watch-resumable", atUs: compacted.atUs, text });
  }

  #report(rule: string, response: WatchRecordResponse, what: string): void {
    this.#violations.push({
      rule,
      atUs: response.atUs,
      text: `${this.#name()}, ${atText(response.atUs)}: ${what}`,
    });
  }

  #name(): string {
    const { client, number, request } = this.#watch;
    const from = request.startRevision > 0 ? `from revision ${request.startRevision}` : "from its creation";
    return `watch ${number} of client ${client} on ${rangeText(request)} ${from}`;
  }
}

function sameEvent(a: ChangeEvent, b: ChangeEvent): boolean {
  if (a.type !== b.type || a.kv.key !== b.kv.key || a.kv.modRevision !== b.kv.modRevision) return false;
  return a.type === "delete" || sameKv(a.kv, b.kv);
}

function eventText({ type, kv }: ChangeEvent): string {
  return type === "put" ? `put of ${describeKv(kv)}` : `delete of ${kv.key} at ${kv.modRevision}`;
}

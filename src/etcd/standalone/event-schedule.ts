/**
 * Schedules the events (faults and operator actions) of one variant of an etcd study. Each time an event
 * occurs, its target, its end and its outcome are recorded.
 */
import { assert, present } from "../../base/assert.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import type { CounterBasedStream, RandomStreams } from "../../engine/random.ts";
import { quantile, type Variate } from "../../engine/variates.ts";
import type { EtcdVariant, EventPlan, StudyAction } from "./model.ts";
import type { OccurrenceRow } from "./results.ts";

/** An event that targets the leader waits while there is no leader. This is how often it checks again. */
const LEADER_POLL_US: Micros = 10 * MILLISECOND;

/**
 * A key for each use of random numbers. It is passed to the random stream, so that different uses get
 * independent numbers.
 */
const PURPOSE = { spread: 0, end: 1, failure: 2, delay: 3 } as const;

/**
 * The record of one occurrence of a study event, such as a fault. Its recovery times are filled in as the
 * group recovers.
 */
export interface Occurrence {
  readonly event: string;
  readonly kind: StudyAction["kind"];
  target: string;
  atUs: Micros;
  endedUs: Micros | null;
  leaderUs: Micros | null;
  writeUs: Micros | null;
  doneUs: Micros | null;
  refusal: string;
}

/** The result of applying an event's action once. */
export interface AppliedAction {
  /** A description of the affected members or links. */
  readonly target: string;
  /** Reverts the action. It is undefined if there is nothing to revert. */
  readonly undo: (() => void) | undefined;
}

export interface EventScheduleHost {
  readonly now: Micros;
  at(timeUs: Micros, action: () => void): void;
  /**
   * Applies an event, or returns undefined if it targets the leader and there is none. Later outcomes are
   * written to `occurrence`. `forUs` is the duration of this occurrence, if the event has one.
   */
  inject(event: EventPlan, occurrence: Occurrence, forUs: Micros | undefined): AppliedAction | undefined;
  /** Called after an event is applied, with that event, and after one is reverted. */
  changed(applied?: EventPlan): void;
}

export class EventSchedule {
  readonly #variant: EtcdVariant;
  readonly #host: EventScheduleHost;
  readonly #streams: readonly CounterBasedStream[];
  readonly #all: Occurrence[] = [];
  /** The number of occurrences so far, by event index. */
  readonly #counts: number[];
  #waitingForLeader: Occurrence[] = [];
  #waitingForWrite: Occurrence[] = [];

  constructor(variant: EtcdVariant, streams: RandomStreams, host: EventScheduleHost) {
    this.#variant = variant;
    this.#host = host;
    this.#streams = variant.events.map(({ name }) => streams.counted(`study/event/${name}`));
    this.#counts = variant.events.map(() => 0);
  }

  /** All occurrences so far, in order. */
  get rows(): readonly OccurrenceRow[] {
    return this.#all;
  }

  /** Schedules the study's events, except those that are triggered by another event. */
  start(): void {
    for (const [index, { occurrence }] of this.#variant.events.entries()) {
      switch (occurrence.kind) {
        case "at":
          for (const timeUs of occurrence.timesUs) this.#schedule(index, timeUs);
          break;
        case "every":
          this.#repeat(index, occurrence.startUs, 1);
          break;
        case "random":
          this.#scheduleRandom(index, occurrence.notBeforeUs, occurrence.timeToFailureUs);
          break;
        case "after":
          break;
      }
    }
  }

  /** Records that the group has a leader with a quorum. */
  onLeader(): void {
    const { now } = this.#host;
    for (const occurrence of this.#waitingForLeader) occurrence.leaderUs = now - occurrence.atUs;
    this.#waitingForLeader = [];
  }

  /** Records that a write was acknowledged. */
  onWrite(startUs: Micros, endUs: Micros): void {
    if (this.#waitingForWrite.length === 0) return;
    this.#waitingForWrite = this.#waitingForWrite.filter((occurrence) => {
      if (startUs < occurrence.atUs) return true;
      occurrence.writeUs = endUs - occurrence.atUs;
      return false;
    });
  }

  #repeat(index: number, nominalUs: Micros, nth: number): void {
    const { occurrence } = this.#event(index);
    assert(occurrence.kind === "every", "the event is not periodic");
    if (nominalUs >= this.#variant.horizonUs || nth > (occurrence.count ?? Number.POSITIVE_INFINITY)) return;
    this.#schedule(index, nominalUs);
    this.#host.at(nominalUs, () => this.#repeat(index, nominalUs + occurrence.everyUs, nth + 1));
  }

  #scheduleRandom(index: number, fromUs: Micros, timeToFailureUs: Variate): void {
    const stream = this.#streamOf(index);
    const count = this.#counts[index] as number;
    const waitUs = quantile(timeToFailureUs, stream.uniform(count, PURPOSE.failure));
    this.#schedule(index, fromUs + Math.max(1, Math.round(waitUs)));
  }

  #schedule(index: number, nominalUs: Micros): void {
    const { spreadUs } = this.#event(index);
    const { horizonUs } = this.#variant;
    const number = Math.round(nominalUs);
    const u = spreadUs === 0 ? 0 : this.#streamOf(index).uniform(number, PURPOSE.spread);
    const timeUs = number + Math.floor(u * spreadUs);
    if (timeUs < horizonUs) this.#host.at(timeUs, () => this.#occur(index));
  }

  #occur(index: number): void {
    const event = this.#event(index);
    const host = this.#host;
    const occurrence: Occurrence = {
      event: event.name,
      kind: event.action.kind,
      target: "",
      atUs: host.now,
      endedUs: null,
      leaderUs: null,
      writeUs: null,
      doneUs: null,
      refusal: "",
    };
    const number = (this.#counts[index] as number) + 1;
    const forUs = this.#sampleDurationUs(index, number);
    const applied = host.inject(event, occurrence, forUs);
    if (applied === undefined) {
      const retryUs = host.now + LEADER_POLL_US;
      if (retryUs < this.#variant.horizonUs) host.at(retryUs, () => this.#occur(index));
      return;
    }
    occurrence.target = applied.target;
    this.#counts[index] = number;
    this.#all.push(occurrence);
    this.#waitingForWrite.push(occurrence);
    this.#waitingForLeader.push(occurrence);
    host.changed(event);
    if (forUs !== undefined) this.#scheduleEnd(index, forUs, occurrence, applied);
    this.#scheduleDependents(index, number);
  }

  #sampleDurationUs(index: number, number: number): Micros | undefined {
    const { endAfterUs } = this.#event(index);
    if (endAfterUs === undefined) return undefined;
    return Math.max(0, Math.round(quantile(endAfterUs, this.#streamOf(index).uniform(number, PURPOSE.end))));
  }

  #scheduleEnd(index: number, forUs: Micros, occurrence: Occurrence, { undo }: AppliedAction): void {
    const { action, occurrence: when } = this.#event(index);
    const host = this.#host;
    const endUs = host.now + forUs;
    if (endUs >= this.#variant.horizonUs) return;
    host.at(endUs, () => {
      // A defragmentation ends by itself, after all its members are done.
      if (action.kind !== "defragment") occurrence.endedUs = host.now;
      undo?.();
      host.changed();
      if (when.kind === "random") this.#scheduleRandom(index, host.now, when.timeToFailureUs);
    });
  }

  /** Schedules the events that are defined to follow this one. */
  #scheduleDependents(index: number, number: number): void {
    for (const [other, { occurrence }] of this.#variant.events.entries()) {
      if (occurrence.kind !== "after" || occurrence.event !== index) continue;
      const delayUs = quantile(occurrence.delayUs, this.#streamOf(other).uniform(number, PURPOSE.delay));
      this.#schedule(other, this.#host.now + Math.max(0, Math.round(delayUs)));
    }
  }

  #event(index: number): EventPlan {
    return present(this.#variant.events[index], `there is no event ${index}`);
  }

  #streamOf(index: number): CounterBasedStream {
    return present(this.#streams[index], `there is no event ${index}`);
  }
}

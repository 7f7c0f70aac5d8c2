/**
 * A client that watches a key range. When the watch breaks, the client opens a new one on the next member,
 * starting at the first revision that it has not received.
 */
import { assert } from "../../../src/base/assert.ts";
import type { Micros } from "../../../src/base/units/time.ts";
import type {
  ClientHost,
  Sleeper,
  Watch,
  WatchEnd,
  WatchListener,
} from "../../../src/etcd/clients/client.ts";
import type { Target } from "../../../src/etcd/clients/client-record.ts";
import type { MemberNumber } from "../../../src/etcd/model.ts";
import type { Key, Response, WatchRequest, WatchResponse } from "../../../src/etcd/requests.ts";

export interface WatcherOptions {
  readonly client: string;
  /** The members to contact in round-robin order. */
  readonly targets: readonly Target[];
  readonly key: Key;
  readonly rangeEnd?: Key;
  /** 0 means that the watch starts when it is created. */
  readonly startRevision: number;
  /** The timeout for connecting and creating the watch. */
  readonly openTimeoutUs: Micros;
  /** The delay between the end of a watch and the next attempt. */
  readonly retryPauseUs: Micros;
  /**
   * The client closes a watch that has been silent for this long. If undefined, it waits indefinitely, like
   * an idle connection without keep-alives.
   */
  readonly silenceUs?: Micros;
  readonly progressNotify?: boolean;
  /** The time of the first attempt. By default the client starts immediately. */
  readonly startUs?: Micros;
  /** If set, each watch response is passed to this callback instead of being stored in `batches`. */
  readonly onBatch?: (batch: WatchedBatch) => void;
}

/** One watch response as it arrived. */
export interface WatchedBatch {
  readonly atUs: Micros;
  readonly member: MemberNumber;
  readonly response: WatchResponse;
}

/** The end of one watch, with its cause. */
export interface Interruption {
  readonly atUs: Micros;
  readonly member: MemberNumber;
  readonly end: WatchEnd;
}

/** An inclusive range of revisions that were compacted before the watcher received them. */
export interface RevisionGap {
  readonly from: number;
  readonly to: number;
}

export class Watcher implements Sleeper, WatchListener {
  readonly #host: ClientHost;
  readonly #options: WatcherOptions;
  readonly #batches: WatchedBatch[] = [];
  readonly #interruptions: Interruption[] = [];
  readonly #gaps: RevisionGap[] = [];
  readonly #silence: Sleeper = { wake: () => this.#checkSilence() };
  #isSilenceTimerSet = false;
  #watch: Watch | undefined;
  #target = 0;
  #nextRevision: number;
  #lastActivityUs: Micros = 0;
  #isStopped = false;

  constructor(host: ClientHost, options: WatcherOptions) {
    assert(
      options.targets.length > 0 && options.retryPauseUs > 0,
      "a watcher has targets and a positive retry pause",
    );
    this.#host = host;
    this.#options = options;
    this.#nextRevision = options.startRevision;
    host.wakeAt(options.startUs ?? host.now, this);
  }

  /** All batches in order of arrival. Empty if `onBatch` is set. */
  get batches(): readonly WatchedBatch[] {
    return this.#batches;
  }

  get interruptions(): readonly Interruption[] {
    return this.#interruptions;
  }

  get gaps(): readonly RevisionGap[] {
    return this.#gaps;
  }

  /**
   * The revision from which the next watch resumes. Earlier events were either received or lost to compaction
   * (see `gaps`).
   */
  get nextRevision(): number {
    return this.#nextRevision;
  }

  stop(): void {
    this.#isStopped = true;
    this.#watch?.close();
    this.#watch = undefined;
  }

  /** Opens the next watch. */
  wake(): void {
    if (this.#isStopped) return;
    const { key, rangeEnd, progressNotify, openTimeoutUs } = this.#options;
    const request: WatchRequest = {
      type: "watch",
      key,
      startRevision: this.#nextRevision,
      ...(rangeEnd === undefined ? {} : { rangeEnd }),
      ...(progressNotify === undefined ? {} : { progressNotify }),
    };
    this.#lastActivityUs = this.#host.now;
    this.#watch = this.#host.watch(this.#currentTarget.host, request, openTimeoutUs, this);
  }

  created(response: Response): void {
    if (this.#nextRevision === 0) this.#nextRevision = response.header.revision + 1;
    this.#lastActivityUs = this.#host.now;
    const { silenceUs } = this.#options;
    if (silenceUs !== undefined && !this.#isSilenceTimerSet) {
      this.#isSilenceTimerSet = true;
      this.#host.wakeAt(this.#lastActivityUs + silenceUs, this.#silence);
    }
  }

  events(response: WatchResponse): void {
    const now = this.#host.now;
    this.#lastActivityUs = now;
    // An empty response is a progress notification: all events up to its revision have been delivered.
    const last = response.events.at(-1)?.kv.modRevision ?? response.header.revision;
    this.#nextRevision = Math.max(this.#nextRevision, last + 1);
    const batch: WatchedBatch = { atUs: now, member: this.#currentTarget.member, response };
    if (this.#options.onBatch === undefined) this.#batches.push(batch);
    else this.#options.onBatch(batch);
  }

  ended(end: WatchEnd): void {
    const now = this.#host.now;
    const { targets, retryPauseUs } = this.#options;
    this.#watch = undefined;
    this.#interruptions.push({ atUs: now, member: this.#currentTarget.member, end });
    if (end.type === "canceled" && end.compactRevision > this.#nextRevision) {
      this.#gaps.push({ from: this.#nextRevision, to: end.compactRevision - 1 });
      this.#nextRevision = end.compactRevision;
    }
    this.#target = (this.#target + 1) % targets.length;
    this.#host.wakeAt(now + retryPauseUs, this);
  }

  get #currentTarget(): Target {
    return this.#options.targets[this.#target] as Target;
  }

  /**
   * Closes the watch if it has been silent for `silenceUs`, and otherwise sets the timer again. The timer is
   * shared by successive watches.
   */
  #checkSilence(): void {
    const { silenceUs } = this.#options;
    const watch = this.#watch;
    this.#isSilenceTimerSet = false;
    if (this.#isStopped || watch === undefined || silenceUs === undefined) return;
    if (this.#host.now >= this.#lastActivityUs + silenceUs) {
      watch.close();
      this.ended({ type: "timeout" });
      return;
    }
    this.#isSilenceTimerSet = true;
    this.#host.wakeAt(this.#lastActivityUs + silenceUs, this.#silence);
  }
}

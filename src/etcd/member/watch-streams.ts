/** Delivers the events of a process's watches to the connections on which they were created. */

import type { ClientMessage, Response, ResponseBody, WatchEvent, WatchRequest } from "../requests.ts";
import { RESPONSE_BYTES } from "../requests.ts";
import { WATCH_PROGRESS_US, WATCH_SYNC_US, type WatchDelivery } from "../store/watch.ts";
import type { Socket } from "../tcp/types.ts";
import type { GroupContext } from "./process-types.ts";
import type { Server } from "./server.ts";

interface Stream {
  readonly socket: Socket;
  /** The number of the request that created the watch. */
  readonly number: number;
}

export class WatchStreams {
  readonly #group: GroupContext;
  readonly #server: Server;
  /** The client connection of each watch, by watch id. */
  readonly #streams = new Map<number, Stream>();
  #isSyncing = false;

  constructor(group: GroupContext, server: Server) {
    this.#group = group;
    this.#server = server;
  }

  /**
   * Opens a watch for a request on a connection. Returns the watch id, or the outcome that rejects the
   * request.
   */
  open(request: WatchRequest, socket: Socket, number: number): number | ResponseBody {
    const watch = this.#group.nextId();
    const outcome = this.#server.watches.create(watch, request);
    if (outcome.type !== "watchCreated") return outcome;
    this.#streams.set(watch, { socket, number });
    this.sync();
    if (request.progressNotify === true) this.#scheduleProgress(watch);
    return watch;
  }

  close(watch: number): void {
    this.#streams.delete(watch);
    this.#server.watches.cancel(watch);
  }

  /** Delivers all changes of one revision to the watches that match them. */
  notify(events: readonly WatchEvent[]): void {
    for (const delivery of this.#server.watches.notify(events)) this.#deliver(delivery);
  }

  /**
   * Sends missed events to the watches that are behind the store (unsynced watches). It sends one batch every
   * 100 ms until all have caught up.
   */
  sync(): void {
    if (this.#isSyncing || this.#server.watches.unsyncedCount === 0) return;
    this.#isSyncing = true;
    this.#server.after(WATCH_SYNC_US, () => {
      this.#isSyncing = false;
      for (const delivery of this.#server.watches.sync()) {
        const event = delivery.compactRevision > 0 ? "watchCompacted" : "watchBroughtUp";
        this.#group.observer.internalEvent?.(this.#server.member, event);
        this.#deliver(delivery);
      }
      this.sync();
    });
  }

  #scheduleProgress(watch: number): void {
    this.#server.after(WATCH_PROGRESS_US, () => {
      if (!this.#streams.has(watch)) return;
      for (const delivery of this.#server.watches.progress([watch])) this.#deliver(delivery);
      this.#scheduleProgress(watch);
    });
  }

  #deliver({ watch, events, revision, compactRevision }: WatchDelivery): void {
    const stream = this.#streams.get(watch);
    if (stream === undefined || !stream.socket.isOpen) return;
    const { member, loop } = this.#server;
    const header = { member, term: loop.node.term, revision };
    if (compactRevision > 0) {
      this.#streams.delete(watch);
      const response: Response = { header, outcome: { type: "watchCanceled", compactRevision } };
      const item: ClientMessage = { type: "response", number: stream.number, response };
      stream.socket.send(item, RESPONSE_BYTES);
      return;
    }
    let bytes = RESPONSE_BYTES;
    for (const { kv } of events) bytes += kv.key.length + kv.value.length;
    const item: ClientMessage = { type: "watch", response: { header, watch: stream.number, events } };
    stream.socket.send(item, bytes);
  }
}

/** The server side of one client connection, with its pending requests and its watches. */
import { assert } from "../../base/assert.ts";
import {
  type ClientMessage,
  RESPONSE_BYTES,
  type Request,
  type ResponseBody,
  type WatchRequest,
} from "../requests.ts";
import type { Socket, SocketOwner } from "../tcp/types.ts";
import type { RequestHandler } from "./request-handler.ts";

export class ClientConnection implements SocketOwner {
  readonly #api: RequestHandler;
  readonly #socket: Socket;
  /** The function that cancels each pending request, by request number. */
  readonly #cancels = new Map<number, () => void>();
  /** Watch ids, by the number of the request that created the watch. */
  readonly #watches = new Map<number, number>();

  constructor(api: RequestHandler, socket: Socket) {
    this.#api = api;
    this.#socket = socket;
  }

  received(_: Socket, item: NonNullable<unknown>): void {
    const message = item as ClientMessage;
    assert(message.type === "request", "a client sent a message that is not a request");
    const { number, request } = message;
    const cancel = this.#api.handleRequest(request, (outcome, revision) => {
      this.#cancels.delete(number);
      this.#respond(number, request, outcome, revision);
    });
    this.#cancels.set(number, cancel);
  }

  closed(): void {
    for (const cancel of this.#cancels.values()) cancel();
    for (const watch of this.#watches.values()) this.#api.watches.close(watch);
    this.#cancels.clear();
    this.#watches.clear();
  }

  #respond(number: number, request: Request, outcome: ResponseBody, revision: number): void {
    if (!this.#socket.isOpen) return;
    if (request.type === "watch" && outcome.type === "watchCreated") {
      // Report the store's current revision, because the watch starts now. The revision may have advanced
      // since the request was handled.
      this.#open(number, request, this.#api.revision);
      return;
    }
    if (request.type === "watchCancel") {
      const watch = this.#watches.get(request.watch);
      if (watch !== undefined) this.#api.watches.close(watch);
      this.#watches.delete(request.watch);
    }
    this.#send(number, outcome, revision);
  }

  #open(number: number, request: WatchRequest, revision: number): void {
    const opened = this.#api.watches.open(request, this.#socket, number);
    if (typeof opened === "number") this.#watches.set(number, opened);
    this.#send(number, typeof opened === "number" ? { type: "watchCreated" } : opened, revision);
  }

  #send(number: number, outcome: ResponseBody, revision: number): void {
    const item: ClientMessage = { type: "response", number, response: this.#api.response(outcome, revision) };
    this.#socket.send(item, RESPONSE_BYTES);
  }
}

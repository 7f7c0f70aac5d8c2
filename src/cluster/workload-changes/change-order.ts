/**
 * Keeps the manual changes to one workload or node in the order in which they were made.
 *
 * Two API requests that are sent together take different times, and a retry can overtake an earlier request. Each change
 * therefore waits until the API has answered the previous change to the same object. For example, after "scale to 30" and
 * "scale to 10" at 200 s, the second request leaves a few milliseconds later, and 10 replicas remain.
 */
import { present } from "../../base/assert.ts";
import type { ApiWrite } from "../store/writes.ts";

/** Sends a write, and calls `release` once it needs no further attempt. */
type Send = (release: () => void) => void;

export class ChangeOrder {
  /** For each object with a change under way, the changes that wait for it. */
  readonly #waiting = new Map<string, Send[]>();

  /** Calls `send` at once, unless an earlier change to the object of `write` is under way. */
  enqueue(write: ApiWrite, send: Send): void {
    const object = objectOf(write);
    if (object === undefined) send(() => {});
    else if (this.#waiting.has(object)) this.#waiting.get(object)?.push(send);
    else {
      this.#waiting.set(object, [send]);
      this.#sendNext(object);
    }
  }

  #sendNext(object: string): void {
    const send = present(this.#waiting.get(object), "a change is released only once").shift();
    if (send === undefined) this.#waiting.delete(object);
    else send(() => this.#sendNext(object));
  }
}

/** Returns undefined for a write whose order does not matter, such as the deletion of a pod. */
function objectOf(write: ApiWrite): string | undefined {
  switch (write.type) {
    case "scale":
    case "newRevision":
    case "restartRollout":
      return `${write.kind}/${write.id}`;
    case "undoRollout":
      return `Deployment/${write.deployment}`;
    case "nodeUnschedulable":
    case "nodeTaints":
      return `Node/${write.node}`;
    default:
      return undefined;
  }
}

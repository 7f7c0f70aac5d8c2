/** What has become of the API's objects, change by change: a watcher is as far as it has come in this list. */
import type { ApiChange, ChangeListener } from "./writes.js";

export class ChangeLog {
  /** In order; the index + 1 of one is its revision. */
  readonly changes: ApiChange[] = [];
  /** Told of each change at once, in the order in which they came. */
  readonly listeners: ChangeListener[] = [];

  append(change: ApiChange): void {
    this.changes.push(change);
    for (const listener of this.listeners) listener(change);
  }
}

/** The log of all changes to API objects. A watcher's progress is its position in this log. */
import type { ApiChange, ChangeListener } from "./writes.ts";

export class ChangeLog {
  /** The changes in order. A change's revision is `forgottenCount` + its index + 1. */
  readonly changes: ApiChange[] = [];
  forgottenCount = 0;
  /** The listeners are called synchronously for each change, in the order in which they were registered. */
  readonly listeners: ChangeListener[] = [];

  append(change: ApiChange): void {
    this.changes.push(change);
    for (const listener of this.listeners) listener(change);
  }
}

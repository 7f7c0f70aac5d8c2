/**
 * The waiting Workloads of one ClusterQueue (pkg/cache/queue). Active ones compete in the next cycle. Parked
 * ones, which Kueue calls inadmissible, wait for a retry.
 *
 * When a Workload does not fit, Kueue parks all Workloads of the same shape with it. The list therefore keeps
 * one line for each shape and parks whole lines, so a retry costs the same however many Workloads wait.
 */
import { insertSorted, removeSorted } from "./sorted-list.ts";
import type { Workload } from "./types.ts";
import { compareUids } from "./victims.ts";

/** The Workloads of one shape. The first in queue order is the last element, so it is cheap to remove. */
type Line = Workload[];

export class WaitingList {
  /** The Workload that last preempted others. It goes first until it is admitted. */
  sticky: Workload | undefined;
  readonly #selects: (workload: Workload) => boolean;
  readonly #lines = new Map<string, Line>();
  readonly #blockedShapes = new Set<string>();
  /** The lines that are neither blocked nor empty. The one with the head is the last element. */
  #active: Line[] = [];
  readonly #inLines = new Set<Workload>();
  /** The Workloads in lines whose namespace the queue does not select. */
  readonly #foreign = new Set<Workload>();
  /** Such Workloads once Kueue has noticed. No retry makes them active. */
  readonly #setAside = new Set<Workload>();

  constructor(selects: (workload: Workload) => boolean) {
    this.#selects = selects;
  }

  get size(): number {
    return this.#inLines.size + this.#setAside.size;
  }

  get head(): Workload | undefined {
    const { sticky } = this;
    const isStickyActive = sticky !== undefined && this.#inLines.has(sticky) && !this.isParked(sticky);
    return isStickyActive ? sticky : this.#active.at(-1)?.at(-1);
  }

  isParked(workload: Workload): boolean {
    return (
      this.#setAside.has(workload) ||
      (this.#inLines.has(workload) && this.#blockedShapes.has(workload.demand.shape))
    );
  }

  add(workload: Workload): void {
    this.#inLines.add(workload);
    if (!this.#selects(workload)) this.#foreign.add(workload);
    this.#changeLine(workload, (line) => insertSorted(line, workload, lastFirst));
  }

  remove(workload: Workload): void {
    if (this.sticky === workload) this.sticky = undefined;
    this.#setAside.delete(workload);
    this.#foreign.delete(workload);
    if (this.#inLines.delete(workload))
      this.#changeLine(workload, (line) => removeSorted(line, workload, lastFirst));
  }

  /** Parks the Workload for good if the queue does not select its namespace, and returns whether it did. */
  rejectIfForeign(workload: Workload): boolean {
    if (!this.#foreign.has(workload)) return false;
    this.remove(workload);
    this.#setAside.add(workload);
    return true;
  }

  /** Parks all Workloads of this one's shape, including those that arrive before the next retry. */
  park(workload: Workload): void {
    this.#changeLine(workload, () => this.#blockedShapes.add(workload.demand.shape));
  }

  /** Makes the parked Workloads active, and returns whether there were any. */
  retry(): boolean {
    for (const workload of this.#foreign) if (this.isParked(workload)) this.rejectIfForeign(workload);
    const woken = [...this.#blockedShapes]
      .map((shape) => this.#lines.get(shape))
      .filter((line) => line !== undefined);
    this.#blockedShapes.clear();
    if (woken.length > 0) this.#active = [...this.#active, ...woken].sort(lastLineFirst);
    return woken.length > 0;
  }

  #changeLine({ demand: { shape } }: Workload, change: (line: Line) => void): void {
    const line = this.#lines.get(shape) ?? [];
    if (line.length > 0 && !this.#blockedShapes.has(shape)) removeSorted(this.#active, line, lastLineFirst);
    change(line);
    if (line.length === 0) this.#lines.delete(shape);
    else {
      this.#lines.set(shape, line);
      if (!this.#blockedShapes.has(shape)) insertSorted(this.#active, line, lastLineFirst);
    }
  }
}

/** The reverse of the queue order, which is by higher priority, earlier time and lower UID. */
function lastFirst(a: Workload, b: Workload): number {
  return a.demand.priority - b.demand.priority || b.queuedUs - a.queuedUs || compareUids(b, a);
}

function lastLineFirst(a: Line, b: Line): number {
  return lastFirst(a.at(-1) as Workload, b.at(-1) as Workload);
}

/**
 * Chooses the next job for a worker. V8 optimises code separately in each thread, and must optimise it again
 * when other plugins pass through it. A worker that sees fewer policies therefore reaches full speed sooner.
 * Results do not depend on which worker runs a job.
 */

/** Jobs of the same kind run the same code, like the runs of one policy. */
export interface JobKinds {
  readonly count: number;
  /** Returns the kind of a job, from 0 to `count` - 1. */
  of(index: number): number;
}

/**
 * How many rounds a lane may run ahead of the first waiting job. A round is as many jobs as there are kinds
 * or lanes, whichever is larger.
 */
const LEAD_ROUNDS = 2;

const ONE_KIND: JobKinds = { count: 1, of: () => 0 };

/**
 * The waiting jobs. A lane is one worker's slot in the pool. Each lane prefers its own range of kinds, but
 * takes any job rather than stay idle.
 */
export class JobQueue {
  /** The indices of the jobs. An entry is undefined once its job has been taken. */
  readonly #order: (number | undefined)[];
  readonly #lanes: number;
  readonly #kinds: JobKinds;
  /** The position of the first waiting job. */
  #first = 0;

  /**
   * `order` lists the indices of the jobs. It is followed to within {@link LEAD_ROUNDS}, so a stopped
   * experiment has few incomplete replications.
   */
  constructor(order: readonly number[], lanes: number, kinds: JobKinds = ONE_KIND) {
    this.#order = [...order];
    this.#lanes = lanes;
    this.#kinds = kinds;
  }

  get isEmpty(): boolean {
    return this.#first === this.#order.length;
  }

  /** Returns the index of the lane's next job, or undefined if none is waiting. */
  take(lane: number): number | undefined {
    if (this.isEmpty) return undefined;
    const position = this.#preferredPosition(lane) ?? this.#first;
    const index = this.#order[position];
    this.#order[position] = undefined;
    while (!this.isEmpty && this.#order[this.#first] === undefined) this.#first++;
    return index;
  }

  #preferredPosition(lane: number): number | undefined {
    const { count } = this.#kinds;
    // The range is rounded outwards, so a kind on the boundary belongs to both lanes.
    const from = Math.floor((lane * count) / this.#lanes);
    const to = Math.ceil(((lane + 1) * count) / this.#lanes);
    const end = Math.min(this.#order.length, this.#first + LEAD_ROUNDS * Math.max(count, this.#lanes));
    for (let position = this.#first; position < end; position++) {
      const index = this.#order[position];
      if (index === undefined) continue;
      const kind = this.#kinds.of(index);
      if (kind >= from && kind < to) return position;
    }
    return undefined;
  }
}

/**
 * Chooses the next job for each worker thread, and tries to give a worker the runs of only a few scheduling
 * policies. V8 optimises code separately in each thread, and has to re-optimise the scheduler when it runs
 * with different plugins. A worker that sees fewer policies therefore reaches full speed sooner. Results do
 * not depend on which worker runs a job.
 */

/**
 * Groups jobs into kinds that execute the same code. For example, all runs of one scheduling policy are one
 * kind.
 */
export interface JobKinds {
  readonly count: number;
  /** Returns the kind of a job, from 0 to `count` - 1. */
  of(index: number): number;
}

/**
 * Limits how far past the first waiting job a worker may look for a job of a kind that it prefers. The limit
 * is this many times the number of job kinds or of workers, whichever is larger.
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
   * `order` lists the job indices in their intended start order. The queue deviates from that order only as
   * far as {@link LEAD_ROUNDS} allows. An experiment that is stopped early therefore has few replications in
   * which only some policies have run.
   */
  constructor(order: readonly number[], lanes: number, kinds: JobKinds = ONE_KIND) {
    this.#order = [...order];
    this.#lanes = lanes;
    this.#kinds = kinds;
  }

  get isEmpty(): boolean {
    return this.#first === this.#order.length;
  }

  /**
   * Removes the next job for the worker in slot `lane` from the queue, and returns the job's index. Returns
   * undefined if no job is waiting.
   */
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
    // Each worker slot (lane) prefers an equal share of the job kinds. The range is rounded outwards, so a
    // kind on the boundary between two shares is preferred by both slots.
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

/**
 * Which waiting job a worker gets next. A thread compiles the code that it runs, and compiles it anew when other plugins pass
 * through it: the fewer policies a worker meets, the sooner it is fast. No result depends on who ran it.
 */

/** Jobs of one kind run the same code: the cells of a policy. */
export interface JobKinds {
  readonly count: number;
  /** From 0 and below `count`, by the job's index. */
  of(index: number): number;
}

/** How far a lane may get ahead of the first job that waits, in rounds: a job of each kind, or one for each lane where these are more. */
const LEAD_ROUNDS = 2;

const ONE_KIND: JobKinds = { count: 1, of: () => 0 };

/** The jobs that wait. Each lane has a stretch of the kinds for its own, and does those of others rather than stand still. */
export class JobQueue {
  /** Indices of jobs; undefined: handed out. */
  readonly #order: (number | undefined)[];
  readonly #lanes: number;
  readonly #kinds: JobKinds;
  /** Place of the first job that waits. */
  #first = 0;

  /** `order`: indices of the jobs. It is kept to within {@link LEAD_ROUNDS}, so a study that is stopped has few replications in part. */
  constructor(order: readonly number[], lanes: number, kinds: JobKinds = ONE_KIND) {
    this.#order = [...order];
    this.#lanes = lanes;
    this.#kinds = kinds;
  }

  get isEmpty(): boolean {
    return this.#first === this.#order.length;
  }

  /** The index of the next job for a lane (from 0); undefined only where none waits. */
  take(lane: number): number | undefined {
    if (this.isEmpty) return undefined;
    const place = this.#ownPlace(lane) ?? this.#first;
    const index = this.#order[place];
    this.#order[place] = undefined;
    while (!this.isEmpty && this.#order[this.#first] === undefined) this.#first++;
    return index;
  }

  #ownPlace(lane: number): number | undefined {
    const { count } = this.#kinds;
    // Rounded outwards: a kind that lies across two lanes' stretches is both lanes'.
    const from = Math.floor((lane * count) / this.#lanes);
    const to = Math.ceil(((lane + 1) * count) / this.#lanes);
    const end = Math.min(this.#order.length, this.#first + LEAD_ROUNDS * Math.max(count, this.#lanes));
    for (let place = this.#first; place < end; place++) {
      const index = this.#order[place];
      if (index === undefined) continue;
      const kind = this.#kinds.of(index);
      if (kind >= from && kind < to) return place;
    }
    return undefined;
  }
}

/** Writes the tables of state changes of a recording. */
import { CHANGES_MAX, type Changes } from "../../base/playback/recording.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";

/** The time and the size limit that all tables of one recording share. */
export class RecordingClock {
  truncatedSeconds: number | null = null;
  readonly #now: () => Micros;
  readonly #startUs: Micros;
  #changesLeft: number;

  constructor(now: () => Micros, startUs: Micros, changesMax = CHANGES_MAX) {
    this.#now = now;
    this.#startUs = startUs;
    this.#changesLeft = changesMax;
  }

  get seconds(): number {
    return Math.floor(Math.max(this.#startUs, this.#now()) / MILLISECOND) / 1_000;
  }

  /** Counts one more change. Returns false if the recording is full. */
  admit(): boolean {
    if (this.#changesLeft-- > 0) return true;
    this.truncatedSeconds ??= this.seconds;
    return false;
  }
}

/** Gives each distinct value an index, in order of first appearance. */
export class DistinctValues<Value> {
  readonly values: Value[] = [];
  readonly #indexes = new Map<string, number>();

  indexOf(value: Value): number {
    const key = typeof value === "string" ? value : JSON.stringify(value);
    return this.#indexes.getOrInsertComputed(key, () => this.values.push(value) - 1);
  }
}

export class ChangeWriter<State> {
  readonly #clock: RecordingClock;
  readonly #states = new DistinctValues<State>();
  readonly #seconds: number[] = [];
  readonly #subject: number[] = [];
  readonly #state: number[] = [];
  /** The row of each subject's latest change. */
  readonly #latestRows: number[] = [];

  constructor(clock: RecordingClock, initial: State) {
    this.#clock = clock;
    this.#states.indexOf(initial);
  }

  set(subject: number, state: State): void {
    if (this.#clock.truncatedSeconds === null) this.setCode(subject, this.codeOf(state));
  }

  /** Returns a number for {@link setCode}, which is faster than {@link set}. */
  codeOf(state: State): number {
    return this.#states.indexOf(state);
  }

  /** Of several changes to a subject at one time, only the last is kept. */
  setCode(subject: number, code: number): void {
    const row = this.#latestRows[subject];
    if (code === (row === undefined ? 0 : this.#state[row])) return;
    const { seconds } = this.#clock;
    if (row !== undefined && this.#seconds[row] === seconds) this.#state[row] = code;
    else if (this.#clock.admit()) {
      this.#latestRows[subject] = this.#seconds.push(seconds) - 1;
      this.#subject.push(subject);
      this.#state.push(code);
    }
  }

  /** Returns the table without the states that were overwritten, such as those of the warm-up. */
  table(): Changes<State> {
    const codes = new Map([[0, 0]]);
    for (const code of this.#state) if (!codes.has(code)) codes.set(code, codes.size);
    return {
      states: [...codes.keys()].map((code) => this.#states.values[code] as State),
      seconds: this.#seconds,
      subject: this.#subject,
      state: this.#state.map((code) => codes.get(code) ?? 0),
    };
  }
}

/** Rounding keeps a recording small, because changes that a reader cannot see are not recorded. */
export function rounded(value: number, digits: number): number {
  return Number(value.toPrecision(digits));
}

/** One writer at a time: pods whose containers really run, whatever the API believes, by the volume that they share. */
import type { About, Check, Ruling } from "./check.js";

export class WriterCheck implements Check {
  readonly ruling: Ruling;
  readonly about: About = {};
  readonly #writers = new Map<string, number>();
  /** Pods that write where another one does. */
  extent = 0;

  constructor(ruling: Ruling) {
    this.ruling = ruling;
  }

  /** What the API knows of pods does not count here. */
  roleOf(): number {
    return 0;
  }

  move(): void {}

  /** The containers of a pod with this claim started, or have ended. */
  runs(claim: string, delta: 1 | -1): void {
    const before = this.#writers.get(claim) ?? 0;
    this.#writers.set(claim, before + delta);
    this.extent += Math.max(0, before + delta - 1) - Math.max(0, before - 1);
  }
}

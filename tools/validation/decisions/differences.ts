/**
 * Collects the differences between recorded and simulated decisions. Differences with the same step, node and
 * plugin count as one in the totals.
 */

export interface Difference {
  /** The index of the step, or -1 if the difference concerns the whole recording. */
  readonly step: number;
  /** The namespace/name of the step's pod. */
  readonly pod: string;
  /** Empty if the difference is not specific to a node. */
  readonly node: string;
  /** Empty if the difference is not specific to a plugin. */
  readonly plugin: string;
  /** The name of the compared value. */
  readonly what: string;
  readonly ours: unknown;
  readonly recorded: unknown;
}

/** Collects the differences of one replay, step by step. */
export class Differences {
  readonly all: Difference[] = [];
  /** The number of values compared. */
  compared = 0;
  #step = -1;
  #pod = "";
  readonly #differingSteps = new Set<number>();
  readonly #triples = new Set<string>();

  /** Attributes subsequent comparisons to this step. */
  at(step: number, pod: string): void {
    this.#step = step;
    this.#pod = pod;
  }

  get differingSteps(): number {
    return this.#differingSteps.size;
  }

  /** The number of differences, counting those with the same step, node and plugin as one. */
  get triples(): number {
    return this.#triples.size;
  }

  /**
   * Compares a simulated value (`ours`) with the recorded one as JSON, and stores a difference if they are
   * not equal.
   */
  same(what: string, ours: unknown, recorded: unknown, node = "", plugin = ""): void {
    this.compared++;
    if (ours === recorded || JSON.stringify(ours) === JSON.stringify(recorded)) return;
    this.all.push({ step: this.#step, pod: this.#pod, node, plugin, what, ours, recorded });
    this.#differingSteps.add(this.#step);
    this.#triples.add(`${this.#step} ${node} ${plugin}`);
  }
}

/** Formats a difference as one line. */
export function formatDifference({ step, pod, node, plugin, what, ours, recorded }: Difference): string {
  const where = [step < 0 ? "" : `step ${step}`, pod, node, plugin].filter((part) => part !== "");
  return `${[...where, what].join(", ")}: ours ${json(ours)}, recorded ${json(recorded)}`;
}

function json(value: unknown): string {
  return JSON.stringify(value) ?? "nothing";
}

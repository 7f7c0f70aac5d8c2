/** Records where a DNS name has led users past an entry point that is not deployed there (detours.ts). */
import { present } from "../../base/assert.ts";
import type { SkippedEntryPoint } from "../../base/metrics/replication.ts";
import type { ClusterCore } from "../core.ts";
import type { CentreFraction } from "./entry-point.ts";

/** Returns where the name at a position of the chain sends the users of a centre. */
type Answers = (position: number, home: number) => readonly CentreFraction[];

export class SkippedEntryPoints {
  readonly #core: ClusterCore;
  readonly #answers: Answers;
  readonly #names: readonly {
    readonly position: number;
    readonly skipping: readonly number[];
    /** Those of `skipping` that have had users. */
    readonly used: Set<number>;
  }[];

  /** `skipping` has the result of `centresSkippingNext` for each position. */
  constructor(core: ClusterCore, skipping: readonly (readonly number[])[], answers: Answers) {
    this.#core = core;
    this.#answers = answers;
    this.#names = skipping.flatMap((centres, position) =>
      centres.length === 0 ? [] : { position, skipping: centres, used: new Set<number>() },
    );
    this.#noteAnswers();
  }

  /** Must be called when the answers of a name may have changed. The start of the pods can move users, which does not count. */
  note(): void {
    if (this.#core.sim.now >= this.#core.model.warmUpUs) this.#noteAnswers();
  }

  results(): SkippedEntryPoint[] {
    const { network, topology } = this.#core.model;
    this.#noteAnswers();
    return this.#names
      .filter(({ used }) => used.size > 0)
      .map(({ position, used }) => ({
        name: present(network.entryPoints?.[position + 1], "an entry point is skipped").name,
        centres: topology.centres.filter(({ id }) => used.has(id)).map(({ name }) => name),
      }));
  }

  #noteAnswers(): void {
    for (const { position, skipping, used } of this.#names) {
      const homes = this.#core.model.traffic.flatMap(({ ratePerSecond, inCluster }) =>
        inCluster ? [] : ratePerSecond.flatMap((rate, home) => (rate > 0 ? home : [])),
      );
      for (const { centre } of homes.flatMap((home) => this.#answers(position, home)))
        if (skipping.includes(centre)) used.add(centre);
    }
  }
}

/** Remembers which failures have rejected designs, because a similar design is likely to fail in the same way. */
import type { Design } from "./design.js";
import type { Stage, TrialCase } from "./trial-runner.js";

interface Rejection {
  readonly choices: readonly string[];
  readonly stage: Stage;
  readonly failure: string;
}

export class Rejections {
  /** The latest comes first and wins a tie, because it was most likely found with the present bounds. */
  readonly #all: Rejection[] = [];

  add(design: Design, stage: Stage, failure: string): void {
    this.#all.unshift({ choices: choicesOf(design), stage, failure });
  }

  /** Returns the case that rejected the most similar design, if any of them has rejected one. */
  suspect<Case extends Pick<TrialCase, "stage" | "failure">>(
    design: Design,
    cases: readonly Case[],
  ): Case | undefined {
    const own = choicesOf(design);
    const suspects = this.#all.flatMap(({ choices, stage, failure }) => {
      const found = cases.find((one) => one.stage === stage && one.failure.name === failure);
      return found ? { found, differences: own.filter((one, index) => one !== choices[index]).length } : [];
    });
    return suspects.sort((a, b) => a.differences - b.differences)[0]?.found;
  }
}

function choicesOf({ layout, etcd, addsNodes, stores }: Design): string[] {
  const places = stores.map(({ centres, replicas }) => [centres, replicas]);
  const replication = stores.map((one) => one.replication);
  return [layout, etcd ?? {}, addsNodes, places, replication].map((one) => JSON.stringify(one));
}

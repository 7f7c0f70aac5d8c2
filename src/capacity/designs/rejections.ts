/** Remembers which failures have rejected designs, because a similar design is likely to fail in the same way. */
import type { Design } from "./design.ts";
import type { TrialCase, TrialStage } from "./trial-runner.ts";

interface DesignRejection {
  readonly choices: readonly string[];
  readonly stage: TrialStage;
  readonly failure: string;
}

export class DesignRejections {
  /** The latest comes first and wins a tie, because it was most likely found with the present bounds. */
  readonly #all: DesignRejection[] = [];

  add(design: Design, stage: TrialStage, failure: string): void {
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

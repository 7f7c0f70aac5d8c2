/** Keeps the results of a study's alternatives for exactly the files that gave them. */

import type { TextFile } from "../../../kube/read/texts.ts";
import type { Alternative, AlternativeOutcome } from "../../../report/print/dossier.ts";

export interface AlternativeResult {
  readonly outcome: AlternativeOutcome;
  /** Why it has no result. The page shows them, and the paper does not. */
  readonly errors?: readonly string[];
}

/** The study that is shown, with all its files. */
export interface StudyState {
  readonly path: string;
  readonly files: readonly TextFile[];
}

const NOT_RUN: AlternativeResult = { outcome: { kind: "absent", reason: "notRun" } };

export class AlternativeResults {
  #state: StudyState | undefined;
  readonly #results = new Map<Alternative["topic"], AlternativeResult>();
  readonly #listeners = new Set<() => void>();

  get(state: StudyState, topic: Alternative["topic"]): AlternativeResult {
    return (this.#isFor(state) && this.#results.get(topic)) || NOT_RUN;
  }

  /** It drops the results for any other files. */
  set(state: StudyState, topic: Alternative["topic"], result: AlternativeResult): void {
    if (!this.#isFor(state)) this.#results.clear();
    this.#state = state;
    this.#results.set(topic, result);
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` after each new result, until the returned function is called. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #isFor({ path, files }: StudyState): boolean {
    if (this.#state?.path !== path || this.#state.files.length !== files.length) return false;
    const texts = new Map(this.#state.files.map((file) => [file.path, file.text]));
    return files.every((file) => texts.get(file.path) === file.text);
  }
}

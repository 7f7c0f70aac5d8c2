/** Closer looks at a run that is shown, by a worker of their own: what is simulated meanwhile goes on. */
import type { Lane } from "../beliefs.js";
import type { Folder, RunChoice } from "../messages.js";
import type { Engine, FinalReply } from "./engine-client.js";

/** One each, so that neither question ends the other. */
export interface LookerEngines {
  readonly explain: Engine;
  readonly nodeViews: Engine;
}

export class Looker {
  readonly #engines: LookerEngines;
  readonly #folder: Folder;
  readonly #choice: RunChoice;

  constructor(engines: LookerEngines, folder: Folder, choice: RunChoice) {
    this.#engines = engines;
    this.#folder = folder;
    this.#choice = choice;
  }

  /** Why pods wait at that moment, in the words of `seatrial explain`; else what went wrong. */
  async explain(atSeconds: number): Promise<string> {
    const reply = await this.#ask({ kind: "explain", atSeconds });
    return reply.kind === "explained" ? reply.text : wrongText(reply);
  }

  /** The node as each part of the cluster saw it; undefined where another question came first. */
  async believe(node: string): Promise<readonly Lane[] | undefined> {
    const reply = await this.#ask({ kind: "nodeViews", node });
    return reply.kind === "lanes" ? reply.lanes : undefined;
  }

  /** The command line's question that has the same answer as {@link explain}. */
  explainCommand(atSeconds: number): string {
    return `seatrial explain --snapshot ${this.#folder.path} --at ${atSeconds}s`;
  }

  #ask(
    question:
      | { readonly kind: "explain"; readonly atSeconds: number }
      | { readonly kind: "nodeViews"; readonly node: string },
  ): Promise<FinalReply> {
    return this.#engines[question.kind].ask(
      { ...question, folder: this.#folder, choice: this.#choice },
      () => {},
    );
  }
}

function wrongText(reply: FinalReply): string {
  if (reply.kind === "invalid") return reply.lines.join("\n");
  return reply.kind === "internalError" ? `Internal error in Seatrial: ${reply.error}` : "";
}

/** The files that the user has opened in this tab. What was computed from them is kept, so that Back is immediate. */

import type { TextFile } from "../../../kube/read/texts.ts";
import type { Checked, Generated, Tables } from "../messages.ts";
import type { FoundStudy } from "../study/messages.ts";
import { experimentFiles, scenarioFiles } from "./input-kind.ts";

export interface Input {
  readonly files: readonly TextFile[];
  /** The scenarios and studies among them. */
  readonly experiments: readonly string[];
  /** Only the scenarios, which can be compared as layouts. */
  readonly scenarios: readonly string[];
  tables?: Tables;
  /** It is about the first of the experiments. */
  found?: FoundStudy;
  checked?: Checked;
  /** By {@link sitesKey}. */
  readonly generated: Map<string, Generated & Pick<Input, "scenarios">>;
  /** Those of the generator, if the files are a study that was generated again. */
  warnings?: readonly string[];
}

/** Identifies the empty set of files, from which a new study starts. */
export const NEW_STUDY = "new";

export class Inputs {
  readonly #byId = new Map([[NEW_STUDY, inputOf([])]]);

  /** Returns the identifier of the files in an address. The same files get the same one in any tab. */
  add(files: readonly TextFile[], warnings?: readonly string[]): string {
    const id = files.length === 0 ? NEW_STUDY : fingerprintOf(files);
    const input = this.#byId.get(id) ?? inputOf(files);
    this.#byId.set(id, Object.assign(input, warnings && { warnings }));
    return id;
  }

  get(id: string): Input | undefined {
    return this.#byId.get(id);
  }
}

export function sitesKey(sites: readonly string[]): string {
  return ["init", ...sites].join("/");
}

function inputOf(files: readonly TextFile[]): Input {
  return {
    files,
    experiments: experimentFiles(files),
    scenarios: scenarioFiles(files),
    generated: new Map(),
  };
}

/** Two 32-bit multiplicative hashes of the paths and texts, with the constants of FNV-1a and MurmurHash2. */
export function fingerprintOf(files: readonly TextFile[]): string {
  let [first, second] = [0x811c9dc5, 0];
  for (const part of files.flatMap(({ path, text }) => [path, "\0", text, "\0"])) {
    for (let index = 0; index < part.length; index++) {
      first = Math.imul(first ^ part.charCodeAt(index), 0x01000193);
      second = Math.imul(second ^ (second >>> 15) ^ part.charCodeAt(index), 0x5bd1e995);
    }
  }
  return [first, second].map((hash) => (hash >>> 0).toString(36)).join("");
}

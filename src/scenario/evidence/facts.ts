/**
 * A fact is something that the manifests show and that the scenario does not state, such as an ingress controller in front
 * of a Service. The compiler simulates it by default, and lists it as an assumption with the field that overrides it.
 */
import type { SimplificationName } from "../../base/simplification-names.js";

/** The facts of one compilation. Each has the name of the simplification that applies without it. */
export class Facts {
  readonly used = new Set<SimplificationName>();
  readonly #omitted: readonly SimplificationName[];

  constructor(omitted: readonly SimplificationName[]) {
    this.#omitted = omitted;
  }

  /** Returns whether to simulate a fact. Ask only once it is found, and the scenario says nothing else. */
  use(name: SimplificationName): boolean {
    if (this.#omitted.includes(name)) return false;
    this.used.add(name);
    return true;
  }
}

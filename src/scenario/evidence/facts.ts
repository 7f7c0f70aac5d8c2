/**
 * A fact is something that the manifests show and that the scenario does not state, such as an ingress controller in front
 * of a Service. The compiler simulates it by default, and lists it as an assumption with the field that overrides it.
 */
import type { SimplificationName } from "../../base/simplification-names.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";

/** The compiler's input, to which each fact adds what the user could have written. */
export interface Completed {
  readonly spec: ScenarioSpec;
  readonly written: WrittenObjects;
}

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

/** The summary shows the field, because the scenario has no line for it. Without `decidesWith`, it always comes first. */
export function assumeFact(
  { file, problems }: Pick<ObjectContext, "file" | "problems">,
  text: string,
  field: string,
  decidesWith?: readonly string[],
): void {
  problems.assume({
    text,
    file,
    field,
    isKey: true,
    ...(decidesWith ? { decidesWith } : { decidesResult: true }),
  });
}

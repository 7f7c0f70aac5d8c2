/** The form of a row of the table of doubts (table.ts), and of the worse readings that it finds. */

import type { Model } from "../../cluster/model/model.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import type { ScenarioFields, ScenarioSpec } from "../../scenario/schema/scenario.ts";
import type { DoubtScope } from "./findings.ts";

export interface DoubtRow {
  /** For the manual: what the worse reading simulates. */
  readonly reading: string;
  /** What the scenario's own runs assume. The answer lists it as an assumption once the doubt is settled. */
  readonly assumed: string;
  /**
   * Set if its reading can lessen the harm of another, as a timeout or a refused promotion can. It is then simulated without
   * the doubts of other rows.
   */
  readonly canRelieve?: true;
  /** Set if each of its doubts needs a simulation of its own, as two serving rules for one store replace each other. */
  readonly isEachAlone?: true;
  /**
   * The field below `spec` whose mere presence can end the doubt, with `*` for each item of a list. A fix may state only the worse
   * reading there (../fixes/stated-doubts.ts). It is absent if only a change to the design ends the doubt.
   */
  readonly statedIn?: string;
  /** Returns a reading for each doubt that the scenario leaves. It simulates nothing. */
  find(sources: ReadingSources): DoubtReading[];
}

/** The scenario in which a row looks for doubts, as it is written and as it is compiled. */
export interface ReadingSources {
  readonly spec: ScenarioSpec;
  readonly model: Model;
  readonly facts: SimplificationFacts;
}

/** The worse reading of one doubt. */
export interface DoubtReading extends Omit<DoubtScope, "name"> {
  /** The subject of the doubt, or `cluster`. The file of a witness is named after it. */
  readonly of: string;
  /** Continues "The objective is met, unless", without a full stop. */
  readonly worse: string;
  /**
   * Set if it is simulated even if no run relied on it. That is necessary if it needs the pods of another workload: until the
   * reading has the call, the search for placements has no reason to try those that lose them.
   */
  readonly isTriedAlways?: true;
  /** It is that of the `HiddenDependency`. The calls that list the same workload are simulated together. */
  readonly inChainsOf?: readonly string[];
  readonly fields: ReadingChange;
}

/**
 * Returns the fields to change. Those of `workload` replace the scenario's one by one, and the others as a whole. It must build
 * on its argument, which has the changes of other doubts, and for a witness is the portable copy of the scenario.
 */
export type ReadingChange = (spec: ScenarioSpec) => ScenarioFields;

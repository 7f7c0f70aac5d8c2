/**
 * Lists the doubts about a scenario. A doubt is a simplification (src/simplifications) whose worse reading a scenario can
 * express. search.ts simulates that reading, so that the doubt gives a WARN only if it can change the result.
 *
 * For example, the model lets users wait for a slow response unless their traffic has a `timeout`. If a scenario has a `slow`
 * failure and traffic without one, `slowRequests` finds one doubt. Its fields give that traffic `timeout: 1s`.
 */

import { present } from "../../base/assert.ts";
import { SIMPLIFICATION_NAMES, type SimplificationName } from "../../base/simplification-names.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import {
  type ModelWithEvidence,
  simplificationFactsOf,
  simplificationNamed,
} from "../../simplifications/lists/evidence.ts";
import type { DoubtDefinition, DoubtReading } from "../../simplifications/shared/definition.ts";

export interface Doubt extends DoubtReading {
  readonly name: SimplificationName;
}

/** The simplifications that are doubts, in the order in which they are tried. */
export const DOUBT_NAMES: readonly SimplificationName[] = SIMPLIFICATION_NAMES.filter(
  (name) => simplificationNamed(name).doubt !== undefined,
).sort((a, b) => doubtNamed(a).rank - doubtNamed(b).rank);

/** Leaves out the doubts of the simplifications that the scenario accepts. */
export function doubtsAbout(spec: ScenarioSpec, compiled: ModelWithEvidence): Doubt[] {
  const facts = simplificationFactsOf(compiled);
  return DOUBT_NAMES.filter((name) => !facts.accepted.includes(name)).flatMap((name) => {
    const evidence = facts.evidence[name] ?? [];
    const readings = doubtNamed(name).worse({ spec, model: compiled.model, evidence, facts });
    return readings.map((reading) => ({ name, ...reading }));
  });
}

export function doubtNamed(name: SimplificationName): DoubtDefinition {
  return present(simplificationNamed(name).doubt, "the simplification is a doubt");
}

/** Each reading lists its doubts as new objects, so they are compared by what they are about. */
export function isSameDoubt(a: Doubt, b: Doubt): boolean {
  return a.name === b.name && a.id === b.id && a.of === b.of;
}

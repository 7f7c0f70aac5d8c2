/** Collects the evidence of all simplifications. */

import type { Evidence, EvidenceByName } from "../../base/evidence.ts";
import { SIMPLIFICATION_NAMES, type SimplificationName } from "../../base/simplification-names.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { CompiledInput } from "../../scenario/evidence/compiled-input.ts";
import type { Simplification } from "../shared/definition.ts";
import { type SharedFacts, sharedFactsOf } from "../shared/facts.ts";
import { SIMPLIFICATIONS } from "./definitions.ts";

/** The part of a compiled scenario that the simplifications read. */
export type ModelWithEvidence = Pick<ScenarioModel, "model" | "evidence" | "acceptedSimplifications">;

/**
 * `seatrial merge` judges stored runs without compiling the scenario again, so `reliedOn` cannot read the model. It reads this
 * extract, which is plain data that a shard stores.
 */
export interface SimplificationFacts extends SharedFacts {
  /** The names of the simplifications that `spec.assumptions` accepts. */
  readonly accepted: readonly string[];
  readonly evidence: EvidenceByName;
}

export function simplificationFactsOf({
  model,
  evidence,
  acceptedSimplifications = [],
}: ModelWithEvidence): SimplificationFacts {
  return {
    ...sharedFactsOf(model),
    accepted: acceptedSimplifications,
    evidence: collected(({ name, detectInModel }) => [
      ...(evidence[name] ?? []),
      ...(detectInModel?.(model) ?? []),
    ]),
  };
}

export function detectEvidence(input: CompiledInput): EvidenceByName {
  return collected(({ detect }) => detect?.(input) ?? []);
}

/** Returns the field of the model that makes a run record what the simplifications look for. */
export function recordedNodesOf(evidence: EvidenceByName): Pick<Model, "recordedNodes"> {
  const names = SIMPLIFICATION_NAMES.flatMap((name) => {
    const { nodesToRecord } = simplificationNamed(name);
    return (evidence[name] ?? []).flatMap((found) => nodesToRecord?.(found) ?? []);
  });
  return names.length === 0 ? {} : { recordedNodes: [...new Set(names)] };
}

type EvidenceOf<Name extends SimplificationName> =
  (typeof SIMPLIFICATIONS)[Name] extends Simplification<infer Found> ? Found : never;

/** Returns the evidence of one simplification with its type. Only its own definition has written that entry. */
export function evidenceOf<Name extends SimplificationName>(
  name: Name,
  evidence: EvidenceByName | undefined,
): readonly EvidenceOf<Name>[] {
  return (evidence?.[name] ?? []) as readonly EvidenceOf<Name>[];
}

/** Returns a definition in the form that all have in common. Give it only the evidence under the same name. */
export function simplificationNamed(name: SimplificationName): Simplification {
  return SIMPLIFICATIONS[name];
}

function collected(find: (simplification: Simplification) => readonly Evidence[]): EvidenceByName {
  const entries = SIMPLIFICATION_NAMES.map((name) => [name, find(simplificationNamed(name))] as const);
  return Object.fromEntries(entries.filter(([, found]) => found.length > 0));
}

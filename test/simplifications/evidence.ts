/** Reads the evidence of a compiled scenario across the simplifications. */

import { SIMPLIFICATION_NAMES } from "../../src/base/simplification-names.ts";
import { evidenceOf, type ModelWithEvidence } from "../../src/simplifications/lists/evidence.ts";
import type { Dependency } from "../../src/simplifications/shared/dependencies.ts";
import type { UnlistedCall } from "../../src/simplifications/unlisted-call.ts";

type Compiled = Pick<ModelWithEvidence, "evidence">;

/** Returns every dependency that is not simulated, with the name of its simplification. */
export function dependenciesIn({ evidence = {} }: Compiled) {
  return SIMPLIFICATION_NAMES.flatMap((name) =>
    (evidence[name] ?? [])
      .filter((found): found is Dependency & Pick<UnlistedCall, "reading"> => "needs" in found)
      .map((dependency) => ({ name, ...dependency })),
  );
}

/** Returns the warnings about the input that qualify only some objectives. */
export function warnedIn({ evidence }: Compiled) {
  return [
    ...evidenceOf("missingObject", evidence),
    ...evidenceOf("missingLoadBalancer", evidence),
    ...evidenceOf("inputWarning", evidence),
  ];
}

export function harmfulSettingsIn({ evidence }: Compiled) {
  return evidenceOf("storeSetting", evidence);
}

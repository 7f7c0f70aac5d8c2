/**
 * Keeps a fix from settling a doubt by stating its convenient reading.
 *
 * A doubt exists only while the scenario leaves a field open, so any change that fills in this field makes the WARN go away,
 * without making the cluster any better. Such a change is rejected, unless it states the worse reading. A doubt that goes
 * away because the design has changed, as after a runbook has got a fence, is not affected. Nor is one that people
 * settle by hand, as by locking a backup, because that change enters no patch.
 *
 * For example, gRPC clients may keep their connections to a lost pod. A change may write `keepAliveFraction: 1`, which is the
 * worse reading, and then add a keepalive timeout. It may not write `keepAliveFraction: 0`.
 */

import { isDeepEqual, valueAt } from "../../base/units/plain-data.ts";
import { withFields } from "../../experiments/input/derived-scenario.ts";
import type { FixName } from "../../remedies/list/remedy.ts";
import type { Scenario } from "../../scenario/schema/scenario.ts";
import type { ModelWithEvidence } from "../../simplifications/lists/evidence.ts";
import { type Doubt, doubtNamed, doubtsAbout, isSameDoubt } from "../doubts/table.ts";

interface ScenarioWithModel {
  readonly scenario: Scenario;
  readonly compiled: ModelWithEvidence;
}

/** Returns the first doubt about the `original` that the `changed` scenario has only stated away. */
export function doubtStatedAway(
  original: ScenarioWithModel,
  changed: ScenarioWithModel,
  fixesByHand: readonly FixName[] = [],
): Doubt | undefined {
  const { spec } = original.scenario;
  const filledIn = doubtsAbout(spec, original.compiled).filter((doubt) => {
    const { statedIn, settledByHand } = doubtNamed(doubt.name);
    const path = statedIn?.split(".");
    if (path === undefined || fixesByHand.some((fix) => fix === settledByHand)) return false;
    const worse = withFields(original.scenario, doubt.fields(spec)).spec;
    const allowed = [...valuesAt(spec, path), ...valuesAt(worse, path)];
    return valuesAt(changed.scenario.spec, path).some(
      (value) => !allowed.some((other) => isDeepEqual(value, other)),
    );
  });
  if (filledIn.length === 0) return undefined;
  const remaining = doubtsAbout(changed.scenario.spec, changed.compiled);
  return filledIn.find((doubt) => !remaining.some((other) => isSameDoubt(other, doubt)));
}

/** A `*` stands for each item of a list, or for the one mapping that is written in its place. */
function valuesAt(data: unknown, [step, ...rest]: readonly string[]): unknown[] {
  if (data === undefined) return [];
  if (step === undefined) return [data];
  if (step !== "*") return valuesAt(valueAt(data, [step]), rest);
  return [data].flat().flatMap((item) => valuesAt(item, rest));
}

import type { Evidence } from "../base/evidence.ts";
import { durationText } from "../base/units/duration-text.ts";
import { formatDuration, type Micros } from "../base/units/time.ts";
import { includesTtl, isShiftStep } from "../cluster/entry-points/dns-shifts.ts";
import { firstFailureUs } from "../cluster/horizon/failure-turns.ts";
import { settlingUs } from "../cluster/horizon/settling.ts";
import type { Model } from "../cluster/model/model.ts";
import { writtenHorizonUs } from "../cluster/model/run-length.ts";
import type { ScenarioFields, ScenarioSpec } from "../scenario/schema/scenario.ts";
import type { Simplification } from "./shared/definition.ts";
import { REQUESTS } from "./shared/metrics.ts";
import { withEntryPoint } from "./shared/reading-changes.ts";

/** A DNS name that does not say whether a step includes its TTL. Its id is that name. */
export interface UnstatedTtl extends Evidence {
  readonly ttlUs: Micros;
}

export const SIMPLIFICATION: Simplification<UnstatedTtl> = {
  name: "includedTtl",
  rank: 330,
  help: {
    description:
      "A step that shifts traffic, and lasts at least as long as a DNS name's TTL, includes that TTL.",
    when: "Such a step acted.",
    details: [
      "This applies if the `dns` entry point does not state `stepsIncludeTtl`. The users are then taken to have moved when the step ends.",
    ],
  },
  remedy: {
    field: "network.entryPoints[].stepsIncludeTtl",
    text: "say whether the duration of the step includes the TTL",
    page: "../concepts/traffic.md#moving-users-by-hand",
  },
  metrics: REQUESTS,
  detectInModel({ actors, network }) {
    if (!actors.some(({ steps }) => steps.some((step) => isShiftStep(step) && step.takesUs))) return [];
    return (network.entryPoints ?? []).flatMap((entry) =>
      entry.kind === "dns" && entry.stepsIncludeTtl === undefined
        ? { id: entry.name, ttlUs: entry.ttlUs }
        : [],
    );
  },
  reliedOn({ runbooks = [] }, { evidence }) {
    const shifts = runbooks.flatMap(({ steps }) => steps.filter(isShiftStep));
    return evidence
      .filter((dns) =>
        shifts.some(({ startUs, actedUs }) => actedUs !== undefined && includesTtl(dns, actedUs - startUs)),
      )
      .map(({ id }) => ({
        id,
        of: "cluster",
        text: `the time to shift the traffic includes the TTL of ${id}`,
      }));
  },
  doubt: {
    rank: 90,
    reading: "The TTL follows the step.",
    assumed: "the time to shift the traffic includes the TTL",
    canRelieve: true,
    statedIn: "network.entryPoints.*.stepsIncludeTtl",
    worse: ({ spec, model, evidence }) =>
      evidence.map(({ id: name, ttlUs }) => ({
        of: name,
        worse: `the TTL of ${name}, ${durationText(ttlUs)}, begins only after the step that shifts the traffic`,
        fields: (current) => ({
          ...withEntryPoint(name, (dns) => ({ ...dns, stepsIncludeTtl: false }))(current),
          ...longerRun(ttlUs, spec, model),
        }),
      })),
  },
};

/**
 * Extends a run by the TTL if it ends before the failures have settled. With an objective on availability, the horizon stays,
 * because a longer run would improve that metric.
 */
function longerRun(ttlUs: Micros, { objectives = [] }: ScenarioSpec, model: Model): ScenarioFields {
  if (objectives.some(({ metric }) => metric === "availability")) return {};
  const settledUs = model.failures.flatMap((failure) => {
    const atUs = firstFailureUs(failure, model);
    return atUs === undefined ? [] : atUs + settlingUs(model, failure);
  });
  const writtenUs = writtenHorizonUs(model);
  const horizonUs = Math.min(writtenUs + ttlUs, Math.max(...settledUs));
  return horizonUs > writtenUs ? { horizon: formatDuration(horizonUs) } : {};
}

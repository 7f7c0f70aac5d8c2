/** Samples the placements of one version of the files, as far as its objectives can depend on them. */
import { range } from "d3-array";
import { present } from "../base/assert.js";
import type { Micros } from "../base/units/time.js";
import type { Version } from "../experiments/input/derived-scenario.js";
import { registryFor } from "../experiments/runner/simulate-cluster.js";
import {
  actualPlacement,
  type SampledPlacement,
  type SampleOptions,
  samplePlacements,
  startedIn,
} from "../placement/sampling/samples.js";
import { type Division, placeOfLoss, Screening } from "./exposures.js";

interface ScreenedSamples {
  /** The placements of the scenario's own runs. */
  readonly own: readonly SampledPlacement[];
  readonly samples: readonly SampledPlacement[];
  readonly screening: Screening;
}

/** The divisions for which the samples will be screened. */
export interface Screened {
  readonly inNewCluster: readonly Division[];
  readonly afterHistory: readonly Division[];
}

/** Without `screened`, the samples serve any division. */
export async function screenedSamples(
  { compiled: { model, policies }, objectives }: Version,
  atUs: Micros,
  rounds: number,
  screened?: Screened,
): Promise<ScreenedSamples> {
  const policy = present(policies[0], "a version has a policy");
  const registry = await registryFor(policy);
  try {
    // History changes no figure, and can only put at risk what is required.
    const hasHistory = objectives.length > 0 || model.requirements !== undefined;
    const options = { model, policy, registry, atUs, hasHistory, countsPods: false };
    const started = startedIn(options, 0);
    const screening = new Screening(model, objectives, started);
    return {
      own: range(rounds).map((round) => actualPlacement(round === 0 ? started : startedIn(options, round))),
      samples: samplePlacements(started, {
        ...options,
        countsPods: screening.countsPods,
        ...(screened && shortagesFor(screened)),
      }),
      screening,
    };
  } finally {
    for (const factory of registry.values()) factory.close?.();
  }
}

function shortagesFor({ inNewCluster, afterHistory }: Screened): Pick<SampleOptions, "needsShortage"> {
  return {
    needsShortage: (loss, history) =>
      (history === "new" ? inNewCluster : afterHistory).some((one) => placeOfLoss(loss, one) !== undefined),
  };
}

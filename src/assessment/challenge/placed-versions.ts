/**
 * Compiles the scenario with a sampled placement.
 *
 * The exact nodes and roles of the pods are applied to the finished model (scenario/compile/exact-placement.ts), so the
 * hundreds of trials of a search can share everything before that step.
 */

import type { Micros } from "../../base/units/time.ts";
import { compileWith, type Version, withFields } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { Problems } from "../../kube/read/problems.ts";
import type { SampledPlacement } from "../../placement/sampling/samples.ts";
import { withExactPlacement } from "../../scenario/compile/exact-placement.ts";
import { placementFields } from "./witness.ts";

export class PlacedVersions {
  readonly #horizonUs: Micros;
  readonly #isUnoptimised: boolean;
  #unplaced: { readonly files: OpenedScenario; readonly key: string; readonly version: Version } | undefined;

  constructor(horizonUs: Micros, isUnoptimised: boolean) {
    this.#horizonUs = horizonUs;
    this.#isUnoptimised = isUnoptimised;
  }

  with(files: OpenedScenario, placement: SampledPlacement): Version {
    const fields = placementFields(files, placement);
    const { document, scenario } = files.parsed;
    const entries = fields.workload?.placement;
    // Each of several clusters has entries of its own, and the shared model has the scenario's seed.
    const canShare = scenario.spec.clusters === undefined && fields.seed === undefined;
    if (entries === undefined || this.#isUnoptimised || !canShare)
      return compileWith(files, fields, this.#horizonUs);

    // An entry without `exact` names the nodes that the scheduler tries first, which is compiled earlier.
    const preferred = entries.filter(({ exact, nodes }) => !exact && nodes !== undefined);
    const key = JSON.stringify(preferred);
    if (this.#unplaced?.files !== files || this.#unplaced.key !== key) {
      const version = compileWith(files, { workload: { placement: preferred } }, this.#horizonUs);
      this.#unplaced = { files, key, version };
    }
    const { compiled, objectives } = this.#unplaced.version;
    // A placement can name an autoscaler's nodes, which then exist from the start, also for the later steps of the compiler.
    if (compiled.model.autoscaling?.nodes?.autoscaler !== undefined)
      return compileWith(files, fields, this.#horizonUs);

    const context = { place: { document, at: ["spec"] }, problems: new Problems() };
    const model = withExactPlacement(compiled.model, withFields(scenario, fields).spec, context);
    // The whole compiler reports the errors.
    if (context.problems.hasErrors) return compileWith(files, fields, this.#horizonUs);
    return { objectives, compiled: { ...compiled, model } };
  }
}

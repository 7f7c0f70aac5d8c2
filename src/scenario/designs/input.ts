/** Reads from a scenario what all its designs share: the centres, the workloads, the stores and the times for people. */

import type { Model } from "../../cluster/model/model.ts";
import { mean } from "../../engine/variates.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioFields } from "../schema/scenario.ts";
import type { DesignStore } from "./stores.ts";
import { type Times, timesOf } from "./times.ts";

export interface DesignInput {
  /** Today's design, as it is written and compiled. */
  readonly spec: ScenarioFields;
  readonly model: Model;
  readonly homeSite: string;
  /** The centres of the home site, and those of all other sites from the nearest. */
  readonly home: readonly string[];
  readonly remote: readonly string[];
  /** The replicas of each workload at its full size. */
  readonly sizes: ReadonlyMap<string, number>;
  readonly stores: readonly DesignStore[];
  readonly times: Times;
}

export function designInputOf(
  spec: ScenarioFields,
  model: Model,
  homeSite: string,
  stores: readonly DesignStore[],
): DesignInput {
  return {
    spec,
    model,
    homeSite,
    ...centresAround(homeSite, model),
    sizes: sizesOf(model, spec),
    stores,
    times: timesOf(spec),
  };
}

function centresAround(homeSite: string, { topology }: Model): Pick<DesignInput, "home" | "remote"> {
  const home = topology.centres.filter(({ site }) => topology.sites[site]?.name === homeSite);
  const distanceUs = (centre: number): number =>
    Math.min(
      ...topology.links.flatMap(({ from, to, oneWayUs }) =>
        to === centre && home.some(({ id }) => id === from) ? mean(oneWayUs) : [],
      ),
    );
  const remote = topology.centres
    .filter((centre) => !home.includes(centre))
    .sort((a, b) => distanceUs(a.id) - distanceUs(b.id));
  return { home: home.map(({ name }) => name), remote: remote.map(({ name }) => name) };
}

/** The objects of several clusters have the sizes of the manifests, without the overrides. */
export function sizesOf({ objects }: Model, { workload }: ScenarioFields): Map<string, number> {
  const overridden = (of: string) =>
    workload?.overrides?.findLast(
      (override) => override.replicas !== undefined && fullReference(override.of) === of,
    )?.replicas;
  return new Map(
    objects
      .filter(isScalable)
      .map((object) => [subjectOf(object), overridden(subjectOf(object)) ?? object.replicas]),
  );
}

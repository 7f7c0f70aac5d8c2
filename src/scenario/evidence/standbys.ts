/** Compares what the operators' resources show of a store that several clusters share (shown-copies.ts) with the scenario. */
import { nameText } from "../../base/words.ts";
import type { AcrossClusters, ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Field } from "../../kube/read/field.ts";
import { clusterNames } from "../../topology/topology.ts";
import type { DataContext } from "../compile/data-steps.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import { addProblem } from "../shape.ts";
import { nameIn, textIn } from "./manifests.ts";
import { standbyReaderOf } from "./shown-copies.ts";
import { type Timer, type TimerContext, warnOfOptimism } from "./timers.ts";

/** The custom resource of one store in each Kubernetes cluster, in their order. */
export type StoreResources = readonly (Field | undefined)[];

export function resourcesOf(store: string, clusters: readonly WrittenObjects[] = []): StoreResources {
  return clusters.map(
    ({ manifests }) =>
      manifests.find(({ field }) => standbyReaderOf(field)?.workloadOf(field) === store)?.field,
  );
}

export function isStandby(resource: Field | undefined): boolean {
  return resource !== undefined && standbyReaderOf(resource)?.isStandby(resource) === true;
}

/** Returns the lag of each standby whose resource shows one, and warns of a standby that cannot follow as stated. */
export function standbyLags(
  store: ApplicationModel,
  { primary: primaryIndex, mode }: Pick<AcrossClusters, "primary" | "mode">,
  resources: StoreResources,
  names: readonly string[],
  context: TimerContext,
): Timer[] {
  const primary = resources[primaryIndex];
  if (primary === undefined || mode === "none") return [];
  return resources.flatMap((resource, index): Timer | [] => {
    if (resource === undefined || index === primaryIndex) return [];
    const subject = `${textIn(resource, "kind")} ${nameIn(resource)} in ${names[index]}`;
    const following = standbyReaderOf(resource)?.followingOf({ resource, primary, subject, store, mode });
    if (following === undefined) return [];
    if ("lag" in following) return following.lag;
    warnOfOptimism(
      "mode",
      `${subject} is simulated as a standby (${mode}), but ${following.contradiction}`,
      context,
    );
    return [];
  });
}

/** Warns of each standby in the manifests that the model does not have as one. */
export function checkStandbys(
  { applications = [], topology }: Model,
  clusters: readonly WrittenObjects[],
  { place, problems }: Pick<DataContext, "place" | "problems">,
): void {
  for (const [index, { manifests }] of clusters.entries()) {
    for (const { kind, field } of manifests) {
      const reader = standbyReaderOf(field);
      if (!reader?.isStandby(field) || reader.setsDelay(field)) continue;
      const store = reader.workloadOf(field);
      const { primary = index } = applications.find(({ name }) => name === store)?.acrossClusters ?? {};
      if (primary !== index) continue;
      const message = `${nameText(store)} is a replica cluster in ${clusterNames(topology)[index]}, but is simulated as accepting writes; a standby needs a ${kind} of the same name in the primary cluster (data[].acrossClusters)`;
      const problem = { message, warning: "writingReplica", doubt: { subjects: [store] } } as const;
      addProblem(place, ["clusters", index], problem, problems);
    }
  }
}

/**
 * Decides which failures are alike. The scheduler can put a pod in any zone, so a change that has nothing to do with the pod
 * can move it from zone b to zone c. The loss of b then looks better and the loss of c worse, although nothing has changed.
 *
 * Failures are alike if the same thing happens, for the same time, to places of the same level. How they are written does
 * not matter, and neither do the sites of centres, because a cluster's pods can move between its sites.
 */

import type { ClassifiedFailure } from "../../base/failures/failure-selectors.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Model } from "../../cluster/model/model.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import type { VersionResults } from "../version-results.ts";

export interface Likeness {
  /** It is the same for alike failures. */
  readonly group: string;
  /** Also the groups of other levels. For example, the loss of the only centre of a site is the loss of a site too. */
  readonly groups: readonly string[];
  readonly classified: ClassifiedFailure;
}

const PLACE_KINDS: readonly FailureTarget["kind"][] = ["node", "rack", "centre", "site", "link"];
const LEVEL_OF_CLASS = { anyNode: "node", anyRack: "rack", anyCentre: "centre", anySite: "site" } as const;

/** A failure whose targets are not all places is only like itself. So is a name that no failure has. */
export function likenessOf(
  name: string,
  { failures, topology }: Pick<Model, "failures" | "topology">,
): Likeness {
  const failure = failures.find((candidate) => candidate.name === name);
  const classified = failure ? classifyFailure(failure, topology) : { name, classes: [] };
  if (!failure?.targets.every(({ kind }) => PLACE_KINDS.includes(kind)))
    return { group: name, groups: [name], classified };

  const { kind, targets, repairUs, slow, clock, provider, spot } = failure;
  // A time to repair that is part of a failure's rates differs from place to place.
  const durationUs = classified.key === undefined ? repairUs : undefined;
  const groupAt = (level: string): string =>
    JSON.stringify([kind, level, durationUs, slow, clock, provider, spot]);
  const group = groupAt(targets.map((target) => target.kind).join());
  const groupsOfClasses = Object.entries(LEVEL_OF_CLASS)
    .filter(([ofLevel]) => classified.classes.some((failureClass) => failureClass === ofLevel))
    .map(([, level]) => groupAt(level));
  return { group, groups: [group, ...groupsOfClasses], classified };
}

/**
 * Returns the name under which a failure is compared between two versions. The standard failures choose and name nodes and racks
 * by the pods that they hold, which a change can alter, so only the worst of them is comparable.
 */
export function comparedAs(
  failure: string,
  { model, isEachFailure }: Pick<VersionResults, "model" | "isEachFailure">,
): string {
  const { targets = [], isAdded = false } = model.failures.find(({ name }) => name === failure) ?? {};
  const kind = targets[0]?.kind;
  return (isEachFailure || isAdded) && (kind === "node" || kind === "rack") ? `any ${kind} lost` : failure;
}

/**
 * Decides which failures are alike. The scheduler can put a pod in any zone, so a change that has nothing to do with the pod
 * can move it from zone b to zone c. The loss of b then looks better and the loss of c worse, although nothing has changed.
 *
 * Failures are alike if the same thing happens, for the same time, to places of the same level. How they are written does
 * not matter, and neither do the sites of centres, because a cluster's pods can move between its sites.
 */
import type { ClassifiedFailure } from "../../base/failures/failure-selectors.js";
import type { FailureTarget } from "../../base/failures/targets.js";
import type { Model } from "../../cluster/model/model.js";
import { classifyFailure } from "../../scenario/failure-classes.js";

export interface Likeness {
  /** It is the same for alike failures. */
  readonly group: string;
  /** Also those of other levels. For example, the loss of the only centre of a site is the loss of a site too. */
  readonly groups: readonly string[];
  readonly classified: ClassifiedFailure;
}

const PLACES: readonly FailureTarget["kind"][] = ["node", "rack", "centre", "site", "link"];
const LEVELS = { anyNode: "node", anyRack: "rack", anyCentre: "centre", anySite: "site" } as const;

/** A name that is not that of a failure of places is only like itself. */
export function likenessOf(
  name: string,
  { failures, topology }: Pick<Model, "failures" | "topology">,
): Likeness {
  const failure = failures.find((candidate) => candidate.name === name);
  const classified = failure ? classifyFailure(failure, topology) : { name, classes: [] };
  if (!failure?.targets.every(({ kind }) => PLACES.includes(kind)))
    return { group: name, groups: [name], classified };
  const { kind, targets, repairUs, slow, clock, provider, spot } = failure;
  // A time to repair that is part of a failure's rates differs from place to place.
  const duration = classified.key === undefined ? repairUs : undefined;
  const groupOf = (level: string): string =>
    JSON.stringify([kind, level, duration, slow, clock, provider, spot]);
  const group = groupOf(targets.map((target) => target.kind).join());
  const others = Object.entries(LEVELS).flatMap(([failureClass, level]) =>
    classified.classes.some((found) => found === failureClass) ? groupOf(level) : [],
  );
  return { group, groups: [group, ...others], classified };
}

/**
 * An exposure says what the loss of one place would take from one workload or store in a placement.
 *
 * Hundreds of sampled placements differ in many ways that do not matter to a failure. The search therefore compares only
 * their exposures, and relies on two assumptions: placements with equal exposures suffer equally, and a higher amount is never
 * less harmful. If a placement survives the failure, every exposure with the same key and at most its amount is then harmless.
 *
 * For example, `web` has a Service and an objective on its success rate:
 *
 *   pods of web in centres   exposure of centre a   amount   weight
 *   a, a, a, c               3 of 4 pods            0.75     partial
 *   a, a                     2 of 2 pods            1        fatal
 *   c, c                     none
 *
 * screening.ts lists the functions that find each kind. The kinds themselves are in outages/placement-kinds.ts.
 */

import type { ExposureKind } from "../../outages/placement-kinds.ts";
import type { PodLayout } from "../../placement/sampling/placer.ts";
import type { Division } from "./places.ts";

export interface PlaceExposure {
  /** Exposures with the same key are compared by their amounts, whichever placement has them. */
  readonly key: string;
  readonly place: string;
  /** The workload, store or Service that is exposed, or `cluster`. */
  readonly of: string;
  /** If the causes of a miss name one of these workloads, the exposure is blamed. */
  readonly workloads: readonly string[];
  /** These four fields describe it to the user, as in "2 of 3 members". */
  readonly kind: ExposureKind;
  readonly count: number;
  readonly size: number;
  readonly dependent?: string;
  /** It is above 0, and higher is worse. Its unit depends on the kind. */
  readonly amount: number;
  /** One of {@link WEIGHTS}. */
  readonly weight: number;
  /** Set if the order of events after the failure decides the harm, so that one harmless run proves little. */
  readonly isRace?: boolean;
}

/** How likely an exposure is to cause an outage. The search tries the heaviest first. */
export const WEIGHTS = {
  /** Something that is in use is left with too few pods to serve, or cannot fail over safely. */
  fatal: 1000,
  /** Something has to take over: a standby, the pods of another centre, or the remaining nodes. */
  role: 100,
  /** Enough pods remain, or nothing uses them. */
  partial: 1,
} as const;

/** One cluster of a placement, under one family of failures. */
export interface ScreenedCluster {
  readonly division: Division;
  readonly layout: PodLayout;
  /** Whether it matters how many pods are left, and not only whether any are. */
  readonly countsPods: boolean;
  /** Returns the pods of these workloads that have a node. */
  podsOf(workloads: readonly string[]): PodLayout;
  /** Returns the key and the place of an exposure. `name` must tell it from the others of that place. */
  locate(name: string, place: string): Pick<PlaceExposure, "key" | "place">;
}

export function isSerious({ weight }: PlaceExposure): boolean {
  return weight > WEIGHTS.partial;
}

/** Whether enough pods remain, and a spread over `domainCount` domains with a `maxSkew` of 1 can put as many in the place. */
export function isEvenShare(exposure: PlaceExposure, domainCount: number): boolean {
  const { kind, count, size } = exposure;
  const countsReplicas = kind === "pods" || kind === "members";
  return countsReplicas && !isSerious(exposure) && count <= Math.ceil(size / Math.max(domainCount, 2));
}

export function isFatal({ weight }: PlaceExposure): boolean {
  return weight >= WEIGHTS.fatal;
}

/** Shortens the time in which the members of a store notice a lost primary, in proportion. */
import { durationText } from "../../../base/units/duration-text.ts";
import { formatDuration, MILLISECOND } from "../../../base/units/time.ts";
import type { Variate } from "../../../base/units/variate.ts";
import { mean } from "../../../engine/variates.ts";
import type { Edit } from "../../manifests/edits.ts";
import type { Store, StoreChange } from "../store.ts";

/** Patroni's smallest `ttl` is two thirds of its default. A product that does not allow this much has its own factor. */
export const DETECTION_FACTOR = 2 / 3;
export const SHORTER_TIMERS = "Shorter timers also fail over after a short stall.";

interface DetectionTimer {
  /** The fraction of its detection time that the product's settings can reach. */
  readonly factor?: number;
  readonly setting?: string;
  /** Returns the edits that shorten the timer in this version of the store, or undefined if its manifests do not show it. */
  editsIn?(store: Store): Edit[] | undefined;
}

/** Returns undefined if an earlier change has shortened the timer, because that is done only once. */
export function shorterDetection(
  store: Store,
  original: Store,
  { factor = DETECTION_FACTOR, setting = "the application's own timers", editsIn }: DetectionTimer = {},
): StoreChange | undefined {
  const timersOf = (version: Store): string =>
    JSON.stringify([
      version.stated.detection,
      editsIn?.(version)?.map((edit) => "value" in edit && edit.value),
    ]);
  if (timersOf(store) !== timersOf(original)) return undefined;
  const { detectionUs } = store.application;
  return {
    summary: `failover detection ${durationText(mean(detectionUs))} -> ${durationText(factor * mean(detectionUs))}`,
    cost: SHORTER_TIMERS,
    edits: editsIn?.(store),
    rule: { detection: shortened(detectionUs, factor) },
    setting,
  };
}

function shortened(variate: Variate, factor: number): unknown {
  const text = (us: number): string =>
    formatDuration(Math.round((factor * us) / (100 * MILLISECOND)) * 100 * MILLISECOND);
  return variate.kind === "uniform"
    ? { uniform: { min: text(variate.min), max: text(variate.max) } }
    : text(mean(variate));
}

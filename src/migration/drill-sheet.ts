/** What the drill sheets of earlier releases have. A sheet does not name its release, so this applies to every sheet. */
import { type Micros, SECOND } from "../base/units/time.ts";

/** The sheets of release 0.5.0 print the median as the expected time. A user who confirmed a stage has copied that. */
export function isFormerlyPrintedTime(
  measuredUs: Micros,
  { medianUs }: { readonly medianUs: Micros },
): boolean {
  return Math.abs(measuredUs - medianUs) <= SECOND / 2;
}

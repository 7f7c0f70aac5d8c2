/** Words the result of the search for the worst case. */

import type { ScheduleMiss } from "../assessment/worst-case/schedule-trials.ts";
import { harmText } from "./phrases/harms.ts";

/** Says which objective or requirement a failure schedule misses, and by how much. */
export function scheduleMissText(miss: ScheduleMiss): string {
  return miss.kind === "objective" ? miss.verdict.detail : harmText(miss.harm);
}

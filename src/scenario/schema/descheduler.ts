/** The descheduler as it is written: off unless it is there. Names and defaults are its own. */
import { z } from "zod";
import { DESCHEDULER_PLUGINS } from "../../cluster/isolation/rules/descheduler.js";
import type { DeschedulerModel } from "../../cluster/model.js";
import { oneOf, optional } from "../fields.js";
import { durationUs, positiveDuration, wholeNumber } from "../scalars.js";

/** descheduler --descheduling-interval, as in its Helm chart. */
const EVERY = "5m";

export const descheduler = z.strictObject({
  every: optional(positiveDuration, "--descheduling-interval.", EVERY),
  plugins: optional(
    z.array(oneOf(DESCHEDULER_PLUGINS)).min(1),
    "What it mends; default: all of them.",
    DESCHEDULER_PLUGINS,
  ),
  maxNoOfPodsToEvictPerNode: optional(wholeNumber(1), "Most evictions of a round on one node; default: any."),
  maxNoOfPodsToEvictPerNamespace: optional(wholeNumber(1), "... in one namespace; default: any."),
  maxNoOfPodsToEvictTotal: optional(wholeNumber(1), "... in all; default: any."),
});

export function compileDescheduler(written: z.infer<typeof descheduler>): DeschedulerModel {
  const anyNumber = Number.POSITIVE_INFINITY;
  return {
    everyUs: durationUs(written.every ?? EVERY),
    plugins: written.plugins ?? DESCHEDULER_PLUGINS,
    perNodeMax: written.maxNoOfPodsToEvictPerNode ?? anyNumber,
    perNamespaceMax: written.maxNoOfPodsToEvictPerNamespace ?? anyNumber,
    totalMax: written.maxNoOfPodsToEvictTotal ?? anyNumber,
  };
}

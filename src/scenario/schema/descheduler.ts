/**
 * The schema and compiler of `spec.descheduler`. The plugin names, limits and defaults are those of the
 * Kubernetes descheduler.
 */
import { z } from "zod";
import { DESCHEDULER_PLUGINS } from "../../cluster/isolation/rules/descheduler.js";
import type { DeschedulerModel } from "../../cluster/model.js";
import { oneOf, optional } from "../fields.js";
import { durationUs, positiveDuration, wholeNumber } from "../scalars.js";

/** The value of --descheduling-interval in the descheduler's Helm chart. */
const DEFAULT_INTERVAL = "5m";

export const descheduler = z.strictObject({
  every: optional(positiveDuration, "--descheduling-interval.", DEFAULT_INTERVAL),
  plugins: optional(
    z.array(oneOf(DESCHEDULER_PLUGINS)).min(1),
    "What it mends; default: all of them.",
    DESCHEDULER_PLUGINS,
  ),
  maxNoOfPodsToEvictPerNode: optional(wholeNumber(1), "Most evictions of a round on one node; default: any."),
  maxNoOfPodsToEvictPerNamespace: optional(wholeNumber(1), "... in one namespace; default: any."),
  maxNoOfPodsToEvictTotal: optional(wholeNumber(1), "... in all; default: any."),
});

export function compileDescheduler(input: z.infer<typeof descheduler>): DeschedulerModel {
  const unlimited = Number.POSITIVE_INFINITY;
  return {
    everyUs: durationUs(input.every ?? DEFAULT_INTERVAL),
    plugins: input.plugins ?? DESCHEDULER_PLUGINS,
    perNodeMax: input.maxNoOfPodsToEvictPerNode ?? unlimited,
    perNamespaceMax: input.maxNoOfPodsToEvictPerNamespace ?? unlimited,
    totalMax: input.maxNoOfPodsToEvictTotal ?? unlimited,
  };
}

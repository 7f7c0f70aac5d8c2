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
  every: optional(
    positiveDuration,
    "How often the descheduler runs (`--descheduling-interval`).",
    DEFAULT_INTERVAL,
  ),
  plugins: optional(
    z.array(oneOf(DESCHEDULER_PLUGINS)).min(1),
    "The descheduler plugins to enable.",
    DESCHEDULER_PLUGINS,
  ),
  maxNoOfPodsToEvictPerNode: optional(
    wholeNumber(1),
    "The largest number of pods evicted from one node in one descheduling cycle. Default: no limit.",
  ),
  maxNoOfPodsToEvictPerNamespace: optional(
    wholeNumber(1),
    "The largest number of pods evicted from one namespace in one descheduling cycle. Default: no limit.",
  ),
  maxNoOfPodsToEvictTotal: optional(
    wholeNumber(1),
    "The largest total number of pods evicted in one descheduling cycle. Default: no limit.",
  ),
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

/** The schema of `spec.descheduler`. The plugin names, limits and defaults are those of the Kubernetes descheduler. */
import { z } from "zod";
import { oneOf, optional } from "../fields.ts";
import { path, positiveDuration, wholeNumber } from "../scalars.ts";

/** The value of --descheduling-interval in the descheduler's Helm chart. */
export const DEFAULT_INTERVAL = "5m";

/** The plugins that a scenario can enable without a policy, in the order in which they run. */
export const PLUGINS_WITHOUT_ARGS = [
  "RemovePodsViolatingNodeTaints",
  "RemovePodsViolatingNodeAffinity",
  "RemoveDuplicates",
  "RemovePodsViolatingTopologySpreadConstraint",
] as const;

export const descheduler = z.strictObject({
  every: optional(
    positiveDuration,
    "How often the descheduler runs (`--descheduling-interval`).",
    DEFAULT_INTERVAL,
  ),
  policy: optional(
    z.union([path, z.record(z.string(), z.unknown())], {
      error: "expected the path of a DeschedulerPolicy, or one written inline",
    }),
    "A DeschedulerPolicy, as a file path or inline. The limits below override its own. Default: the policy in the manifests, if there is one and `plugins` is not set.",
  ),
  plugins: optional(
    z.array(oneOf([...PLUGINS_WITHOUT_ARGS, "LowNodeUtilization", "HighNodeUtilization"])).min(1),
    "The plugins to enable with their default arguments, instead of a policy. LowNodeUtilization and HighNodeUtilization need thresholds, and therefore a policy.",
    PLUGINS_WITHOUT_ARGS,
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

export type DeschedulerInput = z.infer<typeof descheduler>;

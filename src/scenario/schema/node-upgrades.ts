/** The upgrade settings of a provider's node pool. */
import { z } from "zod";
import { optional } from "../fields.ts";
import { positiveDuration } from "../scalars.ts";

const AT_ONCE = { error: 'expected a number of nodes above 0, or a percentage from "1%" to "100%"' };

export const poolUpgrade = z
  .strictObject({
    pool: optional(
      z.string().min(1),
      "The name in the nodes' group label, such as `kubernetes.azure.com/agentpool`. Default: every pool. Field by field, an entry with a pool overrides one without, and otherwise a later one overrides an earlier one.",
    ),
    drainsAtOnce: optional(
      z
        .union([z.int(AT_ONCE).min(1, AT_ONCE), z.string().regex(/^(?:[1-9][0-9]?|100)%$/, AT_ONCE)], AT_ONCE)
        .meta({ title: "integer or percentage" }),
      "The nodes that drain at the same time: `maxUnavailable` on EKS, and `maxSurge` on GKE and AKS. A percentage is rounded up.",
    ),
    drainTimeout: optional(positiveDuration, "How long the provider waits for the drain of one node."),
  })
  .refine(({ drainsAtOnce, drainTimeout }) => drainsAtOnce !== undefined || drainTimeout !== undefined, {
    error: "expected drainsAtOnce, drainTimeout or both",
  });

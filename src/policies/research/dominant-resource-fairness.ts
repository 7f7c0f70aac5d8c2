import type { PolicyJob } from "../framework/jobs.ts";
import type { SchedulerView } from "../framework/view.ts";
import { oncePerPass } from "../job-helpers.ts";
import { definePolicy } from "../policy.ts";

/**
 * Dominant resource fairness (Ghodsi et al., NSDI 2011). A user's dominant share is the largest fraction of any
 * cluster resource that the user's running jobs request. The next job comes from the user with the smallest dominant
 * share, but jobs of higher priority still go first. A job without a user counts for its namespace.
 */
export const dominantResourceFairness = definePolicy({
  name: "DominantResourceFairness",
  description:
    "Starts jobs first from the user or namespace with the smallest share of its most-used resource.",
  create: (context) => {
    /** The requests of each user's running jobs, by resource. */
    const used = new Map<string, Map<number, number>>();
    const count = ({ user, pods }: PolicyJob, sign: 1 | -1): void => {
      const amounts = used.getOrInsertComputed(user, () => new Map<number, number>());
      for (const { resource, amount } of pods.flatMap(({ shape }) => shape.requests))
        amounts.set(resource, (amounts.get(resource) ?? 0) + sign * amount);
    };
    const currentTotals = oncePerPass(context, () => totalsOf(context.view));
    const shareOf = ({ user }: PolicyJob): number => {
      let dominant = 0;
      for (const [resource, amount] of used.get(user) ?? []) {
        const total = currentTotals()[resource] ?? 0;
        if (total > 0) dominant = Math.max(dominant, amount / total);
      }
      return dominant;
    };
    return {
      queueSort: (a, b) => b.priority - a.priority || (a.user === b.user ? 0 : shareOf(a) - shareOf(b)),
      started: (job) => count(job, 1),
      ended: (job) => count(job, -1),
    };
  },
});

/** Returns the cluster's allocatable amount of each resource. */
function totalsOf(view: SchedulerView): number[] {
  return Array.from({ length: view.resources.count }, (_, resource) =>
    view.nodeOrder.reduce((sum, node) => sum + view.allocatable(node, resource), 0),
  );
}

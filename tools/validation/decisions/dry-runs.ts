/** A preemption plugin that also reports all its candidates. */
import { present } from "../../../src/base/assert.js";
import type { PluginFactory } from "../../../src/policies/framework/types.js";
import {
  type DryRun,
  defaultPreemption,
  dryRun,
} from "../../../src/policies/kubernetes/default-preemption.js";

/** Evaluates all candidates, because the ones that upstream finds first depend on a random offset. */
export const ALL_CANDIDATES = { minCandidateNodesPercentage: 100, minCandidateNodesAbsolute: 100 };

/**
 * Wraps DefaultPreemption and passes the candidates of each attempt to `onDryRun`. This runs the search
 * twice.
 */
export function watchedPreemption(onDryRun: (found: DryRun) => void): PluginFactory {
  return {
    ...defaultPreemption,
    create: (args, context) => {
      const plugin = defaultPreemption.create(args, context);
      const postFilter = present(plugin.postFilter?.bind(plugin), "DefaultPreemption has a PostFilter");
      return {
        ...plugin,
        postFilter: (post, pod, rejections) => {
          onDryRun(dryRun(post, pod, rejections, ALL_CANDIDATES));
          return postFilter(post, pod, rejections);
        },
      };
    },
  };
}

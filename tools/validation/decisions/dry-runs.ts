/**
 * A wrapper for the DefaultPreemption plugin that reports all the candidate nodes of each preemption attempt.
 */
import { present } from "../../../src/base/assert.ts";
import type { PluginFactory } from "../../../src/policies/framework/plugin.ts";
import {
  type DryRun,
  defaultPreemption,
  dryRun,
} from "../../../src/policies/kubernetes/default-preemption.ts";

/**
 * DefaultPreemption arguments that make it evaluate all nodes. Otherwise kube-scheduler stops after a sample
 * that starts at a random offset, which cannot be reproduced.
 */
export const ALL_CANDIDATES = { minCandidateNodesPercentage: 100, minCandidateNodesAbsolute: 100 };

/**
 * Wraps DefaultPreemption and passes the candidate nodes of each attempt to `onDryRun`. This searches for
 * victims twice per attempt.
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

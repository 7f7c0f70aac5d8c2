/** Preemption that also tells what it could have chosen from. */
import { present } from "../../../src/base/assert.js";
import type { PluginFactory } from "../../../src/policies/framework/types.js";
import {
  type DryRun,
  defaultPreemption,
  dryRun,
} from "../../../src/policies/kubernetes/default-preemption.js";

/** All candidates are asked for: which of them upstream finds first depends on a random offset. */
export const ALL_CANDIDATES = { minCandidateNodesPercentage: 100, minCandidateNodesAbsolute: 100 };

/** DefaultPreemption, at the price of looking twice; `onDryRun` hears of each attempt that it looked at. */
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

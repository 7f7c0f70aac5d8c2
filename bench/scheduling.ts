/** What benches of the scheduler take of the built files. */
import { built } from "./built.js";

export const { SchedulerCache } = await built<typeof import("../src/policies/framework/cache.js")>(
  "src/policies/framework/cache",
);
export const { SchedulingFramework } = await built<typeof import("../src/policies/framework/framework.js")>(
  "src/policies/framework/framework",
);
export const { compileNode } = await built<typeof import("../src/policies/framework/node.js")>(
  "src/policies/framework/node",
);
export const { Nominator } = await built<typeof import("../src/policies/framework/nominator.js")>(
  "src/policies/framework/nominator",
);
export const { ResourceTable } = await built<typeof import("../src/policies/framework/resources.js")>(
  "src/policies/framework/resources",
);
export const { compileShape } = await built<typeof import("../src/policies/framework/shape.js")>(
  "src/policies/framework/shape",
);
export const { defaultProfile } =
  await built<typeof import("../src/policies/profiles.js")>("src/policies/profiles");
export const { shelfWith } =
  await built<typeof import("../src/policies/registry.js")>("src/policies/registry");
export const { RandomStreams } = await built<typeof import("../src/engine/random.js")>("src/engine/random");
export const { emptyPodSpec } = await built<typeof import("../src/kube/api/pods.js")>("src/kube/api/pods");
export const { compileMatchLabels } =
  await built<typeof import("../src/kube/api/selectors.js")>("src/kube/api/selectors");

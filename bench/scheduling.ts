/** What benches of the scheduler take of the built files. */

import { RandomStreams } from "../src/engine/random.js";
import { emptyPodSpec } from "../src/kube/api/pods.js";
import { compileMatchLabels } from "../src/kube/api/selectors.js";
import { SchedulerCache } from "../src/policies/framework/cache.js";
import { SchedulingFramework } from "../src/policies/framework/framework.js";
import { compileNode } from "../src/policies/framework/node.js";
import { Nominator } from "../src/policies/framework/nominator.js";
import { ResourceTable } from "../src/policies/framework/resources.js";
import { compileShape } from "../src/policies/framework/shape.js";
import { defaultProfile } from "../src/policies/profiles.js";
import { shelfWith } from "../src/policies/registry.js";

export {
  compileMatchLabels,
  compileNode,
  compileShape,
  defaultProfile,
  emptyPodSpec,
  Nominator,
  RandomStreams,
  ResourceTable,
  SchedulerCache,
  SchedulingFramework,
  shelfWith,
};

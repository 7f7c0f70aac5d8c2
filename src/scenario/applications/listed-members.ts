/** Any other StatefulSet whose members list each other. Its timers are unknown, so those of etcd stand in. */

import type { BuiltInProfile } from "./built-in-profile.ts";
import { LISTS_ITS_MEMBERS } from "./peers.ts";
import { anySign } from "./signs.ts";

/** These list each other too, but their replicas work on their own. */
const INDEPENDENT = anySign(({ store }) => store?.hasIndependentReplicas && store.images);

export const LISTED_MEMBERS: BuiltInProfile = {
  name: "listed-members",
  title: "a quorum",
  rank: 1000,
  sources: ["https://etcd.io/docs/v3.5/op-guide/clustering/"],
  assumes: "its members list each other in their arguments, and elect a leader as fast as etcd",
  procedures: [],
  workloads: [
    {
      image: ".",
      when: [`^${LISTS_ITS_MEMBERS}$`],
      unless: [`^container \\S+ \\S*\\b${INDEPENDENT}([:@ ]|$)`],
    },
  ],
  rule: { serves: "majority", detection: { uniform: { min: "1s", max: "2s" } }, promotion: "50ms" },
};

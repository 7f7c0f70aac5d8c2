import type { ProductAdvice } from "../../remedies/list/product-advice.ts";
import { moreMembersFixes } from "../../remedies/list/quorum.ts";
import { fix, worded } from "../../remedies/list/remedy.ts";

export const ADVICE: ProductAdvice = {
  roots: {
    tooFewMembers: (root, { object, facts }) =>
      facts.storeTrait === "raisedQuorum"
        ? worded(`lower min-replicas-to-write or the Sentinel quorum of ${object}, or add pods`, [
            fix("redisQuorum"),
            moreMembersFixes(root),
          ])
        : undefined,
  },
  failoverManager: "Sentinel",
  stepDownSetting: "Redis's min-replicas-to-write",
};

/** How the fixes change the settings of MongoDB, of its clients and of the Community Operator's resource. */
import { valueAt } from "../../base/units/plain-data.ts";
import { operatorId } from "../../kube/read/operators/operator.ts";
import type { ProductEdits, SettingChange } from "../../remedies/fixes/product-edits.ts";
import { resourceOf, type Store } from "../../remedies/fixes/store.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { MONGODB_COMMUNITY } from "./community-operator.ts";

const COMMUNITY_RESOURCE = operatorId(MONGODB_COMMUNITY);

export const EDITS: ProductEdits = {
  resources: { [COMMUNITY_RESOURCE]: { noArbiters } },
  profiles: {
    mongodb: {
      // Its clients choose the write concern.
      replication: () => undefined,
      acknowledgement: {
        setting: "w",
        pattern: "(?<=[?&;])w|write_concern(?:\\W+w)?|mongo(?:db)?_w",
        weak: /^[01]$/,
        strong: "majority",
      },
    },
  },
  corrections: [
    {
      setting: /^priority=0 for /,
      summary: "give its secondaries a priority above 0",
      step: "Give each member that may become the primary a priority above 0. The highest priority is still preferred.",
      cost: "The primary can then move to those members. A hidden or delayed member must keep priority 0.",
      assumes: "every member can become the primary",
    },
  ],
  replicatedForm: {
    image: /^mongo(db)?\d*$/,
    port: 27_017,
    precedence: 3,
    profile: "mongodb",
    text: "members of a MongoDB replica set",
    assumes: "its clients find the primary",
    cost: "Writes wait for a majority.",
  },
};

function noArbiters(store: Store): SettingChange {
  const resource = resourceOf(store, COMMUNITY_RESOURCE);
  const [members, arbiters] = ["members", "arbiters"].map((key) =>
    valueAt(resource?.manifest, ["spec", key]),
  );
  if (resource === undefined || typeof members !== "number" || typeof arbiters !== "number" || arbiters === 0)
    return undefined;
  return {
    summary: `members ${members} -> ${members + arbiters}, arbiters ${arbiters} -> 0`,
    cost: "Each new member stores and copies all data.",
    edits: setMembers(resource, ["spec"], { members: members + arbiters, arbiters: 0 }),
    rule: {},
    setting: "members",
  };
}

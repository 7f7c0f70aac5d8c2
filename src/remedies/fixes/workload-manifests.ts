/** The fixes that change one workload's manifest. `seatrial check` makes most of these changes too (remedies/workloads). */
import { candidatesOf } from "../workloads/candidates.ts";
import { dropMinDomains, honorTaints, requireSpread } from "../workloads/placement.ts";
import { type Alternative, defineFixes, RANK } from "./fix.ts";
import { instancesOverZones } from "./replication.ts";
import { takeoversForRestores } from "./runbooks/takeovers.ts";
import { ofManifests, unpinRegion } from "./workloads.ts";

export const FIXES = defineFixes({
  replicas: {
    rank: RANK.setting,
    alternatives: forStores(ofManifests(...candidatesOf("replicas"))),
    limit: "Seatrial adds at most a third replica, and only to a workload whose manifest it can edit",
  },
  members: {
    rank: RANK.setting,
    alternatives: forStores(ofManifests(...candidatesOf("members"))),
    limit: "Seatrial grows a store to at most 7 members, and only if it can edit its manifest",
  },
  budget: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("budget")) },
  unblockDrain: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("unblockDrain")) },
  rollout: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("rollout")) },
  unblockRollout: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("unblockRollout")) },
  preStop: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("preStop")) },
  readinessProbe: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("readinessProbe")) },
  unblock: { rank: RANK.setting, alternatives: ofManifests(...candidatesOf("unblock")) },
  unpin: {
    rank: RANK.setting,
    alternatives: ofManifests(...candidatesOf("unpin"), [unpinRegion, requireSpread]),
    limit:
      "Seatrial removes only a pin to a region, to zones or to one node, from a manifest that it can edit",
  },
  milderSpread: {
    rank: RANK.setting,
    alternatives: ofManifests([honorTaints], [dropMinDomains], [honorTaints, dropMinDomains]),
  },
  // It gives up a guarantee that the manifest asks for.
  sharedDomain: { rank: RANK.costly, alternatives: ofManifests(...candidatesOf("sharedDomain")) },
});

/** A store needs more than a higher number of replicas. */
function forStores(alternatives: readonly Alternative[]): Alternative[] {
  return alternatives.map((alternative) => [...alternative, instancesOverZones, takeoversForRestores]);
}

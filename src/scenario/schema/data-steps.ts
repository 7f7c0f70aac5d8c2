/** The schemas of the steps of runbooks that act on an application's data. */
import { z } from "zod";
import { locationName, workloadReference } from "../scalars.ts";

const of = workloadReference.describe(
  "A workload of the application, as `kind/namespace/name`, or `external/NAME` or `storageclass/NAME`.",
);
const location = locationName.describe("A centre, a site or a cluster.");

const application = z.strictObject({ of }).optional();
const located = z.strictObject({ of, in: location }).optional();

export const dataSteps = {
  fence: z
    .strictObject({
      of: z
        .union([z.literal("etcd"), workloadReference], { error: 'expected "kind/namespace/name" or "etcd"' })
        .describe(
          "A workload of the application, as `kind/namespace/name`, or `external/NAME`, `storageclass/NAME` or `etcd`.",
        ),
      in: location,
    })
    .optional()
    .describe(
      "Stops the members of an application or of etcd in a location, even if they cannot be reached. They accept no writes until `rebuildReplica` or, for etcd, until `addMember` or `restore`.",
    ),
  promoteReplica: located.describe(
    "Makes the most up-to-date replica in a location the primary (patronictl failover). The writes that it lacks are lost. In a standby cluster, it makes that cluster the primary one.",
  ),
  relaxReplication: application.describe(
    "Makes an application's replication asynchronous, so that its primary accepts writes without a replica. If it already is, nothing changes.",
  ),
  restoreReplication: application.describe("Undoes `relaxReplication`."),
  forceQuorum: located.describe(
    "Lets the members in a location, and those that they reach, continue without the others. The writes that they lack are lost.",
  ),
  restoreData: located.describe(
    "Restores the `backup` of `spec.data` into a member in a location, which becomes the primary. The writes since the backup are lost. A store that serves is stopped meanwhile, unless a failure has triggered the runbook: the step is then not needed if the primary is in the location, and refused if the location reaches it. The only pod of a store can be anywhere that the location reaches. Damaged data is always restored, from the newest clean copy.",
  ),
  rebuildReplica: located.describe(
    "Lets the fenced or left-out members in a location join again, and ends when all members there have caught up. It needs a `size` in `spec.data`, and a bandwidth.",
  ),
  switchover: z
    .strictObject({ of, to: location })
    .optional()
    .describe(
      "Hands the primary's role to a replica that has caught up (patronictl switchover). Writes pause, and none is lost.",
    ),
};

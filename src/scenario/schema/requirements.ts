/** The schema of `spec.requirements`. */
import { z } from "zod";
import { FAILURE_CLASSES } from "../../base/failures/failure-selectors.ts";
import { EXCUSABLE_HARMS } from "../../cluster/model/requirements.ts";
import { optional } from "../fields.ts";
import { fraction, locationName, name } from "../scalars.ts";

export const placeSelectors = [
  z.strictObject({ centre: locationName.describe("The loss of this centre.") }),
  z.strictObject({ site: locationName.describe("The loss of this site.") }),
  z.strictObject({ cluster: name.describe("The loss of this cluster, whose centres keep their power.") }),
] as const;

const error =
  "expected a class such as anyNode or anyCentre, { centre: NAME }, { site: NAME } or { cluster: NAME }";

/** Unlike an objective, it cannot name a failure, because plans replace the failures of the file. */
const selectors = z.array(z.union([z.enum(FAILURE_CLASSES, { error }), ...placeSelectors], { error }));

const exception = z.strictObject({
  of: z
    .string()
    .min(1)
    .describe(
      "What may be harmed, such as `service/shop/web`, `statefulset/shop/db` or `etcd`. `*` matches any characters.",
    ),
  harms: optional(
    z.array(z.enum(EXCUSABLE_HARMS)).min(1),
    "`service`: its requests fail until the repair. `quorum`: it has no quorum or primary until then. `data`: no copy is left. `down`: it was down before the failure, or stays down without one. `pending`: its pods have no node. `unreplaced`: its lost pods get no replacement. `leaderless`: a part of the control plane has no leader at the end. Default: all.",
  ),
  under: optional(selectors, "The failures under which that is allowed. Default: all, and none as well."),
});

export const requirements = z.strictObject({
  recoverFrom: optional(
    selectors,
    "The failures after which all Services and quorums must work again without the repair, all data must have a copy, and all pods a node. They are classes or places, as in an objective's `under`. Default: all that occur.",
  ),
  capacity: optional(
    fraction,
    "The part of the load that must fit after the loss of a centre, site or cluster. Below `100%`, the rest of the load may stay Pending. Pods that can be preempted, that can use no remaining node or that `allowPending` names are no part of it. Without a load model, it must fit within the time that an RTO objective allows.",
  ),
  capacityWithout: optional(
    z.record(z.string().min(1), fraction),
    "By the name of a site: replaces `capacity` if that site is lost or isolated, or if its cluster is lost. It applies to the loss of the site even if `recoverFrom` omits that.",
    {},
  ),
  allowPending: optional(
    z.array(z.string().min(1)),
    "The pods that may stay Pending after a failure, as the `namespace/name` of a workload or a pod, where `*` matches any characters. Those of arrivals, CronJobs and Jobs with a duration always may. If all pods that serve requests may, they still count for `capacity`.",
    [],
  ),
  standbys: optional(
    z.array(name),
    "The clusters whose pods may stay Pending after a failure that moves no load to them.",
    [],
  ),
  except: optional(
    z.array(exception),
    "The harms that miss no requirement. They can still cause a warning.",
    [],
  ),
});

export type RequirementsInput = z.infer<typeof requirements>;
export type ExceptionInput = z.infer<typeof exception>;

/** The schema of `spec.plan.layouts`: the designs among which `seatrial plan --layouts` chooses. */

import { z } from "zod";
import { FENCE_TIME } from "../applications/runbook-steps.ts";
import { oneOf, optional } from "../fields.ts";
import {
  duration,
  fraction,
  locationName,
  positiveDuration,
  wholeNumber,
  workloadReference,
} from "../scalars.ts";

/** From the simplest to the most elaborate, which is how equal prices are decided. */
export const LAYOUTS = [
  "homeOnly",
  "backups",
  "witness",
  "stretched",
  "coldStandby",
  "warmStandby",
  "hotStandby",
  "clusterPerCentre",
] as const;
export type Layout = (typeof LAYOUTS)[number];

export const REPLICATIONS = ["asToday", "async", "nearest", "remote"] as const;
export type ReplicationChoice = (typeof REPLICATIONS)[number];

const times = z.strictObject({
  decide: optional(
    duration,
    "From the start of an outage to the first step of its runbook. Without it, no design has a runbook.",
  ),
  fence: optional(duration, "To fence etcd or one store.", FENCE_TIME),
  restoreEtcd: optional(duration, "To restart etcd from a surviving member (`forceNewCluster`)."),
  promote: optional(duration, "To promote a replica of one store, or to force its quorum."),
  scaleUp: optional(
    duration,
    "To scale up a standby cluster, without the start of its pods. Default: no time.",
  ),
  addNodes: optional(
    positiveDuration,
    "To get new nodes in the remote site once the home site is lost. Without it, those nodes must be there all the time, and are part of the price.",
  ),
});

const store = z.strictObject({
  of: workloadReference.describe("A workload of a database or broker, as `kind/namespace/name`."),
  centres: optional(
    z.array(z.array(locationName).min(1)).min(1),
    "The sets of centres to try, such as `[[a, b], [a, b, far]]`. The replicas are spread evenly over one set. With several clusters, this applies to the primary one.",
  ),
  standbyReplicas: optional(
    wholeNumber(1),
    "The replicas in each standby cluster. Default: one of a store with a primary that people promote, and otherwise as many as in the primary cluster.",
  ),
  replication: optional(
    z.array(oneOf(REPLICATIONS)).min(1),
    "The replicas that confirm a write. `asToday`: as in the scenario. `async`: none. `nearest`: the nearest one in another centre, or any if all are in one. `remote`: one outside the home site. Default: all four for a store with an objective, and otherwise `asToday`.",
  ),
});

export const layouts = z.strictObject({
  home: optional(locationName, "The site in which production runs. Default: the site with the most nodes."),
  only: optional(
    z.array(oneOf(LAYOUTS)).min(1),
    "The layouts to try. Default: all. Today's design is always tried.",
  ),
  exclude: optional(z.array(oneOf(LAYOUTS)), "The layouts to leave out.", []),
  etcd: optional(
    z.array(z.record(locationName, wholeNumber(0, 7))).min(1),
    "The arrangements of etcd's members to try, such as `[{ a: 2, b: 2, far: 1 }]`. With several clusters, those inside the home site apply to the primary cluster.",
  ),
  stores: optional(z.array(store), "Fixes the choices for some databases and brokers.", []),
  times: optional(
    times,
    "The times that people need. A runbook gets no step whose time is missing. Each defaults to that in the scenario's own runbook for a lost centre or site.",
  ),
  capacity: optional(
    fraction,
    "The part of the load that must fit on the remaining nodes when the home site is lost. Default: today's part if today's design recovers from that loss, and otherwise `100%`, as with `--survive`.",
  ),
  promoteAfter: optional(
    positiveDuration,
    "Declares an automation that promotes a standby cluster's stores after this time, in the layouts `hotStandby` and `clusterPerCentre`. Default: that of `data[].acrossClusters`, or none.",
  ),
});

export type LayoutsInput = z.infer<typeof layouts>;

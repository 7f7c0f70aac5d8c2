/** The schema of `spec.failures`: the kind, scope and timing of each injected failure. */

import { z } from "zod";
import { FAILURE_KIND_NAMES } from "../../base/failures/failure-kinds.ts";
import { exactlyOne, flag, oneOf, optional, trueOnly } from "../fields.ts";
import {
  distribution,
  duration,
  fraction,
  locationName,
  name,
  positiveDuration,
  positiveNumber,
  wholeNumber,
  workloadReference,
} from "../scalars.ts";
import { linkEnds } from "./topology.ts";

const storeMembers = z.union(
  [
    locationName,
    z.strictObject({
      name: locationName.describe("The name of the store."),
      centre: locationName.describe("The centre whose members fail."),
    }),
  ],
  { error: "expected a name, or {name, centre}" },
);

/** The scopes that select a single target. */
const singleScopes = {
  node: locationName.describe("A node, by name.").optional(),
  rack: locationName.describe("A rack, named `<centre>-r<ordinal from 1>`.").optional(),
  centre: locationName.describe("A centre, by name.").optional(),
  site: locationName.describe("A site, by name.").optional(),
  cluster: name
    .describe(
      "All nodes and control plane processes of a cluster, whose centres keep their power and their network. Without `spec.clusters`, the cluster is named `main`.",
    )
    .optional(),
  controlPlane: name
    .describe(
      "All etcd members, API servers, controller managers and schedulers of the cluster with this name.",
    )
    .optional(),
  nodeOf: workloadReference
    .describe(
      "The node that runs a workload (`kind/namespace/name`) or a pod (`pod/namespace/name`) when the failure occurs. If the workload has several pods, the oldest one is used.",
    )
    .optional(),
  link: z
    .strictObject({ from: linkEnds.from, to: linkEnds.to })
    .describe("One direction of the link between two centres.")
    .optional(),
  between: linkEnds.between.optional(),
  etcdMember: locationName
    .describe("An etcd member, named `etcd-<centre>-<ordinal from 0>` or `etcd-<node>`.")
    .optional(),
  apiServer: locationName
    .describe(
      "An API server, named `kube-apiserver-<centre>-<ordinal from 0>`, `kube-apiserver-<node>` or `kube-apiserver-managed`.",
    )
    .optional(),
  controllerManager: locationName
    .describe("The kube-controller-manager instance in this centre or on this node, or `managed`.")
    .optional(),
  scheduler: locationName
    .describe("The kube-scheduler instance in this centre or on this node, or `managed`.")
    .optional(),
  containersOf: workloadReference
    .describe(
      "The containers in all pods of a workload (`kind/namespace/name`), or in one pod (`pod/namespace/name`). The kubelets restart them.",
    )
    .optional(),
  sandboxesOf: workloadReference
    .describe(
      "The sandboxes of all pods of a workload (`kind/namespace/name`), or of one pod (`pod/namespace/name`). Each pod restarts with a new IP address.",
    )
    .optional(),
  external: storeMembers
    .describe("An entry of `spec.external`: all its members, including standbys, or those in one centre.")
    .optional(),
  storageClass: storeMembers
    .describe(
      "A StorageClass whose replicas have places: all of them and its witness, or those in one centre.",
    )
    .optional(),
  data: z
    .union([z.literal("etcd"), workloadReference], {
      error: 'expected "kind/namespace/name", "external/NAME" or "storageclass/NAME"',
    })
    .describe(
      "The data of a store, named as in `spec.data`: a workload of an application (`kind/namespace/name`), `external/NAME` or `storageclass/NAME`.",
    )
    .optional(),
  entryPoint: locationName
    .describe(
      "A host of an entry point, named `<entry point>-<centre>-<ordinal from 0>` or `<entry point>-<node>`. For the kind `dns`, give the name of the entry point.",
    )
    .optional(),
};

const scope = exactlyOne({
  ...singleScopes,
  all: z
    .array(exactlyOne(singleScopes))
    .min(1)
    .describe("Several targets that fail at the same time.")
    .optional(),
  eachNode: trueOnly.describe("Creates a separate failure for each node.").optional(),
  eachRack: trueOnly.describe("Creates a separate failure for each rack.").optional(),
  eachCentre: trueOnly.describe("Creates a separate failure for each centre.").optional(),
  eachCluster: trueOnly.describe("Creates a separate failure for each cluster.").optional(),
  eachLink: trueOnly
    .describe("Creates a separate failure for the link between each pair of centres, in both directions.")
    .optional(),
  eachEtcdMember: trueOnly.describe("Creates a separate failure for each etcd member.").optional(),
  eachApiServer: trueOnly.describe("Creates a separate failure for each API server.").optional(),
});

const launches = optional(
  oneOf(["refused", "neverJoin"]),
  "While the provider is down: whether a launch is refused at once, or gives a machine that never joins the cluster.",
  "refused",
);

export const providerOutage = z.strictObject({
  for: positiveDuration.describe("How long the provider is down, from the start of the failure."),
  in: optional(
    oneOf(["everySite", "sameSite"]),
    "Whether the provider is down in all sites, or only in those of the failure.",
    "everySite",
  ),
  launches,
});

export const failure = z
  .strictObject({
    name: optional(
      name,
      "A unique name, used in results. Default: `<kind>-<target>`, such as `power-centre-a`. That name says `centre` also for a zone, and `site` for a region.",
    ),
    kind: oneOf(FAILURE_KIND_NAMES).describe(
      "What happens to the target. `docs/reference/failure-kinds.md` describes each kind and its scopes.",
    ),
    scope: scope.describe("The target of the failure."),
    cluster: optional(
      name,
      "With several clusters and the scope `nodeOf`, `containersOf` or `sandboxesOf`: the cluster whose pods are meant. Default: for `nodeOf` the first in which the workload has a pod, and otherwise all.",
    ),
    separateRuns: optional(
      flag,
      "If `true`, each run has only one of the failures that set this field, and they take turns. With a scope such as `eachZone`, every target is then tried from the same initial state. `replications` is rounded up to a multiple of their number.",
      false,
    ),
    at: optional(
      z.union([duration, z.array(duration).min(1)], { error: "expected a duration, or a list of them" }),
      "The time or times at which the failure occurs.",
    ),
    every: optional(positiveDuration, "The interval at which the failure repeats. Requires `count`."),
    count: optional(wholeNumber(1, 10_000), "With `every`: the number of occurrences."),
    start: optional(duration, "With `every`: the time of the first occurrence. Default: after one interval."),
    latency: optional(
      positiveNumber(),
      "For the kind `slow`: the factor by which the link's latency or the disk's sync time is multiplied.",
      1,
    ),
    loss: optional(
      fraction,
      "For the kind `slow`: the additional fraction of packets that the link loses.",
      0,
    ),
    carrier: optional(
      oneOf(["kept", "lost", "lostAtOneEnd"]),
      "For the kind `linkDown`, with a routing protocol: whether the routers lose the carrier, and so notice the failure at once. `kept` is a silent failure. With `lostAtOneEnd`, only the first centre of the link loses it.",
      "kept",
    ),
    notice: optional(
      duration,
      "With `spotInterruption`: the time from the notice until the instance is terminated.",
    ),
    launches,
    unnoticedFor: optional(
      duration,
      "For the kind `dataDamage`: how long before its notice, which is `at`, the damage began. It may be longer than the run.",
      "0s",
    ),
    destroysBackups: optional(
      flag,
      "For the kind `dataDamage`: whether every backup that is not `protected` and the delayed replica are destroyed too, as by ransomware.",
      false,
    ),
    back: optional(positiveDuration, "For the kind `clock`: how far the clocks are set back."),
    rate: optional(
      positiveNumber(),
      "For the kind `clock`: the speed of the clocks, as a multiple of the correct speed.",
      1,
    ),
    timeToFailure: optional(
      z.union([distribution, z.literal("published")], {
        error: 'expected a distribution of durations, or "published"',
      }),
      "The distribution of the time until the failure occurs. The first occurrence is timed from `notBefore`, and each later one from the previous repair. Together with `at`, the failure is injected only at that time, and this field and the time to repair give its expected downtime per year. `published` uses published failure rates and repair times for nodes, racks, centres and links.",
    ),
    notBefore: optional(
      duration,
      "With `timeToFailure` and without `at`: the time from which the first time to failure is measured.",
      "0s",
    ),
    for: optional(distribution, "The time until the failure is repaired. By default, it is never repaired."),
    timeToRepair: optional(distribution, "A synonym of `for`."),
  })
  .refine(({ at, every, timeToFailure }) => (every === undefined) !== ((at ?? timeToFailure) === undefined), {
    error: "expected one of at, every and timeToFailure, or at together with timeToFailure",
    params: { alternatives: ["at", "every", "timeToFailure"] },
  })
  .refine((value) => (value.every === undefined) === (value.count === undefined), {
    error: "expected every and count together",
  })
  .refine((value) => value.for === undefined || value.timeToRepair === undefined, {
    error: "expected at most one of for and timeToRepair",
  })
  .meta({
    oneOf: [{ required: ["every"] }, { anyOf: [{ required: ["at"] }, { required: ["timeToFailure"] }] }],
    dependentRequired: { every: ["count"], count: ["every"] },
    not: { required: ["for", "timeToRepair"] },
  });

export type FailureInput = z.infer<typeof failure>;
/** Validates failures that a program has generated in the file format. Throws if one is invalid. */
export function parseFailures(data: readonly unknown[]): FailureInput[] {
  return data.map((one) => failure.parse(one));
}

export type ScopeInput = z.infer<typeof scope>;

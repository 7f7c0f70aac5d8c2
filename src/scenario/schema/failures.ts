/** The schema of `spec.failures`: the kind, scope and timing of each injected failure. */

import { z } from "zod";
import { FAILURE_KIND_NAMES, FAILURE_KINDS } from "../../base/failures/failure-kinds.js";
import { exactlyOne, oneOf, optional, trueOnly, withExactlyOneOf } from "../fields.js";
import {
  distribution,
  duration,
  fraction,
  name,
  positiveDuration,
  positiveNumber,
  wholeNumber,
  workloadReference,
} from "../scalars.js";
import { documentedValue } from "../spellings.js";
import { linkEnds } from "./topology.js";

/** The scopes that select a single target. */
const one = {
  node: name.describe("A node.").optional(),
  rack: name.describe("A rack, <centre>-r<ordinal from 1>.").optional(),
  centre: name.describe("A centre.").optional(),
  site: name.describe("A site.").optional(),
  nodeOf: workloadReference
    .describe(
      "The node where this runs when it is struck: kind/namespace/name of a workload (of several pods the oldest counts), or pod/namespace/name.",
    )
    .optional(),
  link: z
    .strictObject({ from: linkEnds.from, to: linkEnds.to })
    .describe("One direction between centres.")
    .optional(),
  between: linkEnds.between.optional(),
  etcdMember: name.describe("etcd-<centre>-<ordinal from 0>.").optional(),
  apiServer: name.describe("kube-apiserver-<centre>-<ordinal from 0>.").optional(),
  controllerManager: name.describe("The controller manager of a centre.").optional(),
  scheduler: name.describe("The scheduler of a centre.").optional(),
  containersOf: workloadReference
    .describe(
      "Containers in all pods of a workload, or in pod/namespace/name; their kubelets start them again.",
    )
    .optional(),
  sandboxesOf: workloadReference
    .describe("The same with the pods' sandboxes: they begin anew, with another address.")
    .optional(),
  door: name
    .describe(
      "A host of a front door: <door>-<centre>-<ordinal from 0> or <door>-<node>; of kind dns: the door.",
    )
    .optional(),
};

const scope = exactlyOne({
  ...one,
  all: z.array(exactlyOne(one)).min(1).describe("Several things at the same moment.").optional(),
  eachNode: trueOnly.describe("Each node by itself.").optional(),
  eachRack: trueOnly.describe("Each rack by itself.").optional(),
  eachCentre: trueOnly.describe("Each centre by itself.").optional(),
  eachLink: trueOnly.describe("Each pair of centres by itself, both directions at once.").optional(),
  eachEtcdMember: trueOnly.describe("Each etcd member by itself.").optional(),
  eachApiServer: trueOnly.describe("Each API server by itself.").optional(),
});

export const failure = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "Unique; default: <kind>-<target>."),
    kind: oneOf(FAILURE_KIND_NAMES).describe(
      FAILURE_KIND_NAMES.map((kind) => `${documentedValue(kind)}: ${FAILURE_KINDS[kind].description}`).join(
        " ",
      ),
    ),
    scope: scope.describe("What is struck."),
    at: optional(
      z.union([duration, z.array(duration).min(1)], { error: "expected a duration, or a list of them" }),
      "When it strikes.",
    ),
    every: optional(positiveDuration, "It strikes again and again, this far apart, with `count`."),
    count: optional(wholeNumber(1, 10_000), "How often, with `every`."),
    start: optional(duration, "First strike, with `every`; default: after one interval."),
    latency: optional(positiveNumber(), "With slow: so many times as long.", 1),
    loss: optional(fraction, "With slow: so much of what is sent is lost besides.", 0),
    back: optional(positiveDuration, "With clock: by so much."),
    rate: optional(positiveNumber(), "With clock: they run so many times as fast as they should.", 1),
    timeToFailure: optional(
      z.union([distribution, z.literal("published")], {
        error: 'expected a distribution of durations, or "published"',
      }),
      "Drawn time until it strikes, counted from `notBefore` and from each repair. published: as often, and for as long, as nodes, racks, centres and lines between them were seen to fail.",
    ),
    notBefore: optional(duration, "With timeToFailure: the first one is counted from this moment.", "0s"),
    for: optional(distribution, "Repaired after this."),
    timeToRepair: optional(distribution, "The same as `for`. Neither: never repaired."),
  }),
  ["at", "every", "timeToFailure"],
)
  .refine((value) => (value.every === undefined) === (value.count === undefined), {
    error: "expected every and count together",
  })
  .refine((value) => value.for === undefined || value.timeToRepair === undefined, {
    error: "expected at most one of for and timeToRepair",
  })
  .meta({
    dependentRequired: { every: ["count"], count: ["every"] },
    not: { required: ["for", "timeToRepair"] },
  });

export type FailureInput = z.infer<typeof failure>;
/** Validates failures that a program has generated in the file format. Throws if one is invalid. */
export function parseFailures(data: readonly unknown[]): FailureInput[] {
  return data.map((one) => failure.parse(one));
}

export type ScopeInput = z.infer<typeof scope>;

/** The schema of `spec.isolation`: rules that spread, separate or restrict workloads. */
import { z } from "zod";
import { COMPUTE_GUARANTEES } from "../../cluster/isolation/rules/rules.js";
import { oneOf, optional, stringMap, withExactlyOneOf } from "../fields.js";
import { name, quantity, wholeNumber } from "../scalars.js";

const SURVIVORS_EXPECTED =
  'expected what must be left: a fraction such as "2/3", a percentage such as "60%", or a number of pods';
/** A fraction, a percentage, or a number of pods. */
export const SURVIVORS_PATTERN = /^(?:([1-9][0-9]{0,3})\/([1-9][0-9]{0,3})|([0-9]{1,2}(?:\.[0-9]+)?)%)$/;

const survivorCount = z
  .union([z.int().min(1), z.string().regex(SURVIVORS_PATTERN)], { error: SURVIVORS_EXPECTED })
  .refine((input) => typeof input === "number" || isBelowOne(input), {
    error: "expected less than all: what is lost is missing",
  })
  .meta({ title: "share or number" });

function isBelowOne(input: string): boolean {
  const [, numerator, denominator] = SURVIVORS_PATTERN.exec(input) ?? [];
  return numerator === undefined || Number(numerator) < Number(denominator);
}

const domain = oneOf(["site", "centre", "rack", "node"]);
const names = z
  .union([name, z.array(name).min(1)], { error: "expected a name, or a list of names" })
  .optional();

/** Selects nodes by location and labels. A node must match all fields that are given. */
const nodeSelection = z
  .strictObject({
    site: names.describe("In one of these sites."),
    centre: names.describe("In one of these centres."),
    rack: names.describe("In one of these racks."),
    pool: names.describe("Of one of these node pools."),
    node: names.describe("One of these."),
    labels: optional(stringMap, "With these labels."),
  })
  .refine((value) => Object.values(value).some((given) => given !== undefined), {
    error: "expected at least one of site, centre, rack, pool, node and labels",
  });

const pattern = z.string({ error: "expected kind/namespace/name, or namespace/NAME" }).min(1);

const subjects = z.union(
  [
    pattern,
    z.array(pattern).min(1),
    z.strictObject({
      labels: stringMap.describe("Workloads whose pods have these labels."),
      namespace: optional(name, "Only in this namespace."),
    }),
  ],
  { error: "expected kind/namespace/name, namespace/NAME, a list of these, or {labels: ...}" },
);

const percentage = z.string().regex(/^[0-9]{1,2}(?:\.[0-9]+)?%$/);
const amounts = z.record(
  z.string().min(1),
  z.union([percentage, quantity], {
    error: 'expected a quantity such as "20" or 64Gi, or a share such as "40%"',
  }),
);

export const RULE_KINDS = [
  ...(["over", "apart", "apartFrom", "only", "exclusive"] as const),
  ...(["atMost", "preempts", "compute", "writers", "runtimeClass", "podSecurity"] as const),
];

export const isolationRule = withExactlyOneOf(
  z.strictObject({
    name: name.describe("Unique; its name in results."),
    of: subjects.describe(
      "Workloads, each by itself: kind/namespace/name (* stands for any characters), namespace/NAME for all of a namespace, a list, or {labels: ...}.",
    ),
    over: optional(domain, "Spread evenly over these."),
    skew: optional(wholeNumber(1, 1000), "With `over`: pods that one may have more than another.", "1"),
    survivors: optional(
      survivorCount,
      "With `over`: whichever one is lost, so much of the pods asked for is left: 2/3, 60%, or a number of pods.",
    ),
    apart: optional(domain, "No two pods of the workload in one."),
    apartFrom: optional(subjects, "No pod where one of these workloads has one; see `in`."),
    in: optional(
      oneOf(["site", "centre", "rack", "node", "runtime"]),
      "With `apartFrom`: what they don't share. runtime: the kernel.",
      "node",
    ),
    only: optional(nodeSelection, "On these nodes only."),
    exclusive: optional(nodeSelection, "On these nodes only, and nobody else there but DaemonSets."),
    atMost: optional(
      amounts,
      "Of a namespace: requests of all its pods together, by resource, or a share of what the nodes have; pods counts pods.",
    ),
    preempts: optional(
      z.literal("nobody", { error: "expected never" }),
      "never: these pods preempt no other pod.",
    ),
    compute: optional(
      oneOf(COMPUTE_GUARANTEES),
      "guaranteed: QoS class Guaranteed. cores: besides, processors of their own. aligned: besides, on as few NUMA nodes as can be.",
    ),
    writers: optional(
      z.literal(1, { error: "expected 1" }),
      "1: one pod at a time has a volume mounted and runs.",
    ),
    runtimeClass: optional(name, "Run by this RuntimeClass of the manifests."),
    podSecurity: optional(
      oneOf(["baseline", "restricted"]),
      "At least this level of the Pod Security Standards.",
    ),
    level: optional(
      oneOf(["required", "preferred"]),
      "required: a pod waits rather than break it. preferred: kept where there is room, and never violated.",
      "required",
    ),
    weight: optional(wholeNumber(1, 100), "Of a preferred rule, in the scheduler's scores."),
  }),
  RULE_KINDS,
);

export type IsolationRuleInput = z.infer<typeof isolationRule>;
export type NodeSelectionInput = z.infer<typeof nodeSelection>;
export type SubjectsInput = z.infer<typeof subjects>;

/** The schema of `spec.isolation`: rules that spread, separate or restrict workloads. */
import { z } from "zod";
import { COMPUTE_GUARANTEES } from "../../cluster/isolation/rules/rules.ts";
import { oneOf, optional, stringMap, withExactlyOneOf } from "../fields.ts";
import { name, quantity, wholeNumber } from "../scalars.ts";

const SURVIVORS_EXPECTED =
  'expected the pods that must survive, as a fraction such as "2/3", a percentage such as "60%", or a number';
/** Matches a fraction such as "2/3" or a percentage such as "60%". */
export const SURVIVORS_PATTERN = /^(?:([1-9][0-9]{0,3})\/([1-9][0-9]{0,3})|([0-9]{1,2}(?:\.[0-9]+)?)%)$/;

const survivorCount = z
  .union([z.int(SURVIVORS_EXPECTED).min(1), z.string().regex(SURVIVORS_PATTERN)], {
    error: SURVIVORS_EXPECTED,
  })
  .refine((input) => typeof input === "number" || isBelowOne(input), {
    error: "expected a fraction below 1, because the pods in the failed domain cannot survive",
  })
  .meta({ title: "fraction or number" });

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
    site: names.describe("Selects the nodes in these sites."),
    centre: names.describe("Selects the nodes in these centres."),
    rack: names.describe("Selects the nodes in these racks."),
    pool: names.describe("Selects the nodes in these node pools."),
    node: names.describe("Selects these nodes by name."),
    labels: optional(stringMap, "Selects the nodes that have all of these labels."),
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
      labels: stringMap.describe("Selects the workloads whose pods have all of these labels."),
      namespace: optional(name, "Selects only workloads in this namespace."),
    }),
  ],
  { error: "expected kind/namespace/name, namespace/NAME, a list of these, or {labels: ...}" },
);

const percentage = z.string().regex(/^[0-9]{1,2}(?:\.[0-9]+)?%$/);
const amounts = z.record(
  z.string().min(1),
  z.union([percentage, quantity], {
    error: 'expected a quantity such as "20" or 64Gi, or a percentage such as "40%"',
  }),
);

const RULE_KINDS = [
  ...(["over", "apart", "apartFrom", "only", "exclusive"] as const),
  ...(["atMost", "preempts", "compute", "writers", "runtimeClass", "podSecurity"] as const),
];

export const isolationRule = withExactlyOneOf(
  z.strictObject({
    name: name.describe("A unique name, used in results."),
    of: subjects.describe(
      "The workloads that the rule applies to. Give `kind/namespace/name`, `namespace/NAME` (all workloads in a namespace) or a list of these. `*` matches any characters. To select by label, give `{labels: ...}`. `exclusive` and `atMost` apply to the workloads as a group. Other rules apply to each workload separately.",
    ),
    over: optional(
      domain,
      "Spreads the workload's pods evenly over failure domains of this kind (`topologySpreadConstraints`).",
    ),
    skew: optional(
      wholeNumber(1, 1000),
      "With `over`: the largest allowed difference in the number of pods between two domains (`maxSkew`).",
      "1",
    ),
    survivors: optional(
      survivorCount,
      "With `over`: how many of the desired pods must survive the loss of any one domain, such as 2/3, 60% or a number of pods.",
    ),
    apart: optional(
      domain,
      "Allows at most one pod of the workload in each failure domain of this kind (pod anti-affinity).",
    ),
    apartFrom: optional(
      subjects,
      "Keeps the workload's pods away from the pods of these workloads. The field `in` names what the two sets of pods must not share, such as a node.",
    ),
    in: optional(
      oneOf(["site", "centre", "rack", "node", "runtime"]),
      "With `apartFrom`: what the pods must not share. `runtime` means the kernel.",
      "node",
    ),
    only: optional(nodeSelection, "Restricts the workload to these nodes."),
    exclusive: optional(
      nodeSelection,
      "Restricts the workload to these nodes, and keeps all other pods except those of DaemonSets off them.",
    ),
    atMost: optional(
      amounts,
      "Limits the total requests of a namespace, by resource (ResourceQuota). Each limit is a quantity or a percentage of the nodes' total. The resource `pods` limits the number of pods.",
    ),
    preempts: optional(
      z.literal("never", { error: "expected never" }),
      "Prevents the workload's pods from preempting other pods (`preemptionPolicy: Never`).",
    ),
    compute: optional(
      oneOf(COMPUTE_GUARANTEES),
      "The CPU isolation of the pods. `guaranteed`: they have the QoS class Guaranteed. `cores`: they also have exclusive cores. `aligned`: those cores are also on as few NUMA nodes as possible.",
    ),
    writers: optional(
      z.literal(1, { error: "expected 1" }),
      "Requires that only one running pod at a time has a volume mounted. The only valid value is 1.",
    ),
    runtimeClass: optional(
      name,
      "The RuntimeClass that the pods must use. It must be defined in the manifests.",
    ),
    podSecurity: optional(
      oneOf(["baseline", "restricted"]),
      "The level of the Pod Security Standards that the pods must at least meet.",
    ),
    level: optional(
      oneOf(["required", "preferred"]),
      "How strict the rule is. `required`: a pod stays Pending rather than break the rule. `preferred`: the scheduler follows the rule if capacity allows, and a deviation is not a violation.",
      "required",
    ),
    weight: optional(wholeNumber(1, 100), "For a preferred rule: its weight in the scheduler's scoring."),
  }),
  RULE_KINDS,
);

export type IsolationRuleInput = z.infer<typeof isolationRule>;
export type NodeSelectionInput = z.infer<typeof nodeSelection>;
export type SubjectsInput = z.infer<typeof subjects>;

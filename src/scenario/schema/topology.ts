/** The schema of `spec.topology`: sites, centres, node pools and links. */
import { z } from "zod";
import { TOPOLOGY_DEFAULTS } from "../defaults.js";
import { oneOf, optional, stringMap } from "../fields.js";
import { distribution, fraction, name, positiveDuration, quantity, wholeNumber } from "../scalars.js";

const taint = z.strictObject({
  key: z.string().min(1).describe("Taint key."),
  value: optional(z.string(), "Taint value.", ""),
  effect: oneOf(["NoSchedule", "PreferNoSchedule", "NoExecute"]).describe(
    "NoSchedule, PreferNoSchedule or NoExecute.",
  ),
});

const nodePool = z.strictObject({
  name: name.describe("Unique in its centre; nodes are called <centre>-<pool>-<ordinal from 0>."),
  count: wholeNumber(0, 200_000).describe("Nodes."),
  allocatable: z
    .record(z.string(), quantity)
    .describe(
      `Resources for pods, as in a Node's status.allocatable; pods is ${TOPOLOGY_DEFAULTS.pods} if not given.`,
    ),
  labels: optional(stringMap, "Labels besides hostname, zone, region, rack and pool.", {}),
  taints: optional(z.array(taint), "Taints.", []),
  min: optional(wholeNumber(0), "An autoscaler of nodes keeps so many; default: `count`."),
  max: optional(wholeNumber(1, 200_000), "An autoscaler of nodes orders at most so many; default: `count`."),
  stock: optional(
    wholeNumber(0),
    "The provider has no more than so many to give; further orders do not arrive.",
  ),
  numaNodes: optional(wholeNumber(1, 64), "NUMA nodes of a machine, with equal shares of its cores.", 1),
  price: optional(z.number().min(0), "Of one node for an hour, in any currency.", 0),
});

const centre = z.strictObject({
  name: name.describe("Unique; the nodes' topology.kubernetes.io/zone."),
  racks: optional(wholeNumber(0, 100_000), "Racks; the nodes of all pools go round robin over them.", 0),
  nodePools: optional(z.array(nodePool), "Alike nodes.", []),
});

const site = z.strictObject({
  name: name.describe("Unique; the nodes' topology.kubernetes.io/region."),
  centres: z.array(centre).min(1).describe("Data centres."),
});

export const linkEnds = {
  between: z.tuple([name, name]).describe("Two centres; both directions are alike."),
  from: name.describe("Centre; with `to`: this direction only."),
  to: name.describe("Centre."),
};

const link = z
  .strictObject({
    between: linkEnds.between.optional(),
    from: linkEnds.from.optional(),
    to: linkEnds.to.optional(),
    oneWay: optional(distribution, "One-way latency; default: by whether the two centres share a site."),
    loss: optional(fraction, "Share of messages lost.", TOPOLOGY_DEFAULTS.loss),
  })
  .refine(hasEnds, { error: "expected either between: [a, b] or from and to" })
  .meta({ oneOf: [{ required: ["between"] }, { required: ["from", "to"] }] });

function hasEnds(value: { between?: unknown; from?: unknown; to?: unknown }): boolean {
  if (value.between !== undefined) return value.from === undefined && value.to === undefined;
  return value.from !== undefined && value.to !== undefined;
}

const joining = z.strictObject({
  name: name.describe("Unique; the nodes are called <centre>-<name>-<ordinal from 0>."),
  at: positiveDuration.describe("When they register."),
  count: optional(wholeNumber(1, 200_000), "Nodes.", 1),
  like: name.describe("A node that is there: they have its resources, labels and taints."),
  centre: optional(name, "Where they stand; default: where that node does."),
});

export const topology = z.strictObject({
  sites: optional(
    z.array(site),
    "Sites; left out: zones and regions of the Node objects in the manifests.",
    [],
  ),
  links: optional(
    z.array(link),
    "Links between centres; a pair without one has the default latency and no loss.",
    [],
  ),
  joining: optional(z.array(joining), "Nodes that join while the run goes on.", []),
  latency: optional(
    z.strictObject({
      withinCentre: optional(
        distribution,
        "One way, between two machines of a centre.",
        TOPOLOGY_DEFAULTS.withinCentre,
      ),
      sameSite: optional(distribution, "One way, between centres of a site.", TOPOLOGY_DEFAULTS.sameSite),
      otherSite: optional(
        distribution,
        "One way, between centres of different sites.",
        TOPOLOGY_DEFAULTS.otherSite,
      ),
    }),
    "Latencies where no link says otherwise.",
  ),
});

export type TopologyInput = z.infer<typeof topology>;

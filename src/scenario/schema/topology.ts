/** The schema of `spec.topology`: sites, centres, node pools and links. */
import { z } from "zod";
import { CURRENCY, CURRENCY_EXPECTED } from "../../kube/machines/currencies.ts";
import { TOPOLOGY_DEFAULTS } from "../defaults.ts";
import { flag, oneOf, optional, stringMap } from "../fields.ts";
import {
  bandwidth,
  distribution,
  fraction,
  locationName,
  name,
  path,
  positiveDuration,
  quantity,
  wholeNumber,
} from "../scalars.ts";
import { poolDevices } from "./devices.ts";
import { nodeDisk } from "./disks.ts";
import { generalProcurement, poolProcurement } from "./procurement.ts";
import { routing } from "./routing.ts";

const taint = z.strictObject({
  key: z.string().min(1).describe("The taint's key."),
  value: optional(z.string(), "The taint's value.", ""),
  effect: oneOf(["NoSchedule", "PreferNoSchedule", "NoExecute"]).describe(
    "The taint's effect on pods that do not tolerate it.",
  ),
});

export const nodePoolFields = z.strictObject({
  name: name.describe(
    "The name of the pool, which must be unique in its centre. Its nodes are named `<centre>-<pool>-<ordinal from 0>`.",
  ),
  count: wholeNumber(0, 200_000).describe("The number of nodes at the start of the run."),
  instanceType: optional(
    z.string().min(1),
    "A machine type of EKS, GKE or AKS, such as `m6i.2xlarge`, `e2-standard-4` or `Standard_D4s_v5`. It determines the allocatable resources and the instance type and architecture labels.",
  ),
  allocatable: optional(
    z.record(z.string(), quantity),
    `The resources that each node offers to pods, as in a Node's status.allocatable. \`pods\` defaults to ${TOPOLOGY_DEFAULTS.pods}, and \`ephemeral-storage\` to ${TOPOLOGY_DEFAULTS.disk}. With \`instanceType\`, the listed resources override those of the machine type.`,
  ),
  labels: optional(
    stringMap,
    "Node labels, in addition to the automatic ones for the hostname, zone, region, rack and pool.",
    {},
  ),
  taints: optional(z.array(taint), "The taints of each node.", []),
  devices: optional(
    z.array(poolDevices),
    "The devices of each node, which pods get through ResourceClaims.",
    [],
  ),
  min: optional(
    wholeNumber(0),
    "The smallest number of nodes that the node autoscaler keeps. Default: `count`.",
  ),
  max: optional(
    wholeNumber(1, 200_000),
    "The largest number of nodes that the node autoscaler scales the pool to. Default: `count`.",
  ),
  stock: optional(
    wholeNumber(0),
    "The largest number of machines that the cloud provider can supply. Further nodes are requested but never arrive. Default: no limit.",
  ),
  numaNodes: optional(
    wholeNumber(1, 64),
    "The number of NUMA nodes in each machine. The cores are divided equally among them.",
    1,
  ),
  price: optional(z.number().min(0), "The hourly price of one node, in any currency.", 0),
  procurement: optional(
    poolProcurement,
    "How the pool's machines are bought or rented, for a plan by month. It overrides `topology.procurement`.",
  ),
});

const nodePool = nodePoolFields
  .refine(({ instanceType, allocatable }) => (instanceType ?? allocatable) !== undefined, {
    error: "expected instanceType or allocatable",
  })
  .meta({ anyOf: [{ required: ["instanceType"] }, { required: ["allocatable"] }] });

export type NodePoolInput = z.infer<typeof nodePool>;

const centre = z.strictObject({
  name: locationName.describe("A unique name, which becomes the nodes' `topology.kubernetes.io/zone` label."),
  racks: optional(
    wholeNumber(0, 100_000),
    "The number of racks. The nodes of all pools are assigned to them round-robin.",
    0,
  ),
  nodePools: optional(z.array(nodePool), "The groups of identical nodes in this centre.", []),
  transit: optional(flag, "With `routing`: whether the centre forwards traffic between two others.", true),
});

const site = z.strictObject({
  name: locationName.describe(
    "A unique name, which becomes the nodes' `topology.kubernetes.io/region` label.",
  ),
  centres: z.array(centre).min(1).describe("The data centres (zones) of this site."),
});

export const linkEnds = {
  between: z
    .tuple([locationName, locationName])
    .describe("Two centres. This selects both directions of the link between them."),
  from: locationName.describe(
    "The centre that sends. Together with `to`, it selects one direction of a link.",
  ),
  to: locationName.describe("The centre that receives."),
};

const link = z
  .strictObject({
    between: linkEnds.between.optional(),
    from: linkEnds.from.optional(),
    to: linkEnds.to.optional(),
    oneWay: optional(
      distribution,
      "The one-way latency. Default: `latency.sameSite` or `latency.otherSite`, depending on the two centres.",
    ),
    loss: optional(fraction, "The fraction of messages that are lost.", TOPOLOGY_DEFAULTS.loss),
    bandwidth: optional(
      bandwidth,
      "The bandwidth that is available for copying data in each direction, such as `1Gbit/s` or `125MB/s`. It does not limit requests or etcd.",
    ),
  })
  .refine(hasEnds, { error: "expected either between: [a, b] or from and to" })
  .meta({ oneOf: [{ required: ["between"] }, { required: ["from", "to"] }] });

function hasEnds(value: { between?: unknown; from?: unknown; to?: unknown }): boolean {
  if (value.between !== undefined) return value.from === undefined && value.to === undefined;
  return value.from !== undefined && value.to !== undefined;
}

const joining = z.strictObject({
  name: name.describe("A unique name for the group. Its nodes are named `<centre>-<name>-<ordinal from 0>`."),
  at: positiveDuration.describe("The time at which the nodes register with the cluster."),
  count: optional(wholeNumber(1, 200_000), "The number of nodes that join.", 1),
  like: locationName.describe("An existing node, whose resources, labels and taints the new nodes copy."),
  centre: optional(locationName, "The centre of the new nodes. Default: the centre of the node in `like`."),
});

export const topology = z.strictObject({
  sites: optional(
    z.array(site),
    "The sites (regions). By default, they are derived from the region and zone labels of the Node objects in the manifests.",
    [],
  ),
  links: optional(
    z.array(link),
    "The network links between centres. A pair of centres that is not listed has the default latency and no loss.",
    [],
  ),
  routing: optional(
    routing,
    "Reroutes the traffic of a failed link over the shortest remaining path. Without it, two centres communicate only over their own link.",
  ),
  prices: optional(
    path,
    "A CSV or .xlsx file with the columns `type` and `price`, and optionally `spot`, `unit`, and `zone` or `region`. Prices are hourly unless the file states another period. It gives the `price` of each pool that has a machine type and no price of its own.",
  ),
  currency: optional(
    z.string().regex(CURRENCY, { error: CURRENCY_EXPECTED }),
    "The currency in which `seatrial plan` shows costs, such as `EUR`. Prices are not converted. Default: that of the price file.",
  ),
  procurement: optional(
    generalProcurement,
    "The defaults for each pool's `procurement`. If some pools are owned, this `leadTime` applies only to those.",
  ),
  joining: optional(z.array(joining), "Nodes that join the cluster during the run.", []),
  disks: optional(
    z.array(nodeDisk),
    "The size and use of the nodes' disks. Later entries override earlier ones, field by field.",
    [],
  ),
  latency: optional(
    z.strictObject({
      withinCentre: optional(
        distribution,
        "The one-way latency between two machines in the same centre.",
        TOPOLOGY_DEFAULTS.withinCentre,
      ),
      sameSite: optional(
        distribution,
        "The one-way latency between two centres of the same site.",
        TOPOLOGY_DEFAULTS.sameSite,
      ),
      otherSite: optional(
        distribution,
        "The one-way latency between centres of different sites.",
        TOPOLOGY_DEFAULTS.otherSite,
      ),
    }),
    "The default latencies, which entries of `links` override.",
  ),
});

export type TopologyInput = z.infer<typeof topology>;

/** The instance types that Karpenter can choose from in a dry run: those of the catalogue and of the snapshot's nodes. */
import { parseQuantity } from "../../../base/units/quantity.ts";
import { type Amounts, amountsOf } from "../../../cluster/autoscaling/rules/karpenter/amounts.ts";
import { instanceTypeOf } from "../../../cluster/autoscaling/rules/karpenter/instance-types.ts";
import { oneOf } from "../../../cluster/autoscaling/rules/karpenter/requirements.ts";
import type { InstanceType } from "../../../cluster/autoscaling/rules/karpenter/types.ts";
import type { NodePool } from "../../../kube/api/karpenter.ts";
import type { Node } from "../../../kube/api/nodes.ts";
import { LABEL_REGION, LABEL_ZONE } from "../../../kube/api/well-known.ts";
import { allocatableOf, LABEL_INSTANCE_TYPE } from "../../../kube/machines/allocatable.ts";
import { type MachineType, machineTypes } from "../../../kube/machines/catalogue.ts";
import { cloudOf, isProviderLabel, providerLabelsOf } from "../../../kube/machines/karpenter-labels.ts";
import { type PriceList, priceOf, relativePrice } from "../../../kube/machines/prices.ts";
import { placeOf } from "../../../kube/read/snapshot.ts";

const GIB = 1_073_741_824;
const [ARCH, OS] = ["kubernetes.io/arch", "kubernetes.io/os"];

interface Machine {
  readonly name: string;
  readonly capacity: Amounts;
  readonly allocatable: Amounts;
  /** A label that the type is known not to have is undefined. */
  readonly labels: Readonly<Record<string, string | undefined>>;
}

export function dryRunTypes(
  pools: readonly NodePool[],
  nodes: readonly Node[],
  prices: PriceList | undefined,
) {
  const group = pools[0]?.nodeClassGroup ?? "";
  const provider = cloudOf(
    group,
    nodes.map(({ metadata }) => metadata),
  );
  const catalogue = machineTypes().filter((type) => type.provider === provider);
  const machines = new Map(catalogue.map((type) => [type.name, fromCatalogue(type, group)]));
  // A running node shows the real reservations of its type. A NotReady one may not report its devices.
  for (const node of nodes.filter(({ ready }) => ready)) {
    const name = node.metadata.labels[LABEL_INSTANCE_TYPE];
    if (name !== undefined) machines.set(name, fromNode(name, node, machines.get(name)));
  }
  const named = pools.flatMap(({ requirements }) =>
    requirements
      .filter(({ key, operator }) => key === LABEL_ZONE && operator === "In")
      .flatMap(({ values }) => values),
  );
  const zones = [...new Set([...nodes.map((node) => placeOf(node).zone), ...named])].sort();
  const region = nodes.find(({ metadata }) => LABEL_REGION in metadata.labels)?.metadata.labels[LABEL_REGION];
  // The operating system depends on the node class. It is taken to be Linux unless a NodePool asks for Windows.
  const hasWindows = pools.some(
    ({ requirements, labels }) =>
      labels[OS] === "windows" ||
      requirements.some(({ key, values }) => key === OS && values.includes("windows")),
  );
  const defaultOs = hasWindows ? {} : { [OS]: "linux" };
  const types = Array.from(machines.values(), ({ labels, ...machine }): InstanceType => {
    const offerings = zones.flatMap((zone) =>
      (["on-demand", "spot"] as const).flatMap((capacityType) => {
        const price =
          prices === undefined
            ? relativePrice(machine.name, machine.capacity, capacityType)
            : priceOf(prices, machine.name, { zone, region, capacityType });
        return price === undefined ? [] : [{ zone, capacityType, price, available: true }];
      }),
    );
    const all = Object.entries({ ...defaultOs, ...labels, ...(region && { [LABEL_REGION]: region }) });
    return instanceTypeOf(
      machine,
      new Map(all.map(([key, value]) => [key, oneOf(value === undefined ? [] : [value])])),
      offerings,
    );
  });
  return { types, zones, provider };
}

function fromCatalogue(type: MachineType, nodeClassGroup: string): Machine {
  const quantities = Object.entries(allocatableOf(type)).map(([name, text]) => [
    name,
    parseQuantity(text) ?? 0n,
  ]);
  const allocatable = amountsOf(Object.fromEntries(quantities));
  return {
    name: type.name,
    allocatable,
    capacity: { ...allocatable, cpu: type.vcpus * 1000, memory: (type.memoryMiB / 1024) * GIB },
    labels: { [ARCH]: type.architecture, ...providerLabelsOf(type, nodeClassGroup) },
  };
}

function fromNode(
  name: string,
  { metadata, capacity, allocatable }: Node,
  known: Machine | undefined,
): Machine {
  const own = Object.entries(metadata.labels).filter(
    ([key]) =>
      key === ARCH ||
      (key === OS && known === undefined) ||
      (isProviderLabel(key) && /\/(?:instance|sku)-/.test(key)),
  );
  return {
    name,
    allocatable: { ...known?.allocatable, ...amountsOf(allocatable) },
    capacity: capacity === undefined ? (known?.capacity ?? amountsOf(allocatable)) : amountsOf(capacity),
    labels: { ...known?.labels, ...Object.fromEntries(own) },
  };
}

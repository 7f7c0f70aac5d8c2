/** Karpenter's cloud provider in a simulation. Each pool of the scenario is one offering of an instance type. */
import { present } from "../../base/assert.ts";
import { LABEL_CAPACITY_TYPE, LABEL_NODE_POOL } from "../../kube/api/karpenter.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../kube/api/well-known.ts";
import { LABEL_INSTANCE_TYPE } from "../../kube/machines/allocatable.ts";
import { machineType } from "../../kube/machines/catalogue.ts";
import type { ClusterCore } from "../core.ts";
import type { Group, NodeGroups } from "./node-groups.ts";
import { amountsOf } from "./rules/karpenter/amounts.ts";
import { launchesOf } from "./rules/karpenter/instance-types.ts";
import {
  type LabelRequirements,
  labelRequirements,
  oneOf,
  WELL_KNOWN_LABELS,
} from "./rules/karpenter/requirements.ts";
import type { InstanceType, Offering, PlannedClaim, PoolState } from "./rules/karpenter/types.ts";
import type { KarpenterModel } from "./rules/model.ts";

/** An instance type whose offerings are available or not depending on the time. */
interface TypeOfGroups extends Omit<InstanceType, "offerings"> {
  readonly offerings: readonly (Omit<Offering, "available"> & { readonly group: Group })[];
}

export class KarpenterProvider {
  /** Every label of a pool, because pods may select a pool by any of them. */
  readonly wellKnownLabels: ReadonlySet<string>;
  readonly #core: ClusterCore;
  readonly #groups: NodeGroups;
  readonly #pools: readonly {
    readonly object: PoolState["object"];
    readonly types: readonly TypeOfGroups[];
  }[];
  readonly #groupOf = new WeakMap<Offering, Group>();

  constructor(core: ClusterCore, { nodePools }: KarpenterModel, groups: NodeGroups) {
    this.#core = core;
    this.#groups = groups;
    const members = nodePools.map((pool) =>
      groups.groups.filter(({ model }) => pool.groups.includes(model.name)),
    );
    const keys = members
      .flat()
      .flatMap((group) => [...labelRequirements(this.#machineOf(group).labels).keys()]);
    this.wellKnownLabels = new Set([...WELL_KNOWN_LABELS, ...keys.filter((key) => key !== LABEL_HOSTNAME)]);
    this.#pools = nodePools.map(({ object }, index) => {
      const alike = Map.groupBy(members[index] ?? [], (group) => {
        const { labels, allocatable } = this.#machineOf(group);
        return JSON.stringify([this.#typeNameOf(group), amountsOf(allocatable), Object.keys(labels).sort()]);
      });
      return { object, types: Array.from(alike.values(), (own) => this.#typeOf(own)) };
    });
  }

  /** Returns the NodePools with what can be launched now, and the NodePool and instance type of each pool. */
  offer(): { nodePools: PoolState[]; members: Map<Group, { pool: PoolState; type: InstanceType }> } {
    const members = new Map<Group, { pool: PoolState; type: InstanceType }>();
    const nodePools = this.#pools.map(({ object, types }) => {
      const instanceTypes: InstanceType[] = [];
      const pool = { object, instanceTypes };
      for (const described of types) {
        const offerings = described.offerings.map((one) => ({
          ...one,
          available: this.#isAvailable(one.group),
        }));
        const type = { ...described, offerings };
        instanceTypes.push(type);
        for (const offering of offerings) {
          this.#groupOf.set(offering, offering.group);
          members.set(offering.group, { pool, type });
        }
      }
      return pool;
    });
    return { nodePools, members };
  }

  /** Launches the cheapest machine that the NodeClaim allows and that is in stock. Returns its node id. */
  launch(claim: PlannedClaim): number | undefined {
    for (const { offering } of launchesOf(claim)) {
      const group = present(this.#groupOf.get(offering), "an offering is a pool");
      if (!this.#isAvailable(group)) continue;
      const [node] = group.size < group.model.stock ? this.#groups.grow(group, 1) : [];
      if (node !== undefined) return node;
      this.#groups.avoid(group);
    }
    return undefined;
  }

  #isAvailable(group: Group): boolean {
    const groups = this.#groups;
    const hasCapacity = group.size < groups.maxSizeOf(group) && !groups.isInFailedZone(group);
    return hasCapacity && group.backoffUntilUs <= this.#core.sim.now;
  }

  #typeOf(groups: readonly Group[]): TypeOfGroups {
    const first = present(groups[0], "an instance type has a pool");
    const name = this.#typeNameOf(first);
    const allocatable = amountsOf(this.#machineOf(first).allocatable);
    // Limits count the capacity, which is known only for the types in the catalogue.
    const known = machineType(name);
    return {
      name,
      allocatable,
      capacity: {
        ...allocatable,
        ...(known && { cpu: known.vcpus * 1000, memory: known.memoryMiB * 1_048_576 }),
      },
      requirements: this.#labelsOf(groups),
      offerings: groups.map((group) => {
        const { [LABEL_ZONE]: zone = "", [LABEL_CAPACITY_TYPE]: capacityType = "" } =
          this.#machineOf(group).labels;
        const price = group.model.relativePrice ?? group.model.price;
        return { group, zone, capacityType, price, requirements: this.#labelsOf([group]) };
      }),
    };
  }

  /** Returns the values that the groups' nodes have for each label. */
  #labelsOf(groups: readonly Group[]): LabelRequirements {
    const { nodes } = this.#core.model.topology;
    const all = groups.flatMap(({ model }) =>
      (model.template === undefined ? model.nodes : [model.template]).map((id) =>
        labelRequirements(nodes[id]?.labels ?? {}),
      ),
    );
    const valuesOf = (key: string) => all.flatMap((labels) => [...(labels.get(key)?.values ?? [])]);
    // A node group that takes part like a NodePool does not get Karpenter's label.
    const keys = [...this.wellKnownLabels].filter(
      (key) => key !== LABEL_NODE_POOL || valuesOf(key).length > 0,
    );
    return new Map(keys.map((key) => [key, oneOf(valuesOf(key))]));
  }

  #typeNameOf(group: Group): string {
    const { labels, pool } = this.#machineOf(group);
    return labels[LABEL_INSTANCE_TYPE] ?? pool;
  }

  #machineOf({ model }: Group) {
    const id = model.template ?? model.nodes[0] ?? -1;
    return present(this.#core.model.topology.nodes[id], "a pool of a NodePool has a node");
  }
}

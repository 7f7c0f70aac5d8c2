/** A node group whose zones the provider balances. rules/cluster-autoscaler/zones.ts describes the behaviour. */
import { present } from "../../base/assert.ts";
import type { ClusterCore } from "../core.ts";
import type { Group, NodeGroups } from "./node-groups.ts";
import { emptiestZone } from "./rules/cluster-autoscaler/zones.ts";

export function multiZoneGroups(core: ClusterCore, groups: NodeGroups): MultiZoneGroup[] {
  const parts = groups.groups.filter(({ model }) => model.parent?.describedZones !== undefined);
  return Array.from(
    Map.groupBy(parts, ({ model }) => model.parent?.name).values(),
    (own) => new MultiZoneGroup(core, groups, own),
  );
}

export class MultiZoneGroup {
  readonly name: string;
  /** One for each zone and machine type. */
  readonly parts: readonly Group[];
  readonly #core: ClusterCore;
  readonly #groups: NodeGroups;
  readonly #maxSize: number;
  /** The zone of each node that can be the template. It is never empty. */
  #candidates: readonly number[];
  #hasSeenNode = false;
  #revision = -1;

  constructor(core: ClusterCore, groups: NodeGroups, parts: readonly Group[]) {
    const { name, maxSize, describedZones } = present(parts[0]?.model.parent, "the parts have a parent");
    this.name = name;
    this.parts = parts;
    this.#core = core;
    this.#groups = groups;
    this.#maxSize = maxSize;
    this.#candidates = present(describedZones, "the provider balances the group");
  }

  /** Must be called in each scan, because the autoscaler remembers its last template. */
  observe(): void {
    const { store } = this.#core;
    if (this.#revision === store.revision) return;
    this.#revision = store.revision;
    const zones = this.parts.flatMap((part) =>
      [...part.wanted].flatMap((node) => {
        const { exists, ready, unschedulable } = store.node(node);
        return exists && ready === "True" && !unschedulable ? this.zoneOf(part) : [];
      }),
    );
    this.#hasSeenNode ||= zones.length > 0;
    if (this.#hasSeenNode) this.#candidates = zones.length > 0 ? zones : [this.templateZone];
  }

  /** The zones that the template can have in some scan. */
  get templateZones(): number[] {
    return [...new Set(this.#candidates)];
  }

  /** The zone of the template in this scan. */
  get templateZone(): number {
    const index = this.#randomIndex("template", this.#candidates.length);
    return present(this.#candidates[index], "a group has a template");
  }

  /** Returns the part that a node of this one resembles to the autoscaler until it has registered. */
  templateFor(part: Group): Group {
    return this.#alike(part).find((one) => this.zoneOf(one) === this.templateZone) ?? part;
  }

  /** The number of machines like those of `part` that can be added in all zones together. */
  headroom(part: Group): number {
    const spare = this.#open(part).reduce((sum, { model, size }) => sum + model.maxSize - size, 0);
    return Math.max(0, Math.min(spare, this.#maxSize - totalSize(this.parts)));
  }

  /** Requests machines like those of `part`, in the zones that the provider chooses. */
  grow(part: Group, count: number): void {
    const { network, provider } = this.#core;
    const isDown = (one: Group): boolean =>
      !network.isCentrePowered(this.zoneOf(one)) || provider?.faultAt(this.#spareOf(one).id) !== undefined;
    // The provider does not insist on a zone that is still down after a request has failed there.
    const sizeOfZone = (one: Group): number =>
      Number.isFinite(one.failedAtUs) && isDown(one)
        ? Number.MAX_SAFE_INTEGER
        : totalSize(this.parts.filter((other) => this.zoneOf(other) === this.zoneOf(one)));
    for (let left = Math.min(count, this.headroom(part)); left > 0; left--) {
      const open = this.#open(part);
      const first = this.#randomIndex("zone", open.length);
      const chosen = emptiestZone([...open.slice(first), ...open.slice(0, first)], sizeOfZone);
      this.#groups.grow(present(chosen, "a group with headroom has a zone to grow in"), 1);
    }
  }

  zoneOf(part: Group): number {
    return this.#spareOf(part).centre;
  }

  #open(part: Group): Group[] {
    return this.#alike(part).filter(
      (one) => one.size < one.model.maxSize && !this.#groups.isInFailedZone(one),
    );
  }

  #alike(part: Group): Group[] {
    return this.parts.filter((one) => this.#spareOf(one).pool === this.#spareOf(part).pool);
  }

  #spareOf({ model }: Group) {
    return present(this.#core.model.topology.nodes[model.template ?? -1], "a part has a template");
  }

  #randomIndex(purpose: string, length: number): number {
    const { streams, sim } = this.#core;
    return Math.floor(streams.counted(`node-autoscaler/${purpose}/${this.name}`).uniform(sim.now) * length);
  }
}

function totalSize(parts: readonly Group[]): number {
  return parts.reduce((sum, { size }) => sum + size, 0);
}

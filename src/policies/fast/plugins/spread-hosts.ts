/** A DoNotSchedule constraint over hosts in one attempt: which of them have too many matching pods. */
import type { ClusterGroups } from "../cluster-groups.js";
import { HostPods } from "../host-pods.js";
import type { NodeCounts } from "../node-counts.js";
import type { PodClass } from "../pod-class.js";
import type { GroupedConstraint } from "./spread-plan.js";

export class CrowdedHosts {
  #classes: readonly PodClass[] = [];
  /** By group. On other hosts no pod counts. */
  #takesPart: readonly boolean[] = [];
  /** More matching pods than this on a host are too many. */
  #most = 0;
  /** Several classes are added up only when somebody asks about single hosts. */
  readonly #pods = new HostPods();
  #isAddedUp = false;
  #nodeIdsEnd = 0;

  begin(
    groups: ClusterGroups,
    { rule, takesPart: fact }: GroupedConstraint,
    counted: readonly PodClass[],
  ): void {
    const { nodes } = groups;
    const takesPart = fact.among(groups);
    this.#takesPart = takesPart;
    this.#classes = counted.filter(({ on }) => on.size > 0);
    this.#isAddedUp = false;
    this.#nodeIdsEnd = groups.cache.nodeIdsEnd;
    let hosts = 0;
    for (let group = 0; group < nodes.count; group++)
      if (takesPart[group] === true) hosts += nodes.sizes[group] as number;
    const least = hosts === 0 || hosts < rule.minDomains ? 0 : this.#fewestOn(hosts, nodes.of);
    this.#most = rule.maxSkew - rule.selfMatch + least;
  }

  hasTooMany(node: number, group: number): boolean {
    return this.#takesPart[group] === true && this.#addedUp().on(node, group) > this.#most;
  }

  /** As `GroupedRule.apart`. */
  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void, isClosed: (group: number) => boolean): void {
    const isByClass = this.#most === 0 || this.#classes.length === 1;
    const areRefused = isByClass && this.#areAllCounted(isClosed);
    for (const { on } of this.#classes) visit(isByClass ? on.above(this.#most) : on, areRefused);
  }

  /** Are all matching pods on hosts that take part, some groups aside? */
  #areAllCounted(isAside: (group: number) => boolean): boolean {
    for (const pods of this.#classes)
      for (let group = 0; group < pods.groupsEnd; group++)
        if (pods.inGroup(group) > 0 && !this.#takesPart[group] && !isAside(group)) return false;
    return true;
  }

  /** Matching pods on the one that has fewest, of so many hosts that take part. */
  #fewestOn(hosts: number, groupOf: Int32Array): number {
    if (this.#classes.reduce((sum, { on }) => sum + on.size, 0) < hosts) return 0;
    const pods = this.#addedUp();
    if (pods.isSorted && this.#areAllCounted(() => false)) return pods.countAt(hosts - 1);
    const { nodes } = pods;
    let fewest = Number.POSITIVE_INFINITY;
    let used = 0;
    for (let i = 0; i < nodes.length; i++) {
      if (this.#takesPart[groupOf[nodes[i] as number] as number] !== true) continue;
      used++;
      fewest = Math.min(fewest, pods.countAt(i));
    }
    return used < hosts ? 0 : fewest;
  }

  #addedUp(): HostPods {
    if (!this.#isAddedUp) this.#pods.set(this.#classes, this.#nodeIdsEnd);
    this.#isAddedUp = true;
    return this.#pods;
  }
}

import type { ClusterGroups } from "../cluster-groups.js";
import type { FeasibleNodes } from "../feasible-nodes.js";
import { HostPods } from "../host-pods.js";
import type { PodClass } from "../pod-class.js";
import type { SpreadPlan } from "./spread-plan.js";

/** PodTopologySpread's raw scores in one attempt, by a node's group and by how many matching pods are on the node itself. */
export class RawSpread {
  readonly pods = new HostPods();
  /** By group: nodes that lack a key which scoring needs. */
  isIgnored: readonly boolean[] = [];
  /** What a matching pod on the node itself adds to its raw score, and what a node adds that has the key. There is one such constraint. */
  #ofHostPod = 0;
  #ofHost = 0;
  /** By group: do its nodes have that key? */
  #hasHost = new Uint8Array(0);
  /** By group: what the constraints before that one add. */
  #before = new Float64Array(0);
  /** By constraint after it, then group. */
  readonly #after: Float64Array[] = [];
  #afterCount = 0;
  /** By domain. */
  #inDomain = new Float64Array(0);
  #isSeen = new Uint8Array(0);

  /** Counts by domain (countSoft of spread-score.ts). */
  begin(groups: ClusterGroups, plan: SpreadPlan, feasible: FeasibleNodes): void {
    const { soft, isIgnored } = plan.rules;
    const { groups: present, counts: feasibleIn } = feasible;
    const { nodes, pods } = groups;
    this.#reserve(nodes.count, soft.length);
    for (let group = 0; group < nodes.count; group++) {
      this.#hasHost[group] = 0;
      this.#before[group] = 0;
    }
    this.#afterCount = 0;
    let isAfter = false;
    this.isIgnored = isIgnored.among(groups);
    this.pods.clear();
    for (const constraint of soft) {
      const { rule, takesPart: fact } = constraint;
      const ofRule = rule.maxSkew - 1;
      const classes = plan.countedBy(constraint, pods);
      if (rule.isHostname) {
        let hosts = 0;
        for (const group of present) {
          if (this.isIgnored[group] === true) continue;
          hosts += feasibleIn[group] as number;
          if (nodes.hasHostname(group)) this.#hasHost[group] = 1;
        }
        this.#ofHostPod = Math.log(hosts + 2);
        this.#ofHost = ofRule;
        isAfter = true;
        this.pods.set(unrefused(classes, feasible), groups.cache.nodeIdsEnd);
        continue;
      }
      const domains = nodes.domains(rule.topologyKey);
      // A missing label reads as the value "", and so shares its domain.
      const missing = domains.ofValue("");
      const takesPart = fact.among(groups);
      if (this.#inDomain.length < domains.count) {
        this.#inDomain = new Float64Array(2 * domains.count);
        this.#isSeen = new Uint8Array(2 * domains.count);
      }
      const counts = this.#inDomain;
      const isSeen = this.#isSeen;
      for (let domain = domains.count - 1; domain >= 0; domain--) {
        counts[domain] = 0;
        isSeen[domain] = 0;
      }
      for (const some of classes) {
        for (let group = 0; group < some.groupsEnd; group++) {
          if (takesPart[group] !== true) continue;
          const domain = domains.of[group] as number;
          const at = domain < 0 ? missing : domain;
          counts[at] = (counts[at] as number) + some.inGroup(group);
        }
      }
      let seen = 0;
      for (const group of present) {
        if (this.isIgnored[group] === true) continue;
        const domain = domains.of[group] as number;
        const at = domain < 0 ? missing : domain;
        if (isSeen[at] === 0) seen++;
        isSeen[at] = 1;
      }
      const weight = Math.log(seen + 2);
      const adds = isAfter ? (this.#after[this.#afterCount++] as Float64Array) : this.#before;
      for (const group of present) {
        const domain = domains.of[group] as number;
        const added = domain < 0 ? 0 : (counts[domain] as number) * weight + ofRule;
        adds[group] = isAfter ? added : (adds[group] as number) + added;
      }
    }
  }

  /** Of a node of the group with so many matching pods on it. The order of operations is scoreSoft's. */
  of(group: number, onHost: number): number {
    let score = this.#before[group] as number;
    if (this.#hasHost[group] === 1) score += onHost * this.#ofHostPod + this.#ofHost;
    for (let i = 0; i < this.#afterCount; i++) score += (this.#after[i] as Float64Array)[group] as number;
    // As Math.round, without its branch: no score lies just below a half.
    return Math.floor(score + 0.5);
  }

  #reserve(groupCount: number, constraints: number): void {
    if (this.#before.length < groupCount) {
      this.#hasHost = new Uint8Array(2 * groupCount);
      this.#before = new Float64Array(2 * groupCount);
      this.#after.length = 0;
    }
    while (this.#after.length < constraints) this.#after.push(new Float64Array(this.#before.length));
  }
}

/** Pods that keep the incoming one off their nodes make no difference to the others. */
function unrefused(classes: readonly PodClass[], { unnamed }: FeasibleNodes): readonly PodClass[] {
  for (const { on } of classes)
    if (unnamed?.refuse(on) === true) return classes.filter((some) => !unnamed.refuse(some.on));
  return classes;
}

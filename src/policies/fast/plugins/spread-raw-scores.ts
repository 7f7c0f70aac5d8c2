import type { ClusterGroups } from "../cluster-groups.ts";
import type { FeasibleNodes } from "../feasible-nodes.ts";
import { HostPods } from "../host-pods.ts";
import type { SpreadPlan } from "./spread-plan.ts";

/**
 * Computes PodTopologySpread's raw scores in one attempt. A node's score depends only on its group of
 * equivalent nodes and on the number of matching pods on the node. The constraints before and after the
 * hostname constraint are stored separately, so that the floating-point additions happen in the same order as
 * in the plugin.
 */
export class RawSpreadScores {
  readonly pods = new HostPods();
  /** For each group of equivalent nodes, whether its nodes lack a topology key that scoring requires. */
  isIgnored: readonly boolean[] = [];
  /**
   * The constraint over hostnames adds `#hostPodWeight` to a node's raw score for each matching pod on the
   * node. It also adds `#hostOffset` once if the node has a hostname label. There is at most one such
   * constraint.
   */
  #hostPodWeight = 0;
  #hostOffset = 0;
  /**
   * For each group of equivalent nodes, 1 if the pod has a constraint over hostnames and the group's nodes
   * have a hostname label.
   */
  #hasHost = new Uint8Array(0);
  /**
   * For each group of equivalent nodes, the summed scores of the constraints that come before the hostname
   * constraint in the pod's spec.
   */
  #before = new Float64Array(0);
  /**
   * The scores of the constraints that come after the hostname constraint, indexed by constraint and then by
   * group of equivalent nodes.
   */
  readonly #after: Float64Array[] = [];
  #afterCount = 0;
  /** Reused buffers, indexed by domain. */
  #inDomain = new Float64Array(0);
  #isSeen = new Uint8Array(0);

  /**
   * Starts an attempt. It counts the matching pods per topology domain, like `countSoft` in spread-score.ts,
   * and stores what each constraint adds to the raw score of each group of equivalent nodes.
   */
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
    this.isIgnored = isIgnored.byGroup(groups);
    this.pods.set([], groups.cache.nodeIdsEnd, 0);
    for (const constraint of soft) {
      const { rule, isEligible: eligibility } = constraint;
      const skewOffset = rule.maxSkew - 1;
      const classes = plan.countedBy(constraint, pods);
      if (rule.isHostname) {
        let hosts = 0;
        for (const group of present) {
          if (this.isIgnored[group] === true) continue;
          hosts += feasibleIn[group] as number;
          if (nodes.hasHostname(group)) this.#hasHost[group] = 1;
        }
        this.#hostPodWeight = Math.log(hosts + 2);
        this.#hostOffset = skewOffset;
        isAfter = true;
        this.pods.set(classes, groups.cache.nodeIdsEnd, feasible.nodes.length);
        continue;
      }
      const domains = nodes.domains(rule.topologyKey);
      // A missing label is read as the value "", so it shares that value's domain.
      const missing = domains.ofValue("");
      const isEligible = eligibility.byGroup(groups);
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
      for (const podClass of classes) {
        for (let group = 0; group < podClass.groupsEnd; group++) {
          if (isEligible[group] !== true) continue;
          const domain = domains.of[group] as number;
          const at = domain < 0 ? missing : domain;
          counts[at] = (counts[at] as number) + podClass.inGroup(group);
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
        const added = domain < 0 ? 0 : (counts[domain] as number) * weight + skewOffset;
        adds[group] = isAfter ? added : (adds[group] as number) + added;
      }
    }
  }

  /**
   * Returns the raw score of a node that belongs to this group of equivalent nodes and runs `onHost` pods
   * matching the hostname constraint. The order of operations is that of `scoreSoft`.
   */
  of(group: number, onHost: number): number {
    let score = this.#before[group] as number;
    if (this.#hasHost[group] === 1) score += onHost * this.#hostPodWeight + this.#hostOffset;
    for (let i = 0; i < this.#afterCount; i++) score += (this.#after[i] as Float64Array)[group] as number;
    // This equals Math.round but is faster, because it has no branch. The two differ only for the largest
    // double below 0.5, which cannot occur here.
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

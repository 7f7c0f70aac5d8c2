/**
 * An incremental audit of isolation rules. Re-evaluating every rule after each change would be too slow. The
 * audit is therefore notified of each pod and node change, and updates only the checks that the change
 * affects. This way it knows at all times which rules are violated.
 */
import type { Labels } from "../../../../kube/api/metadata.ts";
import type { Taint } from "../../../../kube/api/tolerations.ts";
import { claimNameOf, podVolumesOf } from "../../../../policies/framework/volumes.ts";
import { DOMAINS, type Domain, TOPOLOGY_KEYS } from "../dimensions.ts";
import type { IsolationRule } from "../rules.ts";
import type { Workload } from "../workloads.ts";
import type { Check, PodKind } from "./check.ts";
import { CheckIndex } from "./check-index.ts";
import { type CheckContext, checksOfManifest, checksOfRule } from "./create-checks.ts";
import { PodDistribution, SurvivorsCheck } from "./pod-distribution.ts";
import { ComputeCheck, PreemptionCheck } from "./pod-spec-check.ts";
import { Capacity, QuotaCheck } from "./quota-check.ts";
import { SpreadCheck } from "./spread-check.ts";
import { type AuditedNode, AuditTopology, type DomainColumn } from "./topology.ts";
import { WriterCheck } from "./writer-check.ts";

export interface AuditSetup {
  readonly nodes: readonly AuditedNode[];
  readonly rules: readonly IsolationRule[];
  /**
   * The workloads as they run, including the pod spec fields that isolation rules add, such as anti-affinity.
   */
  readonly workloads: readonly Workload[];
  /** The workloads as their manifests define them, without the pod spec fields that isolation rules add. */
  readonly written: readonly Workload[];
  readonly namespaceLabels: (namespace: string) => Labels;
  /** The names of the sandboxed RuntimeClasses, whose pods have their own kernel. */
  readonly sandboxes: ReadonlySet<string>;
  /** Whether kubelets assign exclusive cores (cpuManagerPolicy static). */
  readonly coreManager: boolean;
}

/**
 * The checks that a group of identical pods affects. `role` is the code that {@link Check.roleOf} returned
 * for these pods.
 */
interface Roles {
  readonly checks: readonly { readonly index: number; readonly role: number }[];
  readonly distribution: PodDistribution | undefined;
  readonly daemon: boolean;
}

interface Placed {
  readonly roles: Roles;
  readonly node: number;
}

export class Audit {
  readonly checks: readonly Check[];
  /**
   * The distribution of each workload's pods over the failure domains, by workload key. It covers the
   * workloads that have a replica count.
   */
  readonly distributions: ReadonlyMap<string, PodDistribution>;
  /**
   * The indices of the checks whose violation size (`extent`) may have changed. The caller clears this set
   * after reading it.
   */
  readonly touched = new Set<number>();
  /**
   * The workloads whose distribution of pods over the failure domains may have changed. The caller clears
   * this set after reading it.
   */
  readonly moved = new Set<PodDistribution>();
  readonly #topology: AuditTopology;
  readonly #capacity: Capacity;
  readonly #taints: (readonly Taint[])[];
  readonly #up: boolean[];
  readonly #index: CheckIndex;
  readonly #roles = new Map<PodKind, Roles>();
  readonly #pods = new Map<number, Placed>();
  readonly #onNode = new Map<number, Set<Placed>>();
  readonly #writers = new Map<number, WriterCheck>();
  /** The number of pods on each occupied node, excluding DaemonSet pods. */
  readonly #podCounts = new Map<number, number>();
  /**
   * For each workload's pod distribution, the indices of the {@link SurvivorsCheck} instances that read it.
   * Such a check tests whether enough pods would survive the loss of one failure domain.
   */
  readonly #survivors = new Map<PodDistribution, number[]>();

  constructor(setup: AuditSetup) {
    this.#topology = new AuditTopology(setup.nodes);
    this.#taints = setup.nodes.map(({ taints }) => taints);
    this.#up = setup.nodes.map(({ up }) => up);
    const columns = Object.fromEntries(
      DOMAINS.map((domain) => [domain, this.#topology.column(TOPOLOGY_KEYS[domain])]),
    ) as Record<Domain, DomainColumn>;
    const distributions = new Map<string, PodDistribution>();
    for (const { key, replicas } of setup.workloads) {
      if (replicas !== undefined && replicas > 0)
        distributions.set(key, new PodDistribution(key, replicas, columns));
    }
    this.distributions = distributions;
    const { namespaceLabels, sandboxes, coreManager } = setup;
    this.#capacity = new Capacity(
      setup.nodes.map(({ allocatable }) => allocatable),
      setup.nodes.map(({ exists, up }) => exists && up),
    );
    const context: CheckContext = {
      places: this.#topology,
      capacity: this.#capacity,
      sandboxes,
      coreManager,
      namespaceLabels,
      distributionOf: ({ key, replicas = 0 }) =>
        distributions.getOrInsertComputed(key, () => new PodDistribution(key, replicas, columns)),
    };
    const running = new Map(setup.workloads.map((workload) => [workload.key, workload]));
    this.checks = [
      ...setup.rules.flatMap((rule) => checksOfRule(rule, setup.workloads, context)),
      ...setup.written.flatMap((workload) => {
        const own = running.get(workload.key);
        return own === undefined ? [] : checksOfManifest(workload, own, context);
      }),
    ];
    this.#index = new CheckIndex(this.checks);
    this.checks.forEach((check, index) => {
      if (check instanceof WriterCheck) this.#writers.set(index, check);
      if (!(check instanceof SurvivorsCheck)) return;
      const { distribution: of } = check;
      this.#survivors.getOrInsert(of, []).push(index);
    });
  }

  /** The number of nodes that run at least one pod not owned by a DaemonSet. */
  get nodesUsed(): number {
    return this.#podCounts.size;
  }

  /** Adds a pod that is bound to a node and is not terminating. */
  place(pod: number, kind: PodKind, node: number): void {
    const placed = { roles: this.#rolesOf(kind), node };
    this.#pods.set(pod, placed);
    const nodePods = this.#onNode.getOrInsertComputed(node, () => new Set());
    nodePods.add(placed);
    this.#move(placed, 1);
  }

  /** Removes a pod that is terminating, finished or deleted. Idempotent. */
  remove(pod: number): void {
    const placed = this.#pods.get(pod);
    if (placed === undefined) return;
    this.#pods.delete(pod);
    this.#onNode.get(placed.node)?.delete(placed);
    this.#move(placed, -1);
  }

  /** Records that a Node object was created or deleted, or that its taints changed. */
  nodeChanged(id: number, exists: boolean, taints: readonly Taint[]): void {
    const node = this.#topology.nodes[id];
    if (node === undefined) return;
    this.#topology.exists[id] = exists;
    this.#countCapacity(id);
    this.#taints[id] = taints;
    for (const eligible of this.#topology.allEligibleNodes) {
      if (!eligible.update(node, exists, taints)) continue;
      const delta = eligible.isEligible(id) ? 1 : -1;
      this.checks.forEach((check, index) => {
        if (!(check instanceof SpreadCheck) || check.eligibleNodes !== eligible) return;
        this.touched.add(index);
        for (const { roles } of this.#onNode.get(id) ?? []) {
          for (const own of roles.checks) if (own.index === index) check.recount(own.role, id, delta);
        }
      });
    }
  }

  /** Records whether the node is running and reachable. */
  nodeUp(id: number, up: boolean): void {
    if (this.#up[id] === up) return;
    this.#up[id] = up;
    this.#countCapacity(id);
    for (const { roles } of this.#onNode.get(id) ?? []) {
      if (roles.distribution !== undefined) this.#countRunning(roles.distribution, id, up ? 1 : -1);
    }
  }

  /** Records a workload's new desired replica count. */
  setDesired(workload: string, replicas: number): void {
    const distributions = this.distributions.get(workload);
    if (distributions === undefined || distributions.desired === replicas) return;
    distributions.setDesired(replicas);
    this.#touch(distributions);
  }

  /**
   * Records that a pod's containers have really started (1) or terminated (-1), regardless of the status in
   * the API.
   */
  containersChanged(name: string, kind: PodKind, delta: 1 | -1): void {
    this.#writers.forEach((check, index) => {
      if (check.ruling.workload !== kind.workload) return;
      for (const volume of podVolumesOf(kind.spec)) {
        if (volume.kind !== "disk") check.containersChanged(claimNameOf(volume, name), delta);
      }
      this.touched.add(index);
    });
  }

  /** Records that a pod's cores span more NUMA nodes than necessary (1), or that such a pod is gone (-1). */
  scattered({ workload }: PodKind, delta: 1 | -1): void {
    this.checks.forEach((check, index) => {
      if (!(check instanceof ComputeCheck) || check.ruling.workload !== workload) return;
      check.scattered(delta);
      this.touched.add(index);
    });
  }

  /** Records that a pod has preempted others (1), or that such a pod is gone (-1). */
  preempts({ workload }: PodKind, delta: 1 | -1): void {
    this.checks.forEach((check, index) => {
      if (!(check instanceof PreemptionCheck) || check.ruling.workload !== workload) return;
      check.preempts(delta);
      this.touched.add(index);
    });
  }

  #countCapacity(id: number): void {
    if (!this.#capacity.set(id, this.#topology.exists[id] === true && this.#up[id] === true)) return;
    this.checks.forEach((check, index) => {
      if (check instanceof QuotaCheck) this.touched.add(index);
    });
  }

  #move({ roles, node }: Placed, delta: 1 | -1): void {
    for (const { index, role } of roles.checks) {
      (this.checks[index] as Check).move(role, node, delta);
      this.touched.add(index);
    }
    if (roles.distribution !== undefined && this.#up[node] === true)
      this.#countRunning(roles.distribution, node, delta);
    if (roles.daemon) return;
    const podCount = (this.#podCounts.get(node) ?? 0) + delta;
    if (podCount === 0) this.#podCounts.delete(node);
    else this.#podCounts.set(node, podCount);
  }

  #countRunning(distributions: PodDistribution, node: number, delta: 1 | -1): void {
    distributions.move(node, delta);
    this.#touch(distributions);
  }

  #touch(distributions: PodDistribution): void {
    this.moved.add(distributions);
    for (const index of this.#survivors.get(distributions) ?? []) this.touched.add(index);
  }

  #rolesOf(kind: PodKind): Roles {
    let roles = this.#roles.get(kind);
    if (roles === undefined) {
      const checks = this.#index.of(kind).flatMap((index) => {
        const role = (this.checks[index] as Check).roleOf(kind);
        return role === 0 ? [] : [{ index, role }];
      });
      roles = { checks, distribution: this.distributions.get(kind.workload), daemon: kind.daemon };
      this.#roles.set(kind, roles);
    }
    return roles;
  }
}

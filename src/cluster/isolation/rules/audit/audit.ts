/**
 * The audit of a running state: told of each pod that comes to a node or leaves it, and of nodes, it knows at any moment
 * which rules hold. It costs a look at the checks that a pod's kind concerns.
 */
import type { Labels, Taint } from "../../../../kube/api/objects.js";
import { claimNameOf, podVolumesOf } from "../../../../policies/framework/volumes.js";
import type { IsolationRule } from "../rules.js";
import { DOMAINS, type Domain, TOPOLOGY_KEYS } from "../words.js";
import type { Workload } from "../workloads.js";
import { Carried, SurvivorsCheck } from "./carried.js";
import type { Check, PodKind } from "./check.js";
import { CheckIndex } from "./check-index.js";
import { type CheckContext, checksOfManifest, checksOfRule } from "./checks-of.js";
import { ComputeCheck, PreemptionCheck } from "./kind-check.js";
import { type AuditedNode, type DomainColumn, Places } from "./places.js";
import { Capacity, ShareCheck } from "./share-check.js";
import { SpreadCheck } from "./spread-check.js";
import { WriterCheck } from "./writer-check.js";

export interface AuditSetup {
  readonly nodes: readonly AuditedNode[];
  readonly rules: readonly IsolationRule[];
  /** As they run. */
  readonly workloads: readonly Workload[];
  /** As their manifests have them, without what rules add. */
  readonly written: readonly Workload[];
  readonly namespaceLabels: (namespace: string) => Labels;
  /** Names of runtime classes whose pods have a kernel of their own. */
  readonly sandboxes: ReadonlySet<string>;
  /** Kubelets give cores to pods alone (cpuManagerPolicy static). */
  readonly coreManager: boolean;
}

/** What pods of one kind are to whom. */
interface Roles {
  readonly checks: readonly { readonly index: number; readonly role: number }[];
  readonly carried: Carried | undefined;
  readonly daemon: boolean;
}

interface Placed {
  readonly roles: Roles;
  readonly node: number;
}

export class Audit {
  readonly checks: readonly Check[];
  /** By workload: those with pods to lose. */
  readonly carried: ReadonlyMap<string, Carried>;
  /** Indices of checks whose extent may have changed; who looks at them clears it. */
  readonly touched = new Set<number>();
  /** The same of what carries workloads. */
  readonly moved = new Set<Carried>();
  readonly #places: Places;
  readonly #capacity: Capacity;
  readonly #taints: (readonly Taint[])[];
  readonly #up: boolean[];
  readonly #index: CheckIndex;
  readonly #roles = new Map<PodKind, Roles>();
  readonly #pods = new Map<number, Placed>();
  readonly #onNode = new Map<number, Set<Placed>>();
  readonly #writers = new Map<number, WriterCheck>();
  /** Pods by node, but those of DaemonSets. */
  readonly #tenants = new Map<number, number>();
  /** Checks that go by how much of a workload runs. */
  readonly #survivors = new Map<Carried, number[]>();

  constructor(setup: AuditSetup) {
    this.#places = new Places(setup.nodes);
    this.#taints = setup.nodes.map(({ taints }) => taints);
    this.#up = setup.nodes.map(({ up }) => up);
    const columns = Object.fromEntries(
      DOMAINS.map((domain) => [domain, this.#places.column(TOPOLOGY_KEYS[domain])]),
    ) as Record<Domain, DomainColumn>;
    const carried = new Map<string, Carried>();
    for (const { key, replicas } of setup.workloads) {
      if (replicas !== undefined && replicas > 0) carried.set(key, new Carried(key, replicas, columns));
    }
    this.carried = carried;
    const { namespaceLabels, sandboxes, coreManager } = setup;
    this.#capacity = new Capacity(
      setup.nodes.map(({ allocatable }) => allocatable),
      setup.nodes.map(({ exists, up }) => exists && up),
    );
    const context: CheckContext = {
      places: this.#places,
      capacity: this.#capacity,
      sandboxes,
      coreManager,
      namespaceLabels,
      carried: ({ key, replicas = 0 }) => {
        const one = carried.get(key) ?? new Carried(key, replicas, columns);
        carried.set(key, one);
        return one;
      },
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
      const { carried: of } = check;
      this.#survivors.set(of, [...(this.#survivors.get(of) ?? []), index]);
    });
  }

  /** Nodes with a pod besides those that every node has. */
  get nodesUsed(): number {
    return this.#tenants.size;
  }

  /** A pod has a node and is not about to go. */
  place(pod: number, kind: PodKind, node: number): void {
    const placed = { roles: this.#rolesOf(kind), node };
    this.#pods.set(pod, placed);
    let there = this.#onNode.get(node);
    if (there === undefined) {
      there = new Set();
      this.#onNode.set(node, there);
    }
    there.add(placed);
    this.#move(placed, 1);
  }

  /** It is being deleted, has ended or is gone; telling it again changes nothing. */
  leave(pod: number): void {
    const placed = this.#pods.get(pod);
    if (placed === undefined) return;
    this.#pods.delete(pod);
    this.#onNode.get(placed.node)?.delete(placed);
    this.#move(placed, -1);
  }

  /** Its Node object came or went, or has other taints. */
  nodeChanged(id: number, exists: boolean, taints: readonly Taint[]): void {
    const node = this.#places.nodes[id];
    if (node === undefined) return;
    this.#places.exists[id] = exists;
    this.#countCapacity(id);
    this.#taints[id] = taints;
    for (const counting of this.#places.countings) {
      if (!counting.update(node, exists, taints)) continue;
      const delta = counting.counts(id) ? 1 : -1;
      this.checks.forEach((check, index) => {
        if (!(check instanceof SpreadCheck) || check.counting !== counting) return;
        this.touched.add(index);
        for (const { roles } of this.#onNode.get(id) ?? []) {
          for (const own of roles.checks) if (own.index === index) check.recount(own.role, id, delta);
        }
      });
    }
  }

  /** The node runs and is reached, or no more. */
  nodeUp(id: number, up: boolean): void {
    if (this.#up[id] === up) return;
    this.#up[id] = up;
    this.#countCapacity(id);
    for (const { roles } of this.#onNode.get(id) ?? []) {
      if (roles.carried !== undefined) this.#carry(roles.carried, id, up ? 1 : -1);
    }
  }

  /** Another number of pods is asked for. */
  ask(workload: string, replicas: number): void {
    const carried = this.carried.get(workload);
    if (carried === undefined || carried.asked === replicas) return;
    carried.ask(replicas);
    this.#touch(carried);
  }

  /** The containers of a pod really started, or have ended, whatever the API believes. */
  runs(name: string, kind: PodKind, delta: 1 | -1): void {
    this.#writers.forEach((check, index) => {
      if (check.ruling.workload !== kind.workload) return;
      for (const volume of podVolumesOf(kind.spec)) {
        if (volume.kind !== "disk") check.runs(claimNameOf(volume, name), delta);
      }
      this.touched.add(index);
    });
  }

  /** A pod's cores lie on more NUMA nodes than they need (1), or it has gone (-1). */
  scattered({ workload }: PodKind, delta: 1 | -1): void {
    this.checks.forEach((check, index) => {
      if (!(check instanceof ComputeCheck) || check.ruling.workload !== workload) return;
      check.scattered(delta);
      this.touched.add(index);
    });
  }

  /** A pod had others evicted to get its place (1), or is gone (-1). */
  preempts({ workload }: PodKind, delta: 1 | -1): void {
    this.checks.forEach((check, index) => {
      if (!(check instanceof PreemptionCheck) || check.ruling.workload !== workload) return;
      check.preempts(delta);
      this.touched.add(index);
    });
  }

  #countCapacity(id: number): void {
    if (!this.#capacity.set(id, this.#places.exists[id] === true && this.#up[id] === true)) return;
    this.checks.forEach((check, index) => {
      if (check instanceof ShareCheck) this.touched.add(index);
    });
  }

  #move({ roles, node }: Placed, delta: 1 | -1): void {
    for (const { index, role } of roles.checks) {
      (this.checks[index] as Check).move(role, node, delta);
      this.touched.add(index);
    }
    if (roles.carried !== undefined && this.#up[node] === true) this.#carry(roles.carried, node, delta);
    if (roles.daemon) return;
    const tenants = (this.#tenants.get(node) ?? 0) + delta;
    if (tenants === 0) this.#tenants.delete(node);
    else this.#tenants.set(node, tenants);
  }

  #carry(carried: Carried, node: number, delta: 1 | -1): void {
    carried.move(node, delta);
    this.#touch(carried);
  }

  #touch(carried: Carried): void {
    this.moved.add(carried);
    for (const index of this.#survivors.get(carried) ?? []) this.touched.add(index);
  }

  #rolesOf(kind: PodKind): Roles {
    let roles = this.#roles.get(kind);
    if (roles === undefined) {
      const checks = this.#index.of(kind).flatMap((index) => {
        const role = (this.checks[index] as Check).roleOf(kind);
        return role === 0 ? [] : [{ index, role }];
      });
      roles = { checks, carried: this.carried.get(kind.workload), daemon: kind.daemon };
      this.#roles.set(kind, roles);
    }
    return roles;
  }
}

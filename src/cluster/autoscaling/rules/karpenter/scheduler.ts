/**
 * One scheduling pass (Scheduler.Solve in Karpenter). Each pod, the largest first, goes to the first existing
 * node that accepts it, or else to a NodeClaim of this pass, or else to a new NodeClaim. Prices play no part.
 */
import { formatQuantity } from "../../../../base/units/quantity.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { LABEL_HOSTNAME } from "../../../../kube/api/well-known.ts";
import { hostPortsOf } from "../../../../policies/framework/shape.ts";
import { type Amounts, amountsOf, minus, requestsOf, sumOf } from "./amounts.ts";
import type { KarpenterCluster } from "./cluster.ts";
import { cheapestFirst } from "./instance-types.ts";
import { type Attempt, addToClaim, addToNode, type OpenClaim, Rejection } from "./placement.ts";
import { podRequirementsOf, relaxed } from "./pods.ts";
import { narrowed, oneOf } from "./requirements.ts";
import type { ClaimTemplate, ExistingNode } from "./templates.ts";
import { Topology } from "./topology.ts";
import type { NodeState, PlannedClaim, PodState, PoolState, Refusal, Schedule } from "./types.ts";
import { sortLikeGo } from "./unstable-sort.ts";

/** A NodeClaim names at most this many instance types. */
const INSTANCE_TYPES_MAX = 600;

/** Places the pods as if the `removed` nodes did not exist. */
export function schedule(
  cluster: KarpenterCluster,
  pods: readonly PodState[],
  removed: ReadonlySet<NodeState> = new Set(),
): Schedule {
  const pass = new Pass(cluster, pods, removed);
  const refused = new Map<PodState, readonly Refusal[]>();
  // A pod may fit once others are placed, so the refused ones are tried again until a round places none.
  for (let queue = largestFirst(pods), before = -1; queue.length !== before;) {
    before = queue.length;
    queue = queue.filter((pod) => {
      const refusals = pass.add(pod);
      if (refusals === undefined) refused.delete(pod);
      else refused.set(pod, refusals);
      return refusals !== undefined;
    });
  }
  return { claims: pass.claims.map(finished), placed: pass.placed, refused };
}

function largestFirst(pods: readonly PodState[]): PodState[] {
  const amount = ({ spec }: PodState, name: string): number => requestsOf(spec)[name] ?? 0;
  return pods.toSorted(
    (a, b) =>
      amount(b, "cpu") - amount(a, "cpu") ||
      amount(b, "memory") - amount(a, "memory") ||
      a.createdUs - b.createdUs ||
      (a.uid < b.uid ? -1 : 1),
  );
}

function finished({ ports: _, ...claim }: OpenClaim): PlannedClaim {
  const requirements = new Map([...claim.requirements].filter(([key]) => key !== LABEL_HOSTNAME));
  const instanceTypes = cheapestFirst(claim.instanceTypes, requirements).slice(0, INSTANCE_TYPES_MAX);
  return { ...claim, requirements, instanceTypes };
}

class Pass {
  readonly claims: OpenClaim[] = [];
  readonly placed = new Map<NodeState, PodState[]>();
  readonly #cluster: KarpenterCluster;
  readonly #existing: ExistingNode[];
  readonly #topology: Topology;
  /** What is left of the limits of each NodePool. */
  readonly #remaining = new Map<PoolState, Amounts>();

  constructor(cluster: KarpenterCluster, pods: readonly PodState[], removed: ReadonlySet<NodeState>) {
    this.#cluster = cluster;
    this.#existing = cluster.existing.filter(({ node }) => !removed.has(node));
    const nodes = this.#existing.map(({ node }) => node);
    this.#topology = new Topology(cluster.topology, nodes, pods);
  }

  /** Places the pod, dropping its preferences one by one. Returns the NodePools' reasons if it fits nowhere. */
  add(pod: PodState): readonly Refusal[] | undefined {
    if ((pod.spec.resourceClaims?.length ?? 0) > 0)
      return [
        {
          pool: "",
          reason: "resource-claims",
          detail: "Karpenter does not plan for pods with resourceClaims",
        },
      ];
    for (let { spec } = pod; ;) {
      const attempt = this.#attemptOf(pod, spec);
      if (this.#addToExistingNode(attempt) || this.#addToPlannedClaim(attempt)) return undefined;
      const refusals = this.#addToNewClaim(attempt);
      const next = refusals && relaxed(spec, this.#cluster.hasSoftTaints);
      if (next === undefined) return refusals;
      spec = next;
    }
  }

  #attemptOf(pod: PodState, spec: PodSpec): Attempt {
    const { strict, preferred } = podRequirementsOf(spec);
    return {
      pod,
      spec,
      requests: requestsOf(pod.spec),
      ports: hostPortsOf(spec),
      requirements: this.#cluster.state.settings.preferencePolicy === "Respect" ? preferred : strict,
      strict,
      groups: this.#topology.groupsOf(pod, spec),
    };
  }

  #addToExistingNode(attempt: Attempt): boolean {
    return this.#existing.some((existing, index) => {
      const added = addToNode(existing, attempt);
      if (added === undefined) return false;
      const { node, requirements } = added;
      this.#existing[index] = added;
      this.placed.getOrInsert(node, []).push(attempt.pod);
      this.#topology.record(attempt.pod, node.taints, requirements);
      return true;
    });
  }

  #addToPlannedClaim(attempt: Attempt): boolean {
    return sortLikeGo(this.claims, ({ pods }) => pods.length).some((claim, index) => {
      const added = addToClaim(claim, attempt, this.#cluster.state.wellKnownLabels, false);
      if (added instanceof Rejection) return false;
      this.claims[index] = added;
      this.#topology.record(attempt.pod, added.pool.object.taints, added.requirements);
      return true;
    });
  }

  #addToNewClaim(attempt: Attempt): Refusal[] | undefined {
    const { templates, state } = this.#cluster;
    if (templates.length === 0) {
      const detail = "no NodePool has an available instance type that meets its own requirements";
      return [{ pool: "", reason: "no-usable-nodepool", detail }];
    }
    const mayRelax = state.settings.minValuesPolicy === "BestEffort";
    const refusals: Refusal[] = [];
    for (const template of templates) {
      const { pool } = template;
      const empty = this.#emptyClaim(template);
      const added =
        empty instanceof Rejection ? empty : addToClaim(empty, attempt, state.wellKnownLabels, mayRelax);
      if (added instanceof Rejection) {
        const isLimited =
          !(empty instanceof Rejection) && empty.instanceTypes.length < template.instanceTypes.length;
        const limits = isLimited && added.reason === "no-instance-type" ? `, within ${limitsText(pool)}` : "";
        refusals.push({
          pool: pool.object.metadata.name,
          reason: added.reason,
          detail: added.detail() + limits,
        });
        continue;
      }
      this.claims.push(added);
      this.#topology.record(attempt.pod, pool.object.taints, added.requirements);
      // The provider may launch any of the types, so the NodePool is charged for the largest.
      const remaining = this.#remainingOf(pool);
      const largest = Object.keys(remaining).map((name) => [
        name,
        Math.max(...added.instanceTypes.map(({ capacity }) => capacity[name] ?? 0)),
      ]);
      this.#remaining.set(pool, minus(remaining, Object.fromEntries(largest)));
      return undefined;
    }
    return refusals;
  }

  #emptyClaim({ pool, requirements, instanceTypes, overhead, ports }: ClaimTemplate): OpenClaim | Rejection {
    const remaining = this.#remainingOf(pool);
    const limits = Object.entries(remaining);
    const within = instanceTypes.filter(({ capacity }) =>
      limits.every(([name, left]) => (capacity[name] ?? 0) <= left),
    );
    if (remaining.nodes === 0 || within.length === 0)
      return new Rejection(
        remaining.nodes === 0 ? "node-limit" : "limits",
        () => `would exceed ${limitsText(pool)}`,
      );
    return {
      pool,
      pods: [],
      requests: overhead,
      requirements: narrowed(requirements, [[LABEL_HOSTNAME, oneOf([`new node ${this.claims.length}`])]]),
      instanceTypes: within,
      isMinValuesRelaxed: false,
      ports,
    };
  }

  #remainingOf(pool: PoolState): Amounts {
    let remaining = this.#remaining.get(pool);
    if (remaining === undefined) {
      const limits = amountsOf(pool.object.limits);
      const own =
        Object.keys(limits).length === 0 ? [] : this.#existing.filter(({ node }) => node.pool === pool);
      remaining = minus(limits, sumOf([{ nodes: own.length }, ...own.map(({ node }) => node.capacity)]));
      this.#remaining.set(pool, remaining);
    }
    return remaining;
  }
}

function limitsText({ object }: PoolState): string {
  const limits = Object.entries(object.limits).map(([name, limit]) => `${name} ${formatQuantity(limit)}`);
  return `its limits (${limits.join(", ")})`;
}

/**
 * Disruption budgets as the eviction API applies them (pkg/registry/core/pod/storage/eviction.go): whom a drain may
 * evict now, and who is refused again and again.
 */
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.js";
import type { IntOrPercent, KubernetesObject, Pod, PodDisruptionBudget } from "../../kube/api/objects.js";
import { compileLabelSelector } from "../../kube/api/selectors.js";
import { hasEnded, podKey } from "./cluster.js";

interface Allowance {
  readonly budget: PodDisruptionBudget;
  readonly matches: (pod: Pod) => boolean;
  /** Evictions that it still allows. */
  allowed: number;
  readonly healthy: number;
  readonly desired: number;
}

/** Budgets of a snapshot, kept up to date through evictions and replacements. */
export class Budgets {
  readonly #allowances: readonly Allowance[];

  constructor(objects: readonly KubernetesObject[]) {
    const pods = objects.filter((object) => object.kind === "Pod" && !hasEnded(object)) as readonly Pod[];
    const sizes = sizesOf(objects);
    this.#allowances = objects.flatMap((object) =>
      object.kind === "PodDisruptionBudget" ? [allowanceOf(object, pods, sizes)] : [],
    );
  }

  /** Why the eviction API refuses the pod now; undefined where it lets it go. */
  refusal(pod: Pod): string | undefined {
    // Not running, or on its way out: no budget counts it.
    if (pod.status.phase === "Pending" || pod.metadata.deletionTimestamp !== undefined) return undefined;
    const own = this.#allowances.filter(({ matches }) => matches(pod));
    const [first] = own;
    if (first === undefined) return undefined;
    if (own.length > 1) {
      const names = own.map(({ budget }) => nameOf(budget));
      return `it has ${own.length} budgets (${names.join(", ")}), and the eviction API serves no pod with more than one`;
    }
    if (first.allowed > 0) return undefined;
    if (!pod.status.ready && first.budget.unhealthyPodEvictionPolicy === "AlwaysAllow") return undefined;
    // unhealthyPodEvictionPolicy IfHealthyBudget: a pod that serves nobody may go while enough others do.
    if (!pod.status.ready && first.healthy >= first.desired && first.desired > 0) return undefined;
    return `budget ${nameOf(first.budget)} (${rulesOf(first.budget)}) allows no disruption, ${first.healthy} of the ${first.desired} pods that it wants are healthy`;
  }

  /** The pod was evicted. */
  evicted(pod: Pod): void {
    for (const allowance of this.#allowances) if (allowance.matches(pod)) allowance.allowed--;
  }

  /** What replaces an evicted pod runs: the budget has one more again. */
  replaced(pod: Pod): void {
    for (const allowance of this.#allowances) if (allowance.matches(pod)) allowance.allowed++;
  }
}

function allowanceOf(budget: PodDisruptionBudget, pods: readonly Pod[], sizes: Sizes): Allowance {
  const { selector, minAvailable, maxUnavailable, metadata } = budget;
  const selects = selector === undefined ? () => false : compileLabelSelector(selector);
  const matches = (pod: Pod): boolean =>
    pod.metadata.namespace === metadata.namespace && selects(pod.metadata.labels);
  const own = pods.filter(matches);
  const healthy = own.filter(
    ({ status, metadata: { deletionTimestamp } }) => status.ready && deletionTimestamp === undefined,
  ).length;
  const expected = expectedOf(own, sizes);
  const desired =
    maxUnavailable !== undefined
      ? Math.max(0, expected - resolved(maxUnavailable, expected))
      : minAvailable === undefined
        ? expected
        : resolved(minAvailable, expected);
  // What the disruption controller said is the truth; a budget straight from a manifest has no status yet.
  const allowed = budget.disruptionsAllowed ?? Math.max(0, healthy - desired);
  return { budget, matches, allowed, healthy, desired };
}

/** Replicas by owner, `Kind/namespace/name`. */
type Sizes = ReadonlyMap<string, number>;

function sizesOf(objects: readonly KubernetesObject[]): Sizes {
  return new Map(
    objects.flatMap((object) =>
      "replicas" in object
        ? [[`${object.kind}/${object.metadata.namespace}/${object.metadata.name}`, object.replicas] as const]
        : [],
    ),
  );
}

/** The sizes of the pods' owners; pods whose owner is not in the snapshot count themselves (getExpectedScale). */
function expectedOf(pods: readonly Pod[], sizes: Sizes): number {
  const owners = new Map<string, number>();
  for (const { metadata } of pods) {
    const owner = metadata.ownerReferences.find(({ controller }) => controller);
    const key =
      owner === undefined ? podKey({ metadata }) : `${owner.kind}/${metadata.namespace}/${owner.name}`;
    const size = sizes.get(key);
    owners.set(key, size ?? (owners.get(key) ?? 0) + 1);
  }
  return [...owners.values()].reduce((sum, size) => sum + size, 0);
}

/** A share is rounded up, of minAvailable and maxUnavailable alike. */
function resolved(amount: IntOrPercent, of: number): number {
  return resolveIntOrPercent(amount, of, "up");
}

function nameOf({ metadata }: PodDisruptionBudget): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function rulesOf({ minAvailable, maxUnavailable }: PodDisruptionBudget): string {
  const text = (amount: IntOrPercent): string =>
    "absolute" in amount ? String(amount.absolute) : `${amount.percent}%`;
  if (maxUnavailable !== undefined) return `maxUnavailable ${text(maxUnavailable)}`;
  return minAvailable === undefined ? "without a bound" : `minAvailable ${text(minAvailable)}`;
}

/** Explains why a Workload waits for quota. */
import { amountText } from "./amount-text.ts";
import { nominate } from "./cycle.ts";
import type { Kueue } from "./kueue.ts";
import type { Pair } from "./quota-tree.ts";
import type { Queue, Workload } from "./types.ts";

export interface WaitReason {
  /** Kueue's own message for the Workload's `QuotaReserved=False` condition, if it were tried now. */
  readonly message: string;
  /** The quotas and settings behind the message, each as one sentence without a full stop. */
  readonly causes: readonly string[];
}

/**
 * Kueue's condition may be missing or stale, so the Workload is tried afresh. This changes nothing. `isBlocked` tells
 * that no release of quota could help.
 */
export function whyWaiting(kueue: Kueue, workload: Workload): WaitReason & { readonly isBlocked: boolean } {
  const { queue, condition, namespace } = workload;
  if (queue === undefined || condition?.reason === "Inadmissible") {
    const causes = queue === undefined ? [] : inactivity(kueue, queue);
    return { message: condition?.message ?? "", causes, isBlocked: true };
  }
  const name = `ClusterQueue ${queue.node.name}`;
  if (!kueue.selects(queue, namespace)) {
    const cause =
      queue.spec.namespaceSelector === undefined
        ? `${name} has no namespaceSelector, so it selects no namespace; {} selects all`
        : `The namespaceSelector of ${name} does not select the namespace ${namespace}`;
    return {
      message: "workload namespace doesn't match ClusterQueue selector",
      causes: [cause],
      isBlocked: true,
    };
  }
  const { message, shortages } = nominate(
    { queue, workload: { ...workload, scan: undefined } },
    kueue.state,
  ).assignment;
  const causes = kueue.state.pairs.all
    .filter(({ id }) => shortages.some(({ pair }) => pair === id))
    .flatMap((pair) => shortage(kueue, queue, pair));
  const head = kueue.headOf(queue);
  if (head !== undefined && head !== workload) {
    causes.push(
      `${name} is ${queue.spec.queueingStrategy}, and ${head.namespace}/${head.name} waits ahead of it`,
    );
  }
  return {
    message: message || (condition?.message ?? "the quota is free, but another Workload goes first"),
    causes,
    isBlocked: message !== "" && (shortages.length === 0 || shortages.some((one) => one.exceedsCapacity)),
  };
}

function inactivity({ state, tree }: Kueue, { spec, node }: Queue): string[] {
  const flavors = spec.resourceGroups.flatMap((group) => group.flavors.map(({ name }) => name));
  return [
    ...(spec.isStopped ? [`ClusterQueue ${node.name} has a stopPolicy`] : []),
    ...(tree.cyclicRoots.has(node.root) ? [`The parents of Cohort ${node.root.name} form a cycle`] : []),
    ...flavors
      .filter((name) => !state.flavors.has(name))
      .map((name) => `ResourceFlavor ${name} does not exist`),
  ];
}

function shortage({ tree }: Kueue, { node, spec }: Queue, { id, flavor, resource }: Pair): string[] {
  const { usage, nominal, borrowingLimit, parent, available } = node.quota(id);
  const text = (amount: number): string => amountText(resource, amount);
  const borrowing =
    parent === undefined
      ? "it has no cohort to borrow from"
      : `${Number.isFinite(borrowingLimit) ? `its borrowingLimit is ${text(borrowingLimit)}, and ` : ""}cohort ${node.parent?.name} has ${text(parent.available)} unused`;
  const own = `ClusterQueue ${node.name} uses ${text(usage)} ${resource} in flavor ${flavor}, with a nominalQuota of ${text(nominal)}; ${borrowing}`;
  if (usage + available >= nominal) return [own];
  const borrowers = [...tree.queues.values()].filter(
    (other) => other.root === node.root && other.quota(id).isExceeded,
  );
  const names = borrowers.map(({ name }) => name).join(", ");
  return [
    own,
    `Its ${resource} is lent to ${names}, and its preemption.reclaimWithinCohort is ${spec.reclaimWithinCohort}`,
  ];
}

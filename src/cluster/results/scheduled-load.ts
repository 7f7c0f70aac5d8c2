/**
 * Corrects the bound of capacity-fit.ts by what the scheduler did. It ignores how pods of several sizes pack, and the
 * rules between pods. A workload whose pods stay Pending therefore carries only what its other pods request.
 */
import { type Bottleneck, fittingFraction } from "../../base/metrics/remaining-capacity.ts";
import type { PodRecord } from "../store/records.ts";

type Sizes = Readonly<Record<Bottleneck["resource"], number>>;

/** The sizes are in millicores, bytes and pods. */
export interface ScheduledLoad {
  readonly workload: string;
  readonly needed: Sizes;
  /** The pods on the remaining nodes. */
  readonly scheduled: Sizes;
  /** Whether the pods that it lacks will not come, unlike those that still wait for their eviction. */
  readonly isFinal: boolean;
  /** The other workloads behind its Services. What they run beyond their own load makes up for its pods. */
  readonly peers: readonly string[];
}

/** Lowers a bound that promises more than the pods have got. */
export function limitedByScheduling(
  bound: Bottleneck | null,
  loads: readonly ScheduledLoad[],
): Bottleneck | null {
  const { resource = "cpu", workloads = [] } = bound ?? {};
  const spare = new Map(loads.map((one) => [one.workload, one.scheduled[resource] - one.needed[resource]]));
  const lacking = ({ workload, peers, isFinal }: ScheduledLoad): number => {
    const ofPeers = peers.reduce((sum, peer) => sum + Math.max(0, spare.get(peer) ?? 0), 0);
    return isFinal ? Math.max(0, -(spare.get(workload) ?? 0) - ofPeers) : 0;
  };
  const scale = resource === "cpu" ? 1000 : 1;
  const all = loads.filter(({ needed }) => needed[resource] > 0);
  const [limit = null] = [all.filter(({ workload }) => workloads.includes(workload)), all]
    .filter((group) => group.length > 0)
    .map(
      (group): Bottleneck => ({
        resource,
        requested: group.reduce((sum, one) => sum + one.needed[resource], 0) / scale,
        available: group.reduce((sum, one) => sum + one.needed[resource] - lacking(one), 0) / scale,
        hasPending: true,
        workloads: group.map(({ workload }) => workload),
      }),
    )
    .sort((a, b) => fittingFraction(a) - fittingFraction(b));
  return fittingFraction(limit) < fittingFraction(bound) ? limit : bound;
}

/** A pod without a message has not been tried yet. */
export function isRejected({ node, message }: PodRecord): boolean {
  return node < 0 && message !== "";
}

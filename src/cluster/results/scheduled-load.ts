/**
 * Corrects the sums of free capacity by what the scheduler did. Sums ignore that a pod must fit on one node, and the
 * rules between pods. A workload whose pods stay Pending therefore carries only what its other pods request.
 */
import {
  type Bottleneck,
  fittingFraction,
  type RemainingCapacity,
} from "../../base/metrics/remaining-capacity.js";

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

/** Lowers each fit that promises more than the pods got in the end. */
export function limitedByScheduling(
  fits: RemainingCapacity["fits"],
  loads: readonly ScheduledLoad[],
): RemainingCapacity["fits"][number][] {
  const { resource = "cpu", workloads = [] } = fits.at(-1)?.bottleneck ?? {};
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
  return fits.map((fit) =>
    fittingFraction(limit) < fittingFraction(fit.bottleneck) ? { ...fit, bottleneck: limit } : fit,
  );
}

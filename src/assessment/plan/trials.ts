/** What a plan tries: a set of node counts with one seed, under one loss. `capacity` simulates it, and this folder judges it. */

import type { PodRow } from "../../base/metrics/replication.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { NamedLoss } from "../../outages/survivals.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { JudgedLoss } from "./loss.ts";

export interface TriedNodes {
  readonly counts: Counts;
  /** 0 is the scenario's own seed, and each other number stands for another. */
  readonly seed: number;
  /** If true, the workloads are today's, and not those that the plan is for. */
  readonly isToday?: boolean;
}

export interface TrialLoss extends Pick<NamedLoss, "name" | "scope"> {
  readonly failure: FailureModel;
  /** The number of runs that this loss gets. */
  readonly rounds: number;
  /** The number of losses that are tried with the same nodes. */
  readonly among?: number;
  /** Set if only some of the losses of its scope are tried. */
  readonly isSample?: boolean;
}

/** One set of nodes under one loss, or under none. */
export interface LossCase extends TriedNodes {
  readonly loss: TrialLoss | undefined;
}

export interface TriedLoss extends JudgedLoss {
  readonly replications: number;
  /** The number of simulation events, as a measure of the time that the runs took. */
  readonly steps: number;
  /** The pods that must run and are Pending at the end, in the first run that has any. */
  readonly left: readonly PodRow[];
  /** The same for runs whose placements differ only in the names of pods, and of the nodes of one pool and rack. */
  readonly arrangement: string;
}

/** Both functions remember their results, so asking again simulates nothing. */
export interface LossTrials<Findings extends TriedLoss = TriedLoss> {
  /** Lists the losses to try. One node or rack stands for those that are equivalent to it. */
  losses(nodes: TriedNodes): Promise<TrialLoss[]>;
  /** Assesses one case at the depth `runs`. */
  findings(lossCase: LossCase): Promise<Findings>;
}

/** The job that runs one group of the steps of a check of node counts, in any thread. */
import type { Counts } from "./counts.ts";
import { type CheckStep, type FitResult, PlanCluster, type PlanClusterData } from "./plan-cluster.ts";

export interface CheckJob extends Pick<CheckStep, "group"> {
  readonly counts: Counts;
  readonly first: string | undefined;
}

/** The shortfall that a step has found, with the step's position among all steps. */
export type StepShortfall = { readonly position: number; readonly shortfall: FitResult } | undefined;

export async function runJob(
  data: PlanClusterData,
  { counts, first, group }: CheckJob,
): Promise<StepShortfall> {
  let position = 0;
  for (const step of new PlanCluster(data, data.options).steps(counts, first)) {
    const shortfall = step.group === group && step.run();
    if (shortfall) return { position, shortfall };
    position++;
  }
  return undefined;
}

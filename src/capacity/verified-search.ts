/** Confirms the counts that a search has found by placement, and states the outcome in the fields of plan.json. */
import type { SimulatorSetup } from "./loss-simulator.js";
import type { ReportedVerification } from "./multi-pool-report.js";
import type { Planner } from "./plan.js";
import { isAborted, PlanStopped } from "./plan-options.js";
import { refuterOf } from "./pool-risks.js";
import { workersIn } from "./pools.js";
import { prove } from "./proof.js";
import type { CountSearchResult } from "./search/search.js";
import { costOf, countsOf, pointOf } from "./search/space.js";
import { setAsideFields } from "./set-aside.js";
import type { PlanSetup } from "./setup.js";
import { Verifier } from "./verifier.js";

/** `input` is undefined for a plan by placement only. */
export async function verified(
  search: CountSearchResult,
  planner: Planner,
  setup: PlanSetup,
  input: SimulatorSetup | undefined,
): Promise<ReportedVerification & { readonly search: CountSearchResult }> {
  const unverified = { search, proofs: [], simulated: false, settled: true };
  if (input === undefined) {
    const outagesAsToday = search.counts
      ? planner.cluster.outages({ ...planner.task.now, ...search.counts })
      : [];
    return { ...unverified, ...(outagesAsToday.length > 0 && { outagesAsToday }) };
  }
  const { execution } = input;
  if (search.counts === null || planner.cluster.nodes(search.counts).length === 0 || isAborted(execution))
    return unverified;
  try {
    const { counts, setAside, outagesAsToday, ...proof } = await prove(
      search.counts,
      search,
      planner,
      new Verifier(planner, input),
      refuterOf({ ...setup, resize: input.resize }, input),
    );
    if (proof.hopeless !== undefined)
      return { ...proof, simulated: true, search: { ...search, counts: null, cost: 0 } };
    const point = pointOf(planner.space, counts);
    const cost = costOf(planner.space, point);
    const isRaised = cost > search.cost;
    return {
      ...proof,
      simulated: true,
      search: { ...search, counts: countsOf(planner.space, point), cost, proven: search.proven && !isRaised },
      losses: planner.cluster.losses(counts).length,
      ...(setAside.length > 0 && setAsideFields(setAside)),
      ...(outagesAsToday.length > 0 && { outagesAsToday }),
      ...(isRaised
        ? { byPlacement: { nodes: workersIn(setup.pools, search.counts), cost: search.cost } }
        : {}),
    };
  } catch (error) {
    if (error instanceof PlanStopped && isAborted(execution)) return unverified;
    throw error;
  }
}

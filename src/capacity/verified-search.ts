/** Confirms the counts that a search has found by placement, and states the outcome in the fields of plan.json. */
import { isDeepEqual } from "../base/units/plain-data.ts";
import type { SimulatorSetup } from "./loss-simulator.ts";
import type { ReportedVerification } from "./multi-pool-report.ts";
import type { Planner } from "./plan.ts";
import { isAborted, PlanStopped } from "./plan-options.ts";
import { distinct } from "./plan-requirements.ts";
import { refuterOf } from "./pool-risks.ts";
import { workersIn } from "./pools.ts";
import { prove } from "./proof.ts";
import type { CountSearchResult } from "./search/search.ts";
import { costOf, countsOf, pointOf } from "./search/space.ts";
import { setAsideFields } from "./set-aside.ts";
import type { PlanSetup } from "./setup.ts";
import type { PricedCounts } from "./single-types.ts";
import { Verifier } from "./verifier.ts";

type VerifiedSearch = ReportedVerification & { readonly search: CountSearchResult };

/** The most plans with single types that are simulated in addition. */
const SINGLE_TYPES_MAX = 3;

/**
 * Simulation can add so many nodes to a mix of types that it costs more than a plan with single types. Such plans are then
 * simulated too, and the cheapest one that promises as much is the answer.
 */
export async function cheapestVerified(
  search: CountSearchResult,
  singleTypes: readonly PricedCounts[],
  planner: Planner,
  setup: PlanSetup,
  input: SimulatorSetup | undefined,
): Promise<VerifiedSearch> {
  // The verifier numbers the files that repeat its failed runs, so all these plans share it.
  const verifier = input && new Verifier(planner, input);
  let best = await verified(search, planner, setup, input, verifier);
  const untried = distinct(singleTypes).filter(({ counts }) => !isDeepEqual(counts, search.counts));
  for (const { counts, cost } of best.simulated && best.hopeless === undefined
    ? untried.slice(0, SINGLE_TYPES_MAX)
    : []) {
    if (best.settled && cost >= best.search.cost) break;
    const other = await verified({ ...search, counts, cost, proven: false }, planner, setup, input, verifier);
    if (!isBetter(other, best)) continue;
    const byPlacement = search.counts &&
      search.cost < other.search.cost && {
        byPlacement: { nodes: workersIn(setup.pools, search.counts), cost: search.cost },
      };
    best = { ...other, ...byPlacement };
  }
  return best;
}

function isBetter(other: VerifiedSearch, best: VerifiedSearch): boolean {
  if (!other.simulated || !other.settled || other.search.counts === null) return false;
  const weaknessesOf = ({ setAside = [], outagesAsToday = [], reasons = [] }: VerifiedSearch): number =>
    setAside.length + outagesAsToday.length + reasons.length;
  return !best.settled || (other.search.cost < best.search.cost && weaknessesOf(other) <= weaknessesOf(best));
}

/** `input` is undefined for a plan by placement only. */
async function verified(
  search: CountSearchResult,
  planner: Planner,
  setup: PlanSetup,
  input: SimulatorSetup | undefined,
  verifier?: Verifier,
): Promise<VerifiedSearch> {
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
      verifier ?? new Verifier(planner, input),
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

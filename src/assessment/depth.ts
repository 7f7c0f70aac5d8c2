/**
 * How far an assessment goes, and what it is for.
 *
 * A full assessment of one scenario can take hundreds of simulations, and a search has hundreds of candidates. A search
 * therefore asks for the least depth that can discard a candidate, and for the full depth only for those that may be its answer. A miss that
 * a lower depth finds is real, but finding none proves nothing.
 *
 * For example, a plan simulates 4, 6 and 5 nodes at the depth `runs`, and 4 nodes leave a pod Pending. It then assesses
 * 5 nodes at the depth `full`, which can still refute them.
 */

/**
 * Each depth does everything that those before it do, and adds:
 * - `runs`: the scenario's own runs
 * - `placements`: the other placements that a new cluster can get, and the states in which a miss is a FAIL
 * - `doubts`: the worse reading of each doubt, and the states in which a miss is a WARN
 * - `full`: the placements after a history, such as an upgrade. These take most of the time.
 */
export const DEPTHS = ["runs", "placements", "doubts", "full"] as const;

export type Depth = (typeof DEPTHS)[number];

/** A depth that goes beyond the scenario's own runs. */
export type ChallengeDepth = Exclude<Depth, "runs">;

/** Whether an assessment at `depth` includes what `step` adds. */
export function reaches(depth: Depth, step: Depth): boolean {
  return DEPTHS.indexOf(depth) >= DEPTHS.indexOf(step);
}

/**
 * What the caller does with the answer. It decides which findings are worth their simulations:
 * - `verdict`: the scenario gets a label of its own. An objective that its own runs miss needs no further search.
 * - `comparison`: it is one of several candidates. A comparison reports each Service, so the search goes on after a miss.
 * - `plan`: it has the node counts that a plan tries. A plan reads the risks, and shows no run on a chosen placement.
 */
export type Purpose = "verdict" | "comparison" | "plan";

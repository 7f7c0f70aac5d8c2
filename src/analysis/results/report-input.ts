/** A finished experiment as the report takes it. */
import type { TopologyTerms } from "../../base/topology-terms.js";
import type { NodePlace } from "../../report/node-place.js";
import type { StudyResult } from "../../report/result.js";
import type { Topology } from "../../topology/topology.js";
import type { ResultFigures } from "../runner/experiment.js";
import type { Verdict } from "../runner/objectives.js";

/**
 * For the sentences, a difference that is the same in every replication is one: so it was in these runs. That it says
 * nothing of others is said beside them.
 */
export function studyResultOf(
  result: ResultFigures,
  verdicts: readonly Verdict[],
  question: string,
  terms?: TopologyTerms,
): StudyResult {
  const { study, replications, summary } = result;
  const comparison = result.comparison.map(({ difference, ...row }) => ({
    ...row,
    difference: { ...difference, significant: difference.constant || difference.significant },
  }));
  return { ...study, question, terms, runs: replications, summary, comparison, objectives: verdicts };
}

/** Each node with the names of where it stands. */
export function nodePlaces({ sites, centres, racks, nodes }: Topology): NodePlace[] {
  return nodes.map(({ name, centre, rack }) => ({
    name,
    site: sites[centres[centre]?.site ?? -1]?.name ?? "",
    centre: centres[centre]?.name ?? "",
    rack: racks[rack]?.name ?? "",
  }));
}

/** Converts the result of an experiment into the input of the reports. */
import type { TopologyTerms } from "../../base/topology-terms.js";
import type { NodePlace } from "../../report/node-place.js";
import type { ReportInput } from "../../report/report-input.js";
import type { Topology } from "../../topology/topology.js";
import type { CompactResult } from "../runner/experiment.js";
import type { Verdict } from "../runner/objectives.js";

/**
 * Converts an experiment's result into the input of the reports. Unlike comparison.csv, the reports treat a
 * difference between policies that is identical in every replication as significant, because it held in all
 * of these runs. A separate warning says that it may not hold for other inputs.
 */
export function reportInputOf(
  result: CompactResult,
  verdicts: readonly Verdict[],
  question: string,
  terms?: TopologyTerms,
): ReportInput {
  const { study, replications, summary } = result;
  const comparison = result.comparison.map(({ difference, ...row }) => ({
    ...row,
    difference: { ...difference, significant: difference.constant || difference.significant },
  }));
  return { ...study, question, terms, runs: replications, summary, comparison, objectives: verdicts };
}

/** Lists each node with the names of its site, centre and rack. */
export function nodePlaces({ sites, centres, racks, nodes }: Topology): NodePlace[] {
  return nodes.map(({ name, centre, rack }) => ({
    name,
    site: sites[centres[centre]?.site ?? -1]?.name ?? "",
    centre: centres[centre]?.name ?? "",
    rack: racks[rack]?.name ?? "",
  }));
}

import { SPREAD_MEMBERS } from "../../remedies/workloads/candidates.ts";
import { lostQuorum, placed, placementOf, runThere } from "../detection/outages.ts";
import { outageTitle } from "../titles.ts";
import { ZONE_SPREAD } from "./examples.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const quorumNotSpread: Rule = {
  summary: "Members whose quorum the scheduler can put in one zone or on one node",
  help: {
    description:
      "The application has enough members, but the scheduler may put so many of them in one zone or on one node that the others do not form a majority. The failure of that zone or node then stops the application, although some members still run. The finding is critical if they are placed like that in a snapshot or on every placement, and otherwise a warning.",
    remedy:
      "Require the members to spread over zones. A member whose zonal volume already exists stays in that zone, so move existing members one at a time, each with a new volume.",
    example: `spec:\n${ZONE_SPREAD}`,
  },
  detect: { outage: membersTogether },
  title: outageTitle,
  treatment: {
    candidates: SPREAD_MEMBERS,
    advice: "Spread the members over at least three zones, so that no zone has half of them.",
  },
  dependsOnPlacement: true,
};

function membersTogether(impact: Impact): Explanation | undefined {
  const lost = lostQuorum(impact);
  if (lost === undefined) return undefined;
  const clause = `${lost.needs}, and ${lost.lostCount} of them ${runThere(impact)}`;
  return placed(lost, clause, placementOf(impact, lost.main));
}

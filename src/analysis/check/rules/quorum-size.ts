import { counted } from "../../../base/text-table.js";
import { lostQuorum, pinOf } from "../diagnosis/outages.js";
import { eligibleNodes, REPLICAS } from "../diagnosis/workload-facts.js";
import { requireSpread } from "../fixes/remedies/placement.js";
import { oddMembers } from "../fixes/remedies/replicas.js";
import { outageTitle } from "../titles.js";
import { zoneOf } from "../trials/setup.js";
import { ZONE_SPREAD } from "./examples.js";
import type { Explanation, Impact, Rule } from "./rule.js";

export const quorumSize: Rule = {
  summary: "A number of members that cannot keep a quorum when a zone or node fails",
  help: {
    description:
      "The application serves only while a majority of its members is available. With this number of members, the loss of one zone or node can leave no majority, however they are placed. Two members tolerate no failure, and four members in three zones have two in one zone.",
    remedy: "Run three or five members, spread over at least three zones.",
    example: `spec:\n  replicas: 3\n${ZONE_SPREAD}`,
  },
  detect: { outage: tooFewMembers },
  title: outageTitle,
  treatment: {
    candidates: [[oddMembers], [oddMembers, requireSpread]],
    advice:
      "A majority survives the loss of any zone only with an odd number of members in at least three zones.",
  },
};

function tooFewMembers(impact: Impact): Explanation | undefined {
  const lost = lostQuorum(impact);
  if (lost === undefined) return undefined;
  const { main, workloads, voters, quorum, needs } = lost;
  if (voters - 1 < quorum)
    return { workloads, why: `${needs}, so it cannot lose any of them.`, field: REPLICAS };
  if (pinOf(impact, main) !== undefined) return undefined;
  const { setup, timed } = impact;
  const isZone = timed.trial.kind === "zoneOutage" || timed.trial.kind === "zonePartition";
  const eligible = eligibleNodes(setup, main);
  const domains = isZone ? new Set(eligible.map((node) => zoneOf(setup.model, node))).size : eligible.length;
  const fewest = Math.ceil(voters / domains);
  if (voters - fewest >= quorum) return undefined;
  const why = `${needs}. However they are spread over ${counted(domains, isZone ? "zone" : "node")}, one has ${fewest} of them.`;
  return { workloads, why, field: REPLICAS };
}

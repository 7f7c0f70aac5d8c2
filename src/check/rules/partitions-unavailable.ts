import type { CauseRow } from "../../base/metrics/causes.ts";
import { capitalised } from "../../base/words.ts";
import { type ApplicationModel, type TopicModel, topicsOf } from "../../cluster/applications/rules/model.ts";
import { partitionAdvice } from "../../remedies/list/partitions.ts";
import { SPREAD_MEMBERS } from "../../remedies/workloads/candidates.ts";
import { detectionTimeUs } from "../detection/detection-time.ts";
import { isChange, membersWith, runThere } from "../detection/outages.ts";
import { podsOf } from "../detection/workload-facts.ts";
import { type Explanation, type Impact, type Rule, rated } from "./rule.ts";

export const partitionsUnavailable: Rule = {
  summary: "A Kafka whose partitions lose too many replicas with one zone or node",
  help: {
    description:
      "A partition refuses writes with `acks=all` while it has fewer in-sync replicas than `min.insync.replicas`. Without any, it fails reads too. Kafka does not move the replicas of a lost broker, so this lasts until the broker returns.",
    remedy:
      "Spread the brokers over the zones, set `broker.rack` to the zone, and keep the replication factor above `min.insync.replicas`. With two zones, it must be twice as high. Then reassign the existing partitions.",
  },
  detect: {
    outage: lostReplicas,
    inTrial: (impact, isOutage) =>
      rated("critical", isOutage ? hiddenByOutage(impact) : lostReplicas(impact)),
  },
  title: ({ name, isAvoidable, when }) =>
    `partitions of ${name} ${isAvoidable ? "can refuse" : "refuse"} writes ${when}`,
  treatment: {
    candidates: SPREAD_MEMBERS,
    advice:
      "Spread the brokers and their replicas over the zones, so that min.insync.replicas remain without any one zone.",
  },
  dependsOnPlacement: true,
};

function lostReplicas(impact: Impact): Explanation | undefined {
  const { setup, run, timed, target } = impact;
  const { application, service } = target;
  if (application?.partitions === undefined || isChange(impact)) return undefined;
  const lasts = ({ fromUs, untilUs }: CauseRow): boolean =>
    Math.min(untilUs, timed.untilUs) - Math.max(fromUs, timed.fromUs) > detectionTimeUs(setup);
  const { facts } =
    run.result.causes.find(
      (row) =>
        row.of === service && row.facts?.partitions && row.facts.outage !== "silentFollower" && lasts(row),
    ) ?? {};
  if (facts?.partitions === undefined) return undefined;
  const { minInSync, remedy } = facts.partitions;
  const advice = remedy && remedy.minInSync >= minInSync ? ` ${capitalised(partitionAdvice(facts))}.` : "";
  return explanation(impact, application, facts.partitions, advice);
}

/** A lost quorum fails the requests first. It hides this weakness, which spreading the controllers would not remove. */
function hiddenByOutage(impact: Impact): Explanation | undefined {
  const { application } = impact.target;
  if (application?.partitions === undefined || isChange(impact) || lostReplicas(impact)) return undefined;
  const { rackLabel } = application.partitions;
  const { all, hit } = podsOf(impact, membersWith(application, "holdsData"));
  const weak = topicsOf(application.partitions).find(({ factor, minInSync }) => {
    const lostMax =
      rackLabel === undefined
        ? hit.length
        : Math.max(Math.min(hit.length, 1), factor - all.length + hit.length);
    const isSeparate = factor === minInSync || application.members.some(({ role }) => role === "controller");
    return all.length > 1 && isSeparate && factor - lostMax < minInSync;
  });
  return weak && explanation(impact, application, weak, "");
}

function explanation(
  impact: Impact,
  application: ApplicationModel,
  { topic, factor, minInSync }: TopicModel,
  advice: string,
): Explanation {
  const workloads = membersWith(application, "holdsData");
  const { all, hit } = podsOf(impact, workloads);
  const settings = `The replication factor${topic === undefined ? "" : ` of topic ${topic}`} is ${factor} and min.insync.replicas is ${minInSync}`;
  return {
    workloads,
    why: `${settings}, and ${hit.length} of the ${all.length} brokers ${runThere(impact)}.${advice}`,
  };
}

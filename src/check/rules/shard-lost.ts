import { subjectText } from "../../base/words.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { isChange, lostPods, membersWith, runThere } from "../detection/outages.ts";
import { podsOf } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

const ASSUMED_ROLES = "This assumes the roles that the pods get when the cluster is created.";

export const shardLost: Rule = {
  summary: "A Redis Cluster that can lose a shard or the majority of its masters",
  help: {
    description:
      "Redis Cluster serves only while every shard has a master and a majority of the masters reach each other. A replica replaces its master only with the votes of that majority. The finding is critical if a shard has no replica, or if there are too few zones for any majority to survive. Otherwise it is a warning, because the manifests do not show which pods are masters or form a shard. The check assumes the roles that `redis-cli --cluster create` assigns, and every failover changes them.",
    remedy:
      "Give every shard a replica, and spread the pods over at least three zones. Redis Cluster ignores zones, so then use `CLUSTER REPLICATE` and `CLUSTER FAILOVER`, or an operator, to keep each replica away from its master and at most a minority of the masters in one zone.",
  },
  detect: { outage: (impact) => masterWithoutReplica(impact) ?? podsTogether(impact) },
  title: outageTitle,
  treatment: {
    candidates: [],
    advice: "Give every shard a replica in another zone, and keep the masters in different zones.",
  },
  dependsOnPlacement: true,
};

function masterWithoutReplica(impact: Impact): Explanation | undefined {
  const { application } = impact.target;
  const shards = application?.shards?.pods ?? [];
  const alone = shards.filter((pods) => pods.length === 1);
  if (application === undefined || alone.length === 0) return undefined;
  const workloads = membersWith(application, "holdsData");
  const hit = namesOfHit(impact, workloads);
  if (!isChange(impact) && !alone.flat().some((pod) => hit.includes(pod))) return undefined;
  const which = alone.length === shards.length ? "none has a replica" : "not all have a replica";
  const why = `${subjectText(application.name)} has ${shards.length} shards, and ${which}, so nothing replaces a lost master.`;
  return { workloads, why, field: { object: application.name, setting: "spec.replicas" } };
}

function podsTogether(impact: Impact): Explanation | undefined {
  const { setup, timed, target } = impact;
  const { application } = target;
  // The rules about placement explain the loss of all pods.
  if (application?.shards === undefined || isChange(impact) || lostPods(impact) !== undefined)
    return undefined;
  const { pods: shards } = application.shards;
  const workloads = membersWith(application, "holdsData");
  const hit = namesOfHit(impact, workloads);
  const masters = shards.filter(([master = ""]) => hit.includes(master)).length;
  const needed = majorityOf(shards.length);
  const subject = subjectText(application.name);
  if (shards.length - masters < needed) {
    const isCertain = timed.trial.kind.startsWith("zone") && setup.zones.length < 3;
    const why = `${subject} needs ${needed} of its ${shards.length} masters, and ${masters} of them ${runThere(impact)}.`;
    return isCertain ? { workloads, why } : { workloads, why: `${why} ${ASSUMED_ROLES}`, isWorstCase: true };
  }
  const lost = shards.find((pods) => pods.every((pod) => hit.includes(pod)));
  if (lost === undefined) return undefined;
  const why = `${subject} needs every shard, and all pods of one (${lost.join(", ")}) ${runThere(impact)}. ${ASSUMED_ROLES}`;
  return { workloads, why, isWorstCase: true };
}

/** The names of the affected pods, without their namespace. */
function namesOfHit(impact: Impact, workloads: readonly string[]): string[] {
  return podsOf(impact, workloads).hit.map(({ pod }) => pod.slice(pod.indexOf("/") + 1));
}

import { subjectText } from "../../base/words.ts";
import { productExamples } from "../../remedies/list/products.ts";
import { membersWith } from "../detection/outages.ts";
import { initialPods, podsOf } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import type { Explanation, Impact, Rule } from "./rule.ts";

export const noFailover: Rule = {
  summary: "A primary that nothing replaces",
  help: {
    description:
      "Only the primary accepts writes, and no component promotes a replica when the primary is lost. The Service is down until the primary's pod is back, whatever the number of replicas.",
    remedy:
      "Add automatic failover, such as a database operator, Patroni or Redis Sentinel. If the application has one that Seatrial did not recognise, describe it in `spec.applications` of seatrial.yaml.",
  },
  detect: { outage: (impact) => fixedPod(impact) ?? missingFailover(impact) },
  title: outageTitle,
  treatment: {
    candidates: [],
    advice: `Add automatic failover, for example with an operator, ${productExamples("failoverManager")}.`,
  },
};

/** Explains the outage of a Service that names one pod, however many others there are. */
function fixedPod({ setup, target }: Impact): Explanation | undefined {
  const { service, isForOnePod, backends } = target;
  const [workload = ""] = backends;
  if (service === undefined || isForOnePod !== true || initialPods(setup, workload).length < 2)
    return undefined;
  const why = `The selector of ${subjectText(service)} names one pod of ${subjectText(workload)}, so no other pod takes over its requests.`;
  return { workloads: backends, why, object: service, field: { object: service, setting: "spec.selector" } };
}

function missingFailover(impact: Impact): Explanation | undefined {
  const { application } = impact.target;
  if (application === undefined) return undefined;
  const { election, serves, name } = application;
  const holders = membersWith(application, "holdsData");
  if (election !== "none" || serves !== "primary" || podsOf(impact, holders).all.length < 2) return undefined;
  // The Service of the replicas serves reads without the primary, so its outage has a cause of its own.
  const replicas = application.members
    .filter(({ role }) => role === "replica")
    .map(({ workload }) => workload);
  if (impact.target.backends.every((one) => replicas.includes(one))) return undefined;
  const why = `${subjectText(name)} has replicas of its data, but nothing promotes one when the primary is lost.`;
  return { workloads: [name], why, field: undefined };
}

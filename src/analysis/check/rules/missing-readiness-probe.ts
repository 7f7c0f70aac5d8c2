import { subjectText } from "../../../base/words.js";
import { causesOfDrops } from "../detection/changes.js";
import { readinessProbe } from "../fixes/remedies/pods.js";
import { outageTitle } from "../titles.js";
import { type Explanation, type Impact, type Rule, rated } from "./rule.js";

export const missingReadinessProbe: Rule = {
  summary: "New pods that get requests before they can answer",
  help: {
    description:
      "A container without a readiness probe counts as Ready as soon as it has started. The Service sends it requests while the application is still starting, and a rollout stops the old pods too early.",
    remedy: "Add a readiness probe that succeeds only when the application can answer requests.",
    example: `containers:
  - name: example
    readinessProbe:
      httpGet: { path: /healthz, port: 8080 }`,
  },
  detect: {
    outage: unprobedPods,
    inTrial: (impact, isOutage) => (isOutage ? [] : rated("info", unprobedPods(impact))),
  },
  title: outageTitle,
  treatment: {
    candidates: [[readinessProbe]],
    advice: "Add a readinessProbe to the container that serves the requests.",
  },
};

function unprobedPods(impact: Impact): Explanation | undefined {
  if (!causesOfDrops(impact).has("noReadinessProbe")) return undefined;
  const workload = impact.timed.trial.target;
  const why = `${subjectText(workload)} has no readiness probe, so its new pods get requests before they listen.`;
  return { workloads: [workload], why, field: { object: workload, setting: "readinessProbe" } };
}

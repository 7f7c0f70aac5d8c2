import { percentText } from "../../base/metrics/metric-text.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { subjectText } from "../../base/words.ts";
import { quantile } from "../../engine/variates.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { droppingWorkload } from "../detection/changes.ts";
import { unluckyOrder } from "../detection/drain-order.ts";
import { isChange } from "../detection/outages.ts";
import { outageTitle, type TitleParts } from "../titles.ts";
import { type Explanation, type Impact, type Rated, type Rule, rated } from "./rule.ts";

/** An estimate of how long a new pod can refuse requests before a client's retries no longer hide it. */
const LONG_FAILURE_US = 10 * SECOND;

export const missingReadinessProbe: Rule = {
  summary: "New pods that get requests before they can answer",
  help: {
    description:
      "A container without a readiness probe counts as Ready as soon as it has started. The Service sends it requests while the application is still starting, in every rollout and drain, and whenever a lost pod is replaced. A rollout also stops the old pods too early, and a PodDisruptionBudget allows the next eviction too early.",
    remedy: "Add a readiness probe that succeeds only when the application can answer requests.",
    example: `containers:
  - name: example
    readinessProbe:
      httpGet: { path: /healthz, port: 8080 }`,
  },
  detect: {
    outage: unprobedPods,
    inTrial: (impact, isOutage) => (isOutage ? [] : partialFailure(impact)),
  },
  title: (parts) =>
    parts.severity === "info" || parts.figures.downSeconds >= 1 ? outageTitle(parts) : partialTitle(parts),
  treatment: {
    candidates: candidatesOf("readinessProbe"),
    advice: "Add a readinessProbe to the container that serves the requests.",
  },
};

function partialTitle({ name, figures, when, isAvoidable, condition }: TitleParts): string {
  const fraction = percentText(1 - figures.lowestSuccessRate);
  const lasting = condition?.timing === "listen" ? "" : ` for ${secondsText(figures.degradedSeconds)}`;
  return `${name} ${isAvoidable ? "can fail" : "fails"} up to ${fraction} of its requests${lasting} ${when}`;
}

function unprobedPods(impact: Impact): Explanation | undefined {
  const workload = droppingWorkload(impact, ["noReadinessProbe"]);
  if (workload === undefined) return undefined;
  const { why: order = "", ...worst } = unluckyOrder(impact) ?? {};
  const why = `${subjectText(workload)} has no readiness probe, so its new pods get requests before they listen.${order}`;
  return { workloads: [workload], why, field: { object: workload, setting: "readinessProbe" }, ...worst };
}

/**
 * The replacements for lost pods fail in the same way as those in a drain. That never decides the severity, because
 * the figures of a failure include the dip until its nodes are marked NotReady, which no probe prevents.
 */
function partialFailure(impact: Impact): Rated[] {
  const workload = droppingWorkload(impact, ["noReadinessProbe"]);
  if (workload === undefined) return [];
  // The failures of pods that start one after another add up, so their length says nothing about one pod.
  const { kubelet } = impact.run.model;
  const { readinessUs } = (kubelet.timings?.get(workload) ?? kubelet).start;
  const isLong = readinessUs !== undefined && quantile(readinessUs, 0.5) > LONG_FAILURE_US;
  if (!isChange(impact)) return isLong ? rated("info", unprobedPods(impact)) : [];
  if (!isLong) return rated("info", unprobedPods(impact));
  return rated("warning", unprobedPods(impact)).map((one) => ({
    ...one,
    minListenSeconds: LONG_FAILURE_US / SECOND,
  }));
}

/**
 * Computes the replica count that one metric proposes. Follows
 * pkg/controller/podautoscaler/replica_calculator.go, including its integer milli-units and truncating
 * divisions.
 */
import type { MetricSpec } from "../../../../kube/api/autoscaling.ts";
import { groupPods, type PodGroups, requestsOf } from "./pods.ts";
import type { HorizontalFacts, PodMetric, Proposal, ScaledPod } from "./types.ts";

/** Returns the replica count that `metric` proposes, or undefined if the metric cannot be evaluated. */
export function proposalOf(metric: MetricSpec, facts: HorizontalFacts): Proposal {
  const { metrics } = facts;
  switch (metric.type) {
    case "Resource":
    case "ContainerResource": {
      const container = metric.type === "ContainerResource" ? metric.container : undefined;
      const values = metrics.resource(metric.resource, container);
      const { target } = metric;
      if (values === undefined) return undefined;
      if (target.type === "AverageValue") {
        return proposalFromPods(facts, values, metric.resource === "cpu", averageRule(target.milli));
      }
      const requests = requestsOf(facts.pods, metric.resource, container);
      return (
        requests &&
        proposalFromPods(facts, values, metric.resource === "cpu", utilizationRule(target.percent, requests))
      );
    }
    case "Pods": {
      const values = metrics.pods(metric);
      return values && proposalFromPods(facts, values, false, averageRule(metric.target.milli));
    }
    case "Object":
      return proposalFromTotal(facts, metrics.object(metric), metric.target);
    case "External": {
      const series = metrics.external(metric);
      const sum = series?.reduce((total, value) => total + value, 0);
      return proposalFromTotal(facts, sum, metric.target);
    }
  }
}

/** How to compute the ratio of usage to target over a set of pods, and what to assume for a missing value. */
interface UsageRule {
  ratio(values: ReadonlyMap<string, number>): number | undefined;
  /** The usage assumed for a pod without a metric when the other pods suggest scaling down. */
  assumed(pod: ScaledPod): number;
}

function averageRule(targetMilli: number): UsageRule {
  return {
    ratio: (values) => {
      let sum = 0;
      for (const value of values.values()) sum += value;
      return Math.trunc(sum / values.size) / targetMilli;
    },
    assumed: () => targetMilli,
  };
}

function utilizationRule(targetPercent: number, requests: ReadonlyMap<string, number>): UsageRule {
  return {
    ratio: (values) => {
      let used = 0;
      let requested = 0;
      for (const [pod, value] of values) {
        const request = requests.get(pod);
        if (request === undefined) continue;
        used += value;
        requested += request;
      }
      return requested === 0 ? undefined : percentOf(used, requested) / targetPercent;
    },
    assumed: ({ name }) => applyPercent(requests.get(name) ?? 0, Math.max(targetPercent, 100)),
  };
}

/**
 * Returns floor(100 × part / whole). Uses BigInt if 100 × part exceeds Number.MAX_SAFE_INTEGER, which can
 * happen for the total memory of many pods in millibytes.
 */
function percentOf(part: number, whole: number): number {
  const hundredfold = part * 100;
  if (hundredfold <= Number.MAX_SAFE_INTEGER) return Math.trunc(hundredfold / whole);
  return Number((BigInt(part) * 100n) / BigInt(whole));
}

function applyPercent(whole: number, percent: number): number {
  const product = whole * percent;
  if (product <= Number.MAX_SAFE_INTEGER) return Math.trunc(product / 100);
  return Number((BigInt(whole) * BigInt(percent)) / 100n);
}

function proposalFromPods(
  facts: HorizontalFacts,
  metrics: ReadonlyMap<string, PodMetric>,
  cpu: boolean,
  rule: UsageRule,
): Proposal {
  const { pods, flags, nowUs, specReplicas } = facts;
  if (pods.length === 0) return undefined;
  const groups = groupPods(pods, metrics, cpu, flags, nowUs);
  const values = new Map<string, number>();
  for (const [pod, { milli }] of metrics) values.set(pod, milli);
  for (const { name } of groups.ignored) values.delete(name);
  for (const { name } of groups.unready) values.delete(name);
  if (values.size === 0) return undefined;
  const ratio = rule.ratio(values);
  if (ratio === undefined) return undefined;
  const unreadyMatter = groups.unready.length > 0 && ratio > 1;
  if (groups.missing.length === 0 && !unreadyMatter) {
    return isWithinTolerance(facts, ratio) ? specReplicas : Math.ceil(ratio * groups.counted);
  }
  fillInMissing(values, groups, ratio, rule);
  const filled = rule.ratio(values);
  if (filled === undefined) return undefined;
  if (isWithinTolerance(facts, filled) || (ratio < 1 && filled > 1) || (ratio > 1 && filled < 1)) {
    return specReplicas;
  }
  const replicas = Math.ceil(filled * values.size);
  const reversesDirection =
    (filled < 1 && replicas > specReplicas) || (filled > 1 && replicas < specReplicas);
  return reversesDirection ? specReplicas : replicas;
}

/**
 * Fills in missing values conservatively, so that pods without a metric dampen the change in either
 * direction.
 */
function fillInMissing(values: Map<string, number>, groups: PodGroups, ratio: number, rule: UsageRule): void {
  if (ratio < 1) for (const pod of groups.missing) values.set(pod.name, rule.assumed(pod));
  if (ratio > 1) for (const { name } of [...groups.missing, ...groups.unready]) values.set(name, 0);
}

/** Computes the proposal for an Object or External metric, which has one value for the whole workload. */
function proposalFromTotal(
  facts: HorizontalFacts,
  value: number | undefined,
  target: { readonly type: "Value" | "AverageValue"; readonly milli: number },
): Proposal {
  if (value === undefined) return undefined;
  const { specReplicas, statusReplicas, pods } = facts;
  if (target.type === "AverageValue") {
    const ratio = value / (target.milli * statusReplicas);
    return isWithinTolerance(facts, ratio) ? statusReplicas : Math.ceil(value / target.milli);
  }
  const ratio = value / target.milli;
  if (specReplicas === 0) return Math.ceil(ratio);
  if (isWithinTolerance(facts, ratio)) return specReplicas;
  if (pods.length === 0) return undefined;
  let ready = 0;
  for (const pod of pods) if (pod.phase === "Running" && pod.ready?.status === true) ready++;
  return Math.ceil(ratio * ready);
}

/**
 * Returns whether the ratio of usage to target is so close to 1 that the autoscaler does not scale. A ratio
 * exactly at the tolerance counts as within it.
 */
function isWithinTolerance({ spec: { behavior }, flags }: HorizontalFacts, ratio: number): boolean {
  const down = behavior?.scaleDown.tolerance ?? flags.tolerance;
  const up = behavior?.scaleUp.tolerance ?? flags.tolerance;
  return 1 - down <= ratio && ratio <= 1 + up;
}

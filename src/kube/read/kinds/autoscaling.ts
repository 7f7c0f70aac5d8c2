/**
 * Reads a HorizontalPodAutoscaler of autoscaling/v2 or v1. The defaults come from
 * pkg/apis/autoscaling/v2/defaults.go, and the limits from pkg/apis/autoscaling/validation.
 */

import { milliValue } from "../../../base/units/quantity.ts";
import type {
  AverageValueTarget,
  CrossVersionObjectReference,
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerSpec,
  MetricIdentifier,
  MetricSpec,
  ScalingBehavior,
  ScalingPolicy,
  ScalingRules,
  UtilizationTarget,
  ValueTarget,
} from "../../api/autoscaling.ts";
import type { Field } from "../field.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";

/** The CPU utilisation target that applies if the spec has no metric and no autoscaling/v1 target. */
const DEFAULT_CPU_PERCENT = 80;
/** The ranges that the API server accepts for a stabilisation window and a policy period, in seconds. */
const WINDOW = { min: 0, max: 3600 } as const;
const PERIOD = { min: 1, max: 1800 } as const;

const DEFAULT_UP: readonly ScalingPolicy[] = [
  { type: "Pods", value: 4, periodSeconds: 15 },
  { type: "Percent", value: 100, periodSeconds: 15 },
];
const DEFAULT_DOWN: readonly ScalingPolicy[] = [{ type: "Percent", value: 100, periodSeconds: 15 }];

export function readHorizontalPodAutoscaler(
  object: Field,
  { scaleToZero = false }: { readonly scaleToZero?: boolean },
): HorizontalPodAutoscaler {
  const field = object.at("spec");
  field.requireMapping("a spec with scaleTargetRef and maxReplicas");
  const spec = readHorizontalPodAutoscalerSpec(field, { scaleToZero });
  // With zero pods, only an Object or External metric can trigger a scale-up (validateMetrics).
  if (spec.minReplicas === 0 && !spec.metrics.some(({ type }) => type === "Object" || type === "External")) {
    field
      .at("metrics")
      .problem("must specify at least one Object or External metric to support scaling to zero replicas");
  }
  return { kind: "HorizontalPodAutoscaler", metadata: readMetadata(object, "namespaced"), spec };
}

/**
 * Reads the spec of a HorizontalPodAutoscaler. `scaleToZero` says whether the HPAScaleToZero feature gate is
 * on. Without that gate, minReplicas must be at least 1.
 */
export function readHorizontalPodAutoscalerSpec(
  spec: Field,
  { scaleToZero }: { readonly scaleToZero: boolean },
): HorizontalPodAutoscalerSpec {
  const minReplicas = readMinReplicas(spec.at("minReplicas"), scaleToZero);
  const maxReplicas = spec.at("maxReplicas").integer({ min: 1 });
  if (maxReplicas < minReplicas) {
    spec.at("maxReplicas").problem(`expected at least minReplicas, which is ${minReplicas}`);
  }
  const behavior = readBehavior(spec.at("behavior"));
  return {
    scaleTargetRef: readReference(spec.at("scaleTargetRef")),
    minReplicas,
    maxReplicas,
    metrics: readMetrics(spec),
    ...(behavior === undefined ? {} : { behavior }),
  };
}

/**
 * Reads minReplicas. Without the HPAScaleToZero feature gate, 0 is replaced by 1. The API server rejects that
 * value (validateHorizontalPodAutoscalerSpec), but here it is only a warning, so that a snapshot of a cluster
 * with the gate can be read.
 */
function readMinReplicas(field: Field, scaleToZero: boolean): number {
  const minReplicas = field.integerOr(1, { min: 0 });
  if (minReplicas > 0 || scaleToZero) return minReplicas;
  const message = "must be greater than or equal to 1 without the feature gate HPAScaleToZero (using 1)";
  field.problem(message, { warning: "invalidValue" });
  return 1;
}

function readReference(reference: Field): CrossVersionObjectReference {
  reference.requireMapping("a reference with kind and name");
  return {
    apiVersion: reference.at("apiVersion").stringOr(""),
    kind: reference.present ? reference.at("kind").string() : "",
    name: reference.present ? reference.at("name").string() : "",
  };
}

function readMetrics(spec: Field): readonly MetricSpec[] {
  const metrics = spec
    .at("metrics")
    .list()
    .map(readMetric)
    .filter((metric) => metric !== undefined);
  if (spec.at("metrics").list().length > 0) return metrics;
  const percent = spec.at("targetCPUUtilizationPercentage").integerOr(DEFAULT_CPU_PERCENT, { min: 1 });
  return [{ type: "Resource", resource: "cpu", target: { type: "Utilization", percent } }];
}

const SOURCES = {
  Resource: "resource",
  ContainerResource: "containerResource",
  Pods: "pods",
  Object: "object",
  External: "external",
} as const;

/**
 * Reads one entry of `spec.metrics`. If its source or target is missing or invalid, this reports the error
 * and returns undefined.
 */
function readMetric(metric: Field): MetricSpec | undefined {
  const type = metric.at("type").oneOf(Object.keys(SOURCES) as (keyof typeof SOURCES)[]);
  const source = metric.at(SOURCES[type]);
  if (!source.requireMapping(`the source of a metric of type ${type}`)) return undefined;
  const target = source.at("target");
  if (!target.requireMapping("the target of the metric")) return undefined;
  switch (type) {
    case "Resource": {
      const metricTarget = readTarget(target, ["Utilization", "AverageValue"]);
      return metricTarget && { type, resource: source.at("name").string(), target: metricTarget };
    }
    case "ContainerResource": {
      const metricTarget = readTarget(target, ["Utilization", "AverageValue"]);
      const container = source.at("container").string();
      return metricTarget && { type, resource: source.at("name").string(), container, target: metricTarget };
    }
    case "Pods": {
      const metricTarget = readTarget(target, ["AverageValue"]);
      return metricTarget && { type, metric: readIdentifier(source.at("metric")), target: metricTarget };
    }
    case "Object": {
      const metricTarget = readTarget(target, ["Value", "AverageValue"]);
      const describedObject = readReference(source.at("describedObject"));
      return (
        metricTarget && {
          type,
          describedObject,
          metric: readIdentifier(source.at("metric")),
          target: metricTarget,
        }
      );
    }
    case "External": {
      const metricTarget = readTarget(target, ["Value", "AverageValue"]);
      return metricTarget && { type, metric: readIdentifier(source.at("metric")), target: metricTarget };
    }
  }
}

function readIdentifier(metric: Field): MetricIdentifier {
  metric.requireMapping("the name of the metric");
  const selector = readLabelSelector(metric.at("selector"));
  const name = metric.present ? metric.at("name").string() : "";
  return selector === undefined ? { name } : { name, selector };
}

type Target = UtilizationTarget | AverageValueTarget | ValueTarget;

function readTarget<Type extends Target["type"]>(
  target: Field,
  types: readonly Type[],
): Extract<Target, { readonly type: Type }> | undefined {
  const type: Target["type"] = target.at("type").oneOf(types);
  const read = readTargetValue(target, type);
  return read as Extract<Target, { readonly type: Type }> | undefined;
}

function readTargetValue(target: Field, type: Target["type"]): Target | undefined {
  if (type === "Utilization") {
    return { type, percent: target.at("averageUtilization").integer({ min: 1 }) };
  }
  const field = target.at(type === "Value" ? "value" : "averageValue");
  const quantity = field.quantity();
  if (quantity === undefined) return undefined;
  if (quantity === 0n) {
    field.problem("expected a quantity above 0");
    return undefined;
  }
  return { type, milli: milliValue(quantity) };
}

/**
 * Reads `spec.behavior`. An empty one gets the API defaults but an absent one stays undefined, because the
 * HPA controller treats the two cases differently.
 */
function readBehavior(behavior: Field): ScalingBehavior | undefined {
  if (!behavior.checkMapping()) return undefined;
  return {
    scaleUp: { stabilizationWindowSeconds: 0, ...readRules(behavior.at("scaleUp"), DEFAULT_UP) },
    scaleDown: readRules(behavior.at("scaleDown"), DEFAULT_DOWN),
  };
}

function readRules(rules: Field, defaults: readonly ScalingPolicy[]): ScalingRules {
  rules.checkMapping();
  const window = rules.at("stabilizationWindowSeconds").optionalInteger(WINDOW);
  const tolerance = rules.at("tolerance").present ? rules.at("tolerance").quantity() : undefined;
  const policies = rules.at("policies").list().map(readPolicy);
  return {
    ...(window === undefined ? {} : { stabilizationWindowSeconds: window }),
    selectPolicy: rules.at("selectPolicy").oneOf(["Max", "Min", "Disabled"], "Max"),
    policies: policies.length === 0 ? defaults : policies,
    ...(tolerance === undefined ? {} : { tolerance: milliValue(tolerance) / 1000 }),
  };
}

function readPolicy(policy: Field): ScalingPolicy {
  return {
    type: policy.at("type").oneOf(["Pods", "Percent"]),
    value: policy.at("value").integer({ min: 1 }),
    periodSeconds: policy.at("periodSeconds").integer(PERIOD),
  };
}

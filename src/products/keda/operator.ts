/** KEDA's ScaledObject becomes a HorizontalPodAutoscaler. Source: apis/keda/v1alpha1/scaledobject_types.go. */
import type { Field } from "../../kube/read/field.ts";
import { COUNT, type Mapping } from "../../kube/read/operators/manifest.ts";
import type { ExpansionContext, Operator } from "../../kube/read/operators/operator.ts";

const PAUSED = "autoscaling.keda.sh/paused";

export const KEDA_SCALED_OBJECT: Operator = {
  group: "keda.sh",
  kind: "ScaledObject",
  // It scales the workloads of the other operators.
  rank: 1000,
  isCompanion: true,
  fields: {
    text: ["containerName metricType"],
    other: ["triggers advanced horizontalPodAutoscalerConfig minReplicaCount maxReplicaCount"],
    closed: {
      "triggers.metadata": "type value containerName",
    },
    // The target of a trigger is a quantity.
    values: { "metadata.value": /^[\d.]+(?:m|[kKMGT]i?)?$/ },
  },
  autoscalerLimits: { min: "minReplicaCount", max: "maxReplicaCount", scalesToZero: true },
  expand({ name, metadata, spec }, context) {
    const target = targetOf(spec.at("scaleTargetRef"), context);
    const scaleTo = (replicas: number): void =>
      context.patch(target.kind, target.name, { spec: { replicas } });
    const annotations = metadata.at("annotations");
    const pausedReplicas = String(annotations.at(`${PAUSED}-replicas`).value);
    if (/^\d{1,4}$/.test(pausedReplicas)) scaleTo(Number(pausedReplicas));
    if (annotations.at(`${PAUSED}-replicas`).present || String(annotations.at(PAUSED).value) === "true")
      return [];
    const minimum = spec.at("minReplicaCount").integerOr(0, COUNT);
    // A HorizontalPodAutoscaler leaves a target without replicas alone, but KEDA activates it.
    if (minimum > 0 && context.find(target.kind, target.name)?.in("spec", "replicas").value === 0)
      scaleTo(minimum);
    const triggers = spec.at("triggers").list();
    const others = triggers.filter((trigger) => !isResource(trigger));
    if (others[0] !== undefined) {
      const effect =
        "it never scales the target, not even to zero; a check of manifests gives the target minReplicaCount replicas, but at least one";
      context.warn(others[0], "a KEDA trigger other than cpu and memory", effect);
    }
    const configuration = spec.in("advanced", "horizontalPodAutoscalerConfig");
    return [
      {
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name: configuration.at("name").stringOr(`keda-hpa-${name}`) },
        spec: {
          scaleTargetRef: { apiVersion: "apps/v1", ...target },
          minReplicas: Math.max(1, minimum),
          maxReplicas: spec.at("maxReplicaCount").integerOr(100, { min: Math.max(1, minimum) }),
          metrics: triggers.map(metricOf),
          behavior: configuration.at("behavior"),
        },
      },
    ];
  },
};

/** An Argo Rollout has already become a Deployment. */
function targetOf(reference: Field, context: ExpansionContext): { kind: string; name: string } {
  const [kind, name] = [reference.at("kind").stringOr("Deployment"), reference.at("name").string()];
  if (kind !== "Rollout") return { kind, name };
  const isRenamed = context.find("Deployment", `${name}-rollout`) !== undefined;
  return { kind: "Deployment", name: isRenamed ? `${name}-rollout` : name };
}

function isResource(trigger: Field): boolean {
  return ["cpu", "memory"].includes(String(trigger.at("type").value));
}

function metricOf(trigger: Field, index: number): Mapping {
  const name = trigger.at("type").string();
  const settings = trigger.at("metadata");
  if (!isResource(trigger)) {
    const target = { type: "AverageValue", averageValue: 1 };
    return { type: "External", external: { metric: { name: `s${index}-${name}` }, target } };
  }
  const type = (trigger.at("metricType").present ? trigger.at("metricType") : settings.at("type")).oneOf(
    ["Utilization", "AverageValue"],
    "Utilization",
  );
  const value = settings.at("value");
  const percent = /^\d+$/.test(String(value.value)) ? Number(value.value) : value;
  const target =
    type === "Utilization" ? { type, averageUtilization: percent } : { type, averageValue: value };
  const container = settings.at("containerName");
  return container.present
    ? { type: "ContainerResource", containerResource: { name, container, target } }
    : { type: "Resource", resource: { name, target } };
}

/**
 * Argo Rollouts. Outside an update, a Rollout keeps its pods as a Deployment does. Source:
 * docs/features/specification.md.
 */
import { valueAt } from "../../base/units/plain-data.ts";
import { ANNOTATION_SCALE_DOWN_DELAY } from "../../kube/api/well-known.ts";
import type { Field } from "../../kube/read/field.ts";
import { TEMPLATE, WORKLOAD_PATHS } from "../../kube/read/operators/field-paths.ts";
import { type Labels, or, pick } from "../../kube/read/operators/manifest.ts";
import type { ExpansionContext, Operator } from "../../kube/read/operators/operator.ts";

export const ARGO_ROLLOUT: Operator = {
  group: "argoproj.io",
  kind: "Rollout",
  rank: 180,
  assumes: "Argo Rollouts behave like Deployments, without canary steps or analysis",
  hasFullTemplates: true,
  fields: { other: ["blueGreen canary scaleDownDelaySeconds"] },
  paths: (_workload, _name, resource) => (valueAt(resource, TEMPLATE) === undefined ? {} : WORKLOAD_PATHS),
  expand({ name, spec }, context) {
    const source = templateSource(spec, context);
    if (source === undefined) return [];
    const ownName = context.find("Deployment", name) === undefined ? name : `${name}-rollout`;
    for (const autoscaler of context.all("HorizontalPodAutoscaler")) {
      const target = autoscaler.in("spec", "scaleTargetRef");
      if (target.at("kind").value !== "Rollout" || target.at("name").value !== name) continue;
      context.patch("HorizontalPodAutoscaler", autoscaler.in("metadata", "name").string(), {
        spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: ownName } },
      });
    }
    const blueGreen = spec.in("strategy", "blueGreen");
    // A blue-green update starts all new pods before it stops an old one.
    const rollingUpdate = blueGreen.present
      ? { maxSurge: "100%", maxUnavailable: 0 }
      : pick(spec.in("strategy", "canary"), "maxSurge", "maxUnavailable");
    return [
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: ownName, ...(blueGreen.present && { annotations: scaleDownDelay(blueGreen) }) },
        spec: {
          ...pick(spec, "replicas", "minReadySeconds", "progressDeadlineSeconds"),
          selector: or(spec.at("selector"), source.at("selector")),
          template: source.at("template"),
          strategy: { rollingUpdate },
        },
      },
    ];
  },
};

/** The default is from docs/features/bluegreen.md. */
function scaleDownDelay(blueGreen: Field): Labels {
  return {
    [ANNOTATION_SCALE_DOWN_DELAY]: `${blueGreen.at("scaleDownDelaySeconds").integerOr(30, { min: 0 })}s`,
  };
}

/** Returns the spec that has the pod template: the Rollout's own, or that of the workload which it refers to. */
function templateSource(spec: Field, context: ExpansionContext): Field | undefined {
  const reference = spec.at("workloadRef");
  if (!reference.present) return spec;
  const [kind, name] = [reference.at("kind").string(), reference.at("name").string()];
  const workload = context.find(kind, name);
  if (workload === undefined) {
    context.warn(reference, "a Rollout whose workloadRef is not in the manifests", "its pods are missing");
    return undefined;
  }
  if (reference.at("scaleDown").oneOf(["never", "onsuccess", "progressively"], "never") !== "never")
    context.patch(kind, name, { spec: { replicas: 0 } });
  return workload.at("spec");
}

/** Raises the replicas of a workload, or the minimum of the autoscaler that owns them. */

import { valueAt } from "../../base/units/plain-data.ts";
import type { HorizontalPodAutoscaler } from "../../kube/api/autoscaling.ts";
import { ANNOTATION_OPERATOR } from "../../kube/api/well-known.ts";
import { type AutoscalerLimits, operatorId } from "../../kube/read/operators/operator.ts";
import { isScalable, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import type { WrittenObject } from "../manifests/edits.ts";
import { questionAboutSecondPod, signAgainstSecondPod } from "../manifests/evidence.ts";
import { isInterchangeable, listsMembers, votersOf, whyNotScalable } from "../manifests/replication.ts";
import { autoscalerOf, type FixTarget, mayBe, writtenBeside } from "../manifests/targets.ts";
import { type Question, questionFor } from "../safety.ts";
import { type Obstacle, type Remedy, type RemedyStep, setMembers } from "./remedy.ts";

/** Beyond this size, one more replica is not what a workload lacks. */
const REPLICAS_MAX = 7;

const AUTOSCALING_RESOURCES = KNOWN_PRODUCTS.operators.flatMap((operator) => {
  const { kind, autoscalerLimits: limits } = operator;
  return limits ? { id: operatorId(operator), kind, limits } : [];
});
const AUTOSCALER_KINDS = ["HorizontalPodAutoscaler", ...AUTOSCALING_RESOURCES.map(({ kind }) => kind)];

/** Returns the number of replicas below which the workload does not fall. */
export function minimumOf(target: FixTarget): number | undefined {
  return autoscalerOf(target)?.spec.minReplicas ?? workloadSize(target.workload);
}

/** An autoscaler's maximum is raised to `maximum`, if it is lower. */
export function scaleTo(
  target: FixTarget,
  replicas: number,
  replicasMax = REPLICAS_MAX,
  maximum = replicas,
): ReturnType<Remedy> {
  const { workload, source, paths, manager } = target;
  if (!isScalable(workload) || source === undefined || paths.replicas === undefined) return undefined;
  const autoscaler = autoscalerOf(target);
  const current = autoscaler?.spec.minReplicas ?? workload.replicas;
  if (replicas <= current || replicas > replicasMax) return undefined;
  const unread = writtenBeside(target, AUTOSCALER_KINDS).find((manifest) =>
    mayBe(valueAt(manifest, ["spec", "scaleTargetRef", "name"]), workload.metadata.name),
  );
  if (autoscaler === undefined && unread !== undefined)
    return {
      obstacle: `A ${unread.kind} that is not simulated may own the replicas of ${target.name}. Make sure that its minimum is at least ${replicas}.`,
    };
  const obstacle = whyNotScalable(target);
  if (obstacle !== undefined)
    return { obstacle: `More replicas in the manifest would not help. ${obstacle}` };
  if (manager === undefined && votersOf(target) !== undefined && listsMembers(target, replicas)) {
    return {
      obstacle: `The configuration of ${target.name} lists its members by name, so replicas cannot change alone. Grow it to ${replicas} members with the application's own procedure.`,
    };
  }
  const field = String(paths.replicas.at(-1));
  const step = {
    summary: `${field} ${workload.replicas} -> ${replicas}`,
    edits: setMembers(source, paths.replicas.slice(0, -1), { [field]: replicas }),
    question: questionAboutScaling(target, current, replicas),
    replicas,
  };
  const written = valueAt(source.manifest, paths.replicas);
  if (autoscaler === undefined) {
    const caveat = `The manifest has no ${field}. If an autoscaler outside the checked files sets them, raise its minimum instead.`;
    return written === undefined ? { ...step, caveat } : step;
  }
  const minimum = raiseMinimum(target, autoscaler, replicas, maximum);
  if ("obstacle" in minimum) return minimum;
  const question = minimum.question ?? step.question;
  if (typeof written !== "number" || written >= replicas) return { ...minimum, question, replicas };
  // Every apply sets the written number again, whatever the autoscaler's minimum is. Removing the field would make
  // the next client-side apply scale to 1 (Kubernetes, "Migrating Deployments and StatefulSets to horizontal
  // autoscaling").
  return {
    summary: `${minimum.summary}, ${step.summary}`,
    edits: [...minimum.edits, ...step.edits],
    question,
    replicas,
    caveat: `Applying the manifest still resets the autoscaler's count to ${replicas}, because it has the field ${field}.`,
  };
}

function questionAboutScaling(target: FixTarget, current: number, replicas: number): Question | undefined {
  const { manager, paths, name, workload } = target;
  if (isInterchangeable(target)) return undefined;
  if (manager !== undefined && paths.pod === undefined) {
    const { afterScaling } =
      KNOWN_PRODUCTS.operatorWithId(workload.metadata.annotations[ANNOTATION_OPERATOR] ?? "") ?? {};
    return {
      text: `Can the ${manager} grow to ${replicas} pods?`,
      detail: `Its operator may copy all data to them, and may not support shrinking again.${afterScaling === undefined ? "" : ` ${afterScaling}`}`,
    };
  }
  if (votersOf(target) !== undefined || workload.kind === "StatefulSet")
    return {
      text: `Does a new pod of ${name} join the application by itself?`,
      detail: "Check any setting that holds the number of members.",
    };
  return current > 1 ? undefined : questionAboutSecondPod(target);
}

/** An autoscaler owns the number of replicas, and would undo a change to the workload alone. */
function raiseMinimum(
  target: FixTarget,
  autoscaler: HorizontalPodAutoscaler,
  replicas: number,
  maximum: number,
): RemedyStep | Obstacle {
  const written = writtenAutoscaler(target, autoscaler);
  if (written === undefined)
    return {
      obstacle: `A controller manages the HorizontalPodAutoscaler ${autoscaler.metadata.name}. Raise its minimum to ${replicas} there.`,
    };
  const { source, min, max, scalesToZero } = written;
  const { minReplicas, maxReplicas } = autoscaler.spec;
  const members = { [min]: replicas, ...(maxReplicas < maximum && { [max]: maximum }) };
  const old = valueAt(source.manifest, ["spec", min]) ?? (scalesToZero ? 0 : minReplicas);
  // A default maximum, such as KEDA's 100, says nothing about the application.
  const hasMaximum = valueAt(source.manifest, ["spec", max]) !== undefined;
  const limit = questionAboutMaximum(target, maxReplicas, replicas);
  const raised = maxReplicas < maximum ? ` and ${max} ${maxReplicas} -> ${maximum}` : "";
  return {
    summary: `${min} ${old} -> ${replicas}${raised} in the ${source.manifest.kind}`,
    edits: setMembers(source, ["spec"], members),
    question:
      old === 0
        ? {
            text: `May ${target.name} stop scaling to zero?`,
            detail: `It would then always run ${replicas} pods.`,
            objection: limit?.objection ?? (hasMaximum ? undefined : signAgainstSecondPod(target)),
          }
        : limit,
  };
}

/** A maximum of 1 is how an autoscaler runs a singleton. A higher one is usually a matter of cost. */
export function questionAboutMaximum(
  { name }: FixTarget,
  maxReplicas: number,
  replicas: number,
): Question | undefined {
  if (replicas <= maxReplicas) return undefined;
  const sign = `Its autoscaler allows only ${maxReplicas}.`;
  return questionFor(`Can ${replicas} pods of ${name} run at once?`, sign, maxReplicas === 1);
}

/** Returns the autoscaler's manifest, or that of the custom resource which creates it, with the names of its limits. */
export function writtenAutoscaler(
  { manifests, workload }: FixTarget,
  autoscaler: HorizontalPodAutoscaler,
): (AutoscalerLimits & { readonly source: WrittenObject }) | undefined {
  const written = manifests.editable("autoscaling", autoscaler);
  if (written !== undefined) return { source: written, min: "minReplicas", max: "maxReplicas" };
  const { namespace, uid } = autoscaler.metadata;
  const isInSnapshot = uid !== "";
  if (isInSnapshot) return undefined;
  for (const { id, limits } of AUTOSCALING_RESOURCES) {
    const source = manifests.written
      .all()
      .filter(({ key }) => key.startsWith(`${id}/${namespace}/`))
      .find(
        ({ manifest }) => valueAt(manifest, ["spec", "scaleTargetRef", "name"]) === workload.metadata.name,
      );
    if (source !== undefined) return { source, ...limits };
  }
  return undefined;
}

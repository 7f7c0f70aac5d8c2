/**
 * One reconcile pass for one HorizontalPodAutoscaler. Follows reconcileAutoscaler in
 * pkg/controller/podautoscaler/horizontal.go of Kubernetes 1.36.
 */
import { normalize, normalizeWithBehavior, recordScaleEvent } from "./limits.ts";
import { proposalOf } from "./proposals.ts";
import type {
  Condition,
  Conditions,
  HorizontalFacts,
  HorizontalMemory,
  HorizontalPass,
  HorizontalStatus,
  NormalizationSteps,
  Proposal,
} from "./types.ts";

/**
 * Computes the desired replica count, the autoscaler's new status, and the history of recommendations and
 * scale events to remember (`memory`). Does not modify its arguments.
 */
export function horizontalPass(
  facts: HorizontalFacts,
  memory: HorizontalMemory,
  status: HorizontalStatus,
): HorizontalPass {
  const { spec, specReplicas: current, nowUs } = facts;
  const conditions = { ...status.conditions, AbleToScale: condition(true, "SucceededGetScale") };
  // After a controller restart, the current replica count is recorded as the first recommendation in the
  // stabilization window.
  const seededMemory =
    memory.recommendations.length > 0
      ? memory
      : { ...memory, recommendations: [{ atUs: nowUs, replicas: current }] };
  const fromZero = current === 0 && canScaleFromZero(facts, status.conditions);
  if (current === 0 && !fromZero) {
    const disabled = { ...conditions, ScalingActive: condition(false, "ScalingDisabled") };
    return resultOf(facts, seededMemory, disabled, 0);
  }
  if (current > spec.maxReplicas) return resultOf(facts, seededMemory, conditions, spec.maxReplicas);
  if (current < spec.minReplicas && !fromZero)
    return resultOf(facts, seededMemory, conditions, spec.minReplicas);

  const evaluated = evaluate(facts);
  const { proposals, active } = evaluated;
  const evaluatedConditions = { ...conditions, ScalingActive: active };
  if (evaluated.recommended === undefined) {
    return {
      desired: current,
      rescaled: false,
      status: { ...status, conditions: evaluatedConditions },
      memory: seededMemory,
      proposals,
    };
  }
  const { steps, recommendations, ableToScale, scalingLimited } =
    spec.behavior === undefined
      ? normalize(facts, seededMemory, evaluated.recommended)
      : normalizeWithBehavior(facts, seededMemory, evaluated.recommended, spec.behavior);
  const desired = fromZero ? Math.max(steps.limited, spec.minReplicas) : steps.limited;
  const limited = { ...evaluatedConditions, AbleToScale: ableToScale, ScalingLimited: scalingLimited };
  return resultOf(facts, { ...seededMemory, recommendations }, limited, desired, { proposals, steps });
}

function condition(status: boolean, reason: string): Condition {
  return { status, reason };
}

/**
 * Returns whether the autoscaler may scale up a target that has zero replicas. Zero replicas normally means
 * that autoscaling is disabled, unless this autoscaler scaled the target to zero itself.
 */
function canScaleFromZero({ flags, spec }: HorizontalFacts, conditions: Conditions): boolean {
  return flags.scaleToZero && conditions.ScaledToZero?.status === true && hasObjectOrExternalMetric(spec);
}

/** Object and External metrics can be read even when there are no pods. */
function hasObjectOrExternalMetric({ metrics }: HorizontalFacts["spec"]): boolean {
  return metrics.some(({ type }) => type === "Object" || type === "External");
}

interface MetricsEvaluation {
  readonly proposals?: readonly Proposal[] | undefined;
  readonly active: Condition;
  /**
   * The highest replica count that any metric proposes. It is undefined if no metric could be read, or if a
   * metric failed and the others propose scaling down.
   */
  readonly recommended?: number;
}

/**
 * Computes the replica count that each metric proposes, and recommends the highest. Metrics that cannot be
 * read are skipped, but any such failure prevents scaling down.
 */
function evaluate(facts: HorizontalFacts): MetricsEvaluation {
  if (facts.ambiguousSelector) return { active: condition(false, "AmbiguousSelector") };
  const { metrics } = facts.spec;
  const proposals = metrics.map((metric) => proposalOf(metric, facts));
  const failed = metrics[proposals.indexOf(undefined)];
  let recommended: number | undefined;
  for (const proposal of proposals) {
    if (proposal !== undefined && (recommended === undefined || proposal > recommended))
      recommended = proposal;
  }
  if (recommended === undefined || (failed !== undefined && recommended < facts.specReplicas)) {
    return { proposals, active: condition(false, `FailedGet${failed?.type ?? "Resource"}Metric`) };
  }
  return { proposals, active: condition(true, "ValidMetricFound"), recommended };
}

function resultOf(
  facts: HorizontalFacts,
  memory: HorizontalMemory,
  conditions: Conditions,
  desired: number,
  details: { readonly proposals?: readonly Proposal[] | undefined; readonly steps?: NormalizationSteps } = {},
): HorizontalPass {
  if (desired === facts.specReplicas) {
    return { desired, rescaled: false, status: { desiredReplicas: desired, conditions }, memory, ...details };
  }
  return {
    desired,
    rescaled: true,
    status: { desiredReplicas: desired, conditions: { ...conditions, ...afterRescale(facts, desired) } },
    memory: recordScaleEvent(memory, facts, desired),
    ...details,
  };
}

function afterRescale({ flags, spec }: HorizontalFacts, desired: number): Conditions {
  const AbleToScale = condition(true, "SucceededRescale");
  if (!flags.scaleToZero) return { AbleToScale };
  const toZero = desired === 0 && spec.minReplicas === 0 && hasObjectOrExternalMetric(spec);
  const ScaledToZero = condition(toZero, toZero ? "ScaledToZero" : "NotScaledToZero");
  return { AbleToScale, ScaledToZero };
}

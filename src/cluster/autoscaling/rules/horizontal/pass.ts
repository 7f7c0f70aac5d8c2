/**
 * One pass of the HorizontalPodAutoscaler over one object. Rule: reconcileAutoscaler in
 * pkg/controller/podautoscaler/horizontal.go of Kubernetes 1.36.
 */
import { normalize, normalizeWithBehavior, rememberChange } from "./limits.js";
import { proposalOf } from "./proposals.js";
import type {
  Condition,
  Conditions,
  HorizontalFacts,
  HorizontalMemory,
  HorizontalPass,
  HorizontalStatus,
  Proposal,
  Way,
} from "./types.js";

/** Decides from the facts, the controller's memory and the object's status; changes none of them. */
export function horizontalPass(
  facts: HorizontalFacts,
  memory: HorizontalMemory,
  status: HorizontalStatus,
): HorizontalPass {
  const { spec, specReplicas: current, nowUs } = facts;
  const conditions = { ...status.conditions, AbleToScale: condition(true, "SucceededGetScale") };
  // After a restart of the controller the old size stays in the window.
  const known =
    memory.recommendations.length > 0
      ? memory
      : { ...memory, recommendations: [{ atUs: nowUs, replicas: current }] };
  const fromZero = current === 0 && mayLeaveZero(facts, status.conditions);
  if (current === 0 && !fromZero) {
    const disabled = { ...conditions, ScalingActive: condition(false, "ScalingDisabled") };
    return conclude(facts, known, disabled, 0);
  }
  if (current > spec.maxReplicas) return conclude(facts, known, conditions, spec.maxReplicas);
  if (current < spec.minReplicas && !fromZero) return conclude(facts, known, conditions, spec.minReplicas);

  const evaluated = evaluate(facts);
  const { proposals, active } = evaluated;
  const evaluatedConditions = { ...conditions, ScalingActive: active };
  if (evaluated.recommended === undefined) {
    return {
      desired: current,
      rescaled: false,
      status: { ...status, conditions: evaluatedConditions },
      memory: known,
      proposals,
    };
  }
  const { way, recommendations, ableToScale, scalingLimited } =
    spec.behavior === undefined
      ? normalize(facts, known, evaluated.recommended)
      : normalizeWithBehavior(facts, known, evaluated.recommended, spec.behavior);
  const desired = fromZero ? Math.max(way.limited, spec.minReplicas) : way.limited;
  const limited = { ...evaluatedConditions, AbleToScale: ableToScale, ScalingLimited: scalingLimited };
  return conclude(facts, { ...known, recommendations }, limited, desired, { proposals, way });
}

function condition(status: boolean, reason: string): Condition {
  return { status, reason };
}

/** A size of 0 means that scaling is off, except where this autoscaler chose it. */
function mayLeaveZero({ flags, spec }: HorizontalFacts, conditions: Conditions): boolean {
  return flags.scaleToZero && conditions.ScaledToZero?.status === true && hasOutsideMetric(spec);
}

/** One that can be read without pods. */
function hasOutsideMetric({ metrics }: HorizontalFacts["spec"]): boolean {
  return metrics.some(({ type }) => type === "Object" || type === "External");
}

interface Evaluation {
  readonly proposals?: readonly Proposal[] | undefined;
  readonly active: Condition;
  /** The highest proposal; undefined: too little is known, and the pass is given up. */
  readonly recommended?: number;
}

/** The highest proposal wins; failed metrics are skipped, but then nothing is scaled down. */
function evaluate(facts: HorizontalFacts): Evaluation {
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

function conclude(
  facts: HorizontalFacts,
  memory: HorizontalMemory,
  conditions: Conditions,
  desired: number,
  found: { readonly proposals?: readonly Proposal[] | undefined; readonly way?: Way } = {},
): HorizontalPass {
  if (desired === facts.specReplicas) {
    return { desired, rescaled: false, status: { desiredReplicas: desired, conditions }, memory, ...found };
  }
  return {
    desired,
    rescaled: true,
    status: { desiredReplicas: desired, conditions: { ...conditions, ...afterRescale(facts, desired) } },
    memory: rememberChange(memory, facts, desired),
    ...found,
  };
}

function afterRescale({ flags, spec }: HorizontalFacts, desired: number): Conditions {
  const AbleToScale = condition(true, "SucceededRescale");
  if (!flags.scaleToZero) return { AbleToScale };
  const toZero = desired === 0 && spec.minReplicas === 0 && hasOutsideMetric(spec);
  const ScaledToZero = condition(toZero, toZero ? "ScaledToZero" : "NotScaledToZero");
  return { AbleToScale, ScaledToZero };
}

/**
 * Turns a recommendation into the desired replica count by applying the stabilization windows, the rate limit
 * or scaling policies, and minReplicas and maxReplicas. Follows normalizeDesiredReplicas and
 * normalizeDesiredReplicasWithBehaviors in pkg/controller/podautoscaler/horizontal.go.
 */
import type { ScalingBehavior, ScalingRules } from "../../../../kube/api/autoscaling.ts";
import type {
  Condition,
  HorizontalFacts,
  HorizontalMemory,
  NormalizationSteps,
  Timestamped,
} from "./types.ts";

const SECOND_US = 1_000_000;

export interface Normalized {
  readonly steps: NormalizationSteps;
  readonly recommendations: readonly Timestamped[];
  readonly ableToScale: Condition;
  readonly scalingLimited: Condition;
}

/**
 * Stabilizes and limits the recommended replica count for an autoscaler whose spec has no `behavior`. Only
 * scale-down has a stabilization window, and one reconcile scales up to at most max(4, 2 × current) replicas.
 */
export function normalize(facts: HorizontalFacts, memory: HorizontalMemory, recommended: number): Normalized {
  const { nowUs, spec, flags, specReplicas: current } = facts;
  const oldestUs = nowUs - flags.downscaleStabilizationUs;
  let stabilized = recommended;
  for (const past of memory.recommendations) {
    if (past.atUs >= oldestUs && past.replicas > stabilized) stabilized = past.replicas;
  }
  const rateLimit = Math.max(2 * current, 4);
  const highest = Math.min(rateLimit, spec.maxReplicas);
  const limited =
    stabilized < spec.minReplicas
      ? bound(spec.minReplicas, "TooFewReplicas")
      : stabilized > highest
        ? bound(highest, spec.maxReplicas > rateLimit ? "ScaleUpLimit" : "TooManyReplicas")
        : IN_RANGE;
  return {
    steps: { recommended, stabilized, rateLimit, limited: limited.replicas ?? stabilized },
    recommendations: withEntry(memory.recommendations, { atUs: nowUs, replicas: recommended }, oldestUs),
    ableToScale: stabilizedAs(stabilized !== recommended, "ScaleDownStabilized"),
    scalingLimited: { status: (limited.replicas ?? stabilized) !== stabilized, reason: limited.reason },
  };
}

/**
 * Stabilizes and limits the recommended replica count for an autoscaler whose spec has `behavior`. Scale-up
 * and scale-down each have their own stabilization window and policies.
 */
export function normalizeWithBehavior(
  facts: HorizontalFacts,
  memory: HorizontalMemory,
  recommended: number,
  behavior: ScalingBehavior,
): Normalized {
  const { nowUs, flags, specReplicas: current } = facts;
  const upSinceUs = nowUs - (behavior.scaleUp.stabilizationWindowSeconds ?? 0) * SECOND_US;
  const downSeconds = behavior.scaleDown.stabilizationWindowSeconds;
  const downSinceUs =
    nowUs - (downSeconds === undefined ? flags.downscaleStabilizationUs : downSeconds * SECOND_US);
  let lowest = recommended;
  let highest = recommended;
  for (const { atUs, replicas } of memory.recommendations) {
    if (atUs > upSinceUs && replicas < lowest) lowest = replicas;
    if (atUs > downSinceUs && replicas > highest) highest = replicas;
  }
  const stabilized = Math.min(Math.max(current, lowest), highest);
  const { rateLimit, replicas, reason } = limitByPolicies(facts, memory, stabilized, behavior);
  const limited = replicas ?? stabilized;
  return {
    steps: { recommended, stabilized, limited, ...(rateLimit === undefined ? {} : { rateLimit }) },
    recommendations: withEntry(
      memory.recommendations,
      { atUs: nowUs, replicas: recommended },
      Math.min(upSinceUs, downSinceUs),
    ),
    ableToScale: stabilizedAs(
      stabilized !== recommended,
      recommended >= current ? "ScaleUpStabilized" : "ScaleDownStabilized",
    ),
    scalingLimited: { status: limited !== stabilized, reason },
  };
}

interface Bound {
  /** The limited replica count, or undefined if no limit applied. */
  readonly replicas?: number;
  readonly reason: string;
  readonly rateLimit?: number;
}

const IN_RANGE: Bound = { reason: "DesiredWithinRange" };

function bound(replicas: number, reason: string): Bound {
  return { replicas, reason };
}

function stabilizedAs(changed: boolean, reason: string): Condition {
  return { status: true, reason: changed ? reason : "ReadyForNewScale" };
}

function limitByPolicies(
  { nowUs, spec, specReplicas: current }: HorizontalFacts,
  memory: HorizontalMemory,
  stabilized: number,
  behavior: ScalingBehavior,
): Bound {
  if (stabilized === current) return IN_RANGE;
  const up = stabilized > current;
  const rules = up ? behavior.scaleUp : behavior.scaleDown;
  const rateLimit = allowedBy(rules, up, current, memory, nowUs);
  // Earlier scaling can use up more than the policies allow. That never reverses the direction.
  const allowed = up ? Math.max(rateLimit, current) : Math.min(rateLimit, current);
  if (up) {
    const byRate = spec.maxReplicas > allowed;
    const highest = byRate ? allowed : spec.maxReplicas;
    if (stabilized <= highest) return { ...IN_RANGE, rateLimit };
    return { replicas: highest, reason: byRate ? "ScaleUpLimit" : "TooManyReplicas", rateLimit };
  }
  const byRate = spec.minReplicas < allowed;
  const lowest = byRate ? allowed : spec.minReplicas;
  if (stabilized >= lowest) return { ...IN_RANGE, rateLimit };
  return { replicas: lowest, reason: byRate ? "ScaleDownLimit" : "TooFewReplicas", rateLimit };
}

/**
 * Returns the replica count that the scaling policies allow. `selectPolicy: Max` selects the largest change,
 * which is the lowest count when scaling down.
 */
function allowedBy(
  { selectPolicy, policies }: ScalingRules,
  up: boolean,
  current: number,
  memory: HorizontalMemory,
  nowUs: number,
): number {
  if (selectPolicy === "Disabled") return current;
  const sizes = policies.map(({ type, value, periodSeconds }) => {
    const sinceUs = nowUs - periodSeconds * SECOND_US;
    // `base` is the replica count at the start of the policy's period. It is reconstructed from both the
    // scale-ups and the scale-downs since then.
    const base = current - changeSince(memory.scaleUps, sinceUs) + changeSince(memory.scaleDowns, sinceUs);
    if (type === "Pods") return up ? base + value : base - value;
    return up ? Math.ceil(base * (1 + value / 100)) : Math.trunc(base * (1 - value / 100));
  });
  return up === (selectPolicy === "Max") ? Math.max(...sizes) : Math.min(...sizes);
}

function changeSince(events: readonly Timestamped[], sinceUs: number): number {
  let change = 0;
  for (const { atUs, replicas } of events) if (atUs > sinceUs) change += replicas;
  return change;
}

/**
 * Returns a copy of `entries` with `entry` added. To keep the list short, the new entry overwrites the last
 * entry that is older than `oldestUs`, if there is one.
 */
export function withEntry(
  entries: readonly Timestamped[],
  entry: Timestamped,
  oldestUs: number,
): readonly Timestamped[] {
  const old = entries.findLastIndex(({ atUs }) => atUs < oldestUs);
  return old < 0 ? [...entries, entry] : entries.with(old, entry);
}

/**
 * Adds the change in replicas to the history of scale events. Only the scaling policies in `spec.behavior`
 * read this history, so nothing is recorded if the spec has no `behavior`.
 */
export function recordScaleEvent(
  memory: HorizontalMemory,
  { nowUs, spec: { behavior }, specReplicas }: HorizontalFacts,
  desired: number,
): HorizontalMemory {
  if (behavior === undefined) return memory;
  const up = desired > specReplicas;
  const { policies } = up ? behavior.scaleUp : behavior.scaleDown;
  const longestSeconds = policies.reduce((longest, { periodSeconds }) => Math.max(longest, periodSeconds), 0);
  const event = { atUs: nowUs, replicas: Math.abs(desired - specReplicas) };
  const oldestUs = nowUs - longestSeconds * SECOND_US;
  return up
    ? { ...memory, scaleUps: withEntry(memory.scaleUps, event, oldestUs) }
    : { ...memory, scaleDowns: withEntry(memory.scaleDowns, event, oldestUs) };
}

/**
 * From the recommendation to the size: stabilization windows, growth limit or policies, minimum and maximum.
 * Rule: normalizeDesiredReplicas and normalizeDesiredReplicasWithBehaviors in pkg/controller/podautoscaler/horizontal.go.
 */
import type { ScalingBehavior, ScalingRules } from "../../../../kube/api/autoscaling.js";
import type { Condition, HorizontalFacts, HorizontalMemory, Timestamped, Way } from "./types.js";

const SECOND_US = 1_000_000;

export interface Normalized {
  readonly way: Way;
  readonly recommendations: readonly Timestamped[];
  readonly ableToScale: Condition;
  readonly scalingLimited: Condition;
}

/** Without `behavior`: one window for both directions, and growth to at most max(4, 2 × current) in a pass. */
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
    way: { recommended, stabilized, rateLimit, limited: limited.replicas ?? stabilized },
    recommendations: remember(memory.recommendations, { atUs: nowUs, replicas: recommended }, oldestUs),
    ableToScale: stabilizedAs(stabilized !== recommended, "ScaleDownStabilized"),
    scalingLimited: { status: (limited.replicas ?? stabilized) !== stabilized, reason: limited.reason },
  };
}

/** With `behavior`: a window and policies for each direction. */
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
    way: { recommended, stabilized, limited, ...(rateLimit === undefined ? {} : { rateLimit }) },
    recommendations: remember(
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
  /** undefined: nothing was in the way. */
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
  const allowed = allowedBy(rules, up, current, memory, nowUs);
  const rateLimit = up ? Math.max(allowed, current) : Math.min(allowed, current);
  if (up) {
    const byRate = spec.maxReplicas > rateLimit;
    const highest = byRate ? rateLimit : spec.maxReplicas;
    if (stabilized <= highest) return { ...IN_RANGE, rateLimit };
    return { replicas: highest, reason: byRate ? "ScaleUpLimit" : "TooManyReplicas", rateLimit };
  }
  const byRate = spec.minReplicas < rateLimit;
  const lowest = byRate ? rateLimit : spec.minReplicas;
  if (stabilized >= lowest) return { ...IN_RANGE, rateLimit };
  return { replicas: lowest, reason: byRate ? "ScaleDownLimit" : "TooFewReplicas", rateLimit };
}

/** The size that the policies allow: "Max" is the largest change, so downwards the lowest size. */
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
    // Both directions count in both limits: what was just added may be taken away again.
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

/** The entries with a new one, in the place of the last that is older than `oldestUs` if there is one. */
export function remember(
  entries: readonly Timestamped[],
  entry: Timestamped,
  oldestUs: number,
): readonly Timestamped[] {
  const old = entries.findLastIndex(({ atUs }) => atUs < oldestUs);
  return old < 0 ? [...entries, entry] : entries.with(old, entry);
}

/** The scale events with this pass' change; they are kept only where there is a `behavior` to ask for them. */
export function rememberChange(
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
    ? { ...memory, scaleUps: remember(memory.scaleUps, event, oldestUs) }
    : { ...memory, scaleDowns: remember(memory.scaleDowns, event, oldestUs) };
}

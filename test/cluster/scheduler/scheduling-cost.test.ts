/**
 * Compares the simulated duration of a scheduling attempt with the throughput thresholds of kube-scheduler's
 * performance tests (scheduler_perf) for 5,000 nodes.
 */
import { describe, expect, it } from "vitest";
import { parseDuration } from "../../../src/base/units/time.ts";
import { attemptCostUs } from "../../../src/cluster/scheduler/scheduling-cost.ts";
import type { Decision } from "../../../src/policies/framework/decision.ts";
import type { PodShape } from "../../../src/policies/framework/pod-info.ts";
import { SCHEDULER_DEFAULTS } from "../../../src/scenario/defaults.ts";

const NODES = 5000;
/**
 * The number of nodes that the scheduler scores. By default, percentageOfNodesToScore is 50 − nodes/125,
 * which is 10 % for 5,000 nodes.
 */
const SCORED = 500;
const PLAIN = {
  nodeAffinity: undefined,
  spreadConstraints: [],
  defaultSpreadSelector: undefined,
  requiredAffinity: [],
  preferredAffinity: [],
  requiredAntiAffinity: [],
  preferredAntiAffinity: [],
} as unknown as PodShape;

const costs = { cyclePerNodeUs: parseDuration(SCHEDULER_DEFAULTS.cyclePerNode) ?? Number.NaN };

/**
 * Returns the mean of the default duration of a scheduling cycle. The duration is log-normal, so its mean is
 * median × e^(σ²/2). σ is derived from the 99th percentile, whose logarithm lies 2.326 σ above that of the
 * median.
 */
function meanCycleUs(): number {
  const { median, p99 } = SCHEDULER_DEFAULTS.cycle.logNormal;
  const [m = Number.NaN, high = Number.NaN] = [median, p99].map((text) => parseDuration(text));
  const sigma = Math.log(high / m) / 2.326;
  return m * Math.exp(sigma ** 2 / 2);
}

function scheduled(shape: PodShape, feasible = SCORED): number {
  const decision: Decision = { kind: "scheduled", node: 0, feasible, evaluated: feasible };
  return attemptCostUs(costs, meanCycleUs(), shape, decision, NODES);
}

function rejected(shape: PodShape): number {
  const decision = { kind: "unschedulable", evaluated: NODES } as Decision;
  return attemptCostUs(costs, meanCycleUs(), shape, decision, NODES);
}

const spread = (whenUnsatisfiable: string): PodShape =>
  ({ ...PLAIN, spreadConstraints: [{ whenUnsatisfiable }] }) as unknown as PodShape;
const with1 = (field: keyof PodShape): PodShape => ({ ...PLAIN, [field]: [{}] }) as unknown as PodShape;

// The default costs were solved from these thresholds. The test guards that calibration and is no validation.
describe("the calibration to the thresholds of scheduler_perf, in pods per second", () => {
  it.each([
    ["basic", 680, () => scheduled(PLAIN)],
    ["spread, required", 460, () => scheduled(spread("DoNotSchedule"))],
    ["spread, preferred", 340, () => scheduled(spread("ScheduleAnyway"))],
    ["pod anti-affinity", 60, () => scheduled(with1("requiredAntiAffinity"))],
    ["pod affinity", 35, () => scheduled(with1("requiredAffinity"))],
    ["node affinity", 220, () => scheduled({ ...PLAIN, nodeAffinity: () => true })],
    // A preemption takes two attempts. The first finds no feasible node, and the second evaluates only the
    // nominated node.
    ["preemption", 570, () => rejected(PLAIN) + scheduled(PLAIN, 1)],
  ])("%s: %d, within 10 per cent", (_, threshold, costUs) => {
    expect(Math.abs(1e6 / costUs() / threshold - 1)).toBeLessThan(0.1);
  });

  it("default spreading costs the same as preferred spreading", () => {
    const defaulted = { ...PLAIN, defaultSpreadSelector: () => true };
    expect(scheduled(defaulted)).toBe(scheduled(spread("ScheduleAnyway")));
  });
});

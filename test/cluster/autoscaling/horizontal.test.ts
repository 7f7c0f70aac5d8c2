/** Property tests of the invariants that must hold after every sync of a HorizontalPodAutoscaler. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { horizontalPass } from "../../../src/cluster/autoscaling/rules/horizontal/pass.ts";
import {
  EMPTY_HORIZONTAL_MEMORY,
  type HorizontalMemory,
  type HorizontalStatus,
  NO_STATUS,
  type PodMetric,
} from "../../../src/cluster/autoscaling/rules/horizontal/types.ts";
import type { HorizontalPodAutoscalerSpec } from "../../../src/kube/api/autoscaling.ts";

const SECOND = 1e6;
const FLAGS = {
  downscaleStabilizationUs: 300 * SECOND,
  tolerance: 0.1,
  cpuInitializationPeriodUs: 300 * SECOND,
  initialReadinessDelayUs: 30 * SECOND,
  scaleToZero: false,
};
const REQUESTS = { containers: [{ name: "app", requests: { cpu: 1_000 } }] };

const policies = fc.array(
  fc.record({
    type: fc.constantFrom("Pods" as const, "Percent" as const),
    value: fc.integer({ min: 1, max: 200 }),
    periodSeconds: fc.integer({ min: 1, max: 300 }),
  }),
  { minLength: 1, maxLength: 3 },
);
const rules = fc.record({
  stabilizationWindowSeconds: fc.integer({ min: 0, max: 600 }),
  selectPolicy: fc.constantFrom("Max" as const, "Min" as const, "Disabled" as const),
  policies,
});
const spec = fc
  .record({
    minReplicas: fc.integer({ min: 1, max: 10 }),
    more: fc.integer({ min: 0, max: 50 }),
    percent: fc.integer({ min: 10, max: 150 }),
    behavior: fc.option(fc.record({ scaleUp: rules, scaleDown: rules }), { nil: undefined }),
  })
  .map(
    ({ minReplicas, more, percent, behavior }): HorizontalPodAutoscalerSpec => ({
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
      minReplicas,
      maxReplicas: minReplicas + more,
      metrics: [{ type: "Resource", resource: "cpu", target: { type: "Utilization", percent } }],
      ...(behavior === undefined ? {} : { behavior }),
    }),
  );

/**
 * Syncs the HorizontalPodAutoscaler every 15 s, once for each entry of `loads`, and returns the replica count
 * after each sync. An entry is the total CPU usage of all pods, in cores. `inspect` is called after each
 * sync.
 */
function runPasses(
  hpaSpec: HorizontalPodAutoscalerSpec,
  first: number,
  loads: readonly number[],
  inspect: (before: number, after: number, memory: HorizontalMemory, nowUs: number) => void = () => {},
): number[] {
  let replicas = first;
  let memory: HorizontalMemory = EMPTY_HORIZONTAL_MEMORY;
  let status: HorizontalStatus = NO_STATUS;
  return loads.map((cores, pass) => {
    const nowUs = (1_000 + 15 * pass) * SECOND;
    const ready = { status: true, sinceUs: 10 * SECOND };
    const pods = Array.from({ length: replicas }, (_, i) => {
      return {
        name: String(i),
        phase: "Running" as const,
        deleting: false,
        startedAtUs: 0,
        ready,
        requests: REQUESTS,
      };
    });
    const milli = Math.round((cores * 1_000) / Math.max(1, replicas));
    const usage = new Map<string, PodMetric>(
      pods.map(({ name }) => [name, { milli, atUs: nowUs, windowUs: 0 }]),
    );
    const metrics = {
      resource: () => (usage.size === 0 ? undefined : usage),
      pods: () => undefined,
      object: () => undefined,
      external: () => undefined,
    };
    const result = horizontalPass(
      {
        nowUs,
        spec: hpaSpec,
        flags: FLAGS,
        specReplicas: replicas,
        statusReplicas: replicas,
        pods,
        metrics,
        ambiguousSelector: false,
      },
      memory,
      status,
    );
    expect(result.rescaled).toBe(result.desired !== replicas);
    ({ memory, status } = result);
    inspect(replicas, result.desired, memory, nowUs);
    replicas = result.desired;
    return replicas;
  });
}

const loads = fc.array(fc.integer({ min: 0, max: 80 }), { minLength: 1, maxLength: 60 });

describe("a HorizontalPodAutoscaler", () => {
  it("keeps the replica count between minReplicas and maxReplicas from the first pass on", async () => {
    await fc.assert(
      fc.property(spec, fc.integer({ min: 1, max: 100 }), loads, (hpaSpec, first, cores) => {
        for (const size of runPasses(hpaSpec, first, cores)) {
          expect(size).toBeGreaterThanOrEqual(hpaSpec.minReplicas);
          expect(size).toBeLessThanOrEqual(hpaSpec.maxReplicas);
        }
      }),
      { numRuns: 60 },
    );
  });

  it("goes below the highest recommendation in its window only if a limit forces it to", async () => {
    await fc.assert(
      fc.property(spec, fc.integer({ min: 1, max: 60 }), loads, ({ behavior: _, ...plain }, first, cores) => {
        runPasses(plain, first, cores, (before, after, { recommendations }, nowUs) => {
          const recent = recommendations.filter(({ atUs }) => nowUs - atUs <= 300 * SECOND);
          const highest = Math.max(0, ...recent.map(({ replicas }) => replicas));
          // Without `behavior`, one sync scales up to at most twice the current replica count or 4 replicas,
          // whichever is larger.
          const scaleUpLimit = Math.min(plain.maxReplicas, Math.max(4, 2 * before));
          expect(after).toBeGreaterThanOrEqual(Math.min(highest, scaleUpLimit));
        });
      }),
      { numRuns: 60 },
    );
  });

  it("does not scale up a target with 0 replicas, regardless of minReplicas", async () => {
    await fc.assert(
      fc.property(spec, loads, (hpaSpec, cores) => {
        expect(new Set(runPasses(hpaSpec, 0, cores))).toEqual(new Set([0]));
      }),
      { numRuns: 20 },
    );
  });

  it("keeps only the recommendations that the stabilization window needs", async () => {
    const [hpaSpec] = await fc.sample(spec, { numRuns: 1 });
    if (hpaSpec === undefined) throw new Error("fast-check returned no sample");
    let memory: HorizontalMemory = EMPTY_HORIZONTAL_MEMORY;
    const { behavior: _, ...plain } = hpaSpec;
    for (let pass = 0; pass < 200; pass++) {
      const ready = { status: true, sinceUs: 0 };
      const pod = {
        name: "0",
        phase: "Running" as const,
        deleting: false,
        startedAtUs: 0,
        ready,
        requests: REQUESTS,
      };
      const nowUs = (1_000 + 15 * pass) * SECOND;
      const usage = new Map([["0", { milli: 1_000, atUs: nowUs, windowUs: 0 }]]);
      const metrics = {
        resource: () => usage,
        pods: () => undefined,
        object: () => undefined,
        external: () => undefined,
      };
      const size = hpaSpec.minReplicas;
      const facts = {
        nowUs,
        spec: plain,
        flags: FLAGS,
        specReplicas: size,
        statusReplicas: size,
        pods: [pod],
        metrics,
        ambiguousSelector: false,
      };
      memory = horizontalPass(facts, memory, NO_STATUS).memory;
    }
    // With one recommendation every 15 s, the 300 s stabilization window holds 21 of them, counting both
    // ends. The test allows one more.
    expect(memory.recommendations.length).toBeLessThanOrEqual(22);
  });
});

/**
 * Tests when probes make a starting container Ready, or get it killed. The expected values are derived from
 * Kubernetes' pkg/kubelet/prober.
 */
import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { podProbeOutcome } from "../../../src/cluster/kubelets/container-probes.ts";
import type { Container, Probe } from "../../../src/kube/api/containers.ts";

const DEFAULTS: Probe = {
  initialDelaySeconds: 0,
  periodSeconds: 10,
  timeoutSeconds: 1,
  successThreshold: 1,
  failureThreshold: 3,
};

type Probes = Partial<Record<"readinessProbe" | "livenessProbe" | "startupProbe", Partial<Probe>>>;

function container(probes: Probes): Container {
  const given = Object.entries(probes).map(([name, probe]) => [name, { ...DEFAULTS, ...probe }]);
  return {
    name: "c",
    image: "i",
    resources: { requests: {}, limits: {} },
    ports: [],
    ...(Object.fromEntries(given) as Partial<Container>),
  };
}

/**
 * Returns the times, in seconds, at which a pod becomes Ready and is killed (Infinity for never). The kubelet
 * admits the pod at 0 s, starts its containers at 4 s and sees them running at 4.5 s. The application answers
 * probes from `listening` seconds after the containers start.
 */
function outcome(containers: readonly Probes[], listening: number): readonly [ready: number, killed: number] {
  const start = { admittedUs: 0, startedUs: 4 * SECOND, observedUs: 4.5 * SECOND };
  const { readyUs, killedUs } = podProbeOutcome(containers.map(container), {
    ...start,
    listeningUs: (4 + listening) * SECOND,
  });
  return [readyUs / SECOND, killedUs / SECOND];
}

const NEVER = Number.POSITIVE_INFINITY;

describe("a starting pod", () => {
  it.each([
    ["without probes is Ready once observed running, even before it responds", [{}], 30, 4.5],
    [
      "is Ready immediately if the application responds to the first probe",
      [{ readinessProbe: {} }],
      0.2,
      4.5,
    ],
    [
      "is Ready at the first probe after the application starts to respond",
      [{ readinessProbe: {} }],
      1,
      14.5,
    ],
    [
      "gets two successes from the initial probes and then one per period",
      [{ readinessProbe: { successThreshold: 3 } }],
      0,
      14.5,
    ],
    [
      "gets one success per period if the initial probes fail",
      [{ readinessProbe: { periodSeconds: 30, successThreshold: 3 } }],
      2,
      94.5,
    ],
    [
      "skips probes within initialDelaySeconds, which overlaps with the start-up time",
      [{ readinessProbe: { initialDelaySeconds: 20, periodSeconds: 5 } }],
      18,
      24.5,
    ],
    ["is Ready when all of its containers are", [{}, { readinessProbe: { periodSeconds: 7 } }], 2, 11.5],
    [
      "is probed for readiness after its startup probe succeeds, whose period counts from admission",
      [{ startupProbe: { periodSeconds: 3 }, readinessProbe: {} }],
      3.5,
      9,
    ],
  ] as const)("%s", (_, containers, listening, ready) => {
    expect(outcome(containers, listening)).toEqual([ready, NEVER]);
  });

  it("is killed by a liveness probe that reaches its failure threshold before the application responds", () => {
    const hasty = { livenessProbe: { periodSeconds: 5, failureThreshold: 2 } };
    // The liveness probe runs at 5 s and 10 s. The container starts at 4 s, so it is killed if it needs more
    // than 6 s to respond.
    expect(outcome([hasty], 5.9)).toEqual([4.5, NEVER]);
    expect(outcome([hasty], 6.1)).toEqual([4.5, 10]);
    const patient = { livenessProbe: { periodSeconds: 5, failureThreshold: 2, initialDelaySeconds: 20 } };
    expect(outcome([patient], 20)).toEqual([4.5, NEVER]);
    expect(outcome([patient], 26.5)).toEqual([4.5, 30]);
  });

  it("is protected from its liveness probe by its startup probe, and killed if that reaches its failure threshold", () => {
    const slow = { startupProbe: { failureThreshold: 6 }, livenessProbe: { periodSeconds: 1 } };
    expect(outcome([slow], 55)).toEqual([60, NEVER]);
    expect(outcome([slow], 57)).toEqual([NEVER, 60]);
  });
});

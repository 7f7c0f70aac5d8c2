import { describe, expect, it } from "vitest";
import { budgetStatus } from "../../../src/kube/rules/disruption-budgets.ts";
import { evictionVerdict, isEvictedByDrain } from "../../../src/kube/rules/eviction.ts";

describe("the status of a disruption budget", () => {
  it.each([
    [{ minAvailable: { absolute: 2 } }, undefined, 2, 3],
    [{ minAvailable: { percent: 50 } }, 7, 4, 1],
    [{ maxUnavailable: { percent: 50 } }, 7, 3, 2],
    [{ maxUnavailable: { absolute: 1 } }, 7, 6, 0],
    [{ maxUnavailable: { absolute: 9 } }, 7, 0, 5],
    [{ maxUnavailable: { absolute: 1 } }, 0, 0, 0],
    [{ maxUnavailable: { absolute: 1 } }, undefined, 0, 0],
    [{}, 7, 0, 0],
  ])(
    "%j with 5 healthy pods and a scale of %s wants %i and allows %i",
    (spec, scale, desiredHealthy, disruptionsAllowed) => {
      expect(budgetStatus(spec, 5, () => scale)).toEqual({
        currentHealthy: 5,
        desiredHealthy,
        disruptionsAllowed,
      });
    },
  );
});

describe("the eviction API", () => {
  const running = { phase: "Running", ready: true, terminating: false } as const;
  const met = { status: { currentHealthy: 2, desiredHealthy: 2, disruptionsAllowed: 0 } };
  const missed = { status: { ...met.status, currentHealthy: 1 } };

  it("ignores budgets for pods that are Pending, have ended or are terminating", () => {
    for (const pod of [{ phase: "Pending" }, { phase: "Failed" }, { terminating: true }] as const) {
      expect(evictionVerdict({ ...running, ...pod }, [missed, missed])).toBe("allowed");
    }
    expect(evictionVerdict({ ...running, phase: "Unknown" }, [missed])).toBe("budgetExhausted");
    expect(evictionVerdict(running, [met, met])).toBe("multipleBudgets");
  });

  it("evicts a pod that is not Ready if the budget is met or says AlwaysAllow", () => {
    const unready = { ...running, ready: false };
    expect(evictionVerdict(running, [met])).toBe("budgetExhausted");
    expect(evictionVerdict(unready, [met])).toBe("allowed");
    expect(evictionVerdict(unready, [missed])).toBe("budgetExhausted");
    expect(evictionVerdict(unready, [{ ...missed, unhealthyPodEvictionPolicy: "AlwaysAllow" }])).toBe(
      "allowed",
    );
  });
});

it("a drain skips mirror pods and the running pods of DaemonSets", () => {
  const pod = { phase: "Running", annotations: {}, ownedByDaemonSet: false } as const;
  expect(isEvictedByDrain(pod)).toBe(true);
  expect(isEvictedByDrain({ ...pod, annotations: { "kubernetes.io/config.mirror": "x" } })).toBe(false);
  expect(isEvictedByDrain({ ...pod, ownedByDaemonSet: true })).toBe(false);
  expect(isEvictedByDrain({ ...pod, ownedByDaemonSet: true, phase: "Failed" })).toBe(true);
});

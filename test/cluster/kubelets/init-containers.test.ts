import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.js";
import { sidecarsTerminationUs } from "../../../src/cluster/kubelets/termination-time.js";
import type { Container, Probe } from "../../../src/kube/api/objects.js";
import { NodeHarness } from "../node-harness.js";

// In the harness sandbox, pull and each container's start take 0.5 s, an init container works 3 s, an application needs 0.5 s
// until it answers and 1 s to end. A watch takes 3 ms, a status 8 ms more.
const container = (name: string, more: Partial<Container> = {}): Container => {
  return { name, image: name, resources: { requests: {}, limits: {} }, ports: [], ...more };
};
const sidecar = (name: string, more: Partial<Container> = {}) =>
  container(name, { restartPolicy: "Always", ...more });
const probe = (more: Partial<Probe>): Probe => {
  const always = { initialDelaySeconds: 0, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 3 };
  return { ...always, periodSeconds: 10, ...more };
};
const web = [container("web")];

describe("init containers", () => {
  it("run one after the other before the pod's own, which are Pending meanwhile", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, { initContainers: [container("fetch"), container("migrate")], containers: web });
    harness.run(20);
    // 1 s of sandbox and pull, twice 3.5 s, and 0.5 s for the container.
    expect(harness.when("podStatus p0")).toEqual([8.511]);
    expect(harness.when("podStatus p0 on 0 Running ready")).toEqual([8.511]);
  });

  it("do not run again when a container is restarted, but in a new sandbox", () => {
    const starts = (withSandbox: boolean): number[] => {
      const harness = new NodeHarness({ zones: [1] });
      const pod = harness.pod(0, { initContainers: [container("fetch")], containers: web });
      const moments: number[] = [];
      harness.kubelets.onServing((_, is) => is && moments.push(harness.sim.now / SECOND));
      harness.at(10, () => harness.kubelets.crash(pod, withSandbox));
      harness.run(30);
      return moments;
    };
    expect(starts(false)).toEqual([5.503, 11]);
    // The container of before has its second to end, in its old sandbox.
    expect(starts(true)).toEqual([5.503, 16.5]);
  });

  it("have to end when their pod is deleted", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, { initContainers: [container("migrate")], containers: web });
    harness.at(3, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND }));
    harness.run(10);
    expect(harness.when("podRemoved")).toEqual([4.019]);
  });
});

describe("sidecars", () => {
  it("hold up the next step until they have started, with a startup probe until that has succeeded", () => {
    const running = (more: Partial<Container>): readonly number[] => {
      const harness = new NodeHarness({ zones: [1] });
      harness.pod(0, { initContainers: [sidecar("proxy", more), container("fetch")], containers: web });
      harness.run(40);
      return harness.when("podStatus p0 on 0 Running ready");
    };
    // 1 s, 0.5 s for the sidecar, 3.5 s for the init container, 0.5 s.
    expect(running({})).toEqual([5.511]);
    // It answers at 2.003 s and is asked at ticks of 10 s since 0.003 s.
    expect(running({ startupProbe: probe({}) })).toEqual([14.011]);
  });

  it("have to be ready for their pod to be", () => {
    const harness = new NodeHarness({ zones: [1] });
    const readinessProbe = probe({ initialDelaySeconds: 7 });
    harness.pod(0, { initContainers: [sidecar("proxy", { readinessProbe })], containers: web });
    harness.run(40);
    expect(harness.when("podStatus p0 on 0 Running")).toEqual([2.011, 11.511]);
    expect(harness.when("Running ready")).toEqual([11.511]);
  });

  it("are started again, ever later, while their startup probe gives up; the pod waits", () => {
    const harness = new NodeHarness({ zones: [1], readinessUs: 60 * SECOND });
    const startupProbe = probe({ periodSeconds: 1, failureThreshold: 5 });
    const pod = harness.pod(0, { initContainers: [sidecar("proxy", { startupProbe })], containers: web });
    harness.run(100);
    expect(harness.when("Running")).toEqual([]);
    // Runs of about 5 s, a second to end, and waits of 0, 10, 20 and 40 s.
    harness.at(101, () => harness.kubelets.evict(pod));
    harness.run(102);
    expect(pod).toMatchObject({ phase: "Failed", restarts: 4 });
  });

  it("end after the containers: users are lost at once, the object goes when all have ended", () => {
    const harness = new NodeHarness({ zones: [1] });
    const pod = harness.pod(0, { initContainers: [sidecar("proxy"), sidecar("log")], containers: web });
    const stops: number[] = [];
    harness.kubelets.onServing((_, is) => !is && stops.push(harness.sim.now / SECOND));
    harness.at(10, () => harness.apply({ type: "deletePod", pod: pod.id, gracePeriodUs: 30 * SECOND }));
    harness.run(20);
    expect(stops).toEqual([11.003]);
    expect(harness.when("podRemoved")).toEqual([13.019]);
  });

  it("let a pod whose work is done succeed when they have ended, and it stays so when it is deleted meanwhile", () => {
    const harness = new NodeHarness({ zones: [1] });
    const spec = { initContainers: [sidecar("proxy")], containers: web, restartPolicy: "Never" } as const;
    harness.pod(0, spec, { name: "job", durationUs: 60 * SECOND });
    harness.pod(0, spec, { name: "gone", durationUs: 60 * SECOND });
    harness.at(62.5, () => harness.apply({ type: "deletePod", pod: 1, gracePeriodUs: 30 * SECOND }));
    harness.run(80);
    expect(harness.when("podStatus job on 0 Succeeded")).toEqual([63.011]);
    expect(harness.when("podStatus gone on 0 Succeeded")).toEqual([63.011]);
    expect(harness.when("podRemoved")).toEqual([63.019]);
  });

  it("get what is left of the grace period, at least two seconds, the last one first", () => {
    const hook = { preStop: { type: "sleep", seconds: 4 } } as const;
    const ending = (sidecars: readonly Container[], graceSeconds: number, othersSeconds: number): number =>
      sidecarsTerminationUs(sidecars, graceSeconds * SECOND, othersSeconds * SECOND, () => 5 * SECOND) /
      SECOND;
    expect(ending([], 30, 7)).toBe(7);
    expect(ending([sidecar("a")], 30, 7)).toBe(12);
    expect(ending([sidecar("a"), sidecar("b")], 30, 7)).toBe(17);
    // 10 s in all: after 7 s there are 3 left, and for the other one the least.
    expect(ending([sidecar("a"), sidecar("b")], 10, 7)).toBe(12);
    // Its hook ran while the containers ended; where they end sooner, it is waited for.
    expect(ending([sidecar("a", hook)], 30, 7)).toBe(12);
    expect(ending([sidecar("a", hook)], 30, 1)).toBe(9);
  });
});

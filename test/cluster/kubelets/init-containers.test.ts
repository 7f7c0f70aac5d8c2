import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { sidecarsTerminationUs } from "../../../src/cluster/kubelets/termination-time.ts";
import type { Container, Probe } from "../../../src/kube/api/containers.ts";
import { NodeHarness } from "../node-harness.ts";

// The expected times in this file follow from the fixed delays of NodeHarness. Creating the sandbox, pulling
// the image and starting a container take 0.5 s each, and an init container runs for 3 s. An application
// needs 0.5 s before it responds, and 1 s to terminate. A watch event takes 3 ms, and a status write 8 ms.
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
  it("run one after another before the regular containers, while the pod is Pending", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, { initContainers: [container("fetch"), container("migrate")], containers: web });
    harness.run(20);
    // The sandbox and the image pull take 1 s, each init container 3.5 s, and starting the regular container
    // 0.5 s. The watch event and the status write add 11 ms.
    expect(harness.when("podStatus p0")).toEqual([8.511]);
    expect(harness.when("podStatus p0 on 0 Running ready")).toEqual([8.511]);
  });

  it("run again in a new sandbox, but not when a container restarts", () => {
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
    // When the sandbox is lost, the old container takes 1 s to terminate. The whole 5.5 s start-up, including
    // the init container, is then repeated.
    expect(starts(true)).toEqual([5.503, 16.5]);
  });

  it("are terminated when their pod is deleted", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, { initContainers: [container("migrate")], containers: web });
    harness.at(3, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND }));
    harness.run(10);
    expect(harness.when("podRemoved")).toEqual([4.019]);
  });
});

describe("sidecars", () => {
  it("delay the next step until they have started, or until their startup probe has succeeded", () => {
    const running = (more: Partial<Container>): readonly number[] => {
      const harness = new NodeHarness({ zones: [1] });
      harness.pod(0, { initContainers: [sidecar("proxy", more), container("fetch")], containers: web });
      harness.run(40);
      return harness.when("podStatus p0 on 0 Running ready");
    };
    // The sandbox and the image pull take 1 s, starting the sidecar 0.5 s, the init container 3.5 s, and
    // starting the regular container 0.5 s. The watch event and the status write add 11 ms.
    expect(running({})).toEqual([5.511]);
    // The sidecar responds from about 2 s on, but its startup probe runs only every 10 s after the pod's
    // admission. The remaining 4 s of the start-up therefore begin at 10 s.
    expect(running({ startupProbe: probe({}) })).toEqual([14.011]);
  });

  it("must be ready for their pod to be Ready", () => {
    const harness = new NodeHarness({ zones: [1] });
    const readinessProbe = probe({ initialDelaySeconds: 7 });
    harness.pod(0, { initContainers: [sidecar("proxy", { readinessProbe })], containers: web });
    harness.run(40);
    expect(harness.when("podStatus p0 on 0 Running")).toEqual([2.011, 11.511]);
    expect(harness.when("Running ready")).toEqual([11.511]);
  });

  it("are restarted with back-off while their startup probe fails, and the pod keeps waiting", () => {
    const harness = new NodeHarness({ zones: [1], readinessUs: 60 * SECOND });
    const startupProbe = probe({ periodSeconds: 1, failureThreshold: 5 });
    const pod = harness.pod(0, { initContainers: [sidecar("proxy", { startupProbe })], containers: web });
    harness.run(100);
    expect(harness.when("Running")).toEqual([]);
    // The sidecar is killed after about 5 s of failed probes and takes 1 s to terminate. With restart
    // back-offs of 0, 10, 20 and 40 s, it has restarted four times by 100 s.
    harness.at(101, () => harness.kubelets.evict(pod, true));
    harness.run(102);
    expect(pod).toMatchObject({ phase: "Failed", restarts: 4 });
  });

  it("terminate after the regular containers, so the pod stops serving first and is removed when all have exited", () => {
    const harness = new NodeHarness({ zones: [1] });
    const pod = harness.pod(0, { initContainers: [sidecar("proxy"), sidecar("log")], containers: web });
    const stops: number[] = [];
    harness.kubelets.onServing((_, is) => !is && stops.push(harness.sim.now / SECOND));
    harness.at(10, () => harness.apply({ type: "deletePod", pod: pod.id, gracePeriodUs: 30 * SECOND }));
    harness.run(20);
    expect(stops).toEqual([11.003]);
    expect(harness.when("podRemoved")).toEqual([13.019]);
  });

  it("terminate before a completed pod succeeds, which it does even if it is deleted meanwhile", () => {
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

  it("terminate in reverse order, each with the rest of the grace period but at least 2 s", () => {
    const hook = { preStop: { type: "sleep", seconds: 4 } } as const;
    const ending = (sidecars: readonly Container[], graceSeconds: number, othersSeconds: number): number =>
      sidecarsTerminationUs(sidecars, graceSeconds * SECOND, othersSeconds * SECOND, () => 5 * SECOND) /
      SECOND;
    expect(ending([], 30, 7)).toBe(7);
    expect(ending([sidecar("a")], 30, 7)).toBe(12);
    expect(ending([sidecar("a"), sidecar("b")], 30, 7)).toBe(17);
    // The regular containers use 7 s of the 10 s grace period. The sidecar that stops first gets the
    // remaining 3 s, and the other gets the minimum of 2 s.
    expect(ending([sidecar("a"), sidecar("b")], 10, 7)).toBe(12);
    // The sidecar's 4 s preStop hook runs while the regular containers terminate. The sidecar's own 5 s of
    // termination begin when both the hook and those containers have finished.
    expect(ending([sidecar("a", hook)], 30, 7)).toBe(12);
    expect(ending([sidecar("a", hook)], 30, 1)).toBe(9);
  });
});

import { describe, expect, it } from "vitest";
import { fromWhole } from "../../../src/base/units/quantity.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { NodeHarness } from "../node-harness.ts";

/** Records the times at which pods start and stop serving. */
function serving(harness: NodeHarness): (readonly [seconds: number, pod: string, serving: boolean])[] {
  const rows: (readonly [number, string, boolean])[] = [];
  harness.kubelets.onServing((pod, is) => rows.push([harness.sim.now / SECOND, pod.name, is]));
  return rows;
}

describe("a kubelet that gets more pods than fit", () => {
  const container = { name: "c", image: "i", resources: { requests: {}, limits: {} }, ports: [] };

  it("admits pods until its node is full, and fails further pods until one has ended", () => {
    const harness = new NodeHarness({ zones: [1], allocatable: { cpu: fromWhole(2), pods: fromWhole(10) } });
    const spec = {
      containers: [{ ...container, resources: { requests: { cpu: fromWhole(1) }, limits: {} } }],
    };
    for (const name of ["first", "second", "third"]) harness.pod(0, spec, { name });
    harness.at(10, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 0 }));
    harness.at(11, () => harness.pod(0, spec, { name: "fourth" }));
    harness.run(20);
    expect(harness.when("third on 0 Failed")).toHaveLength(1);
    expect(harness.store.pods.map(({ name, phase }) => `${name} ${phase}`).slice(1)).toEqual([
      "second Running",
      "third Failed",
      "fourth Running",
    ]);
  });

  it("fails a pod whose host port is in use, and a pod above the node's pod limit", () => {
    const harness = new NodeHarness({ zones: [1], allocatable: { pods: fromWhole(2) } });
    const port = { name: "", containerPort: 80, hostPort: 80, hostIP: "", protocol: "TCP" };
    const spec = { containers: [{ ...container, ports: [port] }] };
    harness.pod(0, spec, { name: "one" });
    harness.pod(0, spec, { name: "clash" });
    harness.pod(0, {}, { name: "two" });
    harness.pod(0, {}, { name: "surplus" });
    harness.run(10);
    const failed = harness.store.pods.filter(({ phase }) => phase === "Failed").map(({ name }) => name);
    expect(failed).toEqual(["clash", "surplus"]);
  });
});

describe("a pod bound to a node", () => {
  it("is Ready as soon as it runs if it has no readiness probe, even before it serves", () => {
    const harness = new NodeHarness({ zones: [2] });
    const rows = serving(harness);
    let pod: PodRecord | undefined;
    harness.at(10, () => {
      pod = harness.pod(1);
    });
    harness.run(11.9);
    expect(pod && harness.kubelets.isServing(pod)).toBe(false);
    harness.run(20);
    // The pod is bound at 10 s. The watch event takes 3 ms, the sandbox, image pull and container start 0.5 s
    // each, and the status write 8 ms. The application starts serving 0.5 s after its container has started.
    expect(harness.when("podStatus p0 on 1 Running ready")).toEqual([11.511]);
    expect(rows).toEqual([[12.003, "p0", true]]);
  });

  it("is Running when the kubelet observes it, and Ready at the first readiness probe after the initial delay", () => {
    const harness = new NodeHarness({ zones: [1] });
    const thresholds = { successThreshold: 1, failureThreshold: 3 };
    const probe = { initialDelaySeconds: 7, periodSeconds: 10, timeoutSeconds: 1, ...thresholds };
    const container = { name: "c", image: "i", resources: { requests: {}, limits: {} }, ports: [] };
    harness.pod(0, { containers: [{ ...container, readinessProbe: probe }, container] });
    harness.run(20);
    expect(harness.when("podStatus p0 on 0 Running")).toEqual([1.511, 11.511]);
    expect(harness.when("Running ready")).toEqual([11.511]);
  });

  it("is removed after its containers have exited or its grace period has ended", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, {}, { name: "patient" });
    harness.pod(0, { terminationGracePeriodSeconds: 0.5 }, { name: "hurried" });
    harness.at(10, () => {
      harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND });
      harness.apply({ type: "deletePod", pod: 1, gracePeriodUs: 0.5 * SECOND });
    });
    harness.run(20);
    expect(harness.when("podStatus patient on 0 Succeeded")).toEqual([11.011]);
    expect(harness.when("podRemoved patient")).toEqual([11.019]);
    expect(harness.when("podRemoved hurried")).toEqual([10.519]);
  });

  it("is removed immediately if it is deleted before its containers run", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0);
    harness.at(0.5, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND }));
    harness.run(5);
    expect(harness.when("podRemoved")).toEqual([0.519]);
    expect(harness.when("ready")).toEqual([]);
  });

  it("succeeds when its containers exit, or restarts them with restartPolicy Always", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, { restartPolicy: "Never" }, { name: "job", durationUs: 60 * SECOND });
    harness.pod(0, {}, { name: "loop", durationUs: 60 * SECOND });
    const rows = serving(harness);
    harness.run(300);
    expect(harness.when("podStatus job on 0 Succeeded")).toEqual([61.511]);
    const starts = rows.filter(([, pod, is]) => pod === "loop" && is).map(([at]) => at);
    // The container runs for 60 s each time, and takes 0.5 s to start again. The first restart is immediate,
    // and the next two wait for a CrashLoopBackOff of 10 s and 20 s.
    expect(starts).toEqual([2.003, 62.503, 133.003, 213.503]);
  });
});

describe("a terminating pod", () => {
  const hook = (seconds: number) => {
    const container = { name: "c", image: "i", resources: { requests: {}, limits: {} }, ports: [] };
    return { containers: [{ ...container, preStop: { type: "sleep" as const, seconds } }] };
  };

  it("keeps serving during its preStop hook, and then exits", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, hook(15));
    const rows = serving(harness);
    harness.at(10, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND }));
    harness.run(40);
    expect(rows.at(-1)).toEqual([26.003, "p0", false]);
  });

  it("gets another 2 s after a hook that takes the whole grace period", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0, hook(60));
    const rows = serving(harness);
    harness.at(10, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND }));
    harness.run(60);
    // The hook is cut off at 40 s, when the grace period ends. The container then exits after 1 s, within the
    // extra 2 s that it is allowed.
    expect(rows.at(-1)).toEqual([41.003, "p0", false]);
  });
});

describe("a container that a liveness probe kills", () => {
  it("never serves if it starts more slowly than the probe allows, and restarts in CrashLoopBackOff", () => {
    const harness = new NodeHarness({ zones: [1], readinessUs: 5 * SECOND });
    const rows = serving(harness);
    const livenessProbe = {
      initialDelaySeconds: 0,
      periodSeconds: 2,
      timeoutSeconds: 1,
      successThreshold: 1,
      failureThreshold: 2,
    };
    const container = { name: "c", image: "i", resources: { requests: {}, limits: {} }, ports: [] };
    const pod = harness.pod(0, { containers: [{ ...container, livenessProbe }] });
    harness.run(30);
    // The container starts at 1.5 s, fails its liveness probes at 2 s and 4 s, and takes 1 s to stop. The
    // first restart is immediate, and the second waits for a back-off of 10 s.
    expect(harness.when("podStatus p0 on 0 Running ready")).toEqual([1.511, 5.511, 19.511]);
    expect(pod.restarts).toBe(3);
    expect(rows).toEqual([]);
  });
});

describe("a node that loses power", () => {
  it("fails its pods with restartPolicy Never instead of restarting their containers", () => {
    const harness = new NodeHarness({ zones: [1] });
    const never = harness.pod(0, { restartPolicy: "Never" }, { durationUs: 600 * SECOND });
    const retried = harness.pod(0, { restartPolicy: "OnFailure" }, { durationUs: 600 * SECOND });
    harness.at(1, () =>
      harness.pod(0, { restartPolicy: "Never" }, { name: "young", durationUs: 600 * SECOND }),
    );
    harness.at(2, () => harness.powerOff(0));
    harness.at(7, () => harness.powerOn(0));
    harness.run(20);
    expect([never.phase, never.restarts]).toEqual(["Failed", 0]);
    expect([retried.phase, retried.restarts]).toEqual(["Running", 1]);
    // The pod `young` starts normally despite restartPolicy Never, because its containers had not been
    // created before the power loss.
    expect(harness.when("podStatus young on 0 Running ready")).toEqual([8.508]);
  });

  it("stops serving without reporting it, and restarts its pods when power returns", () => {
    const harness = new NodeHarness({ zones: [2] });
    const pod = harness.pod(0);
    const rows = serving(harness);
    harness.at(30, () => harness.powerOff(0));
    harness.at(50, () => harness.powerOn(0));
    harness.run(45);
    expect(harness.kubelets.isServing(pod)).toBe(false);
    expect(pod.ready).toBe(true);
    harness.run(100);
    expect(rows.map(([at, , is]) => [at, is])).toEqual([
      [2.003, true],
      [30, false],
      [52, true],
    ]);
  });

  it("handles the pods that were deleted or bound during the outage", () => {
    const harness = new NodeHarness({ zones: [2] });
    harness.pod(0, {}, { name: "old" });
    harness.at(30, () => harness.powerOff(0));
    harness.at(35, () => harness.apply({ type: "deletePod", pod: 0, gracePeriodUs: 30 * SECOND }));
    harness.at(36, () => harness.pod(0, {}, { name: "new" }));
    harness.at(60, () => harness.powerOn(0));
    harness.run(59);
    expect(harness.when("podRemoved")).toEqual([]);
    harness.run(70);
    expect(harness.when("podRemoved old")).toHaveLength(1);
    expect(harness.when("podStatus new on 0 Running ready")[0]).toBeCloseTo(61.508, 3);
  });

  it("renews its lease and posts its status as soon as its kubelet runs again", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.at(30, () => harness.powerOff(0));
    harness.at(40, () => harness.apply({ type: "nodeReady", node: 0, ready: "Unknown" }));
    harness.at(90, () => harness.powerOn(0));
    harness.run(95);
    expect(harness.leases.lastLeaseRenewal(0, harness.sim.now)).toBe(90 * SECOND);
    expect(harness.when("node 0 True")).toEqual([90.008]);
  });
});

describe("an isolated node", () => {
  it("keeps its pods running, and after reconnecting corrects them in the next status sync and its Node in the next status loop", () => {
    const harness = new NodeHarness({ zones: [2] });
    const pod = harness.pod(0);
    const rows = serving(harness);
    harness.at(30, () => harness.isolate(0));
    harness.at(60, () => {
      harness.apply({ type: "nodeReady", node: 0, ready: "Unknown" });
      harness.apply({ type: "podStatus", pod: pod.id, ready: false });
    });
    harness.at(90, () => harness.reconnect(0));
    harness.run(120);
    expect(rows).toEqual([[2.003, "p0", true]]);
    const corrected = harness.when("podStatus p0 on 0 Running ready").at(-1) as number;
    expect(corrected).toBeGreaterThan(90.008);
    expect(corrected).toBeLessThan(100.009);
    const ready = harness.when("node 0 True")[0] as number;
    expect(ready).toBeGreaterThan(90);
    expect(ready).toBeLessThan(90 + 10.42);
  });

  it("runs a deleted pod until it observes the deletion", () => {
    const harness = new NodeHarness({ zones: [2] });
    const pod = harness.pod(0);
    harness.at(30, () => harness.isolate(0));
    harness.at(40, () => harness.apply({ type: "deletePod", pod: pod.id, gracePeriodUs: 30 * SECOND }));
    harness.at(90, () => harness.reconnect(0));
    harness.run(89);
    expect(harness.kubelets.isServing(pod)).toBe(true);
    harness.run(100);
    expect(harness.kubelets.isServing(pod)).toBe(false);
    expect(harness.when("podRemoved")[0]).toBeCloseTo(91.016, 3);
  });
});

describe("status writes while the API is unavailable", () => {
  it("are retried until they succeed", () => {
    const harness = new NodeHarness({ zones: [1] });
    harness.pod(0);
    harness.at(1, () => harness.setWritable(0, false));
    harness.at(31, () => harness.setWritable(0, true));
    harness.run(31);
    expect(harness.when("Running ready")).toEqual([]);
    harness.run(40);
    const [ready] = harness.when("Running ready");
    expect(ready).toBeGreaterThan(31);
    expect(ready).toBeLessThan(31 + 10.1);
  });
});

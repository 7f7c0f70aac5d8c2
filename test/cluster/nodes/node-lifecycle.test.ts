import { describe, expect, it, onTestFinished, vi } from "vitest";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { NoScheduleWorkers } from "../../../src/cluster/nodes/no-schedule-workers.ts";
import { constant, NodeHarness, tolerations } from "../node-harness.ts";

const UNREACHABLE_SCHEDULE = "node.kubernetes.io/unreachable:NoSchedule";
const UNREACHABLE_EXECUTE = "node.kubernetes.io/unreachable:NoExecute";

function gaps(moments: readonly number[]): number[] {
  return moments.slice(1).map((at, i) => at - (moments[i] as number));
}

/** Returns the time at which each tainted node first got a NoExecute taint, in chronological order. */
function tainted(harness: NodeHarness): { at: number; node: number }[] {
  const seen = new Set<string>();
  const found: { at: number; node: number }[] = [];
  for (const [at, what] of harness.rows) {
    const match = /^node (\d+) taints .*NoExecute/.exec(what);
    if (match?.[1] === undefined || seen.has(match[1])) continue;
    seen.add(match[1]);
    found.push({ at, node: Number(match[1]) });
  }
  return found;
}

describe("a single node", () => {
  it("that crashes is Unknown and tainted in the tenth pass after the one that saw its last renewal", () => {
    for (let seed = 0; seed < 40; seed++) {
      const harness = new NodeHarness({ seed: `one/${seed}`, zones: [34, 33, 33] });
      const pod = harness.pod(7, { tolerations: tolerations(30) });
      harness.lead();
      let renewed = 0;
      let extraPass = 0;
      harness.at(100, () => {
        renewed = harness.leases.lastRenewal(7, harness.sim.now) / 1e6;
        // A status report after the last lease renewal can delay the detection by one pass.
        if (harness.leases.reports(7).lastUs > harness.leases.lastLeaseRenewal(7, harness.sim.now))
          extraPass = 5.055;
        harness.powerOff(7);
      });
      harness.run(220);
      const unknown = harness.when("node 7 Unknown")[0] as number;
      // The controller checks the nodes every 5.010 to 5.055 s. It sees the last lease renewal up to one
      // check late, and the 50 s grace period then takes ten more checks.
      expect(unknown - renewed, `seed ${seed}`).toBeGreaterThan(50.1);
      expect(unknown - renewed, `seed ${seed}`).toBeLessThan(55.7 + extraPass);
      const noSchedule = harness.when(UNREACHABLE_SCHEDULE)[0] as number;
      const noExecute = harness.when(UNREACHABLE_EXECUTE)[0] as number;
      // On a real cluster, the taints followed the Unknown status by 9 to 136 ms. The limits are higher
      // because the two taint writes can conflict, and the failed one is retried after 100 to 200 ms.
      expect(noSchedule - unknown).toBeLessThan(0.35);
      expect(noExecute - unknown).toBeGreaterThan(0);
      expect(noExecute - unknown).toBeLessThan(0.4);
      const notReady = harness.when(`podStatus ${pod.name} on 7 Running notReady`)[0] as number;
      expect(notReady - unknown).toBeLessThan(0.05);
      const deleting = harness.when(`podDeleting ${pod.name}`)[0] as number;
      expect(deleting - noExecute).toBeGreaterThan(30);
      expect(deleting - noExecute).toBeLessThan(30.2);
      // The pod stays Terminating, because no kubelet confirms that its containers have stopped.
      expect(harness.when(`podRemoved ${pod.name}`)).toEqual([]);
    }
  });

  it("whose last heartbeat is a status report without a lease renewal is Unknown one pass later", () => {
    const unknownAt = (leaseSeconds: number, reportSeconds: number): number => {
      const harness = new NodeHarness({ zones: [10] });
      harness.leases.pinLease(3, { atUs: leaseSeconds * SECOND, silentUntilUs: 100 * SECOND });
      harness.leases.pinReport(3, { atUs: reportSeconds * SECOND, silentUntilUs: 100 * SECOND });
      harness.lead();
      harness.at(100, () => harness.powerOff(3));
      harness.run(220);
      return harness.when("node 3 Unknown")[0] as number;
    };
    expect(unknownAt(92, 98) - unknownAt(98, 92)).toBeCloseTo(5, 0);
    expect(unknownAt(97.9, 98) - unknownAt(98, 92)).toBeCloseTo(0, 0);
  });

  it("that returns within the grace period causes no changes", () => {
    const harness = new NodeHarness({ zones: [10] });
    harness.lead();
    harness.at(60, () => harness.powerOff(3));
    harness.at(90, () => harness.powerOn(3));
    harness.run(200);
    expect(harness.rows).toEqual([]);
  });

  it("that returns loses its NoSchedule taint immediately and its NoExecute taint in the next pass, which cancels evictions", () => {
    const harness = new NodeHarness({ zones: [10] });
    const pod = harness.pod(3);
    harness.lead();
    harness.at(60, () => harness.powerOff(3));
    harness.at(200, () => harness.powerOn(3));
    harness.run(700);
    const ready = harness.when("node 3 True")[0] as number;
    const cleared = harness.rows.filter(([at, what]) => at >= ready && what.startsWith("node 3 taints"));
    expect(cleared.map(([, what]) => what)).toEqual([
      `node 3 taints [${UNREACHABLE_EXECUTE}]`,
      "node 3 taints []",
    ]);
    expect((cleared[0]?.[0] as number) - ready).toBeLessThan(0.05);
    expect((cleared[1]?.[0] as number) - ready).toBeLessThan(5.2);
    expect(pod.deletingUs).toBe(-1);
    expect(pod.ready).toBe(true);
  });

  it.each([0, 20])(
    "keeps a NoSchedule taint whose removal failed until its kubelet's next status report, handled %i s late",
    (pause) => {
      const harness = new NodeHarness({ zones: [3, 3] });
      // A paused controller manager handles its events when it resumes.
      const { reported } = NoScheduleWorkers.prototype;
      const spy = vi.spyOn(NoScheduleWorkers.prototype, "reported");
      onTestFinished(() => spy.mockRestore());
      spy.mockImplementation(function (this: NoScheduleWorkers, node, generation) {
        harness.at(harness.sim.now / SECOND + pause, () => reported.call(this, node, generation));
      });
      const zone = [3, 4, 5];
      harness.lead();
      harness.at(60, () => {
        for (const node of zone) harness.isolate(node);
      });
      // The controller adds one NoExecute taint every 10 s, and the nodes reconnect before the third node gets
      // its own. Removing that taint would update the Node, which would make the controller retry the removal
      // of the NoSchedule taint early.
      harness.at(118, () => {
        for (const node of zone) harness.reconnect(node);
      });
      // Whenever a node becomes Ready again, cut the controller off from the API for 0.5 s, so that its removal
      // of the NoSchedule taint fails.
      harness.core.store.listen((change) => {
        if (change.type !== "nodeReady" || change.ready !== "True") return;
        harness.setWritable(0, false);
        harness.at(harness.sim.now / SECOND + 0.5, () => harness.setWritable(0, true));
      });
      harness.run(900);
      const waits = zone.flatMap((node) => {
        if (harness.when(`node ${node} taints [${UNREACHABLE_SCHEDULE} ${UNREACHABLE_EXECUTE}]`).length > 0)
          return [];
        const ready = harness.when(`node ${node} True`)[0] as number;
        return [(harness.when(`node ${node} taints []`)[0] as number) - ready];
      });
      expect(waits).toHaveLength(1);
      for (const wait of waits) {
        expect(wait).toBeGreaterThan(300 + pause);
        expect(wait).toBeLessThan(310.1 + pause);
      }
    },
  );

  it("whose clock is set back becomes Unknown about once a minute until the clock has caught up", () => {
    const harness = new NodeHarness({ zones: [10] });
    harness.lead();
    harness.at(100, () => harness.leases.addClockFault(3, { byUs: -300 * SECOND, rate: 1 }));
    harness.run(900);
    const unknown = harness.when("node 3 Unknown");
    const ready = harness.when("node 3 True");
    // The clock is set back at 100 s, and the last valid lease renewal was up to 10 s before that. The node
    // becomes Unknown after the 50 s grace period, plus up to one 5 s monitor period.
    expect(unknown[0]).toBeGreaterThan(140);
    expect(unknown[0]).toBeLessThan(157);
    ready.forEach((at, nth) => {
      // Within one status period (10 s), the kubelet notices that its Node is Unknown and posts its status,
      // which counts as a heartbeat.
      const silentUs = at - (unknown[nth] as number);
      expect(silentUs).toBeLessThan(10.5);
    });
    for (const gap of gaps(unknown)) {
      expect(gap).toBeGreaterThan(50);
      expect(gap).toBeLessThan(67);
    }
    expect(unknown.length).toBeGreaterThanOrEqual(4);
    expect(unknown.at(-1)).toBeLessThan(410);
    expect(harness.core.store.node(3)).toMatchObject({ ready: "True", taints: [] });
  });

  it("whose clock is set ahead, or corrected in time, stays Ready", () => {
    const harness = new NodeHarness({ zones: [10] });
    harness.lead();
    const isBack = { byUs: -300 * SECOND, rate: 1 };
    harness.at(100, () => harness.leases.addClockFault(3, { byUs: 300 * SECOND, rate: 1 }));
    harness.at(200, () => harness.leases.addClockFault(4, isBack));
    harness.at(230, () => harness.leases.removeClockFault(4, isBack));
    harness.run(900);
    expect(harness.rows).toEqual([]);
  });

  it("with 30 pods is limited by the client rate: ten pods are marked per second, and the k-th is deleted after (2n + k − 30)/20 s", () => {
    const harness = new NodeHarness({ zones: [6, 6, 6] });
    const pods = Array.from({ length: 30 }, () => harness.pod(2, { tolerations: tolerations(30) }));
    harness.lead();
    harness.at(60, () => harness.powerOff(2));
    harness.run(200);
    const unknown = harness.when("node 2 Unknown")[0] as number;
    const marks = harness.rows
      .filter(([at, what]) => at >= unknown && /^podStatus .* on 2 Running notReady/.test(what))
      .map(([at]) => at);
    expect(marks).toHaveLength(30);
    // On a real cluster, the controller took 1.2 to 1.8 s to mark all of a node's 25 to 31 pods as not Ready.
    expect((marks.at(-1) as number) - unknown).toBeGreaterThan(1.0);
    expect((marks.at(-1) as number) - unknown).toBeLessThan(2.0);
    const end = (harness.when(UNREACHABLE_EXECUTE)[0] as number) + 30;
    const deletions = harness.when("podDeleting");
    expect(deletions).toHaveLength(pods.length);
    deletions.forEach((at, i) => {
      const rule = (2 * 30 + (i + 1) - 30) / 20;
      expect(Math.abs(at - end - rule), `deletion ${i + 1}`).toBeLessThan(0.5);
    });
  });
});

describe("zone disruption", () => {
  it("taints one node every 10 s, in random order, when one of several zones is fully disrupted", () => {
    const harness = new NodeHarness({ seed: "full", zones: [20, 20, 20] });
    for (let node = 0; node < 40; node++) harness.pod(node % 20);
    harness.lead();
    harness.at(48, () => {
      for (let node = 0; node < 20; node++) harness.powerOff(node);
    });
    harness.run(400);
    const taints = tainted(harness);
    expect(taints).toHaveLength(20);
    const between = gaps(taints.map((taint) => taint.at));
    // Skip the first gap. It is shorter, because the first taint was delayed by other requests in the
    // controller's rate-limited API client.
    for (const gap of between.slice(1)) {
      expect(gap).toBeGreaterThan(9.9);
      expect(gap).toBeLessThan(10.2);
    }
    expect(taints.map((taint) => taint.node)).not.toEqual([...Array(20).keys()]);
    expect(harness.lifecycle.zoneStates).toEqual(["FullDisruption", "Normal", "Normal"]);
  });

  it("stops tainting in a small partially disrupted zone, slows to 0.01 per second in a large one, and resumes 10 s after recovery", () => {
    const harness = new NodeHarness({ seed: "partial4", zones: [20, 60, 5] });
    harness.lead();
    harness.at(60, () => {
      for (let node = 0; node < 12; node++) harness.powerOff(node);
      for (let node = 20; node < 56; node++) harness.powerOff(node);
    });
    harness.at(400, () => {
      for (const node of [0, 1, 20, 21, 22, 23, 24, 25, 26, 27]) harness.powerOn(node);
    });
    harness.run(450);
    const taints = tainted(harness);
    const small = taints.filter((taint) => taint.node < 20).map((taint) => taint.at);
    const large = taints.filter((taint) => taint.node >= 20).map((taint) => taint.at);
    const smallBefore = small.filter((at) => at < 400);
    expect(smallBefore.length).toBeLessThanOrEqual(1);
    const resumed = small.filter((at) => at > 400);
    expect(resumed[0]).toBeGreaterThan(410);
    expect(resumed[0]).toBeLessThan(416);
    for (const gap of gaps(resumed)) expect(Math.abs(gap - 10.05)).toBeLessThan(0.15);
    const stopped = large.filter((at) => at < 400);
    const slow = gaps(stopped).filter((gap) => gap > 20);
    expect(slow.length).toBeGreaterThanOrEqual(2);
    for (const gap of slow.slice(1)) expect(Math.abs(gap - 100)).toBeLessThan(2);
  });

  it("leaves a zone Normal when two of its three nodes are lost", () => {
    const harness = new NodeHarness({ zones: [3, 10] });
    harness.lead();
    harness.at(60, () => {
      harness.powerOff(0);
      harness.powerOff(1);
    });
    harness.run(160);
    expect(harness.lifecycle.zoneStates).toEqual(["Normal", "Normal"]);
    expect(
      tainted(harness)
        .map((taint) => taint.node)
        .sort(),
    ).toEqual([0, 1]);
  });

  it("of all zones removes all NoExecute taints, keeps NoSchedule, deletes no pods, and restarts the grace period on recovery", () => {
    const harness = new NodeHarness({ seed: "all", zones: [10, 10, 10] });
    for (let node = 0; node < 30; node++) harness.pod(node, { tolerations: tolerations(30) });
    harness.lead();
    harness.at(37, () => {
      for (let node = 0; node < 30; node++) harness.powerOff(node);
    });
    harness.at(147, () => {
      for (let node = 0; node < 30; node++) harness.powerOn(node);
    });
    harness.at(155, () => harness.powerOff(13));
    harness.run(100);
    expect(harness.lifecycle.zoneStates).toEqual(["FullDisruption", "FullDisruption", "FullDisruption"]);
    expect(harness.store.nodes.map((node) => node.taints.map((taint) => taint.effect).join())).toEqual(
      Array(30).fill("NoSchedule"),
    );
    // A few nodes are tainted before the controller sees that all zones are down. Each of the three zones can
    // taint one node immediately, and a second one if the zones are detected as down at different times.
    const escaped = tainted(harness).length;
    expect(escaped).toBeGreaterThan(0);
    expect(escaped).toBeLessThanOrEqual(6);
    harness.run(146);
    expect(harness.when("podDeleting")).toEqual([]);
    harness.run(300);
    const unknown = harness.when("node 13 Unknown").at(-1) as number;
    expect(unknown - 155).toBeGreaterThan(40);
    expect(unknown - 155).toBeLessThan(55.7);
  });
});

describe("a new leader", () => {
  it("restarts the grace period of every node", () => {
    const harness = new NodeHarness({ zones: [10] });
    harness.lead();
    harness.at(100, () => harness.powerOff(3));
    harness.at(120, () => harness.stopLeading());
    harness.at(137, () => harness.lead());
    harness.run(250);
    const unknown = harness.when("node 3 Unknown");
    expect(unknown).toHaveLength(1);
    expect((unknown[0] as number) - 137).toBeGreaterThan(50);
    expect((unknown[0] as number) - 137).toBeLessThan(55.2);
  });

  it("removes the taints of a lost zone and adds them again at the eviction rate, which restarts tolerations", () => {
    const harness = new NodeHarness({ seed: "kcm", zones: [12, 12, 12] });
    for (let node = 0; node < 12; node++) harness.pod(node, { tolerations: tolerations(60) });
    harness.lead();
    harness.at(63, () => {
      for (let node = 0; node < 12; node++) harness.powerOff(node);
    });
    harness.at(175, () => harness.stopLeading());
    harness.run(192);
    const had = harness.store.nodes.filter((node) => node.taints.length === 2).map((node) => node.id);
    expect(had.length).toBeGreaterThanOrEqual(5);
    harness.at(192.5, () => harness.lead());
    harness.run(193.4);
    // The new leader removes all NoExecute taints (within 51 ms on a real cluster) and adds them again at the
    // eviction rate. The rate limiter allows the first one immediately, so one node may already have it back.
    expect(harness.store.nodes.filter((node) => node.taints.length === 2).length).toBeLessThanOrEqual(1);
    harness.run(400);
    const again = harness.rows
      .filter(([at, what]) => at > 192.5 && /^node \d+ taints .*NoExecute/.test(what))
      .map(([at]) => at)
      .filter((at) => at > 193);
    for (const gap of gaps(again).slice(1)) expect(Math.abs(gap - 10.05)).toBeLessThan(0.2);
    const early = harness.when("podDeleting").filter((at) => at > 192.5 && at < 252.5);
    expect(early).toEqual([]);
  });
});

describe("a kubelet that reports Ready=False", () => {
  it("gets not-ready:NoSchedule immediately, while its pods stay Ready", () => {
    const harness = new NodeHarness({ zones: [10], requestUs: constant(5 * MILLISECOND) });
    const pod = harness.pod(4, { tolerations: tolerations(60) });
    harness.lead();
    // The test sets Ready=False directly in the API store. The kubelet is actually healthy, so it reverts the
    // condition with its next status update.
    harness.run(30);
    harness.at(30.1, () => harness.apply({ type: "nodeReady", node: 4, ready: "False" }));
    harness.run(30.3);
    expect(harness.when("node.kubernetes.io/not-ready:NoSchedule")).toHaveLength(1);
    expect(pod.ready).toBe(true);
    harness.run(60);
    const back = harness.when("node 4 True")[0] as number;
    expect(back - 30.1).toBeLessThan(10.5);
    expect(harness.store.node(4).taints).toEqual([]);
  });
});

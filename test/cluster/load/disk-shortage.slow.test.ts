/** Tests disks that fill up in a complete cluster. */

import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { expectRefusal } from "../refusal.ts";
import { compiledOf } from "../scenarios.ts";
import { cronJob, scenarioOf, started, workload } from "./growth-scenarios.ts";

const GIB = 2 ** 30;
const WRITER = "deployment/default/writer";
const WRITES = { of: WRITER, rate: "1Gi/min" };
const HOST = { volumes: [{ name: "data", hostPath: { path: "/data" } }] };
const SCRATCH = { volumes: [{ name: "scratch", emptyDir: { sizeLimit: "10Gi" } }] };

const minuteOf = ({ seconds }: { readonly seconds: number }): number => Math.floor(seconds / 60);

describe("a pod that fills its node's disk", () => {
  it("is evicted at 85 %, and the node refuses pods for five more minutes", () => {
    const objects = [workload("Deployment", "writer"), workload("Deployment", "other")];
    const scenario = scenarioOf({ workload: { objects, diskWrites: [WRITES] } }, 1, [{ used: "65%" }]);
    const { cluster, reports, finish } = started(scenario);
    const taintsAt = (minute: number): string[] => {
      cluster.sim.run(minute * MINUTE);
      return cluster.store.node(0).taints.map(({ key }) => key);
    };
    const tainted = ["node.kubernetes.io/disk-pressure"];
    expect([20, 21, 25, 26].map(taintsAt)).toEqual([[], tainted, tainted, []]);
    expect(finish()("diskEvictions")).toBe(2);
    expect(new Set(reports.map(minuteOf))).toEqual(new Set([20, 45]));
    expect(new Set(reports.map(({ of, cause }) => `${cause} ${of}`))).toEqual(
      new Set([`diskEviction ${WRITER}`]),
    );
    expect(reports[0]?.shortage?.holder).toMatchObject({ of: WRITER, requestBytes: 0, growsWith: "age" });
    expect((reports[0]?.shortage?.holder?.usedBytes ?? 0) / GIB).toBeCloseTo(20, 0);
  });

  it("through a hostPath has every pod evicted in turn, except for a critical one", () => {
    const objects = [
      workload("Deployment", "writer", {}, HOST),
      workload("StatefulSet", "other"),
      workload("DaemonSet", "agent"),
      workload("DaemonSet", "proxy", {}, { priorityClassName: "system-node-critical" }),
    ];
    const diskWrites = [{ ...WRITES, to: "hostPath" }];
    const { cluster, reports, finish } = started(
      scenarioOf({ workload: { objects, diskWrites } }, 1, [{ used: "75Gi" }]),
    );
    expect(finish()("diskEvictions")).toBe(3);
    expect(cluster.store.pods.filter(({ ready }) => ready).map((pod) => pod.workload)).toEqual([
      "daemonset/default/proxy",
    ]);
    for (const { shortage } of reports)
      expect(shortage?.holder).toMatchObject({ of: WRITER, isOnHost: true });
    // The DaemonSet tolerates the taint, so its pods are refused, with a back-off that doubles up to 15 minutes.
    const refused = reports.filter(({ of }) => of === "daemonset/default/agent");
    expect(refused.length).toBeGreaterThan(10);
    expect(refused.length).toBeLessThan(16);
  });

  it("taints its node again after a restore of etcd has removed the taint", () => {
    const steps = [{ backup: "etcd-dc-0" }, { wait: "9m" }, { restore: ["etcd-dc-0"] }];
    const spec = {
      controlPlane: { etcd: { members: { dc: 1 } } },
      actors: [{ name: "restore", at: "5m", do: steps }],
      workload: {
        objects: [workload("Deployment", "writer", {}, HOST)],
        diskWrites: [{ ...WRITES, to: "hostPath" }],
      },
    };
    const { cluster } = started(scenarioOf(spec, 1, [{ used: "75Gi" }]));
    cluster.sim.run(16 * MINUTE);
    expect(cluster.store.node(0).taints.map(({ key }) => key)).toEqual(["node.kubernetes.io/disk-pressure"]);
  });

  it("is named as the CronJob if its Jobs leave their data behind", () => {
    const diskWrites = [{ ...WRITES, of: "cronjob/default/backup", to: "hostPath" }];
    const objects = [cronJob("backup", {}, HOST)];
    const { reports, finish } = started(
      scenarioOf({ workload: { objects, diskWrites } }, 1, [{ used: "73%" }]),
    );
    expect(finish()("diskEvictions")).toBe(1);
    expect(reports[0]?.shortage?.holder).toMatchObject({ of: "cronjob/default/backup", isOnHost: true });
  });
});

describe("a pod that exceeds a storage limit", () => {
  it.each([
    ["emptyDir", {}, "emptyDir.sizeLimit", [10, 20]],
    ["emptyDir", { "ephemeral-storage": "8Gi" }, "resources.limits.ephemeral-storage", [8, 16]],
    ["writableLayer", { "ephemeral-storage": "12Gi" }, "resources.limits.ephemeral-storage", [12]],
    ["logs", { "ephemeral-storage": "1Gi" }, undefined, []],
  ])("in its %s with the limits %j is evicted without pressure", (to, limits, field, minutes) => {
    const objects = [workload("Deployment", "writer", { limits }, SCRATCH)];
    const scenario = scenarioOf({ horizon: "23m", workload: { objects, diskWrites: [{ ...WRITES, to }] } });
    const { cluster, reports, finish } = started(scenario);
    expect(finish()("storageLimitEvictions")).toBe(minutes.length);
    expect(reports.map((one) => [minuteOf(one), one.cause, one.detail, one.shortage?.limit?.field])).toEqual(
      minutes.map((minute) => [minute, "storageLimit", field, field]),
    );
    expect(cluster.store.node(0).taints).toEqual([]);
  });
});

describe("a disk that fills without any pod", () => {
  const objects = [workload("DaemonSet", "agent")];
  const disks = [
    { size: "50Gi", used: "40Gi" },
    { nodes: "*-1", growth: "30Gi/h" },
  ];

  it.each([
    [undefined, 5],
    [{ "nodefs.available": "10%" }, 10],
    [{ "nodefs.available": "1Gi", "imagefs.available": "1%" }, 18],
  ])("with the thresholds %j causes an eviction after %i minutes", (evictionHard, minute) => {
    const { cluster, reports, finish } = started(
      scenarioOf({ kubelet: { evictionHard }, workload: { objects } }, 2, disks),
    );
    expect(finish()("diskEvictions")).toBe(1);
    expect(reports.slice(0, 1).map((one) => [minuteOf(one), one.shortage])).toEqual([
      [minute, { resource: "ephemeral-storage" }],
    ]);
    expect(cluster.store.nodes.map(({ diskPressure }) => diskPressure)).toEqual([false, true]);
  });

  it.each([
    ["power", true],
    ["terminateInstance", false],
  ])("is after a failure of kind %s still full: %s", (kind, isFull) => {
    const failures = [{ kind, scope: { node: "dc-w-1" }, at: "20m", for: "2m" }];
    const { cluster, finish } = started(scenarioOf({ failures, workload: { objects } }, 2, disks));
    finish();
    expect(cluster.store.node(1)).toMatchObject({ ready: "True", diskPressure: isFull });
  });
});

describe("the settings of disks", () => {
  const objects = [
    workload("Deployment", "writer", {}, { volumes: [{ name: "a" }, { name: "b", emptyDir: {} }] }),
  ];

  it.each([
    [{ to: "hostPath" }, {}, "[0].to"],
    [{ to: "localVolume" }, {}, "[0].to"],
    [{ to: "emptyDir" }, {}, "[0].to"],
    [{ to: "emptyDir", volume: "c" }, {}, "[0].volume"],
    [{}, { nodes: "west-*" }, "disks[0].nodes"],
    [{}, { used: "101Gi" }, "topology.disks"],
    [{}, { used: 0.4 }, "disks[0].used"],
  ])("are refused for the write %j and the disk %j", (write, disk, path) => {
    const scenario = scenarioOf({ workload: { objects, diskWrites: [{ ...WRITES, ...write }] } }, 1, [disk]);
    expectRefusal(() => compiledOf(scenario), path);
  });

  it("need thresholds that leave some of the disk to use", () => {
    const scenario = scenarioOf({ kubelet: { evictionHard: { "nodefs.available": "20Gi" } } }, 1, [
      { size: "10Gi" },
    ]);
    expectRefusal(() => compiledOf(scenario), "kubelet.evictionHard");
  });

  it("assume a size for a pool without ephemeral-storage", () => {
    const scenario = scenarioOf({ workload: { objects, diskWrites: [WRITES] } });
    const { assumptions = [] } = compiledOf(scenario.replace(',"ephemeral-storage":"90Gi"', ""));
    expect(assumptions.map(({ text }) => text).join()).toContain("100Gi");
  });
});

import { describe, expect, it } from "vitest";
import type { FailureKindName } from "../../../src/base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../../src/base/failures/targets.ts";
import {
  lostProcessRows,
  whyComponentHasNoLeader,
  whyEtcdHasNoLeader,
} from "../../../src/cluster/results/conditions-leaders.ts";
import type { ActiveFailure } from "../../../src/cluster/results/failed-nodes.ts";
import { LeaderGaps } from "../../../src/cluster/results/leader-gaps.ts";
import { CONTROL_PLANE, conditionRow, failureModel, modelWith, seconds } from "../../hand-made.ts";

const active = (kind: FailureKindName, targets: FailureTarget[], atUs = 0): ActiveFailure => ({
  model: failureModel(kind, targets),
  targets,
  atUs,
});
const centre = (id: number): FailureTarget => ({ kind: "centre", centre: id });
const member = (id: number): FailureTarget => ({ kind: "etcdMember", member: id });
const scheduler = (id: number): FailureTarget => ({ kind: "scheduler", centre: id });

describe("why etcd has no leader", () => {
  const REACH = expect.stringMatching(/^2 of 3 .*reach/);

  it.each([
    [active("power", [centre(0), centre(2)]), "quorumLost", "2 of 3 members are down (a, c)"],
    [active("pause", [member(0), member(1)]), "quorumLost", "2 of 3 members are down (a, b)"],
    [active("power", [centre(0)]), "cutOff", REACH],
    [active("isolate", [centre(0), centre(1)]), "cutOff", REACH],
    [active("shutdown", [centre(0), centre(1)]), "cutOff", REACH],
    [active("crash", [member(0)]), "cutOff", REACH],
    [active("certificate", [centre(0), member(0), member(1)]), "expired", REACH],
    [active("certificate", [centre(0)]), "cutOff", REACH],
    [active("slow", [member(1), centre(0), member(2)]), "slowDisk", "etcd-b, etcd-c"],
  ])("after $model.kind of $targets is %s", (failure, cause, detail) => {
    expect(whyEtcdHasNoLeader(modelWith(), [failure], [0, 1, 2])).toEqual({ cause, detail });
  });

  it("says how many members need to be connected", () => {
    expect(
      whyEtcdHasNoLeader(modelWith(), [active("power", [centre(0)])], [0, 1, 2]).detail,
    ).toMatchSnapshot();
  });

  it("is a lost quorum if half of the voters are down, whatever the learners do", () => {
    expect(whyEtcdHasNoLeader(modelWith(), [active("power", [centre(0), centre(2)])], [0, 1])).toEqual({
      cause: "quorumLost",
      detail: "1 of 2 members is down (a)",
    });
  });

  it("is a lost quorum if the node of its only member is shut down", () => {
    const hosted = { etcd: { members: [{ centre: 3 }] }, hosts: [{ name: "cp", node: 0 }] };
    const model = modelWith({ controlPlane: { ...CONTROL_PLANE, ...hosted } });
    expect(whyEtcdHasNoLeader(model, [active("shutdown", [centre(0)])], [0]).cause).toBe("quorumLost");
    expect(whyEtcdHasNoLeader(model, [active("drain", [centre(0)])], [0]).cause).toBe("cutOff");
  });
});

describe("why the scheduler has no leader", () => {
  it.each([
    ["processesLost", [active("crash", [scheduler(0)]), active("power", [centre(1)])]],
    ["processesLost", [active("certificate", [scheduler(0)]), active("crash", [scheduler(1)])]],
    ["expired", [active("certificate", [scheduler(0), scheduler(1)]), active("drain", [centre(0)])]],
    ["noApi", [active("crash", [scheduler(0), { kind: "controllerManager", centre: 1 }])]],
    ["noApi", [active("power", [centre(0)]), active("crash", [{ kind: "controllerManager", centre: 1 }])]],
    ["slowDisk", [active("slow", [member(0)])]],
  ])("is %s in case %#", (cause, failures) => {
    expect(whyComponentHasNoLeader(modelWith(), failures, "kube-scheduler").cause).toBe(cause);
  });

  it("is reported from the first failure of the last instance, except for an ideal control plane", () => {
    const failures = [
      active("crash", [scheduler(0)], 1),
      ...[5, 9].map((at) => active("crash", [scheduler(1)], at)),
    ];
    expect(lostProcessRows(modelWith(), failures)).toMatchObject([
      { of: "kube-scheduler", amount: 1, fromUs: 5, untilUs: null },
    ]);
    expect(
      lostProcessRows(modelWith({ controlPlane: { ...CONTROL_PLANE, mode: "ideal" } }), failures),
    ).toEqual([]);
  });
});

describe("a period in which the scheduler has no leader", () => {
  /** The leader exits at 100s. A standby exits earlier, and the controller manager elects a leader meanwhile. */
  function gapsUntil(until: number | null): LeaderGaps {
    const gaps = new LeaderGaps();
    const why = () => ({ cause: "noApi", detail: "" }) as const;
    gaps.leaderElected("kube-scheduler", "a", 0);
    gaps.processExited("kube-scheduler/b", seconds(50), why);
    for (const at of [100, 101]) gaps.processExited("kube-scheduler/a", seconds(at), why);
    gaps.leaderElected("kube-controller-manager", "a", seconds(110));
    if (until !== null) for (const at of [until, 999]) gaps.leaderElected("kube-scheduler", "b", seconds(at));
    return gaps;
  }

  it.each<[number | null, [number, number | null][], boolean]>([
    [160, [], true],
    [159, [], false],
    [null, [], true],
    [200, [[50, 140]], true],
    [200, [[50, 141]], false],
    [200, [[160, null]], true],
    [200, [[159, null]], false],
    [159, [[0, 50]], false],
  ])(
    "until %s, with etcd leaderless in %j, lasts the 60s that are reported: %s",
    (until, etcd, isReported) => {
      const rows = etcd.map(([from, to]) => conditionRow("etcd", "noLeader", from, to));
      const row = conditionRow("kube-scheduler", "noLeader", 100, until, { cause: "noApi", unit: "members" });
      expect(gapsUntil(until).rows(seconds(1000), rows)).toEqual(isReported ? [row] : []);
    },
  );

  it("includes its start but not its end", () => {
    const isOpenAt = (at: number) => gapsUntil(160).isOpenAt("kube-scheduler", seconds(at));
    expect([99, 100, 159, 160].map(isOpenAt)).toEqual([false, true, true, false]);
    expect(gapsUntil(null).isOpenAt("kube-scheduler", seconds(999))).toBe(true);
    expect(gapsUntil(null).isOpenAt("kube-controller-manager", seconds(999))).toBe(false);
  });
});

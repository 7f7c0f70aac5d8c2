/** Tests what steps on etcd do to the members that the operator cannot reach. */

import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { conditionSentences } from "../../../src/report/condition-sentences.ts";
import { expectRefusal } from "../refusal.ts";
import { clusterOf } from "../scenarios.ts";
import { stretchedEtcd } from "./stretched-etcd.ts";

const FORCE = { forceNewCluster: "etcd-far-0" };
const BACKUP = { backup: "etcd-a-0" };
const RESTORE = { restore: ["etcd-far-0"] };
const FENCE = { fence: { of: "etcd", in: "city" } };
const ADD = { addMember: "etcd-a-0" };
const CUT = { kind: "isolate", scope: { centre: "far" }, at: "60s", for: "140s" };
const POWER = { kind: "power", scope: { site: "city" }, at: "60s", for: "90s" };

/** `steps` has the steps for each time in seconds. */
function run(failures: object[], steps: Record<number, object[]>) {
  const actors = Object.entries(steps).map(([at, list]) => ({ name: `at-${at}`, at: `${at}s`, do: list }));
  const data = [{ of: "etcd", writes: "10/s" }];
  const { cluster } = clusterOf(stretchedEtcd({ failures, actors, data }), 0, false);
  cluster.sim.run(300 * SECOND);
  const results = cluster.results(0);
  const rows = (name: string) => (results.conditions ?? []).filter(({ condition }) => condition === name);
  return {
    cluster,
    results,
    rows,
    quorums: rows("twoWriters").map((row) => [row.fromUs, row.untilUs].map((us) => us && us / SECOND)),
    refusal: rows("notRecovered")[0]?.detail,
    rpo: (of: string) => results.metrics.find((one) => one.metric === "rpo" && one.of === of)?.value,
  };
}

describe("the members that a recovery of etcd cannot reach", () => {
  it("keep their quorum until they reach the forced cluster, and their writes are lost", () => {
    const { quorums, rpo, results } = run([CUT], { 100: [FORCE] });
    expect(quorums).toEqual([[100, 200]]);
    expect(rpo("etcd/objects")).toBeGreaterThanOrEqual(100);
    expect(rpo("etcd")).toBeCloseTo(140, -1);
    expect(conditionSentences({ runs: [results] }, results.policy).join()).toContain(
      "two quorums for 1m 40s",
    );
  });

  it("form it when their power returns, unless they reach the forced cluster", () => {
    expect(run([POWER, CUT], { 100: [FORCE] }).quorums).toEqual([[150, 200]]);
    expect(run([POWER], { 100: [FORCE] }).quorums).toEqual([]);
  });

  it("ignore a restored cluster until addMember reaches one of them", () => {
    expect(run([POWER], { 50: [BACKUP], 100: [RESTORE] }).quorums).toEqual([[150, null]]);
    expect(run([CUT], { 50: [BACKUP], 100: [RESTORE, ADD] }).quorums).toEqual([[100, 200]]);
  });

  it("are stopped by a fence, before or after the recovery", () => {
    expect(run([POWER, CUT], { 100: [FENCE, FORCE] }).quorums).toEqual([]);
    expect(run([CUT], { 100: [FORCE], 120: [FENCE] }).quorums).toEqual([[100, 120]]);
  });
});

describe("a step on etcd", () => {
  it("starts a fenced member again with addMember", () => {
    const fence = { fence: { of: "etcd", in: "a" } };
    expect(run([POWER], { 100: [fence] }).cluster.etcd.memberUp(0)).toBe(false);
    expect(run([POWER], { 100: [fence, ADD] }).cluster.etcd.writableAt(0)).toBe(true);
    expect(run([POWER], { 100: [FENCE, FORCE, ADD] }).cluster.etcd.writableAt(0)).toBe(true);
  });

  it("adds every member that was left out with addMember: all", () => {
    const { cluster, results } = run([POWER], { 100: [FENCE, FORCE, { addMember: "all" }] });
    expect([0, 1, 2].map((member) => cluster.etcd.writableAt(member))).toEqual([true, true, true]);
    expect(results.runbooks?.[0]?.steps.at(-1)?.text).toMatchSnapshot();
  });

  it("is refused for what the operator can see", () => {
    expect(run([], { 100: [FORCE] }).refusal).toBe("etcd-far-0: etcd has a leader");
    const both = { restore: ["etcd-far-0", "etcd-a-0"] };
    expect(run([CUT], { 50: [BACKUP], 100: [both] }).refusal).toBe("etcd-a-0 cannot be reached");
  });

  it("restores the last backup that could get there", () => {
    expect(run([CUT], { 90: [BACKUP], 100: [RESTORE] }).refusal).toBe("no backup has reached etcd-far-0");
    expect(run([CUT], { 50: [BACKUP], 90: [BACKUP], 100: [FENCE, RESTORE] }).rpo("etcd")).toBeCloseTo(50, 0);
  });

  it("defragments a member only once it can be reached", () => {
    const { rows } = run([CUT], { 100: [{ defragment: { member: "etcd-far-0", for: "20s" } }] });
    expect(rows("defragmenting")[0]?.fromUs).toBeGreaterThanOrEqual(200 * SECOND);
  });

  it("cannot fence a location without members", () => {
    const actors = [{ name: "admin", at: "1m", do: [FENCE] }];
    expectRefusal(() => stretchedEtcd({ actors }, { far: 1 }), "fence.in");
  });
});

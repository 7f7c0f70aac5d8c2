/**
 * Tests the search for the shortest sequence of failures that violates an objective. A simple predicate
 * replaces the simulation, so that the correct answer is known.
 */
import { describe, expect, it } from "vitest";
import {
  type FailureTargets,
  findWorst,
  type ScheduledFailure,
} from "../../../src/assessment/worst-case/failure-schedules.ts";
import { MINUTE } from "../../../src/base/units/time.ts";

const PLACES: FailureTargets = {
  nodes: ["a", "b"].flatMap((centre) =>
    [0, 1].map((node) => ({ name: `${centre}-w-${node}`, rack: `${centre}-r1`, centre })),
  ),
  racks: [
    { name: "a-r1", centre: "a" },
    { name: "b-r1", centre: "b" },
  ],
  centres: ["a", "b"],
  etcdMembers: ["etcd-a-0", "etcd-b-0"],
  apiServers: ["kube-apiserver-a-0"],
};
const OPTIONS = { seed: "1", fromUs: MINUTE, toUs: 10 * MINUTE, tries: 200, maxFailures: 3, batch: 8 };

const search = (breaks: (failures: readonly ScheduledFailure[]) => boolean, seed = "1") =>
  findWorst(PLACES, { ...OPTIONS, seed }, async (schedules) => schedules.map(breaks));

describe("the shortest schedule that breaks a promise", () => {
  it("is one failure where one is enough, of the smallest thing and for the shortest time", async () => {
    const { worst } = await search((failures) => failures.some(({ kind }) => kind === "power"));
    expect(worst?.failures).toEqual([
      { kind: "power", scope: { node: expect.any(String) }, at: expect.any(String), for: "1m" },
    ]);
  });

  it("has two where it takes two, and no bystander", async () => {
    const both = (failures: readonly ScheduledFailure[]): boolean =>
      PLACES.etcdMembers.every((name) => failures.some(({ scope }) => scope.etcdMember === name));
    const { worst } = await search(both);
    expect(worst?.failures.map(({ scope }) => scope.etcdMember).sort()).toEqual(PLACES.etcdMembers);
  });

  it("is the same for the same seed, and none where nothing breaks the promise", async () => {
    const lost = (failures: readonly ScheduledFailure[]): boolean =>
      failures.some(({ scope }) => "centre" in scope);
    expect(await search(lost)).toEqual(await search(lost));
    expect(await search(() => false)).toEqual({ worst: undefined, tried: 600 });
  });
});

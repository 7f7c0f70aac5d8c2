import { describe, expect, it } from "vitest";
import { Lock } from "../../../src/cluster/applications/lock.ts";
import { partly, seconds } from "../../hand-made.ts";
import { threeMembers } from "./hand-made-members.ts";

/** Member a has last renewed a lock of 30s at 100s. It writes 200 bytes per second. */
function lockOf({ isInEtcd = false, failsafe = true } = {}) {
  const store = threeMembers();
  const etcd = { electedUs: -Infinity, restoredUs: -Infinity };
  const failsafeCheck = { everyUs: seconds(10), timeoutUs: seconds(2) };
  const settings = { isInEtcd, ttlUs: seconds(30), loopUs: seconds(10), lagBytesMax: 1000, failsafeCheck };
  const lock = new Lock(
    partly({ sim: store.sim, api: { etcdTimes: () => etcd } }),
    partly({ lock: settings, failsafe, writesPerSecond: 4, writeBytes: 50 }),
    store.members,
  );
  const updateAt = (second: number): void => {
    store.sim.now = seconds(second);
    lock.update(seconds(second));
  };
  lock.holder = store.a;
  updateAt(0);
  updateAt(100);
  return { ...store, lock, etcd, updateAt };
}

describe("a lock that is due to expire at 130s", () => {
  it.each([
    [true, "electedUs", 120, 150],
    [true, "electedUs", 130, 130],
    [false, "electedUs", 120, 130],
    [false, "restoredUs", 140, 170],
  ] as const)("(in etcd: %s) with %s at %ds is free at %ds", (isInEtcd, event, at, free) => {
    const { lock, a, b, etcd, updateAt } = lockOf({ isInEtcd });
    lock.lapses(a, seconds(130));
    updateAt(at);
    etcd[event] = seconds(at);
    expect([a, b, { ...b, cluster: 1 }].map((one) => lock.freeUs(one))).toEqual([0, seconds(free), 0]);
    lock.acquired();
    expect(lock.freeUs(b)).toBe(0);
  });

  it.each([
    [false, "stopped", 100, 150],
    [true, "stopped", 100, 130],
    [false, "cutOff", 110, 130],
    [false, "cutOff", 111, 150],
  ] as const)(
    "(in etcd: %s) for a member %s from 100s to 120s, after a renewal at %ds, is free at %ds",
    (isInEtcd, state, renewal, free) => {
      const { lock, a, b, updateAt, [state]: absent } = lockOf({ isInEtcd });
      absent.add(b);
      updateAt(100);
      updateAt(renewal);
      lock.holder = undefined;
      lock.lapses(a, seconds(130));
      absent.clear();
      updateAt(120);
      expect(lock.freeUs(b)).toBe(seconds(free));
    },
  );
});

it("a replica's lag counts from the last position that the primary could publish", () => {
  const { lock, a, b, cutOff, updateAt } = lockOf();
  cutOff.add(a);
  updateAt(100);
  updateAt(120);
  expect([95, 94].map((position) => lock.isLagging({ ...b, positionUs: seconds(position) }))).toEqual([
    false,
    true,
  ]);
});

describe("failsafe mode", () => {
  it.each([
    [true, 129, true],
    [true, 130, false],
    [false, 500, true],
  ])("(in etcd: %s) at %ds still lists a member lost at 100s: %s", (isInEtcd, at, isListed) => {
    const { lock, a, b, c, stopped, updateAt } = lockOf({ isInEtcd });
    stopped.add(c);
    updateAt(100);
    updateAt(at);
    expect([lock.admits(c), lock.passesFailsafe(a), lock.passesFailsafe(b)]).toEqual([
      isListed,
      !isListed,
      false,
    ]);
  });

  it.each([
    [false, 5, 20],
    [true, 5, 17],
    [true, 20, 2],
    [true, 33, 9],
  ])("(%s) lets a primary that lost the lock %ds ago step down in %ds", (failsafe, ago, left) => {
    const { lock, a, cutOff, updateAt } = lockOf({ failsafe });
    cutOff.add(a);
    updateAt(100);
    updateAt(100 + ago);
    expect(lock.stepDownUs(a, seconds(20))).toBe(seconds(left));
  });
});

/** Tests members and their disks under crashes, power failures, --force-new-cluster and restores. */
import { describe, expect, it } from "vitest";
import { constant, MS, modelOf, S, TestGroup } from "../groups.ts";

const KEY_COUNT = 12;

function keysAt(cluster: TestGroup, member: number): number {
  const outcome = cluster.group.member(member).store?.range({ type: "range", key: "k", rangeEnd: "l" });
  if (outcome?.type !== "range") throw new Error("no keys");
  return outcome.count;
}

describe("a member that crashes and restarts", () => {
  it("becomes ready again and catches up on the writes that it missed", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    cluster.put(cluster.leader, "k1");
    cluster.group.kill(follower);
    expect(cluster.group.member(follower).isUp).toBe(false);
    cluster.put(cluster.leader, "k2");
    cluster.group.startMember(follower);
    cluster.until("it is ready", () => cluster.group.member(follower).isReady);
    expect(keysAt(cluster, follower)).toBe(2);
    expect(cluster.group.member(follower).store?.digest()).toBe(
      cluster.group.member(cluster.leader).store?.digest(),
    );
  });

  it("has on disk the commit index of its last fsync, not of its last hard state", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.put(cluster.leader, "k1");
    cluster.run(50 * MS);
    const follower = cluster.follower();
    const before = cluster.group.member(follower).commitIndex;
    const [last] = cluster.group.member(follower).image.entries.slice(-1);
    expect(last?.index).toBe(before);
    expect(cluster.group.member(follower).image.hardState.commitIndex).toBe(before - 1);
  });

  it("treats everything that the backend committed as committed", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.put(cluster.leader, "k1");
    cluster.run(S);
    const follower = cluster.follower();
    const before = cluster.group.member(follower).commitIndex;
    cluster.group.kill(follower);
    expect(cluster.group.member(follower).commitIndex).toBe(before);
    expect(cluster.group.member(follower).appliedIndex).toBe(before);
  });

  it("remembers removed members when it rebuilds its state from the log", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.run(6 * S);
    const [leader, removed, other] = [cluster.leader, cluster.follower(0), cluster.follower(1)];
    cluster.group.kill(removed);
    cluster.run(10 * MS);
    expect(cluster.request(leader, { type: "memberRemove", member: removed }).outcome.type).toBe("members");
    for (let k = 0; k < 3; k++) cluster.put(leader, `k${k}`);
    const applied = cluster.group.member(other).appliedIndex;
    cluster.group.kill(other);
    // The killed member's disk does not yet record the latest commits, so its applied index goes back.
    expect(cluster.group.member(other).appliedIndex).toBeLessThan(applied);
    cluster.isolate(other);
    cluster.group.startMember(other);
    cluster.run(60 * MS);
    expect([...(cluster.group.member(other).store?.published ?? [])].sort()).toEqual([leader, other].sort());
  });

  it("keeps all acknowledged writes when all members lose power at once", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    for (let k = 0; k < KEY_COUNT; k++) cluster.put(k % 3, `k${k}`);
    for (let m = 0; m < 3; m++) cluster.group.powerOff(m);
    cluster.run(S);
    for (let m = 0; m < 3; m++) {
      cluster.group.powerOn(m);
      cluster.group.startMember(m);
    }
    cluster.untilReady();
    const { outcome } = cluster.request(0, { type: "range", key: "k", rangeEnd: "l" });
    expect(outcome).toMatchObject({ type: "range", count: KEY_COUNT });
  });

  it("recovers from a write that a power failure tore", () => {
    const model = modelOf(3);
    const slow = { ...model, costs: { ...model.costs, fsyncUs: constant(20 * MS) } };
    for (let seed = 0; seed < 6; seed++) {
      const cluster = new TestGroup(slow, `torn ${seed}`).untilReady();
      const follower = cluster.follower();
      const writes = Array.from({ length: 8 }, (_, k) =>
        cluster.send(cluster.leader, { type: "put", key: `k${k}`, value: "v" }),
      );
      cluster.run(15 * MS);
      const before = cluster.group.member(follower).image.entries.length;
      cluster.group.powerOff(follower);
      expect(cluster.group.member(follower).image.entries.length).toBeLessThanOrEqual(before);
      cluster.until("the other members have committed the writes", () =>
        writes.every(({ result }) => result !== undefined),
      );
      cluster.group.powerOn(follower);
      cluster.group.startMember(follower);
      cluster.until(
        "it has caught up",
        () => cluster.group.member(follower).isReady && keysAt(cluster, follower) === 8,
      );
    }
  });
});

describe("a single-member group", () => {
  it("advances its election timer by E-1 ticks at boot and elects itself", () => {
    const cluster = new TestGroup(modelOf(1));
    cluster.until("it leads", () => cluster.group.leader() === 0);
    // The bound allows one 100 ms tick for the boot. The election timeout is 10 to 19 ticks, and a single
    // member advances its timer by 9 ticks at boot, so at most 10 ticks remain.
    expect(cluster.world.now).toBeLessThanOrEqual(100 * MS + 10 * 100 * MS + 5 * MS);
  });

  it("responds to writes after its own fsync, and to reads without a round trip", () => {
    const cluster = new TestGroup(modelOf(1)).untilReady();
    cluster.put(0, "k");
    expect(cluster.put(0, "k").tookUs).toBe(1 * MS + 0.5 * MS + 1 * MS + 0.5 * MS + 1 * MS);
    expect(cluster.request(0, { type: "range", key: "k" }).tookUs).toBe(3 * MS);
  });

  it("loses no acknowledged write in a power failure", () => {
    const cluster = new TestGroup(modelOf(1)).untilReady();
    for (let k = 0; k < KEY_COUNT; k++) cluster.put(0, `k${k}`);
    cluster.group.powerOff(0);
    cluster.group.powerOn(0);
    cluster.group.startMember(0);
    cluster.untilReady();
    expect(keysAt(cluster, 0)).toBe(KEY_COUNT);
  });
});

describe("--force-new-cluster after a loss of quorum", () => {
  it("keeps the entries that the survivor knows to be committed and discards the rest", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const survivor = cluster.follower();
    for (let k = 0; k < KEY_COUNT; k++) cluster.put(cluster.leader, `k${k}`);
    cluster.run(S);
    // The survivor receives the last write's entry, but not the commit index that covers it.
    const other = cluster.follower(0) === survivor ? cluster.follower(1) : cluster.follower(0);
    const leader = cluster.leader;
    const last = cluster.send(leader, { type: "put", key: "k-last", value: "v" });
    cluster.until(
      "the entry is at the survivor",
      () => cluster.group.member(survivor).lastLogIndex > cluster.group.member(survivor).commitIndex,
      S,
      100,
    );
    cluster.partition(leader, survivor);
    cluster.partition(other, survivor);
    cluster.until("it is acknowledged", () => last.result !== undefined, S, 100);
    expect(last.completed.outcome.type).toBe("put");
    for (const member of [leader, other]) cluster.group.kill(member);
    cluster.run(S);
    cluster.group.kill(survivor);
    cluster.group.startMember(survivor, { forceNewCluster: true });
    cluster.until("it is ready", () => cluster.group.member(survivor).isReady);
    expect(keysAt(cluster, survivor)).toBe(KEY_COUNT);
    const { outcome } = cluster.request(survivor, { type: "memberList" });
    expect(outcome).toEqual({
      type: "members",
      members: [{ member: survivor, isLearner: false, isStarted: true }],
    });
    expect(cluster.put(survivor, "k-new").outcome.type).toBe("put");
  });

  it("waits a full election timeout, because the removals are not yet in effect at startup", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.put(cluster.leader, "k1");
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    cluster.run(100 * MS);
    const from = cluster.world.now;
    cluster.group.startMember(0, { forceNewCluster: true });
    cluster.until("it leads", () => cluster.group.leader() === 0);
    expect(cluster.world.now - from).toBeGreaterThanOrEqual(50 * MS + 10 * 100 * MS);
    expect(cluster.world.now - from).toBeLessThanOrEqual(50 * MS + 20 * 100 * MS);
  });

  it("lets a new member join as a learner and be promoted, after which both are needed for a quorum", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.put(cluster.leader, "k1");
    cluster.run(S);
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    cluster.group.startMember(0, { forceNewCluster: true });
    cluster.until("it is ready", () => cluster.group.member(0).isReady);
    expect(cluster.request(0, { type: "memberAdd", member: 1, isLearner: true }).outcome.type).toBe(
      "members",
    );
    cluster.group.startMember(1, { wiped: true });
    cluster.until(
      "the learner has caught up",
      () => cluster.group.member(1).isReady && keysAt(cluster, 1) === 1,
    );
    expect(cluster.request(0, { type: "memberPromote", member: 1 }).outcome.type).toBe("members");
    cluster.run(S);
    expect(cluster.group.member(1).isReady).toBe(true);
    cluster.group.kill(1);
    const stuck = cluster.send(0, { type: "put", key: "k2", value: "v" });
    cluster.run(3 * S);
    expect(stuck.result).toBeUndefined();
  });
});

describe("backups", () => {
  it("the database file lags by at most the backend commit interval of 100 ms", () => {
    const cluster = new TestGroup(modelOf(1)).untilReady();
    const acknowledged: { key: string; atUs: number }[] = [];
    for (let k = 0; k < 60; k++) {
      cluster.put(0, `k${k}`);
      acknowledged.push({ key: `k${k}`, atUs: cluster.world.now });
    }
    const backup = cluster.group.databaseFile(0);
    const lost = acknowledged.length - (backup.revision - 1);
    expect(lost).toBeGreaterThan(0);
    for (const { atUs } of acknowledged.slice(0, acknowledged.length - lost - 1))
      expect(atUs).toBeLessThan(cluster.world.now);
    const [oldest] = acknowledged.slice(acknowledged.length - lost);
    expect(cluster.world.now - (oldest?.atUs ?? 0)).toBeLessThanOrEqual(100 * MS);
  });

  it("a restored group has the backup's keys and revision, and none of the later writes", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    for (let k = 0; k < KEY_COUNT; k++) cluster.put(0, `k${k}`);
    cluster.run(S);
    const backup = cluster.group.databaseFile(1);
    expect(backup.revision).toBe(KEY_COUNT + 1);
    cluster.put(0, "k-after");
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    for (let m = 0; m < 3; m++) cluster.group.startMember(m, { restore: { backup, members: [0, 1, 2] } });
    cluster.untilReady();
    const { outcome, response } = cluster.request(2, { type: "range", key: "k", rangeEnd: "l" });
    expect(outcome).toMatchObject({ count: KEY_COUNT });
    expect(response.header.revision).toBe(KEY_COUNT + 1);
    cluster.put(2, "k-new");
    expect(cluster.group.member(0).store?.revision).toBe(KEY_COUNT + 2);
  });

  it("a backup restored to one member forms a single-member group", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.put(0, "k1");
    cluster.run(S);
    const backup = cluster.group.databaseFile(1);
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    cluster.group.startMember(2, { restore: { backup, members: [2] } });
    cluster.until("it is ready", () => cluster.group.member(2).isReady, 2 * S);
    expect(cluster.put(2, "k2").outcome.type).toBe("put");
  });
});

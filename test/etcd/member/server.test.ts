/**
 * Tests a server in its group (etcdserver/server.go in etcd 3.5): startup, publishing, snapshots and
 * membership changes.
 */
import { describe, expect, it } from "vitest";
import type { InternalEvent } from "../../../src/etcd/group-types.ts";
import type { EtcdModel } from "../../../src/etcd/model.ts";
import { constant, MS, modelOf, S, TestGroup } from "../groups.ts";

/**
 * Model settings with which a member takes a snapshot every 50 entries and keeps the 10 log entries before
 * it.
 */
const FREQUENT_SNAPSHOTS: Partial<EtcdModel> = { snapshotCount: 50, snapshotCatchUpEntries: 10 };

function writes(cluster: TestGroup, count: number, from = 0): void {
  for (let k = 0; k < count; k++) cluster.put(cluster.leader, `k${from + k}`);
}

function equalStores(cluster: TestGroup): boolean {
  const up = cluster.group.members.filter(({ store }) => store !== undefined);
  return new Set(up.map(({ store }) => store?.digest())).size === 1;
}

/**
 * Starts a cluster. Records the index of each snapshot that a member sends, and the members' internal events.
 */
function sentSnapshots(model: EtcdModel): {
  cluster: TestGroup;
  sent: number[];
  events: [number, InternalEvent][];
} {
  const sent: number[] = [];
  const events: [number, InternalEvent][] = [];
  const cluster = new TestGroup(model, "snapshots", {
    sent: (_, message) => {
      if (message.type === "InstallSnapshot") sent.push(message.snapshot.index);
    },
    internalEvent: (member, event) => events.push([member, event]),
  }).untilReady();
  return { cluster, sent, events };
}

describe("a starting process", () => {
  it("queues requests until it has published itself", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const [leader, follower] = [cluster.leader, cluster.follower()];
    const other = cluster.follower(1);
    for (const member of [leader, other]) cluster.group.kill(member);
    cluster.group.kill(follower);
    cluster.group.startMember(follower);
    cluster.run(200 * MS);
    const early = cluster.send(follower, { type: "range", key: "k", serializable: true });
    cluster.run(3 * S);
    expect(early.result).toBeUndefined();
    expect(cluster.group.member(follower).isReady).toBe(false);
    cluster.group.startMember(other);
    cluster.until("it is ready", () => cluster.group.member(follower).isReady);
    cluster.run(10 * MS);
    expect(early.completed.outcome.type).toBe("range");
  });

  it("advances its election timer by E-2 ticks once two peers are connected", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    cluster.run(S);
    const from = cluster.world.now;
    for (let m = 0; m < 3; m++) cluster.group.startMember(m);
    cluster.until("there is a leader", () => cluster.group.leader() !== undefined);
    // The boot takes 50 ms, and the peers connect within 200 ms. Each member then advances its election timer
    // by 8 ticks, so less than 12 ticks (1.2 s) remain of a timeout of 10 to 19 ticks. The sum is 1.45 s.
    expect(cluster.world.now - from).toBeLessThanOrEqual(1.45 * S);
  });

  it("does not advance its election timer with only one peer", () => {
    const advanced: number[] = [];
    const cluster = new TestGroup(modelOf(3), "a", {
      internalEvent: (member, event) => event === "timerAdvanced" && advanced.push(member),
    }).untilReady();
    expect(advanced.sort()).toEqual([0, 1, 2]);
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    advanced.length = 0;
    for (let m = 0; m < 2; m++) cluster.group.startMember(m);
    cluster.until("both are ready", () => cluster.group.member(0).isReady && cluster.group.member(1).isReady);
    cluster.run(6 * S);
    expect(advanced).toEqual([]);
  });

  it("applies the entries that it knows to be committed without waiting for a leader", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    writes(cluster, 5);
    cluster.run(S);
    const follower = cluster.follower();
    const before = cluster.group.member(follower).appliedIndex;
    for (let m = 0; m < 3; m++) cluster.group.kill(m);
    cluster.group.startMember(follower);
    cluster.run(60 * MS);
    expect(cluster.group.member(follower).appliedIndex).toBe(before);
    expect(cluster.group.member(follower).store?.revision).toBe(6);
  });
});

describe("snapshots", () => {
  it("are taken after snapshotCount entries, and the log retains the catch-up entries", () => {
    const { cluster, events } = sentSnapshots(modelOf(3, FREQUENT_SNAPSHOTS));
    writes(cluster, 60);
    expect(
      events
        .filter(([, event]) => event === "snapshotTaken")
        .map(([member]) => member)
        .sort(),
    ).toEqual([0, 1, 2]);
    const { log, snapshot } = cluster.group.member(cluster.leader).server?.loop.node ?? {};
    expect(snapshot?.index).toBe(51);
    expect(log?.firstIndex).toBe(51 - 10 + 1);
  });

  it("in memory compact the log until the next restart, and leave the disk alone", () => {
    const { cluster } = sentSnapshots(modelOf(3, { memorySnapshotCount: 100, snapshotCatchUpEntries: 10 }));
    writes(cluster, 110);
    const { server, image } = cluster.group.member(cluster.leader);
    expect(server?.loop.node.log.firstIndex).toBe(101 - 10 + 1);
    expect([image.snapshot, image.entries[0]?.index]).toEqual([undefined, 1]);
  });

  it("are not sent to a follower that can catch up from the log", () => {
    const { cluster, sent } = sentSnapshots(modelOf(3, FREQUENT_SNAPSHOTS));
    const follower = cluster.follower();
    writes(cluster, 45);
    cluster.group.kill(follower);
    writes(cluster, 8, 45);
    cluster.group.startMember(follower);
    cluster.until("it has caught up", () => cluster.group.member(follower).isReady && equalStores(cluster));
    expect(sent).toEqual([]);
  });

  it("sent to a lagging follower contain the currently applied state", () => {
    const { cluster, sent, events } = sentSnapshots(modelOf(3, FREQUENT_SNAPSHOTS));
    const follower = cluster.follower();
    cluster.group.kill(follower);
    writes(cluster, 130);
    const applied = cluster.group.member(cluster.leader).appliedIndex;
    expect(cluster.group.member(cluster.leader).server?.loop.node.snapshot?.index).toBeLessThan(applied);
    cluster.group.startMember(follower);
    cluster.until("it has caught up", () => cluster.group.member(follower).isReady && equalStores(cluster));
    expect(sent).toEqual([applied]);
    expect(events).toContainEqual([follower, "snapshotInstalled"]);
    cluster.run(S);
    writes(cluster, 5, 130);
    cluster.run(S);
    expect(equalStores(cluster)).toBe(true);
    // Crash the follower again, to check that it can restart from the snapshot that it installed.
    cluster.group.powerOff(follower);
    cluster.group.powerOn(follower);
    cluster.group.startMember(follower);
    cluster.until("it is back", () => cluster.group.member(follower).isReady && equalStores(cluster));
    expect(cluster.group.member(follower).store?.revision).toBe(136);
  });

  it("block compaction while they are in flight and for 30 s afterwards", () => {
    const { cluster, sent } = sentSnapshots(modelOf(3, FREQUENT_SNAPSHOTS));
    const follower = cluster.follower();
    const firstIndex = (): number =>
      cluster.group.member(cluster.leader).server?.loop.node.log.firstIndex ?? 0;
    cluster.group.kill(follower);
    writes(cluster, 130);
    cluster.group.startMember(follower);
    cluster.until("it is ready", () => cluster.group.member(follower).isReady);
    expect(sent.length).toBe(1);
    const before = firstIndex();
    writes(cluster, 120, 130);
    expect(firstIndex()).toBe(before);
    cluster.run(31 * S);
    writes(cluster, 60, 250);
    expect(firstIndex()).toBeGreaterThan(before);
  });

  it("stop blocking compaction when their recipient is removed", () => {
    const model = modelOf(3, { ...FREQUENT_SNAPSHOTS, strictReconfigCheck: false });
    const { cluster, sent } = sentSnapshots(model);
    const follower = cluster.follower();
    const leader = cluster.leader;
    const firstIndex = (): number => cluster.group.member(leader).server?.loop.node.log.firstIndex ?? 0;
    cluster.group.kill(follower);
    writes(cluster, 130);
    cluster.group.startMember(follower);
    cluster.until("a snapshot is in flight", () => sent.length > 0);
    cluster.partition(leader, follower);
    cluster.request(leader, { type: "memberRemove", member: follower });
    const before = firstIndex();
    writes(cluster, 120, 130);
    expect(firstIndex()).toBeGreaterThan(before);
  });

  it("leave either the old or the new state if the recipient crashes at any point", () => {
    const model = modelOf(3, FREQUENT_SNAPSHOTS);
    for (let ms = 0; ms < 24; ms += 2) {
      const { cluster, sent } = sentSnapshots({
        ...model,
        costs: { ...model.costs, fsyncUs: constant(8 * MS) },
      });
      const follower = cluster.follower();
      cluster.group.kill(follower);
      writes(cluster, 65);
      cluster.group.startMember(follower);
      cluster.until("a snapshot is in flight", () => sent.length > 0);
      cluster.run(ms * MS);
      if (ms % 4 === 0) cluster.group.kill(follower);
      else {
        cluster.group.powerOff(follower);
        cluster.group.powerOn(follower);
      }
      cluster.group.startMember(follower);
      cluster.until("it has caught up", () => cluster.group.member(follower).isReady && equalStores(cluster));
    }
  });

  it("keep the stores equal when applying takes time", () => {
    const model = modelOf(3, FREQUENT_SNAPSHOTS);
    const cluster = new TestGroup({ ...model, costs: { ...model.costs, applyUs: 300 } }).untilReady();
    const waiting = Array.from({ length: 80 }, (_, k) =>
      cluster.send(k % 3, { type: "put", key: `k${k}`, value: "v" }),
    );
    cluster.until("all are answered", () => waiting.every(({ result }) => result !== undefined));
    cluster.run(S);
    expect(cluster.group.member(0).store?.revision).toBe(81);
    expect(equalStores(cluster)).toBe(true);
  });
});

describe("membership", () => {
  it("a new member starts empty as a learner, catches up and is promoted", () => {
    const cluster = new TestGroup(modelOf(3, FREQUENT_SNAPSHOTS, [{ joinsLater: true }])).untilReady();
    writes(cluster, 130);
    cluster.run(6 * S);
    const leader = cluster.leader;
    const added = cluster.request(leader, { type: "memberAdd", member: 3, isLearner: true }).outcome;
    expect(added).toMatchObject({ members: [{}, {}, {}, { member: 3, isLearner: true, isStarted: false }] });
    // Verbatim from etcd.
    expect(cluster.request(leader, { type: "memberPromote", member: 3 }).outcome).toMatchObject({
      message: "etcdserver: can only promote a learner member which is in sync with leader",
    });
    cluster.group.startMember(3);
    cluster.until("it is ready", () => cluster.group.member(3).isReady);
    expect(equalStores(cluster)).toBe(true);
    // Send the promotion to a follower. It must forward the request, because only the leader knows whether
    // the learner has caught up.
    const follower = cluster.follower();
    const promoted = cluster.request(follower, { type: "memberPromote", member: 3 }).outcome;
    expect(promoted).toMatchObject({
      members: [{}, {}, {}, { member: 3, isLearner: false, isStarted: true }],
    });
    expect(cluster.put(3, "k").outcome.type).toBe("put");
  });

  it("a second learner, a duplicate member, an unknown member and the promotion of a voter are rejected", () => {
    const cluster = new TestGroup(modelOf(3, {}, [{ joinsLater: true }, { joinsLater: true }])).untilReady();
    cluster.run(6 * S);
    const { leader } = cluster;
    cluster.request(leader, { type: "memberAdd", member: 3, isLearner: true });
    const message = (request: Parameters<TestGroup["request"]>[1]): unknown => {
      const { outcome } = cluster.request(leader, request);
      return outcome.type === "error" ? outcome.message : outcome.type;
    };
    // Verbatim from etcd.
    expect(message({ type: "memberAdd", member: 4, isLearner: true })).toBe(
      "etcdserver: too many learner members in cluster",
    );
    expect(message({ type: "memberAdd", member: 0, isLearner: true })).toBe(
      "etcdserver: member ID already exist",
    );
    expect(message({ type: "memberRemove", member: 4 })).toBe("etcdserver: member not found");
    expect(message({ type: "memberPromote", member: 0 })).toBe(
      "etcdserver: can only promote a learner member",
    );
  });

  it("the strict check requires a quorum that has started and has been connected for 5 s", () => {
    const cluster = new TestGroup(modelOf(3, {}, [{ joinsLater: true }, { joinsLater: true }])).untilReady();
    const { leader } = cluster;
    const add = (member: number): unknown => {
      const { outcome } = cluster.request(leader, { type: "memberAdd", member, isLearner: false });
      return outcome.type === "error" ? outcome.message : outcome.type;
    };
    expect(add(3)).toBe("etcdserver: unhealthy cluster");
    cluster.run(6 * S);
    expect(add(3)).toBe("members");
    // Only three of the four voters have started and are connected. Adding a fifth is still allowed, because
    // three are a quorum of five.
    expect(add(4)).toBe("members");
    const { outcome } = cluster.request(leader, { type: "memberRemove", member: cluster.follower() });
    // Verbatim from etcd.
    expect(outcome).toMatchObject({
      message: "etcdserver: re-configuration failed due to not enough started members",
    });
    // A member that never started may be removed.
    expect(cluster.request(leader, { type: "memberRemove", member: 4 }).outcome.type).toBe("members");
  });

  it("a removed member exits after a second, and again after each restart", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.run(6 * S);
    const [leader, follower] = [cluster.leader, cluster.follower()];
    expect(cluster.request(leader, { type: "memberRemove", member: follower }).outcome.type).toBe("members");
    cluster.run(900 * MS);
    expect(cluster.group.member(follower).isUp).toBe(true);
    cluster.run(200 * MS);
    expect(cluster.group.member(follower).isUp).toBe(false);
    expect(cluster.put(leader, "k").outcome.type).toBe("put");
    cluster.group.startMember(follower);
    cluster.run(3 * S);
    expect(cluster.group.member(follower).isUp).toBe(false);
  });

  it("a removed leader keeps leading until it exits, and then another is elected", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.run(6 * S);
    const { leader } = cluster;
    cluster.request(leader, { type: "memberRemove", member: leader });
    cluster.until(
      "another member leads",
      () => cluster.group.leader() !== undefined && cluster.leader !== leader,
      10 * S,
    );
    expect(cluster.group.member(leader).isUp).toBe(false);
    expect(cluster.put(cluster.leader, "k").outcome.type).toBe("put");
  });

  it("a member that lost its disk can be removed and added again under the same number", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    writes(cluster, 10);
    cluster.run(6 * S);
    const [leader, follower] = [cluster.leader, cluster.follower()];
    cluster.group.kill(follower);
    cluster.run(100 * MS);
    cluster.request(leader, { type: "memberRemove", member: follower });
    cluster.run(6 * S);
    expect(
      cluster.request(leader, { type: "memberAdd", member: follower, isLearner: true }).outcome.type,
    ).toBe("members");
    cluster.group.startMember(follower, { wiped: true });
    cluster.until("it is ready", () => cluster.group.member(follower).isReady);
    cluster.run(3 * S);
    expect(cluster.group.member(follower).isUp).toBe(true);
    expect(equalStores(cluster)).toBe(true);
    expect(cluster.request(leader, { type: "memberPromote", member: follower }).outcome.type).toBe("members");
  });

  it("an empty member with a reused number does not campaign before a leader contacts it", () => {
    const cluster = new TestGroup({ ...modelOf(3), preVote: false, strictReconfigCheck: false }).untilReady();
    writes(cluster, 5);
    const [leader, follower] = [cluster.leader, cluster.follower()];
    const { term } = cluster.group.member(leader);
    cluster.group.kill(follower);
    cluster.request(leader, { type: "memberRemove", member: follower });
    cluster.request(leader, { type: "memberAdd", member: follower, isLearner: false });
    cluster.isolate(follower);
    cluster.group.startMember(follower, { wiped: true });
    cluster.run(10 * S);
    expect(cluster.group.member(follower).role).toBe("follower");
    expect(cluster.group.member(follower).term).toBe(0);
    cluster.rejoin(follower);
    cluster.until("it is ready", () => cluster.group.member(follower).isReady);
    expect(cluster.leader).toBe(leader);
    expect(cluster.group.member(follower).term).toBe(term);
    expect(equalStores(cluster)).toBe(true);
  });
});

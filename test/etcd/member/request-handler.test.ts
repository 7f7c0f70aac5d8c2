/**
 * Tests a member's client API (v3_server.go and v3rpc in etcd 3.5): reads, writes, leases, watches and
 * errors. The one-way delay is 1 ms.
 */
import { describe, expect, it } from "vitest";
import { NOT_PRIMARY } from "../../../src/etcd/member/api-errors.ts";
import { ETCD_LIMITS } from "../../../src/etcd/model.ts";
import type { ResponseBody, WatchResponse } from "../../../src/etcd/requests.ts";
import { constant, MS, modelOf, type PendingCall, S, TestGroup } from "../groups.ts";

const TIMEOUT_US = 7 * S;

function errorOf(outcome: ResponseBody): string {
  return outcome.type === "error" ? `${outcome.code}: ${outcome.message}` : outcome.type;
}

function outcomeOf(waiting: PendingCall): string {
  return waiting.result === undefined ? "none" : errorOf(waiting.completed.outcome);
}

describe("request latency", () => {
  it("a write on the leader takes the client round trip, the handling time, and a follower round trip with its fsync", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const leader = cluster.leader;
    cluster.put(leader, "k");
    expect(cluster.put(leader, "k").tookUs).toBe((1 + 0.5 + (1 + 1 + 1) + 0.5 + 1) * MS);
  });

  it("a write on a follower takes one more round trip, to the leader", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    cluster.put(follower, "k");
    expect(cluster.put(follower, "k").tookUs).toBe((1 + 0.5 + 1 + (1 + 1 + 1) + 1 + 0.5 + 1) * MS);
  });

  it("a linearizable read takes the same trips without the fsync, and a serializable read takes none between members", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const [leader, follower] = [cluster.leader, cluster.follower()];
    for (const member of [leader, follower]) cluster.put(member, "k");
    expect(cluster.request(leader, { type: "range", key: "k" }).tookUs).toBe((1 + 0.5 + 2 + 0.5 + 1) * MS);
    expect(cluster.request(follower, { type: "range", key: "k" }).tookUs).toBe(
      (1 + 0.5 + 1 + 2 + 1 + 0.5 + 1) * MS,
    );
    expect(cluster.request(follower, { type: "range", key: "k", serializable: true }).tookUs).toBe(3 * MS);
  });

  it("writes that arrive during an fsync share the next one, so ten writes complete in three batches", () => {
    const model = modelOf(3);
    const cluster = new TestGroup({
      ...model,
      costs: { ...model.costs, fsyncUs: constant(20 * MS) },
    }).untilReady();
    const leader = cluster.leader;
    cluster.put(leader, "k");
    const writes = Array.from({ length: 10 }, (_, k) =>
      cluster.send(leader, { type: "put", key: `k${k}`, value: "v" }),
    );
    cluster.until("all are answered", () => writes.every(({ result }) => result !== undefined));
    const ends = new Set(writes.map(({ endUs }) => endUs));
    // The writes complete in three batches. The leader sends the first write alone, and the other nine
    // together after its fsync. A follower starts an fsync as soon as the first of those nine arrives, so the
    // remaining eight need a third fsync.
    expect(ends.size).toBe(3);
  });
});

describe("linearizable reads", () => {
  it("that arrive during a round are served together by the next", () => {
    let rounds = 0;
    const cluster = new TestGroup(modelOf(3), "reads", {
      sent: (_, message) => {
        if (message.type === "ReadIndex") rounds++;
      },
    }).untilReady();
    const follower = cluster.follower();
    cluster.put(follower, "k");
    rounds = 0;
    const reads = Array.from({ length: 20 }, () => cluster.send(follower, { type: "range", key: "k" }));
    cluster.until("all are served", () => reads.every(({ result }) => result !== undefined), S, 100);
    expect(rounds).toBe(2);
  });

  it("time out on an isolated leader, which still serves stale serializable reads", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const old = cluster.leader;
    cluster.put(old, "k", "before");
    cluster.isolate(old);
    const read = cluster.send(old, { type: "range", key: "k" });
    cluster.until("another member leads", () => cluster.leader !== old);
    cluster.put(cluster.leader, "k", "after");
    const stale = cluster.request(old, { type: "range", key: "k", serializable: true });
    expect(stale.outcome).toMatchObject({ type: "range", kvs: [{ value: "before" }] });
    cluster.run(8 * S);
    expect(outcomeOf(read)).toBe("Unavailable: etcdserver: request timed out");
    expect(read.completed.tookUs).toBeGreaterThanOrEqual(TIMEOUT_US);
    expect(read.completed.tookUs).toBeLessThan(TIMEOUT_US + 10 * MS);
  });

  it("fail if the leader changes during their round, and succeed afterwards", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    cluster.put(cluster.leader, "k");
    cluster.run(200 * MS);
    const follower = cluster.follower();
    cluster.put(follower, "k");
    cluster.group.kill(cluster.leader);
    const read = cluster.send(follower, { type: "range", key: "k" });
    cluster.until("there is a leader", () => cluster.group.leader() !== undefined);
    cluster.run(50 * MS);
    expect(outcomeOf(read)).toBe("Unavailable: etcdserver: leader changed");
    expect(cluster.request(follower, { type: "range", key: "k" }).outcome.type).toBe("range");
  });
});

describe("writes without a working leader", () => {
  it("are held while no leader is known and proposed once there is one", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    const leader = cluster.leader;
    cluster.put(follower, "k");
    cluster.group.kill(leader);
    cluster.until(
      "the follower knows no leader",
      () => cluster.group.member(follower).leader === undefined,
      5 * S,
    );
    const write = cluster.send(follower, { type: "put", key: "held", value: "v" });
    cluster.until("there is a leader", () => cluster.group.leader() !== undefined);
    cluster.run(50 * MS);
    expect(outcomeOf(write)).toBe("put");
  });

  it("are silently lost if forwarded to a dead leader, and time out", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const [leader, follower] = [cluster.leader, cluster.follower()];
    cluster.put(follower, "k");
    cluster.group.kill(leader);
    cluster.run(10 * MS);
    const write = cluster.send(follower, { type: "put", key: "lost", value: "v" });
    cluster.until("there is a leader", () => cluster.group.leader() !== undefined);
    cluster.run(S);
    expect(outcomeOf(write)).toBe("none");
    expect(cluster.put(follower, "other").outcome.type).toBe("put");
    cluster.run(TIMEOUT_US);
    expect(errorOf(write.completed.outcome)).toMatch(/^Unavailable: etcdserver: request timed out/);
    expect(write.completed.tookUs).toBeGreaterThanOrEqual(TIMEOUT_US);
    expect(write.completed.tookUs).toBeLessThan(TIMEOUT_US + 10 * MS);
    expect(cluster.request(follower, { type: "range", key: "lost" }).outcome).toMatchObject({ count: 0 });
  });

  it("fail after 7 s with a context deadline if still held, or with a timeout if already proposed", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const [leader, follower] = [cluster.leader, cluster.follower()];
    cluster.put(follower, "k");
    for (let m = 0; m < 3; m++) if (m !== follower) cluster.group.kill(m);
    expect(leader).not.toBe(follower);
    cluster.run(5 * MS);
    const proposed = cluster.send(follower, { type: "put", key: "a", value: "v" });
    cluster.until(
      "the follower knows no leader",
      () => cluster.group.member(follower).leader === undefined,
      5 * S,
    );
    const held = cluster.send(follower, { type: "put", key: "b", value: "v" });
    cluster.run(TIMEOUT_US + 10 * MS);
    expect(outcomeOf(proposed)).toBe("Unavailable: etcdserver: request timed out");
    expect(outcomeOf(held)).toBe("DeadlineExceeded: context deadline exceeded");
    expect(held.completed.tookUs).toBe(TIMEOUT_US + (2 + 1 + 0.5 + 0.5 + 1) * MS);
  });

  it('time out with "connection lost" on a leader that lost its followers', () => {
    const cluster = new TestGroup({ ...modelOf(3), checkQuorum: false }).untilReady();
    const leader = cluster.leader;
    cluster.put(leader, "k");
    for (let m = 0; m < 3; m++) if (m !== leader) cluster.group.kill(m);
    const write = cluster.send(leader, { type: "put", key: "a", value: "v" });
    cluster.run(TIMEOUT_US + 10 * MS);
    // Verbatim from etcd.
    expect(outcomeOf(write)).toBe(
      "Unavailable: etcdserver: request timed out, possibly due to connection lost",
    );
  });

  it('time out with "previous leader failure" on the new leader', () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const leader = cluster.leader;
    for (let m = 0; m < 3; m++) if (m !== leader) cluster.put(m, "k");
    cluster.group.kill(leader);
    cluster.run(10 * MS);
    const writes = new Map(
      cluster.group.members
        .filter(({ isUp }) => isUp)
        .map(({ number }) => [number, cluster.send(number, { type: "put", key: "x", value: "v" })]),
    );
    cluster.until("there is a leader", () => cluster.group.leader() !== undefined);
    const winner = cluster.leader;
    cluster.run(TIMEOUT_US + 10 * MS);
    // Verbatim from etcd.
    for (const [member, write] of writes)
      expect(outcomeOf(write)).toBe(
        `Unavailable: etcdserver: request timed out${member === winner ? ", possibly due to previous leader failure" : ""}`,
      );
  });

  it("are not proposed if the client disconnects while they are held", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    cluster.put(follower, "k");
    const others = [0, 1, 2].filter((member) => member !== follower);
    for (const member of others) cluster.group.kill(member);
    cluster.until(
      "the follower knows no leader",
      () => cluster.group.member(follower).leader === undefined,
      5 * S,
    );
    cluster.send(follower, { type: "put", key: "given-up", value: "v" }, 20 * MS);
    const patient = cluster.send(follower, { type: "put", key: "kept", value: "v" });
    cluster.run(S);
    for (const member of others) cluster.group.startMember(member);
    cluster.until("there is a leader", () => cluster.group.leader() !== undefined);
    cluster.run(S);
    expect(outcomeOf(patient)).toBe("put");
    expect(cluster.request(follower, { type: "range", key: "given-up" }).outcome).toMatchObject({ count: 0 });
  });
});

describe("leadership transfer", () => {
  it("returns after one tick even if the new leader is elected sooner", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const [leader, target] = [cluster.leader, cluster.follower()];
    cluster.put(leader, "k");
    const from = cluster.world.now;
    const move = cluster.send(leader, { type: "moveLeader", target });
    cluster.until("it leads", () => cluster.group.member(target).role === "leader", S, 100);
    // The 10 ms cover the client's request to the leader, half of the request handling time, the TimeoutNow
    // message to the target, and one round of voting with two fsyncs.
    expect(cluster.world.now - from).toBeLessThan(10 * MS);
    cluster.until("it returns", () => move.result !== undefined);
    expect(move.completed.tookUs).toBe((1 + 0.5 + 100 + 0.5 + 1) * MS);
  });

  it("rejects the leader's own proposals and silently drops forwarded ones", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const [leader, target, other] = [cluster.leader, cluster.follower(0), cluster.follower(1)];
    for (const member of [leader, other]) cluster.put(member, "k");
    // The partition keeps the target from receiving anything, so the transfer stays in progress until the
    // leader aborts it after one election timeout (10 ticks).
    cluster.partition(leader, target);
    const move = cluster.send(leader, { type: "moveLeader", target });
    cluster.run(10 * MS);
    const own = cluster.send(leader, { type: "put", key: "a", value: "v" });
    const forwarded = cluster.send(other, { type: "put", key: "b", value: "v" });
    cluster.run(100 * MS);
    expect(outcomeOf(own)).toBe("Unknown: raft proposal dropped");
    cluster.run(2 * S);
    expect(outcomeOf(forwarded)).toBe("none");
    expect(cluster.put(leader, "c").outcome.type).toBe("put");
    cluster.run(TIMEOUT_US);
    // Verbatim from etcd.
    expect(outcomeOf(move)).toBe("Unavailable: etcdserver: request timed out, leader transfer took too long");
    expect(outcomeOf(forwarded)).toMatch(/request timed out/);
  });

  it("is accepted only by the leader and only for a voter", () => {
    const cluster = new TestGroup(modelOf(3, {}, [{ isLearner: true }])).untilReady();
    const [leader, follower] = [cluster.leader, cluster.follower()];
    expect(errorOf(cluster.request(follower, { type: "moveLeader", target: follower }).outcome)).toBe(
      "FailedPrecondition: etcdserver: not leader",
    );
    expect(errorOf(cluster.request(leader, { type: "moveLeader", target: 3 }).outcome)).toBe(
      "FailedPrecondition: etcdserver: bad leader transferee",
    );
  });
});

describe("the API of a learner", () => {
  it("serves status and serializable reads, and rejects everything else", () => {
    const cluster = new TestGroup(modelOf(3, {}, [{ isLearner: true }])).untilReady();
    cluster.put(0, "k");
    // Verbatim from etcd.
    const refused = "Unavailable: etcdserver: rpc not supported for learner";
    expect(cluster.request(3, { type: "status" }).outcome).toMatchObject({ type: "status", isLearner: true });
    expect(cluster.request(3, { type: "range", key: "k", serializable: true }).outcome).toMatchObject({
      count: 1,
    });
    for (const request of [
      { type: "range", key: "k" },
      { type: "put", key: "k", value: "v" },
      { type: "memberList" },
      { type: "leaseGrant", ttl: 10, id: 7 },
    ] as const)
      expect(errorOf(cluster.request(3, request).outcome)).toBe(refused);
  });
});

describe("leases", () => {
  it("a lease gets its full TTL plus an election timeout after a leader change", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const old = cluster.leader;
    const { outcome } = cluster.request(old, { type: "leaseGrant", ttl: 5, id: 7 });
    expect(outcome).toEqual({ type: "lease", id: 7, ttl: 5 });
    cluster.request(old, { type: "put", key: "k", value: "v", lease: 7 });
    cluster.run(4 * S);
    const other = cluster.follower();
    cluster.put(other, "x");
    cluster.group.kill(old);
    cluster.until(
      "another member leads",
      () => cluster.group.leader() !== undefined && cluster.leader !== old,
    );
    const from = cluster.world.now;
    cluster.until("the key is gone", () => cluster.group.member(other).store?.get("k") === undefined, 10 * S);
    const livedUs = cluster.world.now - from;
    expect(livedUs).toBeGreaterThanOrEqual(6 * S);
    // The lease lasts 6 s: its TTL of 5 s plus the election timeout. The leader checks for expired leases
    // every 500 ms, and the bound allows another 50 ms to commit the revocation.
    expect(livedUs).toBeLessThanOrEqual(6.5 * S + 50 * MS);
  });

  it("a follower forwards keep-alives to the leader, and without them the lease and its keys expire", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    cluster.request(cluster.leader, { type: "leaseGrant", ttl: 2, id: 7 });
    cluster.request(cluster.leader, { type: "put", key: "k", value: "v", lease: 7 });
    for (let s = 0; s < 4; s++) {
      cluster.run(S);
      expect(cluster.request(follower, { type: "leaseKeepAlive", id: 7 }).outcome).toEqual({
        type: "lease",
        id: 7,
        ttl: 2,
      });
    }
    expect(cluster.request(follower, { type: "leaseTimeToLive", id: 7 }).outcome).toEqual({
      type: "lease",
      id: 7,
      ttl: 1,
    });
    cluster.run(3 * S);
    expect(cluster.request(follower, { type: "range", key: "k" }).outcome).toMatchObject({ count: 0 });
    expect(errorOf(cluster.request(follower, { type: "leaseKeepAlive", id: 7 }).outcome)).toBe(
      "NotFound: etcdserver: requested lease not found",
    );
    expect(cluster.request(cluster.leader, { type: "leaseTimeToLive", id: 7 }).outcome).toMatchObject({
      ttl: -1,
    });
  });

  it("a leader that is blocked on its disk stops confirming its leadership after the request timeout", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const { leader } = cluster;
    cluster.request(leader, { type: "leaseGrant", ttl: 60, id: 7 });
    cluster.group.setFsync(leader, constant(30 * S));
    cluster.send(leader, { type: "put", key: "k", value: "v" });
    cluster.run(S);
    // This read occupies the read loop for 7 s. The keep-alive's own round would end another 7 s later.
    cluster.send(leader, { type: "range", key: "k" });
    cluster.run(S);
    const { outcome, tookUs } = cluster.request(leader, { type: "leaseKeepAlive", id: 7 });
    expect(outcome).toEqual(NOT_PRIMARY);
    expect(tookUs).toBeGreaterThanOrEqual(7 * S);
    expect(tookUs).toBeLessThan(7 * S + 10 * MS);
  });

  it("the member assigns an id to a lease without one", () => {
    const cluster = new TestGroup(modelOf(1)).untilReady();
    const ids = [0, 1].map(() => {
      const { outcome } = cluster.request(0, { type: "leaseGrant", ttl: 5, id: 0 });
      return outcome.type === "lease" ? outcome.id : 0;
    });
    expect(new Set([0, ...ids]).size).toBe(3);
  });
});

describe("space and load limits", () => {
  it("a member over its quota raises the alarm and rejects puts until space is freed and the alarm is cleared", () => {
    const cluster = new TestGroup({ ...modelOf(3), quotaBytes: 200_000 }).untilReady();
    const leader = cluster.leader;
    let refused = 0;
    for (let k = 0; k < 40 && refused === 0; k++) {
      const { outcome } = cluster.request(leader, { type: "put", key: `k${k}`, value: "v", bytes: 10_000 });
      if (outcome.type === "error") refused = k;
    }
    expect(refused).toBeGreaterThan(10);
    const full = "ResourceExhausted: etcdserver: mvcc: database space exceeded";
    expect(errorOf(cluster.put(cluster.follower(), "small").outcome)).toBe(full);
    const alarms = cluster.request(leader, {
      type: "alarm",
      action: "get",
      alarm: "nospace",
      member: leader,
    }).outcome;
    expect(alarms.type === "alarm" && alarms.members.includes(leader)).toBe(true);
    expect(cluster.request(leader, { type: "deleteRange", key: "k", rangeEnd: "l" }).outcome.type).toBe(
      "deleteRange",
    );
    const { response } = cluster.request(leader, { type: "range", key: "k" });
    expect(
      cluster.request(leader, { type: "compact", revision: response.header.revision }).outcome.type,
    ).toBe("compact");
    for (let m = 0; m < 3; m++)
      expect(cluster.request(m, { type: "defragment" }).outcome.type).toBe("defragmented");
    expect(errorOf(cluster.put(leader, "small").outcome)).toBe(full);
    for (let m = 0; m < 3; m++)
      cluster.request(leader, { type: "alarm", action: "deactivate", alarm: "nospace", member: m });
    expect(cluster.put(leader, "small").outcome.type).toBe("put");
  });

  it("requests are rejected while the apply gap exceeds its limit", () => {
    const model = modelOf(1, { applyGapMax: 5 });
    const cluster = new TestGroup({ ...model, costs: { ...model.costs, applyUs: 20 * MS } }).untilReady();
    const writes: PendingCall[] = [];
    for (let k = 0; k < 60; k++) {
      writes.push(cluster.send(0, { type: "put", key: `k${k}`, value: "v" }));
      cluster.run(2 * MS);
    }
    cluster.until("all are answered", () => writes.every(({ result }) => result !== undefined));
    const outcomes = writes.map(outcomeOf);
    expect(outcomes).toContain("ResourceExhausted: etcdserver: too many requests");
    const written = outcomes.filter((outcome) => outcome === "put").length;
    expect(written).toBeGreaterThan(5);
    expect(cluster.group.member(0).store?.revision).toBe(written + 1);
    expect(cluster.put(0, "later").outcome.type).toBe("put");
    expect(ETCD_LIMITS.applyGapMax).toBe(5000);
  });

  it("a request larger than 1.5 MiB is rejected before it is proposed", () => {
    const cluster = new TestGroup(modelOf(1)).untilReady();
    const { outcome } = cluster.request(0, { type: "put", key: "k", value: "v", bytes: 1.5 * 1024 * 1024 });
    expect(errorOf(outcome)).toBe("InvalidArgument: etcdserver: request is too large");
  });
});

describe("watches", () => {
  it("receive past and then new changes, each once and in order", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    for (let k = 0; k < 3; k++) cluster.put(cluster.leader, "k", `${k}`);
    const seen: string[] = [];
    cluster.client.watch(cluster.group.hostOf(follower), { type: "watch", key: "k", startRevision: 2 }, S, {
      created: () => seen.push("created"),
      events: ({ events }: WatchResponse) => seen.push(...events.map(({ kv }) => kv.value)),
      ended: () => seen.push("ended"),
    });
    cluster.run(300 * MS);
    for (let k = 3; k < 6; k++) cluster.put(cluster.leader, "k", `${k}`);
    cluster.run(300 * MS);
    expect(seen).toEqual(["created", "0", "1", "2", "3", "4", "5"]);
  });

  it("end when their member's process exits", () => {
    const cluster = new TestGroup(modelOf(3)).untilReady();
    const follower = cluster.follower();
    let ended = "";
    cluster.client.watch(cluster.group.hostOf(follower), { type: "watch", key: "k", startRevision: 0 }, S, {
      events: () => undefined,
      ended: (end) => {
        ended = end.type;
      },
    });
    cluster.run(100 * MS);
    cluster.group.kill(follower);
    cluster.run(100 * MS);
    expect(ended).toBe("connection");
  });
});

/**
 * Checks the metrics of an etcd study on clusters that are simple enough to calculate the expected values by
 * hand.
 */
import { describe, expect, it } from "vitest";
import { CONSTANT_STUDY, isCensored, metric, runStudy } from "./support.ts";

const WRITERS = "  clients: [{ name: w, pause: 50ms, failover: false }]\n";

describe("a group without events", () => {
  const run = runStudy(`${CONSTANT_STUDY}${WRITERS}`);

  it("elects one leader during the warm-up and has no outage", () => {
    expect(run.elections.map(({ cause, before }) => [cause, before])).toEqual([["first", null]]);
    for (const name of ["elections", "falseElections", "leaderChanges", "campaigns", "terms", "leaderless"]) {
      expect(metric(run, name), name).toBe(0);
    }
    expect(metric(run, "writeOutage", "clients")).toBe(0);
    for (const client of ["w-a", "w-b", "w-c"]) expect(metric(run, "answered", `client/${client}`)).toBe(1);
  });

  it("has a write latency of handling time, fsync and one round trip on the leader, and one more round trip on a follower", () => {
    const leader = run.elections[0]?.leader ?? "";
    for (const client of ["a", "b", "c"]) {
      const median = metric(run, "latencyP50", `client/w-${client}`) ?? 0;
      // A write on the leader takes 22.2 ms: 0.2 ms for the client's round trip, 1 ms of handling, 20 ms for
      // the round trip to a follower and 1 ms for the follower's fsync. A write on a follower takes another
      // 20 ms round trip to the leader.
      const expected = leader === `${client}-0` ? 22.2 : 42.2;
      expect(Math.abs(median - expected), `w-${client} ${median}`).toBeLessThan(1);
    }
  });

  it("repeats the same run, and differs in another replication", () => {
    expect(runStudy(`${CONSTANT_STUDY}${WRITERS}`)).toEqual(run);
    expect(runStudy(`${CONSTANT_STUDY}${WRITERS}`, 1).digest).not.toBe(run.digest);
  });
});

describe("a leader that is killed", () => {
  const run = runStudy(`${CONSTANT_STUDY}${WRITERS}  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 5s }
    - { name: crash, kind: crash, scope: { leader: true }, at: 20s, for: 10s }
`);
  const crash = run.occurrences.find(({ event }) => event === "crash");

  it("is replaced in a needed election one to two election timeouts later", () => {
    const last = run.elections.at(-1);
    expect(last).toMatchObject({ cause: "needed", before: "a-0" });
    const tookS = ((last?.atUs ?? 0) - 20_000_000) / 1e6;
    expect(tookS).toBeGreaterThan(0.8);
    expect(tookS).toBeLessThan(2.2);
    expect(metric(run, "leaderless")).toBeCloseTo(tookS, 6);
    expect(last?.leaderlessUs).toBe(crash?.leaderUs);
    expect([metric(run, "elections"), metric(run, "falseElections"), metric(run, "leaderChanges")]).toEqual([
      1, 0, 1,
    ]);
  });

  it("had been elected by a transfer, which is recorded as such", () => {
    const transfers = run.elections.filter(({ atUs }) => atUs > 4_000_000 && atUs < 10_000_000);
    // The list is empty if a-0 won the first election, because no transfer was needed then.
    expect(transfers.every(({ cause, leader }) => cause === "transfer" && leader === "a-0")).toBe(true);
    expect(run.occurrences[0]).toMatchObject({ event: "lead", refusal: "" });
  });

  it("causes an outage for its own clients until it restarts, and for others until the new leader's first write", () => {
    expect(crash).toMatchObject({ target: "a-0", atUs: 20_000_000, endedUs: 30_000_000 });
    const own = metric(run, "outage", "client/w-a") ?? 0;
    expect(own).toBeGreaterThan(10);
    expect(own).toBeLessThan(11);
    const toWrite = metric(run, "timeToWrite", "event/crash") ?? 0;
    expect(toWrite).toBeGreaterThan((crash?.leaderUs ?? 0) / 1e6);
    // The write outage is measured from the last successful write before the crash, and `timeToWrite` from
    // the crash itself. The outage can therefore be longer by the client's 50 ms pause plus one write.
    const outage = metric(run, "writeOutage", "clients") ?? 0;
    expect(outage - toWrite).toBeGreaterThan(-0.05);
    expect(outage - toWrite).toBeLessThan(0.15);
    expect(metric(run, "writeOutageLongest", "clients")).toBe(outage);
  });
});

describe("a permanent loss of quorum", () => {
  const run = runStudy(`${CONSTANT_STUDY}${WRITERS}  events:
    - { name: power, kind: power, scope: { members: [a-0, b-0] }, at: 25s }
`);

  it("gives metrics that are marked as lower bounds", () => {
    expect(metric(run, "leaderless")).toBe(15);
    expect(isCensored(run, "writeOutageLongest", "clients")).toBe(true);
    expect(metric(run, "timeToWrite", "event/power")).toBe(15);
    expect(isCensored(run, "timeToWrite", "event/power")).toBe(true);
    expect(isCensored(run, "timeToLeader", "event/power")).toBe(true);
    expect(metric(run, "lostWrites", "clients")).toBeUndefined();
  });
});

describe("an unnecessary election", () => {
  const run = runStudy(`${CONSTANT_STUDY}${WRITERS}  etcd: { preVote: false }
  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 5s }
    - { name: away, kind: isolate, scope: { member: c-0 }, at: 20s, for: 8s }
`);

  it("is recognised when an isolated member returns with a higher term and deposes a healthy leader", () => {
    const after = run.elections.filter(({ atUs }) => atUs > 20_000_000);
    expect(after.length).toBeGreaterThan(0);
    expect(after.every(({ cause }) => cause === "unnecessary")).toBe(true);
    expect(metric(run, "falseElections")).toBe(after.length);
    expect(metric(run, "campaigns")).toBeGreaterThan(after.length);
  });

  it("does not happen with pre-vote", () => {
    const baseline = runStudy(`${CONSTANT_STUDY}${WRITERS}  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 5s }
    - { name: away, kind: isolate, scope: { member: c-0 }, at: 20s, for: 8s }
`);
    expect([metric(baseline, "elections"), metric(baseline, "falseElections")]).toEqual([0, 0]);
  });
});

describe("reads", () => {
  const READERS = `  clients:
    - { name: w, centre: a, endpoint: a-0, pause: 100ms, failover: false }
    - { name: lin, centre: c, op: linearizableRead, endpoint: c-0, pause: 100ms, failover: false }
    - { name: ser, centre: c, op: serializableRead, endpoint: c-0, pause: 100ms, failover: false }
  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 5s }
    - { name: away, kind: isolate, scope: { member: c-0 }, at: 20s, for: 5s }
`;
  const run = runStudy(`${CONSTANT_STUDY}${READERS}`);

  it("on an isolated member fail if linearizable, and return stale data if serializable", () => {
    expect(metric(run, "linearizableReadOutage", "clients")).toBeGreaterThan(5);
    expect(metric(run, "serializableReadOutage", "clients")).toBe(0);
    expect(metric(run, "answered", "client/ser")).toBe(1);
    const oldest = metric(run, "staleAgeMax", "client/ser") ?? 0;
    // The isolated member serves stale data for the 5 s of the partition, and then until the leader's next
    // TCP retransmission reaches it.
    expect(oldest).toBeGreaterThan(4.7);
    expect(oldest).toBeLessThan(9);
    expect(metric(run, "staleReads", "client/ser")).toBeGreaterThan(0.1);
    expect(metric(run, "writeOutage", "clients")).toBe(0);
  });

  it("take a round trip to the leader only if they are linearizable", () => {
    expect(metric(run, "latencyP50", "client/lin")).toBeGreaterThan(20);
    expect(metric(run, "latencyP50", "client/ser")).toBeCloseTo(1.2, 1);
  });
});

describe("a forced recovery", () => {
  const LOSS = `  clients: [{ name: w, centre: a, every: 4ms }]
  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 3s }
    - { name: copy, kind: backup, scope: { member: c-0 }, at: 4s }
    - { name: partition, kind: isolate, scope: { member: c-0 }, at: 6s }
    - { name: power, kind: power, scope: { members: [a-0, b-0] }, after: { event: partition } }
    - { name: again, kind: forceNewCluster, scope: { member: c-0 }, after: { event: partition, delay: 3s } }
  network:
    centres: [a, b, c]
    withinCentre: 100us
    links: [{ between: [a, b], oneWay: 1ms }, { between: [a, c], oneWay: 20ms }, { between: [b, c], oneWay: 20ms }]
`;
  const still = CONSTANT_STUDY.replace(/ {2}network:\n(?: {4}.*\n)*/, "")
    .replace("warmUp: 10s", "warmUp: 3s")
    .replace("horizon: 40s", "horizon: 13s");

  it("loses the acknowledged writes that were in flight, about five for a 20 ms link at 250 writes per second", () => {
    const run = runStudy(`${still}${LOSS}`);
    expect(metric(run, "lostWrites", "clients")).toBeGreaterThanOrEqual(3);
    expect(metric(run, "lostWrites", "clients")).toBeLessThanOrEqual(6);
    // The lost writes are those that were in flight to c-0, so none is much older than the link's delay of 20
    // ms.
    expect(metric(run, "lostAge", "clients")).toBeGreaterThan(8);
    expect(metric(run, "lostAge", "clients")).toBeLessThanOrEqual(20.5);
    expect(run.elections.at(-1)).toMatchObject({ leader: "c-0", cause: "needed" });
  });

  it("from a backup loses the writes after that backup", () => {
    const text = `${still}${LOSS}`.replace("kind: forceNewCluster,", "kind: restore, from: copy,");
    const run = runStudy(text);
    // The backup is 2 s older than the failure, so about 2 × 250 = 500 writes are lost. The writes that were
    // still in flight to c-0 when it was backed up are lost too.
    expect(metric(run, "lostWrites", "clients")).toBeGreaterThan(480);
    expect(metric(run, "lostWrites", "clients")).toBeLessThan(540);
    expect(metric(run, "lostAge", "clients")).toBeGreaterThan(1990);
    expect(metric(run, "lostAge", "clients")).toBeLessThan(2150);
  });

  it("also loses the writes to an old majority that returns without reaching it", () => {
    const text = `${still}${LOSS}`
      .replace("[a-0, b-0] },", "[a-0, b-0] }, for: 8s,")
      .replace("horizon: 13s", "horizon: 22s");
    const run = runStudy(text);
    expect(run.conditions).toContainEqual(expect.objectContaining({ condition: "twoWriters", fromUs: 14e6 }));
    expect(metric(run, "lostWrites", "clients")).toBeGreaterThan(300);
    const healed = runStudy(text.replace("at: 6s", "at: 6s, for: 6s"));
    expect(metric(healed, "lostWrites", "clients")).toBeLessThanOrEqual(6);
  });

  it("loses nothing if the links stay up, because data in flight still arrives", () => {
    const text = `${still}${LOSS}`.replace(
      "kind: isolate, scope: { member: c-0 }, at: 6s",
      "kind: backup, scope: { member: c-0 }, at: 6s",
    );
    expect(metric(runStudy(text), "lostWrites", "clients")).toBe(0);
  });
});

describe("membership changes", () => {
  it("a learner joins, is promoted once it has the log, and another member is removed", () => {
    const text = CONSTANT_STUDY.replace(
      "members: { a: 1, b: 1, c: 1 }",
      `members:
    - { name: a-0, centre: a }
    - { name: b-0, centre: b }
    - { name: c-0, centre: c }
    - { name: c-1, centre: c, learner: true, joinsLater: true }`,
    );
    const run = runStudy(`${text}${WRITERS}  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 5s }
    - { name: add, kind: addMember, scope: { member: c-1 }, at: 12s }
    - { name: promote, kind: promote, scope: { member: c-1 }, after: { event: add } }
    - { name: remove, kind: removeMember, scope: { member: c-0 }, at: 25s }
`);
    const [, add, promote, remove] = run.occurrences;
    for (const one of [add, promote, remove]) {
      expect(one?.refusal, one?.event).toBe("");
      expect(one?.doneUs, one?.event).not.toBeNull();
    }
    // Adding the learner succeeds at once. The promotion takes longer, because the simulated operator has to
    // retry it every second until the learner has caught up.
    expect(promote?.doneUs).toBeGreaterThan(add?.doneUs ?? 0);
    // Client w-c uses only the removed member and does not fail over, so it has an outage. Client w-a has
    // none.
    expect(metric(run, "outage", "client/w-c")).toBeGreaterThan(10);
    expect(metric(run, "outage", "client/w-a")).toBe(0);
  });

  it("a promotion without a quorum keeps failing until the horizon", () => {
    const text = CONSTANT_STUDY.replace(
      "members: { a: 1, b: 1, c: 1 }",
      "members: [{ name: a-0, centre: a }, { name: b-0, centre: b }, { name: c-0, centre: c, learner: true }]",
    );
    const run = runStudy(`${text}  events:
    - { name: power, kind: power, scope: { members: [a-0, b-0] }, at: 20s }
    - { name: promote, kind: promote, scope: { member: c-0 }, at: 25s }
`);
    expect(run.occurrences[1]).toMatchObject({ event: "promote", doneUs: null });
    expect(run.occurrences[1]?.refusal).not.toBe("");
  });
});

describe("events", () => {
  it("with a random time to failure recur only after the previous occurrence ends", () => {
    const run = runStudy(`${CONSTANT_STUDY.replace("horizon: 40s", "horizon: 5m")}  events:
    - { name: crash, kind: crash, scope: { eachMember: true }, timeToFailure: { exponential: { mean: 1m } }, for: { uniform: { min: 2s, max: 6s } } }
`);
    expect(run.occurrences.length).toBeGreaterThan(5);
    for (const member of ["a-0", "b-0", "c-0"]) {
      const own = run.occurrences.filter(({ target }) => target === member);
      for (const [index, { atUs, endedUs }] of own.entries()) {
        const before = own[index - 1];
        if (before !== undefined) expect(atUs).toBeGreaterThan(before.endedUs ?? Number.POSITIVE_INFINITY);
        if (endedUs !== null) expect(endedUs - atUs).toBeGreaterThanOrEqual(2_000_000);
      }
    }
    expect(metric(run, "occurrences", "event/crash/a-0")).toBe(
      run.occurrences.filter(({ target }) => target === "a-0").length,
    );
  });

  it("that slow down a disk or a link have no effect after they end", () => {
    const slow = (event: string) =>
      runStudy(`${CONSTANT_STUDY}  clients: [{ name: w, centre: a, pause: 50ms }]
  events:
    - { name: lead, kind: moveLeader, scope: { member: a-0 }, at: 5s }
    - ${event}
`);
    const baseline =
      metric(slow("{ kind: start, scope: { member: a-0 }, at: 15s }"), "latencyP50", "client/w") ?? 0;
    // The slow disks last for 8 of the 30 measured seconds, so they raise the 99th percentile latency but not
    // the median.
    const disk = slow("{ kind: slow, scope: { members: [a-0, b-0, c-0] }, fsync: 60ms, at: 15s, for: 8s }");
    expect(metric(disk, "latencyP50", "client/w")).toBeCloseTo(baseline, 3);
    expect(metric(disk, "latencyP99", "client/w")).toBeGreaterThan(baseline + 55);
    const slowLink = slow("{ kind: slow, scope: { between: [a, b] }, oneWay: 100ms, at: 15s, for: 8s }");
    // Only the link from the leader to b-0 is slow. The leader still commits through c-0, so latency hardly
    // changes.
    expect(metric(slowLink, "latencyP99", "client/w")).toBeLessThan(baseline + 30);
    const both = slow("{ kind: slow, scope: { link: { from: a, to: b } }, loss: 100%, at: 15s, for: 8s }");
    expect(metric(both, "answered", "client/w")).toBe(1);
  });
});

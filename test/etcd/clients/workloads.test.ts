import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { type ClientRecord, History, outcomeClass } from "../../../src/etcd/clients/client-record.ts";
import {
  ConcurrentWriters,
  LatencyProbe,
  OpenLoopWriter,
  retryWriter,
  SequentialReader,
} from "../../../src/etcd/clients/workloads.ts";
import type { ErrorCode, Request } from "../../../src/etcd/requests.ts";
import { LeaseHolder } from "../../../tools/fuzz/clients/lease-holder.ts";
import { MixedClient } from "../../../tools/fuzz/clients/mixed-client.ts";
import { Watcher } from "../../../tools/fuzz/clients/watcher.ts";
import { type Behaviour, DELAY_US, FakeNetwork, plainOutcome, respondingAfter } from "./fake-members.ts";

const SECOND = 1_000_000;
const FIRST = { member: 0, host: 0 };
const SECOND_MEMBER = { member: 1, host: 1 };

function brief(record: ClientRecord): string {
  const took = record.endUs === undefined ? "in flight" : record.endUs - record.startUs;
  return `${record.startUs} ${record.op} ${record.value} ${took} ${record.ok ? "ok" : record.error}`;
}

describe("writers and readers", () => {
  it("the retry writer waits 10 ms after a success and 5 ms after a 200 ms timeout", () => {
    let isUnresponsive = false;
    const world = new FakeNetwork({
      answer: (request) => (isUnresponsive ? undefined : { afterUs: 1000, outcome: plainOutcome(request) }),
    });
    const history = new History();
    const options = { client: "P->m1", sink: history, target: FIRST, timeoutUs: 200_000 };
    const writer = retryWriter(world.client, options);
    world.later(20_000, () => {
      isUnresponsive = true;
    });
    world.later(300_000, () => {
      isUnresponsive = false;
    });
    world.later(440_000, () => writer.stop());
    world.simulation.run(SECOND);
    expect(history.records.map(brief)).toEqual([
      "0 put P->m1:0 5000 ok",
      "15000 put P->m1:1 3000 ok",
      "28000 put P->m1:2 200000 timeout",
      "233000 put P->m1:3 200000 timeout",
      "438000 put P->m1:4 5000 ok",
    ]);
    expect(writer.isFinished).toBe(true);
  });

  it("a refused connection is retried after the pause, and the write counts as failed", () => {
    const world = new FakeNetwork({ dial: "refuse" });
    const history = new History();
    retryWriter(world.client, { client: "w", sink: history, target: FIRST, timeoutUs: 200_000 });
    world.simulation.run(20_000);
    expect(history.records.map(brief)).toEqual([
      "0 put w:0 1000 refused",
      "6000 put w:1 1000 refused",
      "12000 put w:2 1000 refused",
      "18000 put w:3 1000 refused",
    ]);
    expect(history.records.map(outcomeClass)).toEqual(["failed", "failed", "failed", "failed"]);
  });

  it("a reset leaves the outcome of the write unknown", () => {
    const world = new FakeNetwork({
      answer: (_request, _number, link) => {
        link.closeRemotely("reset");
        return undefined;
      },
    });
    const history = new History();
    const writer = retryWriter(world.client, {
      client: "w",
      sink: history,
      target: FIRST,
      timeoutUs: 200_000,
    });
    world.later(1, () => writer.stop());
    world.simulation.run(SECOND);
    expect(history.records.map((record) => [record.error, outcomeClass(record)])).toEqual([
      ["reset", "unknown"],
    ]);
  });

  it("an open-loop writer keeps its schedule while it gets no responses", () => {
    const world = new FakeNetwork({ answer: () => undefined });
    const history = new History();
    const writer = new OpenLoopWriter(world.client, {
      client: "dense",
      sink: history,
      target: FIRST,
      timeoutUs: 2 * SECOND,
      intervalUs: 20_000,
      count: 150,
    });
    world.simulation.run(SECOND);
    expect(history.records.every((record) => record.endUs === undefined)).toBe(true);
    expect(writer.isFinished).toBe(false);
    world.simulation.run(10 * SECOND);
    expect(history.records.map((record) => [record.startUs, record.endUs, record.error])).toEqual(
      Array.from({ length: 150 }, (_, n) => [20_000 * n, 20_000 * n + 2 * SECOND, "timeout"]),
    );
    expect(writer.isFinished).toBe(true);
  });

  it("concurrent writers each have their own name, key and connection, and do not pause", () => {
    const world = new FakeNetwork(respondingAfter(1000));
    const history = new History();
    const writers = new ConcurrentWriters(world.client, {
      client: "P->m1",
      sink: history,
      target: FIRST,
      timeoutUs: SECOND,
      writers: 3,
      pauseAfterFailureUs: 5000,
    });
    world.later(31_000, () => writers.stop());
    world.simulation.run(SECOND);
    // A writer's first write takes 5 ms, including the TCP handshake, and its later writes take 3 ms. Each of
    // the three writers therefore starts ten writes, at 0, 5, 8, ..., 29 ms, before it is stopped at 31 ms.
    expect(history.records).toHaveLength(3 * 10);
    expect([...new Set(history.records.map((record) => record.key))]).toEqual([
      "P->m1#0",
      "P->m1#1",
      "P->m1#2",
    ]);
    expect(world.sockets).toHaveLength(3);
  });

  it("a latency probe measures each operation and marks those without a response", () => {
    let requestCount = 0;
    const world = new FakeNetwork({
      answer: (request) => {
        requestCount++;
        return requestCount === 3
          ? undefined
          : { afterUs: 100 * requestCount, outcome: plainOutcome(request) };
      },
    });
    let finishedUs = 0;
    const probe = new LatencyProbe(world.client, {
      client: "probe",
      target: FIRST,
      op: "ser",
      count: 5,
      timeoutUs: SECOND,
      done: () => {
        finishedUs = world.now;
      },
    });
    world.simulation.run(5 * SECOND);
    expect(probe.latenciesUs).toEqual([4100, 2200, -1, 4 * DELAY_US + 400, 2500]);
    expect(finishedUs).toBe(4100 + 2200 + SECOND + 5000 + 4400 + 2500);
    expect(world.arrivals.every(({ request }) => request.type === "range" && request.serializable)).toBe(
      true,
    );
  });

  it("a reader sends linearizable or serializable reads of one key", () => {
    const world = new FakeNetwork(respondingAfter(0));
    const history = new History();
    const common = { sink: history, target: FIRST, timeoutUs: SECOND, pauseAfterOkUs: 0, count: 2 };
    for (const isSerializable of [true, false]) {
      const client = `reader ${isSerializable}`;
      new SequentialReader(world.client, {
        ...common,
        client,
        key: "k",
        isSerializable,
        pauseAfterFailureUs: 1,
      });
    }
    world.simulation.run(SECOND);
    const requests = world.arrivals.map(({ request }) => request);
    expect(requests).toContainEqual({ type: "range", key: "k" });
    expect(requests).toContainEqual({ type: "range", key: "k", serializable: true });
    expect(history.records.map((record) => record.op).sort()).toEqual(["lin", "lin", "ser", "ser"]);
  });
});

describe("outcome classes", () => {
  function outcomeOf(code: ErrorCode, message: string, request: Request): string {
    const world = new FakeNetwork({
      answer: () => ({ afterUs: 0, outcome: { type: "error", code, message } }),
    });
    const history = new History();
    const op = request.type === "range" ? "lin" : "put";
    const options = { client: "c", sink: history, target: FIRST, timeoutUs: SECOND, count: 1 };
    if (op === "put") retryWriter(world.client, options);
    else {
      new SequentialReader(world.client, {
        ...options,
        key: "k",
        isSerializable: false,
        pauseAfterOkUs: 1,
        pauseAfterFailureUs: 1,
      });
    }
    world.simulation.run(4500);
    return outcomeClass(history.records[0] as ClientRecord);
  }

  it.each([
    ["ResourceExhausted", "etcdserver: too many requests", "failed"],
    // The write that exceeds the quota and raises the NOSPACE alarm is applied although it returns this
    // error. The client therefore cannot know the outcome.
    ["ResourceExhausted", "etcdserver: mvcc: database space exceeded", "unknown"],
    ["InvalidArgument", "etcdserver: request is too large", "failed"],
    ["NotFound", "etcdserver: requested lease not found", "failed"],
    ["Unavailable", "etcdserver: request timed out", "unknown"],
    ["Unavailable", "etcdserver: leader changed", "unknown"],
    ["Unavailable", "etcdserver: server stopped", "unknown"],
    // Verbatim from etcd.
    ["Unavailable", "etcdserver: rpc not supported for learner", "failed"],
    ["DeadlineExceeded", "context deadline exceeded", "unknown"],
    ["Unknown", "raft proposal dropped", "failed"],
    ["Unknown", "anything else", "unknown"],
  ] as const)("a write that returns %s (%s) has the outcome class %s", (code, message, expected) => {
    expect(outcomeOf(code, message, { type: "put", key: "k", value: "v" })).toBe(expected);
  });

  it("a failed read has no effect, whatever the error", () => {
    expect(outcomeOf("Unavailable", "etcdserver: leader changed", { type: "range", key: "k" })).toBe(
      "failed",
    );
  });
});

describe("the mixed client", () => {
  function runClient(
    seed: string,
    client: string,
    member: Behaviour,
  ): { records: readonly ClientRecord[]; requests: string[] } {
    const world = new FakeNetwork(member, respondingAfter(700));
    const history = new History();
    new MixedClient(world.client, {
      client,
      sink: history,
      streams: new RandomStreams(seed),
      targets: [FIRST, SECOND_MEMBER],
      keys: ["a", "b", "c"],
      timeoutUs: 100_000,
      pauseUs: { kind: "uniform", min: 1000, max: 20_000 },
      pauseAfterFailureUs: 5000,
      count: 300,
    });
    world.simulation.run(100 * SECOND);
    return { records: history.records, requests: history.records.map((r) => JSON.stringify(r.request)) };
  }

  it("repeats a run for the same seed, and differs for another seed or name", () => {
    const once = runClient("s", "c", respondingAfter(500));
    expect(runClient("s", "c", respondingAfter(500)).records).toEqual(once.records);
    expect(runClient("t", "c", respondingAfter(500)).requests).not.toEqual(once.requests);
    expect(runClient("s", "d", respondingAfter(500)).records.map((r) => r.op)).not.toEqual(
      once.records.map((r) => r.op),
    );
  });

  it("uses every kind of operation and never writes a value twice", () => {
    const { records } = runClient("s", "c", respondingAfter(500));
    expect(records).toHaveLength(300);
    expect([...new Set(records.map((record) => record.op))].sort()).toEqual([
      "cas",
      "delete",
      "leaseGrant",
      "leaseKeepAlive",
      "leaseRevoke",
      "lin",
      "put",
      "ser",
    ]);
    expect([...new Set(records.map((record) => record.member))].sort()).toEqual([0, 1]);
    const values = records.filter((record) => record.value !== "").map((record) => record.value);
    expect(new Set(values).size).toBe(values.length);
  });

  it("never attaches the shared keys to a lease", () => {
    const leased = runClient("s", "c", respondingAfter(500)).records.filter(
      (record) => record.request.type === "put" && record.request.lease !== undefined,
    );
    expect(leased.length).toBeGreaterThan(0);
    expect(leased.every((record) => record.key === "lease/c")).toBe(true);
  });

  it("chooses each operation independently of earlier outcomes", () => {
    const kindOf = (record: ClientRecord): string =>
      record.op.startsWith("lease") || record.key.startsWith("lease")
        ? "lease"
        : `${record.op} ${record.key}`;
    const afterSuccesses = runClient("s", "c", respondingAfter(500)).records.map(kindOf);
    const afterFailures = runClient("s", "c", { answer: () => undefined }).records.map(kindOf);
    expect(afterFailures).toEqual(afterSuccesses);
  });

  it("switches to the next member after a failure", () => {
    const { records } = runClient("s", "c", { answer: () => undefined });
    const afterFailure = records.filter((_, n) => records[n - 1]?.error === "timeout");
    expect(afterFailure.length).toBeGreaterThan(5);
    // Member 0 never responds. After a timeout there, the client moves to member 1. It also switches members
    // at random now and then, so the test requires only 80% of the next requests to go to member 1.
    const elsewhere = afterFailure.filter((record) => record.member === 1);
    expect(elsewhere.length).toBeGreaterThan(0.8 * afterFailure.length);
  });

  it("compares against the last value or revision that it saw, including from a failed compare-and-swap", () => {
    const world = new FakeNetwork({
      answer: (request) => {
        if (request.type !== "txn") return undefined;
        const kv = { key: "k", value: "theirs", createRevision: 3, modRevision: 42, version: 2, lease: 0 };
        return {
          afterUs: 0,
          outcome: { type: "txn", succeeded: false, results: [{ type: "range", kvs: [kv], count: 1 }] },
        };
      },
    });
    const options = {
      client: "c",
      sink: {},
      streams: new RandomStreams("s"),
      targets: [FIRST],
      keys: ["k"],
      weights: { cas: 1 },
      timeoutUs: 100_000,
      pauseUs: { kind: "constant", value: 1000 },
      pauseAfterFailureUs: 5000,
      count: 20,
    } as const;
    new MixedClient(world.client, options);
    world.simulation.run(SECOND);
    const compared = world.arrivals.map(({ request }) =>
      request.type === "txn" ? request.compare[0] : undefined,
    );
    expect(compared[0]).toEqual({ key: "k", target: "modRevision", result: "equal", operand: 0 });
    const later = new Set(compared.slice(1).map((compare) => `${compare?.target} ${compare?.operand}`));
    expect([...later].sort()).toEqual(["modRevision 42", "value theirs"]);
  });
});

describe("the lease holder", () => {
  const options = {
    client: "holder",
    ttl: 6,
    timeoutUs: 500_000,
    retryPauseUs: 100_000,
    targets: [FIRST, SECOND_MEMBER],
  };

  it("grants a lease, puts its key, and renews after each third of the TTL", () => {
    const world = new FakeNetwork(respondingAfter(0));
    const history = new History();
    const holder = new LeaseHolder(world.client, { ...options, sink: history });
    world.simulation.run(9 * SECOND);
    expect(history.records.map((record) => [record.op, record.startUs])).toEqual([
      ["leaseGrant", 0],
      ["put", 4000],
      ["leaseKeepAlive", 2 * SECOND],
      ["leaseKeepAlive", 4 * SECOND],
      ["leaseKeepAlive", 6 * SECOND],
      ["leaseKeepAlive", 8 * SECOND],
    ]);
    expect(holder.held).toMatchObject({
      lease: 77,
      renewals: 4,
      validUntilUs: 14 * SECOND,
      keyPutUs: 6000,
    });
  });

  it("relies on a lease for one TTL from the start of the last renewal, then grants a new one", () => {
    let isUnresponsive = false;
    const member: Behaviour = {
      answer: (request) => (isUnresponsive ? undefined : { afterUs: 0, outcome: plainOutcome(request) }),
    };
    const world = new FakeNetwork(member, member);
    const holder = new LeaseHolder(world.client, { ...options, sink: {} });
    world.later(3 * SECOND, () => {
      isUnresponsive = true;
    });
    world.later(10 * SECOND, () => {
      isUnresponsive = false;
    });
    world.simulation.run(12 * SECOND);
    expect(holder.tenures).toHaveLength(2);
    expect(holder.tenures[0]).toMatchObject({ renewals: 1, lostUs: 8 * SECOND, loss: "expired" });
    expect(holder.tenures[1]?.grantedUs).toBeGreaterThan(10 * SECOND);
    expect(holder.held).toBe(holder.tenures[1]);
  });

  it("gives up a lease when a member reports that it does not exist", () => {
    const world = new FakeNetwork({
      answer: (request) => ({
        afterUs: 0,
        outcome:
          request.type === "leaseKeepAlive" && world.now < 3 * SECOND
            ? { type: "lease", id: request.id, ttl: -1 }
            : plainOutcome(request),
      }),
    });
    const holder = new LeaseHolder(world.client, { ...options, sink: {} });
    world.simulation.run(9 * SECOND);
    expect(holder.tenures.map(({ loss, lostUs }) => [loss, lostUs])).toEqual([
      ["notFound", 2 * SECOND + 2 * DELAY_US],
      [undefined, undefined],
    ]);
  });

  it("keeps renewing a lease while the put of its key fails", () => {
    const world = new FakeNetwork({
      answer: (request) =>
        request.type === "put" && world.now < 10 * SECOND
          ? undefined
          : { afterUs: 0, outcome: plainOutcome(request) },
    });
    const holder = new LeaseHolder(world.client, { ...options, targets: [FIRST], sink: {} });
    world.simulation.run(15 * SECOND);
    expect(holder.tenures).toHaveLength(1);
    expect(holder.held?.keyPutUs).toBeGreaterThan(10 * SECOND);
  });
});

describe("the watcher", () => {
  /**
   * Returns a fake member that answers a watch with `events` events, 10 ms apart, and then closes the
   * connection. The events start at the requested revision. If that revision is below `compactRevision`, the
   * member cancels the watch instead.
   */
  function eventSource(world: () => FakeNetwork, events: number, compactRevision = 0): Behaviour {
    return {
      answer: (request, number, link) => {
        if (request.type !== "watch") throw new Error("expected a watch request");
        const from = request.startRevision;
        if (from < compactRevision) {
          return { afterUs: 0, outcome: { type: "watchCanceled", compactRevision } };
        }
        for (let n = 0; n < events; n++) {
          const revision = from + n;
          const kv = { key: "k", value: "", createRevision: 1, modRevision: revision, version: 1, lease: 0 };
          world().later(10_000 * (n + 1), () =>
            link.sendEvents({
              header: { member: link.remote, term: 1, revision },
              watch: number,
              events: [{ type: "put", kv }],
            }),
          );
        }
        world().later(10_000 * events + 1, () => link.closeRemotely("closed"));
        return { afterUs: 0, outcome: { type: "watchCreated" } };
      },
    };
  }

  const options = {
    client: "watcher",
    key: "k",
    startRevision: 5,
    openTimeoutUs: SECOND,
    retryPauseUs: 50_000,
    targets: [FIRST, SECOND_MEMBER],
  };

  it("resumes on the next member from the revision after the last one that it saw", () => {
    const world: FakeNetwork = new FakeNetwork(
      eventSource(() => world, 3),
      eventSource(() => world, 2),
    );
    const watcher = new Watcher(world.client, options);
    world.later(250_000, () => watcher.stop());
    world.simulation.run(SECOND);
    const seen = watcher.batches.map(({ member, response }) => [member, response.header.revision]);
    expect(seen.slice(0, 5)).toEqual([
      [0, 5],
      [0, 6],
      [0, 7],
      [1, 8],
      [1, 9],
    ]);
    expect(seen.map(([, revision]) => revision)).toEqual(seen.map((_, n) => 5 + n));
    expect(watcher.interruptions[0]).toEqual({
      atUs: 3000 + 30_001 + DELAY_US,
      member: 0,
      end: { type: "connection", reason: "closed" },
    });
    expect(world.open).toBe(0);
  });

  it("records compacted revisions as a gap and continues after them", () => {
    const world: FakeNetwork = new FakeNetwork(
      eventSource(() => world, 1, 20),
      eventSource(() => world, 1, 20),
    );
    const watcher = new Watcher(world.client, options);
    world.simulation.run(150_000);
    expect(watcher.gaps).toEqual([{ from: 5, to: 19 }]);
    expect(watcher.batches[0]?.response.header.revision).toBe(20);
  });

  it("abandons a member that refuses, never accepts or stops sending", () => {
    const world: FakeNetwork = new FakeNetwork(
      { dial: "refuse" },
      { dial: "silent" },
      { answer: () => ({ afterUs: 0, outcome: { type: "watchCreated" } }) },
    );
    const watcher = new Watcher(world.client, {
      ...options,
      openTimeoutUs: 300_000,
      silenceUs: 400_000,
      targets: [FIRST, SECOND_MEMBER, { member: 2, host: 2 }],
    });
    world.simulation.run(SECOND);
    expect(watcher.interruptions).toEqual([
      { atUs: 1000, member: 0, end: { type: "connection", reason: "refused" } },
      { atUs: 351_000, member: 1, end: { type: "timeout" } },
      { atUs: 401_000 + 4000 + 400_000, member: 2, end: { type: "timeout" } },
      { atUs: 856_000, member: 0, end: { type: "connection", reason: "refused" } },
    ]);
  });
});

/**
 * Compares the simulator's event list with other priority queues.
 *
 * The first comparison is with a plain binary heap of objects, at several queue sizes. It uses the hold model
 * (D. W. Jones, CACM 29, 1986), which repeatedly pops the first event and pushes one a random time later. The
 * second comparison records the pushes and pops of whole simulation runs. It replays them on the event list,
 * on the event list's heap alone, on a monotone radix list and on C++'s std::priority_queue.
 *
 *   npm run bench -- engine
 */
import { performance } from "node:perf_hooks";
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";
import { EventHeap } from "../src/engine/event-heap.ts";
import { EventList } from "../src/engine/event-list.ts";
import { RandomStreams } from "../src/engine/random.ts";
import { compiled } from "./compiled.ts";
import { cpuSeconds, formatNumber } from "./measure.ts";
import { RadixList } from "./radix-list.ts";
import { interleaved, measurements } from "./report.ts";

interface PlainEvent {
  readonly time: number;
  readonly sequence: number;
  readonly kind: number;
  readonly subject: number;
  readonly detail: number;
}

/** The baseline: a straightforward binary heap of objects. */
class ObjectHeap {
  readonly #events: PlainEvent[] = [];

  push(event: PlainEvent): void {
    const events = this.#events;
    events.push(event);
    let at = events.length - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = events[parent] as PlainEvent;
      if (!before(event, above)) break;
      events[at] = above;
      at = parent;
    }
    events[at] = event;
  }

  pop(): PlainEvent {
    const events = this.#events;
    const first = events[0] as PlainEvent;
    const last = events.pop() as PlainEvent;
    if (events.length === 0) return first;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= events.length) break;
      if (child + 1 < events.length && before(events[child + 1] as PlainEvent, events[child] as PlainEvent))
        child++;
      if (!before(events[child] as PlainEvent, last)) break;
      events[at] = events[child] as PlainEvent;
      at = child;
    }
    events[at] = last;
    return first;
  }
}

function before(a: PlainEvent, b: PlainEvent): boolean {
  return a.time < b.time || (a.time === b.time && a.sequence < b.sequence);
}

const delays = new Float64Array(1 << 16);
const stream = new RandomStreams("bench").stream("delays");
for (let i = 0; i < delays.length; i++) delays[i] = Math.floor(-Math.log1p(-stream.uniform()) * 1e6);

function holdEventList(size: number, holds: number): number {
  const list = new EventList();
  for (let i = 0; i < size; i++) list.push(delays[i & 0xffff] as number, 1, i, 0);
  const event = { time: 0, kind: 0, subject: 0, detail: 0 };
  const start = performance.now();
  for (let i = 0; i < holds; i++) {
    list.pop(event);
    list.push(event.time + (delays[i & 0xffff] as number), event.kind, event.subject, i);
  }
  return ((performance.now() - start) * 1e6) / holds;
}

function holdObjects(size: number, holds: number): number {
  const heap = new ObjectHeap();
  let sequence = 0;
  for (let i = 0; i < size; i++) {
    heap.push({ time: delays[i & 0xffff] as number, sequence: sequence++, kind: 1, subject: i, detail: 0 });
  }
  const start = performance.now();
  for (let i = 0; i < holds; i++) {
    const event = heap.pop();
    const time = event.time + (delays[i & 0xffff] as number);
    heap.push({ time, sequence: sequence++, kind: event.kind, subject: event.subject, detail: i });
  }
  return ((performance.now() - start) * 1e6) / holds;
}

/**
 * Times the event list and the object heap at one queue size, and prints the median of five rounds. The two
 * queues alternate, so that a busy machine slows both equally.
 */
function compare(size: number): void {
  const holds = 300_000;
  const ours: number[] = [];
  const baseline: number[] = [];
  for (let round = 0; round < 5; round++) {
    ours.push(holdEventList(size, holds));
    baseline.push(holdObjects(size, holds));
  }
  const [a, b] = [median(ours), median(baseline)];
  console.log(
    `${String(size).padStart(8)} waiting: event list ${a.toFixed(0)} ns per hold, objects ${b.toFixed(0)} ns, ` +
      `${(b / a).toFixed(2)} times as fast`,
  );
}

function median(values: number[]): number {
  return values.sort((x, y) => x - y)[values.length >> 1] as number;
}

for (const size of [100, 1_000, 10_000, 100_000, 1_000_000]) compare(size);

/**
 * Simulates the scenario and records up to `limit` operations on each event list (etcd's list first, then the
 * cluster's). A push is recorded as the event's time and a pop as -1.
 */
async function operationsOf(scenario: string, limit: number): Promise<Float64Array[]> {
  const { loadScenario } = await import("../src/scenario/compile/compile.ts");
  const { fileSource } = await import("../src/kube/read/files.ts");
  const { simulate } = await import("../src/cluster/simulate.ts");
  const { compiled } = loadScenario(fileURLToPath(packageFile(`bench/${scenario}`)), fileSource());
  const [policy] = compiled?.policies ?? [];
  if (compiled === undefined || policy === undefined) throw new Error(`${scenario} does not compile`);
  const byList = new Map<object, number[]>();
  const record = (list: object, operation: number): void => {
    const operations = byList.getOrInsert(list, []);
    if (operations.length < limit) operations.push(operation);
  };
  const { push, pop } = EventList.prototype;
  EventList.prototype.push = function (time, kind, subject, detail) {
    record(this, time);
    push.call(this, time, kind, subject, detail);
  };
  EventList.prototype.pop = function (out) {
    record(this, -1);
    pop.call(this, out);
  };
  simulate(compiled.model, policy, 0);
  Object.assign(EventList.prototype, { push, pop });
  return [...byList.values()].map((operations) => Float64Array.from(operations));
}

/** Returns the CPU time per operation in ns, and a checksum of the order in which events were popped. */
function replay(operations: Float64Array, push: (time: number) => void, pop: () => number) {
  let sum = 0;
  const seconds = cpuSeconds(() => {
    for (const time of operations) {
      if (time >= 0) push(time);
      else sum = (31 * sum + pop()) % 1_000_003;
    }
  });
  return { ns: (seconds * 1e9) / operations.length, sum };
}

async function compareOnRun(scenario: string, list: string, operations: Float64Array): Promise<void> {
  const sums = new Set<number>();
  const timed = ({ ns, sum }: { ns: number; sum: number }): number => {
    sums.add(sum);
    return ns;
  };
  const program = compiled("queue.cpp");
  const replayed = (list: Pick<EventList, "push" | "pop">): number => {
    const event = { time: 0, kind: 0, subject: 0, detail: 0 };
    let sequence = 0;
    const pop = (): number => {
      list.pop(event);
      return event.subject;
    };
    return timed(replay(operations, (time) => list.push(time, 1, sequence++, 0), pop));
  };
  const results = await interleaved(15, {
    "event list": () => replayed(new EventList()),
    "its heap alone": () => replayed(new EventHeap()),
    "radix list": () => {
      const list = new RadixList();
      return timed(
        replay(
          operations,
          (time) => list.push(time),
          () => list.pop(),
        ),
      );
    },
    "std::priority_queue": async () => {
      if (program === undefined) return Number.NaN;
      const [ns = "", sum = ""] = (await program.run(operations)).split(" ");
      return timed({ ns: Number(ns), sum: Number(sum) });
    },
  });
  program?.remove();
  const agrees = sums.size === 1;
  const medianUs = Object.fromEntries(Object.entries(results).map(([name, ns]) => [name, ns / 1_000]));
  const of = { scenario, list, operations: operations.length };
  measurements.push({ bench: "engine", of, medianUs, rounds: 15, counters: {}, agrees });
  const words = Object.entries(results).map(([name, ns]) => `${name} ${formatNumber(ns)} ns`);
  console.log(
    `${scenario}, ${formatNumber(operations.length)} of ${list}: ${words.join(", ")} per operation${agrees ? "" : "; THE ORDER DIFFERS"}`,
  );
  if (!agrees) process.exitCode = 1;
}

for (const scenario of ["../scenarios/production-centre-lost/scenario.yaml", "thousand-nodes/scenario.yaml"])
  for (const [nth, operations] of (await operationsOf(scenario, 2_000_000)).entries())
    await compareOnRun(scenario, nth === 0 ? "etcd" : "the cluster", operations);

/**
 * The experiment that measures write and read latencies from each centre, one request at a time on an idle
 * cluster.
 */

import { MILLISECOND } from "../../../src/base/units/time.ts";
import { LatencyProbe } from "../../../src/etcd/clients/workloads.ts";
import type { MeasuredCase } from "./case.ts";
import type { Fields } from "./fields.ts";
import { Harness } from "./harness.ts";
import { clientOf, type MeasuredClient, memberOf, readSetup, type Setup, toUs } from "./setup.ts";
import type { Columns, Value } from "./statistic.ts";

export type RequestKind = "put" | "lin" | "ser";

export interface LatencyPlan {
  readonly setup: Setup;
  readonly leader: number;
  readonly samples: readonly {
    readonly name: string;
    readonly client: MeasuredClient;
    readonly op: RequestKind;
    readonly count: number;
  }[];
}

/**
 * The pause between a response and the next request. It was estimated from the number of etcd's backend
 * commits, which occur every 100 ms while there are writes.
 */
const PAUSE_MS = 10;
const TIMEOUT_MS = 5000;

export function readLatency(fields: Fields): MeasuredCase<LatencyPlan> {
  const setup = readSetup(fields);
  const leader = memberOf(fields.textOr("leader", setup.members[0]?.name ?? ""), setup, fields, "leader");
  const read = fields.each("samples", (sample) => {
    const client = clientOf(`${sample.text("client_dc")}->${sample.text("member")}`, setup, sample, "member");
    const op = operationOf(sample);
    const measured = sample.numbers("raw_ms").map((ms): Value => (ms < 0 ? null : ms));
    return { name: `${client.name} ${op}`, client, op, measured };
  });
  return {
    kind: "latency",
    plan: {
      setup,
      leader,
      samples: read.map(({ name, client, op, measured }) => ({ name, client, op, count: measured.length })),
    },
    statistics: read.map(({ name, measured }) => ({ name, rule: "latency", measured })),
    trialsPerRun: Math.min(...read.map(({ measured }) => Math.max(1, measured.length))),
    summary: `leader ${setup.members[leader]?.name}, ${read.length} series`,
  };
}

function operationOf(sample: Fields): RequestKind {
  const op = sample.text("op");
  if (op === "put" || op === "lin" || op === "ser") return op;
  sample.addError("op", "expected put, lin or ser");
  return "put";
}

export function simulateLatency({ setup, leader, samples }: LatencyPlan, seed: string): Columns {
  const harness = new Harness(setup, seed);
  harness.settle(leader);
  harness.run(harness.uniform(200, 1500));
  const columns: Columns = {};
  for (const { name, client, op, count } of samples)
    columns[name] = probe(harness, client, op, count, PAUSE_MS);
  return columns;
}

/**
 * Sends `count` sequential requests and returns their latencies. A latency is null if there was no response
 * within 5 s.
 */
export function probe(
  harness: Harness,
  client: MeasuredClient,
  op: RequestKind,
  count: number,
  pauseMs: number,
): Value[] {
  const series = new LatencyProbe(harness.client(client.centre), {
    client: `${client.name}-${op}-${harness.nowUs}`,
    target: harness.target(client.member),
    op,
    count,
    pauseUs: toUs(pauseMs),
    timeoutUs: toUs(TIMEOUT_MS),
    key: "latency",
  });
  harness.waitFor(() => series.isFinished, count * (TIMEOUT_MS + pauseMs) + TIMEOUT_MS);
  return series.latenciesUs.map((us) => (us < 0 ? null : us / MILLISECOND));
}

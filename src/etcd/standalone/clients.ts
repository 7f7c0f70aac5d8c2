/**
 * The clients of an etcd study. Each sends its requests to one member until one fails, and then moves to its
 * next target.
 */

import type { Micros } from "../../base/units/time.ts";
import type { CounterBasedStream, RandomStreams } from "../../engine/random.ts";
import { quantile, type Variate } from "../../engine/variates.ts";
import type { ClientHost, Sleeper } from "../clients/client.ts";
import { type ClientRecord, type RecordSink, type Target, targetOf } from "../clients/client-record.ts";
import {
  type OperationSource,
  type PlannedOperation,
  readOf,
  recordOf,
  SequentialClient,
} from "../clients/workloads.ts";
import type { EtcdModel } from "../model.ts";
import type { ClientPlan } from "./model.ts";

/** Clients start at random times within this span, so that they do not run in lockstep. */
const START_SPREAD_US: Micros = 100_000;

/**
 * A key for each use of random numbers. It is passed to the random stream, so that different uses get
 * independent numbers.
 */
const PURPOSE = { start: 0, pause: 1 } as const;

/** Starts a client that runs until the end of the simulation. */
export function startClient(
  plan: ClientPlan,
  host: ClientHost,
  model: EtcdModel,
  streams: RandomStreams,
  sink: RecordSink,
): void {
  const stream = streams.counted(`study/client/${plan.name}`);
  const members = new TargetRotation(plan.targets.map((member) => targetOf(model, member)));
  const operation = operationsOf(plan);
  const startUs = host.now + Math.floor(stream.uniform(0, PURPOSE.start) * START_SPREAD_US);
  const { pace, name, timeoutUs } = plan;
  if (pace.kind === "openLoop") {
    new OpenLoopClient(
      host,
      { name, timeoutUs, everyUs: pace.everyUs, members, operation, stream, sink },
      startUs,
    );
    return;
  }
  const source: OperationSource = {
    target: () => members.current,
    operation,
    ended: (record) => {
      if (record.ok) return samplePauseUs(pace.pauseUs, stream, record.number);
      members.failed(record);
      return pace.retryPauseUs;
    },
  };
  new SequentialClient(host, { client: name, sink, timeoutUs, startUs }, source);
}

/** Returns the operation number that a writer encoded in a value, or -1 for an empty value. */
export function operationNumberOf(value: string): number {
  return value === "" ? -1 : Number(value.slice(value.lastIndexOf(":") + 1));
}

function operationsOf({ name, op, key, valueBytes }: ClientPlan): (number: number) => PlannedOperation {
  if (op !== "put") {
    const read = readOf(key, op === "ser");
    return () => read;
  }
  const bytes = valueBytes === undefined ? {} : { bytes: valueBytes };
  return (number) => {
    const value = `${name}:${number}`;
    return { op: "put", key, value, request: { type: "put", key, value, ...bytes } };
  };
}

/**
 * Samples the pause between two operations, in whole µs. It is at least 1 µs, because a client without pauses
 * could keep simulated time from advancing.
 */
function samplePauseUs(variate: Variate, stream: CounterBasedStream, number: number): Micros {
  const u = variate.kind === "constant" ? 0 : stream.uniform(number, PURPOSE.pause);
  return Math.max(1, Math.round(quantile(variate, u)));
}

/** The members that a client can use, and the one that it currently uses. */
class TargetRotation {
  readonly #targets: readonly Target[];
  #position = 0;

  constructor(targets: readonly Target[]) {
    this.#targets = targets;
  }

  get current(): Target {
    return this.#targets[this.#position] as Target;
  }

  /** Moves to the next member after a failure, unless the client has already left the member that failed. */
  failed(record: ClientRecord): void {
    if (record.member === this.current.member) this.#position = (this.#position + 1) % this.#targets.length;
  }
}

interface OpenLoop {
  readonly name: string;
  readonly timeoutUs: Micros;
  readonly everyUs: Variate;
  readonly members: TargetRotation;
  readonly operation: (number: number) => PlannedOperation;
  readonly stream: CounterBasedStream;
  readonly sink: RecordSink;
}

/** Starts operations on a schedule without waiting for responses. */
class OpenLoopClient implements Sleeper {
  readonly #host: ClientHost;
  readonly #loop: OpenLoop;
  #number = 0;

  constructor(host: ClientHost, loop: OpenLoop, startUs: Micros) {
    this.#host = host;
    this.#loop = loop;
    host.wakeAt(startUs, this);
  }

  wake(): void {
    const { name, timeoutUs, everyUs, members, operation, stream, sink } = this.#loop;
    const number = this.#number++;
    const target = members.current;
    const record = recordOf(name, target, operation(number), number, this.#host.now);
    sink.begun?.(record);
    this.#host.call(target.host, record.request, timeoutUs, (result) => {
      record.end(this.#host.now, result);
      if (!record.ok) members.failed(record);
      sink.ended?.(record);
    });
    this.#host.wakeAt(this.#host.now + samplePauseUs(everyUs, stream, number), this);
  }
}

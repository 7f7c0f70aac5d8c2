/**
 * Client workloads. Sequential clients run one operation at a time, and open-loop clients start operations at
 * fixed times without waiting. Every operation is recorded (see client-record.ts). A workload starts when it
 * is created, or at `startUs`, and runs until `stop()`. Operations in flight at that point still finish and
 * are recorded.
 */
import { assert } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Request } from "../requests.ts";
import type { CallResult, ClientHost, Sleeper } from "./client.ts";
import {
  type ClientOperation,
  type ClientRecord,
  OperationRecord,
  type RecordSink,
  type Target,
} from "./client-record.ts";

/** An operation that a client is about to start. */
export interface PlannedOperation {
  readonly op: ClientOperation;
  readonly key: string;
  /** The value to write, or "" if the operation writes none. */
  readonly value: string;
  readonly request: Request;
}

/** The options common to all workloads. */
export interface WorkloadOptions {
  /**
   * The client's name. It appears in the client's records, and by default in the keys and values that the
   * client writes.
   */
  readonly client: string;
  readonly sink: RecordSink;
  /** The timeout of each operation, including the dial. */
  readonly timeoutUs: Micros;
  /** The time of the first operation. By default it starts immediately. */
  readonly startUs?: Micros | undefined;
}

export interface SequentialOptions extends WorkloadOptions {
  readonly target: Target;
  /** The delay between a success and the next operation. */
  readonly pauseAfterOkUs: Micros;
  /** The delay between a failure and the next operation. */
  readonly pauseAfterFailureUs: Micros;
  /** Maximum number of operations. By default the client runs until it is stopped. */
  readonly count?: number | undefined;
}

/**
 * Options that derive a writer's keys and values from the operation number. Each value must be written only
 * once, so that the result of a read identifies the write that produced it.
 */
export interface WriteOptions {
  /** Returns the key for an operation number. By default, every write uses the client's name as its key. */
  readonly keyFor?: ((number: number) => string) | undefined;
  /** The simulated size of a value, if it is larger than the length of its text. */
  readonly valueBytes?: number | undefined;
}

/**
 * Decides a sequential client's next operation and its target. It is called with increasing operation
 * numbers.
 */
export interface OperationSource {
  /** Returns the member to which the operation with this number is sent. It is called before `operation`. */
  target(number: number): Target;
  operation(number: number): PlannedOperation;
  /** Receives the finished operation and returns the delay before the next one. */
  ended(record: ClientRecord): Micros;
}

/** A client that runs one operation at a time. */
export class SequentialClient implements Sleeper {
  readonly #host: ClientHost;
  readonly #options: WorkloadOptions & { readonly count?: number | undefined };
  readonly #source: OperationSource;
  readonly #ended = (result: CallResult): void => this.#end(result);
  #record: OperationRecord | undefined;
  #number = 0;
  #isStopped = false;

  constructor(
    host: ClientHost,
    options: WorkloadOptions & { readonly count?: number | undefined },
    source: OperationSource,
  ) {
    this.#host = host;
    this.#options = options;
    this.#source = source;
    host.wakeAt(options.startUs ?? host.now, this);
  }

  /** Number of operations started. */
  get begun(): number {
    return this.#number;
  }

  /** Whether the client has stopped or reached its operation count, and has no operation in flight. */
  get isFinished(): boolean {
    return this.#record === undefined && (this.#isStopped || this.#number === this.#options.count);
  }

  stop(): void {
    this.#isStopped = true;
  }

  wake(): void {
    if (this.#isStopped || this.#number === this.#options.count) return;
    const { client, sink, timeoutUs } = this.#options;
    const number = this.#number++;
    const target = this.#source.target(number);
    const record = recordOf(client, target, this.#source.operation(number), number, this.#host.now);
    this.#record = record;
    sink.begun?.(record);
    this.#host.call(target.host, record.request, timeoutUs, this.#ended);
  }

  #end(result: CallResult): void {
    const record = this.#record;
    assert(record !== undefined, "an operation ended twice");
    this.#record = undefined;
    record.end(this.#host.now, result);
    const pauseUs = this.#source.ended(record);
    this.#options.sink.ended?.(record);
    if (this.#isStopped || this.#number === this.#options.count) return;
    if (pauseUs === 0) this.wake();
    else this.#host.wakeAt(this.#host.now + pauseUs, this);
  }
}

/** Sends one put at a time through one member. */
export class SequentialWriter extends SequentialClient {
  constructor(host: ClientHost, options: SequentialOptions & WriteOptions) {
    super(host, options, fixedTargetSource(options, putsOf(options)));
  }
}

/** Reads one key from one member, one read at a time. */
export class SequentialReader extends SequentialClient {
  constructor(
    host: ClientHost,
    options: SequentialOptions & { readonly key: string; readonly isSerializable: boolean },
  ) {
    const read = readOf(options.key, options.isSerializable);
    super(
      host,
      options,
      fixedTargetSource(options, () => read),
    );
  }
}

/**
 * Creates a writer that behaves like the clients used to measure failures of a real etcd cluster. It abandons
 * a request on timeout and sends the next one soon afterwards.
 */
export function retryWriter(
  host: ClientHost,
  options: WorkloadOptions & WriteOptions & { readonly target: Target; readonly pauseAfterOkUs?: Micros },
): SequentialWriter {
  return new SequentialWriter(host, { pauseAfterOkUs: 10_000, pauseAfterFailureUs: 5_000, ...options });
}

/** Several sequential writers that use one member without pausing. Each has its own name and key. */
export class ConcurrentWriters {
  readonly writers: readonly SequentialWriter[];

  constructor(
    host: ClientHost,
    options: WorkloadOptions & {
      readonly target: Target;
      readonly writers: number;
      readonly valueBytes?: number | undefined;
      /** The delay between a failure and the next attempt. It must be positive. */
      readonly pauseAfterFailureUs: Micros;
    },
  ) {
    // A request can fail immediately, so without a pause the clock would never advance.
    assert(options.pauseAfterFailureUs > 0, "the pause after a failure must be positive");
    this.writers = Array.from(
      { length: options.writers },
      (_, writer) =>
        new SequentialWriter(host, { ...options, client: `${options.client}#${writer}`, pauseAfterOkUs: 0 }),
    );
  }

  stop(): void {
    for (const writer of this.writers) writer.stop();
  }
}

export interface OpenLoopOptions extends WorkloadOptions, WriteOptions {
  readonly target: Target;
  /** The interval between puts. */
  readonly intervalUs: Micros;
  /** Maximum number of puts. By default the writer runs until it is stopped. */
  readonly count?: number | undefined;
}

/** Sends puts at a fixed interval without waiting for responses. */
export class OpenLoopWriter implements Sleeper {
  readonly #host: ClientHost;
  readonly #options: OpenLoopOptions;
  readonly #operationOf: (number: number) => PlannedOperation;
  #number = 0;
  #inFlight = 0;
  #isStopped = false;

  constructor(host: ClientHost, options: OpenLoopOptions) {
    assert(options.intervalUs > 0, "the interval between puts must be positive");
    this.#host = host;
    this.#options = options;
    this.#operationOf = putsOf(options);
    host.wakeAt(options.startUs ?? host.now, this);
  }

  /** Whether the writer has stopped or reached its operation count, and has no operation in flight. */
  get isFinished(): boolean {
    return this.#inFlight === 0 && (this.#isStopped || this.#number === this.#options.count);
  }

  stop(): void {
    this.#isStopped = true;
  }

  wake(): void {
    if (this.#isStopped || this.#number === this.#options.count) return;
    const { client, target, sink, timeoutUs, intervalUs } = this.#options;
    const number = this.#number++;
    const record = recordOf(client, target, this.#operationOf(number), number, this.#host.now);
    this.#inFlight++;
    sink.begun?.(record);
    this.#host.call(target.host, record.request, timeoutUs, (result) => {
      this.#inFlight--;
      record.end(this.#host.now, result);
      sink.ended?.(record);
    });
    if (this.#number !== this.#options.count) this.#host.wakeAt(this.#host.now + intervalUs, this);
  }
}

/** Measures the latency of a fixed number of sequential operations. */
export class LatencyProbe {
  /** The latency of each operation in order, or -1 for one that failed or timed out. */
  readonly latenciesUs: Micros[] = [];
  readonly #client: SequentialClient;

  constructor(
    host: ClientHost,
    options: Omit<WorkloadOptions, "sink"> & {
      readonly target: Target;
      readonly op: "put" | "lin" | "ser";
      readonly count: number;
      /** The delay between operations, 0 by default. After a failed operation, the delay is at least 5 ms. */
      readonly pauseUs?: Micros;
      /** The key to read or write. The default is the client's name. */
      readonly key?: string;
      readonly valueBytes?: number | undefined;
      /** Called when all operations have ended. */
      readonly done?: () => void;
    },
  ) {
    const { pauseUs = 0, key = options.client, count, done } = options;
    const sink: RecordSink = {
      ended: (record) => {
        this.latenciesUs.push(record.ok && record.endUs !== undefined ? record.endUs - record.startUs : -1);
        if (this.latenciesUs.length === count) done?.();
      },
    };
    const read = readOf(key, options.op === "ser");
    const source = fixedTargetSource(
      { target: options.target, pauseAfterOkUs: pauseUs, pauseAfterFailureUs: Math.max(pauseUs, 5_000) },
      options.op === "put" ? putsOf({ ...options, keyFor: () => key }) : () => read,
    );
    this.#client = new SequentialClient(host, { ...options, sink }, source);
  }

  get isFinished(): boolean {
    return this.#client.isFinished;
  }
}

/** Creates the record for an operation that is starting. */
export function recordOf(
  client: string,
  target: Target,
  operation: PlannedOperation,
  number: number,
  startUs: Micros,
): OperationRecord {
  const { op, key, value, request } = operation;
  return new OperationRecord(client, target.member, op, number, key, value, request, startUs);
}

/** Returns a read of one key, which can be reused for any number of operations. */
export function readOf(key: string, isSerializable: boolean): PlannedOperation {
  return isSerializable
    ? { op: "ser", key, value: "", request: { type: "range", key, serializable: true } }
    : { op: "lin", key, value: "", request: { type: "range", key } };
}

function fixedTargetSource(
  options: Pick<SequentialOptions, "target" | "pauseAfterOkUs" | "pauseAfterFailureUs">,
  operation: (number: number) => PlannedOperation,
): OperationSource {
  const { target, pauseAfterOkUs, pauseAfterFailureUs } = options;
  return {
    target: () => target,
    operation,
    ended: (record) => (record.ok ? pauseAfterOkUs : pauseAfterFailureUs),
  };
}

function putsOf(options: WriteOptions & { readonly client: string }): (number: number) => PlannedOperation {
  const { client, valueBytes } = options;
  const keyFor = options.keyFor ?? (() => client);
  return (number) => {
    const key = keyFor(number);
    const value = `${client}:${number}`;
    return {
      op: "put",
      key,
      value,
      request:
        valueBytes === undefined
          ? { type: "put", key, value }
          : { type: "put", key, value, bytes: valueBytes },
    };
  };
}

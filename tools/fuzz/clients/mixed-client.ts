/**
 * A client that issues a random mix of operations for the fuzzer's consistency checks. Its random numbers
 * depend only on the seed, its name and the operation number. The keys in {@link MixedOptions.keys} never
 * have a lease, so a lease expiry cannot delete them. The client attaches a separate key, `lease/NAME`, to
 * its lease.
 */
import { assert, unreachable } from "../../../src/base/assert.ts";
import type { Micros } from "../../../src/base/units/time.ts";
import type { CounterBasedStream, RandomStreams } from "../../../src/engine/random.ts";
import { quantile, type Variate } from "../../../src/engine/variates.ts";
import type { ClientHost } from "../../../src/etcd/clients/client.ts";
import type { ClientOperation, ClientRecord, Target } from "../../../src/etcd/clients/client-record.ts";
import {
  type OperationSource,
  type PlannedOperation,
  readOf,
  SequentialClient,
  type WorkloadOptions,
} from "../../../src/etcd/clients/workloads.ts";
import type { Compare, KeyValue } from "../../../src/etcd/requests.ts";

/** "leasedPut" puts the client's own key with its lease attached. */
export type MixedOperation = ClientOperation | "leasedPut";

/**
 * The relative frequency of each operation. `lin` and `ser` are linearizable and serializable reads, and
 * `cas` is a compare-and-swap. Reordering the entries changes what a seed generates. An operation that needs
 * a lease becomes a lease grant if the client has none.
 */
const MIXED_WEIGHTS: Readonly<Record<MixedOperation, number>> = {
  put: 30,
  lin: 25,
  ser: 10,
  cas: 20,
  delete: 5,
  leaseGrant: 2,
  leaseKeepAlive: 4,
  leasedPut: 3,
  leaseRevoke: 1,
};

export interface MixedOptions extends WorkloadOptions {
  readonly streams: RandomStreams;
  /** The members that the client may contact. It starts with the first. */
  readonly targets: readonly Target[];
  readonly keys: readonly string[];
  /** Defaults to {@link MIXED_WEIGHTS}. An omitted operation is never chosen. */
  readonly weights?: Partial<Readonly<Record<MixedOperation, number>>>;
  /** The delay between a response and the next operation. */
  readonly pauseUs: Variate;
  /** The delay between a failure and the next operation, which goes to the next member. */
  readonly pauseAfterFailureUs: Micros;
  /** The probability of switching to another member before an operation. Defaults to 0.05. */
  readonly switchProbability?: number;
  /** The TTL of the client's lease in seconds. Defaults to 5. */
  readonly leaseTtl?: number;
  readonly count?: number;
}

/**
 * The random choices made for one operation. Each choice looks up its own random number by the operation
 * number and this index.
 */
const CHOICE = { operation: 0, key: 1, switch: 2, target: 3, pause: 4, compare: 5, leased: 6 } as const;

/** The fraction of the linearizable reads that go to the key with the lease. */
const LEASED_READS = 0.2;

/** The client's last observed state of a key. */
interface ObservedKey {
  readonly value: string;
  /** 0 if the key did not exist. */
  readonly modRevision: number;
}

const ABSENT: ObservedKey = { value: "", modRevision: 0 };

export class MixedClient {
  readonly #client: SequentialClient;

  constructor(host: ClientHost, options: MixedOptions) {
    this.#client = new SequentialClient(host, options, new MixedOperationSource(options));
  }

  get begun(): number {
    return this.#client.begun;
  }

  get isFinished(): boolean {
    return this.#client.isFinished;
  }

  stop(): void {
    this.#client.stop();
  }
}

class MixedOperationSource implements OperationSource {
  readonly #options: MixedOptions;
  readonly #random: CounterBasedStream;
  readonly #kinds: readonly MixedOperation[];
  /** The cumulative weights of `#kinds`. */
  readonly #sums: readonly number[];
  readonly #seen = new Map<string, ObservedKey>();
  #target = 0;
  /** The lease ID, or 0 for no lease. */
  #lease = 0;
  #hasLeasedKey = false;

  constructor(options: MixedOptions) {
    assert(options.targets.length > 0 && options.keys.length > 0, "a client has targets and keys");
    this.#options = options;
    this.#random = options.streams.counted(`etcd-client/${options.client}`);
    const weights = options.weights ?? MIXED_WEIGHTS;
    this.#kinds = KINDS.filter((kind) => (weights[kind] ?? 0) > 0);
    let sum = 0;
    this.#sums = this.#kinds.map((kind) => {
      sum += weights[kind] ?? 0;
      return sum;
    });
    assert(sum > 0, "a client has an operation with a positive weight");
  }

  target(number: number): Target {
    const { targets, switchProbability = 0.05 } = this.#options;
    if (targets.length > 1 && this.#random.uniform(number, CHOICE.switch) < switchProbability) {
      const steps = 1 + Math.floor(this.#random.uniform(number, CHOICE.target) * (targets.length - 1));
      this.#target = (this.#target + steps) % targets.length;
    }
    return targets[this.#target] as Target;
  }

  operation(number: number): PlannedOperation {
    const { keys, client } = this.#options;
    const key = keys[Math.floor(this.#random.uniform(number, CHOICE.key) * keys.length)] as string;
    const kind = this.#kind(number);
    switch (kind) {
      case "put": {
        const value = `${client}:${number}`;
        return { op: "put", key, value, request: { type: "put", key, value } };
      }
      case "lin": {
        // Some reads go to the key with the lease, to see whether it outlives that lease.
        const isLeased = this.#hasLeasedKey && this.#random.uniform(number, CHOICE.leased) < LEASED_READS;
        return readOf(isLeased ? `lease/${client}` : key, false);
      }
      case "ser":
        return readOf(key, true);
      case "cas":
        return this.#compareAndSwap(number, key);
      case "delete":
        return { op: "delete", key, value: "", request: { type: "deleteRange", key } };
      case "leaseGrant":
      case "leaseKeepAlive":
      case "leasedPut":
      case "leaseRevoke":
        return this.#leaseOperation(number, kind);
      default:
        return unreachable(kind);
    }
  }

  ended(record: ClientRecord): Micros {
    if (record.ok) {
      this.#observeResponse(record);
      const { pauseUs } = this.#options;
      return Math.max(
        0,
        Math.round(
          pauseUs.kind === "constant"
            ? pauseUs.value
            : quantile(pauseUs, this.#random.uniform(record.number, CHOICE.pause)),
        ),
      );
    }
    const outcome = record.response?.outcome;
    if (outcome?.type === "error" && outcome.code === "NotFound") this.#lease = 0;
    this.#target = (this.#target + 1) % this.#options.targets.length;
    return this.#options.pauseAfterFailureUs;
  }

  #kind(number: number): MixedOperation {
    const sums = this.#sums;
    const sample = this.#random.uniform(number, CHOICE.operation) * (sums[sums.length - 1] as number);
    let place = 0;
    while ((sums[place] as number) <= sample) place++;
    return this.#kinds[place] as MixedOperation;
  }

  /**
   * A transaction that writes the key if it is unchanged since it was last observed, and otherwise reads it.
   */
  #compareAndSwap(number: number, key: string): PlannedOperation {
    const seen = this.#seen.get(key) ?? ABSENT;
    const value = `${this.#options.client}:${number}`;
    const byValue = seen.modRevision > 0 && this.#random.uniform(number, CHOICE.compare) < 0.5;
    const compare: Compare = byValue
      ? { key, target: "value", result: "equal", operand: seen.value }
      : { key, target: "modRevision", result: "equal", operand: seen.modRevision };
    return {
      op: "cas",
      key,
      value,
      request: {
        type: "txn",
        compare: [compare],
        success: [{ type: "put", key, value }],
        failure: [{ type: "range", key }],
      },
    };
  }

  #leaseOperation(
    number: number,
    kind: "leaseGrant" | "leaseKeepAlive" | "leasedPut" | "leaseRevoke",
  ): PlannedOperation {
    const { client, leaseTtl = 5 } = this.#options;
    const key = `lease/${client}`;
    const lease = this.#lease;
    if (kind === "leaseGrant" || lease === 0) {
      return { op: "leaseGrant", key, value: "", request: { type: "leaseGrant", ttl: leaseTtl, id: 0 } };
    }
    if (kind === "leasedPut") {
      this.#hasLeasedKey = true;
      const value = `${client}:${number}`;
      return { op: "put", key, value, request: { type: "put", key, value, lease } };
    }
    return { op: kind, key, value: "", request: { type: kind, id: lease } };
  }

  /** Updates the client's view from a successful response. */
  #observeResponse(record: ClientRecord): void {
    const response = record.response;
    if (response === undefined) return;
    const outcome = response.outcome;
    switch (outcome.type) {
      case "put":
        // The header's revision is that of the put or a later one. If it is later, the next compare-and-swap
        // on the revision fails and reads the key again.
        this.#seen.set(record.key, { value: record.value, modRevision: response.header.revision });
        return;
      case "range":
        this.#observeKey(record.key, outcome.kvs[0]);
        return;
      case "deleteRange":
        this.#seen.set(record.key, ABSENT);
        return;
      case "txn": {
        const result = outcome.results[0];
        if (outcome.succeeded) {
          this.#seen.set(record.key, { value: record.value, modRevision: response.header.revision });
        } else if (result?.type === "range") this.#observeKey(record.key, result.kvs[0]);
        return;
      }
      case "lease":
        this.#lease = record.op === "leaseRevoke" || outcome.ttl <= 0 ? 0 : outcome.id;
        return;
    }
  }

  #observeKey(key: string, kv: KeyValue | undefined): void {
    this.#seen.set(key, kv ?? ABSENT);
  }
}

const KINDS = Object.keys(MIXED_WEIGHTS) as readonly MixedOperation[];

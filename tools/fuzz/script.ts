/** Runs administrator procedures written as generators. Each step waits for its response. */

import type { Micros } from "../../src/base/units/time.js";
import type { CallResult, ClientHost } from "../../src/etcd/clients/client.js";
import {
  type ClientOperation,
  OperationRecord,
  type RecordSink,
  targetOf,
} from "../../src/etcd/clients/client-record.js";
import type { EtcdModel, MemberNumber } from "../../src/etcd/model.js";
import type { Outcome, Request } from "../../src/etcd/requests.js";

/** A request to a member, or a pause. */
export type Step =
  | { readonly type: "request"; readonly member: MemberNumber; readonly request: Request }
  | { readonly type: "pause"; readonly forUs: Micros };

/** After an "request" step the generator receives the outcome, or undefined if there was no response. */
export type Script = Generator<Step, void, Outcome | undefined>;

const TIMEOUT_US: Micros = 4_000_000;
/** The leader's own timeout for a leadership transfer is longer than TIMEOUT_US. */
const TRANSFER_TIMEOUT_US: Micros = 15_000_000;

export class Administrator {
  readonly #host: ClientHost;
  readonly #model: EtcdModel;
  readonly #sink: RecordSink;
  #number = 0;

  constructor(host: ClientHost, model: EtcdModel, sink: RecordSink) {
    this.#host = host;
    this.#model = model;
    this.#sink = sink;
  }

  /** Starts the script concurrently with any others. */
  run(script: Script): void {
    this.#step(script, undefined);
  }

  #step(script: Script, answer: Outcome | undefined): void {
    const next = script.next(answer);
    if (next.done === true) return;
    const step = next.value;
    if (step.type === "pause") {
      this.#host.wakeAt(this.#host.now + step.forUs, { wake: () => this.#step(script, undefined) });
      return;
    }
    const target = targetOf(this.#model, step.member);
    const record = this.#record(step.member, step.request);
    const timeoutUs = step.request.type === "moveLeader" ? TRANSFER_TIMEOUT_US : TIMEOUT_US;
    this.#host.call(target.host, step.request, timeoutUs, (result) => {
      if (record !== undefined) {
        record.end(this.#host.now, result);
        this.#sink.ended?.(record);
      }
      this.#step(script, outcomeOf(result));
    });
  }

  /** Records requests that change keys, because they belong in the history. */
  #record(member: MemberNumber, request: Request): OperationRecord | undefined {
    const op: ClientOperation | undefined =
      request.type === "put" ? "put" : request.type === "deleteRange" ? "delete" : undefined;
    if (op === undefined || (request.type !== "put" && request.type !== "deleteRange")) return undefined;
    const value = request.type === "put" ? request.value : "";
    const record = new OperationRecord(
      "admin",
      member,
      op,
      this.#number++,
      request.key,
      value,
      request,
      this.#host.now,
    );
    this.#sink.begun?.(record);
    return record;
  }
}

function outcomeOf(result: CallResult): Outcome | undefined {
  return result.type === "response" ? result.response.outcome : undefined;
}

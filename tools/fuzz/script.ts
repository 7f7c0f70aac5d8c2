/**
 * Runs an etcd administrator's procedures, such as adding a member. A procedure is a generator that yields
 * requests and pauses, and resumes when each has completed.
 */

import type { Micros } from "../../src/base/units/time.ts";
import type { CallResult, ClientHost } from "../../src/etcd/clients/client.ts";
import {
  type ClientOperation,
  OperationRecord,
  type RecordSink,
  targetOf,
} from "../../src/etcd/clients/client-record.ts";
import type { EtcdModel, MemberNumber } from "../../src/etcd/model.ts";
import type { Request, ResponseBody } from "../../src/etcd/requests.ts";

/** A request to a member, or a pause. */
export type Step =
  | { readonly type: "request"; readonly member: MemberNumber; readonly request: Request }
  | { readonly type: "pause"; readonly forUs: Micros };

/**
 * A procedure of the administrator. After a "request" step it receives the outcome, or undefined if there was
 * no response.
 */
export type Script = Generator<Step, void, ResponseBody | undefined>;

const TIMEOUT_US: Micros = 4_000_000;
/**
 * The client timeout for a leadership transfer. It is longer than `TIMEOUT_US`, so that the leader's own
 * timeout for the transfer expires first.
 */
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

  #step(script: Script, answer: ResponseBody | undefined): void {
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

  /**
   * Adds a put or delete to the history that the consistency checks read. Other requests are not recorded.
   */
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

function outcomeOf(result: CallResult): ResponseBody | undefined {
  return result.type === "response" ? result.response.outcome : undefined;
}

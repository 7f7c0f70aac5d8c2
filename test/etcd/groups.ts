/**
 * Helpers that build etcd clusters for tests. Every delay and cost is constant, so expected times can be
 * calculated exactly.
 */

import { MILLISECOND, type Micros, SECOND } from "../../src/base/units/time.ts";
import type { Variate } from "../../src/base/units/variate.ts";
import type { CallResult, ClientHost } from "../../src/etcd/clients/client.ts";
import type { EtcdObserver } from "../../src/etcd/group-types.ts";
import { ETCD_MODEL_DEFAULTS, type EtcdModel, type MemberNumber } from "../../src/etcd/model.ts";
import type { Request, Response, ResponseBody } from "../../src/etcd/requests.ts";
import { EtcdSimulation } from "../../src/etcd/simulation.ts";

export const MS = MILLISECOND;
export const S = SECOND;

export function constant(value: number): Variate {
  return { kind: "constant", value };
}

/**
 * Returns a model with `voters` initial members on separate hosts and one client host. The one-way network
 * delay, an fsync and the handling of a request each take 1 ms.
 */
export function modelOf(
  voters: number,
  changes: Partial<EtcdModel> = {},
  others: readonly Partial<EtcdModel["members"][number]>[] = [],
): EtcdModel {
  const members = Array.from({ length: voters + others.length }, (_, m) => ({
    name: `m${m + 1}`,
    host: m,
    ...(m < voters ? {} : others[m - voters]),
  }));
  const hosts = [...members.map(({ name }) => ({ name, centre: "P" })), { name: "client", centre: "P" }];
  const path = { oneWayUs: constant(MS), loss: 0 };
  return {
    hosts,
    paths: hosts.map(() => hosts.map(() => path)),
    members,
    ...ETCD_MODEL_DEFAULTS,
    costs: {
      requestUs: constant(MS),
      fsyncUs: constant(MS),
      applyUs: 0,
      bootUs: constant(50 * MS),
    },
    ...changes,
  };
}

/** A response and its latency. */
export interface TimedResponse {
  readonly outcome: ResponseBody;
  readonly response: Response;
  readonly tookUs: Micros;
}

export class TestGroup {
  readonly world: EtcdSimulation;
  readonly client: ClientHost;
  readonly model: EtcdModel;

  constructor(model: EtcdModel, seed = "lab", observer: EtcdObserver = {}) {
    this.model = model;
    this.world = new EtcdSimulation(model, seed, observer);
    this.client = this.world.clientHost(model.hosts.length - 1);
    this.world.group.start();
  }

  get group(): EtcdSimulation["group"] {
    return this.world.group;
  }

  run(forUs: Micros): void {
    this.world.run(this.world.now + forUs);
  }

  /** Runs until the condition holds, checking it every `stepUs`. */
  until(description: string, condition: () => boolean, limitUs: Micros = 30 * S, stepUs: Micros = MS): void {
    const end = this.world.now + limitUs;
    while (!condition()) {
      if (this.world.now >= end) throw new Error(`timed out waiting until ${description}`);
      this.run(stepUs);
    }
  }

  /** Runs until every initial member is ready. */
  untilReady(): this {
    this.until("all members are ready", () =>
      this.group.members.every(({ isReady, model }) => isReady || model.joinsLater === true),
    );
    return this;
  }

  get leader(): MemberNumber {
    const leader = this.group.leader();
    if (leader === undefined) throw new Error("there is no leader");
    return leader;
  }

  /** Returns the `nth` running voter that is not the leader. */
  follower(nth = 0): MemberNumber {
    const others = this.group.members.filter(
      ({ number, isUp, model }) => isUp && number !== this.group.leader() && model.isLearner !== true,
    );
    const one = others[nth];
    if (one === undefined) throw new Error("no such follower");
    return one.number;
  }

  /** Sends a request without advancing the simulation. The returned object receives the result later. */
  send(member: MemberNumber, request: Request, timeoutUs: Micros = Number.POSITIVE_INFINITY): PendingCall {
    const call = new PendingCall(this.world.now);
    this.client.call(this.group.hostOf(member), request, timeoutUs, (result) => {
      call.result = result;
      call.endUs = this.world.now;
    });
    return call;
  }

  /**
   * Sends a request and runs the simulation until the response arrives. If the connection fails, for example
   * because it was a pooled connection to a process that has since exited, the request is sent once more.
   */
  request(member: MemberNumber, request: Request, limitUs: Micros = 20 * S): TimedResponse {
    let call = this.send(member, request);
    this.until(`the ${request.type} call ends`, () => call.result !== undefined, limitUs, 100);
    if (call.result?.type === "connection") call = this.send(member, request);
    this.until(`the ${request.type} request gets a response`, () => call.result !== undefined, limitUs, 100);
    return call.completed;
  }

  put(member: MemberNumber, key: string, value = "v"): TimedResponse {
    return this.request(member, { type: "put", key, value });
  }

  /** Partitions a member from all other members in both directions. Clients can still reach it. */
  isolate(member: MemberNumber): void {
    for (const { number } of this.group.members) {
      if (number === member) continue;
      this.partition(member, number);
      this.partition(number, member);
    }
  }

  rejoin(member: MemberNumber): void {
    for (const { number } of this.group.members) {
      if (number === member) continue;
      this.world.network.heal(this.group.hostOf(member), this.group.hostOf(number));
      this.world.network.heal(this.group.hostOf(number), this.group.hostOf(member));
    }
  }

  partition(from: MemberNumber, to: MemberNumber): void {
    this.world.network.partition(this.group.hostOf(from), this.group.hostOf(to));
  }
}

export class PendingCall {
  result: CallResult | undefined;
  endUs = 0;
  readonly #sinceUs: Micros;

  constructor(sinceUs: Micros) {
    this.#sinceUs = sinceUs;
  }

  get completed(): TimedResponse {
    if (this.result?.type !== "response")
      throw new Error(`expected a response, got ${JSON.stringify(this.result)}`);
    const { response } = this.result;
    return { outcome: response.outcome, response, tookUs: this.endUs - this.#sinceUs };
  }
}

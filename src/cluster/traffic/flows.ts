/** The flow of user requests to each Service, and its integration over time into request counts. */
import { fail } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import { Blame } from "../requests/blame.ts";
import type { Requests } from "../requests/requests.ts";

const NO_BLAME = new Blame();
/** A smaller failure rate is a rounding error. */
export const FAILURE_RATE_MIN = 1e-12;

/** A span of time in which a Service's success rate, and the causes of its failures, did not change. */
export interface FlowSpan {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  readonly successRate: number;
  readonly blame: Blame;
}

export interface Flow {
  /** The fraction of requests that use keep-alive connections. */
  keepAliveFraction: number;
  /** The requests per second by the users' home centre, and their total. */
  readonly rates: number[];
  total: number;
  /** The success rate of the requests that enter at each centre. */
  readonly successRateAt: number[];
  /** The success rate over all users, weighted by request rate. */
  successRate: number;
  /** The causes of the current failures. */
  blame: Blame;
  /** The time up to which the flow has been reported as spans. */
  sinceUs: Micros;
}

export class Flows {
  readonly #core: ClusterCore;
  readonly #requests: Requests;
  readonly #flows = new Map<number, Flow>();
  #onSpan = (service: number, span: FlowSpan): void => this.#count(service, span);

  constructor(core: ClusterCore, requests: Requests) {
    this.#core = core;
    this.#requests = requests;
  }

  get byService(): ReadonlyMap<number, Flow> {
    return this.#flows;
  }

  of(service: number): Flow {
    return this.#flows.get(service) ?? fail(`service ${service} has users`);
  }

  addRates(service: number, ratePerSecond: readonly number[], keepAliveFraction: number): void {
    let flow = this.#flows.get(service);
    if (flow === undefined) {
      const centres = this.#core.model.topology.centres;
      const zeros = (): number[] => centres.map(() => 0);
      flow = {
        keepAliveFraction,
        rates: zeros(),
        total: 0,
        successRateAt: zeros(),
        successRate: 0,
        sinceUs: 0,
        blame: NO_BLAME,
      };
      this.#flows.set(service, flow);
    }
    for (const [home, rate] of ratePerSecond.entries()) {
      flow.rates[home] = (flow.rates[home] ?? 0) + rate;
      flow.total += rate;
    }
  }

  /** Hands the flow's spans to the load model, which then counts the requests instead of this class. */
  divertSpans(listener: (service: number, span: FlowSpan) => void): void {
    this.#onSpan = listener;
  }

  /** Reports the Service's flow up to `untilUs`, which must not be earlier than the last change. */
  endSpan(service: number, untilUs: Micros): void {
    const flow = this.of(service);
    const { sinceUs: fromUs, successRate, blame } = flow;
    flow.sinceUs = untilUs;
    if (untilUs > fromUs)
      this.#onSpan(service, { fromUs, untilUs, successRate: Math.min(1, successRate), blame });
  }

  #count(service: number, span: FlowSpan): void {
    const { untilUs, successRate, blame } = span;
    const fromUs = Math.max(span.fromUs, this.#core.model.warmUpUs);
    if (untilUs <= fromUs) return;
    const sent = (this.of(service).total * (untilUs - fromUs)) / SECOND;
    const failed = 1 - successRate < FAILURE_RATE_MIN ? 0 : sent * (1 - successRate);
    this.#requests
      .countsOf(service)
      .add({ fromUs, untilUs, sent, answered: sent - failed, failed, waiting: 0, blame });
  }
}

/** The load state of a Service that has users: its settings, and the results of the last step. */

import type { ClusterCore } from "../core.ts";
import type { TrafficModel } from "../model/network.ts";
import type { Requests } from "../requests/requests.ts";
import { ExcessRequests } from "./growing-queues.ts";
import type { PodLoads } from "./load-pods.ts";
import { Attempts } from "./rules/attempts.ts";
import type { RatePattern } from "./rules/demand.ts";
import { ResponseTimes } from "./rules/histogram.ts";
import { DEFAULT_USERS, type UsersModel } from "./rules/model.ts";
import type { Responses } from "./rules/responses.ts";
import { StepOutcomes, UNTIMED_WAIT_US } from "./step-outcomes.ts";
import { UserDelays } from "./user-delays.ts";

export interface ServiceLoad {
  readonly service: number;
  readonly name: string;
  readonly users: UsersModel;
  readonly demand: RatePattern;
  /** The fraction of requests that use keep-alive connections. */
  readonly keepAliveFraction: number;
  readonly groups: readonly UserGroup[];
  readonly times: ResponseTimes;
  /** The response times that were computed most recently for any pod of this Service, kept for reuse. */
  responses: Responses | undefined;
  /**
   * In requests per second: the new user requests, the successful requests, and the capacity of the pods
   * behind the Service.
   */
  offered: number;
  answered: number;
  capacity: number;
  /** With several clusters: the part of `answered` in each. */
  readonly answeredIn: number[];
  /** The mean response time in the last step. */
  responseUs: number;
  successRate: number;
  /** The attempts that pods have served in the current step, and the sum of their response times. */
  served: number;
  sumUs: number;
  readonly outcomes: StepOutcomes;
  readonly excess: ExcessRequests;
}

/**
 * The users whose requests are counted together. A retry starts from the same centre as the attempt that failed, so
 * users who retry form one group for each centre. Otherwise, all users of a Service form one group.
 */
export interface UserGroup {
  readonly index: number;
  /** The configured requests per second, by the users' home centre. */
  readonly rates: readonly number[];
  readonly attempts: Attempts;
  /** Undefined if the users have no timeout. */
  readonly delays: UserDelays | undefined;
  /** The fraction of this step's attempts that are not retries. */
  firstAttempts: number;
  /** The attempts that have ended in the current step. One that timed out counts as failed. */
  succeeded: number;
  failed: number;
}

export function newServiceLoad(
  core: ClusterCore,
  service: number,
  { namespace, service: serviceName, ratePerSecond, keepAliveFraction = 0 }: TrafficModel,
  { requests, pods }: { readonly requests: Requests; readonly pods: PodLoads },
): ServiceLoad {
  const name = `${namespace}/${serviceName}`;
  const users = core.model.load?.users.get(name) ?? DEFAULT_USERS;
  const ratesByGroup =
    users.retries === 0
      ? [ratePerSecond]
      : ratePerSecond.flatMap((rate, home) =>
          rate > 0 ? [ratePerSecond.map(() => 0).with(home, rate)] : [],
        );
  return {
    service,
    name,
    users,
    demand: { ...users.demand, bursts: [...(users.demand.bursts ?? []), ...randomBursts(core, name, users)] },
    keepAliveFraction,
    groups: ratesByGroup.map((rates, index) => ({
      index,
      rates,
      attempts: new Attempts(users.retries),
      delays: Number.isFinite(users.timeoutUs) ? new UserDelays(core.network, users.timeoutUs) : undefined,
      firstAttempts: 1,
      succeeded: 0,
      failed: 0,
    })),
    times: new ResponseTimes(),
    responses: undefined,
    offered: 0,
    answered: 0,
    capacity: 0,
    answeredIn: [],
    responseUs: 0,
    successRate: 1,
    served: 0,
    sumUs: 0,
    outcomes: new StepOutcomes(core, requests, pods, service),
    excess: new ExcessRequests(
      core.model.metrics,
      Math.max(UNTIMED_WAIT_US, Number.isFinite(users.timeoutUs) ? users.timeoutUs : 0),
    ),
  };
}

/** Returns the number of user requests that have no final outcome yet. */
export function waitingRequests({ groups }: ServiceLoad): number {
  return groups.reduce((sum, { attempts }) => sum + attempts.waiting, 0);
}

type Burst = NonNullable<RatePattern["bursts"]>[number];

/** Generates all bursts of the run in advance. The gaps between them are exponentially distributed. */
function randomBursts({ streams, model }: ClusterCore, name: string, { bursts }: UsersModel): Burst[] {
  if (bursts === undefined) return [];
  const stream = streams.counted(`load/bursts/${name}`);
  const found: Burst[] = [];
  let fromUs = 0;
  for (let nth = 0; ; nth++) {
    fromUs += Math.round(-Math.log(1 - stream.uniform(nth)) * bursts.everyUs);
    if (fromUs >= model.horizonUs) return found;
    found.push({ fromUs, toUs: fromUs + bursts.forUs, times: bursts.times });
    fromUs += bursts.forUs;
  }
}

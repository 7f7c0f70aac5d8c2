/** What a scenario says of load, compiled: plain data. Times in µs. */
import type { RequestCost } from "./cost.js";
import type { Demand } from "./demand.js";

export interface LoadModel {
  /** Queues are looked at so often. */
  readonly stepUs: number;
  /** By name of the workload (`deployment/shop/web`): what a request costs its pods. Others answer any number at once. */
  readonly costs: ReadonlyMap<string, RequestCost>;
  /** By `namespace/name` of the service. */
  readonly users: ReadonlyMap<string, UsersModel>;
}

/** How the requests to one service come, and how patient their senders are. */
export interface UsersModel {
  readonly demand: Demand;
  /** Drawn bursts besides those of `demand`. */
  readonly bursts?: BurstsModel;
  /** A request that takes longer has failed; Infinity: none has. */
  readonly timeoutUs: number;
  /** A failed request is sent again so often at most, a step later. */
  readonly retries: number;
}

/** Bursts that begin at random, on average `everyUs` apart. */
export interface BurstsModel {
  readonly everyUs: number;
  readonly forUs: number;
  readonly times: number;
}

/** A service whose users the scenario says nothing more of. */
export const PLAIN_USERS: UsersModel = { demand: {}, timeoutUs: Number.POSITIVE_INFINITY, retries: 0 };

/** The compiled load settings of a scenario, as plain data. Times are in µs. */
import type { RequestCost } from "./cost.ts";
import type { RatePattern } from "./demand.ts";

export interface LoadModel {
  /** The length of one simulation step for the queues. */
  readonly stepUs: number;
  /**
   * The cost of a request by workload key (`deployment/shop/web`). Other workloads serve any number of
   * requests instantly.
   */
  readonly costs: ReadonlyMap<string, RequestCost>;
  /** The memory use of each workload in `workload.load`, and of the Jobs of such a CronJob. */
  readonly memory: ReadonlyMap<string, MemoryUse>;
  /** The `busy` of the workloads that get no requests. Their pods use that fraction of their CPU requests. */
  readonly background?: ReadonlyMap<string, number>;
  /** Keyed by the Service's `namespace/name`. */
  readonly users: ReadonlyMap<string, UsersModel>;
}

/** The memory that a pod uses whatever its requests. */
export interface MemoryUse {
  /** The workload in the manifests. */
  readonly of: string;
  readonly idleBytes: number;
  /** The growth since the containers last started. */
  readonly growthBytesPerSecond: number;
}

/** The demand pattern, timeout and retries of one Service's clients. */
export interface UsersModel {
  readonly demand: RatePattern;
  /** Set if the steps of `demand` are a recorded series. The simulation does not read it. */
  readonly isSeries?: true;
  /** Random bursts in addition to the fixed ones in `demand`. */
  readonly bursts?: BurstsModel;
  /** A request that takes longer than this fails. Infinity means no timeout. */
  readonly timeoutUs: number;
  /** The maximum number of retries. Each is sent one step after the failure. */
  readonly retries: number;
}

/** Bursts that start at random times, with a mean gap of `everyUs`. */
export interface BurstsModel {
  readonly everyUs: number;
  readonly forUs: number;
  readonly times: number;
}

/** The defaults for a Service: constant demand, no timeout and no retries. */
export const DEFAULT_USERS: UsersModel = { demand: {}, timeoutUs: Number.POSITIVE_INFINITY, retries: 0 };

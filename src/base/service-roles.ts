/** What the Services with traffic are for. It is plain data, which scenario/importance/service-roles.ts derives. */

export interface ServiceRoles {
  /** The Services that users call, such as `service/shop/web`. The most important comes first. */
  readonly entry: readonly string[];
  readonly internal: readonly InternalService[];
  /** The workloads without traffic that no user needs, such as one that makes backups. */
  readonly auxiliaryWorkers?: readonly string[];
}

/** A Service that is no entry Service, and that has traffic only because `workload.defaultTraffic` gives it to all. */
export interface InternalService {
  readonly of: string;
  /** Those of its workloads that are behind no Service with users. */
  readonly workloads: readonly string[];
  /** The Services with users whose simulated requests need it, each followed by its workloads. */
  readonly neededBy: readonly string[];
  /** Set if the input shows that no user needs it, or says so. */
  readonly isAuxiliary?: true;
}

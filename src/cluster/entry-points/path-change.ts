/** Describes why an entry point has changed the path of requests. */
import type { Milestone, UserStage } from "../../base/metrics/recovery-breakdown.ts";
import type { Micros } from "../../base/units/time.ts";

export interface PathChange {
  /** The time of the failure or recovery that the entry point has now detected. */
  readonly sinceUs: Micros;
  /**
   * The stages through which the change passed, such as health checks and DNS, each with the simulation time
   * at which it ended.
   */
  readonly milestones: readonly Milestone<UserStage>[];
  /** For an ingress controller, the Service whose endpoints changed. */
  readonly service?: number;
  /** For a load balancer, the Service whose targets changed. */
  readonly targetsOf?: number | undefined;
}

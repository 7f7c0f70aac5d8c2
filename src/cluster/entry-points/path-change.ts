/** Describes why an entry point has changed the path of requests. */
import type { Milestone, UserStage } from "../../base/metrics/recovery-breakdown.js";
import type { Micros } from "../../base/units/time.js";

export interface PathChange {
  /** When the real change occurred that the entry point has now observed. */
  readonly sinceUs: Micros;
  /** The stages of the change, in absolute time. */
  readonly milestones: readonly Milestone<UserStage>[];
  /** For an ingress controller, the Service whose endpoints changed. */
  readonly service?: number;
}

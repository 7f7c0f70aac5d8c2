/** Describes why an entry point has changed the path of requests. */
import type { Milestone, UserStage } from "../../base/metrics/ledgers.js";
import type { Micros } from "../../base/units/time.js";

/** Why users get in by another way now. */
export interface EntryWay {
  /** When that became true which the door believes now. */
  readonly sinceUs: Micros;
  /** Absolute times. */
  readonly milestones: readonly Milestone<UserStage>[];
  /** The Service whose new endpoints made it, where it is a door of pods. */
  readonly service?: number;
}

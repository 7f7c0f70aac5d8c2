/** The form of a row of the table of simplifications (table.ts), and the groups of metrics that the rows name. */

import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import type { MeasuredFailure } from "../../outages/types.ts";

/** A known difference from reality that can make a result too good. The manual's tables are generated from its texts. */
export interface Simplification {
  /** For the manual: what the model does. */
  readonly description: string;
  /** For the manual: what `find` tests. It continues "A run relied on it if". */
  readonly when: string;
  /** How the user can state the truth instead. Without a remedy, the user can only accept the simplification. */
  readonly remedy?: {
    /** The path of a field below `spec`. */
    readonly field: string;
    /** What to do in that field, in the imperative and without a full stop. */
    readonly text: string;
    /** A link from docs/reference to the page that explains the field. */
    readonly page?: string;
  };
  /** The metrics that it can make too good. */
  readonly metrics: readonly string[];
  /**
   * Returns the ways in which the run relied on it, which are usually none. The list may have duplicates. `measured` is
   * the outcome of the run's failure, and is undefined if nothing failed.
   */
  find(
    run: OutageRun,
    facts: SimplificationFacts,
    measured: MeasuredFailure | undefined,
  ): SimplificationUse[];
}

/** One way in which a run relied on a simplification. */
export interface SimplificationUse {
  /** The subject that relied on it. A workload or a store also stands for its callers, and `cluster` for every subject. */
  readonly of: string;
  /** Continues "This assumes that", without a full stop. It also identifies the use (see use-key.ts). */
  readonly text: string;
  /** How busy the pods may be, as a fraction, if `text` states that. The lowest limit is reported first. */
  readonly limit?: number;
  /** Set if it is an assumption, and no reason for a WARN. */
  readonly isMinor?: true;
  /** Set if the row's remedy does not settle this use. */
  readonly lacksRemedy?: true;
  /** The highest value that the metric can have in reality, if that is known. An objective that allows it is met anyway. */
  readonly worstSeconds?: number;
  /** The metrics that this use can make too good. The default is those of the row. */
  readonly metrics?: readonly string[];
  /** The subjects whose metrics it can make too good. The default is `of` and everything that depends on it. */
  readonly subjects?: readonly string[];
}

export const REQUESTS = ["availability", "requestsLost", "rto"];
export const RESPONSE_TIMES = ["responseTime", "responseTimeP95", "responseTimeP99", "responseTimeMax"];
export const LOST_WRITES = ["rpo", "writesLost", "writesStranded"];
/** The metrics that get worse when a store stops serving. */
export const SERVING = [...REQUESTS, "writesStopped"];

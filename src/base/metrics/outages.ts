/** The rows of outages.csv: when each Service failed its users, and which failures are to blame. */
import type { Micros } from "../units/time.ts";

/** Only `anyway` and `planned` outages have no part in the RTO. docs/concepts/causes.md explains each. */
export type Attribution = "failure" | "together" | "step" | "notAttributed" | "anyway" | "planned";

export interface OutageRow {
  /** `service/NAMESPACE/NAME` */
  readonly of: string;
  readonly fromUs: Micros;
  /** When the success rate was last below the threshold. */
  readonly untilUs: Micros;
  /** True if the run ended before the hold time had confirmed a recovery. */
  readonly ongoing: boolean;
  readonly minShare: number;
  readonly attribution: Attribution;
  /** The failures and steps that began it or made it worse, named as in failures.csv. */
  readonly failures: readonly string[];
  /** The failures that were not tested, because it hid their harm. */
  readonly hides?: readonly string[];
}

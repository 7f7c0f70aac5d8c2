/**
 * The rows of causes.csv: why requests failed. Every failed request is attributed to one cause at the time it
 * fails, so the rows of a Service add up to its `requestsLost`. cause-kinds.ts has the table of causes.
 */
import type { Micros } from "../units/time.ts";
import type { CauseFacts } from "./cause-facts.ts";
import type { CauseKindName } from "./cause-kinds.ts";

/** How a cause made requests fail. Each text completes the sentence "..., so". */
export const EFFECTS = {
  noReadyPod: "no pod was Ready",
  deadEndpoint: "requests went to pods that could not answer",
  overload: "the remaining pods were overloaded",
  /** The sentence of the cause already says how requests failed. */
  direct: "",
} as const;

export type Effect = keyof typeof EFFECTS;

/** Why some requests fail. */
export interface Cause {
  readonly kind: CauseKindName;
  /** The object to look at, such as `deployment/shop/db`, `service/shop/web` or `entryPoint/lb`. */
  readonly object: string;
  readonly effect: Effect;
  /** The injected failure from which the cause follows, named as in failures.csv. */
  readonly failure?: string | undefined;
  /**
   * The Service at which the requests fail (`service/shop/db`), if that is not the Service to which users sent
   * them. It is a callee, cluster DNS or an ingress controller.
   */
  readonly via?: string | undefined;
  /** With several clusters: the one in which the requests fail, unless they fail before they reach any. */
  readonly cluster?: string | undefined;
  /** The names and numbers that the sentence of this kind needs. */
  readonly detail?: string | undefined;
  /** A further observation, as a sentence without its full stop, such as what an autoscaler did meanwhile. */
  readonly note?: string | undefined;
  /** The same and more as data, for the diagnosis. It is not written to causes.csv. */
  readonly facts?: CauseFacts | undefined;
}

/** One period in which one cause made the requests to one Service fail. */
export interface CauseRow extends Cause {
  /** The Service to which users sent the requests, as `service/NAMESPACE/NAME`. */
  readonly of: string;
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  /** True if requests were still failing when the run ended, at `untilUs`. */
  readonly ongoing: boolean;
  readonly failedRequests: number;
}

/** The user requests to one Service after the warm-up. `sent` is the sum of the other three counts. */
export interface RequestTotals {
  /** The Service, as `service/NAMESPACE/NAME`. */
  readonly of: string;
  /** Includes the requests that were queued when the warm-up ended. Retries do not count. */
  readonly sent: number;
  readonly answered: number;
  readonly failed: number;
  /** The requests that had no outcome yet when the run ended. */
  readonly waiting: number;
}

/** Cuts rows to a period, assuming that the requests of each row failed at a constant rate. */
export function rowsWithin(
  rows: readonly CauseRow[],
  period: Pick<CauseRow, "fromUs" | "untilUs">,
): CauseRow[] {
  return rows.flatMap((row) => {
    const [fromUs, untilUs] = [Math.max(row.fromUs, period.fromUs), Math.min(row.untilUs, period.untilUs)];
    if (fromUs >= untilUs) return [];
    const failedRequests = (row.failedRequests * (untilUs - fromUs)) / (row.untilUs - row.fromUs);
    return [{ ...row, fromUs, untilUs, failedRequests }];
  });
}

export function failedIn(rows: readonly CauseRow[]): number {
  return rows.reduce((sum, { failedRequests }) => sum + failedRequests, 0);
}

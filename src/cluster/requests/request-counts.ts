/**
 * The one place where user requests are counted. The flow model (traffic.ts) or the load model (load.ts)
 * reports the outcomes of each span of time, together with the causes of the failures. The metrics, the lost
 * requests of each failure, the conditions and causes.csv are all derived from these counts, so they agree.
 */
import type { CauseRow, RequestTotals } from "../../base/metrics/causes.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Writable } from "../store/records.ts";
import { Blame } from "./blame.ts";
import type { OutcomeCounts, SuccessHistory } from "./success-history.ts";
import type { TracedFailures } from "./traced-failures.ts";

/** A row of causes.csv continues across pauses of up to this length. */
const PAUSE_MAX_US = 10 * SECOND;
/**
 * A cause that fails a smaller fraction of the requests gets separate rows. Busy queues always lose a few
 * requests, and those must not hide when a real overload began.
 */
const TRICKLE_FRACTION = 1e-3;
/** Fewer requests than this are a rounding error. */
const REQUESTS_MIN = 1e-9;

/** What happened to the requests of one Service in a span of time after the warm-up. */
export interface RequestSpan {
  readonly fromUs: Micros;
  readonly untilUs: Micros;
  readonly sent: number;
  readonly answered: number;
  readonly failed: number;
  /** The requests without an outcome at the end of the span. */
  readonly waiting: number;
  readonly blame: Blame;
}

export class RequestCounts {
  readonly #totals: Writable<RequestTotals>;
  readonly #warmUpUs: Micros;
  readonly #failures: TracedFailures;
  readonly #configuredRate: number;
  #atUs: Micros[] = [];
  #successRates: number[] = [];
  #outcomes: Writable<OutcomeCounts>[] = [];
  readonly #rows: Writable<CauseRow>[] = [];
  /** The latest row of each cause. */
  readonly #latestRows = new Map<string, Writable<CauseRow>>();
  #untilUs: Micros = 0;

  /** `of` is `service/NAMESPACE/NAME`. */
  constructor(of: string, configuredRate: number, warmUpUs: Micros, failures: TracedFailures) {
    this.#failures = failures;
    this.#totals = { of, sent: 0, answered: 0, failed: 0, waiting: 0 };
    this.#configuredRate = configuredRate;
    this.#warmUpUs = warmUpUs;
  }

  takeOver(warm: RequestCounts): boolean {
    if (this.#successRates.at(-1) !== warm.#successRates.at(-1)) return false;
    this.#atUs = [...warm.#atUs];
    this.#successRates = [...warm.#successRates];
    this.#outcomes = warm.#outcomes.map((counts) => ({ ...counts }));
    return true;
  }

  get totals(): RequestTotals {
    return { ...this.#totals };
  }

  get history(): SuccessHistory {
    const { sent } = this.#totals;
    return {
      atUs: this.#atUs,
      successRates: this.#successRates,
      outcomes: this.#outcomes,
      countedFromUs: this.#warmUpUs,
      ratePerSecond: sent > 0 ? (sent * SECOND) / (this.#untilUs - this.#warmUpUs) : this.#configuredRate,
    };
  }

  get causes(): CauseRow[] {
    return this.#rows.map((row) => ({ ...row, ongoing: row.untilUs === this.#untilUs }));
  }

  /** Starts a new period of the history. Returns the previous success rate, which is 0 at first. */
  setSuccessRate(successRate: number, now: Micros): number {
    const before = this.#successRates.at(-1) ?? 0;
    this.#atUs.push(now);
    this.#successRates.push(successRate);
    this.#outcomes.push({ ended: 0, failed: 0 });
    return before;
  }

  /** Adds a span to the totals, and to the current period of the history. */
  add(span: RequestSpan): void {
    const { sent, answered, failed, waiting, untilUs } = span;
    this.#totals.sent += sent;
    this.#totals.answered += answered;
    this.#totals.failed += failed;
    this.#totals.waiting = waiting;
    this.#untilUs = untilUs;
    if (failed >= REQUESTS_MIN) this.#attribute(span);
    const outcomes = this.#outcomes.at(-1);
    if (outcomes === undefined) return;
    outcomes.ended += answered + failed;
    outcomes.failed += failed;
  }

  /** Adds the failed requests to the rows of their causes. */
  #attribute({ fromUs, untilUs, answered, failed, blame }: RequestSpan): void {
    const { of } = this.#totals;
    const known = blame.total > 0 ? blame : Blame.of({ kind: "unknown", object: of, effect: "direct" });
    for (const [causeKey, { cause, weight }] of known.parts) {
      const failedRequests = (failed * weight) / known.total;
      const key = failedRequests < TRICKLE_FRACTION * (answered + failed) ? `${causeKey}\ntrickle` : causeKey;
      const latest = this.#latestRows.get(key);
      if (latest !== undefined && fromUs - latest.untilUs <= PAUSE_MAX_US) {
        latest.untilUs = untilUs;
        latest.failedRequests += failedRequests;
        if (cause.note !== undefined) latest.note = cause.note;
        // The backlog of an overload outlasts the shortage that explains it.
        const cpuShortage = latest.facts?.cpuShortage;
        if (cause.facts !== undefined)
          latest.facts = cpuShortage ? { cpuShortage, ...cause.facts } : cause.facts;
      } else {
        // A load step can begin before the failure that it contains.
        const sinceUs = Math.min(untilUs, Math.max(fromUs, this.#failures.beganUs(cause.failure)));
        const row = { of, ...cause, fromUs: sinceUs, untilUs, ongoing: false, failedRequests };
        this.#rows.push(row);
        this.#latestRows.set(key, row);
      }
    }
  }
}

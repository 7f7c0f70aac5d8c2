/** Records the waits of a run. Reports of the same wait, such as those for the pods of one workload, share a record. */
import type { Wait, WaitFact } from "../../base/metrics/wait-reasons.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";

/** A shorter wait is the ordinary latency of a controller. */
const WAIT_MIN_US = SECOND;

interface Entry {
  readonly identity: string;
  readonly fact: WaitFact;
  readonly fromUs: Micros;
  untilUs: Micros | null;
  reporters: number;
}

export class WaitLog {
  /** In the order of their start. */
  #entries = new Set<Entry>();
  readonly #open = new Map<string, Entry>();
  readonly #byReporter = new Map<string | number, Entry>();

  takeOver(warm: WaitLog): boolean {
    this.#entries = new Set(warm.#entries);
    return this.#open.size + warm.#open.size === 0;
  }

  /** Replaces the wait of a reporter, or ends it if `fact` is undefined. */
  report(reporter: string | number, fact: WaitFact | undefined, now: Micros): void {
    const before = this.#byReporter.get(reporter);
    const identity = fact && identityOf(fact);
    if (before?.identity === identity) return;
    if (before !== undefined && --before.reporters === 0) {
      before.untilUs = now;
      this.#open.delete(before.identity);
      if (now - before.fromUs < WAIT_MIN_US) this.#entries.delete(before);
    }
    this.#byReporter.delete(reporter);
    if (fact === undefined || identity === undefined) return;
    const entry = this.#open.get(identity) ?? { identity, fact, fromUs: now, untilUs: null, reporters: 0 };
    entry.reporters++;
    this.#entries.add(entry);
    this.#open.set(identity, entry);
    this.#byReporter.set(reporter, entry);
  }

  waits(): Wait[] {
    return Array.from(this.#entries, ({ fact, fromUs, untilUs }) => ({ ...fact, fromUs, untilUs }));
  }
}

/** Measurements, such as the memory that a killed container used, do not make a reason a new one. */
function identityOf({ who, reason, waitsOn }: WaitFact): string {
  const details =
    "problem" in reason
      ? [reason.problem.kind, reason.problem.detail, reason.problem.shortage?.holder?.of]
      : "pending" in reason
        ? reason.pending.filters.map((one) => `${one.nodes} ${one.reason}`)
        : [JSON.stringify(reason)];
  return [who.of, who.part, who.revision, waitsOn?.revision, reason.kind, ...details].join("\n");
}

/**
 * Finds what a variant of a study costs in a failure. It compares the worst runs, because a mean hides an outage that
 * occurs only under some placements.
 *
 * Each workload is compared by itself. If failures take turns, its longest outage is compared with the baseline's longest,
 * the second with the second, and so on. A failure that no variant survives then hides no other.
 */
import type { MetricValue } from "../../base/metrics/replication.ts";
import { isClearlyLower, WORST_RTO_RESOLUTION_SECONDS } from "./clearly-better.ts";

export interface Recovery {
  /** The name of the variant. */
  readonly name: string;
  readonly rto: MetricValue;
}

export interface SlowerRecovery {
  readonly own: Recovery;
  readonly baseline: Recovery;
  /** Set if both have a longer outage under another failure. */
  readonly isLesserFailure?: true;
}

export interface Recoveries {
  readonly name: string;
  /** For each workload, the RTOs of a round in descending order. Each is the worst of all rounds. */
  readonly rtos: ReadonlyMap<string, readonly MetricValue[]>;
}

type Round = readonly { readonly metrics: readonly MetricValue[] }[];

export function recoveriesOf(name: string, rounds: Iterable<Round>): Recoveries {
  const rtos = new Map<string, MetricValue[]>();
  for (const round of rounds) {
    const values = round.flatMap(({ metrics }) => metrics.filter(({ metric }) => metric === "rto"));
    for (const [of, own] of Map.groupBy(values.sort(slowerFirst), (one) => one.of)) {
      const worst = rtos.get(of) ?? [];
      for (const [rank, rto] of own.entries())
        if (slowerFirst(rto, worst[rank] ?? rto) <= 0) worst[rank] = rto;
      rtos.set(of, worst);
    }
  }
  return { name, rtos };
}

/** Groups the runs of one variant, whose `turns` failures take turns. */
export function roundsOf<Run extends { readonly replication: number }>(
  runs: readonly Run[],
  turns = 1,
): Run[][] {
  return [...Map.groupBy(runs, ({ replication }) => Math.floor(replication / (turns || 1))).values()];
}

/** Returns undefined if the runs had no failure or no traffic. */
export function worstRto({ rtos }: Recoveries): MetricValue | undefined {
  return [...rtos.values()].flat().sort(slowerFirst)[0];
}

/** Returns the longest RTO of `own` that is clearly longer than that of the baseline. */
export function slowerRecovery(
  own: Recoveries | undefined,
  baseline: Recoveries | undefined,
): SlowerRecovery | undefined {
  if (own === undefined || baseline === undefined) return undefined;
  const slower = [...own.rtos].flatMap(([of, rtos]) => {
    const theirs = baseline.rtos.get(of) ?? [];
    // Pods on more nodes are hit by more failures, which is no worse as long as each outage is as short.
    const last = Math.max(
      0,
      theirs.findLastIndex(({ value }) => value >= WORST_RTO_RESOLUTION_SECONDS),
    );
    return rtos.flatMap((rto, rank): SlowerRecovery | [] => {
      const bound = theirs[Math.min(rank, last)];
      if (!bound || !isClearlyLower(secondsOf(bound), secondsOf(rto), WORST_RTO_RESOLUTION_SECONDS))
        return [];
      return {
        own: { name: own.name, rto },
        baseline: { name: baseline.name, rto: bound },
        ...(bound !== theirs[0] && { isLesserFailure: true }),
      };
    });
  });
  return slower.sort((a, b) => slowerFirst(a.own.rto, b.own.rto))[0];
}

function slowerFirst(a: MetricValue, b: MetricValue): number {
  return secondsOf(b) - secondsOf(a) || b.value - a.value;
}

function secondsOf({ value, censored, untilRepair }: MetricValue): number {
  return censored || untilRepair ? Number.POSITIVE_INFINITY : value;
}

/**
 * Divides the RTO of a run among its failures, so that an objective for one of them is not judged by the outage of another.
 *
 * The blame (../attribution) says which failures an outage needed, and that can include one from hours ago that was never
 * repaired. Here, an outage that a failure has begun while the Service was healthy belongs to that failure, and not to the
 * earlier ones, which are only the state that it met. Failures that still have a part in one outage share it.
 *
 * For example, centre a is lost permanently at 3m, and `web` recovers in 1m. Centre b is lost at 30m, and `web` is down for 6m,
 * which it would not be with a. The RTO of the first failure is 1m, and that of the second 6m. If b is lost at 3m 30s instead,
 * both share one outage.
 */

import { failureNameOf } from "../../base/failures/occurrence-names.ts";
import type { Measurement } from "../../base/metrics/metric-table.ts";
import type { PartOfFailure } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Suspect } from "../attribution/counterfactuals.ts";
import type { RunBlame } from "../attribution/run-blame.ts";
import type { BlamedOutage, ServiceBlame } from "../attribution/service-blame.ts";
import { recoveryOf, slowestOf } from "./recovery-time.ts";

/** The work grows with the cube of this number. A long run with more random failures keeps one RTO for all of them. */
const OCCURRENCES_MAX = 32;

/** Adds `byFailure` to each RTO, if the run has several failures. `servicesOf` returns the Services of a workload. */
export function withRtosByFailure(
  metrics: readonly Measurement[],
  blame: RunBlame,
  servicesOf: (workload: string) => readonly string[],
): readonly Measurement[] {
  const { suspects } = blame.context;
  const byName = Map.groupBy(suspects, nameOf);
  if (byName.size < 2 || suspects.length > OCCURRENCES_MAX) return metrics;
  return metrics.map((metric) => {
    if (metric.metric !== "rto" || (metric.value === 0 && !metric.censored)) return metric;
    const names = servicesOf(metric.of);
    const services = [
      ...(names.length > 1 ? [blame.of(...names)] : []),
      ...names.map((name) => blame.of(name)),
    ];
    const byFailure = Array.from(byName, ([failure, occurrences]) =>
      rtoOf(failure, occurrences, services, blame),
    );
    return { ...metric, byFailure };
  });
}

function rtoOf(
  failure: string,
  occurrences: readonly Suspect[],
  services: readonly ServiceBlame[],
  { context: { suspects, rules } }: RunBlame,
): PartOfFailure {
  const partners = new Set<string>();
  const recoveries = occurrences.flatMap((suspect) =>
    services.map((service) => {
      const ofOthers: BlamedOutage[] = [];
      for (const outage of service.outages) {
        const involved = failuresIn(outage, suspects, rules.recoveryHoldUs);
        if (!involved.includes(suspect)) ofOthers.push(outage);
        else for (const other of involved) partners.add(nameOf(other));
      }
      const counted = service
        .chargesOf(suspect)
        .filter(
          ({ untilUs }) => !ofOthers.some((other) => other.fromUs < untilUs && untilUs <= other.untilUs),
        );
      return recoveryOf(service, suspect, rules, counted);
    }),
  );
  const lengthsUs = recoveries.map(({ rtoUs, censoredAtUs }) => rtoUs ?? censoredAtUs ?? 0);
  return {
    failure,
    value: Math.max(0, ...lengthsUs) / SECOND,
    censored: slowestOf(recoveries).censoredAtUs !== null,
    sharedWith: [...partners].filter((name) => name !== failure),
  };
}

/** Returns the failures that have a part in the outage, or that came before the Service had recovered from it. */
function failuresIn(outage: BlamedOutage, suspects: readonly Suspect[], holdUs: Micros): Suspect[] {
  const { fromUs, untilUs, charges } = outage;
  if (charges.some(({ isUnattributed }) => isUnattributed))
    return suspects.filter(({ atUs }) => atUs < untilUs);
  // The RTO of the failure that began the outage counts from the failure itself, even if the first request fails later.
  const beganUs = charges.reduce(
    (latestUs, { suspect, fromUs: countedUs }) =>
      suspect.index !== undefined && countedUs === suspect.atUs && suspect.atUs <= fromUs
        ? Math.max(latestUs, suspect.atUs)
        : latestUs,
    -Infinity,
  );
  return suspects.filter((suspect) => {
    const { atUs } = suspect;
    const isBlamed = charges.some((charge) => charge.suspect === suspect);
    // Failures within the hold time of each other are one event, although the Service was healthy at the second.
    return isBlamed ? atUs + holdUs > beganUs || atUs === beganUs : atUs >= fromUs && atUs < untilUs;
  });
}

function nameOf({ failure }: Suspect): string {
  return failureNameOf(failure);
}

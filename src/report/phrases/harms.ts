/** Puts harms and lasting outages into words, as clauses without a full stop. Plans and searches store these texts. */

import type { JudgedHarm } from "../../assessment/judgement/harms.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { listText, nameText } from "../../base/words.ts";
import type { LastingOutage } from "../../outages/survivals.ts";
import { lastingClause } from "./lasting.ts";

/** Says how a harm misses the requirements. */
export function harmText(harm: JudgedHarm): string {
  const { of, cluster } = harm;
  const untilRepair = harm.atRepair ? " until the repair" : "";
  switch (harm.kind) {
    case "pending":
      return `${counted(harm.pods, "pod")} of ${nameText(of)} ${harm.pods === 1 ? "stays" : "stay"} Pending${untilRepair}`;
    case "unreplaced": {
      const cause = harm.cause === null ? "" : `: ${CAUSES[harm.cause]}`;
      return `${counted(harm.pods, "pod")} of ${of} not replaced${untilRepair}${cause}`;
    }
    case "leaderless": {
      const cause = harm.cause === null ? "" : ` (${CAUSES[harm.cause]})`;
      const effect = `has no leader${cause}, so no lost pod is replaced`;
      return cluster === undefined
        ? `${of} ${effect}`
        : `${of} in cluster ${cluster} ${effect}, and no other cluster takes over`;
    }
    case "capacity":
      return `only ${fractionText(harm.fraction)} of the load fits`;
    case "growth":
      return `the capacity is there only after ${secondsText(harm.steps[0]?.seconds ?? 0)}, which is later than the RTO allows`;
    case "down":
      return `${nameText(of)} is down, and no failure is to blame`;
    default:
      if (harm.isOpen) return `${nameText(of)} had not recovered when the run ended`;
      return outageText(harm);
  }
}

export function outageText(outage: LastingOutage): string {
  const isOfEtcd = outage.of === "etcd" && outage.kind === "quorum";
  return isOfEtcd ? `etcd has no quorum${lastingClause(outage)}` : outagesText([outage]);
}

const OUTAGE_CLAUSES: Readonly<Record<LastingOutage["kind"], (names: string, end: string) => string>> = {
  data: (names) => `no copy of ${names} is left`,
  quorum: (names, end) => `there is no quorum or primary of ${names}${end}`,
  service: (names, end) => `requests to ${names} fail${end}`,
  down: (names) => `requests to ${names} are already failing`,
};

/**
 * Joins outages of the same kind, as in "requests to shop/web and shop/api fail until the repair". Only the first outage of
 * each subject is named, because an application without a copy has no quorum either.
 */
export function outagesText(outages: readonly LastingOutage[]): string {
  const firstOfEach = outages.filter((outage) => outages.find(({ of }) => of === outage.of) === outage);
  const clauses = [...Map.groupBy(firstOfEach, ({ kind }) => kind)].flatMap(([kind, ofKind]) =>
    Array.from(
      Map.groupBy(ofKind, (outage) => lastingClause(outage)),
      ([end, alike]) => {
        const names = alike.map(({ of }) => qualifiedName(of));
        return OUTAGE_CLAUSES[kind](listText(names), end);
      },
    ),
  );
  return clauses.join(", and ");
}

/** Puts harms and lasting outages into words, as clauses without a full stop. Plans and searches store these texts. */

import type { JudgedHarm } from "../../assessment/judgement/harms.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { fractionText } from "../../base/metrics/remaining-capacity.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { secondsText } from "../../base/units/duration-text.ts";
import { listText, nameText } from "../../base/words.ts";
import type { LastingOutage } from "../../outages/survivals.ts";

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
      return of === "etcd" && harm.kind === "quorum"
        ? "etcd has no quorum until the repair"
        : outagesText([harm]);
  }
}

const OUTAGE_CLAUSES: Readonly<Record<LastingOutage["kind"], (names: string) => string>> = {
  data: (names) => `no copy of ${names} is left`,
  quorum: (names) => `there is no quorum or primary of ${names} until the repair`,
  service: (names) => `requests to ${names} fail until the repair`,
  down: (names) => `requests to ${names} are already failing`,
};

/**
 * Joins outages of the same kind, as in "requests to shop/web and shop/api fail until the repair". Only the first outage of
 * each subject is named, because an application without a copy has no quorum either.
 */
export function outagesText(outages: readonly LastingOutage[]): string {
  const firstOfEach = outages.filter((outage) => outages.find(({ of }) => of === outage.of) === outage);
  const clauses = Array.from(
    Map.groupBy(firstOfEach, ({ kind }) => kind),
    ([kind, ofKind]) => {
      const names = ofKind.map(({ of }) => qualifiedName(of));
      return OUTAGE_CLAUSES[kind](listText(names));
    },
  );
  return clauses.join(", and ");
}

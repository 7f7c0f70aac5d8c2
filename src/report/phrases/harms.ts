/** Describes harms. Plans and searches store these texts, and the reports show them. */

import type { JudgedHarm } from "../../assessment/judgement/harms.js";
import { CAUSES } from "../../base/metrics/conditions.js";
import { fractionText } from "../../base/metrics/remaining-capacity.js";
import { qualifiedName } from "../../base/metrics/subject.js";
import { counted } from "../../base/text-table.js";
import { secondsText } from "../../base/units/duration-text.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText, nameText } from "../../base/words.js";
import type { LastingOutage } from "../../outages/survivals.js";

/** Says how a harm misses the requirements. */
export function harmText(harm: JudgedHarm): string {
  const { of, cluster } = harm;
  const until = harm.atRepair ? " until the repair" : "";
  switch (harm.kind) {
    case "pending":
      return `${counted(harm.pods, "pod")} of ${nameText(of)} ${harm.pods === 1 ? "stays" : "stay"} Pending${until}`;
    case "unreplaced":
      return `${counted(harm.pods, "pod")} of ${of} not replaced${until}${harm.cause === null ? "" : `: ${CAUSES[harm.cause]}`}`;
    case "leaderless": {
      const effect = `has no leader${harm.cause === null ? "" : ` (${CAUSES[harm.cause]})`}, so no lost pod is replaced`;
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

const OUTAGES: Readonly<Record<LastingOutage["kind"], (names: string) => string>> = {
  data: (names) => `no copy of ${names} is left`,
  quorum: (names) => `there is no quorum or primary of ${names} until the repair`,
  service: (names) => `requests to ${names} fail until the repair`,
  down: (names) => `requests to ${names} are already failing`,
};

/** An application without a copy has no quorum either, so each name appears once. */
export function outagesText(outages: readonly LastingOutage[]): string {
  const first = outages.filter((one) => outages.find(({ of }) => of === one.of) === one);
  return [...groupedBy(first, ({ kind }) => kind)]
    .map(([kind, own]) => OUTAGES[kind](listText(own.map(({ of }) => qualifiedName(of)))))
    .join(", and ");
}

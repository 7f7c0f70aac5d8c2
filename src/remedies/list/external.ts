/** What to change if a service outside the cluster accepted no writes. No change of the manifests helps with that. */
import type { CauseFacts, StoreTrait } from "../../base/metrics/cause-facts.ts";
import { fix, type Remedies, worded } from "./remedy.ts";

/** `store` is a text such as `external orders`. Returns undefined if the general advice applies. */
export function externalAdvice({ outage, storeTrait }: CauseFacts, store: string): Remedies | undefined {
  switch (outage) {
    case "failover":
      return fix(
        "placedFailover",
        `choose a product for ${store} that fails over sooner (preset or failover in spec.external)`,
      );
    case "noFailover":
      return storeTrait === "singleInstance"
        ? fix(
            "placedReplicas",
            `give ${store} a second replica and an automatic failover (centres and election in spec.external)`,
          )
        : worded(
            `give ${store} an automatic failover to a replica that survives (centres and election in spec.external), or promote one with promoteReplica in a runbook`,
            [fix("placedReplicas"), fix("automaticFailover")],
          );
    case "noSyncReplica":
      return fix(
        "semiSync",
        `let ${store} continue without a lost replica sooner (mode: semiSync with a short timeout), or give it more replicas than must confirm a write (replication.replicas)`,
      );
    case "tooFewMembers":
    case "membersCutOff":
      return worded(
        `place enough members of ${store} where this failure does not reach them, or ${standbyAdvice(storeTrait)} (spec.external); if the whole service fails, its callers must work without it`,
        [fix("placedReplicas"), fix("standby")],
      );
    default:
      return undefined;
  }
}

/** The words that follow "a standby" if its provider limits where it can be. */
export function standbyRegionText(trait: StoreTrait | undefined): string {
  if (trait === "standbyInOwnRegion") return " in its own region";
  return trait === "standbyInOtherRegion" ? " in another region" : "";
}

function standbyAdvice(trait: StoreTrait | undefined): string {
  return trait === "standbyInOwnRegion"
    ? "choose a preset that can have a standby in another region, such as aurora or rds-multi-az"
    : `add a standby${standbyRegionText(trait) || " there"} that a runbook promotes`;
}

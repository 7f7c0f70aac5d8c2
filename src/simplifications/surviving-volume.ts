import type { CentreLoss } from "../base/metrics/replication.ts";
import { listText, nameText } from "../base/words.ts";
import type { OutageRun } from "../outages/recovery-time.ts";
import type { Simplification, Use } from "./shared/definition.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";
import { podsDuring } from "./shared/run-queries.ts";

export const SIMPLIFICATION: Simplification = {
  name: "survivingVolume",
  rank: 10,
  help: {
    description:
      "A volume without a topology works everywhere, unless the replicas of its StorageClass have places. Those of Portworx and Longhorn are then on the workers that fail last.",
    when: "A pod used it while a centre that had used it was down or cut off. For a [class that spans zones](../reference/kubernetes-support.md#storage-classes), that centre's whole site was lost. Or the lost workers could have held enough replicas to stop it. Or a pod was replaced while it wrote to a Longhorn replica that was cut off.",
  },
  remedy: { field: "storage", text: "give the centres of its replicas" },
  metrics: [...SERVING, ...LOST_WRITES, "fullCapacity", "podsPendingAtEnd"],
  warnings: { unplacedReplicas: { about: "The replicas of a StorageClass have no known place." } },
  reliedOn: (run) => [...unplacedVolumes(run), ...exposedVolumes(run), ...divergedVolumes(run)],
};

/** Finds the pods that used a volume without node affinity while the place in which it may be was lost. */
function unplacedVolumes(run: OutageRun): Use[] {
  return (run.facts.centreLosses ?? []).flatMap((loss) => {
    const { seenFrom, atUs, endedUs } = loss;
    const place = listText(loss.places);
    const lostClaims = claimsLostWith(loss, run);
    return podsDuring(run, atUs, endedUs)
      .filter(({ centre }) => centre === seenFrom)
      .filter(({ claims }) => claims.some(({ key, volume }) => volume !== "replaced" && lostClaims.has(key)))
      .map(({ workload: of }) => ({
        id: `${of} ${place}`,
        of,
        text: `the volume of ${nameText(of)}, which has no nodeAffinity, survives the loss of ${place}`,
      }));
  });
}

/**
 * Returns the keys of the claims whose real volumes could be lost. A volume is taken to be in a centre that has used it, or
 * in that centre's site if its class spans zones. A claim that a runbook has replaced has a new volume.
 */
function claimsLostWith({ atUs, centres, withSite }: CentreLoss, run: OutageRun): Set<string> {
  const fatalCentres = { anywhere: centres, multiZone: withSite, replaced: [] as number[] };
  const lostClaims = podsDuring(run, 0, atUs).flatMap(({ centre, claims }) =>
    claims.filter(({ volume }) => fatalCentres[volume].includes(centre)),
  );
  return new Set(lostClaims.map(({ key }) => key));
}

/** Finds the StorageClasses that served although the lost nodes could have held the replicas that a volume needs. */
function exposedVolumes(run: OutageRun): Use[] {
  return (run.facts.exposedVolumes ?? []).flatMap(({ of: storageClass, workloads }) => {
    const text = `the lost nodes did not hold the replicas that a volume of ${nameText(storageClass)} needs`;
    return [...workloads, storageClass].map((of) => ({
      id: `${storageClass} exposed`,
      of,
      text,
      lacksRemedy: true,
    }));
  });
}

/** Finds those in which a pod was removed while it wrote only to replicas that were cut off from the others. */
function divergedVolumes(run: OutageRun): Use[] {
  return (run.facts.divergedVolumes ?? []).flatMap(({ of: storageClass, workloads }) => {
    const text = `nothing was written to a volume of ${nameText(storageClass)} while its pod was cut off with a replica`;
    return [...workloads, storageClass].map((of) => ({
      id: `${storageClass} diverged`,
      of,
      text,
      metrics: LOST_WRITES,
      lacksRemedy: true,
    }));
  });
}

/** The simplifications of where data is: in volumes, in declared copies, or in a store that no profile recognises. */
import type { CentreLoss } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import { LOST_WRITES, REQUESTS, SERVING, type Simplification, type SimplificationUse } from "./row.ts";
import { conditionsOf, dependentsOf, holdsAt, lostPodsAt, podLossesOf, podsDuring } from "./run-queries.ts";

export const survivingVolume: Simplification = {
  description:
    "A volume without a topology works everywhere, unless the replicas of its StorageClass have places. Those of Portworx and Longhorn are then on the workers that fail last.",
  when: "A pod used it while a centre that had used it was down or cut off. For a [class that spans zones](kubernetes-support.md#storage-classes), that centre's whole site was lost. Or the lost workers could have held enough replicas to stop it. Or a pod was replaced while it wrote to a Longhorn replica that was cut off.",
  remedy: { field: "storage", text: "give the centres of its replicas" },
  metrics: [...SERVING, ...LOST_WRITES, "fullCapacity", "podsPendingAtEnd"],
  find: (run) => [...unplacedVolumes(run), ...exposedVolumes(run), ...divergedVolumes(run)],
};

export const emptyVolume: Simplification = {
  description:
    "A pod whose claim was deleted serves from its empty volume, unless its application has a primary or one leader.",
  when: "Such a pod became Ready.",
  metrics: REQUESTS,
  find: (run, { stores }) => {
    // The model handles the empty volume of a store with a leader, and a cache needs no data.
    const isExempt = (workload: string): boolean =>
      stores.some(
        ({ hasLeader, isCache, workloads }) => (hasLeader || isCache) && workloads.includes(workload),
      );
    return podsDuring(run, 0, null)
      .filter(({ claims }) => claims.some(({ volume }) => volume === "replaced"))
      .filter(({ workload }) => !isExempt(workload))
      .map(({ workload: of }) => ({ of, text: `${nameText(of)} can serve from a new, empty volume` }));
  },
};

export const unpromotedCopy: Simplification = {
  description:
    "For a new pod, or one in another cluster, one of the `copies` replaces its primary without a promotion.",
  when: "It did so while the primary was cut off, or while it was lost and no runbook ended the outage.",
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...SERVING, ...LOST_WRITES],
  find: (run, facts) =>
    (run.facts.unpromotedCopies ?? []).flatMap(({ of, standInUs, rivalUs, standbyUs }) => {
      const servedBesidePrimary = rivalUs !== undefined || (standbyUs !== undefined && run.facts.usedStandby);
      if (servedBesidePrimary)
        return { of, text: `a copy of ${nameText(of)} accepts writes while it is cut off from its primary` };
      if (standInUs === undefined || isOutageEndedByRunbook(of, standInUs, run, facts)) return [];
      const text = `a copy of ${nameText(of)} takes over from its lost primary without a promotion`;
      return { of, text, metrics: SERVING };
    }),
};

export const primaryWithoutPods: Simplification = {
  description: "The primary of a store with `copies` is available whenever its centre has power.",
  when: "Failures took all its pods, but not that centre.",
  remedy: { field: "applications.rules", text: "give the store a serving rule instead of `copies`" },
  metrics: [...LOST_WRITES, "writesStopped"],
  find: (run, { stores }) =>
    stores
      .filter(({ of, centres }) => centres !== undefined && keptDataWithoutPods(of, run))
      .map(({ of }) => ({
        of,
        subjects: [of],
        text: `${nameText(of)} keeps its data and accepts writes while its pods are down`,
      })),
};

export const undetectedStore: Simplification = {
  description:
    "Any pod of a replicated store serves if no profile recognises its setup, and it has no rule or `copies`.",
  when: "A failure took or cut off pods of a StatefulSet with several replicas that runs a product with a profile.",
  remedy: { field: "applications.rules", text: "name its profile, or write `serves: any`" },
  metrics: REQUESTS,
  find: (run, { undetected }) =>
    undetected
      .filter((of) => isSplit(of, run) || podLossesOf(run, [of]).length > 0)
      .map((of) => ({ of, text: `any pod of ${nameText(of)} serves without the others` })),
};

/** Finds the pods that used a volume without node affinity while the place in which it may be was lost. */
function unplacedVolumes(run: OutageRun): SimplificationUse[] {
  return (run.facts.centreLosses ?? []).flatMap((loss) => {
    const { seenFrom, atUs, endedUs, places } = loss;
    const lostClaims = claimsLostWith(loss, run);
    return podsDuring(run, atUs, endedUs)
      .filter(({ centre }) => centre === seenFrom)
      .filter(({ claims }) => claims.some(({ key, volume }) => volume !== "replaced" && lostClaims.has(key)))
      .map(({ workload: of }) => ({
        of,
        text: `the volume of ${nameText(of)}, which has no nodeAffinity, survives the loss of ${listText(places)}`,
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
function exposedVolumes(run: OutageRun): SimplificationUse[] {
  return (run.facts.exposedVolumes ?? []).flatMap(({ of: storageClass, workloads }) => {
    const text = `the lost nodes did not hold the replicas that a volume of ${nameText(storageClass)} needs`;
    return [...workloads, storageClass].map((of) => ({ of, text, lacksRemedy: true }));
  });
}

/** Finds those in which a pod was removed while it wrote only to replicas that were cut off from the others. */
function divergedVolumes(run: OutageRun): SimplificationUse[] {
  return (run.facts.divergedVolumes ?? []).flatMap(({ of: storageClass, workloads }) => {
    const text = `nothing was written to a volume of ${nameText(storageClass)} while its pod was cut off with a replica`;
    return [...workloads, storageClass].map((of) => ({ of, text, metrics: LOST_WRITES, lacksRemedy: true }));
  });
}

/** Whether a Service that needs the store was down at `us`, and a runbook ended that outage. The runbook stands for the promotion. */
function isOutageEndedByRunbook(
  store: string,
  us: Micros,
  run: OutageRun,
  facts: SimplificationFacts,
): boolean {
  const dependents = dependentsOf([store], run, facts);
  const endedByRunbooks = run.facts.endedByRunbooks ?? [];
  return run.outages
    .filter(({ of, fromUs, untilUs }) => dependents.includes(of) && fromUs < us && us <= untilUs)
    .some((outage) =>
      endedByRunbooks.some(({ of, untilUs }) => of === outage.of && untilUs === outage.untilUs),
    );
}

/** Whether failures took all pods of the store, and the model did not count its primary as lost. */
function keptDataWithoutPods(store: string, run: OutageRun): boolean {
  const losses = podLossesOf(run, [store]);
  return losses.some(({ atUs }) => {
    const podCount = podsDuring(run, atUs, atUs).filter(({ workload }) => workload === store).length;
    const hasLostAllPods = lostPodsAt(losses, atUs) >= Math.max(1, podCount);
    return hasLostAllPods && !holdsAt(conditionsOf(run, store, "dataLost"), atUs);
  });
}

/** Whether a centre with pods of the workload could not reach another one with such pods. */
function isSplit(workload: string, run: OutageRun): boolean {
  return (run.facts.centreLosses ?? []).some(({ atUs, endedUs, seenFrom, centres: unreachable }) => {
    const podCentres = podsDuring(run, atUs, endedUs)
      .filter((pod) => pod.workload === workload)
      .map(({ centre }) => centre);
    return podCentres.includes(seenFrom) && podCentres.some((centre) => unreachable.includes(centre));
  });
}

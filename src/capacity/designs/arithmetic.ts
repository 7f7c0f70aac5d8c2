/** Discards a design without a simulation. A rule belongs here only if the design's trial would fail too. */

import { boundedBy } from "../../base/objective-subjects.ts";
import { SECOND } from "../../base/units/time.ts";
import { backupGapUs } from "../../cluster/applications/rules/clean-copies.ts";
import { keepsQuorum } from "../../cluster/applications/rules/quorum.ts";
import { hasOneCluster, primaryCluster } from "../../scenario/designs/arrangement.ts";
import { runbooksOf } from "../../scenario/designs/runbooks.ts";
import { isQuorum, replicasIn, type StoreChoice } from "../../scenario/designs/stores.ts";
import type { DesignBasis } from "./basis.ts";
import type { Design } from "./design.ts";
import { type Goal, isAmong, type PlaceLoss } from "./goal.ts";
import type { Bounds, DesignMiss } from "./misses.ts";

/** Counts the quorums and the copies that each lost centre or site leaves. */
export function certainMisses(design: Design, basis: DesignBasis, goal: Goal, bounds: Bounds): DesignMiss[] {
  if (design.layout === "today") return [];
  const isSingle = hasOneCluster(design);
  const runbooks = runbooksOf(design, basis, goal);
  const ofCluster: DesignMiss[] =
    isSingle && goal.recovered.includes("anyCluster")
      ? [{ kind: "noNodes", failure: "cluster main lost" }]
      : [];
  const ofPlace = (loss: PlaceLoss): DesignMiss[] => {
    const data = design.stores.flatMap((choice) => lostData(choice, design, loss, bounds));
    if (!isSingle || !isAmong(goal.recovered, loss)) return data;
    if (primaryCluster(design, basis).every((centre) => loss.centres.includes(centre)))
      return [{ kind: "noNodes" }, ...data];
    const steps = runbooks.find((one) => one.loss.location === loss.location)?.steps ?? [];
    const hasEtcd =
      design.etcd === undefined ||
      keepsQuorum(design.etcd, loss.centres) ||
      steps.some((step) => step.forceNewCluster);
    const stopped = design.stores.filter((choice) => {
      if (choice.centres === undefined) return false;
      const left = choice.replicas - replicasIn(choice, loss.centres)[0];
      const isForced = steps.some(
        (step) => (step.forceQuorum ?? step.promoteReplica ?? step.restoreData)?.of === choice.store.of,
      );
      return left === 0 || (choice.store.votes && !isQuorum(choice, left) && !isForced);
    });
    const quorums = [...(hasEtcd ? [] : ["etcd"]), ...stopped.map(({ store }) => store.of)];
    return [
      ...quorums.map((of): DesignMiss => ({ kind: "outage", outage: { kind: "quorum", of } })),
      ...data,
    ];
  };
  return [
    ...ofCluster,
    ...goal.places.flatMap((loss) => ofPlace(loss).map((miss) => ({ ...miss, failure: loss.name }))),
  ];
}

/** Without a replica outside the lost place, only a backup elsewhere is left, which is one interval old. */
function lostData(
  { store, centres }: StoreChoice,
  design: Design,
  loss: PlaceLoss,
  bounds: Bounds,
): DesignMiss[] {
  const { of, application, backupIn } = store;
  const isLost = (centre: string): boolean => loss.centres.includes(centre);
  const hasStandby = !hasOneCluster(design) && design.layout !== "backups";
  if (hasStandby || centres?.every(isLost) !== true || !application.reportsData) return [];
  // The best backup gives a lower bound, even if it is not the one that survives.
  const gapsUs = (application.recovery?.backups ?? []).map(backupGapUs);
  const value = backupIn.every(isLost) ? null : Math.min(...gapsUs) / SECOND;
  return bounds.flatMap(
    ({ metric, of: pattern, except, under, atMost = Infinity }, objective): DesignMiss | [] => {
      const applies =
        metric === "rpo" &&
        isAmong(under, loss) &&
        (application.isCache ? pattern === of : boundedBy({ of: pattern, except })(of));
      return applies && (value === null || value > atMost) ? { kind: "objective", objective, of, value } : [];
    },
  );
}

/** Finds the kinds of failure that a scenario has in one place, and that could as well occur in another. */
import { hasTrait } from "../base/failures/failure-kinds.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { longestUs } from "../cluster/horizon/settling.ts";
import type { FailureModel } from "../cluster/model/failures.ts";
import type { Model } from "../cluster/model/model.ts";
import { gracePeriodsOf } from "../cluster/results/grace-periods.ts";
import type { Survival } from "./survivals.ts";

export interface LossKind {
  readonly survival: Survival;
  /** False for a failure that leaves the pods running, or ends before Kubernetes notices it. */
  readonly isLoss: boolean;
  /** The scenario's failures of this kind. There is none if only `--survive` names it. */
  readonly failures: readonly FailureModel[];
}

const SURVIVAL_OF: Readonly<Partial<Record<FailureTarget["kind"], Survival>>> = {
  node: "anyNode",
  nodeOf: "anyNode",
  rack: "anyRack",
  centre: "anyCentre",
  site: "anySite",
  cluster: "anyCluster",
};

export function lossKindsOf(model: Model, survive: readonly Survival[] = []): LossKind[] {
  const graceUs = Math.max(...gracePeriodsOf(model));
  const effectOf = (one: FailureModel): string => JSON.stringify([one.kind, one.repairUs, survivalOf(one)]);
  const occurring = model.failures.filter(
    ({ occurrence }) => occurrence.kind !== "at" || occurrence.timesUs.some((us) => us < model.horizonUs),
  );
  const own = [...Map.groupBy(occurring, effectOf).values()].flatMap((failures) => {
    const [first] = failures;
    const survival = first && survivalOf(first);
    if (first === undefined || survival === undefined) return [];
    const isBrief = first.repairUs !== undefined && longestUs(first.repairUs) <= graceUs;
    return { survival, failures, isLoss: hasTrait(first.kind, "disruptsPods") && !isBrief };
  });
  const asked = survive.filter((survival) => !own.some((one) => one.isLoss && one.survival === survival));
  return [...own, ...asked.map((survival) => ({ survival, failures: [], isLoss: true }))];
}

export function survivalOf({ targets: [target] }: Pick<FailureModel, "targets">): Survival | undefined {
  return target && SURVIVAL_OF[target.kind];
}

/** Finds the stores whose loss of writes is not known when a run ends, because a runbook has yet to recover them. */
import { isStep } from "../../base/step-kinds.ts";
import type { Application } from "../applications/application.ts";
import type { DataStep } from "../applications/rules/model.ts";
import type { ActorModel, ActorStep } from "../model/manual-actions.ts";
import type { Model } from "../model/model.ts";

/** Returns the steps from `first` on that restore or promote a store. Those of the way back do not count. */
export function recoveryStepsFrom(actor: ActorModel, first: number): DataStep[] {
  const wayBack = actor.steps.findIndex((step) => awaitsRepair(step, actor));
  return actor.steps
    .slice(first, wayBack < 0 ? undefined : wayBack)
    .flatMap((step) =>
      "centres" in step && "of" in step && isStep(step.kind, "leavesMembersOut") ? step : [],
    );
}

export function awaitsRepair(step: ActorStep, { trigger, steps }: ActorModel): boolean {
  if (step.kind !== "waitUntil") return false;
  const { state } = step;
  if (state.kind === "nodesReady") return !steps.some(({ kind }) => kind === "addNodes");
  if (state.kind !== "reachable") return false;
  const lost = trigger.kind === "outage" && trigger.state.kind === "unreachable" && trigger.state.centres;
  return !lost || lost.some((centre) => state.centres.includes(centre));
}

/** The workloads on a storage class lose what it loses. */
export function openRecoveries(
  steps: readonly DataStep[],
  applications: readonly Application[],
  { storage = [] }: Model,
): string[] {
  const names = applications.flatMap((one) =>
    steps.some((step) => mayAct(step, one)) ? one.model.name : [],
  );
  const users = storage.flatMap(({ of, workloads }) => (names.includes(of) ? workloads : []));
  return [...new Set([...names, ...users])];
}

/** A step whose goal holds does nothing, as after an automatic failover. */
function mayAct(step: DataStep, { model, members, primary, serving, isDamaged }: Application): boolean {
  const { kind, of } = step;
  if (model.name !== of && !model.members.some(({ workload }) => workload === of)) return false;
  if (kind === "restoreData" && (isDamaged || !step.followsFailure)) return true;
  const needsPrimary = kind !== "forceQuorum" && model.serves !== "quorum";
  return !members.running.some(
    (one) =>
      members.centresOf(step).includes(members.homeOf(one)) &&
      !members.isStandby(one) &&
      (needsPrimary ? one.pod === primary : serving.has(one.pod)),
  );
}

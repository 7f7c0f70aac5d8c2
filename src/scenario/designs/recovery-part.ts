/** The steps of a design's runbook for one store, as far as the scenario has the times, the backup and the size for them. */

import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import { backupCentresOf } from "../../cluster/applications/rules/model.ts";
import { recoverySteps, type StoreLoss } from "../../cluster/applications/rules/recovery-steps.ts";
import { type RunbookPart, storePart } from "../applications/runbook-steps.ts";
import { unmetNeed } from "../compile/data-steps.ts";
import type { LostPlace } from "./arrangement.ts";
import type { DesignInput } from "./input.ts";

/** Returns undefined if the store has no documented recovery, or if the time for it is missing. */
export function recoveryPart(
  store: ApplicationModel,
  damage: StoreLoss,
  { location, centres }: LostPlace,
  successor: string,
  { model: { topology }, times: { promote } }: DesignInput,
): RunbookPart | undefined {
  const hasBackup = topology.centres.some(
    ({ id, name }) => backupCentresOf(store.recovery).includes(id) && !centres.includes(name),
  );
  const recovery = recoverySteps(store, { hasBackup, ...damage });
  const needsPeople = recovery?.steps.some((kind) => kind !== "fence" && kind !== "restoreData");
  if (recovery === undefined || (needsPeople && promote === undefined)) return undefined;
  const { steps, wayBack } = storePart(recovery, store.name, { lost: location, successor }, promote);
  const canCopy = unmetNeed("rebuildReplica", store, topology, location) === undefined;
  return {
    // Alone, it takes as long as a promotion.
    steps: steps.map((step) =>
      step.relaxReplication && !damage.lacks ? { ...step, duration: promote } : step,
    ),
    wayBack: canCopy || !recovery.steps.includes("fence") ? wayBack : [],
  };
}

/**
 * The stages of a restore after damaged data. Nobody damages production to rehearse that, so the drill restores a copy to
 * a separate system, and its times stand for those of the real restore.
 *
 * A run has one step `restoreData`, but a backup with an archived log has two inputs. For example, a step of 3h 40m
 * becomes a stage of 3h for the backup and one of 40m for the log, so that each input has a measurement of its own.
 */
import type { Replication } from "../base/metrics/replication.ts";
import { nameText } from "../base/words.ts";
import { storeOf, storeRulesOf } from "../cluster/applications/rules/places.ts";
import type { Model } from "../cluster/model/model.ts";
import type { Exercise } from "../outages/exercises.ts";
import { type Stage, stageId } from "./stages.ts";

export function isRestoreDrill({ failure }: Exercise): boolean {
  return failure?.damage !== undefined;
}

/** The stores that are not damaged are not restored, so the drill measures nothing of them. */
export function harmsOfDamage(harms: readonly Stage[], { failure }: Exercise): Stage[] {
  const isDamaged = (store: string): boolean =>
    failure?.targets.some((target) => target.kind === "store" && target.of === store) === true;
  return harms.filter(({ kind, of }) => (kind !== "writes" && kind !== "dataLoss") || isDamaged(of));
}

/** Gives each step that restores a damaged store its copy, and divides it if the log is replayed. */
export function withRestoreStages(
  stages: readonly Stage[],
  { conditions = [] }: Replication,
  model: Model,
  exercise: Exercise,
): Stage[] {
  const restored = new Set<string>();
  return stages.flatMap((stage): Stage[] => {
    const step = model.actors.find(({ name }) => name === stage.of)?.steps[stage.index ?? -1];
    if (stage.kind !== "step") return [stage];
    // The text of a step names a store and a place of production.
    const rehearsed = { ...stage, text: `${stage.text} (on the separate system)` };
    if (step?.kind !== "restoreData") return [rehearsed];
    const store = storeOf(step.of, storeRulesOf(model))?.name ?? step.of;
    const damage = conditions.find(({ of, facts }) => of === store && facts?.damage)?.facts?.damage;
    if (damage?.copy === undefined || restored.has(store)) return [rehearsed];
    restored.add(store);
    const { source, restoreUs, replayUs } = damage.copy;
    const restore = { store, source, field: "restore", statedUs: restoreUs } as const;
    const replay = damage.stages.find((part) => part.stage === "replay");
    const copy = source.kind === "delayedReplica" ? "a snapshot of the delayed replica" : "the backup";
    const restoring = { text: `to restore ${copy} of ${nameText(store)}`, restores: restore };
    if (replay === undefined) return [{ ...stage, ...restoring }];
    const backup: Stage = {
      id: stageId("backup", store),
      kind: "backup",
      of: store,
      after: stage.after,
      atUs: replay.fromUs - exercise.atUs,
      ...restoring,
    };
    const text = `to replay the log of ${nameText(store)}`;
    return [
      backup,
      { ...stage, text, after: backup.id, restores: { ...restore, field: "replay", statedUs: replayUs } },
    ];
  });
}

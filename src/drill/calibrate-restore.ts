/** Derives the times of a backup or a delayed replica from a restore to a separate system. */
import type { CopySource } from "../base/metrics/damage-facts.ts";
import { nameText } from "../base/words.ts";
import { storeOf, storeRulesOf } from "../cluster/applications/rules/places.ts";
import { durationUs, fullReference } from "../scenario/scalars.ts";
import type { Calibration, CalibrationSources } from "./calibrate.ts";
import type { ComparedStage } from "./compare.ts";

/** The stage can include a step's `duration` and a promotion, so only its difference goes to the input. */
export function restoreTime(
  { stage, observed, from, expected, measuredUs }: ComparedStage,
  sources: CalibrationSources,
): Calibration[] {
  const { restores } = stage;
  if (!restores || !observed || !expected || measuredUs === undefined || from !== stage.after) return [];
  const { store, source, field, statedUs } = restores;
  const { path } = copyInScenario(store, source, sources);
  return [
    {
      path: [...path, ...(field === "replay" ? ["pointInTime", field] : [field])],
      label: `time to ${field === "replay" ? "replay the log of" : "restore"} ${nameText(store)}`,
      beforeUs: statedUs,
      valueUs: statedUs + measuredUs - expected.medianUs,
      source: observed.source,
    },
  ];
}

/** A copy that is older than expected shows a longer interval, unless it is rolled forward to the damage. */
export function backupInterval(
  { stage, observed, differenceUs = 0 }: ComparedStage,
  sources: CalibrationSources,
): Calibration[] {
  if (stage.kind !== "dataLoss" || !observed || differenceUs <= 0) return [];
  const { source } =
    [...sources.expectation.stages.values()].find(({ restores }) => restores?.store === stage.of)?.restores ??
    {};
  if (source?.kind !== "backup") return [];
  const { path, backup } = copyInScenario(stage.of, source, sources);
  if (backup === undefined) return [];
  const beforeUs = durationUs(backup.every);
  return [
    {
      path: [...path, "every"],
      label: `interval of the backups of ${nameText(stage.of)}`,
      beforeUs,
      valueUs: beforeUs + differenceUs,
      source: observed.source,
      explains: stage.id,
    },
  ];
}

function copyInScenario(store: string, source: CopySource, { spec, model }: CalibrationSources) {
  const stores = storeRulesOf(model);
  const item = spec.data?.find(
    ({ of }) => of !== "etcd" && storeOf(fullReference(of), stores)?.name === store,
  );
  const data: Calibration["path"] = ["data", { of: item?.of }];
  if (source.kind === "delayedReplica") return { path: [...data, "delayedReplica"] };
  const index = Array.isArray(item?.backup) ? [source.backup] : [];
  return { path: [...data, "backup", ...index], backup: [item?.backup].flat()[source.backup] };
}

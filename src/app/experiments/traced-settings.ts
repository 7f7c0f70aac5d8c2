/**
 * Points the settings that the runs blame to the values and overlays that decide them.
 *
 * Tracing renders a chart again, so only the blamed settings are traced. Each is traced by itself, but for all objects at once.
 * Its places then do not depend on what else is blamed, and `merge` prints those of a single machine.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import { type ObjectLines, SETTINGS, type Setting, type SettingLines } from "../../base/metrics/settings.ts";
import type { Micros } from "../../base/units/time.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { fieldsOfSetting } from "../../kube/read/setting-lines.ts";
import { diagnose } from "../../outages/diagnosis/diagnose.ts";
import { diagnoseStates } from "../../outages/diagnosis/states.ts";
import { placesOf } from "../../repository/setting-places.ts";

/** A shard lacks the runs of the others, so it passes no `runs`, and all settings are traced. */
export async function tracedSettingLines(
  table: ObjectLines,
  opened: OpenedScenario,
  runs: readonly CompactRun[] | undefined,
  horizonUs: Micros,
): Promise<ObjectLines> {
  const settings = runs ? blamedSettings(runs, horizonUs) : (Object.keys(SETTINGS) as Setting[]);
  const traced = new Map<string, SettingLines>();
  for (const setting of settings)
    for (const [{ key }, { file, line, value }] of await placesOf(fieldsOfSetting(table, setting), opened)) {
      const { lines, files, values } = traced.get(key) ?? {};
      traced.set(key, {
        file,
        lines: { ...lines, [setting]: line },
        files: { ...files, [setting]: file },
        values: { ...values, [setting]: value },
      });
    }
  // The other entries stay getters, since they are costly to read.
  const parts = [table, Object.fromEntries(traced)].map((part) => Object.getOwnPropertyDescriptors(part));
  return Object.defineProperties({}, Object.assign({}, ...parts));
}

function blamedSettings(runs: readonly CompactRun[], horizonUs: Micros): Setting[] {
  const diagnoses = runs.flatMap((run) => [
    ...run.causes.map((cause) => diagnose(run, cause)),
    ...diagnoseStates(run, run.endUs ?? horizonUs),
  ]);
  return [...new Set(diagnoses.flatMap(({ field }) => field?.setting ?? []))];
}

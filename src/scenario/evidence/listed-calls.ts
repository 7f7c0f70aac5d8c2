/** Compares `workload.calls` with the calls that the manifests suggest, for as long as the user has not confirmed that list. */

import { callKey, type SettingLines, settingLinesOf } from "../../base/metrics/settings.ts";
import { withNamespace } from "../../base/metrics/subject.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { locationOf } from "../assumptions.ts";
import { shownPath } from "../paths.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { Place } from "../shape.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { type InferredCall, inferCalls } from "./infer-calls.ts";
import { nameOf } from "./service-graph.ts";

type ListedCall = NonNullable<NonNullable<ScenarioSpec["workload"]>["calls"]>[number];

/** The list that `init` has inferred is marked as an assumption, until the user has checked it and deleted the mark. */
export function statesAllCalls({ workload, assumptions = [] }: ScenarioSpec): boolean {
  if (assumptions.some(({ accepts }) => accepts === "unlistedCall" || accepts === "hiddenCall")) return true;
  return workload?.calls !== undefined && !assumptions.some(({ field }) => field === "workload.calls");
}

export function isEntryOf({ from, to }: InferredCall, entry: ListedCall): boolean {
  return entry.from === subjectOf(from) && withNamespace(entry.to) === nameOf(to);
}

/** Returns the line of each listed call that is still only inferred, so that a cause can say so. `place` is that of `spec`. */
export function inferredCallLines(input: CompiledInput, place: Place): Record<string, SettingLines> {
  const listed = input.spec.workload?.calls ?? [];
  if (listed.length === 0 || statesAllCalls(input.spec)) return {};
  const { calls } = inferCalls(input.graph);
  const isInferred = (entry: ListedCall): boolean => calls.some((call) => isEntryOf(call, entry));
  const linesAt = (below: YamlPath): SettingLines =>
    settingLinesOf(
      place.document.file,
      [["workload.calls", locationOf(place, ["workload", "calls", ...below])]],
      (path) => shownPath(place.document, path),
    );
  const lines: Record<string, SettingLines> = {};
  for (const [service, entries] of Map.groupBy(listed, ({ to }) => `service/${withNamespace(to)}`)) {
    for (const entry of entries.filter(isInferred))
      lines[callKey(service, entry.from)] = linesAt([listed.indexOf(entry)]);
    if (entries.every(isInferred))
      lines[callKey(service)] = linesAt(
        entries.length === 1 ? entries.map((entry) => listed.indexOf(entry)) : [],
      );
  }
  return lines;
}

/**
 * Changes a setting of a replicated application where the user has stated it. That is its manifests, and also the scenario's rule
 * if this overrides them. If the manifests do not show the setting, only the rule is changed, and a manual step says so.
 */
import { isMapping, valueAt } from "../../../base/units/plain-data.ts";
import { nameText } from "../../../base/words.ts";
import type { Edit } from "../../manifests/edits.ts";
import type { EditedFiles } from "../files.ts";
import type { Proposal, Situation } from "../fix.ts";
import { scenarioOnlyStep, updateSteps, withManualSteps } from "../manual-steps.ts";
import type { SettingChange } from "../product-edits.ts";
import { isIgnoredOnRestart } from "../products.ts";
import { changeTo, ruleOf, type Store, type StoreChange, storeIn } from "../store.ts";

export function ofStore(changeFor: (store: Store, situation: Situation) => SettingChange): Proposal {
  return (situation) => {
    const { files, model, subject } = situation;
    const application = model.applications?.find(
      ({ name, members }) => name === subject || members.some(({ workload }) => workload === subject),
    );
    if (application === undefined) return undefined;
    const store = storeIn(files, application);
    const change = changeFor(store, situation);
    if (change === undefined || "obstacle" in change) return change;
    const { summary, topic, cost, edits, setting, stepsBefore = [], stepsAfter = [] } = change;
    const steps = edits
      ? updateSteps(files, edits, isIgnoredOnRestart)
      : [scenarioOnlyStep(`Change ${setting} for ${nameText(subject)} in the same way`)];
    return withManualSteps(
      changeTo(subject, summary, [...(edits ?? []), ...ruleEdits(files, store, change)], cost, topic),
      [...stepsBefore, ...steps, ...stepsAfter],
    );
  };
}

function ruleEdits(files: EditedFiles, { application, stated, targets }: Store, change: StoreChange): Edit[] {
  const path = ruleOf(files, application);
  const rule = files.field(path);
  // A rule with `serves` replaces all that the manifests say, and one with a profile what an operator's resource says.
  const isReplaced =
    stated.serves !== undefined ||
    (valueAt(rule, ["profile"]) !== undefined && targets.some(({ manager }) => manager !== undefined));
  const decides = (...field: string[]): boolean =>
    change.edits === undefined || isReplaced || valueAt(stated, field) !== undefined;
  const edits = Object.entries(change.rule).flatMap(([key, value]) => {
    if (key === "configuration" && isMapping(value))
      return files.set(
        [...path, key],
        Object.fromEntries(Object.entries(value).filter(([name]) => decides(key, name))),
      );
    if (!decides(key)) return [];
    return key === "replication" && isMapping(value)
      ? files.set([...path, key], value)
      : files.set(path, { [key]: value });
  });
  return rule === undefined && edits.length > 0
    ? [...files.set(path, { of: application.name }), ...edits]
    : edits;
}

/**
 * Simulates a store without the setting that harms it. That is work by hand, because a new value is rarely enough: queues must
 * be declared again, and a seal must be migrated.
 */

import { listText, nameText } from "../../../base/words.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import type { ScenarioModel } from "../../../cluster/model/model.ts";
import { compile } from "../../../scenario/compile/compile.ts";
import { evidenceOf } from "../../../simplifications/lists/evidence.ts";
import type { EditedFiles } from "../files.ts";
import { type Change, defineFixes, eachOf, RANK, type Situation } from "../fix.ts";
import type { Correction } from "../product-edits.ts";
import { CORRECTIONS } from "../products.ts";
import { ruleOf, storeIn } from "../store.ts";

export const FIXES = defineFixes({
  storeSetting: { rank: RANK.setting, alternatives: eachOf(harmfulSetting, asyncSetting) },
});

function harmfulSetting({ files, subject, root }: Situation): Change | undefined {
  const { model, evidence } = compiledOf(files) ?? {};
  const { applications = [] } = model ?? {};
  const risks = root
    ? []
    : evidenceOf("storeSetting", evidence).filter(({ of, client }) => subject === of || subject === client);
  const doubted = risks.filter(({ worse }) => worse !== undefined);
  const candidates = doubted.length > 0 ? doubted : risks;
  const owner = candidates[0]?.of ?? subject;
  const application = applications.find(({ members }) => members.some(({ workload }) => workload === owner));
  if (application === undefined) return undefined;
  const found = root
    ? [application.noFailoverSetting ?? []].flat()
    : candidates.flatMap(({ of, setting }) => (of === owner ? setting : []));
  return correctionOf(files, application, owner, [...new Set(found)]);
}

/** For a setting that no patch can reach, as in a Secret. */
function asyncSetting({ files, subject, root }: Situation): Change | undefined {
  const application = root
    ? undefined
    : compiledOf(files)?.model?.applications?.find(({ name }) => name === subject);
  return application && correctionOf(files, application, subject, application.asyncSettings ?? []);
}

/** The run of a worse reading simulates the setting, so the model of that run no longer lists it. */
function compiledOf(files: EditedFiles): ScenarioModel | undefined {
  const { parsed, from } = files.edited();
  return compile(parsed, from).compiled;
}

function correctionOf(
  files: EditedFiles,
  application: ApplicationModel,
  owner: string,
  settings: readonly string[],
): Change | undefined {
  if (settings.length === 0) return undefined;
  const [name, path] = [nameText(owner), ruleOf(files, application)];
  const corrected = [...(storeIn(files, application).settings.corrected ?? []), ...settings];
  const corrections = [...new Set(settings.flatMap(knownCorrection))];
  const others = settings.filter((setting) => knownCorrection(setting).length === 0);
  const all = others.length > 0 ? [...corrections, generalCorrection(name, others)] : corrections;
  return {
    of: name,
    summary: all.map(({ summary }) => summary).join(", "),
    edits: [
      ...(files.field(path) === undefined ? files.set(path, { of: application.name }) : []),
      ...files.set(path, { corrected }),
    ],
    caveats: all.map(({ cost }) => cost),
    manualSteps: all.map(({ step }) => step),
    assumes: listText(all.map(({ assumes }) => assumes)),
    isWorkByHand: true,
  };
}

function knownCorrection(setting: string): Correction[] {
  return CORRECTIONS.filter((correction) => correction.setting.test(setting));
}

function generalCorrection(name: string, settings: readonly string[]): Omit<Correction, "setting"> {
  return {
    summary: `correct the setting (${listText(settings)})`,
    step: `Change ${name} so that it no longer runs with ${listText(settings)}.`,
    cost: "What the store already holds may have to be migrated.",
    assumes: `${name} then behaves as its profile does by default`,
  };
}

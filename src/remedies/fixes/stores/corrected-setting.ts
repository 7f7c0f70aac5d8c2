/**
 * Simulates a store without the setting that harms it. That is work by hand, because a new value is rarely enough: queues must
 * be declared again, and a seal must be migrated.
 */
import { listText, nameText } from "../../../base/words.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { compile } from "../../../scenario/compile/compile.ts";
import type { EditedFiles } from "../files.ts";
import { type Change, defineFixes, eachOf, RANK, type Situation } from "../fix.ts";
import { ruleOf, storeIn } from "../store.ts";

interface Correction {
  /** It matches the words in which scenario/applications/settings reports the setting. */
  readonly setting: RegExp;
  readonly summary: string;
  readonly step: string;
  readonly cost: string;
  readonly assumes: string;
}

/** The settings whose name does not say what must take their place. */
const CORRECTIONS: readonly Correction[] = [
  {
    setting: /^no seal stanza$/,
    summary: "unseal automatically, with a seal stanza",
    step: "Take a snapshot, add a seal stanza for a key service or an HSM, and migrate the seal one pod at a time with operator unseal -migrate.",
    cost: "No pod can then start without the key service, and neither the data nor a snapshot can be read without its key.",
    assumes: "the key service survives the failure",
  },
  {
    setting: /^(a classic queue|the classic Queue .*)$/,
    summary: "replace its classic queues with quorum queues",
    step: "Declare quorum queues, and move the messages and clients to them. The type of a queue cannot change, and default_queue_type applies only to new ones.",
    cost: "Messages then wait for a majority, and a quorum queue cannot be exclusive or transient.",
    assumes: "each queue has a replica on every member",
  },
  {
    setting: /^synchronous_commit=/,
    summary: "set synchronous_commit to on",
    step: "Set synchronous_commit to on for the server, its roles and its clients.",
    cost: "Writes then wait for the disk and for any synchronous standby.",
    assumes: "no session overrides it",
  },
  {
    setting: /^priority=0 for /,
    summary: "give its secondaries a priority above 0",
    step: "Give each member that may become the primary a priority above 0. The highest priority is still preferred.",
    cost: "The primary can then move to those members. A hidden or delayed member must keep priority 0.",
    assumes: "every member can become the primary",
  },
];

export const FIXES = defineFixes({
  storeSetting: { rank: RANK.setting, alternatives: eachOf(harmfulSetting, asyncSetting) },
});

function harmfulSetting({ files, subject, root }: Situation): Change | undefined {
  const { applications = [], storeRisks = [] } = modelOf(files) ?? {};
  const risks = root ? [] : storeRisks.filter(({ of, client }) => subject === of || subject === client);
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
  const application = root ? undefined : modelOf(files)?.applications?.find(({ name }) => name === subject);
  return application && correctionOf(files, application, subject, application.asyncSettings ?? []);
}

/** The run of a worse reading simulates the setting, so the model of that run no longer lists it. */
function modelOf(files: EditedFiles): Model | undefined {
  const { parsed, from } = files.edited();
  return compile(parsed, from).compiled?.model;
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

/** Edits Patroni's dynamic configuration, which is in an operator's resource or in the section `bootstrap.dcs` of its file. */
import { nameText } from "../../base/words.ts";
import { operatorId } from "../../kube/read/operators/operator.ts";
import { AFTER } from "../../remedies/fixes/manual-steps.ts";
import { rewritten, withVariables } from "../../remedies/fixes/setting-text.ts";
import { resourceOf, type Store } from "../../remedies/fixes/store.ts";
import type { Edit } from "../../remedies/manifests/edits.ts";
import { setMembers } from "../../remedies/workloads/remedy.ts";
import { CRUNCHY_POSTGRES_CLUSTER } from "./crunchy.ts";
import { ZALANDO_POSTGRESQL } from "./zalando.ts";

type Settings = Readonly<Record<string, string | number | boolean>>;

export const ZALANDO_RESOURCE = operatorId(ZALANDO_POSTGRESQL);
const CRUNCHY_RESOURCE = operatorId(CRUNCHY_POSTGRES_CLUSTER);
/** The dynamic configuration in the text of the configuration file. The group is the indentation of its members. */
const DCS_SECTION = /^ +dcs: *\n(?=( +)\w)/m;

/** Returns undefined if the manifests have no place for the settings. */
export function configurationEdits(store: Store, settings: Settings): Edit[] | undefined {
  const zalando = resourceOf(store, ZALANDO_RESOURCE);
  if (zalando) return setMembers(zalando, ["spec", "patroni"], settings);
  const crunchy = resourceOf(store, CRUNCHY_RESOURCE);
  if (crunchy) {
    // The operator overwrites these two.
    const { ttl, loop_wait, ...dynamic } = settings;
    const timers = ttl ? { leaderLeaseDurationSeconds: ttl, syncPeriodSeconds: loop_wait } : {};
    return [
      ...setMembers(crunchy, ["spec", "patroni"], timers),
      ...setMembers(crunchy, ["spec", "patroni", "dynamicConfiguration"], dynamic),
    ];
  }
  return store.application.profile === "patroni" ? bootstrapEdits(store, settings) : undefined;
}

/** Patroni reads `bootstrap.dcs` only once, whereas an operator applies its resource. */
export function configurationSteps({ application, targets }: Store, settings: Settings): string[] {
  if (application.profile !== "patroni" || targets.some(({ manager }) => manager !== undefined)) return [];
  const flags = Object.entries(settings).map(([name, value]) => `-s ${name}=${value}`);
  return [
    `${AFTER} wait until the pods of ${nameText(application.name)} are Ready, and run "patronictl edit-config ${flags.join(" ")}" in one of them. A running Patroni cluster ignores bootstrap.dcs.`,
  ];
}

/** Patroni reads that section only when it creates a cluster, so a restart does not apply it. */
export function isBootstrapEdit(edit: Edit): boolean {
  return edit.op === "set" && typeof edit.value === "string" && DCS_SECTION.test(edit.value);
}

function bootstrapEdits({ targets }: Store, settings: Settings): Edit[] | undefined {
  const withSettings = (file: string): string =>
    Object.entries(settings).reduceRight((text, [name, value]) => {
      const line = new RegExp(`(?<=^ +${name}: +)\\S+`, "m");
      return line.test(text)
        ? text.replace(line, String(value))
        : text.replace(DCS_SECTION, `$&$1${name}: ${value}\n`);
    }, file);
  const edits = rewritten(targets, (text) => (DCS_SECTION.test(text) ? withSettings(text) : undefined));
  if (edits !== undefined) return edits;

  const hasVariable = targets.some(({ workload, manifests }) =>
    manifests.configuration
      .settingsOf(workload)
      .some(({ name }) => /^(SPILO|PATRONI)_CONFIGURATION$/.test(name)),
  );
  if (hasVariable) return undefined;
  const lines = Object.entries(settings).map(([name, value]) => `    ${name}: ${value}\n`);
  return withVariables(targets, /spilo/, {
    SPILO_CONFIGURATION: () => `bootstrap:\n  dcs:\n${lines.join("")}`,
  });
}

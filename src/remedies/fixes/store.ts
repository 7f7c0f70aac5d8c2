/** A replicated application as a fix sees it, and the description of a change to one of its settings. */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { nameText } from "../../base/words.ts";
import { type ApplicationModel, ROLES } from "../../cluster/applications/rules/model.ts";
import { workloadSize } from "../../kube/rules/workload-kinds.ts";
import { merged, settingsOf } from "../../scenario/applications/detect.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ApplicationSettings } from "../../scenario/schema/applications.ts";
import type { Edit, WrittenObject } from "../manifests/edits.ts";
import { applicationOf } from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import type { EditedFiles } from "./files.ts";
import type { Change, Situation } from "./fix.ts";

export interface Store {
  /** As it was simulated. The other fields have the earlier changes. */
  readonly application: ApplicationModel;
  readonly settings: ApplicationSettings;
  /** Those of the settings that a rule or an annotation of the user states. */
  readonly stated: ApplicationSettings;
  /** The number of pods with data. */
  readonly holders: number;
  /** Its workloads. The list is empty if the manifests cannot be edited. */
  readonly targets: readonly FixTarget[];
}

export interface StoreChange {
  readonly summary: string;
  readonly topic?: string;
  readonly cost: string;
  /** The edits of the manifests, or undefined if these do not show the setting. */
  readonly edits: readonly Edit[] | undefined;
  /** The same change as a rule. `replication` and `configuration` keep their other members. */
  readonly rule: Readonly<Record<string, unknown>>;
  /** The product's own setting, which the user must change if only the rule is edited. */
  readonly setting: string;
  /** The manual steps that must precede the new setting, and those that must follow it. */
  readonly stepsBefore?: readonly string[];
  readonly stepsAfter?: readonly string[];
}

export function storeIn(files: EditedFiles, application: ApplicationModel): Store {
  const members = application.members.map((one) => ({
    ...one,
    target: files.manifests().target(one.workload),
  }));
  const targets = members.flatMap(({ target }) => target ?? []);
  const found = targets[0] && applicationOf(targets[0]);
  const rule = (files.field(ruleOf(files, application)) ?? {}) as ApplicationSettings;
  return {
    application,
    settings: merged(found ? settingsOf(found).settings : {}, rule),
    stated: merged(found?.stated ?? found?.own ?? {}, rule),
    holders: members
      .filter(({ role }) => ROLES[role].holdsData)
      .reduce(
        (sum, { replicas, target }) => sum + ((target && workloadSize(target.workload)) ?? replicas),
        0,
      ),
    targets: files.canEditManifests ? targets : [],
  };
}

/** Returns the store's custom resource, if it has this `Kind.group`. */
export function resourceOf({ targets }: Store, kind: string): WrittenObject | undefined {
  return targets.find(({ source }) => source?.key.startsWith(`${kind}/`))?.source;
}

/** Returns undefined if there are no edits. */
export function changeTo(
  subject: string,
  summary: string,
  edits: readonly Edit[],
  cost: string,
  topic?: string,
): Change | undefined {
  return edits.length > 0 ? { of: nameText(subject), summary, topic, edits, caveats: [cost] } : undefined;
}

/** Returns the centres that the run's failures neither stop nor cut off. */
export function sparedCentres({ model, failures }: Situation) {
  const targets = failures.flatMap(({ kind, targets: own }) =>
    hasTrait(kind, "stopsProcesses") || hasTrait(kind, "partitionsNetwork") ? own : [],
  );
  return model.topology.centres.filter(({ id, site }) =>
    targets.every(
      (one) => !(one.kind === "centre" && one.centre === id) && !(one.kind === "site" && one.site === site),
    ),
  );
}

/** Returns the path of the application's last rule, or that of a new one. */
export function ruleOf(files: EditedFiles, { members }: ApplicationModel): (string | number)[] {
  const rules = [files.field(["applications", "rules"]) ?? []].flat();
  const own = rules.findLastIndex((rule) =>
    [valueAt(rule, ["of"])]
      .flat()
      .some((of) => members.some(({ workload }) => workload === fullReference(String(of)))),
  );
  return ["applications", "rules", own < 0 ? rules.length : own];
}

/** Recognises applications by their profiles. */

import { ROLES, type Role } from "../../cluster/applications/rules/model.ts";
import type { Service } from "../../kube/api/services.ts";
import type { Facts } from "../evidence/facts.ts";
import { withDefaults } from "../fields.ts";
import type { ApplicationProfile, ApplicationSettings } from "../schema/applications.ts";
import type { Place } from "../shape.ts";
import { type Profile, readConfiguration } from "./mechanism.ts";
import { type AppliedSettings, withRisks, withStoreSettings } from "./settings/table.ts";
import { hasImage, keyOfAny, search, type Workload } from "./workloads.ts";

/** An application whose settings have not been compiled yet. */
export interface FoundApplication {
  readonly profile: Profile | undefined;
  readonly members: readonly { readonly workload: Workload; readonly role: Role }[];
  /** The settings from annotations and rules, which override those of the profile. */
  readonly own: ApplicationSettings;
  /** Those of them that the user wrote, and not the expansion of an operator's resource. */
  readonly stated?: ApplicationSettings;
  /** Where the application is declared, or where detection is switched on. */
  readonly place: Place;
  /** Set if nothing asks for its detection. */
  readonly isByDefault?: true;
  /** Without it, the `fact` of a store setting is not simulated. */
  readonly facts?: Facts | undefined;
}

/** One sign is not enough: a client has the server's settings, and a proxy has its port. */
const SIGNS_MIN = 2;

type Detected = Omit<FoundApplication, "place">;

export function detectApplications(
  workloads: readonly Workload[],
  services: readonly Service[],
  profiles: readonly ApplicationProfile[],
): Detected[] {
  const taken = new Set<Workload>();
  return profiles.flatMap((profile) => {
    const groups = new Map<string, { workload: Workload; role: Role }[]>();
    for (const workload of workloads) {
      const role = taken.has(workload) || workload.replicas === 0 ? undefined : roleIn(profile, workload);
      if (role === undefined) continue;
      const key = groupKey(profile, workload);
      groups.getOrInsert(key, []).push({ workload, role });
    }
    const found = [...groups.values()]
      .map((members) => ({ profile, members, own: {} }))
      .filter((application) => isCluster(application, services));
    for (const { workload } of found.flatMap(({ members }) => members)) taken.add(workload);
    return found;
  });
}

/** A product's image is enough here, unless its pattern matches every image. */
export function replicatedStores(
  workloads: readonly Workload[],
  profiles: readonly ApplicationProfile[],
): string[] {
  const runs = (one: Workload, profile: ApplicationProfile): boolean =>
    profile.workloads.some(({ image }) => hasImage(one, image) && search(image, "x") === null) ||
    entryFor(profile, one) !== undefined;
  return workloads
    .filter((one) => one.isStateful && one.replicas > 1 && profiles.some((profile) => runs(one, profile)))
    .map(({ subject }) => subject);
}

/** Returns the workload's role, or undefined if the profile does not recognise it. */
export function roleIn(profile: ApplicationProfile, workload: Workload): Role | undefined {
  const entry = entryFor(profile, workload);
  return entry && (entry.role ?? "member");
}

/** Returns the entry of the profile that recognises the workload, even if that is a single instance. */
export function entryFor(
  profile: ApplicationProfile,
  workload: Workload,
): ApplicationProfile["workloads"][number] | undefined {
  const matches = (pattern: string): boolean => search(pattern, workload.configuration()) !== null;
  const hasSigns = (signs: readonly string[]): boolean =>
    workload.isStateful && signs.filter(matches).length >= SIGNS_MIN;
  return profile.workloads.find(
    ({ image, signs = [], when = [], unless = [], deployment = false }) =>
      (workload.isStateful || (deployment && workload.object.kind !== "Pod")) &&
      (hasImage(workload, image) || hasSigns(signs)) &&
      when.every(matches) &&
      !unless.some(matches),
  );
}

/**
 * Returns the settings that apply, and the factor by which the application's configuration stretches the
 * profile's detection time.
 */
export function settingsOf({ profile, members, own, stated = own, facts }: Detected): AppliedSettings & {
  detectionFactor: number;
} {
  if (profile === undefined) return { ...withRisks(members, own), detectionFactor: 1 };
  const text = members.map(({ workload }) => workload.configuration()).join("\n");
  const overrides = (profile.overrides ?? []).filter(({ when }) => search(when, text) !== null);
  const configuration = profile.mechanism && readConfiguration(profile.mechanism, text);
  const settings = [
    ...overrides,
    { ...profile.mechanism?.read?.(text), configuration },
    own,
  ].reduce<ApplicationSettings>(merged, profile.rule);
  const scales = own.detection === undefined ? (profile.detectionScales ?? []) : [];
  // As in the applications themselves, a value of 0 selects the default.
  const factors = scales.map(
    ({ setting, default: usual }) => (Number(captured(setting, text)) || usual) / usual,
  );
  return {
    ...withStoreSettings(profile.name, members, settings, stated, facts),
    detectionFactor: factors.reduce((product, factor) => product * factor, 1),
  };
}

export function merged(base: ApplicationSettings, changes: ApplicationSettings): ApplicationSettings {
  const configuration = { ...base.configuration, ...changes.configuration };
  return withDefaults(base, {
    ...changes,
    configuration: Object.keys(configuration).length === 0 ? undefined : configuration,
  });
}

function groupKey({ groupBy }: ApplicationProfile, workload: Workload): string {
  if (groupBy === undefined) return workload.owner;
  return [workload.namespace, ...groupBy.map((pattern) => captured(pattern, workload.configuration()))].join(
    "\n",
  );
}

function captured(pattern: string, text: string): string {
  return (
    search(pattern, text)
      ?.slice(1)
      .find((group) => group !== undefined) ?? ""
  );
}

/** A single instance is not a cluster, unless a Service reaches it only through the primary's label. */
function isCluster(application: Detected, services: readonly Service[]): boolean {
  const { members } = application;
  const count = (trait: keyof (typeof ROLES)[Role]): number =>
    members.reduce((sum, { workload, role }) => sum + (ROLES[role][trait] ? workload.replicas : 0), 0);
  if (count("votes") === 0 || count("canLead") === 0) return false;
  if (members.reduce((sum, { workload, role }) => sum + (role === "proxy" ? 0 : workload.replicas), 0) > 1)
    return true;
  const { primaryLabel } = settingsOf(application).settings;
  return services.some(
    ({ metadata, selector }) =>
      metadata.namespace === members[0]?.workload.namespace &&
      keyOfAny(selector ?? metadata.labels, primaryLabel) !== undefined,
  );
}

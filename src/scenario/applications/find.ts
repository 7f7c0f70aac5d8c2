/**
 * Finds the applications of a scenario. Each of three layers overrides the one before it: detection by
 * profiles, annotations, and the rules in `spec.applications`.
 */
import { namePattern } from "../../base/name-pattern.ts";
import type { Role } from "../../cluster/applications/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { ANNOTATION_APPLICATION } from "../../kube/api/well-known.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import type { ObjectContext, ScenarioObjects } from "../compile/objects.ts";
import { fullReference } from "../scalars.ts";
import {
  type ApplicationProfile,
  type ApplicationSettings,
  type ApplicationsInput,
  applicationAnnotation,
} from "../schema/applications.ts";
import type { ScenarioFields } from "../schema/scenario.ts";
import { addProblem, addUnknown, checkShape, type Place, placeBelow } from "../shape.ts";
import {
  detectApplications,
  type FoundApplication,
  merged,
  replicatedStores,
  roleIn,
  settingsOf,
} from "./detect.ts";
import { loadProfiles } from "./registry.ts";
import { describeUnrecognised } from "./unrecognised.ts";
import { type Workload, workloadsOf } from "./workloads.ts";

/** A rule of the scenario, or the annotations of one group of workloads. */
interface Declaration {
  readonly members: readonly { readonly workload: Workload; readonly role: Role | undefined }[];
  readonly profile: string | undefined;
  readonly own: ApplicationSettings;
  readonly stated?: ApplicationSettings;
  readonly place: Place;
}

export interface FoundApplications {
  /** The applications that the simulation needs to know. */
  readonly found: readonly FoundApplication[];
  /** Those, and the ones that serve from any pod. */
  readonly all: readonly FoundApplication[];
  /** What the profiles recognise, before annotations and rules override it. */
  readonly detected: readonly FoundApplication[];
  /** The replicated stores that serve from any pod although the scenario does not say so: no profile recognises their setup. */
  readonly undetected: readonly string[];
  readonly profiles: readonly ApplicationProfile[];
  readonly workloads: readonly Workload[];
}

export function findApplications(
  { applications: input, data = [] }: Pick<ScenarioFields, "applications" | "data">,
  { objects, complete, configuration }: ScenarioObjects & { readonly configuration: PodConfiguration },
  context: ObjectContext,
): FoundApplications {
  const { problems, facts } = context;
  const place = placeBelow(context.place, "applications");
  const { detect, without = [], rules = [], profiles: files = [] } = input ?? {};
  const profiles = loadProfiles(files, context);
  for (const [index, name] of without.entries())
    profileNamed(name, profiles, placeBelow(place, "without", index), problems);
  const workloads = workloadsOf(objects, configuration);
  const services = objects.filter((object) => object.kind === "Service");
  const enabled = profiles.filter(({ name }) => !without.includes(name));
  const detected = detectApplications(workloads, services, enabled).map((one) => ({
    ...one,
    place: placeBelow(place, "detect"),
    facts,
  }));
  const isWanted = (one: FoundApplication): boolean =>
    detect ?? (!hasCopies(one, data) && facts?.use("undetectedStore") === true);
  let found: FoundApplication[] = detected
    .filter(isWanted)
    .map((one) => (detect ? one : { ...one, isByDefault: true }));
  const isDetecting = detect ?? found.length > 0;
  const assumeAnyPodServes = (): void => {
    const undescribed = workloads.filter(({ subject }) => !hasCopiesOf(subject, data));
    const text = describeUnrecognised(undescribed, [...found, ...detected]);
    if (detect !== false && text !== undefined) addAssumption(place, ["detect"], text, problems, KEY);
  };
  if (input === undefined && !isDetecting && !objects.some(isAnnotated)) {
    assumeAnyPodServes();
    const undetected = replicatedStores(workloads, profiles);
    return { found, all: [], detected: [], undetected, profiles: [], workloads: [] };
  }
  const inManifests = annotated(workloads, configuration, problems).filter(
    ({ profile = "" }) => !without.includes(profile),
  );
  const inScenario = rules.map((rule, index) =>
    declared(rule, workloads, placeBelow(place, "rules", index), complete ? problems : new Problems()),
  );
  for (const rule of inScenario) checkProfile(rule, inManifests, problems);
  const declarations = [...inManifests, ...inScenario];
  for (const [index, declaration] of declarations.entries()) {
    // In a reduced copy, a later rule stands in for the detection that this declaration adjusts.
    const isReplaced = (later: Declaration): boolean => isComplete(later) && overlaps(later, declaration);
    const mayFail = !isComplete(declaration) && declarations.slice(index + 1).some(isReplaced);
    const application = resolve(
      declaration,
      [...found, ...detected],
      profiles,
      mayFail ? new Problems() : problems,
    );
    if (application === undefined) continue;
    found = [...found.filter((other) => !overlaps(other, application)), { ...application, facts }];
  }
  assumeAnyPodServes();
  const ruled = new Set(found.flatMap(({ members }) => members.map(({ workload }) => workload.subject)));
  const undetected =
    detect === false ? [] : replicatedStores(workloads, enabled).filter((one) => !ruled.has(one));
  return { found: found.filter(needsRule), all: found, detected, undetected, profiles, workloads };
}

/** The scenario describes such a store itself. */
function hasCopies({ members }: FoundApplication, data: NonNullable<ScenarioFields["data"]>): boolean {
  return members.some(({ workload }) => hasCopiesOf(workload.subject, data));
}

function hasCopiesOf(subject: string, data: NonNullable<ScenarioFields["data"]>): boolean {
  return data.some(({ of, copies }) => copies && subject === fullReference(of));
}

export function needsRule(application: FoundApplication): boolean {
  return settingsOf(application).settings.serves !== "any";
}

/** Returns the workloads that match a reference such as `statefulset/shop/db-*`. */
export function workloadsMatching(
  reference: string,
  workloads: readonly Workload[],
  place: Place,
  problems: Problems,
): Workload[] {
  const pattern = namePattern(reference.includes("*") ? reference : fullReference(reference));
  const matching = workloads.filter(({ subject }) => pattern.test(subject));
  if (matching.length === 0) {
    const known = workloads.map(({ subject }) => subject);
    addUnknown(place, [], { what: "a workload in the manifests", value: reference, known }, problems);
  }
  return matching;
}

function declared(
  { of, roles = {}, profile, ...own }: NonNullable<ApplicationsInput["rules"]>[number],
  workloads: readonly Workload[],
  place: Place,
  problems: Problems,
): Declaration {
  const members = new Map<Workload, Role | undefined>();
  for (const reference of [of].flat()) {
    for (const one of workloadsMatching(reference, workloads, placeBelow(place, "of"), problems))
      members.set(one, undefined);
  }
  for (const [reference, role] of Object.entries(roles)) {
    for (const one of workloadsMatching(
      reference,
      workloads,
      placeBelow(place, "roles", reference),
      problems,
    ))
      members.set(one, role);
  }
  return { members: [...members].map(([workload, role]) => ({ workload, role })), profile, own, place };
}

/** An operator's resource says which application runs, through the annotation of the workloads derived from it. */
function checkProfile(rule: Declaration, inManifests: readonly Declaration[], problems: Problems): void {
  if (rule.profile === undefined) return;
  for (const given of inManifests) {
    if (given.profile === undefined || given.profile === rule.profile || !overlaps(given, rule)) continue;
    const message = `contradicts ${given.place.document.file}, which gives this workload the profile ${given.profile}: the rule replaces that profile and its settings; leave out profile to keep them`;
    addProblem(rule.place, ["profile"], { message, value: rule.profile, warning: "overridden" }, problems);
    // A check prints the assumptions of its settings, but not their warnings.
    const text = `a rule with the profile ${rule.profile} replaces the profile ${given.profile} of the manifests, and its settings`;
    addAssumption(rule.place, ["profile"], text, problems, KEY);
  }
}

export function isAnnotated({ metadata }: KubernetesObject): boolean {
  return metadata.annotations[ANNOTATION_APPLICATION] !== undefined;
}

function annotated(
  workloads: readonly Workload[],
  configuration: PodConfiguration,
  problems: Problems,
): Declaration[] {
  const groups = new Map<string, Declaration>();
  for (const workload of workloads.filter(({ object }) => isAnnotated(object))) {
    const place = annotationOf(workload, configuration, problems);
    const read = place && checkShape(applicationAnnotation, place.data, place, problems);
    if (place === undefined || read === undefined) continue;
    const { group, role, profile, ...own } = read;
    const key = group === undefined ? workload.owner : `${workload.namespace}/${group}`;
    const first = groups.get(key);
    groups.set(key, {
      members: [...(first?.members ?? []), { workload, role }],
      profile: first?.profile ?? profile,
      own: merged(own, first?.own ?? {}),
      ...(configuration.resourceOf(workload.object) && { stated: first?.stated ?? {} }),
      place: first?.place ?? place,
    });
  }
  return [...groups.values()];
}

/** An annotation holds a YAML mapping, or one word: a serving rule or the name of a profile. */
function annotationOf(
  { object, subject }: Workload,
  configuration: PodConfiguration,
  problems: Problems,
): (Place & { readonly data: unknown }) | undefined {
  const text = object.metadata.annotations[ANNOTATION_APPLICATION] ?? "";
  const at = ["metadata", "annotations", ANNOTATION_APPLICATION];
  const field = configuration.manifestOf(object)?.in(...at);
  // The name of a file with inline objects has a marker after a null character.
  const file = field?.position().file.split("\u0000")[0] ?? subject;
  const syntax = new Problems();
  const [parsed] = readYaml(text, file, syntax);
  const isRule = applicationAnnotation.shape.serves.safeParse(parsed?.data).success;
  const data =
    typeof parsed?.data === "string" ? { [isRule ? "serves" : "profile"]: parsed.data } : parsed?.data;
  const whole = { metadata: { annotations: { [ANNOTATION_APPLICATION]: data } } };
  const place = {
    document: { file, data: whole, positionOf: () => ({ line: field?.line() ?? 1, column: 1 }) },
    at,
    data,
  };
  if (!syntax.hasErrors && typeof data === "object" && data !== null) return place;
  const message = "expected a serving rule, the name of a profile, or a YAML mapping of settings";
  addProblem(place, [], { message, value: text }, problems);
  return undefined;
}

function resolve(
  declaration: Declaration,
  earlier: readonly FoundApplication[],
  profiles: readonly ApplicationProfile[],
  problems: Problems,
): FoundApplication | undefined {
  const { members, own, stated = own, place } = declaration;
  if (members.length === 0) return undefined;
  if (!isComplete(declaration)) {
    const base = earlier.find((one) => overlaps(one, declaration));
    if (base === undefined) {
      const message = "expected serves or profile, because no profile recognises this workload";
      addProblem(place, [], { message }, problems);
      return undefined;
    }
    const roles = new Map(base.members.map(({ workload, role }) => [workload, role]));
    for (const { workload, role } of members) roles.set(workload, role ?? roles.get(workload) ?? "member");
    const all = [...roles].map(([workload, role]) => ({ workload, role }));
    return {
      profile: base.profile,
      members: all,
      own: merged(base.own, own),
      stated: merged(base.stated ?? base.own, stated),
      place,
    };
  }
  const name = declaration.profile;
  const profile =
    name === undefined ? undefined : profileNamed(name, profiles, placeBelow(place, "profile"), problems);
  if (name !== undefined && profile === undefined) return undefined;
  const withRoles = members.map(({ workload, role }) => ({
    workload,
    role: role ?? (profile && roleIn(profile, workload)) ?? "member",
  }));
  return { profile, members: withRoles, own, stated, place };
}

/** A declaration without a profile or a serving rule only adjusts an application that is already known. */
function isComplete({ profile, own }: Declaration): boolean {
  return profile !== undefined || own.serves !== undefined;
}

function profileNamed(
  name: string,
  profiles: readonly ApplicationProfile[],
  place: Place,
  problems: Problems,
): ApplicationProfile | undefined {
  const profile = profiles.find((one) => one.name === name);
  if (profile === undefined) {
    const known = profiles.map((one) => one.name);
    addUnknown(place, [], { what: "an application profile", value: name, known }, problems);
  }
  return profile;
}

function overlaps(a: Pick<Declaration, "members">, b: Pick<Declaration, "members">): boolean {
  return a.members.some((one) => b.members.some((other) => other.workload === one.workload));
}

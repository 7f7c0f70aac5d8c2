/** Compiles the applications that were found into the simulator's input, and records what they assume. */

import { nameText } from "../../base/words.ts";
import {
  type ApplicationModel,
  type LockModel,
  type ReplicationModel,
  ROLES,
} from "../../cluster/applications/rules/model.ts";
import { majorityOf } from "../../cluster/applications/rules/quorum.ts";
import { mean, scaled, type Variate } from "../../engine/variates.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption, DECIDING, KEY } from "../assumptions.ts";
import { APPLICATION_DEFAULTS } from "../defaults.ts";
import { assumeFact } from "../evidence/facts.ts";
import { keysGiven } from "../fields.ts";
import { durationUs, variateUs } from "../scalars.ts";
import type { ApplicationSettings } from "../schema/applications.ts";
import { addProblem, addUnknown, placeBelow } from "../shape.ts";
import { dataStorageOf } from "./data-storage.ts";
import { describeRule } from "./describe.ts";
import { type FoundApplication, settingsOf } from "./detect.ts";
import { type FoundApplications, workloadsMatching } from "./find.ts";
import { type Derived, exactly, kindOfValue } from "./mechanism.ts";
import { partitionsOf } from "./partitions.ts";
import { proceduresOf } from "./procedure-table.ts";
import { productOfBuiltInProfile } from "./product-of-profile.ts";
import { BUILT_IN_PROFILES, builtInProfile } from "./registry.ts";
import type { ResolvedServices } from "./services.ts";
import { shardLayout } from "./shard-layout.ts";
import { hasImage, keyOfAny, type Workload } from "./workloads.ts";

/** The settings that only some serving rules use. */
const RULES_USING: Partial<Record<keyof ApplicationSettings, readonly ApplicationSettings["serves"][]>> = {
  election: ["primary"],
  operator: ["primary"],
  operatorImage: ["primary"],
  stepDown: ["primary"],
  minReplicasToWrite: ["primary"],
  failsafe: ["primary"],
  replication: ["primary"],
  unreplicatedWrites: ["primary"],
  sharded: ["majority"],
  promotion: ["primary", "majority"],
  primaryLabel: ["primary", "majority"],
  replicaLabel: ["primary", "majority"],
  primaryIn: ["primary", "majority"],
};

/** The settings of `replication` that only some modes use. */
const MODES_USING = [
  ["replicas", ["sync", "semiSync"]],
  ["timeout", ["semiSync"]],
  ["promoteAsync", ["async", "sync", "semiSync"]],
] as const;

export function compileApplications(
  { found, workloads }: FoundApplications,
  { objects, services }: ResolvedServices,
  topology: Topology,
  problems: Problems,
): ApplicationModel[] {
  return found.map((application) => {
    const { profile, members, place } = application;
    const { settings, simulated, assumedSafe, detectionFactor } = settingsOf(application);
    const { serves, configuration = {}, readiness = "alone" } = settings;
    const election = serves === "quorum" ? "none" : (settings.election ?? "members");
    const operators = election === "operator" ? operatorsOf(application, settings, workloads, problems) : [];
    const installation = { voters: votersIn(members), operatorImages: imagesOf(operators, workloads) };
    const derived = profile?.mechanism?.derive(configuration, installation) ?? {};
    const shards =
      derived.shards && hasPlainMajority(settings) ? shardLayout(members, derived.shards) : undefined;
    const partitions = partitionsOf(application, settings, derived);
    const isTimed =
      derived.detectionUs !== undefined &&
      Object.values(configuration).some((value) => ["duration", "number"].includes(kindOfValue(value)));
    const quorum = quorumOf(application, settings, problems);
    const unreplicatedUs = durationUs(settings.unreplicatedWrites ?? "0s");
    const firstPrimary = labelledPod(application, settings, objects);
    checkSettings(application, settings, problems, [
      ...(derived.partitions ? (["unreplicatedWrites"] as const) : []),
      ...(derived.shards && (election === "none" || election === "members") ? (["election"] as const) : []),
    ]);
    checkReplication(application, problems);
    checkConfiguration(application, problems);
    const barring = election === "none" && simulated.find(({ overriddenBy }) => overriddenBy === "election");
    const asyncSettings = simulated.flatMap(({ setting, overriddenBy }) =>
      overriddenBy === "replication" && settings.replication?.mode === "async" ? setting : [],
    );
    const { adjustable } = builtInProfile(profile?.name) ?? {};
    const product = productOfBuiltInProfile(profile?.name);
    const model: ApplicationModel = {
      name: (members.find(({ role }) => ROLES[role].canLead) ?? members[0])?.workload.subject ?? "",
      ...(profile === undefined ? {} : { profile: profile.name }),
      ...(product && { product }),
      members: members.map(({ workload, role }) => ({
        workload: workload.subject,
        role,
        replicas: workload.replicas,
        ...(ROLES[role].holdsData && { storage: dataStorageOf(workload) }),
      })),
      serves: serves === "majority" || serves === "quorum" ? serves : "primary",
      ...(quorum === undefined ? {} : { quorum }),
      ...(settings.minReplicasToWrite !== undefined &&
        election === "members" && { holdersMin: settings.minReplicasToWrite + 1 }),
      election,
      ...(barring && { noFailoverSetting: barring.setting }),
      operators,
      ...detectionOf(settings, derived, detectionFactor),
      ...(application.own.detection === undefined &&
        detectionFactor === 1 &&
        !isTimed && { hasDefaultDetection: true }),
      ...(settings.replication?.lag === undefined && partitions === undefined && { hasDefaultLag: true }),
      promotionUs: variateUs(settings.promotion ?? APPLICATION_DEFAULTS.promotion),
      stepDownUs: stepDownOf(settings, serves === "primary" || shards ? derived : {}),
      ...(derived.sessionsUs &&
        serves === "primary" &&
        settings.stepDown === undefined && { sessionsUs: derived.sessionsUs }),
      ...(derived.hasSmartShutdown && { hasSmartShutdown: true }),
      ...(derived.rediscoveryUs && { rediscoveryUs: derived.rediscoveryUs }),
      ...(shards && { shards }),
      ...(profile?.commit && { commit: profile.commit }),
      ...(profile?.replicationTimeoutUs && { replicationTimeoutUs: profile.replicationTimeoutUs }),
      ...(readiness !== "alone" && { readiness }),
      handover: settings.handover ?? true,
      failsafe: settings.failsafe ?? false,
      ...(election === "lease" && derived.lock && { lock: lockOf(settings, derived.lock) }),
      ...(settings.sharded === true && serves === "majority" && { sharded: true }),
      primaryIn: centresOf(application, settings, topology, problems),
      ...(firstPrimary === undefined ? {} : { firstPrimary }),
      replication: replicationOf(shards ? { serves: "primary" } : settings, derived),
      ...(asyncSettings.length > 0 && { asyncSettings }),
      ...(unreplicatedUs > 0 && { unreplicatedUs }),
      reportsData: serves === "primary" || shards !== undefined,
      ...(adjustable && { adjustable }),
      ...(profile?.asyncOnly === true && { isAsyncOnly: true }),
      ...((derived.rewinds ?? profile?.rewinds) === true && { rewindsAfterFailover: true }),
      ...(profile?.procedures && { procedures: proceduresOf(profile, settings, derived.rewinds) }),
      ...(partitions && { partitions }),
      ...(settings.cache === true && { isCache: true }),
      services: services.get(application) ?? [],
    };
    const rule = describeRule(model, profile, derived.assumes);
    const { file } = place.document;
    if (application.isByDefault)
      assumeFact(
        { file, problems },
        rule,
        "applications.detect",
        model.members.map(({ workload }) => workload),
      );
    else if (profile !== undefined || settings.detection === undefined)
      addAssumption(place, [], rule, problems, KEY);
    for (const { setting, effect, overriddenBy } of simulated) {
      const text = `${nameText(model.name)} runs with ${setting}, so ${effect}`;
      problems.assume({ text, file, field: `applications.rules[].${overriddenBy}`, ...DECIDING });
    }
    for (const { setting, effect } of assumedSafe) {
      const text = `${nameText(model.name)} is safe with ${setting}, although ${effect}`;
      problems.assume({ text, file, field: "applications.rules[].risks", ...DECIDING });
    }
    return model;
  });
}

/** A detection time that the user states applies to every kind of loss. */
function detectionOf(
  { serves, detection }: ApplicationSettings,
  { detectionUs, crashDetectionUs, failoverDelayUs, removal, heartbeat }: Derived,
  factor: number,
): Pick<ApplicationModel, "detectionUs" | "crashDetectionUs" | "failoverDelayUs" | "removal" | "heartbeat"> {
  const removes = removal !== undefined && serves === "majority";
  if (detection === undefined && detectionUs !== undefined)
    return {
      detectionUs,
      ...(crashDetectionUs && { crashDetectionUs }),
      ...(failoverDelayUs && { failoverDelayUs }),
      ...(removes && { removal }),
      ...(heartbeat && { heartbeat }),
    };
  const statedUs = scaled(variateUs(detection ?? APPLICATION_DEFAULTS.detection), factor);
  return {
    detectionUs: statedUs,
    ...(heartbeat?.reconnects && { heartbeat: { reconnects: true } }),
    ...(removes && { removal: removal.afterElectionUs ? { afterElectionUs: statedUs } : {} }),
  };
}

/** The times that the user states take the place of those from the configuration. */
function lockOf(
  { detection, stepDown }: ApplicationSettings,
  { failsafeCheck, ...lock }: LockModel,
): LockModel {
  return {
    ...lock,
    ...(detection !== undefined && { ttlUs: Math.round(mean(variateUs(detection))) }),
    ...(stepDown === undefined && failsafeCheck && { failsafeCheck }),
  };
}

function stepDownOf({ stepDown, detection }: ApplicationSettings, derived: Derived): Variate {
  if (stepDown === "never") return exactly(Infinity);
  if (stepDown !== undefined) return variateUs(stepDown);
  // One timeout decides both when a shard's master is replaced and when it steps down.
  if (derived.shards !== undefined && detection !== undefined) return variateUs(detection);
  return derived.stepDownUs ?? variateUs(APPLICATION_DEFAULTS.stepDown);
}

/** A rule that gives the application one leader, or a quorum of its pods, takes the place of its shards. */
function hasPlainMajority({
  serves,
  sharded,
  quorum,
  tolerates,
  primaryLabel,
}: ApplicationSettings): boolean {
  return serves === "majority" && sharded === true && (quorum ?? tolerates ?? primaryLabel) === undefined;
}

function imagesOf(subjects: readonly string[], workloads: readonly Workload[]): string[] {
  return workloads
    .filter(({ subject }) => subjects.includes(subject))
    .flatMap(({ object }) => podSpecOf(object)?.containers.map(({ image }) => image) ?? []);
}

function votersIn(members: FoundApplication["members"]): number {
  return members.reduce((sum, { workload, role }) => sum + (ROLES[role].votes ? workload.replicas : 0), 0);
}

/** The product accepts the settings in `extra`, although its serving rule does not. */
function checkSettings(
  { own, stated = own, members, place }: FoundApplication,
  { serves, election = "members", replication }: ApplicationSettings,
  problems: Problems,
  extra: readonly (keyof ApplicationSettings)[],
): void {
  const electionsUsing: Partial<Record<keyof ApplicationSettings, string>> = {
    failsafe: "lease",
    minReplicasToWrite: "members",
    operator: "operator",
    operatorImage: "operator",
    ...(serves === "primary" &&
      replication?.mode !== "majority" && { quorum: "members", tolerates: "members" }),
  };
  for (const key of keysGiven(own) as (keyof ApplicationSettings)[]) {
    const rules = RULES_USING[key];
    // A setting of the store can switch off the election for which its operator has settings.
    const needed = (key in stated ? electionsUsing[key] : undefined) ?? election;
    if (rules?.includes(serves) === false && !extra.includes(key))
      addProblem(
        place,
        [key],
        { message: `expected ${key} only with serves: ${rules.join(" or ")}` },
        problems,
      );
    else if (needed !== election)
      addProblem(place, [key], { message: `expected ${key} only with election: ${needed}` }, problems);
  }
  if (!members.some(({ role }) => ROLES[role].canLead) || !members.some(({ role }) => ROLES[role].votes))
    addProblem(place, [], { message: "expected a workload that votes and one that can lead" }, problems);
}

function checkReplication(
  { own: { replication }, members, place }: FoundApplication,
  problems: Problems,
): void {
  if (replication === undefined) return;
  const { mode, replicas: needed = 1 } = replication;
  for (const [key, modes] of MODES_USING) {
    if (replication[key] === undefined || modes.some((one) => one === mode)) continue;
    const message = `expected ${key} only with mode: ${modes.join(" or ")}`;
    addProblem(place, ["replication", key], { message }, problems);
  }
  const replicas = members.reduce(
    (sum, { workload, role }) => sum + (ROLES[role].holdsData ? workload.replicas : 0),
    -1,
  );
  if (mode === "sync" && needed > replicas) {
    const message = `expected at most ${replicas} synchronous replicas, the number of pods besides the primary`;
    addProblem(place, ["replication"], { message, value: needed }, problems);
  }
}

function checkConfiguration({ own, profile, place }: FoundApplication, problems: Problems): void {
  const settings = profile?.mechanism?.settings;
  for (const key of ["rackLabel", "topics"] as const) {
    if (own[key] === undefined || profile?.mechanism?.partitionSettings) continue;
    const example = BUILT_IN_PROFILES.find(({ mechanism }) => mechanism?.partitionSettings);
    addProblem(
      place,
      [key],
      { message: `expected ${key} only with a profile of ${example?.title}` },
      problems,
    );
  }
  if (own.configuration === undefined) return;
  if (settings === undefined) {
    const message =
      "expected configuration only with a built-in profile that reads settings; set detection instead";
    addProblem(place, ["configuration"], { message }, problems);
    return;
  }
  const known = Object.keys(settings);
  for (const [name, value] of Object.entries(own.configuration)) {
    const at = ["configuration", name];
    const usual = settings[name]?.default;
    if (usual === undefined)
      addUnknown(place, at, { what: `a setting of ${profile?.title}`, value: name, known }, problems);
    else if (kindOfValue(value) !== kindOfValue(usual))
      addProblem(place, at, { message: `expected a value such as ${usual}`, value }, problems);
  }
}

function quorumOf(
  { own, members, place }: FoundApplication,
  settings: ApplicationSettings,
  problems: Problems,
): number | undefined {
  // The user's `tolerates` also overrides the profile's `quorum`.
  const { quorum } = own.tolerates === undefined ? settings : own;
  const { tolerates } = settings;
  const voters = votersIn(members);
  if (quorum === "half") return Math.ceil(voters / 2);
  if (quorum !== undefined && quorum > voters) {
    const message = `expected at most ${voters}, the number of voting members`;
    addProblem(place, ["quorum"], { message, value: quorum }, problems);
  }
  return quorum ?? (tolerates === undefined ? undefined : Math.max(majorityOf(voters), voters - tolerates));
}

export function operatorsOf(
  { place, profile }: FoundApplication,
  { operator, operatorImage }: ApplicationSettings,
  workloads: readonly Workload[],
  problems: Problems,
): string[] {
  const named = operator?.flatMap((reference, index) =>
    workloadsMatching(reference, workloads, placeBelow(place, "operator", index), problems),
  );
  const { isOperator = () => true } = builtInProfile(profile?.name) ?? {};
  const operators =
    named ??
    workloads.filter(
      (workload) => operatorImage !== undefined && hasImage(workload, operatorImage) && isOperator(workload),
    );
  return operators.map(({ subject }) => subject);
}

function centresOf(
  { place }: FoundApplication,
  { primaryIn = [] }: ApplicationSettings,
  { centres }: Topology,
  problems: Problems,
): number[] {
  const known = centres.map(({ name }) => name);
  return primaryIn.map((name, index) => {
    if (!known.includes(name))
      addUnknown(place, ["primaryIn", index], { what: "a centre", value: name, known }, problems);
    return known.indexOf(name);
  });
}

/** Returns the name of the pod that has the primary's label in a snapshot. */
function labelledPod(
  { members }: FoundApplication,
  { primaryLabel }: ApplicationSettings,
  objects: readonly KubernetesObject[],
): string | undefined {
  if (primaryLabel === undefined) return undefined;
  const isMember = ({ metadata: pod }: KubernetesObject): boolean =>
    members.some(
      ({ workload: { object, namespace } }) =>
        namespace === pod.namespace &&
        [pod, ...pod.ownerReferences].some(({ name }) => name === object.metadata.name),
    );
  return objects.find(
    (object) =>
      object.kind === "Pod" &&
      isMember(object) &&
      keyOfAny(object.metadata.labels, primaryLabel) !== undefined,
  )?.metadata.name;
}

function replicationOf({ serves, replication }: ApplicationSettings, derived: Derived): ReplicationModel {
  const { lag = APPLICATION_DEFAULTS.lag, timeout, replicas = 1 } = replication ?? {};
  const usualUs = derived.syncTimeoutUs ?? durationUs(APPLICATION_DEFAULTS.timeout);
  const timeoutUs = timeout === undefined ? usualUs : durationUs(timeout);
  const mode = serves === "majority" ? "majority" : (replication?.mode ?? "async");
  const isSync = mode === "sync" || mode === "semiSync";
  const promoteAsync = replication?.promoteAsync ?? !(isSync && derived.promotesOnlySync);
  return {
    confirmations: mode === "majority" ? mode : mode === "async" ? 0 : replicas,
    timeoutUs: mode === "semiSync" ? timeoutUs : Infinity,
    ...(derived.choosesSyncReplicas && isSync && { replacementUs: timeoutUs }),
    lagUs: durationUs(lag),
    // Under the rule `majority`, the election itself refuses a candidate that is behind.
    promoteAsync: serves === "majority" || (mode !== "majority" && promoteAsync),
  };
}

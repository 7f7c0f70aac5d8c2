/** Checks the steps of runbooks that act on data against the applications that they name. */

import { unreachable } from "../../base/assert.ts";
import { isPlacedStore, qualifiedName } from "../../base/metrics/subject.ts";
import { isStep } from "../../base/step-kinds.ts";
import { durationText } from "../../base/units/duration-text.ts";
import {
  type ApplicationModel,
  canBeRestored,
  DATA_STEPS,
  type DataStep,
  quorumOf,
  ROLES,
} from "../../cluster/applications/rules/model.ts";
import { type PlacedStoreModel, placesOf } from "../../cluster/applications/rules/places.ts";
import { assumedStepUs, isDocumented } from "../../cluster/applications/rules/procedures.ts";
import { hasPromotableReplica } from "../../cluster/applications/rules/recovery-steps.ts";
import { Problems } from "../../kube/read/problems.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { clusterOfCentre, linkBetween, type Topology } from "../../topology/topology.ts";
import { titlesWithShardMasters } from "../applications/registry.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { hasOnlyDamage, isDamagedIn, noteCopyAfterDamage } from "./data-damage.ts";
import { centresOf } from "./locations.ts";
import type { ScenarioObjects, WrittenObjects } from "./objects.ts";

export interface DataContext {
  readonly topology: Topology;
  readonly loaded: ScenarioObjects & Pick<WrittenObjects, "clusters">;
  /** The location of `spec` in the scenario file. */
  readonly place: Place;
  readonly problems: Problems;
}

/** Compiles one step, whose mapping is at `place`. {@link withDataSteps} checks its application later. */
export function dataStepOf(
  kind: DataStep["kind"],
  input: { readonly of: string; readonly in?: string; readonly to?: string },
  topology: Topology,
  place: Place,
  problems: Problems,
): DataStep {
  const field = kind === "switchover" ? "to" : "in";
  const value = input[field];
  const centres =
    value === undefined ? [] : centresOf(value, { topology }, placeBelow(place, field), problems);
  if (
    !isPlacedStore(input.of) &&
    centres.length > 0 &&
    !topology.nodes.some(({ centre }) => centres.includes(centre))
  )
    addProblem(place, [field], { message: "expected a centre or a site that has nodes", value }, problems);
  return { kind, of: fullReference(input.of), centres };
}

/** Returns the applications, of which those that a step names follow their recovery and report their data. */
export function withDataSteps(
  applications: readonly ApplicationModel[],
  spec: ScenarioSpec,
  context: DataContext,
  placedStores: readonly PlacedStoreModel[],
): ApplicationModel[] {
  const { actors = [], data = [], topology } = spec;
  const { loaded, place, problems } = context;
  const steps = actors.flatMap((actor, index) =>
    actor.do.flatMap((step, nth) =>
      DATA_STEPS.flatMap((kind) => {
        const input = step[kind];
        if (input === undefined || input.of === "etcd") return [];
        const at = placeBelow(place, "actors", index, "do", nth, kind);
        return {
          kind,
          input,
          at,
          isTimed: step.duration !== undefined,
          owner: ownerOf(input.of, applications),
        };
      }),
    ),
  );
  for (const [index, { when }] of actors.entries()) {
    const value = when?.dataDamaged?.of;
    if (value === undefined || !loaded.complete || ownerOf(value, applications) !== undefined) continue;
    const unknown = { what: "a store", value, known: applications.map(({ name }) => name) };
    addUnknown(place, ["actors", index, "when", "dataDamaged", "of"], unknown, problems);
  }
  for (const { kind, input, at, isTimed, owner } of steps) {
    if (owner === undefined) {
      const known = applications.flatMap(({ name, isPlaced, members }) =>
        isPlaced ? name : members.map(({ workload }) => workload),
      );
      const what = isPlacedStore(input.of)
        ? "a store outside the cluster"
        : "a workload with a serving rule (spec.applications)";
      if (loaded.complete) addUnknown(at, ["of"], { what, value: input.of, known }, problems);
      continue;
    }
    const isRelaxed = steps.some((one) => one.kind === "relaxReplication" && one.owner === owner);
    const hasCopies = data.some(({ of, copies }) => copies && ownerOf(of, applications) === owner);
    const location = "in" in input ? input.in : "to" in input ? input.to : undefined;
    const placed = placedStores.filter(({ name }) => name === owner.name);
    if (location !== undefined && owner.isPlaced) checkReplicaIn(kind, location, placed, at, context);
    else if (location !== undefined) checkLocation(kind, location, owner, at, context);
    if (location !== undefined && !isTimed) noteAssumedTime(kind, location, owner, placed, at, context);
    const expected = hasCopies
      ? "an application without copies in spec.data, because steps act on its pods"
      : (unmetNeed(kind, owner, context.topology, "in" in input ? input.in : "") ??
        (kind === "restoreReplication" && !isRelaxed && "an application that a step relaxReplication names"));
    if (expected) addProblem(at, ["of"], { message: `expected ${expected}`, value: input.of }, problems);
  }
  return applications.map((application) => {
    const own = steps.filter(({ owner }) => owner === application);
    const [first] = own;
    const { name, serves, recovery = {} } = application;
    const text = `${qualifiedName(name)} has no size in spec.data, so members that rejoin it catch up at once`;
    const forcing = own.find(({ kind }) => isStep(kind, "leavesMembersOut"));
    const restore = own.find(({ kind }) => kind === "restoreData");
    if (restore !== undefined && isDamagedIn(spec, application))
      noteCopyAfterDamage(application, restore.at, problems);
    if (serves !== "quorum" && recovery.sizeBytes === undefined && !hasOnlyDamage(spec)) {
      if (forcing !== undefined) addAssumption(forcing.at, [], text, problems, KEY);
      // A file with a bandwidth suggests that copying is meant to take time.
      else if (application.reportsData && topology?.links?.some(({ bandwidth }) => bandwidth))
        addAssumption(place, ["data"], text, problems);
    }
    if (first === undefined) return application;
    if (application.recovery === undefined) noteMissingVolume(application, first.at, context);
    return { ...application, recovery, reportsData: application.reportsData || serves !== "quorum" };
  });
}

function noteAssumedTime(
  kind: DataStep["kind"],
  location: string,
  store: ApplicationModel,
  [placed]: readonly PlacedStoreModel[],
  at: Place,
  { topology, problems }: DataContext,
): void {
  const us = assumedStepUs(store, kind);
  const centres = centresOf(location, { topology }, at, new Problems());
  const isAtStandby = placed?.standby?.centres.some((one) => centres.includes(one)) ?? true;
  if (us === undefined || !isAtStandby) return;
  const text = `promoting a standby of ${qualifiedName(store.name)} takes ${durationText(us)}, because the step has no duration`;
  addAssumption(at, [], text, problems, KEY);
}

/** A store outside the cluster gets no new members, so a step must act where it has one. */
function checkReplicaIn(
  kind: DataStep["kind"],
  value: string,
  stores: readonly PlacedStoreModel[],
  at: Place,
  { topology, problems }: DataContext,
): void {
  const centres = centresOf(value, { topology }, at, new Problems());
  if (centres.length === 0 || stores.flatMap(placesOf).some((one) => centres.includes(one))) return;
  const message = `expected a location in which ${stores[0]?.name} has a replica or a standby`;
  addProblem(at, [kind === "switchover" ? "to" : "in"], { message, value }, problems);
}

/** With several clusters, a step must act where the application runs. */
function checkLocation(
  kind: DataStep["kind"],
  value: string,
  { name, instances }: ApplicationModel,
  at: Place,
  { topology, problems }: DataContext,
): void {
  const clusters = centresOf(value, { topology }, at, new Problems()).map((one) =>
    clusterOfCentre(topology, one),
  );
  if (
    instances === undefined ||
    clusters.length === 0 ||
    instances.some(({ cluster }) => clusters.includes(cluster))
  )
    return;
  const message = `expected a location in a cluster that has ${qualifiedName(name)}`;
  addProblem(at, [kind === "switchover" ? "to" : "in"], { message, value }, problems);
}

export function ownerOf(of: string, applications: readonly ApplicationModel[]): ApplicationModel | undefined {
  return applications.find(({ members }) => members.some(({ workload }) => workload === fullReference(of)));
}

export function noteMissingVolume(
  { name, members, serves, instances = [] }: ApplicationModel,
  at: Place,
  { loaded, problems }: DataContext,
): void {
  const holders = members.flatMap(({ workload, role, storage = "none" }) =>
    ROLES[role].holdsData && storage === "none" ? workload : [],
  );
  const lacksVolume = loaded.objects.some(
    (object) =>
      holders.includes(subjectOf(object)) &&
      podSpecOf(object)?.volumes.some((one) => one.claimName ?? one.volumeClaimTemplate) === false,
  );
  const text = `${qualifiedName(name)} has no persistent volume, so a pod that moves to another node starts empty`;
  if (lacksVolume && (serves !== "quorum" || instances.length > 1))
    addAssumption(at, [], text, problems, KEY);
}

/** Returns what the step expects of its application, if that is not so. `location` is its field `in`. */
export function unmetNeed(
  kind: DataStep["kind"],
  application: ApplicationModel,
  topology: Topology,
  location: string,
): string | undefined {
  const { serves, shards, members, replication, recovery, acrossClusters } = application;
  if (shards !== undefined)
    return `an application without shards, because no step acts on those of ${titlesWithShardMasters()}`;
  const fixed = members.find(({ role }) => role === "replica");
  const remedy = fixed ? `; give ${fixed.workload} the role nonVoting in a rule of spec.applications` : "";
  const lacksReplica = hasPromotableReplica(application)
    ? undefined
    : `an application with a replica that can be promoted${remedy}`;
  switch (kind) {
    case "fence":
      return undefined;
    case "promoteReplica":
      return serves === "primary" || acrossClusters !== undefined
        ? lacksReplica
        : "an application with a primary; use forceQuorum for this one";
    case "switchover":
      return serves === "quorum" ? "an application with a primary or a leader" : lacksReplica;
    case "relaxReplication":
    case "restoreReplication":
      // They change nothing if the replication is asynchronous, so a runbook stays valid when the user tries that mode.
      return (serves === "primary" && (replication.confirmations !== 0 || !application.isAsyncOnly)) ||
        acrossClusters?.mode === "sync"
        ? undefined
        : "an application with a primary that can replicate synchronously";
    case "forceQuorum":
      // On a managed database, it gets a warning if it acts.
      return quorumOf(application) || (application.isPlaced && !isDocumented(application, kind))
        ? undefined
        : "an application with a quorum; use promoteReplica for this one";
    case "restoreData":
      return canBeRestored(recovery) ? undefined : "an application with a backup in spec.data";
    case "rebuildReplica":
      if (serves === "quorum") return undefined;
      if (recovery?.sizeBytes === undefined) return "an application with a size in spec.data";
      return recovery.copyBytesPerSecond !== undefined || hasBandwidth(location, topology)
        ? undefined
        : `a copyRate in spec.data, or a bandwidth on a link to ${location}`;
    default:
      return unreachable(kind);
  }
}

/** An unknown location has an error of its own. */
function hasBandwidth(location: string, topology: Topology): boolean {
  const { centres, sites, clusters = [] } = topology;
  const targets = centres.filter(({ name, site, cluster = -1 }) =>
    [name, sites[site]?.name, clusters[cluster]].includes(location),
  );
  const isLimited = (from: number, to: number): boolean =>
    from !== to && linkBetween(topology, from, to).bytesPerSecond !== undefined;
  return targets.length === 0 || targets.some((to) => centres.some((from) => isLimited(from.id, to.id)));
}

/** Decides what each cluster runs of an application, and compiles `acrossClusters` of `spec.data`. */

import { present } from "../../base/assert.ts";
import { qualifiedName, withNamespace } from "../../base/metrics/subject.ts";
import { formatDuration } from "../../base/units/time.ts";
import { type ApplicationModel, hasPods, type Instance } from "../../cluster/applications/rules/model.ts";
import type { ClusterModel } from "../../cluster/model/clusters.ts";
import { Problems } from "../../kube/read/problems.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { clusterNames } from "../../topology/topology.ts";
import { compileApplications } from "../applications/compile.ts";
import type { FoundApplications } from "../applications/find.ts";
import { titlesWithShardMasters } from "../applications/registry.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { isStandby, resourcesOf, standbyLags } from "../evidence/standbys.ts";
import { withTimer } from "../evidence/timers.ts";
import { durationUs } from "../scalars.ts";
import type { DataInput } from "../schema/data.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { type DataContext, noteMissingVolume, ownerOf } from "./data-steps.ts";

/** `applications` are compiled from `found`, at the sizes in the manifests. Each cluster may have changed these. */
export function withInstances(
  applications: readonly ApplicationModel[],
  found: FoundApplications,
  clusters: readonly ClusterModel[],
): ApplicationModel[] {
  const objectsOf = clusters.map(({ model }) => new Map(model.objects.map((one) => [subjectOf(one), one])));
  return applications.map((application, index) => {
    const instances = clusters.flatMap(({ model: { objects, topology } }, cluster): Instance | [] => {
      const shared = found.found[index];
      const members = shared?.members.flatMap((member) => {
        const object = objectsOf[cluster]?.get(member.workload.subject);
        const replicas = object !== undefined && isScalable(object) ? object.replicas : 1;
        return object === undefined ? [] : { ...member, workload: { ...member.workload, object, replicas } };
      });
      if (shared === undefined || !members?.length) return [];
      const resized = { ...found, found: [{ ...shared, members }] };
      const [own] = compileApplications(resized, { objects, services: new Map() }, topology, new Problems());
      if (own === undefined) return [];
      // An instance without pods is meant to be scaled to its full size.
      const { quorum, shards } = hasPods({ ...own, cluster }) ? own : application;
      return {
        cluster,
        members: own.members,
        operators: own.operators.filter((one) => objectsOf[cluster]?.has(one)),
        ...(quorum !== undefined && { quorum }),
        ...(shards && { shards }),
        ...(own.firstPrimary !== undefined && { firstPrimary: own.firstPrimary }),
      };
    });
    return instances.length === 0 ? application : { ...application, instances };
  });
}

export function withAcrossClusters(
  application: ApplicationModel,
  { data = [], network }: ScenarioSpec,
  context: DataContext,
): ApplicationModel {
  const { topology, problems } = context;
  const { instances = [], isCache, shards, services, recovery = {} } = application;
  const index = data.findIndex(({ of }) => of !== "etcd" && ownerOf(of, [application]));
  const { acrossClusters: input, copies } = data[index] ?? {};
  const at =
    index < 0
      ? placeBelow(context.place, "data")
      : placeBelow(context.place, "data", index, "acrossClusters");
  const [name, names] = [qualifiedName(application.name), clusterNames(topology)];
  if (input !== undefined && instances.length === 1) {
    const message = `this has no effect, because only cluster ${names[instances[0]?.cluster ?? 0]} has ${name}`;
    addProblem(at, [], { message, warning: "noEffect" }, problems);
  }
  if (instances.length < 2 || copies !== undefined) return application;
  const mode = input === undefined && (isCache || shards) ? "independent" : (input?.mode ?? "async");
  checkMode(mode, application, at, problems);
  const reportsData = application.reportsData || !isCache;
  if (mode === "independent") {
    const text = `each cluster has its own ${name}, and none has the data of another (data[].acrossClusters)`;
    if (input === undefined) addAssumption(at, [], text, problems, isCache ? {} : KEY);
    return { ...application, reportsData };
  }
  const resources = resourcesOf(application.name, context.loaded.clusters);
  const replicasLast = instances.toSorted(
    (a, b) => Number(isStandby(resources[a.cluster])) - Number(isStandby(resources[b.cluster])),
  );
  const primary = primaryOf(input?.primary, replicasLast, names, at, problems);
  const timerContext = { place: at, problems };
  const shownLags = standbyLags(
    application,
    { primary: primary.cluster, mode },
    resources,
    names,
    timerContext,
  );
  const { lag } = withTimer({ lag: input?.lag }, "lag", shownLags, timerContext);
  const lagUs = lag === undefined ? application.replication.lagUs : durationUs(lag);
  if (input === undefined) {
    const text = `${name} accepts writes only in cluster ${names[primary.cluster]}; the others follow asynchronously until a runbook promotes one (data[].acrossClusters)`;
    addAssumption(at, [], text, problems, KEY);
  }
  if (mode === "async" && lag === undefined)
    addAssumption(
      at,
      [],
      `a standby cluster is ${formatDuration(lagUs)} behind ${name} (acrossClusters.lag)`,
      problems,
    );
  if (application.recovery === undefined) noteMissingVolume(application, at, context);
  const global = network?.globalServices?.map(withNamespace) ?? [];
  const movesClients = services.some(
    (one) => one.needs !== "running" && global.includes(`${one.namespace}/${one.name}`),
  );
  const { firstPrimary: _, ...shared } = application;
  return {
    ...shared,
    reportsData,
    recovery,
    ...(primary.firstPrimary !== undefined && { firstPrimary: primary.firstPrimary }),
    acrossClusters: {
      primary: primary.cluster,
      mode,
      lagUs,
      ...(shownLags.length > 0 && { readsArchive: true }),
      ...(input?.promoteAfter !== undefined &&
        mode !== "none" && {
          promoteAfterUs: durationUs(input.promoteAfter),
          ...(movesClients && { movesClients }),
        }),
    },
  };
}

function checkMode(
  mode: NonNullable<DataInput["acrossClusters"]>["mode"],
  { shards, serves, isAsyncOnly }: ApplicationModel,
  at: Place,
  problems: Problems,
): void {
  const refuse = (message: string): void => addProblem(at, ["mode"], { message, value: mode }, problems);
  if (shards !== undefined && mode !== "independent")
    refuse(
      `expected independent, because nothing promotes the shards of ${titlesWithShardMasters()} in another cluster`,
    );
  else if (mode === "sync" && (serves === "quorum" || isAsyncOnly))
    refuse("expected another mode, because this application cannot wait for a standby cluster");
}

function primaryOf(
  value: string | undefined,
  instances: readonly Instance[],
  names: readonly string[],
  at: Place,
  problems: Problems,
): Instance {
  const candidates = instances.some(hasPods) ? instances.filter(hasPods) : instances;
  const known = candidates.map(({ cluster }) => names[cluster] ?? "");
  if (value !== undefined && !known.includes(value))
    addUnknown(
      at,
      ["primary"],
      { what: "a cluster that has pods of the application", value, known },
      problems,
    );
  return present(candidates[known.indexOf(value ?? "")] ?? candidates[0], "the application has an instance");
}

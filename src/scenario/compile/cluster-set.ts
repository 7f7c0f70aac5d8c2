/**
 * Compiles a scenario with `spec.clusters`. Each cluster is compiled by itself. What they share is then compiled against
 * the objects and nodes of all of them, because a call or a failure may name what only one cluster has.
 */

import { present } from "../../base/assert.ts";
import type { ApplicationService } from "../../cluster/applications/rules/model.ts";
import { hostsOf } from "../../cluster/entry-points/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { Problems } from "../../kube/read/problems.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { compileApplications } from "../applications/compile.ts";
import type { ResolvedServices } from "../applications/services.ts";
import { singleStoresOf } from "../applications/single-stores.ts";
import { unreplicatedStores } from "../applications/unreplicated.ts";
import { checkScenario } from "../checks.ts";
import { withShownCopies } from "../evidence/backups.ts";
import { withIngressControllers } from "../evidence/ingress.ts";
import { checkStandbys } from "../evidence/standbys.ts";
import { compileExternal } from "../external/compile.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { placeBelow } from "../shape.ts";
import { compileStorage } from "../storage/compile.ts";
import { compileProductClasses } from "../storage/product-settings.ts";
import { withInstances } from "./across-clusters.ts";
import { compileActors } from "./actors.ts";
import { type CompiledCluster, type CompiledModel, compileCluster, type ModelInput } from "./cluster.ts";
import { addClusterProblems, checkCluster, checkSharedFields, checkTotals } from "./cluster-checks.ts";
import { warnOfDifferences } from "./cluster-differences.ts";
import { sizesOf, withClusterReplicas } from "./cluster-replicas.ts";
import { assignCentres, clusterSpecs, hasOwnObjects } from "./cluster-specs.ts";
import { compileData } from "./data.ts";
import { whereItRuns } from "./default-traffic.ts";
import { compileDisks } from "./disks.ts";
import { withFailures } from "./failures.ts";
import { compileGlobalServices } from "./global-services.ts";
import {
  clusterModels,
  firstOf,
  mergedControlPlane,
  mergedObjects,
  mergedTopology,
} from "./merge-clusters.ts";
import { warnOfMissingObjects } from "./missing-objects.ts";
import type { ObjectContext, WrittenObjects } from "./objects.ts";
import {
  callFields,
  compilePaths,
  compileRequests,
  compileServices,
  withWorkloadTimings,
} from "./services.ts";
import { checkReads, withHomeClusters } from "./stores.ts";

export function compileClusterSet(
  spec: ScenarioSpec,
  input: ModelInput,
  context: ObjectContext,
): CompiledModel | undefined {
  const { place, problems } = context;
  const { document, scenario } = input.parsed;
  checkSharedFields(spec, place, problems);
  const owners = assignCentres(spec, place, problems);
  if (owners === undefined) return undefined;
  const names = (spec.clusters ?? []).map(({ name }) => name);
  const { objects: _, ...withoutObjects } = input.overrides;
  const configuration = input.overrides.configuration ?? new PodConfiguration(KNOWN_PRODUCTS);
  const results = clusterSpecs(spec, owners, document).map((cluster, index) => {
    const own = {
      ...context,
      ...(spec.clusters?.some(hasOwnObjects) && { settingsOfCluster: cluster.input.name }),
      place: cluster.place,
      problems: names.length === 1 ? problems : new Problems(),
    };
    const at = placeBelow(place, "clusters", index);
    const checked = new Problems();
    checkScenario({ ...cluster.place, scenario: { ...scenario, spec: cluster.spec } }, checked);
    // The scenario has already had the warnings about the shared fields.
    for (const problem of checked.list())
      if (problem.severity === "error" || problem.path.startsWith("spec.clusters")) own.problems.add(problem);
    const overrides = { ...(hasOwnObjects(cluster.input) ? withoutObjects : input.overrides), configuration };
    const resize = (written: WrittenObjects) => withClusterReplicas(cluster.input, spec, written, at, own);
    const compiled = compileCluster(cluster.spec, { ...input, overrides }, own, {
      index,
      names,
      owners,
      resize,
    });
    if (compiled !== undefined) checkCluster(compiled.model, cluster, at, own.problems);
    return { name: cluster.input.name, compiled, problems: own.problems };
  });
  if (names.length === 1) return results[0]?.compiled;
  addClusterProblems(results, problems);
  const compiled = results.flatMap((one) => one.compiled ?? []);
  checkTotals(
    compiled.map(({ model }) => model),
    place,
    problems,
  );
  return compiled.length === names.length ? compileShared(spec, compiled, context) : undefined;
}

function compileShared(
  stated: ScenarioSpec,
  compiled: readonly CompiledCluster[],
  context: ObjectContext,
): CompiledModel {
  const { place, problems } = context;
  const merged = {
    ...present(compiled[0], "a set has a cluster").written,
    objects: mergedObjects(compiled.map((one) => one.written.objects)),
    nodes: compiled.flatMap((one) => one.written.nodes),
    rawManifests: compiled.flatMap((one) => one.written.rawManifests),
    clusters: compiled.map((cluster) => cluster.written),
    complete: compiled.every((one) => one.written.complete),
  };
  // A cluster without the ingress controller may have one that its manifests do not show.
  const given = { spec: stated, written: merged };
  const { spec, written } = compiled.every((one) => one.written.controllerOf)
    ? withIngressControllers(given, context)
    : given;
  warnOfDifferences(spec, compiled, place, problems);
  warnOfMissingObjects(
    compiled,
    (spec.clusters ?? []).map(({ name }) => name),
    place,
    problems,
  );
  const services = compileServices(spec, written, context);
  const { found, resolved, loaded } = services;
  const clusters = clusterModels(compiled.map(({ model }) => withServicesOf(resolved, model))).map(
    (one, index) => ({
      ...one,
      sizes: sizesOf(one.model.objects, compiled[index]?.operated.fullSizes ?? []),
    }),
  );
  const [topology, controlPlane] = [mergedTopology(clusters), mergedControlPlane(clusters)];
  const jobs = compiled.flatMap((one) => one.jobs);
  const served = { ...services, topology, jobs };
  const { traffic, load } = compileRequests(spec, served, context, (users) => whereItRuns(users, clusters));
  // The NetworkPolicies of any one cluster make the requests of the set depend on discovery.
  const denying = clusters.find(({ model }) => model.discovery?.denied.length)?.model.discovery;
  const { network, discovery } = compilePaths(
    spec,
    served,
    traffic,
    context,
    denying && { ...denying, later: [] },
  );
  const { name, kubernetesVersion, terms, seed, warmUpUs, horizonUs, kubelet, metrics, requirements } =
    firstOf(clusters);
  const { objects } = loaded;
  const { entryPoints } = network;
  const scope = { topology, controlPlane, loaded, entryPointHosts: hostsOf(entryPoints) };
  const downNodes = clusters.flatMap(
    ({ model, offsets }) => model.downNodes?.map((id) => id + offsets.node) ?? [],
  );
  const applications = withInstances(
    compileApplications(found, resolved, topology, problems),
    found,
    clusters,
  );
  const globalServices = compileGlobalServices(spec, discovery?.calls ?? [], clusters, loaded, context);
  const { external, placedStores: managed = [] } = compileExternal(
    spec,
    topology,
    { loaded, discovery },
    context,
  );
  const { storage, stores } = compileStorage(
    spec,
    clusters.map((one) => one.model),
    { ...context, topology, configuration: loaded.configuration },
  );
  const placedStores = [...managed, ...stores];
  const singleStores = singleStoresOf(spec, loaded, found.found, context);
  const withoutFailures: Model = {
    name,
    ...(kubernetesVersion && { kubernetesVersion }),
    ...(terms && { terms }),
    ...(requirements && { requirements }),
    seed,
    warmUpUs,
    horizonUs,
    clusters,
    topology,
    ...(downNodes.length > 0 && { downNodes }),
    controlPlane,
    kubelet: withWorkloadTimings(kubelet, spec, served, context),
    network: { ...network, ...globalServices },
    objects: mergedObjects([objects, ...clusters.map(({ model }) => model.objects)]),
    arrivals: clusters.flatMap(({ model }) => model.arrivals),
    rollouts: clusters.flatMap(({ model }) => model.rollouts),
    traffic,
    failures: [],
    actors: compileActors(
      spec.actors ?? [],
      { ...scope, traffic },
      compiled.map((one) => one.operated),
      place,
      problems,
    ),
    metrics,
    ...callFields(spec, served, { traffic, load }, { network, discovery }, context),
    // The component for applications also keeps a workload from serving in a cluster that has none of its copies.
    ...(spec.data?.some(({ copies }) => copies) && { applications }),
    ...compileData(spec, applications, { topology, loaded, place, problems }, placedStores, singleStores),
    ...(external && { external }),
    ...(storage.length > 0 && { storage }),
    ...compileProductClasses(
      spec,
      clusters.map((one) => one.model),
      topology,
      context,
    ),
    ...(found.undetected.length > 0 && { undetectedStores: found.undetected }),
    ...(singleStores.length > 0 && { singleStores }),
    ...unreplicatedStores(objects, found.found),
    ...(load && { load }),
    ...compileDisks(spec, { topology, controlPlane }, loaded, jobs, context),
  };
  const model = withShownCopies(withFailures(withoutFailures, spec, scope, context), spec, loaded, context);
  checkReads(model, spec, context);
  checkStandbys(model, merged.clusters, context);
  return { model: withHomeClusters(model, spec, context), sources: { spec, loaded, found, singleStores } };
}

/** A cluster does not detect an application of which it has no pods, but needs its Services once it is scaled up. */
function withServicesOf({ objects, services }: ResolvedServices, model: Model): Model {
  const subjectsOf = (all: readonly ApplicationService[]): string[] =>
    all.map(({ namespace, name }) => `service/${namespace}/${name}`);
  const own = subjectsOf(model.applications?.flatMap((one) => one.services) ?? []);
  const missed = subjectsOf([...services.values()].flat()).filter((one) => !own.includes(one));
  if (missed.length === 0) return model;
  const resolved = new Map(
    objects.flatMap((one) => (missed.includes(subjectOf(one)) ? [[subjectOf(one), one]] : [])),
  );
  return { ...model, objects: model.objects.map((one) => resolved.get(subjectOf(one)) ?? one) };
}

/** Compiles the model of one cluster: that of a scenario, or one entry of its `spec.clusters`. */

import { isSkew } from "../../base/metrics/packing-metrics.ts";
import { hostsOf } from "../../cluster/entry-points/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { type Topology, withSurgeNodes } from "../../topology/topology.ts";
import { topologyTermsOf } from "../aliases.ts";
import { compileApplications } from "../applications/compile.ts";
import { isRecovered, singleStoresOf, standaloneApplication } from "../applications/single-stores.ts";
import { unreplicatedStores } from "../applications/unreplicated.ts";
import { declaredMetricsOf } from "../declared-metrics.ts";
import { CONTROLLER_MANAGER_DEFAULTS, SCENARIO_DEFAULTS } from "../defaults.ts";
import { controlPlaneOf } from "../detected-control-plane.ts";
import { withApiAddressTimer } from "../evidence/api-address.ts";
import { withShownCopies } from "../evidence/backups.ts";
import { withAutoscalerFlags } from "../evidence/cluster-autoscaler.ts";
import type { ModelSources } from "../evidence/compiled-input.ts";
import { withKubeadmEndpoint, withKubeadmTimers } from "../evidence/kubeadm.ts";
import { compileExternal } from "../external/compile.ts";
import { latencyBoundsOf, needsMeasurement, rtoServicesOf } from "../objectives.ts";
import { durationUs } from "../scalars.ts";
import type { ScenarioFile } from "../scenario.ts";
import type { SchedulerConfiguration } from "../scheduler-configuration.ts";
import { type ScenarioSpec, scenarioSchema } from "../schema/scenario.ts";
import { type Place, placeBelow } from "../shape.ts";
import { checkStandby } from "../standby.ts";
import { compileStorage } from "../storage/compile.ts";
import { compileProductClasses } from "../storage/product-settings.ts";
import { withTypicalPods } from "../typical-pods.ts";
import { compileActors, type OperatedCluster, type PolicyLookup } from "./actors.ts";
import { withAddedNodes } from "./added-nodes.ts";
import { withAssumedDisks } from "./assumed-disks.ts";
import { compileAutoscaling } from "./autoscaling.ts";
import type { Resized } from "./cluster-replicas.ts";
import type { CompileOverrides } from "./compile.ts";
import { compileControlPlane, compileKubelet, compileMetrics, defaultTolerations } from "./control-plane.ts";
import { compileCronJobs } from "./cron.ts";
import { compileData } from "./data.ts";
import { compileDescheduler } from "./descheduler.ts";
import { checkClaims } from "./devices.ts";
import { compileDisks } from "./disks.ts";
import { compileDownNodes } from "./down-nodes.ts";
import { withFailures } from "./failures.ts";
import { withFargate } from "./fargate.ts";
import { compileIsolation, type Isolated } from "./isolation.ts";
import { compileNodeGroups } from "./node-groups.ts";
import {
  compileArrivals,
  compileObjects,
  type ObjectContext,
  type ScenarioObjects,
  type WrittenObjects,
} from "./objects.ts";
import { withOverrides } from "./overrides.ts";
import { compilePlacement } from "./placement.ts";
import { compileProvider, hasSurgeUpgrade } from "./provider.ts";
import { compileRequirements } from "./requirements.ts";
import {
  callFields,
  compilePaths,
  compileRequests,
  compileServices,
  withRequestFacts,
  withWorkloadTimings,
} from "./services.ts";
import { checkReads, withStandbyGaps } from "./stores.ts";
import { compileTopology, poolNodeTest } from "./topology.ts";
import { fittingIntervalUs, horizonWithTraces } from "./trace-end.ts";
import { checkNodeVersions, versionOf } from "./version.ts";
import { compileRollouts, compileTraces } from "./workload.ts";

export interface ModelInput {
  readonly parsed: ScenarioFile;
  readonly clusterScheduler: SchedulerConfiguration;
  readonly overrides: CompileOverrides;
  readonly policyOf: PolicyLookup;
}

/** The place of a cluster in `spec.clusters`. */
interface Entry {
  readonly index: number;
  readonly names: readonly string[];
  /** The index of each centre's cluster. */
  readonly owners: readonly number[];
  resize(written: WrittenObjects): Resized;
}

export interface CompiledModel {
  /** That of one of several clusters has no actors. */
  readonly model: Model;
  readonly sources: ModelSources;
}

export interface CompiledCluster extends CompiledModel {
  /** The objects at the size that the manifests give them. */
  readonly written: WrittenObjects;
  /** The runs of its CronJobs. */
  readonly jobs: readonly Job[];
  readonly operated: OperatedCluster;
}

export function compileCluster(
  stated: ScenarioSpec,
  { parsed: { scenario, document }, clusterScheduler, overrides, policyOf }: ModelInput,
  baseContext: ObjectContext,
  entry?: Entry,
): CompiledCluster | undefined {
  const { metadata } = scenario;
  const isOneOfSeveral = entry !== undefined && entry.names.length > 1;
  const context = {
    ...baseContext,
    isPoolNode: poolNodeTest(stated.topology ?? {}),
    ...(overrides.objects && { manifestObjects: overrides.objects }),
    ...(overrides.configuration && { configuration: overrides.configuration }),
    editManifests: overrides.editManifests,
    withoutCalls: (scenario.spec.workload?.calls ?? []).length === 0,
    omittedSources: scenario.spec.omittedSources,
    nativeSidecars: stated.workload?.nativeSidecars,
    defaultTolerationSeconds: defaultTolerations(stated.controlPlane?.apiServer ?? {}),
    admissionPlugins: stated.controlPlane?.apiServer?.enableAdmissionPlugins ?? [],
    scaleToZero: stated.controlPlane?.featureGates?.HPAScaleToZero ?? CONTROLLER_MANAGER_DEFAULTS.scaleToZero,
  };
  const { place, problems } = context;
  const { workload = {} } = stated;
  const givenHorizonUs = overrides.horizonUs ?? durationUs(stated.horizon);
  const read = withFargate(stated, compileObjects(workload.manifests ?? [], workload.objects ?? [], context));
  const { spec, written } = withRequestFacts(
    { spec: withAutoscalerFlags(stated, read, context), written: read },
    context,
  );
  const resized: Resized = entry?.resize(written) ?? { objects: written.objects, fullSizes: [] };
  const services = compileServices(spec, { ...written, objects: resized.objects }, context);
  const { found, resolved, loaded } = services;
  const { objects, nodes } = loaded;
  if (overrides.kubernetesVersion === undefined) checkNodeVersions(spec, nodes, place, problems);
  const traces = compileTraces(workload.traces ?? [], overrides.tracesFolder, givenHorizonUs, context);
  const horizonUs = overrides.horizonUs ?? horizonWithTraces(spec, traces.arrivals, place, problems);
  const arrivals = compileArrivals(workload.arrivals ?? [], objects, horizonUs, context);
  checkClaims(objects, arrivals, place, problems);
  const rollouts = compileRollouts(workload.rollouts ?? [], loaded, place, problems);
  const allNodes = [...nodes, ...traces.nodes];
  const { nodePoolCount, nodePoolCounts = [] } = overrides;
  const counts = nodePoolCount === undefined ? nodePoolCounts : [...nodePoolCounts, nodePoolCount];
  const { jobs, cronJobs } = compileCronJobs(objects, spec, horizonUs, place, problems);
  const sized = withAssumedDisks(
    spec,
    [...objects, ...jobs, ...(overrides.addedObjects ?? [])],
    [...arrivals, ...traces.arrivals],
    context,
  );
  const declared = compileTopology(sized.topology ?? {}, allNodes, counts, place, problems);
  if (declared === undefined) return undefined;
  const added = withAddedNodes(inClusters(declared, entry), sized, place, problems);
  const machines = hasSurgeUpgrade(spec) ? withSurgeNodes(added.topology) : added.topology;
  const nodeGroups = compileNodeGroups(
    sized,
    [...objects, ...nodes, ...jobs],
    [...arrivals, ...traces.arrivals],
    machines,
    context,
    entry?.index,
    resized.fullSizes,
  );
  const { topology } = nodeGroups;
  const served = { ...services, topology, jobs };
  const { traffic, load } = compileRequests(spec, served, context);
  const { network, discovery } = compilePaths(spec, served, traffic, context);
  const isolated = applyIsolation(
    spec,
    loaded,
    {
      objects: jobs.length === 0 ? objects : [...objects, ...jobs],
      arrivals: [...arrivals, ...traces.arrivals],
      topology,
    },
    context,
  );
  const overridden = withOverrides(
    resized.overrides ?? workload.overrides ?? [],
    { ...loaded, objects: isolated.objects },
    topology,
    context,
  );
  const autoscaling = compileAutoscaling(spec, load, { ...loaded, objects: overridden }, nodeGroups, context);
  const { standby = [] } = network;
  const controlPlane = compileControlPlane(
    withKubeadmTimers(
      withKubeadmEndpoint(
        withApiAddressTimer(controlPlaneOf(spec, nodes, place, problems), loaded, context),
        loaded,
        context,
      ),
      loaded,
      context,
    ),
    topology,
    clusterScheduler,
    place,
    problems,
    isOneOfSeveral
      ? topology.centres.flatMap(({ id, cluster }) => (cluster === entry.index ? [] : id))
      : standby,
  );
  checkStandby(standby, topology, controlPlane, place, problems);
  const cluster = {
    topology,
    controlPlane,
    loaded,
    provider: spec.provider,
    entryPointHosts: hostsOf(network.entryPoints),
    traffic,
    addedNodes: added.byStep,
    fullSizes: resized.fullSizes,
    policyOf: (name: string, at: Place) => {
      const policy = policyOf(name, at);
      return policy && withTypicalPods([policy], isolated.arrivals, topology)[0];
    },
  };
  const kubelet = compileKubelet(spec.kubelet ?? {}, topology, place, problems);
  const terms = topologyTermsOf(scenarioSchema, document.data);
  const { external, placedStores: managed = [] } = compileExternal(
    spec,
    topology,
    { loaded, discovery },
    context,
  );
  const { storage, stores } = compileStorage(spec, [{ cluster: entry?.index, objects }], {
    ...context,
    topology,
    configuration: loaded.configuration,
  });
  const placedStores = [...managed, ...stores];
  const singles = isOneOfSeveral
    ? []
    : singleStoresOf(spec, { ...loaded, objects: overridden }, found.found, context);
  const singleStores = singles.filter((one) => !isRecovered(one, spec));
  const standalone = singles.flatMap((one) =>
    singleStores.includes(one) ? [] : standaloneApplication(one, objects),
  );
  const withoutFailures: Model = {
    name: metadata.name,
    ...(isOneOfSeveral && { cluster: entry.index }),
    kubernetesVersion: versionOf(spec, overrides),
    ...(terms === undefined ? {} : { terms }),
    seed: overrides.seed ?? String(spec.seed ?? SCENARIO_DEFAULTS.seed),
    warmUpUs: Math.min(overrides.warmUpUs ?? durationUs(spec.warmUp ?? SCENARIO_DEFAULTS.warmUp), horizonUs),
    horizonUs,
    ...(spec.finishJobs === true && { finishJobs: true }),
    ...compileProvider(spec),
    ...(spec.requirements && { requirements: compileRequirements(spec.requirements) }),
    ...isolated,
    objects: overridden,
    ...compilePlacement(workload.placement ?? [], loaded, topology, context),
    ...compileDownNodes(nodes, topology, controlPlane.mode, context),
    controlPlane,
    kubelet: withWorkloadTimings(kubelet, spec, served, context),
    network,
    rollouts,
    traffic,
    failures: [],
    actors: isOneOfSeveral ? [] : compileActors(spec.actors ?? [], cluster, [cluster], place, problems),
    metrics: {
      ...compileMetrics(spec.metrics ?? {}, fittingIntervalUs(spec, horizonUs, traces.arrivals)),
      ...(measuresLatency(spec) ? { latency: true } : {}),
      ...latencyBoundsOf(spec.objectives ?? []),
      ...rtoServicesOf(namedMetrics(spec)),
      ...(needsMeasurement(namedMetrics(spec), "etcdWriteLatency") ? { etcdWriteLatency: true } : {}),
      ...(needsMeasurement(namedMetrics(spec), "beforeFailure") ? { beforeFailure: true } : {}),
      ...(namedMetrics(spec).some(isSkew) ? { skew: true } : {}),
      ...(needsMeasurement(namedMetrics(spec), "normalLatency") ? { normalLatency: true } : {}),
      ...(needsMeasurement(namedMetrics(spec), "writeLatencyMax") ? { writeLatencyMax: true } : {}),
      ...(needsMeasurement(namedMetrics(spec), "timeWithoutPods") ? { timeWithoutPods: true } : {}),
    },
    ...compileDescheduler(spec.descheduler, written.deschedulerPolicies, objects, context),
    ...(cronJobs.length === 0 ? {} : { cronJobs }),
    ...callFields(spec, served, { traffic, load }, { network, discovery }, context),
    ...compileData(
      spec,
      [...compileApplications(found, resolved, topology, problems), ...standalone],
      { topology, loaded, place, problems },
      placedStores,
      singleStores,
    ),
    ...(singleStores.length > 0 && { singleStores }),
    ...(external && { external }),
    ...(storage.length > 0 && { storage }),
    ...compileProductClasses(spec, [{ cluster: entry?.index, objects }], topology, context),
    ...(found.undetected.length > 0 && { undetectedStores: found.undetected }),
    ...unreplicatedStores(objects, found.found),
    ...(load === undefined ? {} : { load }),
    ...compileDisks(spec, { topology, controlPlane }, loaded, jobs, context),
    ...(autoscaling === undefined ? {} : { autoscaling }),
  };
  const model = withShownCopies(withFailures(withoutFailures, spec, cluster, context), spec, loaded, context);
  if (entry === undefined) checkReads(model, spec, context);
  const sources = { spec, loaded, found, singleStores: singles };
  return { model: withStandbyGaps(model), sources, written, jobs, operated: cluster };
}

function inClusters(topology: Topology, entry: Entry | undefined): Topology {
  if (entry === undefined) return topology;
  const centres = topology.centres.map((centre) => ({ ...centre, cluster: entry.owners[centre.id] ?? 0 }));
  return { ...topology, centres, clusters: entry.names };
}

/**
 * Applies the isolation rules. Returns `plain` unchanged if there are no rules and no objective needs the
 * isolation audit.
 */
function applyIsolation(
  spec: ScenarioFile["scenario"]["spec"],
  { complete }: ScenarioObjects,
  plain: Isolated,
  { place, problems }: ObjectContext,
): Isolated & Pick<Model, "isolation"> {
  const { isolation, kubelet } = spec;
  const measured = needsMeasurement(namedMetrics(spec), "isolationAudit");
  if (isolation === undefined && !measured) return plain;
  const hasStaticCpuManager = kubelet?.cpuManagerPolicy === "static";
  return compileIsolation(
    isolation ?? [],
    plain,
    { complete, hasStaticCpuManager },
    placeBelow(place, "isolation"),
    problems,
  );
}

function measuresLatency(spec: ScenarioFile["scenario"]["spec"]): boolean {
  return spec.metrics?.latency === true || needsMeasurement(namedMetrics(spec), "latency");
}

/** The metrics that the scenario asks for, in objectives or for its summary. */
export function namedMetrics(
  spec: ScenarioFile["scenario"]["spec"],
): { readonly metric: string; readonly of?: string | undefined }[] {
  return [...(spec.objectives ?? []), ...declaredMetricsOf(spec).map(({ name }) => name)];
}

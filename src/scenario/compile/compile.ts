/**
 * Compiles a validated scenario into the simulator's input: one model, the policies to compare, and the
 * objectives.
 */

import type { ObjectLines } from "../../base/metrics/settings.js";
import type { Micros } from "../../base/units/time.js";
import { hostsOf } from "../../cluster/entry-points/rules/model.js";
import type { Model, RunOptions, ScenarioModel } from "../../cluster/model/model.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import type { KubernetesVersion } from "../../kube/api/version.js";
import type { FileSource } from "../../kube/read/files.js";
import type { PodConfiguration } from "../../kube/read/pod-configuration.js";
import { type Problem, Problems } from "../../kube/read/problems.js";
import { releaseNamespaceWarning } from "../../kube/read/release-namespace.js";
import { defaultProfile } from "../../policies/profiles.js";
import { POLICY_REGISTRY } from "../../policies/registry.js";
import { withSurgeNodes } from "../../topology/topology.js";
import { topologyTermsOf } from "../aliases.js";
import { compileApplications } from "../applications/compile.js";
import { findApplications } from "../applications/find.js";
import { resolveServices } from "../applications/services.js";
import { unreplicatedStores } from "../applications/unreplicated.js";
import { addDeclaredAssumptions } from "../assumptions.js";
import { warnOfUnreachedCosts } from "../call-graph.js";
import { declaredMetricsOf } from "../declared-metrics.js";
import { CONTROLLER_MANAGER_DEFAULTS, SCENARIO_DEFAULTS } from "../defaults.js";
import { controlPlaneOf } from "../detected-control-plane.js";
import { compileDiscovery } from "../discovery.js";
import { needsMeasurement, type Objective } from "../objectives.js";
import { durationUs } from "../scalars.js";
import { parseScenario, type ScenarioFile } from "../scenario.js";
import { defaultSchedulerConfiguration, type SchedulerConfiguration } from "../scheduler-configuration.js";
import { scenarioSchema } from "../schema/scenario.js";
import { type Place, placeBelow } from "../shape.js";
import { checkStandby } from "../standby.js";
import { usersOfServices } from "../traffic.js";
import { withTypicalPods } from "../typical-pods.js";
import { compileActors, type PolicyLookup } from "./actors.js";
import { withAddedNodes } from "./added-nodes.js";
import { compileAutoscaling } from "./autoscaling.js";
import {
  checkFeatureGates,
  checkObjectives,
  checkPool,
  checkQueues,
  checkSchedulerNames,
  checkWithout,
} from "./checks.js";
import {
  compileControlPlane,
  compileKubelet,
  compileMetrics,
  compileNetwork,
  defaultTolerations,
} from "./control-plane.js";
import { compileCronJobs } from "./cron.js";
import { compileData } from "./data.js";
import { withDefaultTraffic } from "./default-traffic.js";
import { compileDescheduler } from "./descheduler.js";
import { checkClaims, withDevices } from "./devices.js";
import { compileDownNodes } from "./down-nodes.js";
import { compileFailures, replicationsFor } from "./failures.js";
import { withFargate } from "./fargate.js";
import { compileInitContainers } from "./init-containers.js";
import { compileIsolation, type Isolated } from "./isolation.js";
import { compileLoad } from "./load.js";
import { withMachineTypes } from "./machines.js";
import { compileMesh } from "./meshes.js";
import { compileNodeGroups } from "./node-groups.js";
import { resolveObjectives } from "./objective-failures.js";
import { compileArrivals, compileObjects, type ObjectContext, type ScenarioObjects } from "./objects.js";
import { outageDefaults } from "./outage-defaults.js";
import { withOverrides } from "./overrides.js";
import { compilePlacement } from "./placement.js";
import {
  compilePolicies,
  DEFAULT_POLICY,
  loadSchedulerConfiguration,
  type PolicyContext,
  policyNamed,
} from "./policies.js";
import { checkProvider, compileProvider, hasSurgeUpgrade } from "./provider.js";
import { compileRequestPath } from "./request-path.js";
import { noteRequestPathLimits } from "./request-path-limits.js";
import { checkSizeLimits } from "./size-limits.js";
import { withWellKnownZones } from "./storage-zones.js";
import { compileTimings } from "./timings.js";
import { compileTopology, type NodePoolCount, poolNodeTest } from "./topology.js";
import { fittingIntervalUs, horizonWithTraces } from "./trace-end.js";
import { warnOfUnreachablePorts } from "./unreachable-ports.js";
import { checkNodeVersions, versionOf } from "./version.js";
import { withWaitSubjects } from "./wait-subjects.js";
import { compileRollouts, compileTraces, compileTraffic } from "./workload.js";

/** Settings, usually from the command line, that override those in the file. */
export interface CompileOverrides {
  readonly kubernetesVersion?: KubernetesVersion;
  readonly seed?: string;
  readonly replications?: number;
  readonly horizonUs?: Micros;
  readonly warmUpUs?: Micros;
  readonly nodePoolCount?: NodePoolCount;
  /** Like `nodePoolCount`, for several pools. If a pool is listed twice, the last entry wins. */
  readonly nodePoolCounts?: readonly NodePoolCount[];
  /** The folder that holds the scenario's trace files. */
  readonly tracesFolder?: string;
  /** The names of the custom scheduler plugins that the user's policy files define. */
  readonly ownPlugins?: readonly string[];
  /** Objects that have already been read. They take the place of the files in `workload.manifests`. */
  readonly objects?: readonly KubernetesObject[];
  /** The configuration of the containers of `objects`, by which applications are recognised. */
  readonly configuration?: PodConfiguration;
  readonly editManifests?: ObjectContext["editManifests"];
  readonly options?: RunOptions;
}

/** The range of node counts that `seatrial plan` searches for one pool, which is named `<centre>/<pool>`. */
export interface PlanRange {
  readonly pool: string;
  readonly min: number;
  readonly max: number;
}

export interface CompiledScenario {
  /** The compiled scenario, or undefined if there are errors. */
  readonly compiled?: ScenarioModel;
  readonly objectives: readonly Objective[];
  readonly plan?: PlanRange;
  readonly settingLines?: ObjectLines;
  /** The errors and warnings from compilation. */
  readonly problems: Problems;
}

/** Compiles a parsed scenario. The files that it refers to are read through `from`. */
export function compile(
  parsed: ScenarioFile,
  from: FileSource,
  overrides: CompileOverrides = {},
): CompiledScenario {
  const result = compileOnce(parsed, from, overrides);
  const moved = result.problems.hasErrors ? releaseNamespaceWarning(result.problems) : undefined;
  if (moved === undefined) return result;
  // Version 0.1.0 read these objects as being in `default`, and a scenario of that time names them so.
  const former = compileOnce(parsed, { ...from, keepsDefaultNamespace: true }, overrides);
  if (former.problems.hasErrors) return result;
  const message =
    "no namespace is set; using default, as the scenario does, although Helm would use that of the release";
  former.problems.add({ ...moved, message });
  return former;
}

function compileOnce(parsed: ScenarioFile, from: FileSource, overrides: CompileOverrides): CompiledScenario {
  const { file, document, scenario } = parsed;
  const { spec } = scenario;
  const problems = new Problems();
  const place: Place = { document, at: ["spec"] };
  addDeclaredAssumptions(spec, place, problems);
  const pluginNames = new Set([...POLICY_REGISTRY.map(({ name }) => name), ...(overrides.ownPlugins ?? [])]);
  const policyContext: PolicyContext = {
    file,
    from,
    pluginNames,
    problems,
    kubernetesVersion: versionOf(spec, overrides),
  };
  const clusterScheduler = clusterSchedulerConfiguration(parsed, policyContext);
  const policies = compilePolicies(spec.policies ?? [DEFAULT_POLICY], clusterScheduler, place, policyContext);
  const policyOf: PolicyLookup = (name, at) =>
    policyNamed(name, policies, clusterScheduler, at, policyContext);
  const settingLines: ObjectLines = {};
  const model = compileModel(
    parsed,
    clusterScheduler,
    overrides,
    { file, from, place, problems, settingLines },
    policyOf,
  );
  checkSchedulerNames(model, policies, place, problems);
  checkQueues(model, policies, place, problems);
  const objectives = resolveObjectives(parsed, model, place, problems);
  checkObjectives(parsed, model, policies, place, problems);
  checkWithout(parsed, model, place, problems);
  checkFeatureGates(model, place, problems);
  if (model !== undefined) checkProvider(model, place, problems);
  if (model !== undefined) checkSizeLimits(model, place, problems);
  const { pool, min, max } = spec.plan ?? {};
  if (pool !== undefined) checkPool(parsed, pool, placeBelow(place, "plan", "pool"), problems);
  const plan =
    pool === undefined || min === undefined || max === undefined ? {} : { plan: { pool, min, max } };
  if (problems.hasErrors || model === undefined) return { objectives, ...plan, problems };
  const wanted = overrides.replications ?? spec.replications ?? SCENARIO_DEFAULTS.replications;
  const replications = replicationsFor(wanted, model.failures);
  const unmodelled = problems.unmodelled();
  const compiled = {
    model: withWaitSubjects(model, policies, namedMetrics(spec)),
    policies: withTypicalPods(policies, model.arrivals),
    replications,
    ...(wanted !== replications && { wantedReplications: wanted }),
    options: overrides.options ?? {},
    assumptions: problems.assumptions(),
    outageDefaults: outageDefaults(parsed, model),
    ...(unmodelled.length > 0 && { unmodelled }),
    declaredMetrics: declaredMetricsOf(spec).map(({ name }) => name),
  };
  return { compiled, objectives, ...plan, settingLines, problems };
}

/**
 * Runs `parseScenario` and `compile`, and returns the problems of both. If the scenario is invalid, its
 * manifests are still read, so that the user sees all errors at once.
 */
export function loadScenario(
  file: string,
  from: FileSource,
  overrides: CompileOverrides = {},
): CompiledScenario & { readonly scenario?: ScenarioFile } {
  const parsed = parseScenario(file, from);
  const problems = new Problems();
  for (const problem of parsed.problems.list()) problems.add(problem);
  if (parsed.scenario === undefined) {
    for (const problem of manifestProblems(parsed.document, file, from)) problems.add(problem);
    return { objectives: [], problems };
  }
  const result = compile(parsed.scenario, from, overrides);
  for (const problem of result.problems.list()) problems.add(problem);
  return { ...result, problems, scenario: parsed.scenario };
}

function manifestProblems(
  document: ScenarioFile["document"] | undefined,
  file: string,
  from: FileSource,
): readonly Problem[] {
  if (document === undefined) return [];
  const problems = new Problems();
  let manifests = document.data;
  for (const step of ["spec", "workload", "manifests"]) {
    if (typeof manifests !== "object" || manifests === null) return [];
    manifests = (manifests as Readonly<Record<string, unknown>>)[step];
  }
  if (!Array.isArray(manifests) || !manifests.every((path) => typeof path === "string" && path !== ""))
    return [];
  compileObjects(manifests, [], { file, from, place: { document, at: ["spec"] }, problems });
  return problems.list();
}

function clusterSchedulerConfiguration(
  { document, scenario }: ScenarioFile,
  context: PolicyContext,
): SchedulerConfiguration {
  const fallback = defaultSchedulerConfiguration(defaultProfile(undefined, context.kubernetesVersion));
  const input = scenario.spec.controlPlane?.scheduler?.configuration;
  if (input === undefined) return fallback;
  const place = { document, at: ["spec", "controlPlane", "scheduler", "configuration"] };
  return loadSchedulerConfiguration(input, place, context) ?? fallback;
}

function compileModel(
  { scenario, document }: ScenarioFile,
  clusterScheduler: SchedulerConfiguration,
  overrides: CompileOverrides,
  baseContext: ObjectContext,
  policyOf: PolicyLookup,
): Model | undefined {
  const { metadata } = scenario;
  const spec = withMachineTypes(scenario.spec, baseContext);
  const context = {
    ...baseContext,
    isPoolNode: poolNodeTest(spec.topology ?? {}),
    ...(overrides.objects && { manifestObjects: overrides.objects }),
    ...(overrides.configuration && { configuration: overrides.configuration }),
    editManifests: overrides.editManifests,
    nativeSidecars: spec.workload?.nativeSidecars,
    defaultTolerationSeconds: defaultTolerations(spec.controlPlane?.apiServer ?? {}),
    admissionPlugins: spec.controlPlane?.apiServer?.enableAdmissionPlugins ?? [],
    scaleToZero: spec.controlPlane?.featureGates?.HPAScaleToZero ?? CONTROLLER_MANAGER_DEFAULTS.scaleToZero,
  };
  const { place, problems } = context;
  const { workload = {} } = spec;
  const givenHorizonUs = overrides.horizonUs ?? durationUs(spec.horizon);
  const written = withFargate(
    spec,
    compileObjects(workload.manifests ?? [], workload.objects ?? [], context),
  );
  const found = findApplications(spec.applications, written, context);
  const resolved = resolveServices(found.found, written.objects);
  const zoned = withWellKnownZones(resolved.objects, spec.topology, written.nodes);
  const applied = { ...written, objects: withDevices(zoned, spec.topology) };
  const { users, missing } = usersOfServices(spec, applied, place, problems);
  const loaded = missing.length === 0 ? applied : { ...applied, objects: [...applied.objects, ...missing] };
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
  const declared = compileTopology(spec.topology ?? {}, allNodes, counts, place, problems);
  if (declared === undefined) return undefined;
  const added = withAddedNodes(declared, spec.actors ?? [], place, problems);
  const machines = hasSurgeUpgrade(spec) ? withSurgeNodes(added.topology) : added.topology;
  const { jobs, cronJobs } = compileCronJobs(
    objects,
    spec.startsAt ?? SCENARIO_DEFAULTS.startsAt,
    horizonUs,
    place,
    problems,
  );
  const nodeGroups = compileNodeGroups(
    spec,
    [...objects, ...nodes, ...jobs],
    [...arrivals, ...traces.arrivals],
    machines,
    context,
  );
  const { topology } = nodeGroups;
  const listed = compileTraffic(users, loaded, topology, place, problems);
  const traffic = withDefaultTraffic(listed, workload.defaultTraffic, loaded, topology, place, problems);
  const load = compileLoad(workload, users, traffic, loaded, context);
  const autoscaling = compileAutoscaling(spec, load, loaded, nodeGroups, context);
  const network = compileRequestPath(spec, topology, loaded, context);
  const discovery = compileDiscovery(spec, loaded, place, problems, users, network.container);
  noteRequestPathLimits(spec, users, loaded, place, problems);
  warnOfUnreachablePorts(workload, users, traffic, loaded, place, problems);
  warnOfUnreachedCosts(workload, traffic, discovery, loaded, place, problems);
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
  const { standby = [] } = network;
  const controlPlane = compileControlPlane(
    controlPlaneOf(spec, nodes, place, problems),
    topology,
    clusterScheduler,
    place,
    problems,
    standby,
  );
  checkStandby(standby, topology, controlPlane, place, problems);
  const cluster = {
    topology,
    controlPlane,
    loaded,
    provider: spec.provider,
    entryPointHosts: hostsOf(network.entryPoints),
    policyOf: (name: string, at: Place) => {
      const policy = policyOf(name, at);
      return policy && withTypicalPods([policy], isolated.arrivals)[0];
    },
  };
  const kubelet = compileKubelet(spec.kubelet ?? {}, topology, place, problems);
  const terms = topologyTermsOf(scenarioSchema, document.data);
  return {
    name: metadata.name,
    kubernetesVersion: versionOf(spec, overrides),
    ...(terms === undefined ? {} : { terms }),
    seed: overrides.seed ?? String(spec.seed ?? SCENARIO_DEFAULTS.seed),
    warmUpUs: Math.min(overrides.warmUpUs ?? durationUs(spec.warmUp ?? SCENARIO_DEFAULTS.warmUp), horizonUs),
    horizonUs,
    ...(spec.finishJobs === true && { finishJobs: true }),
    ...compileProvider(spec),
    ...isolated,
    objects: withOverrides(workload.overrides ?? [], { ...loaded, objects: isolated.objects }, context),
    ...compilePlacement(workload.placement ?? [], loaded, topology, context),
    ...compileDownNodes(nodes, topology, controlPlane.mode, context),
    controlPlane,
    kubelet: {
      ...kubelet,
      ...compileTimings(workload.timings ?? [], kubelet, loaded, jobs, context),
      ...compileInitContainers(workload.initContainers ?? [], loaded, jobs, context),
    },
    network: { ...compileNetwork(spec.network ?? {}), ...network },
    rollouts,
    traffic,
    failures: compileFailures(spec.failures ?? [], cluster, place, problems),
    actors: compileActors(
      spec.actors ?? [],
      { ...cluster, traffic, addedNodes: added.byStep },
      place,
      problems,
    ),
    metrics: {
      ...compileMetrics(spec.metrics ?? {}, fittingIntervalUs(spec, horizonUs, traces.arrivals)),
      ...(measuresLatency(spec) ? { latency: true } : {}),
      ...(needsMeasurement(namedMetrics(spec), "etcdWriteLatency") ? { etcdWriteLatency: true } : {}),
    },
    ...compileDescheduler(spec.descheduler, written.deschedulerPolicies, objects, context),
    ...(cronJobs.length === 0 ? {} : { cronJobs }),
    ...(discovery === undefined ? {} : { discovery }),
    ...compileMesh(
      {
        objects,
        traffic,
        ...(load && { load }),
        calls: discovery?.calls ?? [],
        entryPoints: network.entryPoints,
      },
      context,
    ),
    ...compileData(spec, compileApplications(found, resolved, topology, problems), {
      topology,
      loaded,
      place,
      problems,
    }),
    ...unreplicatedStores(objects, found.found),
    ...(load === undefined ? {} : { load }),
    ...(autoscaling === undefined ? {} : { autoscaling }),
  };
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
function namedMetrics(
  spec: ScenarioFile["scenario"]["spec"],
): { readonly metric: string; readonly of?: string | undefined }[] {
  return [...(spec.objectives ?? []), ...declaredMetricsOf(spec).map(({ name }) => name)];
}

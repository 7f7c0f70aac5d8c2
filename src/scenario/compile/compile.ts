/**
 * Compiles a validated scenario into the simulator's input: one model, the policies to compare, and the
 * objectives.
 */

import type { ObjectLines } from "../../base/metrics/settings.ts";
import type { Problem } from "../../base/problem.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import type { Micros } from "../../base/units/time.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model, RunOptions, ScenarioModel } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { KubernetesVersion } from "../../kube/api/version.ts";
import type { FileSource } from "../../kube/read/files.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { Problems } from "../../kube/read/problems.ts";
import { withMigratedNamespaces } from "../../migration/scenario.ts";
import { defaultProfile } from "../../policies/profiles.ts";
import { POLICY_REGISTRY } from "../../policies/registry.ts";
import { detectEvidence, recordedNodesOf } from "../../simplifications/lists/evidence.ts";
import { addDeclaredAssumptions, withShownFiles } from "../assumptions.ts";
import { type Calibration, calibrationOf, explicitEntries, hasBusy } from "../busy/calibration.ts";
import { checkBusy } from "../busy/contradictions.ts";
import { declaredMetricsOf } from "../declared-metrics.ts";
import { SCENARIO_DEFAULTS } from "../defaults.ts";
import { type CompiledInput, compiledInputOf } from "../evidence/compiled-input.ts";
import { isEntryPointObject } from "../evidence/entry-point-timers.ts";
import { Facts } from "../evidence/facts.ts";
import { isKubeadmConfig } from "../evidence/kubeadm.ts";
import { inferredCallLines } from "../evidence/listed-calls.ts";
import { isAddressObject, leavesAddressesOpen } from "../evidence/service-addresses.ts";
import { serviceRolesOf } from "../importance/service-roles.ts";
import { accountFor } from "../inventory/account.ts";
import type { FoundGaps } from "../inventory/copied-gaps.ts";
import type { Objective } from "../objectives.ts";
import { ignoredParts } from "../rendered-sources.ts";
import { durationUs } from "../scalars.ts";
import { parseScenario, type ScenarioFile } from "../scenario.ts";
import { defaultSchedulerConfiguration, type SchedulerConfiguration } from "../scheduler-configuration.ts";
import type { Scenario } from "../schema/scenario.ts";
import { type Place, placeBelow } from "../shape.ts";
import { reportOmittedSources } from "../sources/omitted-sources.ts";
import { sourcesNowRead } from "../sources/read-sources.ts";
import { withTypicalPods } from "../typical-pods.ts";
import type { PolicyLookup } from "./actors.ts";
import { checkAllowedPending } from "./allowed-pending.ts";
import {
  checkFeatureGates,
  checkObjectives,
  checkPool,
  checkQueues,
  checkSchedulerNames,
  checkWithout,
} from "./checks.ts";
import { compileCluster, namedMetrics } from "./cluster.ts";
import { compileClusterSet } from "./cluster-set.ts";
import { damagedStores } from "./data-damage.ts";
import { checkDisplayNames, displayNamesOf } from "./display-names.ts";
import { withExactPlacement } from "./exact-placement.ts";
import { replicationsFor } from "./failures.ts";
import { withMachineTypes } from "./machines.ts";
import { resolveObjectives } from "./objective-failures.ts";
import { compileObjects, type ObjectContext } from "./objects.ts";
import { conditionalAssumptions } from "./outage-defaults.ts";
import {
  compilePolicies,
  DEFAULT_POLICY,
  loadSchedulerConfiguration,
  type PolicyContext,
  policyNamed,
} from "./policies.ts";
import { checkProvider, compileProviderOutage } from "./provider.ts";
import { checkRequirements } from "./requirements.ts";
import { withSiteRepairs } from "./site-repairs.ts";
import { checkSizeLimits } from "./size-limits.ts";
import { storeLines } from "./store-lines.ts";
import type { NodePoolCount } from "./topology.ts";
import { versionOf } from "./version.ts";
import { withWaitSubjects } from "./wait-subjects.ts";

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
  /** Objects that the caller will add to the compiled cluster, whose nodes need the resources that these request. */
  readonly addedObjects?: readonly KubernetesObject[];
  /** The configuration of the containers of `objects`, by which applications are recognised. */
  readonly configuration?: PodConfiguration;
  readonly editManifests?: ObjectContext["editManifests"];
  readonly options?: RunOptions;
  /** Set by `check`, which has written the facts that it simulates into its scenario, and has rules for the others. */
  readonly omitsFacts?: true;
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
  /** What `compiled` was made from. It may hold credentials. */
  readonly input?: CompiledInput;
  /** The errors and warnings from compilation. */
  readonly problems: Problems;
}

/** Compiles a parsed scenario. The files that it refers to are read through `from`. */
export function compile(
  parsed: ScenarioFile,
  from: FileSource,
  overrides: CompileOverrides = {},
): CompiledScenario {
  const { model: _, calibration: __, foundGaps: ___, ...result } = compileCalibrated(parsed, from, overrides);
  return result;
}

/** Returns the gaps that a copy of the scenario must have, or undefined if it is invalid. */
export function gapsIn(
  parsed: ScenarioFile,
  from: FileSource,
  overrides: CompileOverrides,
): FoundGaps | undefined {
  return compileCalibrated(parsed, from, overrides).foundGaps?.();
}

/**
 * Returns the scenario with `cpu` in the place of `busy`. A derived scenario needs this before it is written to a file
 * or validated again, because `busy` would then refer to its own replicas and traffic.
 */
export function withExplicitLoad(parsed: ScenarioFile, from: FileSource): Scenario {
  const { scenario } = parsed;
  if (!hasBusy(scenario.spec)) return scenario;
  const { model, calibration } = compileCalibrated(parsed, from, {});
  if (model === undefined) return scenario;
  const { workload } = scenario.spec;
  const load = explicitEntries(workload?.load ?? [], model.objects, calibration).map(({ entry }) => entry);
  return { ...scenario, spec: { ...scenario.spec, workload: { ...workload, load } } };
}

interface Compilation extends CompiledScenario {
  /** It may be set despite errors. */
  readonly model: Model | undefined;
  readonly calibration: Calibration;
  readonly foundGaps?: () => FoundGaps;
}

const CALIBRATIONS = new WeakMap<Scenario, Calibration>();

function compileCalibrated(parsed: ScenarioFile, from: FileSource, overrides: CompileOverrides): Compilation {
  if (!hasBusy(parsed.scenario.spec)) return compileInAnyNamespace(parsed, from, overrides, new Map());
  const { written = parsed.scenario } = parsed;
  const { editManifests, nodePoolCount, nodePoolCounts, warmUpUs, horizonUs, ...sources } = overrides;
  const measured = ({ model }: Compilation): Calibration => (model ? calibrationOf(model) : new Map());
  const known = CALIBRATIONS.getOrInsertComputed(written, () =>
    measured(compileInAnyNamespace({ ...parsed, scenario: written }, from, sources, new Map())),
  );
  const result = compileInAnyNamespace(parsed, from, overrides, known);
  // A variant can add a workload, or send the first requests to one.
  const all = new Map([...measured(result), ...known]);
  return all.size > known.size ? compileInAnyNamespace(parsed, from, overrides, all) : result;
}

function compileInAnyNamespace(
  parsed: ScenarioFile,
  from: FileSource,
  overrides: CompileOverrides,
  calibration: Calibration,
): Compilation {
  return withMigratedNamespaces(from, (source) => compileWithFacts(parsed, source, overrides, calibration));
}

/** A fact that contradicts what the scenario states is left out. Its simplification then qualifies the result. */
function compileWithFacts(
  parsed: ScenarioFile,
  from: FileSource,
  overrides: CompileOverrides,
  calibration: Calibration,
): Compilation {
  if (overrides.omitsFacts) return compileOnce(parsed, from, overrides, calibration, undefined);
  const accepted = acceptedIn(parsed.scenario);
  const facts = new Facts(accepted);
  const result = compileOnce(parsed, from, overrides, calibration, facts);
  if (!result.problems.hasErrors) return result;
  const used = [...facts.used];
  for (const omitted of [...used.map((name) => [name]), ...(used.length > 1 ? [used] : [])]) {
    const without = compileOnce(parsed, from, overrides, calibration, new Facts([...accepted, ...omitted]));
    if (!without.problems.hasErrors) return without;
  }
  return result;
}

function acceptedIn({ spec }: Scenario): SimplificationName[] {
  return (spec.assumptions ?? []).flatMap(({ accepts }) => accepts ?? []);
}

function compileOnce(
  parsed: ScenarioFile,
  from: FileSource,
  overrides: CompileOverrides,
  calibration: Calibration,
  facts: Facts | undefined,
): Compilation {
  const { file, document, scenario } = parsed;
  const { spec } = scenario;
  const problems = new Problems();
  const place: Place = { document, at: ["spec"] };
  for (const warning of document.warnings ?? []) problems.add(warning);
  addDeclaredAssumptions(spec, place, problems);
  reportOmittedSources(spec, sourcesNowRead(spec, file, from), place, problems);
  const pluginNames = new Set([...POLICY_REGISTRY.map(({ name }) => name), ...(overrides.ownPlugins ?? [])]);
  const policyContext: PolicyContext = {
    file,
    from,
    pluginNames,
    problems,
    kubernetesVersion: versionOf(spec, overrides),
    tieBreak: spec.tieBreak,
  };
  const clusterScheduler = clusterSchedulerConfiguration(parsed, policyContext);
  const policies = compilePolicies(spec.policies ?? [DEFAULT_POLICY], clusterScheduler, place, policyContext);
  const policyOf: PolicyLookup = (name, at) =>
    policyNamed(name, policies, clusterScheduler, at, policyContext);
  const settingLines = storeLines(spec, place);
  const { entryPoints = [] } = spec.network ?? {};
  const context: ObjectContext = {
    file,
    from,
    place,
    problems,
    settingLines,
    calibration,
    facts,
    readsCopies: damagedStores(spec).length > 0,
    readsStandbys: (spec.clusters ?? []).length > 1,
    describes: (object, kind) =>
      isKubeadmConfig(object, kind) ||
      isEntryPointObject(object, kind, entryPoints) ||
      (facts !== undefined && leavesAddressesOpen(entryPoints) && isAddressObject(object, kind)),
  };
  const input = { parsed, clusterScheduler, overrides, policyOf };
  const sized = withMachineTypes(spec, context);
  const unplaced =
    spec.clusters === undefined
      ? compileCluster(sized, input, context)
      : compileClusterSet(sized, input, context);
  const model =
    unplaced && withSiteRepairs(withExactPlacement(unplaced.model, sized, context), spec, context);
  checkSchedulerNames(model, policies, place, problems);
  checkQueues(model, policies, place, problems);
  const objectives = resolveObjectives(parsed, model, place, problems);
  checkObjectives(parsed, model, policies, place, problems);
  if (model !== undefined) checkRequirements(model, place, problems);
  if (model !== undefined) checkAllowedPending(spec, model, place, problems);
  checkWithout(parsed, model, place, problems);
  checkDisplayNames(scenario, place, problems);
  for (const cluster of model ? clustersOf(model) : []) checkFeatureGates(cluster.model, place, problems);
  if (model !== undefined) checkProvider(model, place, problems);
  if (model !== undefined) checkSizeLimits(model, place, problems);
  if (model !== undefined && hasBusy(spec)) checkBusy(spec, model, calibration, place, problems);
  const { pool, min, max } = spec.plan ?? {};
  if (pool !== undefined) checkPool(parsed, pool, placeBelow(place, "plan", "pool"), problems);
  const plan =
    pool === undefined || min === undefined || max === undefined ? {} : { plan: { pool, min, max } };
  if (problems.hasErrors || unplaced === undefined || model === undefined)
    return { objectives, ...plan, problems, model, calibration };
  const wanted = overrides.replications ?? spec.replications ?? SCENARIO_DEFAULTS.replications;
  const replications = replicationsFor(wanted, model.failures);
  const accepted = acceptedIn(scenario);
  const compiledInput = compiledInputOf(model, unplaced.sources, problems.list());
  const evidence = detectEvidence(compiledInput);
  Object.assign(settingLines, inferredCallLines(compiledInput, place));
  const { inventory, unmodelled, foundGaps } = accountFor(
    compiledInput,
    objectives,
    ignoredParts(spec),
    problems,
  );
  const compiled = {
    model: {
      ...withWaitSubjects(model, policies, namedMetrics(spec)),
      ...compileProviderOutage(spec),
      ...displayNamesOf(scenario),
      ...recordedNodesOf(evidence),
      ...(spec.linksAfterPower !== undefined && { linksAfterPowerUs: durationUs(spec.linksAfterPower) }),
    },
    evidence,
    ...(!overrides.omitsFacts && { serviceRoles: serviceRolesOf(compiledInput) }),
    ...(accepted.length > 0 && { acceptedSimplifications: accepted }),
    policies: withTypicalPods(policies, model.arrivals, model.topology),
    replications,
    ...(wanted !== replications && { wantedReplications: wanted }),
    options: overrides.options ?? {},
    assumptions: [
      ...withShownFiles(problems.assumptions(), document),
      ...conditionalAssumptions(parsed, model, evidence),
    ],
    inventory,
    ...(unmodelled.length > 0 && { unmodelled }),
    declaredMetrics: declaredMetricsOf(spec).map(({ name }) => name),
  };
  return {
    compiled,
    input: compiledInput,
    objectives,
    ...plan,
    settingLines,
    problems,
    model,
    calibration,
    foundGaps,
  };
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

/**
 * Compiles the policies of a scenario. Each becomes a set of scheduler profiles, taken from the cluster's
 * scheduler configuration, a file or the plugin registry.
 */

import { closestOf } from "../../base/spelling.ts";
import type { PolicyModel } from "../../cluster/model/model.ts";
import { isKueueKind } from "../../kube/api/kueue.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { KubernetesVersion } from "../../kube/api/version.ts";
import type { FileSource } from "../../kube/read/files.ts";
import { loadManifests } from "../../kube/read/manifests.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import type { ProfileSpec } from "../../policies/framework/profile-spec.ts";
import { UNMODELLED_PLUGINS, withPolicy, withUserPolicy } from "../../policies/profiles.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { pathBeside } from "../paths.ts";
import { pluginArgs } from "../plugin-args.ts";
import { missingFilters } from "../plugin-points.ts";
import {
  readSchedulerConfiguration,
  type SchedulerConfiguration,
  schedulerSettings,
} from "../scheduler-configuration.ts";
import type { PolicyInput } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";

/** The name of the policy that uses the cluster's scheduler configuration. */
export const DEFAULT_POLICY = "default";

export interface PolicyContext {
  /** The scenario file. Paths are relative to it. */
  readonly file: string;
  readonly from: FileSource;
  readonly pluginNames: ReadonlySet<string>;
  readonly problems: Problems;
  readonly kubernetesVersion: KubernetesVersion;
  readonly tieBreak?: ProfileSpec["tieBreak"] | undefined;
}

type ConfigurationInput = string | Readonly<Record<string, unknown>>;

/**
 * Loads a scheduler configuration that is either a path relative to the scenario or written inline at
 * `place`.
 */
export function loadSchedulerConfiguration(
  input: ConfigurationInput,
  place: Place,
  { file, from, pluginNames, problems, kubernetesVersion }: PolicyContext,
): SchedulerConfiguration | undefined {
  if (typeof input !== "string")
    return readSchedulerConfiguration(input, place, pluginNames, problems, { kubernetesVersion });
  const path = pathBeside(file, input);
  const text = from.readFile(path);
  if (text === undefined) {
    addProblem(place, [], { message: "expected a file that can be read", value: input }, problems);
    return undefined;
  }
  const [document] = readYaml(text, path, problems);
  if (document === undefined) return undefined;
  return readSchedulerConfiguration(document.data, { document, at: [] }, pluginNames, problems, {
    kubernetesVersion,
  });
}

/**
 * Compiles `spec.policies`. `place` is the location of `spec` in the scenario file. `clusterScheduler` is the
 * scheduler configuration of the `default` policy.
 */
export function compilePolicies(
  input: readonly PolicyInput[],
  clusterScheduler: SchedulerConfiguration,
  place: Place,
  context: PolicyContext,
): PolicyModel[] {
  return input.flatMap((policy, index) => {
    const at = placeBelow(place, "policies", index);
    return typeof policy === "string"
      ? namedPolicy(policy, clusterScheduler, at, context)
      : customPolicy(policy, clusterScheduler, at, context);
  });
}

/**
 * Returns the policy that a `reconfigure` step switches to: a policy of the scenario or a registered plugin.
 * Errors are reported at `at`.
 */
export function policyNamed(
  name: string,
  input: readonly PolicyModel[],
  clusterScheduler: SchedulerConfiguration,
  at: Place,
  context: PolicyContext,
): PolicyModel | undefined {
  const found = input.find((policy) => policy.name === name);
  if (found === undefined) return namedPolicy(name, clusterScheduler, at, context)[0];
  if (found.scheduler !== undefined) {
    const message = `only the profiles of ${name} take effect here, and not its rate limit, back-off or leader election`;
    addProblem(at, [], { message, warning: "schedulerDetail" }, context.problems);
  }
  if (found.file === undefined && found.without === undefined && found.kueue === undefined) return found;
  const message = "expected a policy that sets none of file, without and kueue";
  addProblem(at, [], { message, value: name }, context.problems);
  return undefined;
}

function namedPolicy(
  name: string,
  clusterScheduler: SchedulerConfiguration,
  at: Place,
  context: PolicyContext,
): PolicyModel[] {
  const policyWith = (profiles: readonly ProfileSpec[]): PolicyModel[] => [
    { name, profiles: profiles.map((one) => ({ ...one, tieBreak: context.tieBreak ?? one.tieBreak })) },
  ];
  if (name === DEFAULT_POLICY) return policyWith(clusterScheduler.profiles);
  if (!context.pluginNames.has(name)) {
    reportUnknownPolicy(at, name, context);
    return [];
  }
  return policyWith(profilesScoringWith(name, clusterScheduler));
}

function reportUnknownPolicy(at: Place, value: string, { pluginNames, problems }: PolicyContext): void {
  addUnknown(at, [], { what: "a built-in policy", value, known: [DEFAULT_POLICY, ...pluginNames] }, problems);
}

/**
 * Returns scheduler profiles that score nodes with `plugin`. There is one profile for each scheduler name in
 * the cluster's configuration, so that pods with any of those names are still scheduled.
 */
function profilesScoringWith(plugin: string, clusterScheduler: SchedulerConfiguration): ProfileSpec[] {
  return clusterScheduler.profiles.map((profile) => withPolicy(profile, plugin));
}

function customPolicy(
  policy: Exclude<PolicyInput, string>,
  clusterScheduler: SchedulerConfiguration,
  at: Place,
  context: PolicyContext,
): PolicyModel[] {
  const configuration =
    policy.configuration === undefined
      ? clusterScheduler
      : loadSchedulerConfiguration(policy.configuration, placeBelow(at, "configuration"), context);
  const profiles = configuration && profilesOf(policy, configuration, at, context);
  if (configuration === undefined || profiles === undefined) return [];
  const missing = missingFilters(profiles, clusterScheduler.profiles);
  if (missing.length > 0) {
    const message = `turns off the filter of ${missing.join(", ")}, so it places pods that do not fit under other policies; to turn off only a score, disable it in plugins.score`;
    addProblem(at, ["configuration"], { message, warning: "weakDesign" }, context.problems);
  }
  const scheduler = schedulerSettings(configuration);
  const isAsCluster = JSON.stringify(scheduler) === JSON.stringify(schedulerSettings(clusterScheduler));
  const { weights = {}, tieBreak, percentageOfNodesToScore } = policy;
  checkWeights(weights, profiles, at, context);
  const args = argsOf(policy, at, context);
  const tuned = profiles.map((profile) => ({
    ...profile,
    args: { ...profile.args, ...args },
    plugins: profile.plugins.map((plugin) => ({
      ...plugin,
      scoreWeight: weights[plugin.name] ?? plugin.scoreWeight,
    })),
    tieBreak: tieBreak ?? context.tieBreak ?? profile.tieBreak,
    percentageOfNodesToScore: percentageOfNodesToScore ?? profile.percentageOfNodesToScore,
    ...(profile.ifPolicyScores && {
      ifPolicyScores: {
        policy: profile.ifPolicyScores.policy,
        weights: { ...profile.ifPolicyScores.weights, ...weights },
        percentageOfNodesToScore: percentageOfNodesToScore ?? profile.ifPolicyScores.percentageOfNodesToScore,
      },
    }),
  }));
  const file = policy.file === undefined ? {} : { file: pathBeside(context.file, policy.file) };
  const { without = [] } = policy;
  const kueue = policy.kueue === undefined ? {} : { kueue: kueueObjects(policy.kueue, at, context) };
  return [
    {
      name: policy.name,
      profiles: tuned,
      ...file,
      ...(policy.command && { command: policy.command }),
      ...(without.length === 0 ? {} : { without }),
      ...kueue,
      ...(!isAsCluster && { scheduler }),
    },
  ];
}

/** Returns the policy's `args` under the name of its plugin. */
function argsOf(
  { name, plugin = name, configuration, file, args }: Exclude<PolicyInput, string>,
  at: Place,
  { pluginNames, problems, kubernetesVersion }: PolicyContext,
): ProfileSpec["args"] {
  if (args === undefined) return {};
  const place = placeBelow(at, "args");
  // The arguments of a policy file are checked when the file is loaded.
  if (file !== undefined) return { [plugin]: args };
  if (configuration === undefined && pluginNames.has(plugin)) {
    if (UNMODELLED_PLUGINS.includes(plugin) || plugin === "VolumeBinding")
      addProblem(place, [], { message: `the arguments of ${plugin} are not simulated` }, problems);
    return { [plugin]: pluginArgs(plugin, args, place, problems, kubernetesVersion) };
  }
  const message = "expected args only with a plugin or a file; a configuration has them in pluginConfig";
  addProblem(place, [], { message }, problems);
  return {};
}

function kueueObjects(
  paths: readonly string[],
  at: Place,
  { file, from, problems }: PolicyContext,
): KubernetesObject[] {
  const objects = loadManifests(
    paths.map((path) => pathBeside(file, path)),
    from,
    problems,
    { products: KNOWN_PRODUCTS },
  );
  for (const { kind, metadata } of objects.filter((object) => !isKueueKind(object.kind))) {
    addProblem(
      at,
      ["kueue"],
      { message: `expected only Kueue's objects, but found ${kind} ${metadata.name}` },
      problems,
    );
  }
  return objects;
}

function profilesOf(
  { name, configuration, plugin, file }: Exclude<PolicyInput, string>,
  scheduler: SchedulerConfiguration,
  at: Place,
  context: PolicyContext,
): readonly ProfileSpec[] | undefined {
  if (configuration !== undefined) return scheduler.profiles;
  if (file !== undefined) {
    const path = pathBeside(context.file, file);
    if (context.from.readFile(path) === undefined) {
      addProblem(
        at,
        ["file"],
        { message: "expected a file that can be read", value: file },
        context.problems,
      );
      return undefined;
    }
    return scheduler.profiles.map((profile) => withUserPolicy(profile, plugin ?? name));
  }
  if (plugin === undefined && !context.pluginNames.has(name)) return scheduler.profiles;
  const chosen = plugin ?? name;
  if (context.pluginNames.has(chosen)) return profilesScoringWith(chosen, scheduler);
  reportUnknownPolicy(placeBelow(at, "plugin"), chosen, context);
  return undefined;
}

function checkWeights(
  weights: Readonly<Record<string, number>>,
  profiles: readonly ProfileSpec[],
  at: Place,
  { pluginNames, problems }: PolicyContext,
): void {
  const names = new Set(profiles.flatMap(({ plugins }) => plugins.map(({ name }) => name)));
  for (const [plugin, weight] of Object.entries(weights)) {
    // A plugin that the profile lacks is already disabled.
    if (names.has(plugin) || (weight === 0 && pluginNames.has(plugin))) continue;
    const suggestion = closestOf(plugin, names);
    addProblem(
      at,
      ["weights", plugin],
      { message: "expected a plugin of this policy's profile", suggestion },
      problems,
    );
  }
}

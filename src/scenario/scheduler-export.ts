/** Writes a policy of a scenario as a KubeSchedulerConfiguration: the user's own, with the policy's changes. */
import type { PolicyModel } from "../cluster/model/model.ts";
import { DEFAULT_KUBERNETES_VERSION } from "../kube/api/version.ts";
import type { FileSource } from "../kube/read/files.ts";
import { Problems } from "../kube/read/problems.ts";
import type { ProfileSpec } from "../policies/framework/profile-spec.ts";
import { tieBreakOf } from "../policies/profiles.ts";
import { POLICY_REGISTRY } from "../policies/registry.ts";
import { implementsPoint, inTreePlugin } from "./plugin-points.ts";
import type { ScenarioFile } from "./scenario.ts";
import { readSchedulerConfiguration, unpreparedPlugins } from "./scheduler-configuration.ts";
import type { PolicyInput } from "./schema/scenario.ts";
import {
  EMPTY_CONFIGURATION,
  type ProfileInput,
  type SchedulerConfigurationInput,
} from "./schema/scheduler.ts";
import { configurationFile } from "./tuning-settings.ts";

/** Why kube-scheduler cannot do what a policy does. `name` is that of a plugin, or the path of a field. */
export interface Obstacle {
  readonly kind: "plugin" | "policyField" | "refusedField";
  readonly name: string;
}

export type ExportedPolicy =
  | {
      readonly configuration: object;
      /** What the configuration keeps, although it was not simulated. */
      readonly hasExtenders: boolean;
      readonly outOfTreePlugins: readonly string[];
    }
  | { readonly obstacle: Obstacle };

/** `written` is the policy as the user wrote it, and `policy` is the result of compiling it. */
export function exportedPolicy(
  written: PolicyInput,
  policy: PolicyModel,
  scenario: ScenarioFile,
  from: FileSource,
): ExportedPolicy {
  const obstacle = obstacleOf(policy);
  if (obstacle !== undefined) return { obstacle };
  const {
    name,
    plugin = name,
    args,
    configuration: own,
  } = typeof written === "string" ? { name: written } : written;
  const source = own ?? scenario.scenario.spec.controlPlane?.scheduler?.configuration ?? EMPTY_CONFIGURATION;
  // The scenario compiled, so the data is valid.
  const data = (
    typeof source === "string" ? configurationFile(scenario, source, from)?.data : source
  ) as SchedulerConfigurationInput;
  const before = read(data, policy).profiles;
  const profiles = policy.profiles.map((wanted, index) => {
    const profile = data.profiles?.[index] ?? { schedulerName: wanted.schedulerName };
    const scoring = withPreparation(withScoring(profile, before[index] ?? wanted, wanted), policy);
    if (args === undefined) return scoring;
    const others = scoring.pluginConfig?.filter((entry) => entry.name !== plugin) ?? [];
    return { ...scoring, pluginConfig: [...others, { name: plugin, args }] };
  });
  const configuration = { ...data, profiles };
  const { refused } = read(configuration, policy);
  if (refused !== undefined) return { obstacle: { kind: "refusedField", name: refused.path } };
  const enabled = profiles.flatMap(({ plugins = {} }) =>
    Object.values(plugins).flatMap((set) => set?.enabled ?? []),
  );
  const outOfTreePlugins = [...new Set(enabled.map((one) => one.name))].filter((one) => !inTreePlugin(one));
  return { configuration, hasExtenders: (data.extenders ?? []).length > 0, outOfTreePlugins };
}

/** The simulation runs a plugin's preFilter and preScore whenever it needs them, so kube-scheduler must do so too. */
function withPreparation(profile: ProfileInput, policy: PolicyModel): ProfileInput {
  const plugins = { ...profile.plugins };
  for (const { name, point } of unpreparedPlugins(profile, versionOf(policy)))
    plugins[point] = { ...plugins[point], enabled: [...(plugins[point]?.enabled ?? []), { name }] };
  return profile.plugins === undefined ? profile : { ...profile, plugins };
}

function obstacleOf(policy: PolicyModel): Obstacle | undefined {
  const { profiles } = policy;
  const plugin = profiles
    .flatMap(({ plugins }) => plugins)
    .find(({ name }) => inTreePlugin(name) === undefined);
  if (plugin !== undefined) return { kind: "plugin", name: plugin.name };
  if (profiles.some(({ tieBreak }) => tieBreak !== tieBreakOf(versionOf(policy))))
    return { kind: "policyField", name: "tieBreak" };
  const field = (["without", "kueue"] as const).find((name) => policy[name] !== undefined);
  return field && { kind: "policyField", name: field };
}

function versionOf({ profiles }: PolicyModel) {
  return profiles[0]?.kubernetesVersion ?? DEFAULT_KUBERNETES_VERSION;
}

function read(data: object, policy: PolicyModel) {
  const problems = new Problems();
  const place = { document: { file: "", positionOf: () => ({ line: 1, column: 1 }) }, at: [] };
  const names = new Set(POLICY_REGISTRY.map(({ name }) => name));
  const options = { kubernetesVersion: versionOf(policy) };
  const { profiles = [] } = readSchedulerConfiguration(data, place, names, problems, options) ?? {};
  problems.rejectSchedulerRefusals();
  return { profiles, refused: problems.list().find(({ severity }) => severity === "error") };
}

/** Changes the weights and the sample of nodes where `wanted` differs from `before`, which is what `profile` gives. */
function withScoring(profile: ProfileInput, before: ProfileSpec, wanted: ProfileSpec): ProfileInput {
  const weightBefore = (plugin: string): number =>
    before.plugins.find(({ name }) => name === plugin)?.scoreWeight ?? 0;
  const changed = wanted.plugins.filter(
    ({ name, scoreWeight }) => implementsPoint(name, "score") && scoreWeight !== weightBefore(name),
  );
  const kept = (point: "enabled" | "disabled") =>
    (profile.plugins?.score?.[point] ?? []).filter(({ name }) => !changed.some((one) => one.name === name));
  // kube-scheduler reads a weight of 0 as 1, so such a plugin is disabled instead.
  const enabled = changed.flatMap(({ name, scoreWeight: weight }) => (weight > 0 ? { name, weight } : []));
  const disabled = changed.flatMap(({ name, scoreWeight }) => (scoreWeight === 0 ? { name } : []));
  const score = { enabled: [...kept("enabled"), ...enabled], disabled: [...kept("disabled"), ...disabled] };
  const { percentageOfNodesToScore } = wanted;
  return {
    ...profile,
    ...(percentageOfNodesToScore !== before.percentageOfNodesToScore && { percentageOfNodesToScore }),
    ...(changed.length > 0 && { plugins: { ...profile.plugins, score } }),
  };
}

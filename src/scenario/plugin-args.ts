/**
 * Validates the plugin arguments in a KubeSchedulerConfiguration and applies defaults, as kube-scheduler
 * v1.34 does (pkg/scheduler/apis/config/v1/defaults.go and validation/validation_pluginargs.go).
 */
import type { z } from "zod";
import { isAtLeast, type KubernetesVersion } from "../kube/api/version.ts";
import { readAffinity } from "../kube/read/kinds/affinity.ts";
import type { Problems } from "../kube/read/problems.ts";
import {
  DEFAULT_BALANCED_ALLOCATION_ARGS,
  DEFAULT_INTER_POD_AFFINITY_ARGS,
  DEFAULT_PREEMPTION_ARGS,
  DEFAULT_RESOURCES,
  type DefaultPreemptionArgs,
  type InterPodAffinityArgs,
  type NodeAffinityArgs,
  type NodeResourcesBalancedAllocationArgs,
  type NodeResourcesFitArgs,
  type PodTopologySpreadArgs,
  type ResourceSpec,
  type ScoringStrategy,
} from "../policies/args.ts";
import { argProblems } from "../policies/policy-args.ts";
import { POLICY_REGISTRY } from "../policies/registry.ts";
import { inTreePlugin } from "./plugin-points.ts";
import { addRefusals, argsRules } from "./scheduler-refusals.ts";
import { ARGS_SCHEMAS } from "./schema/scheduler.ts";
import { addProblem, checkShape, type Place, placeBelow, readBelow } from "./shape.ts";

type Args = Readonly<Record<string, unknown>>;

/** Returns the plugin's arguments, or undefined if they are invalid or the simulated plugin uses none. */
export function pluginArgs(
  plugin: string,
  input: Args,
  place: Place,
  problems: Problems,
  version: KubernetesVersion,
): unknown {
  switch (plugin) {
    case "NodeResourcesFit":
      return checked(ARGS_SCHEMAS.NodeResourcesFit, (args) => {
        if (isAtLeast(version, "1.36")) checkUnusedShape(args, place, problems);
        return nodeResourcesFit(args);
      });
    case "NodeResourcesBalancedAllocation":
      return checked(ARGS_SCHEMAS.NodeResourcesBalancedAllocation, balancedAllocation);
    case "NodeAffinity":
      return checked(ARGS_SCHEMAS.NodeAffinity, (args) =>
        nodeAffinity(args, placeBelow(place, "addedAffinity"), problems),
      );
    case "PodTopologySpread":
      return checked(ARGS_SCHEMAS.PodTopologySpread, podTopologySpread);
    case "InterPodAffinity":
      return checked(ARGS_SCHEMAS.InterPodAffinity, interPodAffinity);
    case "DefaultPreemption":
      return checked(ARGS_SCHEMAS.DefaultPreemption, defaultPreemption);
    case "VolumeBinding":
      return checked(ARGS_SCHEMAS.VolumeBinding, () => undefined);
    case "DynamicResources":
      return checked(ARGS_SCHEMAS.DynamicResources, () => undefined);
    default:
      return otherPluginArgs(plugin, input, place, problems);
  }

  function checked<Schema extends z.ZodType>(
    schema: Schema,
    make: (args: z.infer<Schema>) => unknown,
  ): unknown {
    const args = checkShape(schema, input, place, problems);
    if (args === undefined) return undefined;
    addRefusals(argsRules(plugin, version), input, place, problems);
    return make(args);
  }
}

/** The GPU policies take these. They are tables, which a policy cannot declare. */
const GPU_ARGS = ["typicalPods", "nodeRanks"];

/**
 * Handles the plugins that have no schema for their arguments. An in-tree plugin of this kind takes none. A built-in
 * policy gets those that it declares. The arguments of any other plugin are passed on unchecked.
 */
function otherPluginArgs(plugin: string, input: Args, place: Place, problems: Problems): unknown {
  if (inTreePlugin(plugin) !== undefined) {
    for (const name of Object.keys(input).slice(0, 1))
      addProblem(place, [name], { message: `expected no arguments: ${plugin} takes none` }, problems);
    return undefined;
  }
  const factory = POLICY_REGISTRY.find(({ name }) => name === plugin);
  if (factory === undefined) return input;
  const { args: declared = {} } = factory;
  const known = factory.args === undefined ? GPU_ARGS : Object.keys(declared);
  for (const { name, ...problem } of argProblems(declared, input)) {
    if (known.includes(name) && factory.args === undefined) continue;
    // A configuration that was written for the upstream plugin has further arguments.
    const isIgnored = !known.includes(name) && place.at.includes("pluginConfig");
    const ignored = { message: "this argument is not simulated", warning: "schedulerDetail" } as const;
    addProblem(place, [name], { ...problem, ...(isIgnored && ignored) }, problems);
  }
  return Object.fromEntries(Object.entries(input).filter(([name]) => known.includes(name)));
}

type ArgsInput<Plugin extends keyof typeof ARGS_SCHEMAS> = z.infer<(typeof ARGS_SCHEMAS)[Plugin]>;

function resourceSpecs(
  input: readonly { readonly name: string; readonly weight?: number | undefined }[] | undefined,
): readonly ResourceSpec[] {
  if (input === undefined || input.length === 0) return DEFAULT_RESOURCES;
  return input.map(({ name, weight }) => ({ name, weight: weight || 1 }));
}

function checkUnusedShape(
  { scoringStrategy }: ArgsInput<"NodeResourcesFit">,
  place: Place,
  problems: Problems,
): void {
  if (
    scoringStrategy?.requestedToCapacityRatio === undefined ||
    scoringStrategy.type === "RequestedToCapacityRatio"
  )
    return;
  const message =
    "expected this field only with the type RequestedToCapacityRatio, as Kubernetes 1.36 requires";
  addProblem(place, ["scoringStrategy", "requestedToCapacityRatio"], { message }, problems);
}

function nodeResourcesFit(input: ArgsInput<"NodeResourcesFit">): NodeResourcesFitArgs {
  const { type = "LeastAllocated", resources, requestedToCapacityRatio } = input.scoringStrategy ?? {};
  const specs = resourceSpecs(resources);
  const scoringStrategy: ScoringStrategy =
    type === "RequestedToCapacityRatio"
      ? { type, resources: specs, shape: requestedToCapacityRatio?.shape ?? [] }
      : { type, resources: specs };
  return {
    ignoredResources: input.ignoredResources ?? [],
    ignoredResourceGroups: input.ignoredResourceGroups ?? [],
    scoringStrategy,
  };
}

function balancedAllocation(
  input: ArgsInput<"NodeResourcesBalancedAllocation">,
): NodeResourcesBalancedAllocationArgs {
  if (input.resources === undefined) return DEFAULT_BALANCED_ALLOCATION_ARGS;
  return { resources: resourceSpecs(input.resources) };
}

function podTopologySpread(input: ArgsInput<"PodTopologySpread">): PodTopologySpreadArgs {
  const defaultConstraints = (input.defaultConstraints ?? []).map(
    ({ maxSkew, topologyKey, whenUnsatisfiable, minDomains, nodeAffinityPolicy, nodeTaintsPolicy }) => ({
      maxSkew,
      topologyKey,
      whenUnsatisfiable,
      ...(minDomains === undefined ? {} : { minDomains }),
      nodeAffinityPolicy: nodeAffinityPolicy ?? ("Honor" as const),
      nodeTaintsPolicy: nodeTaintsPolicy ?? ("Ignore" as const),
      matchLabelKeys: [],
    }),
  );
  return { defaultConstraints, defaultingType: input.defaultingType ?? "System" };
}

function interPodAffinity(input: ArgsInput<"InterPodAffinity">): InterPodAffinityArgs {
  const defaults = DEFAULT_INTER_POD_AFFINITY_ARGS;
  return {
    hardPodAffinityWeight: input.hardPodAffinityWeight ?? defaults.hardPodAffinityWeight,
    ignorePreferredTermsOfExistingPods:
      input.ignorePreferredTermsOfExistingPods ?? defaults.ignorePreferredTermsOfExistingPods,
  };
}

function defaultPreemption(input: ArgsInput<"DefaultPreemption">): DefaultPreemptionArgs {
  const defaults = DEFAULT_PREEMPTION_ARGS;
  return {
    minCandidateNodesPercentage: input.minCandidateNodesPercentage ?? defaults.minCandidateNodesPercentage,
    minCandidateNodesAbsolute: input.minCandidateNodesAbsolute ?? defaults.minCandidateNodesAbsolute,
  };
}

/** If `addedAffinity` is invalid, this reports the errors to `problems`. */
function nodeAffinity(input: ArgsInput<"NodeAffinity">, place: Place, problems: Problems): NodeAffinityArgs {
  const { addedAffinity } = input;
  if (addedAffinity === undefined) return {};
  const affinity = readBelow({ nodeAffinity: addedAffinity }, place, 1, problems, readAffinity)?.nodeAffinity;
  return affinity === undefined ? {} : { addedAffinity: affinity };
}

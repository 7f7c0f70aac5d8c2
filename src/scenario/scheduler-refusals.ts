/**
 * The values that stop kube-scheduler, although a simulation can use them. `seatrial validate` reports them as errors,
 * and the other commands warn. Values that a simulation cannot use either are in schema/scheduler.ts.
 *
 * The sources are the types in k8s.io/kube-scheduler/config/v1, and pkg/scheduler/apis/config/validation.
 */
import { z } from "zod";
import { isAtLeast, type KubernetesVersion } from "../kube/api/version.ts";
import { LABEL_VALUE, QUALIFIED_NAME, type StringFormat } from "../kube/read/api-rules/names.ts";
import { Problems } from "../kube/read/problems.ts";
import { isExtendedResource } from "../policies/framework/resources.ts";
import { inTreePlugin, REMOVED_PLUGINS } from "./plugin-points.ts";
import { EXTENSION_POINTS, type ExtensionPoint, SCHEDULER_API_VERSION } from "./schema/scheduler.ts";
import { checkShape, type Place } from "./shape.ts";

/** Adds a warning for each value of `data` that breaks the rules. */
export function addRefusals(rules: z.ZodType, data: unknown, place: Place, problems: Problems): void {
  const found = new Problems();
  checkShape(rules, data, place, found);
  for (const problem of found.list()) {
    const message = `kube-scheduler refuses this: ${problem.message}`;
    problems.add({ ...problem, message, severity: "warning", warning: "invalidValue", stopsScheduler: true });
  }
}

export function configurationRules(version: KubernetesVersion): z.ZodType {
  const points = ["multiPoint", ...EXTENSION_POINTS] as const;
  const profile = z.object({
    schedulerName: z.string().min(1).optional(),
    plugins: some(Object.fromEntries(points.map((point) => [point, pluginSet(point, version)]))).optional(),
    pluginConfig: z
      .array(some({ name: z.string().refine(mayHaveArgs, "expected a plugin that still exists") }))
      .optional(),
  });
  return some({
    parallelism: int32,
    clientConnection: some({ burst: int32 }),
    leaderElection,
    extenders,
    profiles: z.array(profile).refine((all) => {
      const sorters = all.map(({ plugins }) => JSON.stringify(plugins?.queueSort ?? {}));
      return new Set(sorters).size <= 1;
    }, "expected the same plugins.queueSort in every profile"),
  });
}

/** validatePluginConfig checks only the removed plugins of invalidPluginsByVersion, which limited volumes. */
function mayHaveArgs(plugin: string): boolean {
  return !["AzureDiskLimits", "CinderLimits", "EBSLimits", "GCEPDLimits"].includes(plugin);
}

export function argsRules(plugin: string, version: KubernetesVersion): z.ZodType {
  return some({
    apiVersion: z.literal(SCHEDULER_API_VERSION),
    kind: z.literal(`${plugin}Args`),
    ...ARGS_RULES[plugin],
    ...(!isAtLeast(version, "1.35") && { bindingTimeout: since("1.35") }),
  });
}

/** A mapping that may lack these fields, and may have others. */
function some<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.object(shape).partial();
}

function since(version: KubernetesVersion) {
  return z.never(`expected this field only in Kubernetes ${version} or newer`);
}

function formatted({ fits, expected }: StringFormat) {
  return z.string().refine(fits, `expected ${expected}`);
}

function areDistinct(items: readonly { readonly name: string }[]): boolean {
  return new Set(items.map(({ name }) => name)).size === items.length;
}

const int32 = z.int().max(2 ** 31 - 1);
const key = formatted(QUALIFIED_NAME);
const goDuration = z
  .string()
  .regex(/^0$|^([0-9.]+(ns|us|µs|ms|s|m|h))+$/, 'expected a duration such as "15s", in units up to hours');

function pluginSet(point: ExtensionPoint | "multiPoint", version: KubernetesVersion): z.ZodType {
  if (point.startsWith("placement") && !isAtLeast(version, "1.36")) return since("1.36");
  const exists = (name: string): boolean => {
    const first = name === "DynamicResources" && point === "score" ? "1.35" : inTreePlugin(name)?.since;
    return name !== "*" && !REMOVED_PLUGINS.includes(name) && isAtLeast(version, first ?? version);
  };
  const name = z.string().refine(exists, `expected a plugin that Kubernetes ${version} has at ${point}`);
  return some({
    enabled: z.array(some({ name, weight: int32 })),
    disabled: z.array(some({ name: z.string() })),
  });
}

const leaderElection = some({
  leaderElect: z.boolean(),
  resourceLock: z.string(),
  leaseDuration: goDuration,
  renewDeadline: goDuration,
  retryPeriod: goDuration,
}).refine(
  ({ leaderElect, resourceLock }) => leaderElect === false || !resourceLock || resourceLock === "leases",
  {
    error: "expected leases",
    path: ["resourceLock"],
  },
);

const managedResource = z.strictObject({
  name: key.refine(isExtendedResource, "expected an extended resource, such as example.com/gpu"),
  ignoredByScheduler: z.boolean().optional(),
});

const extender = z
  .strictObject({
    urlPrefix: z.string(),
    filterVerb: z.string(),
    preemptVerb: z.string(),
    prioritizeVerb: z.string(),
    bindVerb: z.string(),
    weight: z.int(),
    enableHTTPS: z.boolean(),
    tlsConfig: z.object({}),
    httpTimeout: goDuration,
    nodeCacheCapable: z.boolean(),
    managedResources: z.array(managedResource),
    ignorable: z.boolean(),
  })
  .partial()
  .refine(({ prioritizeVerb, weight = 0 }) => !prioritizeVerb || weight > 0, {
    error: "expected a weight above 0 for prioritizeVerb",
    path: ["weight"],
  });

const extenders = z
  .array(extender)
  .refine((all) => all.filter(({ bindVerb }) => bindVerb).length <= 1, "expected at most one bindVerb")
  .refine(
    (all) => areDistinct(all.flatMap(({ managedResources = [] }) => managedResources)),
    "expected each of the managedResources once",
  );

const selectorTerm = some({
  matchExpressions: z.array(some({ key, values: z.array(formatted(LABEL_VALUE)) })),
  matchFields: z.array(some({ values: z.array(z.string()).max(1) })),
});

const ARGS_RULES: Readonly<Record<string, z.ZodRawShape>> = {
  NodeResourcesFit: {
    ignoredResources: z.array(key),
    ignoredResourceGroups: z.array(key),
    // The type has a default only if the whole strategy is missing.
    scoringStrategy: z.object({
      type: z.string("expected LeastAllocated, MostAllocated or RequestedToCapacityRatio"),
    }),
  },
  NodeResourcesBalancedAllocation: {
    resources: z.array(z.object({ name: z.string() })).refine(areDistinct, "expected each resource once"),
  },
  NodeAffinity: {
    addedAffinity: some({
      requiredDuringSchedulingIgnoredDuringExecution: some({ nodeSelectorTerms: z.array(selectorTerm) }),
      preferredDuringSchedulingIgnoredDuringExecution: z.array(some({ preference: selectorTerm })),
    }),
  },
  PodTopologySpread: { defaultConstraints: z.array(some({ topologyKey: key, maxSkew: int32 })) },
  DefaultPreemption: { minCandidateNodesAbsolute: int32 },
  VolumeBinding: { shape: z.never("expected a shape only with the feature gate StorageCapacityScoring") },
  DynamicResources: { filterTimeout: goDuration, bindingTimeout: goDuration },
};

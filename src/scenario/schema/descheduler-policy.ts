/** The schema of a DeschedulerPolicy (descheduler/v1alpha2), with the rules of each plugin's validation.go. */
import { z } from "zod";
import { PREFERRED_AFFINITY, REQUIRED_AFFINITY } from "../../cluster/isolation/rules/descheduler/policy.ts";
import type { LabelSelector } from "../../kube/api/metadata.ts";
import { flag, oneOf, stringMap } from "../fields.ts";
import { duration, wholeNumber } from "../scalars.ts";

const names = z.array(z.string());
const count = wholeNumber(0);

const labelSelector = z.strictObject({
  matchLabels: stringMap.default({}),
  matchExpressions: z
    .array(
      z.strictObject({
        key: z.string(),
        operator: oneOf(["In", "NotIn", "Exists", "DoesNotExist"]),
        values: names.default([]),
      }),
    )
    .default([]),
});

/** A selector in the syntax of `kubectl --selector`. */
const selectorText = z.string().transform((text, context): LabelSelector => {
  const terms =
    text.trim() === "" ? [] : text.split(/,(?![^(]*\))/).map((term) => requirementOf(term.trim()));
  if (terms.includes(undefined))
    context.addIssue({ code: "custom", message: 'expected a label selector such as "pool=web,!spot"' });
  return { matchLabels: {}, matchExpressions: terms.filter((term) => term !== undefined) };
});

function requirementOf(term: string): LabelSelector["matchExpressions"][number] | undefined {
  const [, not, bare] = /^(!?)\s*([\w./-]+)$/.exec(term) ?? [];
  if (bare !== undefined) return { key: bare, operator: not === "" ? "Exists" : "DoesNotExist", values: [] };
  const [, key, operator, values = ""] =
    /^([\w./-]+)\s*(==?|!=)\s*([\w.-]*)$/.exec(term) ??
    /^([\w./-]+)\s+(in|notin)\s*\(([^()]*)\)$/.exec(term) ??
    [];
  if (key === undefined) return undefined;
  const isNegated = operator === "!=" || operator === "notin";
  return {
    key,
    operator: isNegated ? "NotIn" : "In",
    values: values.split(",").map((value) => value.trim()),
  };
}

const namespaces = z
  .strictObject({ include: names.optional(), exclude: names.optional() })
  .refine(({ include = [], exclude = [] }) => include.length === 0 || exclude.length === 0, {
    error: "expected only one of include and exclude",
  });
const scope = { namespaces: namespaces.optional(), labelSelector: labelSelector.optional() };

const PERCENT = { error: "expected a percentage from 0 to 100" };
const thresholds = z
  .record(z.string(), z.number(PERCENT).min(0, PERCENT).max(100, PERCENT))
  .refine((given) => Object.keys(given).length > 0, {
    error: "expected a threshold for at least one resource",
  });
const utilization = {
  thresholds,
  numberOfNodes: count.optional(),
  evictableNamespaces: z.strictObject({ exclude: names.optional() }).optional(),
};

const lowNodeUtilization = z
  .strictObject({
    ...utilization,
    targetThresholds: thresholds,
    useDeviationThresholds: flag.optional(),
    evictionLimits: z.strictObject({ node: count.optional() }).optional(),
    metricsUtilization: z.unknown().optional(),
  })
  .superRefine(({ thresholds: low, targetThresholds: target, useDeviationThresholds }, context) => {
    for (const name of Object.keys({ ...low, ...target })) {
      const [from, to] = [low[name], target[name]];
      if (from === undefined || to === undefined) {
        const path = [from === undefined ? "targetThresholds" : "thresholds", name];
        const message = "expected the same resources in thresholds and targetThresholds";
        context.addIssue({ code: "custom", path, message });
      } else if (from > to && useDeviationThresholds !== true) {
        const message = `expected at most the target threshold, ${to}`;
        context.addIssue({ code: "custom", path: ["thresholds", name], message });
      }
    }
  });

/** The arguments of each simulated plugin. */
export const PLUGIN_ARGS = {
  RemovePodsViolatingNodeTaints: z.strictObject({
    ...scope,
    includePreferNoSchedule: flag.optional(),
    includedTaints: names.optional(),
    excludedTaints: names.optional(),
  }),
  RemovePodsViolatingNodeAffinity: z.strictObject({
    ...scope,
    nodeAffinityType: z.array(oneOf([REQUIRED_AFFINITY, PREFERRED_AFFINITY])).min(1),
  }),
  RemoveDuplicates: z.strictObject({ namespaces: scope.namespaces, excludeOwnerKinds: names.optional() }),
  RemovePodsViolatingTopologySpreadConstraint: z.strictObject({
    ...scope,
    constraints: z.array(oneOf(["DoNotSchedule", "ScheduleAnyway"])).optional(),
    topologyBalanceNodeFit: flag.optional(),
  }),
  LowNodeUtilization: lowNodeUtilization,
  HighNodeUtilization: z.strictObject({
    ...utilization,
    evictionModes: z.array(oneOf(["OnlyThresholdingResources"])).optional(),
  }),
};

export const evictorArgs = z.strictObject({
  nodeSelector: selectorText.optional(),
  labelSelector: labelSelector.optional(),
  namespaceLabelSelector: labelSelector.optional(),
  priorityThreshold: z.strictObject({ value: z.int().optional(), name: z.string().optional() }).optional(),
  nodeFit: flag.optional(),
  minReplicas: count.optional(),
  minPodAge: duration.optional(),
  noEvictionPolicy: oneOf(["Preferred", "Mandatory"]).optional(),
  podProtections: z
    .strictObject({
      defaultDisabled: z
        .array(oneOf(["PodsWithLocalStorage", "DaemonSetPods", "SystemCriticalPods", "FailedBarePods"]))
        .optional(),
      extraEnabled: z.array(oneOf(["PodsWithPVC", "PodsWithoutPDB", "PodsWithResourceClaims"])).optional(),
      config: z.unknown().optional(),
    })
    .optional(),
  evictLocalStoragePods: flag.optional(),
  evictDaemonSetPods: flag.optional(),
  evictSystemCriticalPods: flag.optional(),
  evictFailedBarePods: flag.optional(),
  ignorePvcPods: flag.optional(),
  ignorePodsWithoutPDB: flag.optional(),
});

const pluginSet = z.strictObject({ enabled: names.optional(), disabled: names.optional() }).optional();

export const deschedulerProfile = z.strictObject({
  name: z.string().optional(),
  pluginConfig: z.array(z.strictObject({ name: z.string(), args: z.unknown().optional() })).default([]),
  plugins: z
    .strictObject({
      deschedule: pluginSet,
      balance: pluginSet,
      presort: pluginSet,
      sort: pluginSet,
      filter: pluginSet,
      preevictionfilter: pluginSet,
      preEvictionFilter: pluginSet,
    })
    .optional(),
});

export const deschedulerPolicy = z.strictObject({
  apiVersion: z.literal("descheduler/v1alpha2", { error: "expected descheduler/v1alpha2" }).optional(),
  kind: z.literal("DeschedulerPolicy", { error: "expected DeschedulerPolicy" }).optional(),
  metadata: z.unknown().optional(),
  profiles: z.array(deschedulerProfile).min(1),
  nodeSelector: selectorText.optional(),
  maxNoOfPodsToEvictPerNode: count.optional(),
  maxNoOfPodsToEvictPerNamespace: count.optional(),
  maxNoOfPodsToEvictTotal: count.optional(),
  gracePeriodSeconds: count.optional(),
  evictionFailureEventNotification: flag.optional(),
  metricsCollector: z.unknown().optional(),
  metricsProviders: z.unknown().optional(),
});

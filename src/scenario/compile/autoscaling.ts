/**
 * Compiles the autoscalers of a scenario and its manifests. Returns undefined if there is no autoscaler to
 * simulate and no node pool has a price.
 */

import { withNamespace } from "../../base/metrics/subject.ts";
import { listText } from "../../base/words.ts";
import { SCALE_DOWN_DEFAULTS } from "../../cluster/autoscaling/rules/cluster-autoscaler/scale-down.ts";
import { SCALE_UP_DEFAULTS } from "../../cluster/autoscaling/rules/cluster-autoscaler/scale-up.ts";
import type {
  AutoscalingModel,
  HorizontalModel,
  NodeAutoscalerModel,
  NodeAutoscalingModel,
  NodeGroupModel,
} from "../../cluster/autoscaling/rules/model.ts";
import type { LoadModel } from "../../cluster/load/rules/model.ts";
import type { HorizontalPodAutoscaler } from "../../kube/api/autoscaling.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { withDefaults } from "../fields.ts";
import { bytesOf, durationUs, fractionOf, variateUs } from "../scalars.ts";
import {
  AUTOSCALER_SPECIFIC_FIELDS,
  AUTOSCALING_DEFAULTS,
  type AutoscalingInput,
  NODE_DEFAULTS,
} from "../schema/autoscaling.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, placeBelow } from "../shape.ts";
import type { CompiledNodeGroups } from "./node-groups.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";

export function compileAutoscaling(
  spec: ScenarioSpec,
  load: LoadModel | undefined,
  objects: ScenarioObjects,
  nodeGroups: CompiledNodeGroups,
  context: ObjectContext,
): AutoscalingModel | undefined {
  const input = spec.autoscaling ?? {};
  const horizontal = compileHorizontal(input, load, objects, context);
  const nodes = compileNodes(spec, nodeGroups, context);
  const vertical = input.vertical === true && load !== undefined;
  if (horizontal === undefined && nodes === undefined && !vertical) return undefined;
  const resolutionUs = durationUs(input.metricsResolution ?? AUTOSCALING_DEFAULTS.resolution);
  return {
    resolutionUs,
    vertical,
    ...(horizontal === undefined ? {} : { horizontal }),
    ...(nodes === undefined ? {} : { nodes }),
  };
}

function compileHorizontal(
  { horizontal = {}, metrics = [] }: AutoscalingInput,
  load: LoadModel | undefined,
  { objects }: ScenarioObjects,
  context: ObjectContext,
): HorizontalModel | undefined {
  const found = objects.filter((object) => object.kind === "HorizontalPodAutoscaler");
  warnOfMissingLoad(found, load, context);
  const autoscalers = found.filter((one) => reportedMetrics(one, load) !== "none");
  if (load === undefined || autoscalers.length === 0) return undefined;
  const { enabled = true, ...given } = horizontal;
  const { resolution: _, ...defaults } = AUTOSCALING_DEFAULTS;
  const flags = withDefaults(defaults, given);
  return {
    enabled,
    autoscalers,
    flags: {
      downscaleStabilizationUs: durationUs(flags.downscaleStabilization),
      tolerance: fractionOf(flags.tolerance),
      cpuInitializationPeriodUs: durationUs(flags.cpuInitializationPeriod),
      initialReadinessDelayUs: durationUs(flags.initialReadinessDelay),
      scaleToZero: context.scaleToZero === true,
    },
    syncPeriodUs: durationUs(flags.syncPeriod),
    metrics: new Map(
      metrics.map(({ name, type, service }) => [
        name,
        { type, ...(service === undefined ? {} : { service: withNamespace(service) }) },
      ]),
    ),
  };
}

/** Which of an HPA's metrics the pods of its target report. That depends on the costs in `workload.load`. */
function reportedMetrics(
  autoscaler: HorizontalPodAutoscaler,
  load: LoadModel | undefined,
): "all" | "memory" | "none" {
  const target = scaleTargetOf(autoscaler);
  if (load?.costs.has(target) === true) return "all";
  const { metrics } = autoscaler.spec;
  const onMemory = metrics.filter((metric) => "resource" in metric && metric.resource === "memory");
  if (load?.memory.has(target) !== true || onMemory.length === 0) return "none";
  return onMemory.length === metrics.length ? "all" : "memory";
}

function scaleTargetOf({ metadata, spec }: HorizontalPodAutoscaler): string {
  const { kind, name } = spec.scaleTargetRef;
  return subjectOf({ kind, metadata: { namespace: metadata.namespace, name } });
}

/** What becomes of one HPA, and of several, that gets only these metrics. */
const WITHOUT_LOAD = [
  ["memory", "has only its memory metric", "have only their memory metrics"],
  [
    "none",
    "only keeps its target between minReplicas and maxReplicas",
    "only keep their targets between minReplicas and maxReplicas",
  ],
] as const;

function warnOfMissingLoad(
  all: readonly HorizontalPodAutoscaler[],
  load: LoadModel | undefined,
  { place, problems }: ObjectContext,
): void {
  for (const [reported, ofOne, ofSeveral] of WITHOUT_LOAD) {
    const affected = all.filter((one) => reportedMetrics(one, load) === reported);
    const [first, second] = affected;
    if (first === undefined) continue;
    const names = listText(
      affected.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
      5,
    );
    const effect = second
      ? `HorizontalPodAutoscalers ${names} ${ofSeveral}`
      : `HorizontalPodAutoscaler ${names} ${ofOne}`;
    const message = `${effect}, because workload.load has no request cost for ${second ? "their targets" : scaleTargetOf(first)}`;
    addProblem(place, ["workload"], { message, warning: "autoscalerWithoutLoad" }, problems);
  }
}

function compileNodes(
  spec: ScenarioSpec,
  { topology, derived, karpenter }: CompiledNodeGroups,
  context: ObjectContext,
): NodeAutoscalingModel | undefined {
  const input = spec.autoscaling?.nodes;
  const pools = poolsOf(spec);
  const scalablePools = pools.filter(({ pool }) => pool.min !== undefined || pool.max !== undefined);
  checkPools(scalablePools, input !== undefined, spec, context);
  if (input === undefined && pools.every(({ pool }) => (pool.price ?? 0) === 0)) return undefined;
  if (
    input !== undefined &&
    scalablePools.length + (input.groups?.length ?? 0) === 0 &&
    !karpenter?.nodePools.length
  ) {
    const message =
      "expected a node pool with min or max for the autoscaler to resize, or groups, or a NodePool with by: karpenter";
    addProblem(context.place, ["autoscaling", "nodes"], { message }, context.problems);
  }
  const listed = pools.map(({ centre, pool }): NodeGroupModel => {
    const centreId = topology.centres.find(({ name }) => name === centre)?.id ?? -1;
    const nodes = topology.nodes.filter((node) => node.centre === centreId && node.pool === pool.name);
    const count = nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined).length;
    return {
      name: `${centre}/${pool.name}`,
      minSize: pool.min ?? count,
      maxSize: Math.max(pool.max ?? count, count),
      count,
      nodes: nodes.map(({ id }) => id),
      stock: pool.stock ?? Number.POSITIVE_INFINITY,
      price: pool.price ?? 0,
      ...(input?.avoidFailedZones === true && { avoidsFailedZone: true }),
    };
  });
  // The nodes of a pool without min and max may have gone to a NodePool or a named group.
  const adopted = new Set(derived.flatMap(({ name, nodes }) => [name, ...nodes]));
  return {
    groups: [
      ...listed.filter(({ name, nodes }) => ![name, ...nodes].some((one) => adopted.has(one))),
      ...derived,
    ],
    provisioningUs: variateUs(input?.provisioning ?? NODE_DEFAULTS.provisioning),
    ...(input === undefined ? {} : { autoscaler: karpenter ?? autoscalerOf(input) }),
  };
}

export type NodesInput = NonNullable<AutoscalingInput["nodes"]>;
type PoolInput = ReturnType<typeof poolsOf>[number];

export function poolsOf({ topology }: ScenarioSpec) {
  return (topology?.sites ?? []).flatMap((site, s) =>
    site.centres.flatMap((centre, c) =>
      (centre.nodePools ?? []).map((pool, p) => {
        return { centre: centre.name, pool, at: ["topology", "sites", s, "centres", c, "nodePools", p] };
      }),
    ),
  );
}

function checkPools(
  scalablePools: readonly PoolInput[],
  hasAutoscaler: boolean,
  spec: ScenarioSpec,
  { place, problems }: ObjectContext,
): void {
  for (const { pool, at } of scalablePools) {
    const poolPlace = placeBelow(place, ...at);
    const { count, min = count, max = count } = pool;
    if (min > count)
      addProblem(
        poolPlace,
        ["min"],
        { message: `expected at most count, which is ${count}`, value: min },
        problems,
      );
    if (max < count)
      addProblem(
        poolPlace,
        ["max"],
        { message: `expected at least count, which is ${count}`, value: max },
        problems,
      );
    if (!hasAutoscaler) {
      const message = "this has no effect without a node autoscaler; set spec.autoscaling.nodes";
      addProblem(
        poolPlace,
        [pool.max === undefined ? "min" : "max"],
        { message, warning: "noEffect" },
        problems,
      );
    }
  }
  if (!hasAutoscaler) return;
  const { by = "cluster-autoscaler", ...given } = spec.autoscaling?.nodes ?? {};
  const other = by === "karpenter" ? "cluster-autoscaler" : "karpenter";
  for (const field of AUTOSCALER_SPECIFIC_FIELDS[other]) {
    if (!(field in given)) continue;
    const message = `expected by: ${other}, because only that autoscaler has this setting`;
    addProblem(place, ["autoscaling", "nodes", field], { message }, problems);
  }
  for (const [value, patterns] of Object.entries(spec.autoscaling?.nodes?.priorities ?? {})) {
    for (const [nth, pattern] of patterns.entries()) {
      if (isValidRegExp(pattern)) continue;
      const at = ["autoscaling", "nodes", "priorities", value, nth];
      addProblem(place, at, { message: "expected a regular expression", value: pattern }, problems);
    }
  }
  if (spec.controlPlane?.mode === "ideal") {
    const message = "expected controlPlane.mode full, because nodes cannot join in ideal mode";
    addProblem(place, ["autoscaling", "nodes"], { message }, problems);
  }
}

function isValidRegExp(text: string): boolean {
  try {
    new RegExp(text);
    return true;
  } catch {
    return false;
  }
}

function autoscalerOf(input: NodesInput): NodeAutoscalerModel {
  const { expander, priorities = {}, balanceSimilar, maxNodesTotal, scaleDown = {} } = input;
  const { maxCoresTotal, maxMemoryTotal } = input;
  const down = withDefaults(NODE_DEFAULTS, scaleDown);
  const flagUs = (
    flag: Exclude<keyof NodesInput & keyof typeof NODE_DEFAULTS, "provisioning" | "expander">,
  ): number => durationUs(input[flag] ?? NODE_DEFAULTS[flag]);
  return {
    by: "cluster-autoscaler",
    scanIntervalUs: flagUs("scanInterval"),
    provisionLimits: {
      provisionMaxUs: flagUs("maxNodeProvisionTime"),
      backoffInitialUs: flagUs("initialNodeGroupBackoffDuration"),
      backoffMaxUs: flagUs("maxNodeGroupBackoffDuration"),
      backoffResetUs: flagUs("nodeGroupBackoffResetTimeout"),
    },
    delayAfterAddUs: durationUs(down.delayAfterAdd),
    // Following volumes would change the digests of scenarios without these fields.
    ...((input.groups ?? input.avoidFailedZones) !== undefined && { followsVolumes: true }),
    scaleUp: {
      ...SCALE_UP_DEFAULTS,
      expanders: expander ?? NODE_DEFAULTS.expander,
      priorities: new Map(Object.entries(priorities).map(([value, names]) => [Number(value), names])),
      balanceSimilar: balanceSimilar === true,
      ...(maxNodesTotal === undefined ? {} : { nodesMax: maxNodesTotal }),
      limits: {
        ...(maxCoresTotal !== undefined && { cores: maxCoresTotal }),
        ...(maxMemoryTotal !== undefined && { bytes: bytesOf(maxMemoryTotal) }),
      },
    },
    ...(scaleDown.enabled === false
      ? {}
      : {
          scaleDown: {
            ...SCALE_DOWN_DEFAULTS,
            utilizationThreshold: fractionOf(down.utilizationThreshold),
            unneededTimeUs: durationUs(down.unneededTime),
            unreadyTimeUs: durationUs(down.unreadyTime),
          },
        }),
  };
}

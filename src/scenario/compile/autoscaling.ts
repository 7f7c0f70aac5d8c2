/** The autoscalers of a scenario and of its manifests; undefined where nothing can scale. */

import { SCALE_DOWN_DEFAULTS } from "../../cluster/autoscaling/rules/cluster-autoscaler/scale-down.js";
import { SCALE_UP_DEFAULTS } from "../../cluster/autoscaling/rules/cluster-autoscaler/scale-up.js";
import type {
  AutoscalingModel,
  HorizontalModel,
  KarpenterModel,
  NodeAutoscalerModel,
  NodeAutoscalingModel,
  NodeGroupModel,
} from "../../cluster/autoscaling/rules/model.js";
import type { LoadModel } from "../../cluster/load/rules/model.js";
import type { HorizontalPodAutoscaler } from "../../kube/api/autoscaling.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import type { Topology } from "../../topology/topology.js";
import { withDefaults } from "../fields.js";
import { durationUs, shareOf, variateUs } from "../scalars.js";
import {
  AUTOSCALING_DEFAULTS,
  type AutoscalingWritten,
  NODE_DEFAULTS,
  OWN_NODE_FIELDS,
} from "../schema/autoscaling.js";
import type { ScenarioSpec } from "../schema/scenario.js";
import { addProblem, placeBelow } from "../shape.js";
import type { ObjectContext, ScenarioObjects } from "./objects.js";

export function compileAutoscaling(
  spec: ScenarioSpec,
  load: LoadModel | undefined,
  objects: ScenarioObjects,
  topology: Topology,
  context: ObjectContext,
): AutoscalingModel | undefined {
  const written = spec.autoscaling ?? {};
  const horizontal = compileHorizontal(written, load, objects, context);
  const nodes = compileNodes(spec, topology, context);
  const vertical = written.vertical === true && load !== undefined;
  if (horizontal === undefined && nodes === undefined && !vertical) return undefined;
  const resolutionUs = durationUs(written.metricsResolution ?? AUTOSCALING_DEFAULTS.resolution);
  return {
    resolutionUs,
    vertical,
    ...(horizontal === undefined ? {} : { horizontal }),
    ...(nodes === undefined ? {} : { nodes }),
  };
}

function compileHorizontal(
  { horizontal = {}, metrics = [] }: AutoscalingWritten,
  load: LoadModel | undefined,
  { objects }: ScenarioObjects,
  context: ObjectContext,
): HorizontalModel | undefined {
  const found = objects.filter((object) => object.kind === "HorizontalPodAutoscaler");
  const autoscalers = found.filter((one) => canScale(one, load, context));
  if (load === undefined || autoscalers.length === 0) return undefined;
  const { enabled = true, ...own } = horizontal;
  const { resolution: _, ...defaults } = AUTOSCALING_DEFAULTS;
  const flags = withDefaults(defaults, own);
  return {
    enabled,
    autoscalers,
    flags: {
      downscaleStabilizationUs: durationUs(flags.downscaleStabilization),
      tolerance: shareOf(flags.tolerance),
      cpuInitializationPeriodUs: durationUs(flags.cpuInitializationPeriod),
      initialReadinessDelayUs: durationUs(flags.initialReadinessDelay),
      scaleToZero: context.scaleToZero === true,
    },
    syncPeriodUs: durationUs(flags.syncPeriod),
    metrics: new Map(
      metrics.map(({ name, is, service }) => [name, { is, ...(service === undefined ? {} : { service }) }]),
    ),
  };
}

/** Without a cost of requests nobody uses anything, and without a use nothing scales: worth a word. */
function canScale(
  { metadata, spec }: HorizontalPodAutoscaler,
  load: LoadModel | undefined,
  { place, problems }: ObjectContext,
): boolean {
  const { kind, name } = spec.scaleTargetRef;
  const target = subjectOf({ kind, metadata: { namespace: metadata.namespace, name } });
  if (load?.costs.has(target) === true) return true;
  const message = `HorizontalPodAutoscaler ${metadata.namespace}/${metadata.name} only keeps its target within its range: workload.load does not say what a request costs ${target}`;
  addProblem(place, ["workload"], { message, severity: "warning" }, problems);
  return false;
}

function compileNodes(
  spec: ScenarioSpec,
  topology: Topology,
  context: ObjectContext,
): NodeAutoscalingModel | undefined {
  const written = spec.autoscaling?.nodes;
  const pools = poolsOf(spec);
  const grouped = pools.filter(({ pool }) => pool.min !== undefined || pool.max !== undefined);
  checkPools(grouped, written !== undefined, spec, context);
  if (written === undefined && pools.every(({ pool }) => (pool.price ?? 0) === 0)) return undefined;
  return {
    groups: pools.map(({ centre, pool }): NodeGroupModel => {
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
      };
    }),
    provisioningUs: variateUs(written?.provisioning ?? NODE_DEFAULTS.provisioning),
    ...(written === undefined
      ? {}
      : { autoscaler: written.by === "karpenter" ? karpenterOf(written) : autoscalerOf(written) }),
  };
}

type NodesWritten = NonNullable<AutoscalingWritten["nodes"]>;
type PoolWritten = ReturnType<typeof poolsOf>[number];

function poolsOf({ topology }: ScenarioSpec) {
  return (topology?.sites ?? []).flatMap((site, s) =>
    site.centres.flatMap((centre, c) =>
      (centre.nodePools ?? []).map((pool, p) => {
        return { centre: centre.name, pool, at: ["topology", "sites", s, "centres", c, "nodePools", p] };
      }),
    ),
  );
}

function checkPools(
  grouped: readonly PoolWritten[],
  isScaled: boolean,
  spec: ScenarioSpec,
  { place, problems }: ObjectContext,
): void {
  for (const { pool, at } of grouped) {
    const where = placeBelow(place, ...at);
    const { count, min = count, max = count } = pool;
    if (min > count)
      addProblem(
        where,
        ["min"],
        { message: `expected at most count, which is ${count}`, value: min },
        problems,
      );
    if (max < count)
      addProblem(
        where,
        ["max"],
        { message: `expected at least count, which is ${count}`, value: max },
        problems,
      );
    if (!isScaled) {
      const message = "no autoscaler orders or gives back nodes: see spec.autoscaling.nodes";
      addProblem(where, [pool.max === undefined ? "min" : "max"], { message, severity: "warning" }, problems);
    }
  }
  if (!isScaled) return;
  if (grouped.length === 0) {
    const message = "expected a node pool with min or max, which an autoscaler can change";
    addProblem(place, ["autoscaling", "nodes"], { message }, problems);
  }
  const { by = "cluster-autoscaler", ...own } = spec.autoscaling?.nodes ?? {};
  const other = by === "karpenter" ? "cluster-autoscaler" : "karpenter";
  for (const field of OWN_NODE_FIELDS[other]) {
    if (!(field in own)) continue;
    const message = `expected by: ${other} beside it, which alone knows it`;
    addProblem(place, ["autoscaling", "nodes", field], { message }, problems);
  }
  for (const [value, patterns] of Object.entries(spec.autoscaling?.nodes?.priorities ?? {})) {
    for (const [nth, pattern] of patterns.entries()) {
      if (isPattern(pattern)) continue;
      const at = ["autoscaling", "nodes", "priorities", value, nth];
      addProblem(place, at, { message: "expected a regular expression", value: pattern }, problems);
    }
  }
  if (spec.controlPlane?.mode === "ideal") {
    const message = "expected controlPlane.mode full: in an ideal one no node can join";
    addProblem(place, ["autoscaling", "nodes"], { message }, problems);
  }
}

function isPattern(text: string): boolean {
  try {
    new RegExp(text);
    return true;
  } catch {
    return false;
  }
}

function karpenterOf({ disruption = {} }: NodesWritten): KarpenterModel {
  return {
    by: "karpenter",
    onlyEmpty: disruption.consolidationPolicy === "WhenEmpty",
    consolidateAfterUs: durationUs(disruption.consolidateAfter ?? NODE_DEFAULTS.consolidateAfter),
    budget: shareOf(disruption.budget ?? NODE_DEFAULTS.budget),
  };
}

function autoscalerOf(written: NodesWritten): NodeAutoscalerModel {
  const { expander, priorities = {}, balanceSimilar, maxNodesTotal, scanInterval, scaleDown = {} } = written;
  const down = withDefaults(NODE_DEFAULTS, scaleDown);
  return {
    by: "cluster-autoscaler",
    scanIntervalUs: durationUs(scanInterval ?? NODE_DEFAULTS.scanInterval),
    delayAfterAddUs: durationUs(down.delayAfterAdd),
    scaleUp: {
      ...SCALE_UP_DEFAULTS,
      expanders: expander ?? NODE_DEFAULTS.expander,
      priorities: new Map(Object.entries(priorities).map(([value, names]) => [Number(value), names])),
      balanceSimilar: balanceSimilar === true,
      ...(maxNodesTotal === undefined ? {} : { nodesMax: maxNodesTotal }),
    },
    ...(scaleDown.enabled === false
      ? {}
      : {
          scaleDown: {
            ...SCALE_DOWN_DEFAULTS,
            utilizationThreshold: shareOf(down.utilizationThreshold),
            unneededTimeUs: durationUs(down.unneededTime),
            unreadyTimeUs: durationUs(down.unreadyTime),
          },
        }),
  };
}

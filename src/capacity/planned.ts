/** Makes `planned.yaml`: the scenario with the planned nodes, with which `seatrial run` tests a plan. */

import { join } from "node:path";
import { commandLine } from "../base/command-line.js";
import { formatDuration } from "../base/units/time.js";
import { listText } from "../base/words.js";
import type { Model } from "../cluster/model/model.js";
import { BadInput } from "../experiments/input/bad-input.js";
import { compileAndValidate, type OpenedScenario } from "../experiments/input/open-scenario.js";
import type { NodePoolCount } from "../scenario/compile/topology.js";
import { withPoolCount, withPools } from "../scenario/pool-counts.js";
import type { Counts } from "../snapshot/pools/counts.js";
import { separateSets } from "./node-sets.js";
import { overridesBetween } from "./overrides.js";
import { PLAN_FILES } from "./plan-folder.js";
import type { PlanExecution } from "./plan-options.js";
import { type Excused, plannedRequirements } from "./plan-requirements.js";
import { scenarioText } from "./scenario-file.js";
import { type SetAside, withoutSetAside } from "./set-aside.js";
import type { PlanSetup } from "./setup.js";
import { plannedScenario, withScenario } from "./variant.js";

export interface PlannedFile {
  readonly text: string;
  readonly command: string;
  /** True if `workload.overrides` changes the workloads to the load of the plan. */
  readonly isResized: boolean;
  /** For a plan by month: the month whose nodes and load the file has. */
  readonly month?: number;
  /** The nodes that the file drains before the losses. */
  readonly drained?: readonly string[];
  /** True if the file turns off HorizontalPodAutoscalers. */
  readonly isPinned?: boolean;
}

interface PlannedCounts {
  readonly counts: Counts;
  readonly setAside?: readonly SetAside[] | undefined;
  /** It is undefined if the counts were not simulated. */
  readonly excused: readonly Excused[] | undefined;
}

/** Tests the counts against the losses to survive, without the objectives that no number of nodes meets. */
export async function plannedPools(
  setup: PlanSetup,
  { counts, setAside = [], excused }: PlannedCounts,
  folder: string,
  resize: (model: Model) => Model,
): Promise<PlannedFile> {
  const { opened, cluster, model, pools, task } = setup;
  const { scenario } = opened.parsed;
  const all = { ...task.now, ...counts };
  const drained = nodesToDrain(setup, all);
  const isPinned =
    scenario.spec.autoscaling?.horizontal?.enabled === false &&
    model.objects.some(({ kind }) => kind === "HorizontalPodAutoscaler");
  const requirements = plannedRequirements(setup, drained.length === 0 ? excused : undefined);
  // An ideal control plane does not notice a loss, so a scenario with one cannot have failures.
  const { mode, ...settings } = scenario.spec.controlPlane ?? {};
  const managed = mode === "ideal" &&
    cluster.survive.length + drained.length > 0 && { controlPlane: { ...settings, managed: true } };
  const tested = withScenario(opened, { ...scenario, spec: { ...scenario.spec, ...managed } });
  const { spec, ...head } = await plannedScenario(tested, all, cluster.survive, requirements, drained);
  const assumptions = [...untested(cluster.drained > 0, drained, isPinned), ...(spec.assumptions ?? [])];
  const planned = {
    ...head,
    spec: {
      ...spec,
      objectives: withoutSetAside(spec.objectives ?? [], setAside),
      ...(assumptions.length > 0 && { assumptions }),
    },
  };
  const unused = new Set(
    pools.flatMap(({ name, isCandidate }) => (isCandidate && !counts[name] ? name : [])),
  );
  const { horizon, ...options } = opened.options;
  const withoutUnused = withPools(planned, (name, pool) => (unused.has(name) ? [] : pool));
  const file = await plannedFile({ ...withScenario(opened, withoutUnused), options }, folder, resize);
  return { ...file, drained, isPinned };
}

/**
 * One file has one drain, so it takes the most CPU from each set of nodes that shares no pods with another. Of equal
 * pools it takes the smallest, so that the loss of the largest comes on top of it.
 */
function nodesToDrain({ cluster, model, pools }: PlanSetup, counts: Counts): string[] {
  if (cluster.drained === 0 || model.clusters !== undefined) return [];
  const demand = cluster.demand();
  const workers = pools.flatMap(({ name, isControlPlane }) => (counts[name] && !isControlPlane ? name : []));
  return separateSets(demand, workers, false).flatMap((set) => {
    const drains = demand.suppliers
      .filter(({ name }) => set.classes.length > 0 && set.pools.includes(name))
      .map(({ name, allocatable }) => {
        const size = counts[name] ?? 0;
        const length = Math.min(cluster.drained, size);
        const nodes = Array.from({ length }, (_, ordinal) => `${name.replace("/", "-")}-${ordinal}`);
        return { nodes, size, cpu: length * (allocatable.get("cpu") ?? 0) };
      });
    return drains.sort((a, b) => b.cpu - a.cpu || a.size - b.size)[0]?.nodes ?? [];
  });
}

/** `seatrial run` states these beside its verdict. */
function untested(isDrainPlanned: boolean, drained: readonly string[], isPinned: boolean) {
  const drain = {
    text:
      drained.length === 0
        ? "no node is drained, unlike in the plan"
        : `only ${listText(drained)} ${drained.length === 1 ? "is" : "are"} drained`,
    field: "actors",
  };
  const pinned = {
    text: "HPAs are off, and that the planned replicas get today's request rates",
    field: "autoscaling.horizontal",
  };
  const all = [...(isDrainPlanned ? [drain] : []), ...(isPinned ? [pinned] : [])];
  return all.map((one) => ({ ...one, decidesResult: true }));
}

/** Changes only the size of the pool, as `seatrial run --nodes` does. */
export function plannedPool(
  opened: OpenedScenario,
  nodes: NodePoolCount,
  folder: string,
): Promise<PlannedFile> {
  const { spec, ...head } = withPoolCount(opened.parsed.scenario, nodes);
  const { horizon } = opened.options;
  const length = horizon !== undefined && { horizon: formatDuration(horizon), endWithTraces: undefined };
  return plannedFile(withScenario(opened, { ...head, spec: { ...spec, ...length } }), folder);
}

/** A plan by placement has not compiled its counts, and the scenario may name a node that they lack. */
export async function unlessInvalid(
  planned: Promise<PlannedFile | undefined>,
  { onWarning }: PlanExecution,
): Promise<PlannedFile | undefined> {
  try {
    return await planned;
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    onWarning?.(
      `warning: ${PLAN_FILES.planned} is not written, because with the planned nodes: ${error.message}`,
    );
    return undefined;
  }
}

/** The scenario of `opened` has the planned nodes. `resize` changes its workloads to those that the plan is for. */
async function plannedFile(
  opened: OpenedScenario,
  folder: string,
  resize: (model: Model) => Model = (model) => model,
): Promise<PlannedFile> {
  const { metadata, spec } = opened.parsed.scenario;
  const { model } = (await compileAndValidate(opened)).compiled;
  const added = overridesBetween(model.objects, resize(model).objects);
  const overrides = [...(spec.workload?.overrides ?? []), ...added];
  const scenario = {
    ...opened.parsed.scenario,
    // With the old name, its run would replace the results of today's nodes.
    metadata: { name: `${metadata.name.replace(/-planned$/, "")}-planned` },
    spec: { ...spec, ...(added.length > 0 && { workload: { ...spec.workload, overrides } }) },
  };
  const { traces } = opened.options;
  return {
    text: scenarioText(withScenario(opened, scenario), folder, model.terms),
    command: commandLine(["run", join(folder, PLAN_FILES.planned), ...(traces ? ["--traces", traces] : [])]),
    isResized: added.length > 0,
  };
}

/** Makes `planned.yaml`: the scenario with the planned nodes, with which `seatrial run` tests a plan. */

import { join } from "node:path";
import type { SetAside } from "../assessment/plan/loss.ts";
import { commandLine } from "../base/command-line.ts";
import { formatDuration } from "../base/units/time.ts";
import type { Model } from "../cluster/model/model.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { compileAndValidate, type OpenedScenario } from "../experiments/input/open-scenario.ts";
import { scenarioText } from "../experiments/input/scenario-file.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { placeholderPath } from "../scenario/assumptions.ts";
import type { NodePoolCount } from "../scenario/compile/topology.ts";
import { withPoolCount, withPools } from "../scenario/pool-counts.ts";
import type { RequirementsInput } from "../scenario/schema/requirements.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import { withPlannedLoad } from "./overrides.ts";
import { PLAN_FILES } from "./plan-folder.ts";
import type { PlanHooks } from "./plan-options.ts";
import { type Excused, plannedRequirements } from "./plan-requirements.ts";
import { plannedDrains } from "./planned-drains.ts";
import { withPlannedObjectives } from "./planned-objectives.ts";
import type { RunnableText } from "./risks.ts";
import { withoutSetAside } from "./set-aside.ts";
import type { PlanSetup } from "./setup.ts";
import { plannedScenario, withScenario } from "./variant.ts";

export interface PlannedFile extends RunnableText {
  readonly command: string;
  /** True if `workload.overrides` changes the workloads to the load of the plan. */
  readonly isResized: boolean;
  /** For a plan by month: the month whose nodes and load the file has. */
  readonly month?: number;
}

export interface PlannedCounts {
  readonly counts: Counts;
  readonly setAside?: readonly SetAside[] | undefined;
  /** It is undefined if the counts were not simulated. */
  readonly excused: readonly Excused[] | undefined;
}

/** What a plan promises, apart from its node counts. */
export interface PlanPromise extends Pick<PlanSetup, "opened" | "model" | "pools" | "cluster"> {
  /** Changes `model` to the load that the plan is for, which `cluster` has already. */
  readonly resize: (model: Model) => Model;
}

/**
 * Returns the scenario that the search simulates, and that is written as `planned.yaml`. With `isIntact`, it lacks the
 * losses and their drains, which is how the search also tests the normal state.
 */
export async function promisedScenario(
  { opened, model, pools, cluster, resize }: PlanPromise,
  counts: Counts,
  requirements: RequirementsInput,
  isIntact = false,
): Promise<PlanPromise["opened"]> {
  const { scenario } = opened.parsed;
  // An ideal control plane does not notice a loss, so a scenario with one cannot have failures.
  const { mode, ...settings } = scenario.spec.controlPlane ?? {};
  const managed = mode === "ideal" &&
    cluster.survive.length + cluster.drained > 0 && { controlPlane: { ...settings, managed: true } };
  const spec = { ...withPlannedLoad(scenario.spec, model, resize(model)), ...managed };
  const planned = await plannedScenario(
    withScenario(opened, { ...scenario, spec }),
    counts,
    isIntact ? [] : cluster.survive,
    requirements,
    (topology) => (isIntact ? [] : plannedDrains(cluster, counts, topology)),
  );
  const unused = pools.flatMap(({ name, isCandidate }) => (isCandidate && !counts[name] ? name : []));
  // The scenario has its own horizon and warm-up.
  const { horizon, warmUp, ...options } = opened.options;
  return withScenario(
    { ...opened, options },
    withPools(planned, (name, pool) => (unused.includes(name) ? [] : pool)),
  );
}

/** The file excuses what the search has found to be no better on today's nodes. */
export async function plannedPools(
  setup: PlanSetup & PlanPromise,
  { counts, setAside = [], excused }: PlannedCounts,
  folder: string,
  name?: string,
): Promise<PlannedFile> {
  const opened = await promisedScenario(
    setup,
    { ...setup.task.now, ...counts },
    plannedRequirements(setup, excused),
  );
  const chosen = setup.task.pools.flatMap(({ name, min, max }) => (min < max ? name : []));
  const { spec, ...head } = withoutCountPlaceholders(opened.parsed.scenario, chosen);
  const objectives = withoutSetAside(spec.objectives ?? [], setAside);
  const file = await plannedFile(
    withScenario(opened, { ...head, spec: { ...spec, objectives } }),
    folder,
    name,
  );
  return {
    ...file,
    isResized: spec.workload?.overrides !== setup.opened.parsed.scenario.spec.workload?.overrides,
  };
}

/** Changes only the size of the pool, as `seatrial run --nodes` does. */
export function plannedPool(
  opened: OpenedScenario,
  nodes: NodePoolCount,
  folder: string,
): Promise<PlannedFile> {
  const { spec, ...head } = withoutCountPlaceholders(withPoolCount(opened.parsed.scenario, nodes), [
    nodes.pool,
  ]);
  const { horizon } = opened.options;
  const length = horizon !== undefined && { horizon: formatDuration(horizon), endWithTraces: undefined };
  return plannedFile(withScenario(opened, { ...head, spec: { ...spec, ...length } }), folder);
}

/** A count that the plan chose is no placeholder, even if it has the same value. */
function withoutCountPlaceholders(scenario: Scenario, chosen: readonly string[]): Scenario {
  const { spec } = scenario;
  const masked = withPools(scenario, (name, pool) => (chosen.includes(name) ? { ...pool, count: -1 } : pool));
  const assumptions = spec.assumptions?.filter(
    ({ field = "", placeholder }) =>
      placeholder === undefined || placeholderPath(masked.spec, field, placeholder),
  );
  return assumptions ? { ...scenario, spec: { ...spec, assumptions } } : scenario;
}

/** A plan by placement has not compiled its counts, and the scenario may name a node that they lack. */
export async function unlessInvalid(
  planned: Promise<PlannedFile | undefined>,
  { onWarning }: PlanHooks,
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

async function plannedFile(
  opened: OpenedScenario,
  folder: string,
  name: string = PLAN_FILES.planned,
): Promise<PlannedFile> {
  const { metadata } = opened.parsed.scenario;
  const { model } = (await compileAndValidate(opened)).compiled;
  const { traces, eachFailure } = opened.options;
  const isNarrow = opened.keepsFailures === true && eachFailure !== true;
  const scenario = {
    ...(isNarrow ? withPlannedObjectives(opened.parsed.scenario, model) : opened.parsed.scenario),
    // With the old name, its run would replace the results of today's nodes.
    metadata: {
      name: `${metadata.name.replace(/-planned$/, "")}${name === PLAN_FILES.planned ? "" : "-fixed"}-planned`,
    },
  };
  const flags = [...(traces ? ["--traces", traces] : []), ...(eachFailure ? ["--each-failure"] : [])];
  return {
    text: scenarioText(withScenario(opened, scenario), folder, model.terms),
    command: commandLine(["run", join(folder, name), ...flags]),
    options: { ...(traces && { traces }), ...(eachFailure && { eachFailure }) },
    isResized: false,
  };
}

/**
 * Finds how far each input may get worse before a met objective is missed.
 *
 * Simulating every run at every value would take too long. The limit is therefore searched in the group of runs whose
 * stages leave the least time, and then confirmed in all other groups. If one of them misses the objective at that
 * value, the search continues in it, and the confirmation starts again.
 */

import { assert, present } from "../../base/assert.js";
import { METRICS } from "../../base/metrics/metric-table.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import { objectiveContext } from "../../experiments/runner/objective-context.js";
import { evaluateObjectives } from "../../experiments/runner/objectives.js";
import type { PoolOptions } from "../../experiments/runner/pool.js";
import { summarise } from "../../experiments/statistics/summary.js";
import type { Objective } from "../../scenario/objectives.js";
import type { ScenarioSpec } from "../../scenario/schema/scenario.js";
import { isTested } from "../judgement/judge.js";
import { judgeVerdicts } from "../judgement/judge-scenario.js";
import { fails } from "../label.js";
import type { WorseInput } from "./challenge.js";
import { groupsOf, type MarginBaseline, type MarginSample, readingOf, samplesOf } from "./groups.js";
import { inputsOf, type MarginInputRow } from "./inputs.js";
import { AIM, findLimit, type MarginPoint } from "./limit.js";
import { type MarginOutage, outageIn } from "./outage.js";
import type { InputValue, Margin, ObjectiveMargins } from "./types.js";

/** The search ends at this multiple of the increase that would use the whole bound by itself. */
const REACH = 2;
/** The groups that are confirmed first. It does not depend on the workers, because it can decide which miss is found. */
const FIRST_BATCH = 4;

export interface Original {
  readonly compiled: ScenarioModel;
  readonly spec: ScenarioSpec;
  readonly objectives: readonly Objective[];
  readonly runs: readonly CompactRun[];
}

/** Returns a sample of each replication. Throws `BadInput` if it cannot. */
export type SimulateChallenge = (
  challenge: WorseInput,
  replications: readonly number[],
) => Promise<MarginSample[]>;

interface SearchedGroup extends MarginBaseline {
  readonly failure: string;
  readonly outages: readonly MarginOutage[];
}

export async function findMargins(
  original: Original,
  simulate: SimulateChallenge,
  pool: Pick<PoolOptions, "workers"> = { workers: 0 },
): Promise<ObjectiveMargins[]> {
  const results: ObjectiveMargins[] = [];
  for (const [objective, groups] of metObjectives(original)) {
    const outages = groups.flatMap((group) => group.outages);
    const inputs = inputsOf({ ...original.compiled, spec: original.spec, outages });
    const found = await concurrently(inputs, pool, (input) =>
      marginOf(input, objective, groups, simulate).catch((error) => {
        if (!(error instanceof BadInput)) throw error;
        return { ...plain(input), reason: error.message.split("\n", 1).join() };
      }),
    );
    const margins = found.flatMap((one) => ("reason" in one ? [] : one));
    const unknown = found.filter((one) => "reason" in one);
    results.push({ objective, margins: margins.sort((a, b) => tightness(b) - tightness(a)), unknown });
  }
  return results.sort((a, b) => tightness(b.margins[0]) - tightness(a.margins[0]));
}

function tightness(margin: Margin | undefined): number {
  if (margin === undefined) return -2;
  return margin.missedAt === null ? -1 : margin.used;
}

function metObjectives({
  compiled: { model, policies },
  objectives,
  runs,
}: Original): [Objective, SearchedGroup[]][] {
  const context = objectiveContext(model, runs);
  const names = policies.map(({ name }) => name);
  const all = samplesOf(runs, model, objectives);
  const verdicts = evaluateObjectives(objectives, names, summarise(names, runs).rows, context);
  return [...groupedBy(verdicts, ({ objective }) => objective)]
    .filter(([, own]) => own.some(isTested) && !fails(judgeVerdicts(own)))
    .map(([objective, own]) => {
      const subjects = [...new Set(own.map(({ of }) => of))];
      const groups = groupsOf(objective, runs, context).map((group): SearchedGroup => {
        const outages = group.runs.map((run) => outageIn(run, objective.metric, subjects));
        const samples = group.runs.flatMap((run) => all[runs.indexOf(run)] ?? []);
        const services = outages.flatMap((outage) => outage.services);
        return { objective, failure: group.failure, caches: context.caches, services, samples, outages };
      });
      return [objective, groups];
    });
}

async function marginOf(
  input: MarginInputRow,
  { metric }: Objective,
  groups: readonly SearchedGroup[],
  simulate: SimulateChallenge,
): Promise<Margin> {
  const mayLengthen = METRICS.Scenario.find(metric)?.onlyAfterFailure === true;
  const samplesAt = (value: number, some: readonly SearchedGroup[]): Promise<MarginSample[]> =>
    simulate(
      { input, value, mayLengthen },
      some.flatMap(({ samples }) => samples.map(({ replication }) => replication)),
    );
  const read = async (group: SearchedGroup, value: number): Promise<MarginPoint> => ({
    ...readingOf(group, await samplesAt(value, [group])),
    value,
  });
  let ranked = groups
    .filter(({ outages }) =>
      outages.some((one) => input.tookPart(one) || input.canAffect?.(one.run) !== false),
    )
    .map((group) => ({ ...group, ...rangeOf(input, group) }))
    .sort((a, b) => a.estimate - b.estimate || b.start.used - a.start.used);
  const worstMiss = async (value: number) => {
    for (let from = 0, to = FIRST_BATCH; from < ranked.length; from = to, to *= 3) {
      const batch = ranked.slice(from, to);
      await samplesAt(value, batch);
      const points = await Promise.all(
        batch.map(async (group) => ({ group, point: await read(group, value) })),
      );
      const [worst] = points
        .filter(({ point }) => !point.holds)
        .sort((a, b) => b.point.used - a.point.used || 0);
      if (worst !== undefined) return worst;
    }
    return undefined;
  };
  const { max } = present(ranked[0], "an input that took part can affect a run");
  for (let missed: MarginPoint | undefined; ; ) {
    const group = present(ranked[0], "the ranking keeps its groups");
    const { holdsAt, missedAt } = await findLimit(
      { ...group, unit: input.unit, step: input.step, missed, max },
      (value) => read(group, value),
    );
    assert(missed === undefined || holdsAt < missed.value, "each search lowers the limit");
    const other = holdsAt === input.value ? undefined : await worstMiss(holdsAt);
    if (other === undefined) {
      const failure = missedAt === null ? null : group.failure;
      return { ...plain(input), holdsAt, missedAt, failure, used: usedOf(input, holdsAt) };
    }
    missed = other.point;
    ranked = [other.group, ...ranked.filter((one) => one !== other.group)];
  }
}

/** Assumes that the harm grows in proportion to the length of the outage. */
function rangeOf(
  input: MarginInputRow,
  group: SearchedGroup,
): { start: MarginPoint; estimate: number; max: number } {
  const start = { ...readingOf(group, group.samples), value: input.value };
  const [outage] = group.outages.filter(input.tookPart).sort((a, b) => b.seconds - a.seconds);
  if (outage === undefined) return { start, estimate: Number.MAX_VALUE, max: input.value };
  const allowed =
    start.used > 0 && outage.seconds > 0
      ? Math.min(outage.seconds / start.used, SECONDS_MAX)
      : SECONDS_UNKNOWN;
  const valueFor = (seconds: number): number => input.estimate?.(outage, seconds) ?? input.value + seconds;
  // A loss of data does not depend on the phase of a timer.
  const spare = (allowed - outage.seconds) * (outage.losses.size > 0 ? 1 : AIM);
  return { start, estimate: valueFor(spare), max: input.max ?? valueFor(REACH * allowed) };
}

/** The longest outage that is aimed at, and the one to aim at if the harm says nothing about it. */
const [SECONDS_MAX, SECONDS_UNKNOWN] = [3 * 86_400, 900];

function usedOf({ unit, value, offset = 0 }: MarginInputRow, holdsAt: number): number {
  if (holdsAt === value) return 1;
  const used = unit === "share" && value === 0 ? 1 - holdsAt : (value + offset) / (holdsAt + offset);
  return Number(used.toFixed(4));
}

function plain({ input, of, field, unit, value, isAssumed }: MarginInputRow): InputValue {
  return { input, of, field, unit, value, isAssumed };
}

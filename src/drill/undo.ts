/**
 * The end of a drill. The runs can leave a failure in place for ever, but people have to undo it, and they may abort
 * before the model's recovery. What follows such an undo is its result, and says nothing about the model.
 */
import { present } from "../base/assert.ts";
import { MINUTE, type Micros } from "../base/units/time.ts";
import type { Exercise } from "../outages/exercises.ts";
import { type ComparedStage, toleranceUs } from "./compare.ts";
import { type Expectation, estimateOf, latestBeginUs } from "./expected.ts";
import { isRestoreDrill } from "./restore-stages.ts";
import { BEGIN, earlierIds, faultText, isAmount, type Observation, type Stage, stageId } from "./stages.ts";

export interface Undo {
  readonly atUs: Micros;
  /** Whether the runs still have the failure at that time. */
  readonly isEarly: boolean;
  /** Whether it also came before the time that the sheet gives. */
  readonly isAbort: boolean;
}

type Runs = Pick<Expectation, "stages" | "runs">;

/** Leaves time to see that nothing else fails. */
const DRILL_MIN_US = 5 * MINUTE;

/** A rule of thumb for how long to wait for something: half as long again as in the slowest run, in whole minutes. */
export function patienceUs(slowestUs: Micros): Micros {
  return Math.ceil((1.5 * slowestUs) / MINUTE) * MINUTE;
}

/** Returns the time by which everything that ends in the runs is overdue. */
export function overdueUs({ runs }: Runs): Micros {
  const stages = runs.flatMap((run) => [...run.values()]).filter(({ kind }) => kind !== "dataLoss");
  const lastUs = stages.reduce(
    (us, { id, kind, atUs = 0 }) =>
      Math.max(us, atUs + (kind === "recovery" ? 0 : latestBeginUs({ runs }, id))),
    0,
  );
  return Math.max(DRILL_MIN_US, patienceUs(lastUs));
}

/** Gives each failure that the runs do not repair a stage in which people undo it. */
export function withPlannedUndo(expectation: Expectation, exercise: Exercise): Expectation {
  const atUs = overdueUs(expectation);
  const planned = [exercise, ...(exercise.later ?? [])].flatMap((one): [string, Stage][] => {
    const of = one === exercise ? "" : one.name;
    const id = stageId("repair", of);
    if (one.failure === undefined || isRestoreDrill(one) || expectation.stages.has(id)) return [];
    const text = `until ${faultText(one.failure.name, exercise)} is undone`;
    return [[id, { id, kind: "repair", of, text, after: BEGIN, atUs, isPlanned: true }]];
  });
  return {
    ...expectation,
    stages: new Map([...expectation.stages, ...planned]),
    runs: expectation.runs.map((run) => new Map([...run, ...planned])),
  };
}

/** Returns the first early undo, or else the first. `inferredUs` is what the cluster's events show for the first failure. */
export function undoOf(
  expectation: Runs,
  observations: readonly Observation[],
  inferredUs?: Micros,
): Undo | undefined {
  const undos = [...expectation.stages.values()].flatMap(({ id, kind, of, isPlanned }): Undo | [] => {
    const atUs = observations.find((one) => one.id === id)?.atUs ?? (of === "" ? inferredUs : undefined);
    if (kind !== "repair" || atUs === undefined) return [];
    const { minUs } = present(estimateOf(expectation, id), "a repair has a time");
    const isAbort = atUs < minUs - toleranceUs(minUs);
    return { atUs, isEarly: isAbort || isPlanned === true, isAbort };
  });
  return undos.sort((a, b) => Number(b.isEarly) - Number(a.isEarly) || a.atUs - b.atUs)[0];
}

/** After an early undo, a stage differs only if it was overdue before. The way back is still compared. */
export function comparedUntil(
  undo: Undo | undefined,
  rows: readonly ComparedStage[],
  expectation: Runs,
): readonly ComparedStage[] {
  if (undo?.isEarly !== true) return rows;
  const observed = new Map(rows.map((row) => [row.stage.id, row.observed]));
  const stageOf = (id: string): Stage | undefined => observed.get(id) ?? expectation.stages.get(id);
  return rows.map((row) => {
    const { stage, from, expected, result } = row;
    const isWayBack = [stage.id, ...earlierIds(stage, stageOf)].some((id) => stageOf(id)?.kind === "repair");
    if (isWayBack || result === "given" || (result === "agrees" && row.measuredUs === undefined)) return row;
    const { measuredUs: _, differenceUs: __, sizeUs: ___, ...rest } = row;
    const excused = { ...rest, result: "after the undo" } as const;
    if (stage.kind === "dataLoss") {
      const isLess = (row.observed?.openAtUs ?? row.measuredUs ?? -1) < (expected?.minUs ?? 0);
      return isLess && precedesFailover(undo, stage, observed, expectation) ? excused : row;
    }
    const beginsUs = isAmount(stage) ? latestBeginUs(expectation, stage.id) : 0;
    const endUs = beginsUs + (row.observed?.atUs ?? Infinity);
    if (endUs < undo.atUs) return row;
    const fromUs = observed.get(from)?.atUs ?? estimateOf(expectation, from)?.maxUs ?? beginsUs;
    const isEndless = expectation.runs.some(
      (run) => run.has(stage.id) && run.get(stage.id)?.atUs === undefined,
    );
    const takesUs = expected && !isEndless ? expected.maxUs : Infinity;
    if (fromUs + takesUs + toleranceUs(takesUs) >= undo.atUs) return excused;
    return isAmount(stage) || row.observed?.atUs === undefined ? row : { ...rest, result: "not reached" };
  });
}

/** Whether the harm of `stage`, which was measured as `us`, could have been greater without the undo. */
export function isCutShort(
  undo: Undo,
  stage: Stage,
  us: Micros,
  observed: ReadonlyMap<string, Observation | undefined>,
  expectation: Runs,
): boolean {
  if (stage.kind === "dataLoss") return undo.isEarly && precedesFailover(undo, stage, observed, expectation);
  // No harm proves little before Kubernetes has reacted.
  if (us === 0 && undo.isEarly && undo.atUs < (estimateOf(expectation, "detection")?.minUs ?? 0)) return true;
  if (latestBeginUs(expectation, stage.id) + us < undo.atUs) return false;
  const simulated = expectation.runs.flatMap((run) => run.get(stage.id) ?? []);
  // A failover that outlasts a short failure takes its own time, and an outage that the repair causes follows it anyway.
  const outlastsRepair = ({ kind, atUs = Infinity, beginsUs = 0 }: Stage): boolean =>
    atUs + (kind === "recovery" ? 0 : beginsUs) >= undo.atUs - toleranceUs(undo.atUs);
  return undo.isEarly || simulated.some(({ needsRepair }) => needsRepair) || !simulated.some(outlastsRepair);
}

/** A store loses writes when another copy takes over. etcd, whose writes have no stage, does so at a step of a runbook. */
function precedesFailover(
  undo: Undo,
  { of }: Stage,
  observed: ReadonlyMap<string, Observation | undefined>,
  expectation: Runs,
): boolean {
  const id = stageId("writes", of);
  if (!expectation.stages.has(id)) return skipsSteps(undo, observed, expectation);
  const expectedUs = estimateOf(expectation, id)?.maxUs;
  if (expectedUs === undefined) return false;
  return latestBeginUs(expectation, id) + (observed.get(id)?.atUs ?? expectedUs) >= undo.atUs;
}

/** Whether the drill was aborted before a step of a runbook that the runs do before the repair. */
export function skipsSteps(
  undo: Undo,
  observed: ReadonlyMap<string, Observation | undefined>,
  expectation: Runs,
): boolean {
  const repairUs = estimateOf(expectation, "repair")?.minUs ?? Infinity;
  return (
    undo.isAbort &&
    [...expectation.stages.values()].some(
      ({ id, kind, atUs = Infinity }) =>
        kind === "step" && atUs < repairUs && (observed.get(id)?.atUs ?? Infinity) >= undo.atUs,
    )
  );
}

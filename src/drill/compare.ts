/**
 * Compares observed stages with simulated ones. Each stage is compared by its own length, so that one delay does not
 * make everything after it differ too. If the stage before it was not observed, the two are compared together.
 */
import { type Micros, SECOND } from "../base/units/time.ts";
import { type Estimate, type Expectation, estimateOf } from "./expected.ts";
import {
  BEGIN,
  COARSE_US,
  earlierIds,
  isAmount,
  isClusterStage,
  isPodStage,
  type Observation,
  type Stage,
} from "./stages.ts";

export type StageResult =
  | "agrees"
  | "longer"
  | "shorter"
  /** It ended in reality, but in no run. */
  | "not expected"
  /** It ended in every run, but is known not to have ended in reality. */
  | "not reached"
  | "not observed"
  /** The failure was undone early, before the stage was due. */
  | "after the undo"
  /** It is a circumstance of the drill, which the model does not predict. */
  | "given";

export interface ComparedStage {
  readonly stage: Stage;
  readonly observed?: Observation;
  /** The id of the stage from whose end `expected` and `measuredUs` count. */
  readonly from: string;
  readonly expected: Estimate | undefined;
  readonly expectedAtUs: Micros | undefined;
  readonly measuredUs?: Micros;
  readonly differenceUs?: Micros;
  /** How much of the difference is not the consequence of an earlier stage. */
  readonly sizeUs?: Micros;
  /** Set if it differs by less than clock times without seconds can. It is then no measurement of an input. */
  readonly isWithinResolution?: true;
  readonly result: StageResult;
}

type Runs = Pick<Expectation, "stages" | "runs" | "rank" | "slowestIds">;

/** `wanted` are listed even if they were not observed. */
export function compareStages(
  expectation: Runs,
  observations: readonly Observation[],
  wanted: readonly Stage[],
): ComparedStage[] {
  const observed = new Map(observations.map((one) => [one.id, one]));
  const stages = new Map([...wanted, ...observations].map((stage) => [stage.id, stage]));
  return [...stages.values()].map((stage): ComparedStage => {
    const { id, after } = stage;
    const own = observed.get(id);
    const expectedAtUs = estimateOf(expectation, id)?.expectedUs;
    const base = { stage, from: after, expected: estimateOf(expectation, id, after), expectedAtUs };
    if (own === undefined) return { ...base, result: "not observed" };
    const { from, fromUs } = referenceOf(own, observed, expectation);
    const expected = estimateOf(expectation, id, from);
    const lengthUs = own.takesUs ?? (own.atUs === undefined ? undefined : own.atUs - fromUs);
    if (lengthUs === undefined)
      return { ...base, observed: own, result: openResult(own, fromUs, expected, expectation) };
    // A truncated timestamp can precede a precise one of the same second.
    const measuredUs = isPodStage(stage.kind) ? Math.max(0, lengthUs) : lengthUs;
    const row = { ...base, observed: own, from, expected, measuredUs };
    if (stage.kind === "repair" || stage.kind === "nodesBack") return { ...row, result: "given" };
    if (expected === undefined) return { ...row, result: "not expected" };
    const differenceUs = measuredUs - expected.expectedUs;
    const isCoarse =
      own.takesUs === undefined && (own.coarseLine ?? observed.get(from)?.coarseLine) !== undefined;
    if (isCoarse && measuredUs > expected.minUs - COARSE_US && measuredUs < expected.maxUs + COARSE_US)
      return { ...row, differenceUs, isWithinResolution: true, result: "agrees" };
    const readings = [{ us: measuredUs, expected }, ...sinceReturn(own, fromUs, observed, expectation)];
    const agrees =
      readings.some((one) => isWithin(one.us, one.expected, stage)) ||
      fitsAnotherOrder(measuredUs, id, from, expectation);
    const sizeUs = Math.min(...readings.map((one) => Math.abs(one.us - one.expected.expectedUs)));
    return {
      ...row,
      differenceUs,
      sizeUs,
      result: agrees ? "agrees" : differenceUs > 0 ? "longer" : "shorter",
    };
  });
}

function referenceOf(own: Observation, observed: ReadonlyMap<string, Observation>, expectation: Runs) {
  const isExpected = (fromId?: string): boolean => estimateOf(expectation, own.id, fromId) !== undefined;
  const from =
    earlierIds(own, (id) => observed.get(id) ?? expectation.stages.get(id)).find(
      (id) =>
        own.takesUs !== undefined ||
        (observed.get(id)?.atUs !== undefined && (isExpected(id) || !isExpected())),
    ) ?? BEGIN;
  return { from, fromUs: observed.get(from)?.atUs ?? 0 };
}

function openResult(
  own: Observation,
  fromUs: Micros,
  expected: Estimate | undefined,
  { runs }: Runs,
): StageResult {
  const { openAtUs, id } = own;
  if (openAtUs === undefined) return "not observed";
  if (expected === undefined || runs.some((run) => run.get(id)?.atUs === undefined)) return "agrees";
  return openAtUs - fromUs > expected.maxUs + clusterToleranceUs(expected.maxUs)
    ? "not reached"
    : "not observed";
}

/** A pod that waits for its node ends at the same time, however early or late its wait began. */
function sinceReturn(
  own: Observation,
  fromUs: Micros,
  observed: ReadonlyMap<string, Observation>,
  runs: Runs,
) {
  const { atUs = 0, kind, id } = own;
  const backUs = observed.get("nodesBack")?.atUs ?? Infinity;
  const expected = estimateOf(runs, id, "nodesBack");
  const spansReturn = (kind === "scheduling" || kind === "start") && fromUs < backUs && backUs <= atUs;
  return spansReturn && expected ? [{ us: atUs - backUs, expected }] : [];
}

/** How precisely a person reads a clock, and how much the start of one pod varies. */
const TOLERANCE_MIN_US = 5 * SECOND;
/** The period of a node's Lease and of its volume reports, and the default interval between two NoExecute taints. */
const PERIOD_US = 10 * SECOND;
/** A node fails anywhere in its Lease's period, and the node controller looks at the Lease every 5 s. */
const DETECTION_SPREAD_US = PERIOD_US + 5 * SECOND;

export function toleranceUs(expectedUs: Micros): Micros {
  return Math.max(TOLERANCE_MIN_US, 0.1 * expectedUs);
}

export function clusterToleranceUs(expectedUs: Micros): Micros {
  return Math.min(PERIOD_US, Math.max(TOLERANCE_MIN_US, 0.2 * expectedUs));
}

function isWithin(us: Micros, { expectedUs, medianUs, minUs, maxUs }: Estimate, stage: Stage): boolean {
  // The runs lose the whole lag, whereas a real failure can come just after the copy has caught up.
  if ((us >= minUs || stage.kind === "dataLoss") && us <= maxUs) return true;
  // Harm that no run has is a difference, however small it is.
  if (maxUs === 0 && stage.after === BEGIN && ["dataLoss", "recovery", "outage"].includes(stage.kind))
    return false;
  const differenceUs = Math.min(Math.abs(us - medianUs), Math.abs(us - expectedUs));
  if (stage.kind === "dataLoss") return differenceUs <= Math.max(SECOND, 0.1 * medianUs);
  if (!isClusterStage(stage)) return differenceUs <= toleranceUs(medianUs);
  // A few runs can all lie at one end of the spread, and the drill at the other.
  if (stage.kind === "detection" && Math.max(us, maxUs) - Math.min(us, minUs) <= DETECTION_SPREAD_US)
    return true;
  if (stage.kind === "detection" || stage.hasVolume) return differenceUs <= PERIOD_US;
  return differenceUs <= clusterToleranceUs(medianUs);
}

/** The nodes of a zone are tainted one by one, in a random order. */
function fitsAnotherOrder(us: Micros, id: string, from: string, { runs }: Runs): boolean {
  return runs.some((run) => {
    const [firstUs, lastUs] = run.get(id)?.inAnyOrderUs ?? [Infinity, 0];
    const atUs = (run.get(from)?.atUs ?? 0) + us;
    return atUs >= firstUs - PERIOD_US && atUs <= lastUs + PERIOD_US;
  });
}

/** Returns the stages that differ: first those that failed, and then by the size of the difference. */
export function differences(rows: readonly ComparedStage[]): ComparedStage[] {
  const results = new Map(rows.map(({ stage, result }) => [stage.id, result]));
  const sizeOf = ({ observed, sizeUs = 0 }: ComparedStage): number =>
    observed?.openAtUs === Infinity ? Number.MAX_VALUE : sizeUs;
  const differing = rows.filter(({ result, stage }) =>
    result === "not expected" || result === "not reached"
      ? results.get(stage.after) !== result
      : result === "longer" || result === "shorter",
  );
  // These count from the beginning, so they repeat the delays of a runbook.
  const hasManual = differing.some(({ stage }) =>
    ["trigger", "decision", "backup", "step"].includes(stage.kind),
  );
  const repeats = ({ stage }: ComparedStage): number =>
    Number(hasManual && (isAmount(stage) || stage.kind === "detection"));
  return differing.sort((a, b) => repeats(a) - repeats(b) || sizeOf(b) - sizeOf(a));
}

/**
 * Applies `--each-failure`, which replaces a scenario's failures with the standard ones of its topology. It keeps those for which
 * no standard failure can stand: damaged data, and a failure with a way back.
 */

import { present } from "../base/assert.ts";
import { distinctFailureName, partsOfName, standardName } from "../base/failures/occurrence-names.ts";
import type { FailureTarget } from "../base/failures/targets.ts";
import { durationText } from "../base/units/duration-text.ts";
import { sortTexts } from "../base/units/lists.ts";
import { HOUR, type Micros } from "../base/units/time.ts";
import { lastRepairUs } from "../cluster/failures/failure-times.ts";
import { BEFORE_FAILURE_US, settlingUs, withoutRunbooks } from "../cluster/horizon/settling.ts";
import { type FailureModel, statedDuration } from "../cluster/model/failures.ts";
import type { Model, ScenarioModel } from "../cluster/model/model.ts";
import { type Simulated, simulatedUntil } from "../cluster/simulate.ts";
import { mean } from "../engine/variates.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { eachFailureWarnings } from "../experiments/input/each-failure-warning.ts";
import type { OpenedScenario, ValidatedScenario } from "../experiments/input/open-scenario.ts";
import { deliverSignals } from "../experiments/runner/pool.ts";
import { registryFor } from "../experiments/runner/simulate-cluster.ts";
import { publishedRates, withRates } from "../scenario/compile/failures.ts";
import { classifyFailure } from "../scenario/failure-classes.ts";
import { unfencedReturnsIn } from "../simplifications/shared/unfenced-returns.ts";
import { type NodesBeforeFailure, stateOf } from "./equivalent-machines.ts";
import { placementOf, type RunBeforeFailure } from "./selected-machines.ts";
import { failuresBeforeReturningSteps } from "./slow-runbooks.ts";
import { type Rates, type StandardFailure, standardFailures } from "./standard-failures.ts";
import type { Survival } from "./survivals.ts";
import { waysBackIn } from "./way-back.ts";

/** With more different failures, only a selection of the nodes and racks is tried. */
const EXHAUSTIVE_MAX = 200;
/** This leaves room for each of 5,000 nodes and their racks, which is the size that Kubernetes supports. */
const FAILURES_MAX = 10_000;
const RUNS_PER_FAILURE = 3;

/** `recompile` compiles the scenario again with another horizon. */
export async function withEachFailure(
  valid: ValidatedScenario,
  { parsed, options, isComparedWithClusters, omitsMachines }: OpenedScenario,
  recompile: (horizonUs: Micros) => Promise<ValidatedScenario>,
): Promise<ValidatedScenario> {
  const { model: written } = valid.compiled;
  const atUs = injectionUs(written);
  const repaired = failuresWithWayBack(written);
  const damages = listedDamages(written);
  const kept = [...repaired, ...damages];
  const settledUs = [
    ...repaired.map((failure) => lastRepairUs(failure) + settlingUs(written, failure)),
    ...damages.map(
      (failure) => injectionUs({ ...written, failures: [failure] }) + settlingUs(written, failure),
    ),
  ];
  const horizonUs = options.horizon ?? Math.max(fittingHorizonUs(written, atUs), ...settledUs);
  if (horizonUs <= atUs)
    throw new BadInput([
      `--horizon: expected more than ${durationText(atUs)}, when --each-failure injects the failures, got ${durationText(horizonUs)}`,
    ]);
  const earlyEnd = options.horizon === undefined ? earlyEndOf(written, atUs, horizonUs) : undefined;
  const { compiled, ...rest } = horizonUs === written.horizonUs ? valid : await recompile(horizonUs);
  const ownTurns = Math.max(1, written.failures.filter(({ separateRuns }) => separateRuns).length);
  const ownRounds = parsed.scenario.spec.replications && valid.compiled.replications / ownTurns;
  const rounds = options.replications ?? ownRounds ?? RUNS_PER_FAILURE;
  const standard = await failuresToTry(compiled, {
    atUs,
    rounds,
    usesPublished: options.publishedRates === true,
    losesOnlyCluster: isComparedWithClusters === true,
    omitsMachines: omitsMachines === true,
  });
  const tried = new Set(standard.map(keyOf));
  // Without these, the yearly availability would be too high.
  const further = written.failures.flatMap((failure): FailureModel | [] => {
    const rates = ratesOf(failure);
    if (rates === undefined || isTried(failure, tried)) return [];
    return {
      ...failure,
      occurrence: { kind: "at", timesUs: [atUs] },
      separateRuns: true,
      ...withRates(rates),
    };
  });
  const listed = new Set(written.failures.map(keyOf));
  const asked = [
    ...valid.objectives.flatMap(({ under = [] }) => under),
    ...(written.requirements?.recoverFrom ?? []),
  ];
  const drains = asked.includes("anyDrain") ? drainsLike(standard) : [];
  const failures = [
    ...[...standard, ...drains].map(
      (one): FailureModel => (listed.has(keyOf(one)) ? one : { ...one, isUnlisted: true }),
    ),
    ...further,
    ...kept,
  ];
  const isRepeated = (failure: FailureModel): boolean =>
    kept.some(({ name }) => name === failure.name) ||
    (isFitted(written, atUs) && failure.repairUs === undefined && isTried(failure, tried));
  const droppedNames = (kind: FailureModel["occurrence"]["kind"]): string[] =>
    written.failures.flatMap((failure) =>
      ratesOf(failure) === undefined && failure.occurrence.kind === kind && !isRepeated(failure)
        ? failure.name
        : [],
    );
  const endUs = earlyEnd?.fromUs ?? horizonUs;
  const movesHorizon = endUs !== written.horizonUs && !(earlyEnd && isFitted(written, atUs));
  const warnings = eachFailureWarnings(parsed.file, {
    replaced: droppedNames("at"),
    dropsProviderOutage:
      written.providerOutage === undefined && written.failures.some(({ provider }) => provider),
    withoutRepairTime: droppedNames("random"),
    ...(movesHorizon && {
      horizon: { endUs, statedUs: written.horizonUs, waitsForRunbooks: earlyEnd !== undefined },
    }),
  });
  return {
    ...rest,
    compiled: {
      ...compiled,
      model: { ...compiled.model, failures, ...(earlyEnd && { earlyEnd }) },
      replications: rounds * failures.length,
      wantedReplications: rounds,
      countsRounds: true,
      assumptions: compiled.assumptions?.filter(({ field }) => field !== "failures") ?? [],
    },
    warnings: [...rest.warnings, ...warnings],
  };
}

/**
 * The standard failures are never repaired, so they try only half of a runbook. A listed failure therefore keeps runs of its own
 * if further steps follow its repair, or if that brings back a store that nothing has fenced. It occurs once and lasts for a fixed time,
 * so that a witness can state it.
 */
function failuresWithWayBack(model: Model): FailureModel[] {
  const names = new Set([
    ...waysBackIn(model).flatMap(({ failures }) => failures),
    ...failuresBeforeReturningSteps(model),
    ...unfencedReturnsIn(model).map(({ failure }) => failure),
  ]);
  return model.failures.flatMap((failure): FailureModel | [] => {
    const { name, occurrence } = failure;
    const duration = statedDuration(failure);
    if (!names.has(name) || duration === undefined || occurrence.kind !== "at") return [];
    return {
      ...failure,
      occurrence: { kind: "at", timesUs: occurrence.timesUs.slice(0, 1) },
      repairUs: { kind: "constant", value: Math.round(mean(duration)) },
      separateRuns: true,
    };
  });
}

/** One with rates is left out here, because it is kept like any other failure that has them. */
function listedDamages({ failures }: Model): FailureModel[] {
  return failures.flatMap((failure): FailureModel | [] =>
    failure.damage !== undefined && failure.occurrence.kind === "at" && ratesOf(failure) === undefined
      ? { ...failure, separateRuns: true }
      : [],
  );
}

/** Drains the nodes that the standard failures lose. A drain does not have the rates of a loss. */
export function drainsLike(standard: readonly FailureModel[]): FailureModel[] {
  return standard.flatMap(({ expected: _rates, repairUs: _repair, ...loss }): FailureModel | [] => {
    if (loss.targets[0]?.kind !== "node") return [];
    const parts = present(partsOfName(loss.name), "a standard failure has a standard name");
    return { ...loss, kind: "drain", name: standardName({ ...parts, state: "drained" }) };
  });
}

/** The file's first failure shows when its author expects the cluster to be settled, and its manual actions follow it. */
export function injectionUs({ failures, warmUpUs, horizonUs }: Model): Micros {
  const firstUs = failures
    .flatMap(({ occurrence }) => (occurrence.kind === "at" ? occurrence.timesUs : []))
    .reduce((min, atUs) => (atUs > warmUpUs ? Math.min(min, atUs) : min), horizonUs);
  return firstUs < horizonUs ? firstUs : warmUpUs + BEFORE_FAILURE_US;
}

/** A file with random failures has a long horizon in order to meet them, which is not needed here. */
export function fittingHorizonUs(model: Model, atUs: Micros): Micros {
  const { failures, horizonUs } = model;
  const hasRandom = failures.some(({ occurrence }) => occurrence.kind === "random");
  return Math.max(atUs + settlingUs(model), hasRandom ? Math.min(horizonUs, atUs + HOUR) : horizonUs);
}

/** Whether the horizon is exactly the time to settle, as in a file that a plan wrote. It then asks for nothing more. */
function isFitted(model: Model, atUs: Micros): boolean {
  return model.horizonUs === atUs + settlingUs(model);
}

/** A failure that triggers no runbook is simulated for as long as it would be in a file without runbooks. */
function earlyEndOf(model: Model, atUs: Micros, horizonUs: Micros): Model["earlyEnd"] {
  const unaided = withoutRunbooks(model);
  const fromUs = fittingHorizonUs(isFitted(model, atUs) ? { ...unaided, horizonUs: 0 } : unaided, atUs);
  return fromUs < horizonUs && model.finishJobs !== true
    ? { fromUs, quietUs: settlingUs(unaided) }
    : undefined;
}

export interface EachFailureOptions {
  readonly atUs: Micros;
  /** The number of runs of each failure. */
  readonly rounds: number;
  /** Whether a failure without rates in the scenario gets the published ones. */
  readonly usesPublished?: boolean;
  /** Whether the loss of a cluster is tried even if there is no other. */
  readonly losesOnlyCluster?: boolean;
  readonly omitsMachines?: boolean;
  /** The number of different failures up to which all are tried. */
  readonly exhaustiveMax?: number;
  /** If set, only these losses are tried, and there is no limit on their number. */
  readonly survive?: readonly Survival[];
}

/**
 * Returns the standard failures, which take turns. Equivalent machines are merged, for which each round is simulated
 * until `atUs`.
 */
export async function failuresToTry(
  { model, policies }: Pick<ScenarioModel, "model" | "policies">,
  {
    atUs,
    rounds,
    usesPublished = false,
    losesOnlyCluster = false,
    omitsMachines = false,
    exhaustiveMax = EXHAUSTIVE_MAX,
    survive,
  }: EachFailureOptions,
): Promise<FailureModel[]> {
  const lenders = Map.groupBy(model.failures, keyOf);
  const lentTo = (failure: TargetedFailure): Rates[] =>
    lenders.get(keyOf(failure))?.flatMap((one) => ratesOf(one) ?? []) ?? [];
  const listOf = (
    states: readonly NodesBeforeFailure[],
    placements?: readonly RunBeforeFailure[],
  ): StandardFailure[] => {
    const ratesOfLoss = (target: FailureTarget): Rates[] => lentTo({ kind: "power", targets: [target] });
    const losesClusters = model.clusters !== undefined || losesOnlyCluster;
    return standardFailures(model, states, ratesOfLoss, losesClusters, placements).filter((one) =>
      survive ? isLossOf(one, survive, model) : one.isRedundant !== true || lentTo(one).length > 0,
    );
  };
  const needsStates = survive?.some((one) => one === "anyNode" || one === "anyRack") ?? !omitsMachines;
  const ofEachRun = async <Value>(
    read: (simulated: Simulated, policy: string) => Value,
  ): Promise<Value[]> => {
    const values: Value[] = [];
    for (const policy of needsStates ? policies : []) {
      const registry = await registryFor(policy);
      for (let round = 0; round < rounds; round++) {
        await deliverSignals();
        values.push(
          read(simulatedUntil({ ...model, failures: [] }, policy, round, atUs, registry), policy.name),
        );
      }
    }
    return values;
  };
  // Too many centres are refused before anything is simulated.
  if (survive === undefined) checkCount(listOf([]));
  const states = await ofEachRun(stateOf);
  let standard = listOf(states);
  if (survive === undefined && standard.length > exhaustiveMax) {
    const selected = listOf(states, await ofEachRun(placementOf));
    if (selected.length < standard.length) standard = selected;
    checkCount(standard);
  }
  const uses = new Map<string, number>();
  return standard.flatMap(({ name, byState, isRedundant: _, ...failure }) => {
    const lent = lentTo(failure);
    const published = usesPublished ? publishedRates(failure) : undefined;
    // Two entries for one target are two causes of its failure, and each has a row.
    return (lent.length > 0 ? lent : [published]).map((rates): FailureModel => {
      const use = (uses.get(name) ?? 0) + 1;
      uses.set(name, use);
      const ofPolicy = (index: number) => byState?.slice(index * rounds, (index + 1) * rounds) ?? [];
      return {
        ...failure,
        name: distinctFailureName(name, use),
        occurrence: { kind: "at", timesUs: [atUs] },
        separateRuns: true,
        ...(byState && { targetByRound: new Map(policies.map((one, index) => [one.name, ofPolicy(index)])) }),
        ...(rates && withRates(rates)),
      };
    });
  });
}

function checkCount({ length }: readonly StandardFailure[]): void {
  if (length <= FAILURES_MAX) return;
  throw new BadInput([
    `--each-failure: expected at most ${FAILURES_MAX} different failures, got ${length} or more; choose some in spec.failures, with separateRuns: true`,
  ]);
}

function isLossOf(
  { name, kind, targets }: StandardFailure,
  survive: readonly Survival[],
  { topology }: Model,
): boolean {
  const { classes } = classifyFailure(
    { name, kind, targets, occurrence: { kind: "at", timesUs: [] } },
    topology,
  );
  // The loss of a site with one centre is listed twice.
  const isRepeated =
    targets[0]?.kind === (survive.includes("anyCentre") ? "site" : "centre") && classes.length > 1;
  return !isRepeated && survive.some((one) => classes.includes(one));
}

type TargetedFailure = Pick<FailureModel, "kind" | "targets">;

export function keyOf({ kind, targets }: TargetedFailure): string {
  return `${kind} ${sortTexts(targets.map((target) => JSON.stringify(target)))}`;
}

/** Whether the failure is one of the standard ones. The loss of any node or rack is, through an equivalent one. */
function isTried(failure: TargetedFailure, tried: ReadonlySet<string>): boolean {
  const isMachine = ({ kind }: FailureTarget): boolean => kind === "node" || kind === "rack";
  const { kind, targets } = failure;
  return tried.has(keyOf(failure)) || (kind === "power" && targets.length === 1 && targets.every(isMachine));
}

function ratesOf({ expected, occurrence, repairUs }: FailureModel): Rates | undefined {
  if (occurrence.kind !== "random" || repairUs === undefined) return expected;
  return { timeToFailureUs: occurrence.timeToFailureUs, repairUs };
}

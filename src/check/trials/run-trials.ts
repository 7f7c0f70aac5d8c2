/** Runs the trials of one group of workloads, in a worker. docs/concepts/check.md explains the method. */
import { detectAll, RULES } from "../rules/list.ts";
import { type Change, withConditions, withSlowStarts } from "../timings/other-ends.ts";
import { openTimingsOf } from "../timings/ranges.ts";
import {
  bestPlacement,
  concentratedPlacements,
  type Level,
  SAMPLES,
  type StartingPlacement,
  sampledPlacements,
  signatureOf,
} from "./placement.ts";
import { rollsOut } from "./plans.ts";
import { coverageOf, setupOf, type TrialSetup } from "./setup.ts";
import { Simulator } from "./simulator.ts";
import { type Evidence, merged, Trials } from "./trials.ts";
import { coversServices, findingId, type Symptom, type TrialJob, type TrialResults } from "./types.ts";

/** `part` counts from 0 to `job.parts - 1`. The first two parts are the drains and the rollouts. */
export function runTrials(job: TrialJob, part: number, simulator = new Simulator(job)): TrialResults {
  const setup = setupOf(job, simulator);
  const best = bestPlacement(setup, simulator);
  const trials = new Trials(setup, simulator);
  const isMine = (task: number): boolean => task % job.parts === part;
  const zones = setup.zones.filter((_, index) => isMine(index + 2));
  const failures = job.scope === "quota" ? [] : [trials.failures(best, zones)];
  const change = (kind: Change["kind"], usual: Evidence): Change => ({
    setup,
    simulator,
    placement: best,
    kind,
    usual,
  });
  const changes = [
    ...(job.scope !== "quota" && isMine(0) ? [change("drain", upgrades(job, trials, best))] : []),
    ...(isMine(1) ? [change("rollout", rollouts(trials, best))] : []),
    ...(isMine(1) && coversServices(job) ? [change("spotInterruption", trials.spotInterruption(best))] : []),
  ];
  const slow = merged(coversServices(job) ? changes.map(withSlowStarts) : []);
  const onBest = merged([
    ...failures,
    ...changes.map((one) => (coversServices(job) ? withConditions(one) : one.usual)),
    { symptoms: slow.symptoms, observations: [] },
  ]);
  const evidence =
    job.scope === "sampled" ? withOtherPlacements(setup, simulator, trials, best, onBest) : onBest;
  const atStart = part === 0 ? detectAll((detect) => detect.atStart?.(setup)) : [];
  const own =
    isMine(1) && coversServices(job)
      ? detectAll(({ inOwnTrials }) => inOwnTrials?.(setup, simulator, best))
      : [];
  const targets = part === 0 && coversServices(job) ? setup.targets : [];
  const workloads = new Set(targets.flatMap(({ backends }) => backends));
  return {
    symptoms: [...atStart, ...evidence.symptoms, ...own],
    observations: evidence.observations,
    verifications: slow.observations,
    openTimings: [...new Set([...workloads].flatMap((one) => openTimingsOf(setup, one)))],
    ...coverageOf(setup, part),
    rolledOut: [...workloads].filter((name) => rollsOut(setup, name)).length,
    runs: simulator.runs,
  };
}

function upgrades(job: TrialJob, trials: Trials, best: StartingPlacement): Evidence {
  const inOrder = trials.drains(best);
  return coversServices(job) ? merged([inOrder, trials.unluckyDrains(best, inOrder)]) : inOrder;
}

function rollouts(trials: Trials, best: StartingPlacement): Evidence {
  const usual = trials.rollouts(best);
  return merged([usual, trials.unluckyRollouts(best, usual)]);
}

/**
 * Adds the weaknesses of the most concentrated placements. A weakness keeps its severity only if no placement is
 * without it. The samples say how likely it is, and never decide whether it is reported.
 */
function withOtherPlacements(
  setup: TrialSetup,
  simulator: Simulator,
  trials: Trials,
  best: StartingPlacement,
  onBest: Evidence,
): Evidence {
  const names = [...setup.workloads.keys()];
  const placements = [best, ...concentratedPlacements(setup, simulator, best)];
  const distinct = [
    ...Map.groupBy(placements, (one) => signatureOf(setup, one, names, ["zone", "node"])).values(),
  ];
  const drainsOn = (placement: StartingPlacement): Evidence => {
    const usual = {
      symptoms: trials.drains(placement).symptoms.filter(dependsOnPlacement),
      observations: [],
    };
    return withConditions({ setup, simulator, placement, kind: "drain", usual });
  };
  const elsewhere = distinct
    .slice(1)
    .flatMap(([one]) => (one ? [merged([trials.failures(one), drainsOn(one)])] : []));
  const tried = [onBest, ...elsewhere];
  // A node can only take down what its zone does too, so by itself it would repeat a finding under another rule.
  const decisive = setup.zones.length > 1 ? "zoneOutage" : "nodeFailure";
  const all = tried.flatMap(({ symptoms }) => symptoms.filter(dependsOnPlacement));
  const suspects = [...Map.groupBy(all, findingId)].filter(([, seen]) =>
    seen.some((one) => one.trial.kind === decisive || onBest.symptoms.includes(one)),
  );
  const samples = suspects.length > 0 ? sampledPlacements(setup, simulator, best) : [];
  const rated = suspects.flatMap(([id, seen]): Symptom[] => {
    const hasWeakness = ({ symptoms }: Evidence): boolean => symptoms.some((one) => findingId(one) === id);
    const weak = alikePlacements(setup, samples, seen[0]?.workloads ?? []).filter(
      ([one]) => one && hasWeakness(trials.outages(one)),
    );
    const likelihood = { placements: weak.flat().length, of: SAMPLES };
    const isUnavoidable =
      tried.every(hasWeakness) && likelihood.placements === SAMPLES && !isPackedByLaunch(setup, best, seen);
    // The other placements only add what bad luck does on top, such as a shared node within the required zone.
    const shown = isUnavoidable ? seen.filter((one) => onBest.symptoms.includes(one)) : seen.map(asAvoidable);
    // A worst case rests on more than the number of pods in each place, which is all that the samples tell apart.
    return shown.map((symptom) => (symptom.isWorstCase ? symptom : { ...symptom, likelihood }));
  });
  const others = onBest.symptoms.filter((symptom) => !dependsOnPlacement(symptom));
  return {
    symptoms: [...withUnluckyStarts(setup, simulator, others), ...rated],
    observations: [...onBest.observations, ...rated],
  };
}

/**
 * Adds the weaknesses that the pods have from the start on some placements. If they start well on the best one, the
 * trials that bring the same weakness about later add nothing.
 */
function withUnluckyStarts(setup: TrialSetup, simulator: Simulator, symptoms: readonly Symptom[]): Symptom[] {
  const unlucky = detectAll(({ atUnluckyStart }) => atUnluckyStart?.(setup, simulator));
  const known = new Set(
    unlucky.filter(({ rule }) => !RULES[rule].detect.atStart?.(setup).length).map(findingId),
  );
  return [...symptoms.filter((symptom) => !known.has(findingId(symptom))), ...unlucky].map((symptom) =>
    RULES[symptom.rule].detect.atUnluckyStart ? asAvoidable(symptom) : symptom,
  );
}

/** Groups the placements that are equivalent for the Services of these workloads. */
function alikePlacements(
  setup: TrialSetup,
  placements: readonly StartingPlacement[],
  workloads: readonly string[],
): StartingPlacement[][] {
  const level: Level = setup.zones.length > 1 ? "zone" : "node";
  const involved = setup.targets.flatMap((target) =>
    target.involved.some((one) => workloads.includes(one)) ? target.involved : [],
  );
  return [
    ...Map.groupBy(placements, (one) => signatureOf(setup, one, [...new Set(involved)], [level])).values(),
  ];
}

/** An autoscaler launches only the nodes that the pods need, so no trial shows that other nodes would keep them apart. */
function isPackedByLaunch(
  { nodes }: TrialSetup,
  { pods }: StartingPlacement,
  [symptom]: readonly Symptom[],
): boolean {
  if (symptom?.rule !== "replicas-not-spread") return false;
  const used = new Set(symptom.workloads.flatMap((name) => pods.get(name) ?? []).map(({ node }) => node));
  return nodes.some(({ name, joinsAtUs }) => joinsAtUs !== undefined && used.has(name));
}

function asAvoidable(symptom: Symptom): Symptom {
  return { ...symptom, severity: "warning", isAvoidable: true };
}

function dependsOnPlacement({ rule }: Symptom): boolean {
  return RULES[rule].dependsOnPlacement === true;
}

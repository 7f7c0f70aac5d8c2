/** Runs each kind of trial on one placement, and has the outcomes diagnosed. */

import type { Trial } from "../../base/check/result.ts";
import type { Micros } from "../../base/units/time.ts";
import { mergedFields } from "../../scenario/init/part.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import { clusterSymptoms, weaknessesOf } from "../detection/weaknesses.ts";
import { RULES } from "../rules/list.ts";
import { isOutage } from "../timings/conditions.ts";
import { sensitivityOf } from "../timings/sensitivity.ts";
import { drainsOf, firstTimeoutUs, periodEndUs } from "./drains.ts";
import { dependsOnDeletionOrder, refusesAtStart, spotTrials, unluckyUpgrades } from "./exposure.ts";
import type { StartingPlacement } from "./placement.ts";
import { inTurn, type PlannedTrial, rollingUpgrade, rollsOut, type TimedTrial } from "./plans.ts";
import { busiestNodes, nodeFailureRuns, nodesToDrain, zonesToFail } from "./pruning.ts";
import { podsAt, type TrialSetup, type TrialTarget } from "./setup.ts";
import type { Simulator, TrialRun } from "./simulator.ts";
import { coversServices, type Observation, type Symptom } from "./types.ts";
import { measureTarget } from "./workers.ts";

const UNLUCKY_DELETIONS =
  "It happens if the ReplicaSet, which picks old pods at random, deletes several in one zone first. The DoNotSchedule constraint then keeps the new pod off the nodes that they have freed.";

export interface Evidence {
  readonly symptoms: readonly Symptom[];
  readonly observations: readonly Observation[];
}

export function merged(all: readonly Evidence[]): Evidence {
  return {
    symptoms: all.flatMap(({ symptoms }) => symptoms),
    observations: all.flatMap(({ observations }) => observations),
  };
}

class Collected implements Evidence {
  readonly symptoms: Symptom[] = [];
  readonly observations: Observation[] = [];
}

export class Trials {
  readonly #setup: TrialSetup;
  readonly #simulator: Simulator;
  readonly #outages = new Map<StartingPlacement, Evidence>();

  constructor(setup: TrialSetup, simulator: Simulator) {
    this.#setup = setup;
    this.#simulator = simulator;
  }

  /** Loses and partitions each of these zones, and loses their nodes. */
  failures(placement: StartingPlacement, zones = this.#setup.zones): Evidence {
    const setup = this.#setup;
    const { job, targets } = setup;
    const found = new Collected();
    const failing = zonesToFail(setup, placement).filter((zone) => zones.includes(zone));
    for (const zone of failing) {
      this.#run(placement, [{ trial: { kind: "zoneOutage", target: zone }, targets }], found);
      if (job.scope !== "capacity")
        this.#run(placement, [{ trial: { kind: "zonePartition", target: zone }, targets }], found);
    }
    const hasOneZone = setup.zones.length < 2;
    if (hasOneZone && job.scope !== "sampled" && !job.exhaustive && zones.length > 0) {
      for (const node of busiestNodes(setup))
        this.#run(placement, [{ trial: { kind: "nodeFailure", target: node }, targets }], found);
    }
    if (job.scope === "capacity") return found;
    const harmed = new Set(
      found.symptoms.flatMap(({ severity, service, involved, trial }) =>
        severity === "info" ? [] : `${service ?? involved} ${trial.target}`,
      ),
    );
    const isAtRisk = (target: TrialTarget, zone: string): boolean =>
      hasOneZone ||
      harmed.has(`${target.service ?? target.involved} ${zone}`) ||
      refusesAtStart(setup, target);
    for (const trials of nodeFailureRuns(setup, placement, zones, isAtRisk))
      this.#run(placement, trials, found);
    return found;
  }

  /** Only the zone outages, or with one zone the node failures. That suffices to tell whether a placement is weak. */
  outages(placement: StartingPlacement): Evidence {
    const known = this.#outages.get(placement);
    if (known !== undefined) return known;
    const setup = this.#setup;
    const found = new Collected();
    for (const target of zonesToFail(setup, placement))
      this.#run(placement, [{ trial: { kind: "zoneOutage", target }, targets: setup.targets }], found);
    const evidence = setup.zones.length < 2 ? this.failures(placement) : found;
    this.#outages.set(placement, evidence);
    return evidence;
  }

  /** Upgrades the nodes. If a drain holds the upgrade up, the nodes after it get runs of their own. */
  drains(placement: StartingPlacement): Evidence {
    const setup = this.#setup;
    const { targets, job } = setup;
    const found = new Collected();
    const nodes = nodesToDrain(setup, placement);
    if (nodes.length === 0) return found;
    const reached = this.#upgrade(rollingUpgrade(setup, placement, nodes), found, firstTimeoutUs);
    const rest = nodes.filter((node) => !reached.has(node));
    const alone = new Collected();
    const planned = (target: string): PlannedTrial => ({ trial: { kind: "drain", target }, targets });
    this.#runAll(placement, (job.exhaustive ? nodes : rest).map(planned), alone);
    // These drains do not give their node back, so only a drain that never ends says something about an upgrade.
    found.symptoms.push(...alone.symptoms.filter(({ rule }) => RULES[rule].isStall));
    if (rest.length === 0 || !coversServices(job)) return found;
    const later = new Collected();
    this.#upgrade(rollingUpgrade(setup, placement, rest, true), later, () => Number.POSITIVE_INFINITY);
    found.symptoms.push(...later.symptoms.filter(({ rule }) => !RULES[rule].isStall));
    found.observations.push(...later.observations);
    return found;
  }

  /** Drains the nodes of each unprotected Service as fast as an upgrade can, unless `known` has an outage at any pace. */
  unluckyDrains(placement: StartingPlacement, known: Evidence): Evidence {
    const outages = known.symptoms.filter((one) => isOutage(one) && one.dependsOnPace !== true);
    const down = new Set(outages.map(({ service }) => service));
    const targets = this.#setup.targets.filter(({ service }) => !down.has(service));
    const found = new Collected();
    for (const trials of unluckyUpgrades(this.#setup, placement, targets))
      this.#runAll(placement, trials, found);
    // The upgrade of all nodes has shown whatever does not depend on the order.
    const symptoms = found.symptoms.filter(({ isWorstCase }) => isWorstCase);
    return { symptoms, observations: symptoms };
  }

  spotInterruption(placement: StartingPlacement): Evidence {
    const found = new Collected();
    this.#runAll(placement, spotTrials(this.#setup, placement), found);
    return found;
  }

  rollouts(placement: StartingPlacement, isWanted: (workload: string) => boolean = () => true): Evidence {
    const setup = this.#setup;
    const pairs = setup.targets.flatMap((target) =>
      target.backends.map((workload) => ({ workload, target })),
    );
    const trials = [...Map.groupBy(pairs, ({ workload }) => workload)]
      .filter(([workload]) => rollsOut(setup, workload) && isWanted(workload))
      .map(
        ([workload, own]): PlannedTrial => ({
          trial: { kind: "rollout", target: workload },
          targets: own.map(({ target }) => target),
        }),
      );
    const found = new Collected();
    this.#runAll(placement, trials, found);
    return found;
  }

  /** Deletes the old pods zone by zone in each rollout that this can block, unless `known` shows that it is stuck. */
  unluckyRollouts(placement: StartingPlacement, known: Evidence): Evidence {
    const stalls = ({ symptoms }: Evidence): Symptom[] => symptoms.filter(({ rule }) => RULES[rule].isStall);
    const stuck = new Set(stalls(known).map(({ trial }) => trial.target));
    const fields = mergedFields(placement.fields, {
      controlPlane: { controllerManager: { deletionTieBreak: "zone" } },
    });
    const isExposed = (one: string): boolean => !stuck.has(one) && dependsOnDeletionOrder(this.#setup, one);
    const symptoms = stalls(this.rollouts({ ...placement, fields }, isExposed)).map(
      (one): Symptom => ({
        ...one,
        why: `${one.why} ${UNLUCKY_DELETIONS}`,
        isWorstCase: true,
        isAvoidable: true,
      }),
    );
    return { symptoms, observations: symptoms };
  }

  /** Observes the drains of an upgrade that begin before `endUs`, and returns their nodes. */
  #upgrade(replay: ScenarioFields, found: Collected, endUs: (run: TrialRun) => Micros): Set<string> {
    const run = this.#simulator.run(this.#simulator.compile(replay));
    const drains = drainsOf(run);
    const lastUs = endUs(run);
    const observed = drains.filter(({ fromUs }) => fromUs < lastUs);
    const targetsOn = targetFinder(this.#setup, run);
    for (const drain of observed) {
      const { node, fromUs } = drain;
      const trial: Trial = { kind: "drain", target: node };
      const byEnd = Map.groupBy(targetsOn(node, fromUs), (target) => periodEndUs(run, drains, drain, target));
      for (const [untilUs, targets] of byEnd)
        this.#observe(run, { trial, targets, fromUs, untilUs, replay }, found);
    }
    return new Set(observed.map(({ node }) => node));
  }

  #runAll(placement: StartingPlacement, trials: readonly PlannedTrial[], found: Collected): void {
    if (this.#setup.job.exhaustive) for (const trial of trials) this.#run(placement, [trial], found);
    else if (trials.length > 0) this.#run(placement, trials, found);
  }

  #run(placement: StartingPlacement, trials: readonly PlannedTrial[], found: Collected): void {
    const plan = inTurn(this.#setup, placement, trials);
    const run = this.#simulator.run(this.#simulator.compile(plan.fields));
    const isOneDrain = trials[0]?.trial.kind === "drain" && trials[0].nodes === undefined;
    const targetsOn = isOneDrain ? targetFinder(this.#setup, run) : undefined;
    for (const timed of plan.trials) {
      this.#observe(
        run,
        targetsOn ? { ...timed, targets: targetsOn(timed.trial.target, timed.fromUs) } : timed,
        found,
      );
    }
  }

  #observe(run: TrialRun, timed: TimedTrial, found: Collected): void {
    const setup = this.#setup;
    const { trial, replay } = timed;
    const outcomes = timed.targets.map((target) => ({ target, figures: measureTarget(run, timed, target) }));
    found.symptoms.push(...clusterSymptoms({ setup, run, timed, outcomes }));
    const isCovered = coversServices(setup.job);
    for (const { target, figures } of outcomes) {
      const { service, involved } = target;
      const observation = { trial, figures, replay, involved, ...(service !== undefined && { service }) };
      if (isCovered) found.observations.push(observation);
      for (const weakness of weaknessesOf({ setup, run, timed, target, figures })) {
        if (isCovered || weakness.needsWholeCluster)
          found.symptoms.push({
            ...observation,
            ...weakness,
            ...sensitivityOf({ setup, run, timed, target, figures }, weakness),
            ...(weakness.isWorstCase && { isAvoidable: true }),
          });
      }
    }
  }
}

/** Returns a function that lists the targets with a pod on a node at a time. */
function targetFinder({ targets }: TrialSetup, run: TrialRun): (node: string, atUs: number) => TrialTarget[] {
  const podsOn = Map.groupBy(run.result.pods, ({ node }) => node);
  const pairs = targets.flatMap((target) => target.involved.map((workload) => ({ workload, target })));
  const byWorkload = Map.groupBy(pairs, ({ workload }) => workload);
  return (node, atUs) => [
    ...new Set(
      podsAt(podsOn.get(node), atUs).flatMap(
        ({ workload }) => byWorkload.get(workload)?.map(({ target }) => target) ?? [],
      ),
    ),
  ];
}

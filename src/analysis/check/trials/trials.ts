/** Runs each kind of trial on one placement, and has the outcomes diagnosed. */

import type { Trial } from "../../../base/check/result.js";
import { parseSubject } from "../../../base/metrics/subject.js";
import { groupedBy } from "../../../base/units/lists.js";
import { clusterSymptoms, weaknessesOf } from "../detection/weaknesses.js";
import { RULES } from "../rules/list.js";
import { measure } from "./measure.js";
import type { Placement } from "./placement.js";
import { inTurn, type PlannedTrial, rollingUpgrade, rollsOut, type TimedTrial } from "./plans.js";
import { busiestNodes, nodeFailureRuns, nodesToDrain, zonesToFail } from "./pruning.js";
import { podsAt, type TrialSetup, type TrialTarget } from "./setup.js";
import type { Simulator, TrialRun } from "./simulator.js";
import { coversServices, type Observation, type Symptom } from "./types.js";

export interface Evidence {
  readonly symptoms: readonly Symptom[];
  readonly observations: readonly Observation[];
}

class Collected implements Evidence {
  readonly symptoms: Symptom[] = [];
  readonly observations: Observation[] = [];
}

export class Trials {
  readonly #setup: TrialSetup;
  readonly #simulator: Simulator;
  readonly #outages = new Map<Placement, Evidence>();

  constructor(setup: TrialSetup, simulator: Simulator) {
    this.#setup = setup;
    this.#simulator = simulator;
  }

  /** Loses and partitions each of these zones, and loses their nodes. */
  failures(placement: Placement, zones = this.#setup.zones): Evidence {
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
      found.symptoms.flatMap(({ severity, service, trial }) =>
        severity === "info" ? [] : `${service} ${trial.target}`,
      ),
    );
    const isAtRisk = ({ service }: TrialTarget, zone: string): boolean =>
      hasOneZone || harmed.has(`${service} ${zone}`);
    for (const trials of nodeFailureRuns(setup, placement, zones, isAtRisk))
      this.#run(placement, trials, found);
    return found;
  }

  /** Only the zone outages, or with one zone the node failures. That suffices to tell whether a placement is weak. */
  outages(placement: Placement): Evidence {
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

  /** Upgrades the nodes one after another. If a drain never ends, the nodes after it are drained in a second run. */
  drains(placement: Placement): Evidence {
    const setup = this.#setup;
    const found = new Collected();
    const nodes = nodesToDrain(setup, placement);
    if (nodes.length === 0) return found;
    const replay = rollingUpgrade(setup, placement, nodes);
    const run = this.#simulator.run(this.#simulator.compile(replay));
    const rows = (run.result.conditions ?? []).filter(({ condition }) => condition === "drain");
    const starts = [...groupedBy(rows, ({ of }) => parseSubject(of).name)]
      .map(([node, own]) => ({ node, fromUs: Math.min(...own.map(({ fromUs }) => fromUs)) }))
      .sort((a, b) => a.fromUs - b.fromUs);
    const targetsOn = targetFinder(setup, run);
    for (const [index, { node, fromUs }] of starts.entries()) {
      const untilUs = starts[index + 1]?.fromUs ?? run.model.horizonUs;
      const trial: Trial = { kind: "drain", target: node };
      this.#observe(run, { trial, targets: targetsOn(node, fromUs), fromUs, untilUs, replay }, found);
    }
    const reached = new Set(setup.job.exhaustive ? [] : starts.map(({ node }) => node));
    const { targets } = setup;
    const rest = nodes.flatMap((target): PlannedTrial[] =>
      reached.has(target) ? [] : [{ trial: { kind: "drain", target }, targets }],
    );
    const alone = new Collected();
    this.#runAll(placement, rest, alone);
    // These drains do not give their node back, so only a drain that never ends says something about an upgrade.
    found.symptoms.push(...alone.symptoms.filter(({ rule }) => RULES[rule].isStall));
    return found;
  }

  rollouts(placement: Placement): Evidence {
    const setup = this.#setup;
    const pairs = setup.targets.flatMap((target) =>
      target.backends.map((workload) => ({ workload, target })),
    );
    const trials = [...groupedBy(pairs, ({ workload }) => workload)]
      .filter(([workload]) => rollsOut(setup, workload))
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

  #runAll(placement: Placement, trials: readonly PlannedTrial[], found: Collected): void {
    if (this.#setup.job.exhaustive) for (const trial of trials) this.#run(placement, [trial], found);
    else if (trials.length > 0) this.#run(placement, trials, found);
  }

  #run(placement: Placement, trials: readonly PlannedTrial[], found: Collected): void {
    const plan = inTurn(this.#setup, placement, trials);
    const run = this.#simulator.run(this.#simulator.compile(plan.fields));
    const targetsOn = trials[0]?.trial.kind === "drain" ? targetFinder(this.#setup, run) : undefined;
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
    const outcomes = timed.targets.map((target) => ({ target, figures: measure(run, timed, target) }));
    found.symptoms.push(...clusterSymptoms({ setup, run, timed, outcomes }));
    const isCovered = coversServices(setup.job);
    for (const { target, figures } of outcomes) {
      const { service, involved } = target;
      const observation = { trial, figures, replay, involved, ...(service !== undefined && { service }) };
      if (isCovered) found.observations.push(observation);
      for (const weakness of weaknessesOf({ setup, run, timed, target, figures })) {
        if (isCovered || weakness.needsWholeCluster) found.symptoms.push({ ...observation, ...weakness });
      }
    }
  }
}

/** Returns a function that lists the targets with a pod on a node at a time. */
function targetFinder({ targets }: TrialSetup, run: TrialRun): (node: string, atUs: number) => TrialTarget[] {
  const podsOn = groupedBy(run.result.pods, ({ node }) => node);
  const pairs = targets.flatMap((target) => target.involved.map((workload) => ({ workload, target })));
  const byWorkload = groupedBy(pairs, ({ workload }) => workload);
  return (node, atUs) => [
    ...new Set(
      podsAt(podsOn.get(node), atUs).flatMap(
        ({ workload }) => byWorkload.get(workload)?.map(({ target }) => target) ?? [],
      ),
    ),
  ];
}

/** Runs each kind of trial on one placement, and has the outcomes diagnosed. */
import type { Trial } from "../../../base/check/result.js";
import { groupedBy } from "../../../base/units/lists.js";
import { clusterSymptoms } from "../diagnosis/cluster.js";
import { diagnose } from "../diagnosis/diagnose.js";
import { measure } from "./measure.js";
import type { Placement } from "./placement.js";
import { inTurn, type PlannedTrial, rollingUpgrade, rollsOut, type TimedTrial } from "./plans.js";
import { busiestNodes, nodeFailureRuns, nodesToDrain, zonesToFail } from "./pruning.js";
import { podsAt, type Setting, type Target } from "./setting.js";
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
  readonly #setting: Setting;
  readonly #simulator: Simulator;
  readonly #outages = new Map<Placement, Evidence>();

  constructor(setting: Setting, simulator: Simulator) {
    this.#setting = setting;
    this.#simulator = simulator;
  }

  /** Loses and partitions each of these zones, and loses their nodes. */
  failures(placement: Placement, zones = this.#setting.zones): Evidence {
    const setting = this.#setting;
    const { job, targets } = setting;
    const found = new Collected();
    const failing = zonesToFail(setting, placement).filter((zone) => zones.includes(zone));
    for (const zone of failing) {
      this.#run(placement, [{ trial: { kind: "zoneOutage", target: zone }, targets }], found);
      if (job.scope !== "capacity")
        this.#run(placement, [{ trial: { kind: "zonePartition", target: zone }, targets }], found);
    }
    const hasOneZone = setting.zones.length < 2;
    if (hasOneZone && job.scope !== "sampled" && !job.exhaustive && zones.length > 0) {
      for (const node of busiestNodes(setting))
        this.#run(placement, [{ trial: { kind: "nodeFailure", target: node }, targets }], found);
    }
    if (job.scope === "capacity") return found;
    const harmed = new Set(
      found.symptoms.flatMap(({ severity, service, trial }) =>
        severity === "info" ? [] : `${service} ${trial.target}`,
      ),
    );
    const isAtRisk = ({ service }: Target, zone: string): boolean =>
      hasOneZone || harmed.has(`${service} ${zone}`);
    for (const trials of nodeFailureRuns(setting, placement, zones, isAtRisk))
      this.#run(placement, trials, found);
    return found;
  }

  /** Only the zone outages, or with one zone the node failures. That suffices to tell whether a placement is weak. */
  outages(placement: Placement): Evidence {
    const known = this.#outages.get(placement);
    if (known !== undefined) return known;
    const setting = this.#setting;
    const found = new Collected();
    for (const target of zonesToFail(setting, placement))
      this.#run(placement, [{ trial: { kind: "zoneOutage", target }, targets: setting.targets }], found);
    const evidence = setting.zones.length < 2 ? this.failures(placement) : found;
    this.#outages.set(placement, evidence);
    return evidence;
  }

  /** Upgrades the nodes one after another. If a drain never ends, the nodes after it are drained in a second run. */
  drains(placement: Placement): Evidence {
    const setting = this.#setting;
    const found = new Collected();
    const nodes = nodesToDrain(setting, placement);
    if (nodes.length === 0) return found;
    const replay = rollingUpgrade(setting, placement, nodes);
    const run = this.#simulator.run(this.#simulator.compile(replay));
    const rows = (run.result.conditions ?? []).filter(({ condition }) => condition === "drain");
    const starts = [...groupedBy(rows, ({ of }) => of.slice("node/".length))]
      .map(([node, own]) => ({ node, fromUs: Math.min(...own.map(({ fromUs }) => fromUs)) }))
      .sort((a, b) => a.fromUs - b.fromUs);
    const targetsOn = targetFinder(setting, run);
    for (const [index, { node, fromUs }] of starts.entries()) {
      const untilUs = starts[index + 1]?.fromUs ?? run.model.horizonUs;
      const trial: Trial = { kind: "drain", target: node };
      this.#observe(run, { trial, targets: targetsOn(node, fromUs), fromUs, untilUs, replay }, found);
    }
    const reached = new Set(setting.job.exhaustive ? [] : starts.map(({ node }) => node));
    const { targets } = setting;
    const rest = nodes.flatMap((target): PlannedTrial[] =>
      reached.has(target) ? [] : [{ trial: { kind: "drain", target }, targets }],
    );
    const alone = new Collected();
    this.#runAll(placement, rest, alone);
    // These drains do not give their node back, so only a drain that never ends says something about an upgrade.
    found.symptoms.push(...alone.symptoms.filter(({ rule }) => rule === "drain-blocked"));
    return found;
  }

  rollouts(placement: Placement): Evidence {
    const setting = this.#setting;
    const pairs = setting.targets.flatMap((target) =>
      target.backends.map((workload) => ({ workload, target })),
    );
    const trials = [...groupedBy(pairs, ({ workload }) => workload)]
      .filter(([workload]) => rollsOut(setting, workload))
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
    if (this.#setting.job.exhaustive) for (const trial of trials) this.#run(placement, [trial], found);
    else if (trials.length > 0) this.#run(placement, trials, found);
  }

  #run(placement: Placement, trials: readonly PlannedTrial[], found: Collected): void {
    const plan = inTurn(this.#setting, placement, trials);
    const run = this.#simulator.run(this.#simulator.compile(plan.fields));
    const targetsOn = trials[0]?.trial.kind === "drain" ? targetFinder(this.#setting, run) : undefined;
    for (const timed of plan.trials) {
      this.#observe(
        run,
        targetsOn ? { ...timed, targets: targetsOn(timed.trial.target, timed.fromUs) } : timed,
        found,
      );
    }
  }

  #observe(run: TrialRun, timed: TimedTrial, found: Collected): void {
    const setting = this.#setting;
    const { trial, replay } = timed;
    const outcomes = timed.targets.map((target) => ({ target, figures: measure(run, timed, target) }));
    found.symptoms.push(...clusterSymptoms(setting, run, timed, outcomes));
    const isCovered = coversServices(setting.job);
    for (const { target, figures } of outcomes) {
      const { service, involved } = target;
      const observation = { trial, figures, replay, involved, ...(service !== undefined && { service }) };
      if (isCovered) found.observations.push(observation);
      for (const diagnosis of diagnose({ setting, run, timed, target, figures })) {
        if (isCovered || diagnosis.needsWholeCluster) found.symptoms.push({ ...observation, ...diagnosis });
      }
    }
  }
}

/** Returns a function that lists the targets with a pod on a node at a time. */
function targetFinder({ targets }: Setting, run: TrialRun): (node: string, atUs: number) => Target[] {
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

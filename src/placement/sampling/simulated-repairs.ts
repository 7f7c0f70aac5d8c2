/**
 * Simulates each stated loss and repair of a site, to find out which steps of the runbooks run, and when.
 *
 * The text of a runbook does not tell. Its trigger may never fire, the site may return before people have decided, and a wait
 * may end at once. For example, `waitUntil: nodesReady` ends 30s after a power cut, because the nodes are not NotReady yet, and
 * the restart that follows it spreads nothing. site-loss.ts replays the steps that did run on each sampled placement.
 */

import { range } from "d3-array";
import { present } from "../../base/assert.ts";
import type { RunbookRun } from "../../base/metrics/runbooks.ts";
import { isStep } from "../../base/step-kinds.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { settlingUs } from "../../cluster/horizon/settling.ts";
import type { ActorModel, ActorStep, SiteRepair } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import { clustersIn, type Simulated, simulatedUntil } from "../../cluster/simulate.ts";
import { mean } from "../../engine/variates.ts";
import type { LostRedundancy } from "../../outages/placement-kinds.ts";
import { lostRedundancy, type Redundancy, redundancyOf } from "./redundancy.ts";
import type { SampleOptions } from "./samples.ts";
import type { StartedCluster } from "./started-cluster.ts";

export interface SimulatedRepair extends Omit<SiteRepair, "failure" | "assumesRedundancy"> {
  /** How long nodes of the site were NotReady, which decides whose tolerations ran out. */
  readonly notReadyForUs: Micros;
  /** In the order in which they took effect. */
  readonly steps: readonly PerformedStep[];
  /** A runbook that ends after the repair, however the site was lost and wherever the pods were. */
  readonly runbook?: string;
  readonly unrestored: readonly LostRedundancy[];
}

interface PerformedStep {
  readonly step: ActorStep;
  /** The nodes of the site that were not back yet. */
  readonly down: readonly string[];
}

interface NodesDown {
  readonly fromUs: Micros;
  readonly down: readonly string[];
}

type RepairOptions = Pick<SampleOptions, "model" | "policy" | "registry">;

/** A trigger that watches pods or a Service fires on some placements only, so its loss is simulated on this many. */
const PLACEMENT_COUNT = 5;

/** The order of a step and the return of a node matters, so the nodes are polled more often while they boot. */
const [POLL_US, BOOT_POLL_US] = [10 * SECOND, SECOND];

/** Gives each cluster the different outcomes of its repairs. They do not depend on the scenario's seed. */
export function withSimulatedRepairs(
  clusters: readonly StartedCluster[],
  options: RepairOptions,
): StartedCluster[] {
  return clusters.map((started, cluster) => {
    const { siteRepairs = [] } = started.model;
    const outcomes = siteRepairs.flatMap((repair) => outcomesOf(repair, cluster, options));
    const repairs = outcomes.map(({ repair }): SimulatedRepair => {
      const ofSite = outcomes.filter((outcome) => outcome.repair.site === repair.site);
      const runbook = ofSite[0]?.waysBack.find((name) =>
        ofSite.every(({ waysBack }) => waysBack.includes(name)),
      );
      return runbook === undefined ? repair : { ...repair, runbook };
    });
    const distinct = repairs.filter(
      (repair, index) => repairs.findIndex((other) => isDeepEqual(other, repair)) === index,
    );
    return distinct.length > 0 ? { ...started, repairs: distinct } : started;
  });
}

interface RepairOutcome {
  readonly repair: SimulatedRepair;
  /** The runbooks for an unreachable place that ran to their end, which came after the repair. */
  readonly waysBack: readonly string[];
  readonly dependsOnPlacement: boolean;
}

function outcomesOf(repair: SiteRepair, cluster: number, options: RepairOptions): RepairOutcome[] {
  const outcomeOn = (placement: number) => simulateRepair(repair, cluster, `repair-${placement}`, options);
  const first = outcomeOn(0);
  const others = first.dependsOnPlacement ? range(1, PLACEMENT_COUNT).map(outcomeOn) : [];
  // Without a quorum of etcd, no node becomes NotReady and no pod moves.
  return [first, ...others].filter(({ repair }) => repair.notReadyForUs > 0 || repair.steps.length > 0);
}

function simulateRepair(
  stated: SiteRepair,
  cluster: number,
  seed: string,
  options: RepairOptions,
): RepairOutcome {
  const { failure, assumesRedundancy, ...names } = stated;
  const { model, lostUs, repairedUs } = trialOf(stated, { ...options.model, seed });
  const simulated = simulatedUntil(model, options.policy, 0, lostUs - 1, options.registry);
  const before = redundancyOf(simulated, cluster);
  const { timeline, notReadyForUs } = followNodes(simulated, cluster, stated, repairedUs);
  const executions = simulated.actors.runs.map((run) => ({
    run,
    actor: present(
      model.actors.find(({ name }) => name === run.actor),
      "an execution has an actor",
    ),
  }));
  const steps = executions
    .flatMap(({ run, actor }) => effectiveSteps(run, actor))
    .filter(({ step, atUs }) => atUs >= lostUs && (step.cluster ?? cluster) === cluster)
    .sort((a, b) => a.atUs - b.atUs)
    .map(({ step, atUs }) => ({
      step,
      down: present(
        timeline.findLast(({ fromUs }) => fromUs < atUs),
        "the timeline begins before the loss",
      ).down,
    }));
  // A runbook that is still at work may yet restore everything.
  const hasEnded = steps.length > 0 && executions.every(({ run }) => run.endUs !== null);
  const unrestored = hasEnded && !assumesRedundancy ? unrestoredOnceSettled(simulated, cluster, before) : [];
  // A random time to repair can be longer than any toleration.
  const isBounded = failure.repairUs?.kind === "constant" || notReadyForUs === 0;
  return {
    repair: { ...names, steps, unrestored, notReadyForUs: isBounded ? notReadyForUs : Infinity },
    waysBack: executions.flatMap(({ run, actor }) => (isWayBack(run, actor, repairedUs) ? actor.name : [])),
    dependsOnPlacement: executions.some(({ actor }) => watchesPods(actor)),
  };
}

/** A loss without a stated duration lasts until the runbooks have done all that they can do without the site. */
function trialOf({ failure }: SiteRepair, model: Model) {
  const { name, kind, targets, occurrence, repairUs } = failure;
  const [statedUs = 0] = occurrence.kind === "at" ? occurrence.timesUs : [];
  const lostUs = Math.max(statedUs, model.warmUpUs, 1);
  const settledUs = settlingUs(model, failure);
  // A fixed time says nothing about a loss whose own times are not stated.
  const actors = model.actors.filter(
    ({ trigger }) => trigger.kind !== "at" || (statedUs > 0 && repairUs !== undefined),
  );
  // Once the cluster has settled and no runbook is due, a longer loss changes nothing.
  const longestUs = Math.max(lastStartUs(actors) - lostUs, 0) + settledUs;
  const forUs = Math.max(1, Math.round(Math.min(repairUs ? mean(repairUs) : settledUs, longestUs)));
  const loss = {
    name,
    kind,
    targets,
    occurrence: { kind: "at", timesUs: [lostUs] },
    repairUs: { kind: "constant", value: forUs },
  } as const;
  const repairedUs = lostUs + forUs;
  const horizonUs = Math.max(repairedUs, lastStartUs(actors)) + settledUs;
  return { model: { ...model, actors, failures: [loss], horizonUs }, lostUs, repairedUs };
}

function lastStartUs(actors: readonly ActorModel[]): Micros {
  return Math.max(0, ...actors.map(({ trigger }) => (trigger.kind === "at" && trigger.timesUs.at(-1)) || 0));
}

/** Simulates until the site is back and the runbooks have ended, or else until the horizon. */
function followNodes(simulated: Simulated, cluster: number, { centres }: SiteRepair, repairedUs: Micros) {
  const { sim, actors } = simulated;
  const { model } = simulated.core;
  const { store, core } = present(clustersIn(simulated)[cluster], "the set has this cluster");
  const ofSite = core.model.topology.nodes.filter(({ centre }) => centres.includes(centre));
  const nodes = ofSite.filter(({ id }) => store.node(id).exists);
  const isReady = ({ id }: { id: number }): boolean =>
    store.node(id).exists && store.node(id).ready === "True";
  // A provider or an autoscaler replaces a deleted node under another name.
  const notReady = (): string[] =>
    nodes.flatMap((node) =>
      isReady(node) || (!store.node(node.id).exists && ofSite.some(isReady)) ? [] : node.name,
    );
  const timeline: NodesDown[] = [{ fromUs: -1, down: nodes.map(({ name }) => name) }];
  const dueUs = Math.max(repairedUs, lastStartUs(model.actors));
  let notReadyForUs = 0;
  for (let down = notReady(); sim.now < model.horizonUs;) {
    const fromUs = sim.now;
    const isRepaired = fromUs >= repairedUs;
    const pollUs = isRepaired && down.length > 0 ? BOOT_POLL_US : POLL_US;
    sim.run(Math.min(fromUs + pollUs, isRepaired ? model.horizonUs : repairedUs));
    const wasDown = down.length > 0;
    down = notReady();
    if (wasDown || down.length > 0) notReadyForUs += sim.now - fromUs;
    if (!isRepaired) continue;
    if (!isDeepEqual(down, timeline.at(-1)?.down)) timeline.push({ fromUs, down });
    const isIdle = () => actors.pending.length === 0 && actors.runs.every(({ endUs }) => endUs !== null);
    if (down.length === 0 && sim.now > dueUs && isIdle()) break;
  }
  return { timeline, notReadyForUs };
}

/** Members can rejoin by themselves after the last step, so they get the time until the horizon. */
function unrestoredOnceSettled(
  simulated: Simulated,
  cluster: number,
  before: readonly Redundancy[],
): LostRedundancy[] {
  const { sim, core } = simulated;
  for (;;) {
    const lost = lostRedundancy(before, redundancyOf(simulated, cluster));
    if (lost.length === 0 || sim.now >= core.model.horizonUs) return lost;
    sim.run(Math.min(sim.now + POLL_US, core.model.horizonUs));
  }
}

/** A command takes effect when the API has accepted it. A drain does so from its start, even if it never ends. */
function effectiveSteps(run: RunbookRun, actor: ActorModel): { step: ActorStep; atUs: Micros }[] {
  return run.steps.flatMap(({ actedUs, endUs, refusal }, index) => {
    const step = present(actor.steps[index], "an execution follows the steps of its actor");
    const atUs = step.kind === "drain" ? actedUs : (endUs ?? undefined);
    return atUs === undefined || refusal !== undefined || isStep(step.kind, "passive") ? [] : { step, atUs };
  });
}

function isWayBack({ steps, endUs }: RunbookRun, actor: ActorModel, repairedUs: Micros): boolean {
  const isFinished = steps.length === actor.steps.length && steps.at(-1)?.refusal === undefined;
  const isForPlace = actor.trigger.kind === "outage" && actor.trigger.state.kind === "unreachable";
  return isForPlace && isFinished && endUs !== null && endUs >= repairedUs;
}

function watchesPods({ trigger }: ActorModel): boolean {
  if (trigger.kind === "outage") return trigger.state.kind === "serviceDown";
  return trigger.kind === "podPending" || trigger.kind === "podTerminating";
}

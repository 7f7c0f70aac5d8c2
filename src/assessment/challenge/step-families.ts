/**
 * Forms the families for the steps of runbooks. A step that drains, upgrades or deletes nodes at a fixed time takes whatever
 * pods are there, so the placement decides its outage as it does that of a failure.
 *
 * The step is screened like a loss of power on its nodes, but the trial injects no such failure. It runs the scenario as it is,
 * with the step. For example, a drain of centre a at `3m` is tried on a placement that has both pods of `web` there.
 */

import { NORMAL_OPERATION } from "../../base/failures/occurrence-names.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import { placeText } from "../../base/topology-terms.ts";
import type { Micros } from "../../base/units/time.ts";
import { nodesOf } from "../../cluster/failures/failure-targets.ts";
import { firstFailureUs, turnsOf } from "../../cluster/horizon/failure-turns.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { ActorModel, ActorStep } from "../../cluster/model/manual-actions.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { type FailureFamily, failureFamilies } from "./failure-families.ts";
import type { Division } from "./places.ts";

export interface StepFamily {
  /** The placement matters at this time, at which neither the runbook nor a failure has begun. */
  readonly atUs: Micros;
  readonly family: FailureFamily;
}

export function stepFamilies({ compiled: { model }, objectives }: Version): StepFamily[] {
  // Only an objective without `under` bounds the outage of a step.
  if (objectives.every(({ under }) => under !== undefined)) return [];
  // A step is in every run, so the runs of the first turn stand for all.
  const [firstTurn] = turnsOf(model);
  const hasFailure = firstTurn !== undefined && firstTurn.name !== NORMAL_OPERATION;
  const failureUs = hasFailure ? firstFailureUs(firstTurn, model) : Infinity;
  if (failureUs === undefined) return [];
  return model.actors.flatMap((actor) => {
    const startUs = fixedStartUs(actor);
    if (startUs >= model.horizonUs) return [];
    const atUs = Math.min(failureUs, startUs);
    return actor.steps.flatMap((step) => {
      const loss = lossLike(step, actor, startUs);
      if (loss.targets.length === 0) return [];
      const turn = firstTurn ?? loss;
      const aimedAt = () => ({ turn, targets: turn.targets, scope: undefined });
      const modelOfCluster = clustersOf(model)[step.cluster ?? 0]?.model ?? model;
      return divisionsOf(step, loss, modelOfCluster).map((division) => ({
        atUs,
        family: { ...division, failures: [turn], aimedAt },
      }));
    });
  });
}

/** It is infinite for a runbook that reacts to something, or that comes only with a failure. */
export function fixedStartUs({ trigger, onlyWith }: ActorModel): Micros {
  return trigger.kind === "at" && !onlyWith ? Math.min(...trigger.timesUs) : Infinity;
}

/** Returns a failure that takes the same nodes as the step. */
function lossLike(step: ActorStep, actor: ActorModel, startUs: Micros): FailureModel {
  const takesNodes = step.kind === "drain" || step.kind === "upgrade" || step.kind === "deleteNode";
  const targets: readonly FailureTarget[] = takesNodes && step.nodes !== "observed" ? step.nodes : [];
  const occurrence = { kind: "at", timesUs: [startUs] } as const;
  return { name: `${actor.name}/${step.kind}`, kind: "power", targets, occurrence };
}

/** An upgrade takes its nodes one by one, unless it has a higher concurrency. `model` is that of the step's cluster. */
function divisionsOf(step: ActorStep, loss: FailureModel, model: Model): Division[] {
  const allAtOnce = failureFamilies([loss], { ...model, failures: [loss] }, false);
  if (step.kind !== "upgrade") return allAtOnce;
  const { topology } = model;
  const upgradedNodes = new Set(
    loss.targets.flatMap((target) => nodesOf(topology, target)).map((id) => topology.nodes[id]?.name),
  );
  const oneByOne: Division = {
    topologyKey: LABEL_HOSTNAME,
    isInterchangeable: true,
    placeOf: (node) => (upgradedNodes.has(node) ? placeText("node", node) : undefined),
    cutOff: [],
  };
  return step.concurrency > 1 ? [oneByOne, ...allAtOnce] : [oneByOne];
}

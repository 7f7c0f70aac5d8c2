/** A runbook that drains nodes at a fixed time takes whatever pods are there, so the placement decides its outage too. */
import type { FailureTarget } from "../../base/failures/targets.js";
import { placeText } from "../../base/topology-terms.js";
import type { Micros } from "../../base/units/time.js";
import { nodesOf } from "../../cluster/failures/failure-targets.js";
import { clustersOf } from "../../cluster/model/clusters.js";
import type { FailureModel } from "../../cluster/model/failures.js";
import type { ActorModel, ActorStep } from "../../cluster/model/manual-actions.js";
import type { Model } from "../../cluster/model/model.js";
import type { Version } from "../../experiments/input/derived-scenario.js";
import { LABEL_HOSTNAME } from "../../kube/api/well-known.js";
import { type FailureFamily, failureFamilies } from "./failure-families.js";
import { firstFailureUs, turnsOf } from "./failure-runs.js";

export interface StepFamily {
  /** The placement matters at this time, at which neither the runbook nor a failure has begun. */
  readonly atUs: Micros;
  readonly family: FailureFamily;
}

/** A step is in every run, so those of the first failure stand for all. Only an objective without `under` bounds its outage. */
export function stepFamilies({ compiled: { model }, objectives }: Version): StepFamily[] {
  if (objectives.every(({ under }) => under !== undefined)) return [];
  const [turn] = turnsOf(model);
  const failureUs = turn ? firstFailureUs(turn, model) : Infinity;
  if (failureUs === undefined) return [];
  return model.actors.flatMap((actor) => {
    const startUs = startOf(actor);
    if (startUs >= model.horizonUs) return [];
    return actor.steps.flatMap((step) => {
      const targets = targetsOf(step);
      if (targets.length === 0) return [];
      const occurrence = { kind: "at", timesUs: [startUs] } as const;
      const loss: FailureModel = { name: `${actor.name}/${step.kind}`, kind: "power", targets, occurrence };
      const own = turn ?? loss;
      const aimedAt = () => ({ own, targets: own.targets, scope: undefined });
      return divisionsOf(step, loss, clustersOf(model)[step.cluster ?? 0]?.model ?? model).map(
        (division) => ({
          atUs: Math.min(failureUs, startUs),
          family: { ...division, failures: [own], aimedAt },
        }),
      );
    });
  });
}

/** It is infinite for a runbook that reacts to something, or that comes only with a failure. */
function startOf({ trigger, onlyWith }: ActorModel): Micros {
  return trigger.kind === "at" && !onlyWith ? Math.min(...trigger.timesUs) : Infinity;
}

function targetsOf(step: ActorStep): readonly FailureTarget[] {
  const takesNodes = step.kind === "drain" || step.kind === "upgrade" || step.kind === "deleteNode";
  return takesNodes && step.nodes !== "observed" ? step.nodes : [];
}

/** An upgrade takes its nodes one by one, unless it has a higher concurrency. `model` is that of the step's cluster. */
function divisionsOf(step: ActorStep, loss: FailureModel, model: Model) {
  const whole = failureFamilies([loss], { ...model, failures: [loss] }, false);
  if (step.kind !== "upgrade") return whole;
  const { topology } = model;
  const names = new Set(
    loss.targets.flatMap((one) => nodesOf(topology, one)).map((id) => topology.nodes[id]?.name),
  );
  const single = {
    topologyKey: LABEL_HOSTNAME,
    isInterchangeable: true,
    placeOf: (node: string) => (names.has(node) ? placeText("node", node) : undefined),
    cutOff: [],
  };
  return step.concurrency > 1 ? [single, ...whole] : [single];
}

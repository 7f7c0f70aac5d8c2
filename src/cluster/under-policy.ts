/**
 * Derives the model that is simulated for one policy of a comparison. A policy can turn off autoscalers, the
 * descheduler or isolation rules, and it can leave out workloads.
 */

import { isDeepEqual } from "../base/units/plain-data.ts";
import { RandomStreams } from "../engine/random.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { AutoscalingModel } from "./autoscaling/rules/model.ts";
import { Enforcement } from "./isolation/rules/enforce.ts";
import { arrivingWorkload } from "./isolation/rules/workloads.ts";
import { failuresWith } from "./model/failures.ts";
import type { Model, PolicyModel } from "./model/model.ts";

/** Returns the model of one run. Of the failures with `separateRuns`, it has only the one whose turn it is. */
export function modelForRun(all: Model, policy: PolicyModel, replication: number): Model {
  const model = modelForPolicy(all, policy);
  const turns = model.failures.filter(({ separateRuns }) => separateRuns);
  const current = turns[replication % turns.length];
  if (current === undefined) return withOwnActors(model);
  const target = current.targetByRound?.get(policy.name)?.[Math.floor(replication / turns.length)];
  const aimed = target === undefined ? current : { ...current, targets: [target] };
  const length = !current.isAdded && writtenLength(model);
  return withOwnActors({ ...model, failures: failuresWith(aimed, model), ...length });
}

/** The file's own runs end at its horizon. They do not count as settled then, but their results state that end. */
function writtenLength({ earlyEnd }: Model): Pick<Model, "horizonUs" | "earlyEnd"> | undefined {
  if (earlyEnd?.writtenUs === undefined) return undefined;
  return { horizonUs: earlyEnd.writtenUs, earlyEnd: { ...earlyEnd, fromUs: Infinity } };
}

/** Turns on the metrics by which policies are ranked under a failure. */
export function measuringBeforeFailure(model: Model): Model {
  return { ...model, metrics: { ...model.metrics, beforeFailure: true } };
}

/** Turns on the metrics that tell apart policies which only spread their pods differently. */
export function measuringSkew(model: Model): Model {
  return { ...model, metrics: { ...model.metrics, skew: true } };
}

/** The remaining actors lose their condition, so that they also act in a paired run without the failure. */
function withOwnActors(model: Model): Model {
  if (!model.actors.some(({ onlyWith }) => onlyWith)) return model;
  const failed = model.failures.flatMap(({ targets }) => targets);
  const actors = model.actors.flatMap(({ onlyWith, ...actor }) =>
    (onlyWith?.some((one) => failed.some((target) => isDeepEqual(one, target))) ?? true) ? actor : [],
  );
  return { ...model, actors };
}

/**
 * Returns the random streams of one run. The runs of one round of `separateRuns` failures share theirs, so that
 * each failure meets the same placement, and a pod cannot escape all of them by chance.
 */
export function streamsForRun(model: Model, replication: number): RandomStreams {
  return new RandomStreams(`${model.seed}/${roundOf(model, replication)}`);
}

/** In each round, every failure with `separateRuns` has one run. */
export function roundOf({ failures }: Model, replication: number): number {
  return Math.floor(replication / Math.max(1, failures.filter(({ separateRuns }) => separateRuns).length));
}

/**
 * Returns a model that has the policy's scheduler settings and Kueue objects, and reflects its `without` list. The list can contain these values:
 *
 * - `horizontal` disables the HorizontalPodAutoscalers.
 * - `nodes` disables the node autoscaler.
 * - `descheduler` removes the descheduler.
 * - `isolation` stops enforcing all isolation rules, and `isolation/<rule>` stops enforcing one. Violations
 *   are still reported.
 * - `<kind>/<namespace>/<name>` removes that workload.
 */
export function modelForPolicy(all: Model, { without = [], kueue, scheduler }: PolicyModel): Model {
  const model = withScheduler(modelWithout(all, without), scheduler);
  if (kueue === undefined) return model;
  const replaced = new Set(kueue.map(subjectOf));
  return {
    ...model,
    objects: [...model.objects.filter((object) => !replaced.has(subjectOf(object))), ...kueue],
  };
}

function withScheduler(model: Model, settings: PolicyModel["scheduler"]): Model {
  if (settings === undefined) return model;
  const { controlPlane } = model;
  const leaderElection = { ...controlPlane.scheduler.leaderElection, ...settings.leaderElection };
  const scheduler = { ...controlPlane.scheduler, ...settings, leaderElection };
  return { ...model, controlPlane: { ...controlPlane, scheduler } };
}

function modelWithout(all: Model, without: readonly string[]): Model {
  if (without.length === 0) return all;
  const omitted = new Set(without);
  const model = withoutRules(all, omitted);
  const { autoscaling, objects } = model;
  const kept = objects.filter((object) => !omitted.has(subjectOf(object)));
  const { descheduler, ...others } = model;
  return {
    ...others,
    ...(descheduler === undefined || omitted.has("descheduler") ? {} : { descheduler }),
    objects: kept,
    ...(autoscaling === undefined ? {} : { autoscaling: autoscalingWithout(autoscaling, omitted) }),
  };
}

/**
 * Disables the omitted autoscalers but keeps their settings, which still define node costs and workload
 * sizes.
 */
function autoscalingWithout(
  { horizontal, nodes, ...others }: AutoscalingModel,
  omitted: ReadonlySet<string>,
): AutoscalingModel {
  return {
    ...others,
    ...(horizontal === undefined
      ? {}
      : { horizontal: { ...horizontal, enabled: horizontal.enabled && !omitted.has("horizontal") } }),
    ...(nodes === undefined
      ? {}
      : { nodes: omitted.has("nodes") ? { ...nodes, autoscaler: undefined } : nodes }),
  };
}

/**
 * Stops enforcing the isolation rules that the policy leaves out. Violations of these rules are still
 * reported.
 */
function withoutRules(model: Model, omitted: ReadonlySet<string>): Model {
  const { rules = [], plain } = model.isolation ?? {};
  const kept = rules.filter(({ name }) => !omitted.has("isolation") && !omitted.has(`isolation/${name}`));
  if (plain === undefined || kept.length === rules.length) return model;
  const enforcement = new Enforcement(kept, plain.objects);
  return {
    ...model,
    objects: [...plain.objects.map((object) => enforcement.object(object)), ...enforcement.added()],
    topology: { ...model.topology, nodes: plain.nodes.map((node) => enforcement.node(node)) },
    arrivals: model.arrivals.map((stream, s) => ({
      ...stream,
      classes: stream.classes.map((one, c) => {
        const template = plain.arrivals[s]?.[c] ?? one.template;
        const workload = arrivingWorkload(stream.name, one.namespace, template);
        return { ...one, template: enforcement.template({ workload, template }) };
      }),
    })),
  };
}

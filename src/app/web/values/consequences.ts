/** What must change together with a value, although the form has no field for it. */

import { formatDuration } from "../../../base/units/time.ts";
import { settlingUs } from "../../../cluster/horizon/settling.ts";
import type { Model } from "../../../cluster/model/model.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { StepInput } from "../../../scenario/schema/actors.ts";
import type { ScenarioSpec } from "../../../scenario/schema/scenario.ts";
import type { Folder } from "../messages.ts";
import { ScenarioText } from "./scenario-text.ts";

/** For each store that has changed between asynchronous and synchronous replication: whether it now waits for a replica. */
export type ChangedModes = ReadonlyMap<string, boolean>;

export function changedModes(before: ScenarioSpec, after: ScenarioSpec): ChangedModes {
  return new Map(
    (before.applications?.rules ?? []).flatMap(({ of, replication }, index) => {
      const waits = after.applications?.rules?.[index]?.replication?.mode !== "async";
      if (replication?.mode === undefined || waits === (replication.mode !== "async")) return [];
      return [of].flat().map((store) => [store, waits] as const);
    }),
  );
}

/** A runbook lets a promoted primary write alone only if it would otherwise wait for a replica. */
export function withStepsFor(modes: ChangedModes, spec: ScenarioSpec): ScenarioSpec {
  if (modes.size === 0 || spec.actors === undefined) return spec;
  const stepsFor = (step: StepInput, _: number, all: readonly StepInput[]): StepInput[] => {
    const { promoteReplica, switchover, relaxReplication, restoreReplication } = step;
    const { of = "" } = promoteReplica ?? switchover ?? relaxReplication ?? restoreReplication ?? {};
    const waits = modes.get(of);
    if (relaxReplication || restoreReplication) return waits === false ? [] : [step];
    if (waits !== true || all.some((one) => one.relaxReplication?.of === of)) return [step];
    return [step, promoteReplica ? { relaxReplication: { of } } : { restoreReplication: { of } }];
  };
  // An entry that only patches an inherited actor has no steps. An actor keeps its last step, which then changes nothing.
  const actors = spec.actors.map((actor) => {
    const steps = actor.do?.flatMap(stepsFor) ?? [];
    return steps.length > 0 ? { ...actor, do: steps } : actor;
  });
  return { ...spec, actors };
}

/**
 * A design that waits for more replicas than its study must not stay synchronous when the store no longer is. It inherits the
 * replication from then on, so that it also follows a later change.
 */
function withModesFor(modes: ChangedModes, spec: ScenarioSpec): ScenarioSpec {
  if (spec.applications?.rules === undefined) return spec;
  const stores = [...modes].flatMap(([store, waits]) => (waits ? [] : store));
  const rules = spec.applications.rules.map((rule) => {
    const { replication: _, ...inheriting } = rule;
    return [rule.of].flat().some((of) => stores.includes(of)) ? inheriting : rule;
  });
  const assumptions = spec.assumptions?.filter(
    ({ field }) => !stores.some((store) => field === `applications.rules[${store}].replication.mode`),
  );
  const { assumptions: _, ...others } = spec;
  // An empty list would remove the inherited assumptions.
  return {
    ...others,
    applications: { ...spec.applications, rules },
    ...(assumptions?.length && { assumptions }),
  };
}

/** The other designs of a study inherit the mode of replication, but have their own runbooks. */
export function withInheritedModes(modes: ChangedModes, file: ScenarioText): ScenarioText {
  return modes.size === 0 ? file : file.withSpec(withModesFor(modes, withStepsFor(modes, file.written)));
}

/** Returns the scenarios that extend the study and must change because a fix has changed a mode of replication. */
export function scenariosFollowing(before: Folder, after: Folder): TextFile[] {
  const [oldSpec, newSpec] = [before, after].map((folder) => new ScenarioText(folder).written);
  const modes = oldSpec && newSpec ? changedModes(oldSpec, newSpec) : new Map();
  if (modes.size === 0) return [];
  return new ScenarioText(after)
    .extending()
    .map((file) => ({ path: file.folder.path, text: withInheritedModes(modes, file).text }));
}

/** A run that ends before a slower runbook would decide nothing. */
export function withTimeToRecover(spec: ScenarioSpec, before: Model, after: Model): ScenarioSpec {
  const [oldUs, neededUs] = [endUs(before), endUs(after)];
  return neededUs > Math.max(oldUs, after.horizonUs) ? { ...spec, horizon: formatDuration(neededUs) } : spec;
}

/** The time at which all is over that the failures cause. */
function endUs(model: Model): number {
  const timesUs = model.failures.flatMap(({ occurrence }) =>
    occurrence.kind === "at" ? occurrence.timesUs : [],
  );
  return timesUs.length === 0 ? 0 : Math.max(...timesUs) + settlingUs(withoutWayBack(model));
}

/** After a permanent failure, a runbook never gets beyond its wait for the lost site. */
function withoutWayBack(model: Model): Model {
  const actors = model.actors.map((actor) => {
    const end = actor.steps.findIndex((step) => step.kind === "waitUntil" && step.state.kind === "reachable");
    return end < 0 ? actor : { ...actor, steps: actor.steps.slice(0, end) };
  });
  return { ...model, actors };
}

/**
 * Simulates a run again without the steps of its runbooks, to find those that cause an outage.
 *
 * A step is dropped together with all later ones, which may depend on it. The paired run is then identical until that
 * step, so the step to blame is the last one without which the harm is absent.
 */
import { present } from "../../base/assert.ts";
import { occurrenceName } from "../../base/failures/occurrence-names.ts";
import type { RunbookRun, RunbookStep } from "../../base/metrics/runbooks.ts";
import { isStep } from "../../base/step-kinds.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { PairedRuns, UserRecord } from "../paired-runs.ts";
import type { Counterfactuals, Suspect } from "./counterfactuals.ts";
import { TRIED_MAX } from "./tried-failures.ts";

/** A step that has acted. Its `failure` is `ACTOR/KIND`, numbered like the occurrences of a failure. */
export interface SuspectedStep extends Suspect {
  readonly step: RunbookStep;
}

export interface StepTrial {
  /** One step, or all that are too many to try singly. */
  readonly steps: readonly SuspectedStep[];
  readonly runs: Counterfactuals;
}

/** Returns the trials in order of time. Each simulates only when it is asked, until `untilUs`. */
export function stepTrialsOf(
  { actors, reseededUs: ownUs = [] }: Model,
  runbooks: readonly RunbookRun[],
  paired: PairedRuns,
  untilUs: Micros,
): StepTrial[] {
  const all = suspectedSteps(runbooks);
  const actorsWithout = (dropped: readonly SuspectedStep[]): Model["actors"] => {
    const absent = new Set(dropped.map(({ step }) => step));
    const limitOf = ({ steps }: RunbookRun): number =>
      1 + steps.findLastIndex((step) => hasActed(step) && !absent.has(step));
    return actors.map((actor) => ({
      ...actor,
      stepLimits: runbooks.filter((one) => one.actor === actor.name).map(limitOf),
    }));
  };
  return all.slice(0, TRIED_MAX + 1).map((first, index) => {
    const records = new Map<string, UserRecord>();
    const without: Counterfactuals["without"] = (removed, seed = 0) => {
      const key = `${seed} ${removed.length}`;
      if (!records.has(key)) {
        const change = {
          reseededUs: seed === 0 ? ownUs : [...ownUs, first.atUs + seed],
          ...(removed.length > 0 && { actors: actorsWithout(all.slice(index)) }),
        };
        records.set(key, paired.simulate(change, untilUs).recorder.users());
      }
      return present(records.get(key), "the run was stored");
    };
    return { steps: index < TRIED_MAX ? [first] : all.slice(index), runs: { without } };
  });
}

function suspectedSteps(runbooks: readonly RunbookRun[]): SuspectedStep[] {
  const counts = new Map<string, number>();
  return runbooks
    .flatMap(({ actor, steps }) =>
      steps.filter(hasActed).map((step) => ({
        name: `${actor}/${step.kind}`,
        step,
        atUs: present(step.actedUs, "the step has acted"),
      })),
    )
    .sort((a, b) => a.atUs - b.atUs)
    .map(({ name, step, atUs }) => {
      const count = counts.get(name) ?? 0;
      counts.set(name, count + 1);
      const failure = occurrenceName(name, count);
      return { failure, step, atUs, overUs: Infinity, impactsUs: [atUs], mayNeedRunbook: false };
    });
}

function hasActed({ kind, actedUs }: RunbookStep): boolean {
  return actedUs !== undefined && !isStep(kind, "passive");
}

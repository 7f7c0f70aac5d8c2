/** Collects what the fixes for damaged data know: the damage of a run, the store's copies in the edited files, and the objectives. */
import { selects } from "../../../base/failures/failure-selectors.ts";
import type { CleanCopy, DamageFacts } from "../../../base/metrics/damage-facts.ts";
import { boundsAny } from "../../../base/objective-subjects.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import { newestFirst } from "../../../cluster/applications/rules/clean-copies.ts";
import type { ApplicationModel } from "../../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../../cluster/applications/rules/places.ts";
import { BUILT_IN_PROFILES } from "../../../scenario/applications/registry.ts";
import { classifyInScenario } from "../../../scenario/failure-classes.ts";
import { TIMES } from "../../../scenario/init/study/actors.ts";
import { durationUs } from "../../../scenario/scalars.ts";
import { worstDamage } from "../../list/damage.ts";
import type { EditedFiles } from "../files.ts";
import type { Proposal, Situation } from "../fix.ts";
import { ALERT_TIME } from "../runbooks/new-runbooks.ts";

/**
 * A fix uses only this fraction of a limit. For example, a backup protects its writes only once it has been taken and
 * uploaded, which the simulation does at once.
 */
export const LIMIT_FRACTION_MAX = 0.8;

export interface DamagedStore {
  /** The store with the earlier changes applied. `facts` come from the run, which may have used the worse reading of a doubt. */
  readonly store: ApplicationModel;
  readonly facts: DamageFacts;
  /** The time from the notice to the start of the restore. Without a restore, it is that of a new runbook. */
  readonly waitedUs: Micros;
  /** The tightest objectives under this damage, or Infinity. */
  readonly rpoUs: Micros;
  readonly rtoUs: Micros;
}

export function ofDamage(
  proposalFor: (damaged: DamagedStore, situation: Situation) => ReturnType<Proposal>,
): Proposal {
  return (situation) => {
    const damaged = damageIn(situation);
    return damaged && proposalFor(damaged, situation);
  };
}

/** Returns undefined unless the run has damaged the subject. */
export function damageIn({ files, model, run, failures, subject }: Situation): DamagedStore | undefined {
  const name = storeOf(subject, storeRulesOf(model))?.name;
  const facts = name === undefined ? undefined : worstDamage(name, run.conditions ?? []);
  const store = facts && restorableStore(files, subject);
  if (facts === undefined || store === undefined) return undefined;

  const causing = failures
    .filter(({ targets }) => targets.some((target) => target.kind === "store" && target.of === name))
    .map((failure) => classifyInScenario(failure, model));
  // The objectives on a storage class are usually those on the workloads that have their volumes in it.
  const causes = run.causes.filter(
    (cause) => storeOf(cause.object, [store]) !== undefined || cause.facts?.storage?.of === name,
  );
  const services = causes.flatMap(({ of }) => [of, ...(run.backends?.[of] ?? [])]);
  const boundUs = (metric: string, subjects: readonly string[]): Micros => {
    const bounds = (files.compiled?.objectives ?? [])
      .filter((objective) => objective.metric === metric)
      .filter((objective) => boundsAny(objective, [...subjects, "cluster"]))
      .filter(
        ({ under }) =>
          under?.some((selector) => causing.some((failure) => selects(selector, failure))) ?? true,
      );
    return Math.min(...bounds.map(({ atMost = Infinity }) => Math.round(atMost * SECOND)));
  };
  return {
    store,
    facts,
    waitedUs: facts.chosenAfterUs ?? durationUs(ALERT_TIME) + durationUs(TIMES.decide),
    rpoUs: boundUs("rpo", [store.name, ...causes.map(({ object }) => object)]),
    rtoUs: boundUs("rto", services),
  };
}

/** Returns the store as the files describe it, with the copies that only its manifests show. */
export function restorableStore(files: EditedFiles, subject: string): ApplicationModel | undefined {
  const model = files.compiled?.compiled.model;
  return model && storeOf(subject, storeRulesOf(model));
}

/** Whether a restore would take this copy instead of the one that the run had. */
export function isBetterCopy(copy: CleanCopy | undefined, { facts }: DamagedStore): boolean {
  return copy !== undefined && (facts.copy === undefined || newestFirst(copy, facts.copy) < 0);
}

/** Whether the product can replay its log up to a point in time. If Seatrial does not know the product, a question asks. */
export function canReplayLog({ name, profile, serves }: ApplicationModel): boolean {
  const known = BUILT_IN_PROFILES.find((candidate) => candidate.name === profile);
  if (known !== undefined) return known.procedures?.some(({ pointInTime }) => pointInTime) === true;
  return serves !== "quorum" && !name.startsWith("storageclass/");
}

/** Returns the first of the ascending `usualUs` of which `neededUs` takes no more than the allowed fraction. */
export function firstAbove(neededUs: Micros, usualUs: readonly Micros[]): Micros | undefined {
  return usualUs.find((us) => neededUs <= LIMIT_FRACTION_MAX * us);
}

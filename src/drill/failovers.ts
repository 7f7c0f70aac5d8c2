/** The stages in which a store or the users' traffic fails over without people. */

import type { Replication } from "../base/metrics/replication.ts";
import { isStep } from "../base/step-kinds.ts";
import type { Micros } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { storeRulesOf } from "../cluster/applications/rules/places.ts";
import type { Model } from "../cluster/model/model.ts";
import { usesEntryFailover } from "../cluster/model/network.ts";
import type { Exercise } from "../outages/exercises.ts";
import type { AffectedNode } from "./pod-histories.ts";
import { BEGIN, type Stage, type StageKind, stageId } from "./stages.ts";

export function failoverStages(
  run: Replication,
  model: Model,
  exercise: Exercise,
  nodes: readonly AffectedNode[],
): Stage[] {
  if (exercise.isDrain || exercise.failure === undefined) return [];
  const untilUs = firstInterventionUs(run, exercise);
  const events = run.events.filter(({ atUs }) => atUs >= exercise.atUs && atUs < untilUs);
  const stage = (kind: StageKind, of: string, text: string, endUs: Micros, after = BEGIN): Stage => ({
    id: stageId(kind, of),
    kind,
    of,
    text,
    after,
    atUs: endUs - exercise.atUs,
  });
  const stores = storeRulesOf(model).flatMap(({ name, election, isPlaced }) => {
    // A store without pods has no event for its primary.
    const endUs = isPlaced
      ? run.conditions?.find(({ of, cause }) => of === name && cause === "failover")?.untilUs
      : events.find(({ subject, change }) => subject === name && change === "elected")?.atUs;
    if (!endUs || endUs >= untilUs || election === "none") return [];
    const after = election === "operator" && nodes.some(({ isDrained }) => !isDrained) ? "detection" : BEGIN;
    return stage("failover", name, `until ${nameText(name)} has failed over`, endUs, after);
  });
  const names = (model.network.entryPoints ?? []).flatMap((entry) => {
    const { name } = entry;
    const changedUs = events.find(
      ({ subject, checkedUs = 0 }) => subject === name && checkedUs > exercise.atUs,
    )?.checkedUs;
    if (entry.kind !== "dns" || changedUs === undefined) return [];
    const record = stage("dnsRecord", name, `until the DNS record of ${name} changes`, changedUs);
    return [
      record,
      stage("dnsCaches", name, `until the resolvers follow ${name}`, changedUs + entry.ttlUs, record.id),
    ];
  });
  const stranded = run.causes.filter(({ kind, fromUs }) => kind === "entryFailover" && fromUs < untilUs);
  const movedUs = Math.max(...stranded.map((row) => (row.ongoing ? Infinity : row.untilUs)));
  const hasMoved = usesEntryFailover(model.network) && movedUs > exercise.atUs && movedUs < untilUs;
  return [
    ...stores,
    ...names,
    ...(hasMoved ? [stage("entryFailover", "", "until the users enter elsewhere", movedUs)] : []),
  ];
}

/** What follows a repair, another failure or a manual step may be its result, and then measures no timer. */
function firstInterventionUs(
  { failures, runbooks = [] }: Replication,
  { atUs, later = [] }: Exercise,
): Micros {
  const steps = runbooks.flatMap((one) => one.steps).filter(({ kind }) => !isStep(kind, "routine"));
  const timesUs = [
    ...failures.map(({ endedUs }) => endedUs ?? Infinity),
    ...later.map((one) => one.atUs),
    ...steps.map(({ actedUs }) => actedUs ?? Infinity),
  ];
  return Math.min(...timesUs.filter((us) => us > atUs));
}

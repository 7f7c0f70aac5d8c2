/**
 * Adapts the runbooks to a store that has just got its first replicas.
 *
 * The runbook for a store with one pod deletes that pod and its claim, and restores a backup. With replicas, that would discard
 * the writes that a survivor has. Those steps give way to the ones that the generator of designs writes for the replicated store.
 *
 * For example, Patroni gets a member in each of the centres a, b and far. The runbook for the site with a and b then promotes
 * the replica in far, and lets it write alone. The runbook for a only fences the lost member, and rebuilds it after the repair.
 */
import { present } from "../../../base/assert.ts";
import { listText, nameText } from "../../../base/words.ts";
import { type ApplicationModel, hasOneCopy } from "../../../cluster/applications/rules/model.ts";
import { recoverySteps } from "../../../cluster/applications/rules/recovery-steps.ts";
import type { Model } from "../../../cluster/model/model.ts";
import { allSteps, type RunbookPart, storePart } from "../../../scenario/applications/runbook-steps.ts";
import type { Arrangement } from "../../../scenario/designs/arrangement.ts";
import { designInputOf } from "../../../scenario/designs/input.ts";
import { lossInCluster, lostReplicas } from "../../../scenario/designs/store-losses.ts";
import { designStoreOf } from "../../../scenario/designs/stores.ts";
import { TIMES } from "../../../scenario/init/study/actors.ts";
import { COPY } from "../../../scenario/init/study/stores.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import type { ActorInput, StepInput } from "../../../scenario/schema/actors.ts";
import { itemOf } from "../data.ts";
import type { Change, Situation } from "../fix.ts";
import { centresAt, startsWayBack, storeIn } from "../runbook-edits.ts";

/** It follows the proposal that adds the replicas, so the situation's model still has one pod, and its files have more. */
export function takeoversForRestores({ files, model: before, subject }: Situation): Change | undefined {
  const { actors = [] } = files.opened.parsed.scenario.spec;
  const hadReplicas = before.applications?.some((one) => one.name === subject && !hasOneCopy(one));
  if (hadReplicas || before.clusters || !actors.some((one) => one.do.some((step) => step.restoreData)))
    return undefined;
  const { model } = files.compiled?.compiled ?? {};
  const of = files.renames.find(({ from }) => from === subject)?.to ?? subject;
  const application = model?.applications?.find(({ name }) => name === of);
  if (model === undefined || application === undefined || hasOneCopy(application)) return undefined;

  const adapted = (files.edited().parsed.scenario.spec.actors ?? []).flatMap((actor, index) => {
    const part = takeoverIn(actor, application, model);
    return part ? { actor, index, part } : [];
  });
  const item = itemOf(files, of);
  if (adapted.length === 0 || item === undefined) return undefined;
  const parts = adapted.map(({ part }) => part);
  // A rebuild takes as long as the copy of the data.
  const needsCopy = parts.some(({ wayBack }) => wayBack.some((step) => step.rebuildReplica));
  const copy = Object.entries(COPY).filter(([key]) => needsCopy && files.field([...item, key]) === undefined);
  const assumed = [
    ...(parts.some(({ steps }) => steps.some(({ duration }) => duration))
      ? [`a takeover takes ${TIMES.promote}`]
      : []),
    ...copy.map(([key, value]) => `its ${key} is ${value}`),
  ];
  return {
    of: nameText(of),
    summary: `use a replica instead of the backup in ${listText(adapted.map(({ actor }) => actor.name))}`,
    edits: [
      ...adapted.flatMap(({ actor, index, part }) => {
        // The other steps are kept as they are written, with their aliases.
        const written = files.field(["actors", index, "do"]) as unknown[];
        const steps = withTakeover(actor, of, part).map((step) => written[actor.do.indexOf(step)] ?? step);
        return files.set(["actors", index], { do: steps });
      }),
      ...files.set(item, Object.fromEntries(copy)),
    ],
    caveats: ["Change those runbooks only once the replicas have all data, and keep the backup."],
    ...(assumed.length > 0 && { assumes: listText(assumed) }),
  };
}

/** Returns undefined unless the runbook restores the store after the loss of a place, and a replica can take over instead. */
function takeoverIn(actor: ActorInput, application: ApplicationModel, model: Model): RunbookPart | undefined {
  const { topology } = model;
  const own = actor.do.filter((step) => storeIn(step) === application.name);
  const successor = own.find((step) => step.restoreData)?.restoreData?.in;
  const location = actor.when?.unreachable?.location;
  const [home] = topology.sites;
  if (successor === undefined || location === undefined || home === undefined) return undefined;

  const store = designStoreOf(application, model);
  const centres = topology.centres
    .filter(({ id }) => topology.nodes.some(({ centre }) => centre === id))
    .map(({ name }) => name);
  const choice = { store, centres, replicas: store.replicas, replication: "asToday" } as const;
  const design: Arrangement = {
    layout: "stretched",
    etcd: undefined,
    stores: [choice],
    addsNodes: false,
    promotesByHand: true,
  };
  const input = designInputOf({}, model, home.name, [store]);
  const place = { location, centres: centresAt(location, topology) };
  if (lostReplicas(choice, design, place, input) >= store.replicas) return undefined;
  const restoresEtcd = actor.do.some((step) => step.forceNewCluster ?? step.restore);
  const circumstances = { successor, restoresEtcd, mayBeCutOff: place.centres.length === 1 };
  const loss = lossInCluster(choice, design, place, circumstances, input);
  const recovery = recoverySteps(application, { ...loss, needsFence: true });
  return recovery && storePart(recovery, application.name, { lost: location, successor }, TIMES.promote);
}

function withTakeover({ do: steps, when }: ActorInput, of: string, part: RunbookPart): StepInput[] {
  const deletions = steps.filter(({ deletePods }) => deletePods !== undefined);
  const own = deletions.filter(({ deletePods }) => fullReference(deletePods?.of ?? "") === of);
  // The nodes were cordoned so that the new pod starts elsewhere.
  const needsNoCordon = own.length > 0 && own.length === deletions.length;
  const fence = steps.find((step) => step.fence && storeIn(step) === of);
  const kept = steps.flatMap((step) => {
    if (step.restoreData && storeIn(step) === of) return part.steps.filter((one) => !(one.fence && fence));
    return own.includes(step) || (needsNoCordon && (step.cordon ?? step.uncordon)) ? [] : step;
  });
  const lost = present(when?.unreachable, "the runbook is for a lost place").location;
  return [...kept, ...(kept.some(startsWayBack) ? part.wayBack : allSteps({ ...part, steps: [] }, lost))];
}

/** Gives a store whose copies are all lost or damaged a backup, and the runbook steps that restore it. */

import { present } from "../../../base/assert.ts";
import type { DamageFacts } from "../../../base/metrics/damage-facts.ts";
import { parseSubject } from "../../../base/metrics/subject.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { formatDuration, MINUTE } from "../../../base/units/time.ts";
import { listText, nameText } from "../../../base/words.ts";
import { type ApplicationModel, canBeRestored } from "../../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../../cluster/applications/rules/places.ts";
import { canPerform } from "../../../cluster/applications/rules/recovery-steps.ts";
import { damagesOf } from "../../../cluster/model/failures.ts";
import { FENCE_TIME, withNewPods } from "../../../scenario/applications/runbook-steps.ts";
import { unmetNeed } from "../../../scenario/compile/data-steps.ts";
import { TIMES } from "../../../scenario/init/study/actors.ts";
import { BACKUP } from "../../../scenario/init/study/stores.ts";
import { durationUs, fullReference } from "../../../scenario/scalars.ts";
import type { ActorInput, StepInput } from "../../../scenario/schema/actors.ts";
import { hasClaimTemplate } from "../../manifests/replication.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { itemOf } from "../data.ts";
import type { EditedFiles } from "../files.ts";
import { type Change, defineFixes, failuresBehind, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { kindOf, lossIn, storeIn, withSteps } from "../runbook-edits.ts";
import { ALERT_TIME, newRunbook } from "../runbooks/new-runbooks.ts";
import { sparedCentres } from "../store.ts";
import { retentionFor } from "./clean-copies.ts";
import { pathOfStore } from "./copy-settings.ts";
import { type DamagedStore, damageIn, LIMIT_FRACTION_MAX, ofDamage, restorableStore } from "./damage.ts";

/** The rate decides only how many writes a loss counts, and not the RPO. */
export const ASSUMED_WRITES = "1/s";
const RESTORE_COST = "A restore loses the writes since the backup.";

export const FIXES = defineFixes({
  /** The second alternative is for a store that has its backup already. */
  backupAndRestore: { rank: RANK.setting, alternatives: [[backup, restoreStep], [restoreStep]] },
  writeAloneAfterRestore: { rank: RANK.setting, alternatives: [[ofDamage(writeAlone)]] },
});

function backup(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject, failures } = situation;
  const name = nameText(subject);
  const store = storeOf(subject, storeRulesOf(model));
  const item = store ? pathOfStore(files, store) : itemOf(files, subject);
  if (item !== undefined && files.field([...item, "backup"]) !== undefined) return undefined;
  if (store !== undefined && !canPerform(store, "restoreData"))
    return { obstacle: `Seatrial knows no documented procedure that restores ${name} from a backup.` };
  const lost = failures.flatMap((failure) => lossIn(failure, model.topology)?.centres ?? []);
  const lostSites = model.topology.centres.flatMap(({ name: centre, site }) =>
    lost.includes(centre) ? site : [],
  );
  const spared = sparedCentres(situation);
  const damaged = damageIn(situation);
  // Damage spares every place, and the last is usually the farthest from the store.
  const place = (damaged ? undefined : spared.find(({ site }) => !lostSites.includes(site))) ?? spared.at(-1);
  if (place === undefined)
    return { obstacle: `The scenario has no place for a backup of ${name} that survives the failure.` };
  // A new backup outlasts the latest notice, so that no second change has to raise its retention.
  const noticesUs = damagesOf(damaged?.store.name ?? subject, model.failures).map(
    ({ unnoticedUs }) => unnoticedUs,
  );
  const retentionUs =
    damaged &&
    retentionFor(Math.max(damaged.facts.unnoticedUs, ...noticesUs) + durationUs(BACKUP.every), damaged);
  const isProtected = damaged?.facts.destroysBackups === true;
  const kept = retentionUs === undefined ? "" : `, kept for ${durationText(retentionUs)}`;
  const settings = {
    backup: {
      ...BACKUP,
      in: place.name,
      ...(retentionUs !== undefined && { retention: formatDuration(retentionUs) }),
      ...(isProtected && { protected: true }),
    },
  };
  const { length } = itemsAt(files.field([]), ["data"]);
  return {
    of: name,
    summary: `${isProtected ? "an immutable" : "a"} backup every ${BACKUP.every} in ${place.name}${kept}`,
    topic: "backup",
    edits: item
      ? files.set(item, settings)
      : files.set(["data", length], { of: subject, writes: ASSUMED_WRITES, ...settings }),
    caveats: ["Backups take storage and I/O."],
    manualSteps: [`Back up ${name} every ${BACKUP.every} to ${place.name}, and rehearse its restore.`],
    assumes: `a restore of ${name} takes ${BACKUP.restore}${item ? "" : ` and it gets writes at ${ASSUMED_WRITES}`}`,
    isWorkByHand: true,
  };
}

function restoreStep(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject: of, run } = situation;
  const damaged = damageIn(situation);
  const hasCopy = (version: EditedFiles): boolean =>
    damaged
      ? canBeRestored(restorableStore(version, of)?.recovery)
      : version.field([...(itemOf(version, of) ?? []), "backup"]) !== undefined;
  // A second runbook would replace the user's time for the decision by an assumed one.
  if (!hasCopy(files) || (damaged && restoringRunbook(situation, damaged.store))) return undefined;
  // The step needs the backup, so no patch has it without that.
  const isWorkByHand = !hasCopy(files.original);
  if (damaged !== undefined) {
    const change = runbookForDamage(situation, damaged);
    return change && { ...change, ...(isWorkByHand && { isWorkByHand }) };
  }
  const [loss] = failuresBehind(situation).flatMap((failure) => lossIn(failure, model.topology) ?? []);
  const [successor] = loss?.successors ?? [];
  if (loss === undefined || successor === undefined) {
    // A loss of data has no cause of its own, so the trigger is the outage that comes with it.
    const cause = situation.cause ?? run.causes.find(({ object }) => object === of);
    if (cause === undefined) return undefined;
    const { namespace, name } = parseSubject(cause.of);
    const site = homeOf(situation);
    if (site === undefined) return undefined;
    const when = { serviceDown: { service: `${namespace}/${name}`, for: ALERT_TIME } };
    const runbook = {
      name: `restore-${parseSubject(of).name}`,
      when,
      do: [{ restoreData: { of, in: site } }],
    };
    const change = newRunbook(files, runbook, RESTORE_COST);
    const text = `Can people tell from an outage of ${nameText(cause.of)} that ${nameText(of)} has lost its data?`;
    return change && { ...change, questions: [{ text }], ...(isWorkByHand && { isWorkByHand }) };
  }
  const target = files.manifests().target(of);
  const part = {
    steps: [{ fence: { of, in: loss.name } }, { restoreData: { of, in: successor } }],
    wayBack: [],
  };
  const pods = { of, hasClaims: target !== undefined && hasClaimTemplate(target) };
  const change = withSteps(situation, loss, withNewPods(part, [pods], loss));
  return change && { ...change, caveats: [RESTORE_COST], ...(isWorkByHand && { isWorkByHand }) };
}

/**
 * Only the damage triggers the restore, so no other outage ends in one. A failover must not run beside it. If the damage itself
 * triggers that failover, the restore replaces it. Otherwise other failures need the failover, so the restore follows it.
 */
function runbookForDamage(situation: Situation, { store, facts }: DamagedStore): Change | undefined {
  const { files, subject: of } = situation;
  const home = homeOf(situation);
  if (home === undefined) return undefined;
  const cost = "A restore loses the writes since the clean copy.";
  const failover = startedRunbook(
    situation,
    (step) => newPrimaryPlace(step) !== undefined && actsOn(step, store),
  );
  const trigger = failover?.actor.when?.dataDamaged;
  if (failover && trigger && storeOf(fullReference(trigger.of), [store])) {
    const { actor, index } = failover;
    const isReplaced = (step: StepInput): boolean => actsOn(step, store);
    const written = [files.field(["actors", index, "do"])].flat();
    const steps = written
      .filter((_, position) => !isReplaced(present(actor.do[position], "the runbook has the step")))
      .toSpliced(actor.do.findIndex(isReplaced), 0, { restoreData: { of, in: home } });
    return {
      of: `runbook ${actor.name}`,
      summary: `restoreData instead of ${listText(actor.do.filter(isReplaced).map(kindOf))}`,
      edits: files.set(["actors", index], { do: steps }),
      caveats: [cost],
      manualSteps: [scenarioOnlyStep(`Change the steps of runbook ${actor.name}, and rehearse it`)],
    };
  }
  const place = failover?.actor.do
    .filter((step) => actsOn(step, store))
    .map(newPrimaryPlace)
    .find(Boolean);
  const runbook = {
    name: `undo-damage-to-${parseSubject(of).name}`,
    when: { dataDamaged: { of, for: ALERT_TIME } },
    do: [{ restoreData: { of, in: place ?? home } }],
  };
  const change = newRunbook(files, runbook, cost, decisionAfter(failover?.actor, situation, facts));
  const text = `Do the people on call learn of damage to ${nameText(of)} within ${ALERT_TIME} of its notice?`;
  return change && { ...change, questions: [{ text }] };
}

/** Returns a reaction time with which a runbook for the damage starts only after the `failover` has ended. */
function decisionAfter(
  failover: ActorInput | undefined,
  { run }: Situation,
  { stages }: DamageFacts,
): string {
  const endUs = run.runbooks?.find(({ actor }) => actor === failover?.name)?.endUs;
  if (endUs === undefined || endUs === null) return TIMES.decide;
  const alertUs =
    present(stages[0], "a damage that nothing restores has a stage").fromUs + durationUs(ALERT_TIME);
  return formatDuration(Math.max(durationUs(TIMES.decide), Math.ceil((endUs - alertUs) / MINUTE) * MINUTE));
}

/** Returns the location to which the step moves a primary, if it is such a step. */
function newPrimaryPlace({ promoteReplica, forceQuorum, switchover }: StepInput): string | undefined {
  return (promoteReplica ?? forceQuorum)?.in ?? switchover?.to;
}

/** Returns the cluster or the site in which the store has its first primary, or else the first site with nodes. */
function homeOf({ model, subject }: Situation): string | undefined {
  const { sites, centres, nodes, clusters } = model.topology;
  const store = storeOf(subject, storeRulesOf(model));
  if (store?.acrossClusters && !store.isPlaced) return clusters?.[store.acrossClusters.primary];
  const placed = model.placedStores?.find(({ name }) => name === store?.name);
  const [home] = placed?.centres ?? store?.primaryIn ?? [];
  const homes = home === undefined ? nodes.map(({ centre }) => centre) : [home];
  return sites.find(({ id }) => homes.some((centre) => centres[centre]?.site === id))?.name;
}

function restoringRunbook(situation: Situation, store: ApplicationModel): ReturnType<typeof startedRunbook> {
  return startedRunbook(situation, (step) => step.restoreData !== undefined && actsOn(step, store));
}

/** Returns the runbook that has started in the run, and has such a step. */
function startedRunbook(
  { files, run }: Situation,
  isSought: (step: StepInput) => boolean,
): { readonly actor: ActorInput; readonly index: number } | undefined {
  const { actors = [] } = files.edited().parsed.scenario.spec;
  const actor = actors.find(
    ({ name, do: steps }) => run.runbooks?.some((runbook) => runbook.actor === name) && steps.some(isSought),
  );
  return actor && { actor, index: actors.indexOf(actor) };
}

function actsOn(step: StepInput, { members }: ApplicationModel): boolean {
  return members.some(({ workload }) => workload === storeIn(step));
}

/**
 * A restored primary accepts no write until a replica has copied all its data. The runbook lets it write alone meanwhile,
 * and makes the replication synchronous again once the replicas are rebuilt.
 */
function writeAlone({ store, facts }: DamagedStore, situation: Situation): ReturnType<Proposal> {
  const { files, model } = situation;
  const runbook = restoringRunbook(situation, store);
  const canRelax = canPerform(store, "relaxReplication") && canPerform(store, "restoreReplication");
  if (runbook === undefined || store.replication.confirmations === 0 || !canRelax) return undefined;
  const { actor, index } = runbook;
  const lastOf = (kind: string): number =>
    actor.do.findLastIndex((step) => kindOf(step) === kind && actsOn(step, store));
  const [restoreIndex, rebuildIndex] = [lastOf("restoreData"), lastOf("rebuildReplica")];
  const restore = actor.do[restoreIndex]?.restoreData;
  if (restore === undefined || lastOf("relaxReplication") >= 0) return undefined;
  const { of } = restore;
  const name = nameText(store.name);
  const isRebuilt = rebuildIndex > restoreIndex;
  const canRebuild = unmetNeed("rebuildReplica", store, model.topology, restore.in) === undefined;
  const rebuild = canRebuild ? { rebuildReplica: restore } : waitForReplica(facts);
  if (rebuild === undefined)
    return {
      obstacle: `Letting ${name} write without a replica after its restore, because the step that rebuilds the replicas needs a size and a copyRate in spec.data.`,
    };
  const relax = { relaxReplication: { of }, duration: FENCE_TIME };
  const wayBack = [...(isRebuilt ? [] : [rebuild]), { restoreReplication: { of } }];
  // The steps are kept as they are written, with their aliases. A rebuild takes long, so a new one delays no other step.
  const written = [files.field(["actors", index, "do"])].flat();
  const steps = written
    .toSpliced(isRebuilt ? rebuildIndex + 1 : written.length, 0, ...wayBack)
    .toSpliced(restoreIndex + 1, 0, relax);
  return {
    of: `runbook ${actor.name}`,
    summary: `add ${listText([relax, ...wayBack].map(kindOf))} for ${name}`,
    edits: files.set(["actors", index], { do: steps }),
    assumes: `relaxReplication takes ${FENCE_TIME}`,
    caveats: [`Until its replicas are rebuilt, the loss of the primary of ${name} loses the new writes.`],
    questions: [{ text: `May ${name} accept writes without a replica after a restore?` }],
    manualSteps: [scenarioOnlyStep(`Add these steps to runbook ${actor.name}, and rehearse it`)],
  };
}

/** Returns undefined unless a replica has copied the restored data by itself in the run. */
function waitForReplica({ stages }: DamageFacts): StepInput | undefined {
  const stage = stages.find((candidate) => candidate.stage === "replica");
  if (stage === undefined || stage.untilUs === null) return undefined;
  return {
    wait: formatDuration(Math.ceil((stage.untilUs - stage.fromUs) / LIMIT_FRACTION_MAX / MINUTE) * MINUTE),
  };
}

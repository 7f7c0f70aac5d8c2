/**
 * Completes the way back of a runbook, which is the part that follows the repair of the lost location.
 *
 * A takeover leaves the old members out, and a relaxed store stays relaxed, until a step undoes that. These fixes add that
 * step, and keep the others as they are written. For example, a runbook fences `db` in the city, promotes its replica, waits
 * for the city and switches back. The switchover is refused, because the old primary is still fenced, so `rebuildReplica` is
 * inserted before it.
 */
import { present } from "../../../base/assert.ts";
import { listText, nameText } from "../../../base/words.ts";
import { storeOf, storeRulesOf } from "../../../cluster/applications/rules/places.ts";
import { canPerform } from "../../../cluster/applications/rules/recovery-steps.ts";
import { allSteps } from "../../../scenario/applications/runbook-steps.ts";
import { unmetNeed } from "../../../scenario/compile/data-steps.ts";
import { COPY } from "../../../scenario/init/study/stores.ts";
import type { ActorInput, StepInput } from "../../../scenario/schema/actors.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { itemOf } from "../data.ts";
import type { EditedFiles } from "../files.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { centresAt, kindOf, lossIn, startsWayBack, storeIn } from "../runbook-edits.ts";
import { ASSUMED_WRITES } from "../stores/backup.ts";

const UNDO_LIMIT = "Seatrial adds only a documented step that the runbook for a lost site lacks";

const COSTS: Readonly<Record<string, string>> = {
  rebuildReplica:
    "A rebuild discards the writes that only the old members have, so save their data before it.",
  addMember: "An old member of etcd joins with an empty data directory, so save that before it.",
  restoreReplication: "Writes then wait for a replica again.",
};

/** A runbook, and the steps that it has after a fix. */
interface EditedRunbook {
  readonly actor: ActorInput;
  readonly steps: readonly StepInput[];
}

/** The subject is the runbook. It stops at its first refusal, so its later switchovers get their rebuilds too. */
function rebuildBeforeSwitchover(situation: Situation): ReturnType<Proposal> {
  const actor = actorsIn(situation.files).find(({ name }) => name === situation.subject);
  if (actor === undefined) return undefined;
  const start = actor.do.findIndex(startsWayBack);
  const steps = actor.do.flatMap((step, position) => {
    const store = storeIn(step);
    if (step.switchover === undefined || store === undefined || position < start) return [step];
    const before = actor.do.slice(start + 1, position);
    const isRebuilt = before.some((other) => other.rebuildReplica && storeIn(other) === store);
    if (isRebuilt || !isDocumented(situation, store, "rebuildReplica")) return [step];
    const location = fencedLocation(actor, store) ?? step.switchover.to;
    return [{ rebuildReplica: { of: store, in: location } }, step];
  });
  return withAddedSteps(situation, [{ actor, steps }]);
}

/** The subject is `etcd` or a store. A switchover and synchronous replication need the members, so these return first. */
const RETURN_MEMBERS = eachOf(
  undoing(
    (step) =>
      (step.fence ?? step.forceNewCluster ?? step.restore ?? step.forceQuorum ?? step.promoteReplica) !==
      undefined,
    ({ subject }, location, { cluster }) =>
      subject === "etcd"
        ? { addMember: "all", ...(cluster !== undefined && { cluster }) }
        : { rebuildReplica: { of: subject, in: location } },
  ),
);

export const FIXES = defineFixes({
  rebuildBeforeSwitchover: {
    rank: RANK.setting,
    alternatives: [[rebuildBeforeSwitchover]],
    limit: "the runbook has that step already, or the product documents no rebuild",
  },
  returnMembers: { rank: RANK.setting, alternatives: RETURN_MEMBERS, limit: UNDO_LIMIT },
  returnToSyncReplication: {
    rank: RANK.setting,
    alternatives: eachOf(
      undoing(
        (step) => (step.relaxReplication ?? step.promoteReplica ?? step.forceQuorum) !== undefined,
        ({ subject }) => ({ restoreReplication: { of: subject } }),
      ),
    ),
    limit: UNDO_LIMIT,
  },
  addMemberAfterRepair: {
    rank: RANK.setting,
    alternatives: [[addMemberAfterRepair]],
    limit: "Seatrial moves only a step that precedes the wait for a lost centre, site or cluster",
  },
});

/** The subject is the runbook. */
function addMemberAfterRepair({ files, model, subject, failures }: Situation): ReturnType<Proposal> {
  const actor = actorsIn(files).find(({ name }) => name === subject);
  const [loss] = failures
    .filter(({ repairUs }) => repairUs !== undefined)
    .flatMap((failure) => lossIn(failure, model.topology) ?? []);
  if (actor === undefined || loss === undefined) return undefined;
  const start = actor.do.findIndex(startsWayBack);
  const end = start < 0 ? actor.do.length : start;
  const early = actor.do.slice(0, end).filter(({ addMember }) => addMember !== undefined);
  if (early.length === 0) return undefined;
  const recovery = actor.do.slice(0, end).filter((step) => !early.includes(step));
  const steps =
    start < 0
      ? allSteps({ steps: recovery, wayBack: early }, loss.name)
      : [...recovery, ...actor.do.slice(start).toSpliced(1, 0, ...early)];
  return changeOfRunbooks(files, [{ actor, steps }], `move addMember after the repair of ${loss.name}`, [
    "etcd has fewer members until the repair.",
  ]);
}

/** Adds the step of `undoStep` to each runbook for the loss of a site in which a step that `needsUndo` acts on the subject. */
function undoing(
  needsUndo: (step: StepInput) => boolean,
  undoStep: (situation: Situation, location: string, undone: StepInput) => StepInput,
): Proposal {
  return (situation) => {
    const { files, model, subject } = situation;
    const sites = model.topology.sites.map(({ name }) => centresAt(name, model.topology).join());
    const runbooks = actorsIn(files).flatMap((actor): EditedRunbook | [] => {
      const isOfSubject = (step: StepInput): boolean => storeIn(step) === subject;
      const undone = actor.do.findLast((step) => isOfSubject(step) && needsUndo(step));
      const lost = actor.when?.unreachable?.location ?? fencedLocation(actor, subject);
      if (undone === undefined || lost === undefined) return [];
      if (!sites.includes(centresAt(lost, model.topology).join())) return [];
      const step = undoStep(situation, fencedLocation(actor, subject) ?? lost, undone);
      const start = actor.do.findIndex(startsWayBack);
      const later = actor.do.slice(Math.max(start, actor.do.indexOf(undone)));
      if (later.some((other) => isOfSubject(other) && kindOf(other) === kindOf(step))) return [];
      if (step.rebuildReplica && !isDocumented(situation, subject, "rebuildReplica")) return [];
      if (step.restoreReplication && !isDocumented(situation, subject, "restoreReplication")) return [];
      if (start < 0) return { actor, steps: allSteps({ steps: actor.do, wayBack: [step] }, lost) };
      const dependent =
        step.rebuildReplica &&
        later.find((other) => isOfSubject(other) && (other.switchover ?? other.restoreReplication));
      const position = dependent ? actor.do.indexOf(dependent) : actor.do.length;
      return { actor, steps: actor.do.toSpliced(position, 0, step) };
    });
    return withAddedSteps(situation, runbooks);
  };
}

function withAddedSteps(situation: Situation, runbooks: readonly EditedRunbook[]): Change | undefined {
  const added = runbooks.flatMap(({ actor, steps }) =>
    steps.filter((step) => !actor.do.includes(step) && !startsWayBack(step)),
  );
  if (added.length === 0) return undefined;
  const texts = added.map(
    (step) => `${kindOf(step)} for ${nameText(present(storeIn(step), "it acts on a store"))}`,
  );
  const summary = `add ${listText([...new Set(texts)])} to the way back`;
  const costs = new Set(added.flatMap((step) => COSTS[kindOf(step)] ?? []));
  const change = changeOfRunbooks(situation.files, runbooks, summary, [...costs]);
  return added.reduce((sized, step) => withAssumedSize(situation, sized, step), change);
}

/** The time of a rebuild follows from the store's size. What the scenario does not state gets the placeholders of `init`. */
function withAssumedSize(
  { files: before, model }: Situation,
  change: Change,
  { rebuildReplica }: StepInput,
): Change {
  const store = rebuildReplica && storeOf(rebuildReplica.of, storeRulesOf(model));
  if (!store || unmetNeed("rebuildReplica", store, model.topology, rebuildReplica.in) === undefined)
    return change;
  const { of } = rebuildReplica;
  const files = before.with(change.edits);
  const item = itemOf(files, of);
  const lacking = Object.entries(COPY).filter(
    ([key]) => item === undefined || files.field([...item, key]) === undefined,
  );
  if (lacking.length === 0) return change;
  const settings = Object.fromEntries(lacking);
  const { length } = itemsAt(files.field([]), ["data"]);
  const edits = item
    ? files.set(item, settings)
    : files.set(["data", length], { of, writes: ASSUMED_WRITES, ...settings });
  const values = [
    ...lacking.map(([key, value]) => `a ${key} of ${value}`),
    ...(item ? [] : [`${ASSUMED_WRITES} writes`]),
  ];
  const assumes = [change.assumes ?? [], `${nameText(of)} has ${listText(values)}`].flat().join(", ");
  return { ...change, edits: [...change.edits, ...edits], assumes };
}

function changeOfRunbooks(
  files: EditedFiles,
  runbooks: readonly EditedRunbook[],
  summary: string,
  caveats: readonly string[],
): Change {
  const of = `runbook ${listText(runbooks.map(({ actor }) => actor.name))}`;
  const edits = runbooks.flatMap(({ actor, steps }) => {
    const path = ["actors", actorsIn(files).findIndex(({ name }) => name === actor.name)];
    // The steps are kept as they are written, with their aliases.
    const written = [files.field([...path, "do"])].flat();
    return files.set(path, { do: steps.map((step) => written[actor.do.indexOf(step)] ?? step) });
  });
  const manualSteps = [scenarioOnlyStep(`Give the people on call the new way back of ${of}`)];
  return { of, summary, edits, caveats, manualSteps };
}

function actorsIn(files: EditedFiles): readonly ActorInput[] {
  return files.edited().parsed.scenario.spec.actors ?? [];
}

function fencedLocation(actor: ActorInput, store: string): string | undefined {
  return actor.do.find((step) => step.fence && storeIn(step) === store)?.fence?.in;
}

function isDocumented(
  { model }: Situation,
  subject: string,
  step: "rebuildReplica" | "restoreReplication",
): boolean {
  const store = storeOf(subject, storeRulesOf(model));
  return store !== undefined && canPerform(store, step);
}

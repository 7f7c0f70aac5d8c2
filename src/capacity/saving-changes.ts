/**
 * Finds the changes of manifests with which fewer nodes are enough, by placement. The workloads that need the last nodes
 * get the remedy of `--try-fixes` for their constraint, and the search is repeated. Until a round has saved nodes, its
 * changes stay for the next, because two workloads can need the same nodes.
 *
 * The changes that the manifests speak against (remedies/safety.ts) get a second search, if the first has met any.
 */

import type { BlockedOperation } from "../base/operations.js";
import { withFields } from "../experiments/input/derived-scenario.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import { isScalable, subjectOf } from "../kube/rules/workload-kinds.js";
import type { Counts } from "../placement/pools/counts.js";
import { questionsIn } from "../remedies/fixes/change-set.js";
import { EditedFiles } from "../remedies/fixes/files.js";
import type { Change } from "../remedies/fixes/fix.js";
import { placementRuleOf } from "../remedies/fixes/isolation.js";
import { ofWorkload } from "../remedies/fixes/workloads.js";
import { holdsData } from "../remedies/manifests/replication.js";
import { withEditedManifests } from "../remedies/patch/fixed-scenario.js";
import { mayWrite, type Question } from "../remedies/safety.js";
import { dropMinDomains, honorTaints, relaxAntiAffinity } from "../remedies/workloads/placement.js";
import { higherPriority } from "../remedies/workloads/pods.js";
import { aboveItsClass, atLeastClass, classOf } from "../remedies/workloads/priorities.js";
import type { Remedy } from "../remedies/workloads/remedy.js";
import { type Blocker, blockersOf } from "./blockers.js";
import { poolsFrom } from "./months/schedule.js";
import { Planner } from "./plan.js";
import type { PlanOptions } from "./plan-options.js";
import { workersIn } from "./pools.js";
import { withoutAnyRules } from "./rules.js";
import { solve } from "./search/solver.js";
import { costOf, countsOf, EPSILON, pointOf } from "./search/space.js";
import { type PlanSetup, setUpPlan } from "./setup.js";
import { withScenario } from "./variant.js";

/** The nodes of one month, or of today. */
export interface Sized {
  readonly setup: PlanSetup;
  readonly planner: Planner;
  readonly counts: Counts;
}

/** What keeps a plan far above its lower bound. */
export interface Excess {
  /** The nodes that the sums of the requests allow, without gaps and placement rules. */
  readonly boundNodes: number;
  /** `rule` is the name of an entry of `spec.isolation` that constrains the workload. */
  readonly blockers: readonly (Blocker & { readonly rule?: string })[];
  /** Set if the fewer nodes that changes allow would block this operation, so that they are not offered. */
  readonly blocks?: BlockedOperation;
  /** The changes that would save more nodes, and that the manifests speak against. `--unsafe-fixes` includes them. */
  readonly leftOut?: readonly (Pick<SavingChange, "of" | "summary"> & {
    readonly questions: readonly Question[];
  })[];
}

export interface SavingChange extends Omit<Change, "of">, Pick<Blocker, "of"> {
  /** With `preemptible`, the change only protects a DaemonSet from another one. */
  readonly cause: Blocker["cause"];
}

export interface Saving extends Sized {
  readonly files: EditedFiles;
  readonly changes: readonly SavingChange[];
}

export interface SavingTask {
  /** The scenario as the plan has opened it. */
  readonly opened: OpenedScenario<PlanOptions>;
  /** Returns the planner of the same month for changed manifests. */
  readonly plannerOf: (setup: PlanSetup) => Planner;
  /** The nodes that stay in any case. Only the others are compared with the bound, because only they are ordered. */
  readonly owned: Counts;
}

export interface Savings {
  readonly safe: Saving | undefined;
  /** Set if changes that the manifests speak against save more. */
  readonly unsafe: Saving | undefined;
}

/** Decides whether a round may make these changes. */
type Admits = (changes: readonly SavingChange[]) => boolean;

interface ChosenRemedy extends Pick<SavingChange, "of" | "cause"> {
  readonly remedy: Remedy;
}

/** A plan gets a second answer if it is this factor and this many nodes above its lower bound. */
const [EXCESS_FACTOR, EXCESS_NODES] = [1.25, 2];
const ROUNDS_MAX = 4;
/** A round must save this many nodes. One node can be luck in the search, and is not worth a patch. */
const SAVED_NODES_MIN = 2;
/** Each round gets this part of the usual search budget. */
const ROUND_EFFORT = 0.1;

/** For each cause, the mildest first. */
const REMEDIES: Readonly<Record<Blocker["cause"], readonly Remedy[]>> = {
  size: [aboveItsClass, higherPriority],
  // A DaemonSet is protected only together with a class that a change has raised.
  preemptible: [],
  spread: [honorTaints, dropMinDomains],
  antiAffinity: [relaxAntiAffinity],
};

/** Returns undefined if the plan is near its lower bound. That ignores the placement rules, because a change can relax them. */
export async function excessOf(
  { setup, planner, counts }: Sized,
  owned: Counts,
): Promise<Excess | undefined> {
  const { cluster, task, space } = planner;
  // Several clusters have objects of their own, so their bound keeps the rules.
  const objects = cluster.parts[0] === cluster && withoutAnyRules(cluster.objects, new Set());
  const relaxed = objects ? new Planner(cluster.with({ objects }), task) : planner;
  const point = (await solve({ ...relaxed.space, pools: poolsFrom(relaxed, owned) }))?.point;
  if (point === undefined) return undefined;
  const bound = countsOf(space, point);
  const nodesOf = (own: Counts): number => workersIn(setup.pools, own);
  const isFar = [nodesOf, (own: Counts) => costOf(space, pointOf(space, own))].some(
    (of) => of(counts) - of(owned) >= EXCESS_FACTOR * (of(bound) - of(owned)),
  );
  if (!isFar || nodesOf(counts) < nodesOf(bound) + EXCESS_NODES) return undefined;
  const blockers = blockersOf(planner, counts, owned).map((one) => {
    const rule =
      one.cause === "size" || one.cause === "preemptible" ? undefined : placementRuleOf(setup.model, one.of);
    return rule ? { ...one, rule: rule.name } : one;
  });
  return blockers.length > 0 ? { boundNodes: nodesOf(bound), blockers } : undefined;
}

export async function savingChanges(first: Sized, excess: Excess, task: SavingTask): Promise<Savings> {
  const isSafe: Admits = (changes) => mayWrite(questionsIn(changes), "patch");
  let hasUnsafeLeft = false;
  const safe = await bestSaving(first, excess, task, (changes) => {
    hasUnsafeLeft ||= !isSafe(changes);
    return isSafe(changes);
  });
  const other = hasUnsafeLeft ? await bestSaving(first, excess, task, () => true) : undefined;
  const isBetter = other && !isSafe(other.changes) && savesEnough(other, safe ?? first, first);
  return { safe, unsafe: isBetter ? other : undefined };
}

/** The prices and the pools are those of the third argument. */
export function savesEnough(saving: Sized, than: Sized, { setup, planner: { space } }: Sized): boolean {
  const nodesOf = ({ counts }: Sized): number => workersIn(setup.pools, counts);
  const priceOf = ({ counts }: Sized): number => costOf(space, pointOf(space, counts));
  return (
    priceOf(saving) * (1 + EPSILON) < priceOf(than) && nodesOf(saving) <= nodesOf(than) - SAVED_NODES_MIN
  );
}

/** Returns undefined if no change saves enough. */
async function bestSaving(
  first: Sized,
  { boundNodes }: Excess,
  task: SavingTask,
  admits: Admits,
): Promise<Saving | undefined> {
  const nodesOf = ({ counts }: Sized): number => workersIn(first.setup.pools, counts);
  const original = new EditedFiles(task.opened);
  const sizedWith = async (remedies: readonly ChosenRemedy[], counts: Counts): Promise<Saving> => {
    const { files, changes } = withDaemonsProtected(
      withRemedies({ files: original, changes: [] }, first.setup, remedies),
      first.setup,
    );
    const setup = await setUpPlan(withManifestsOf(files, task.opened));
    return { files, changes, setup, planner: task.plannerOf(setup), counts };
  };
  let best: { readonly saving: Saving; readonly remedies: readonly ChosenRemedy[] } | undefined;
  let [last, remedies]: [Sized, ChosenRemedy[]] = [first, []];
  for (let round = 0; round < ROUNDS_MAX && nodesOf(last) >= boundNodes + EXCESS_NODES; round++) {
    const before = remedies;
    for (const blocker of blockersOf(last.planner, last.counts, task.owned))
      remedies = withRemedyFor(blocker, remedies, original, first.setup, admits);
    if (remedies === before) break;
    const changed = await sizedWith(remedies, last.counts);
    const { counts } = await changed.planner.search(ROUND_EFFORT, {
      pools: poolsFrom(changed.planner, task.owned),
    });
    if (counts === null) break;
    const saving = { ...changed, counts };
    const isGain = savesEnough(saving, best?.saving ?? first, first);
    if (best && !isGain) break;
    if (isGain) best = { saving, remedies };
    last = saving;
  }
  if (best === undefined) return undefined;
  for (const dropped of best.remedies.toReversed()) {
    const others: ChosenRemedy[] = best.remedies.filter((one) => one !== dropped);
    const without: Saving | undefined =
      others.length > 0 ? await sizedWith(others, best.saving.counts) : undefined;
    if (without && (await without.planner.check(without.counts)))
      best = { saving: without, remedies: others };
  }
  return best.saving;
}

/**
 * Adds the mildest remedy that still applies. A Job is not ranked above the pods that serve. A placement rule is there for
 * a loss, so it is relaxed only if the plan checks one. That of a store always stays, because no plan knows where the
 * copies of its data are.
 */
function withRemedyFor(
  blocker: Blocker,
  remedies: ChosenRemedy[],
  original: EditedFiles,
  setup: PlanSetup,
  admits: Admits,
): ChosenRemedy[] {
  const target = original.manifests().target(blocker.of);
  const isOpen =
    blocker.cause === "size"
      ? target &&
        isScalable(target.workload) &&
        !remedies.some(({ of, cause }) => of === blocker.of && cause === "size")
      : target && !holdsData(target) && setup.cluster.survive.length > 0;
  const longer = (isOpen ? REMEDIES[blocker.cause] : []).map((remedy) => [
    ...remedies,
    { ...blocker, remedy },
  ]);
  return (
    longer.find((all) => {
      const edited = withRemedies({ files: original, changes: [] }, setup, all);
      return edited.changes.length === all.length && admits(withDaemonsProtected(edited, setup).changes);
    }) ?? remedies
  );
}

type SavingEdits = Pick<Saving, "files" | "changes">;

/** Leaves out the remedies that do not apply, such as one that would weaken an isolation rule. */
function withRemedies(
  start: SavingEdits,
  { model }: PlanSetup,
  remedies: readonly ChosenRemedy[],
): SavingEdits {
  return remedies.reduce(({ files, changes }, { of, cause, remedy }) => {
    const change = ofWorkload(remedy)({ files, model, subject: of });
    return change === undefined || "obstacle" in change
      ? { files, changes }
      : { files: files.with(change.edits), changes: [...changes, { ...change, of, cause }] };
  }, start);
}

/** A preempted pod of a DaemonSet cannot use another node. That takes a rare placement, which sampling can overlook. */
function withDaemonsProtected(edited: SavingEdits, setup: PlanSetup): SavingEdits {
  const classes = edited.changes.flatMap(({ of, cause }) => {
    const target = cause === "size" ? edited.files.manifests().target(of) : undefined;
    return (target && classOf(target)) ?? [];
  });
  const [highest] = classes.sort((a, b) => b.value - a.value);
  if (highest === undefined) return edited;
  const daemonSets = setup.model.objects.filter(({ kind }) => kind === "DaemonSet").map(subjectOf);
  return withRemedies(
    edited,
    setup,
    daemonSets.map((of) => ({ of, cause: "preemptible", remedy: atLeastClass(highest) })),
  );
}

/** `opened` has what the plan has derived, such as a longer warm-up, which the edited files lack. */
function withManifestsOf(
  files: EditedFiles,
  opened: OpenedScenario<PlanOptions>,
): OpenedScenario<PlanOptions> {
  const { manifests, objects } = withEditedManifests(files, "edited").spec.workload ?? {};
  return withScenario(opened, withFields(opened.parsed.scenario, { workload: { manifests, objects } }));
}

/**
 * Lets the search for fixes (assessment/fixes/search.ts) look for fewer nodes. A trial plans the changed files by placement.
 * Its only flaw is the number of nodes, and its diagnosis is what the last of them are for (blockers.ts).
 */

import { type Flaw, INVALID_CANDIDATE } from "../../assessment/fixes/flaws.ts";
import type { FixEvidence } from "../../assessment/fixes/trials.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { withFields } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { ChangeSet } from "../../remedies/fixes/change-set.ts";
import { EditedFiles } from "../../remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { FIXES } from "../../remedies/fixes/table.ts";
import { type ExcessCause, SAVING_FIXES } from "../../remedies/list/savings.ts";
import { holdsData } from "../../remedies/manifests/replication.ts";
import { withEditedManifests } from "../../remedies/patch/fixed-scenario.ts";
import { asRendered } from "../../repository/fixes/scenario-writer.ts";
import { type Blocker, blockersOf } from "../blockers.ts";
import { poolsFrom } from "../months/schedule.ts";
import { isOwned } from "../months/supply.ts";
import type { PlanOptions } from "../plan-options.ts";
import { type PlanSetup, setUpPlan } from "../setup.ts";
import { singleTypePlans } from "../single-types.ts";
import { withScenario } from "../variant.ts";
import {
  type Excess,
  isCheaper,
  isNearBound,
  nodeCountOf,
  type Plannable,
  SAVED_NODES_MIN,
  type Sized,
  savesEnough,
} from "./excess.ts";

/** Changed files, and the nodes that they need. */
export interface Saving extends Sized {
  readonly changes: ChangeSet;
}

export interface SavingTask {
  /** The scenario as the plan has opened it. */
  readonly opened: OpenedScenario<PlanOptions>;
  readonly first: Sized;
  readonly excess: Excess;
  /** Prepares the same month as that of `first` for changed files. */
  readonly plannableOf: (setup: PlanSetup) => Plannable;
}

export interface SavingEvidence extends FixEvidence {
  /** It is absent if the files are invalid, or if no nodes are enough for them. */
  readonly saving?: Saving;
}

/** What to change for a cause, such as a workload. */
export interface SavingNeed {
  readonly cause: ExcessCause;
  readonly of: string;
}

/** Each trial gets this part of the usual search budget. */
const TRIAL_EFFORT = 0.1;

/** Placement simulates no run, and the fixes that it asks for read none. */
const NO_RUN: CompactRun = {
  policy: "",
  replication: 0,
  seed: "",
  metrics: [],
  failures: [],
  requests: [],
  causes: [],
  outages: [],
  facts: { interventionsUs: [] },
  series: { intervalUs: 0, columns: [], rows: [] },
  digest: "",
  steps: 0,
  etcdSteps: 0,
  warnings: [],
};

/** Several searches share the trials, so each version of the files is planned once. */
export class SavingTrials {
  readonly original: ChangeSet;
  readonly #task: SavingTask;
  readonly #planned = new Map<string, Saving | undefined>();

  constructor(task: SavingTask) {
    this.#task = task;
    this.original = new ChangeSet(new EditedFiles(task.opened));
    this.#planned.set(this.original.key, { ...task.first, changes: this.original });
  }

  /** The needs of `layoutNeeds` come before those of single workloads. */
  async evaluate(
    candidate: ChangeSet,
    layoutNeeds: (setup: PlanSetup) => readonly SavingNeed[],
  ): Promise<SavingEvidence> {
    const { first, excess } = this.#task;
    const saving = await this.#savingOf(candidate);
    if (saving === undefined) return { flaws: [INVALID_CANDIDATE] };
    if (isNearBound(saving, excess) && savesEnough(saving, first)) return { flaws: [], saving };
    const flaw: Flaw = {
      key: "excess",
      // Fewer but dearer nodes are no gain.
      size: nodeCountOf(isCheaper(saving, first) ? saving : first),
      resolution: SAVED_NODES_MIN,
      needs: () =>
        [...layoutNeeds(saving.setup), ...openBlockers(saving)].map((need) => diagnosed(need, saving)),
    };
    return { flaws: [flaw], saving };
  }

  async #savingOf(candidate: ChangeSet): Promise<Saving | undefined> {
    const changes = await asRendered(withDaemonsProtected(candidate, this.#task.first));
    if (this.#planned.has(candidate.key)) {
      const known = this.#planned.get(candidate.key);
      return known && { ...known, changes };
    }
    const plannable = await this.#plannable(changes.files);
    const larger = plannable && this.#largerSaving(candidate, plannable);
    // A change that the search drops again must leave the same nodes enough, which one check shows.
    if (larger && !(await plannable.planner.check(larger.counts))) return undefined;
    const counts = larger?.counts ?? (plannable && (await cheapestCounts(plannable)));
    const saving = plannable && counts ? { ...plannable, changes, counts } : undefined;
    this.#planned.set(candidate.key, saving);
    return saving;
  }

  /** Returns the latest saving that has all the candidate's changes and the same pools. */
  #largerSaving({ moves }: ChangeSet, { setup }: Plannable): Saving | undefined {
    return [...this.#planned.values()].findLast(
      (saving) =>
        saving?.setup.pools.length === setup.pools.length &&
        moves.every((move) => saving.changes.moves.includes(move)),
    );
  }

  async #plannable(files: EditedFiles): Promise<Plannable | undefined> {
    try {
      const { opened, plannableOf } = this.#task;
      return plannableOf(await setUpPlan(withEdits(files, opened)));
    } catch (error) {
      // For example, the scenario can name a node that has moved to another pool.
      if (error instanceof BadInput) return undefined;
      throw error;
    }
  }
}

async function cheapestCounts({ planner, owned }: Plannable) {
  const pools = poolsFrom(planner, owned);
  await singleTypePlans(planner, pools, TRIAL_EFFORT);
  return (await planner.search(TRIAL_EFFORT, { pools })).counts;
}

function diagnosed({ cause, of }: SavingNeed, { setup: { model }, supply }: Plannable): DiagnosedNeed {
  const ownedPools = supply.filter(isOwned).map(({ name }) => name);
  return { fix: SAVING_FIXES[cause], subject: of, model, run: NO_RUN, failures: [], ownedPools };
}

/**
 * A priority is raised only once. A placement rule is there for a loss, so it is relaxed only if the plan checks one. That of
 * a store always stays, because no plan knows where the copies of its data are.
 */
function openBlockers({ planner, counts, owned, setup, changes }: Saving): Blocker[] {
  return blockersOf(planner, counts, owned).filter(({ of, cause }) => {
    if (cause === "preemptible") return false;
    if (cause === "size")
      return !changes.moves.some(({ wanted }) => wanted.fix === SAVING_FIXES.size && wanted.subject === of);
    const target = changes.files.manifests().target(of);
    return target !== undefined && !holdsData(target) && setup.cluster.survive.length > 0;
  });
}

/** A preempted pod of a DaemonSet cannot use another node. That takes a rare placement, which sampling can overlook. */
function withDaemonsProtected(candidate: ChangeSet, first: Plannable): ChangeSet {
  if (!candidate.moves.some(({ wanted }) => wanted.fix === SAVING_FIXES.size)) return candidate;
  const needs = first.setup.model.objects
    .filter(({ kind }) => kind === "DaemonSet")
    .map((daemonSet) => diagnosed({ cause: "preemptible", of: subjectOf(daemonSet) }, first));
  return needs.reduce(
    (changes, need) =>
      FIXES[need.fix].alternatives.reduce(
        (before, alternative) => before.with(need, alternative) ?? before,
        changes,
      ),
    candidate,
  );
}

/** `opened` has what the plan has derived, such as a longer warm-up, which the edited files lack. */
function withEdits(files: EditedFiles, opened: OpenedScenario<PlanOptions>): OpenedScenario<PlanOptions> {
  const { spec } = withEditedManifests(files, "edited");
  const { manifests, objects } = spec.workload ?? {};
  const edited = (["topology", "plan", "controlPlane"] as const)
    .filter((field) => !isDeepEqual(files.field([field]), files.original.field([field])))
    .map((field) => [field, spec[field]]);
  const fields = { ...Object.fromEntries(edited), workload: { manifests, objects } };
  return withScenario(opened, withFields(opened.parsed.scenario, fields));
}

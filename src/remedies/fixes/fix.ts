/**
 * A fix is the part of a remedy that can be simulated: pure functions from the files and a diagnosis to edits that might help.
 *
 * Each fix is defined once, beside its code, in the `FIXES` that a file of this folder or a product's fixes.ts exports. table.ts
 * is generated from those files, and its keys are the type `FixName`. For example, timers.ts defines
 * `gracePeriod: { rank: RANK.timer, alternatives: [[gracePeriod]] }`, and a cause advises it with `fix("gracePeriod", text)`.
 * The words stay with the cause (remedies/list), because they depend on the diagnosis, and because a report must not load this folder.
 */

import type { CompactRun } from "../../base/metrics/replication.ts";
import type { Operation } from "../../base/operations.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Need, NeedDetails } from "../list/remedy.ts";
import type { Edit } from "../manifests/edits.ts";
import type { Question } from "../safety.ts";
import type { Obstacle } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";

export interface Change {
  /** What is changed, such as `shop/web` or `centre c`. The changes of one object are shown as one. */
  readonly of?: string;
  /** A phrase such as "replicas 1 -> 2". It does not repeat `of`, and its old value is that of the user's own files. */
  readonly summary: string;
  /** In the description of an object, a change replaces an earlier one with the same topic. */
  readonly topic?: string | undefined;
  readonly edits: readonly Edit[];
  /** What the change costs, such as slower writes, and what the simulation cannot tell, in full sentences. */
  readonly caveats: readonly string[];
  /** They decide whether the change may enter a patch (remedies/safety.ts). */
  readonly questions?: readonly Question[];
  /**
   * What a person must do besides applying the edited files, as imperative sentences in their order. An example is an object
   * that must be created again, because the API server refuses the update.
   */
  readonly manualSteps?: readonly string[];
  /**
   * Set if no patch can make the change, as with replicating a database. Its edits only describe the result to the simulator.
   * They go into fixed.yaml, but never into a patch.
   */
  readonly isWorkByHand?: true;
  /** Set if it is work by hand because no value or overlay can make it. It says what to change instead, in full sentences. */
  readonly whyByHand?: string;
  /** Set if a chart or an overlay was rendered with it (revisions.ts). A chart makes the `sideEffects` among its edits by itself. */
  readonly revised?: { readonly key: string; readonly sideEffects: readonly Edit[] };
  /** The values files and overlays in which the patch makes it. Each cluster that has the object can have its own. */
  readonly sourceFiles?: readonly string[];
  /** Set if it is made only because the other changes would block this operation. */
  readonly unblocks?: Operation | undefined;
  /** A value that Seatrial had to choose, as a clause such as "forceNewCluster takes 10m". */
  readonly assumes?: string;
}

/** What went wrong in one version of the files. */
export interface Situation extends NeedDetails {
  /**
   * They have the edits of the earlier changes. The search drops changes and then asks again, so a proposal reads every index
   * and old value from here.
   */
  readonly files: EditedFiles;
  /** The model that was simulated. */
  readonly model: Model;
  /** The worst run with this cause, and its failures. */
  readonly run: CompactRun;
  readonly failures: readonly FailureModel[];
  /** In a plan by month: the pools, as `CENTRE/POOL`, whose further machines must be ordered. A fix adds none to them. */
  readonly ownedPools?: readonly string[];
}

/** What a change of one workload's manifest depends on. A plan has it too, although it has no run. */
export type WorkloadSituation = Pick<Situation, "files" | "model" | "subject">;

/** A need, with the run that shows it. */
export type DiagnosedNeed = Need & Omit<Situation, "files"> & Pick<Change, "unblocks">;

/** Returns undefined if it does not apply, or if the files already have it. */
export type Proposal = (situation: Situation) => Change | Obstacle | undefined;

/** Proposals that are made and dropped together, such as a second replica and its spread. The first must apply. */
export type Alternative = readonly [Proposal, ...Proposal[]];

/** An outage can have several causes. Across their lists, the search tries the fixes with the lowest rank first. */
export const RANK = {
  /** It explains the other causes too, or shows that no fix can help. */
  first: -1,
  /** Settings and replicas. */
  setting: 0,
  /** A shorter timer reacts to short glitches too. */
  timer: 1,
  /** It costs money, or gives up a guarantee. */
  costly: 2,
  last: 9,
} as const;

export interface Fix {
  readonly rank: (typeof RANK)[keyof typeof RANK];
  /** From the mildest to the strongest. */
  readonly alternatives: readonly Alternative[];
  /**
   * Set if the fix is an amount. Its proposal then adds one unit to its subject, such as a node to a pool, and this returns the
   * estimated subjects with one entry for each unit. The search asks for more while they help, and drops those that are left over.
   */
  readonly units?: (situation: Situation) => readonly string[];
  /** What the fix is limited to, as a clause. A fix without it edits one setting wherever it finds it. */
  readonly limit?: string;
}

/** The keys are the names of the fixes. They appear in JSON, so they must not change. */
export function defineFixes<Name extends string>(fixes: Record<Name, Fix>): Readonly<Record<Name, Fix>> {
  return fixes;
}

type NamesIn<Fixes> = Fixes extends unknown ? keyof Fixes : never;

export function mergedFixes<Fixes extends object>(
  files: readonly Fixes[],
): Readonly<Record<NamesIn<Fixes>, Fix>> {
  return Object.assign({}, ...files);
}

/** Returns the failure to which the cause is attributed, or else all those of the run. */
export function failuresBehind({ failures, cause }: Situation): readonly FailureModel[] {
  const own = failures.filter(({ name }) => name === cause?.failure);
  return own.length > 0 ? own : failures;
}

/** Each proposal is an alternative. */
export function eachOf(...proposals: readonly Proposal[]): Alternative[] {
  return proposals.map((proposal) => [proposal]);
}

/** Returns undefined if there are no edits. */
export function changeOf(summary: string, edits: readonly Edit[], caveat: string): Change | undefined {
  return edits.length > 0 ? { summary, edits, caveats: [caveat] } : undefined;
}

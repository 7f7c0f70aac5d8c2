/**
 * A fix proposes edits of rendered objects, but a chart or an overlay cannot always give exactly those. Rendering shows what it
 * gives instead (repository/fixes/scenario-writer.ts), and the change is revised to that before it is simulated.
 *
 * For example, a fix proposes a second replica, and the chart then adds a PodDisruptionBudget. The revised change has both. If the
 * chart has no value for the replicas, the change becomes work by hand.
 */
import type { Location } from "../../base/check/result.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import type { Edit } from "../manifests/edits.ts";
import { setMembers } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";
import type { Change } from "./fix.ts";
import { scenarioOnlyStep } from "./manual-steps.ts";

const SET_STEP = scenarioOnlyStep("Pass the new values of set wherever you deploy the chart");

export interface Revision {
  /** Set if the source needs another form of the change, such as `minAvailable` for `maxUnavailable`. */
  readonly form?: Pick<Change, "summary" | "edits" | "caveats">;
  /** The PodDisruptionBudgets that a chart adds with the change. */
  readonly budgets?: readonly Edit[];
  /** Where the patch makes the change. */
  readonly place?: Location | undefined;
  readonly sourceFiles?: readonly string[];
  /** Set if the patch makes it in the `set` of the scenario, which is not deployed. */
  readonly isInSet?: boolean;
  /** Why no patch can make it, and what to change instead, in full sentences. */
  readonly obstacle?: string;
}

/** By the key of the proposed change. A change that is proposed again, after another was dropped, keeps its revision. */
export type Revisions = ReadonlyMap<string, Revision>;

export function revisionKey({ edits, revised }: Change): string {
  return revised?.key ?? JSON.stringify(edits);
}

/** `files` do not have the change yet. */
export function revisedChange(proposed: Change, revisions: Revisions, files: EditedFiles): Change {
  if (revisions.size === 0) return proposed;
  const key = revisionKey(proposed);
  const revision = revisions.get(key);
  if (revision === undefined) return proposed;
  const { form, budgets = [], place, sourceFiles = [], isInSet, obstacle } = revision;
  if (obstacle !== undefined)
    return { ...proposed, isWorkByHand: true, whyByHand: obstacle, revised: { key, sideEffects: [] } };
  const change = { ...proposed, ...form };
  // An earlier change of the replicas may have brought the budget already.
  const sideEffects = budgets.flatMap((edit) => {
    const known = files.manifests().written.get(edit.object);
    return known && edit.op === "create"
      ? setMembers(known, [], { spec: valueAt(edit.manifest, ["spec"]) })
      : edit;
  });
  const placed = (edits: readonly Edit[]): Edit[] => edits.map((edit) => ({ ...edit, place }));
  const revised = { key, sideEffects: placed(sideEffects) };
  return {
    ...change,
    summary: budgets.length > 0 ? `${change.summary}, with the chart's PodDisruptionBudget` : change.summary,
    edits: [...placed(change.edits), ...revised.sideEffects],
    sourceFiles,
    ...(isInSet && { manualSteps: [...(change.manualSteps ?? []), SET_STEP] }),
    revised,
  };
}

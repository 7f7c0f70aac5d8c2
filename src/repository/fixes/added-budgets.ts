/**
 * Many charts add a PodDisruptionBudget as soon as a workload has several replicas. Such a budget becomes part of the
 * change, and is simulated with it.
 */
import { textAt, valueAt } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { changesPods, keyOfManifest } from "../../remedies/manifests/edits.ts";
import type { Change } from "../../remedies/workloads/candidates.ts";
import { selects, subjectOfManifest } from "./differences.ts";
import type { Wish, WriteAttempt } from "./placement.ts";
import type { ExpectedEdit, Mismatch } from "./verify.ts";

/** Records the mismatch in the trial that explains it, if it is such a budget. */
export function adoptBudget(
  { environment, release, difference }: Mismatch,
  batch: readonly WriteAttempt[],
): boolean {
  const { added, kind, name } = difference ?? {};
  const limits = ["minAvailable", "maxUnavailable"].flatMap((key) => valueAt(added, ["spec", key]) ?? []);
  if (kind !== "PodDisruptionBudget" || !/^\d+%?$/.test(limits.join())) return false;
  const [workload, other] = release.documents.filter(({ data }) => selects(added, data));
  if (workload === undefined || other !== undefined) return false;
  const namespace = textAt(added, "metadata", "namespace") || "default";
  const isCause = (wish: Wish): boolean =>
    wish.environment === environment &&
    wish.change.workload === subjectOfManifest(workload.data) &&
    wish.change.edits.every((edit) => edit.op === "set" && !changesPods(edit));
  const trial = batch.find(({ wishes }) => wishes.some(isCause));
  const wish = trial?.wishes.find(isCause);
  if (trial === undefined || wish === undefined || trial.budgets.has(wish)) return false;
  const manifest = { apiVersion: added?.apiVersion, kind, metadata: { name, namespace }, spec: added?.spec };
  const beside = keyOfManifest(workload.data as Mapping);
  trial.budgets.set(wish, {
    environment,
    release,
    edit: { op: "create", object: keyOfManifest(manifest), manifest, beside },
  });
  return true;
}

/** Returns each wish as it renders. A later change that sets the workload's budget replaces an added one. */
export function outcomesOf(
  trials: readonly WriteAttempt[],
): { wish: Wish; simulated: Change; expected: ExpectedEdit[] }[] {
  const keyOf = ({ environment, change }: Wish): string => `${environment.name} ${change.workload}`;
  const setsBudget = ({ change }: Wish): boolean =>
    change.edits.some((edit) => edit.op === "create" && edit.manifest.kind === "PodDisruptionBudget");
  const replaced = new Set(trials.flatMap(({ wishes }) => wishes.filter(setsBudget).map(keyOf)));
  return trials.flatMap(({ wishes, budgets }) =>
    wishes.map((wish) => {
      const { simulated, expected } = wish;
      const budget = replaced.has(keyOf(wish)) ? undefined : budgets.get(wish);
      if (budget === undefined) return { wish, simulated, expected: [...expected] };
      const summary = `${simulated.summary}, with the chart's PodDisruptionBudget`;
      return {
        wish,
        simulated: { ...simulated, summary, edits: [...simulated.edits, budget.edit] },
        expected: [...expected, budget],
      };
    }),
  );
}

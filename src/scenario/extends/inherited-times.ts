/**
 * Resolves the value `inherit`. Another design needs other steps and objectives than its base, so it cannot merge with
 * them. A copy of their times would go stale, unnoticed, when the user corrects the base.
 */
import { isDeepEqual, mappingAt } from "../../base/units/plain-data.ts";
import { mean } from "../../engine/variates.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { distribution, variateUs } from "../scalars.ts";
import { addProblem } from "../shape.ts";
import { dataOf, subtree, type Tree, treeOf } from "./tree.ts";

export const INHERIT = "inherit";

/** A field that can inherit a time. */
interface Slot {
  /** It is undefined if the field is left out. */
  readonly value: Tree | undefined;
  /** What the time is for, in the words of an error. Only a slot with the same purpose can give it. */
  readonly purpose: string;
  /** The store, the place or the failures. A slot that has one of them too comes first. */
  readonly subjects: readonly unknown[];
  /** Of several, the one that makes a PASS hardest counts: the lowest bound, and the longest time. */
  readonly isBound?: true;
}

/** An inherited time keeps its position in the base, so messages point to where the user can change it. */
export function withInheritedTimes(base: Tree, own: Tree, problems: Problems): Tree {
  const offered = slotsOf(base);
  const inherited = new Map<Tree, Tree>();
  for (const { value, purpose, subjects, isBound } of [...slotsOf(own), ...repairSlotsOf(own)]) {
    if (value === undefined || dataOf(value) !== INHERIT) continue;
    const similar = offered.filter((one) => one.purpose === purpose);
    const same = similar.filter((one) => one.subjects.some((a) => subjects.some((b) => isDeepEqual(a, b))));
    const [best] = (same.length > 0 ? same : similar).toSorted(
      (a, b) => (isBound ? 1 : -1) * (meanUs(a.value) - meanUs(b.value)),
    );
    const message = `expected a time, because the extended scenario has no ${purpose}`;
    if (best === undefined) addProblem(value.place, [], { message, value: INHERIT }, problems);
    // After an error, a valid time avoids a second one.
    inherited.set(value, best?.value ?? treeOf(best ? null : "0s", value.place));
  }
  return inherited.size === 0 ? own : replaced(own, inherited);
}

function slotsOf(spec: Tree): Slot[] {
  const ofObjectives = itemsOf(spec, "objectives").flatMap((objective): Slot | [] => {
    const { metric, of = "cluster", under } = mappingAt(dataOf(objective));
    const value = subtree(objective, "atMost");
    const subjects = [under].flat();
    return value ? { value, purpose: `objective on ${metric} of ${of}`, subjects, isBound: true } : [];
  });
  const ofActors = itemsOf(spec, "actors").flatMap((actor): Slot[] => {
    const [trigger = "at"] = Object.keys(mappingAt(dataOf(actor), "when"));
    const condition = subtree(subtree(actor, "when"), trigger);
    const subjects = [dataOf(subtree(condition, "location"))];
    return [
      { value: subtree(actor, "after"), purpose: `actor with the trigger ${trigger}`, subjects },
      { value: subtree(condition, "for"), purpose: `trigger ${trigger}`, subjects },
      ...itemsOf(actor, "do").map((step) => {
        const action = actionOf(mappingAt(dataOf(step)));
        const of = dataOf(subtree(subtree(step, action), "of"));
        return { value: subtree(step, "duration"), purpose: `step ${timedAs(action)}`, subjects: [of] };
      }),
    ];
  });
  return [...ofObjectives, ...ofActors];
}

/** An earlier repair would end the outage in time, whatever the runbook does. */
function repairSlotsOf(spec: Tree): Slot[] {
  return itemsOf(spec, "failures").map((failure) => ({
    value: subtree(failure, "for"),
    purpose: "objective on rto of *",
    subjects: [dataOf(subtree(failure, "scope"))],
  }));
}

export function actionOf(step: object): string {
  return Object.keys(step).find((key) => key !== "duration" && key !== "cluster") ?? "";
}

/** A store that one design forces to a quorum is promoted in another. */
export function timedAs(action: string): string {
  return action === "promoteReplica" || action === "forceQuorum" ? "promoteReplica or forceQuorum" : action;
}

function itemsOf(tree: Tree, key: string): readonly Tree[] {
  const list = subtree(tree, key);
  return list?.type === "list" ? list.items : [];
}

/** A time that is left out is none, and an invalid one is reported after the merge. */
function meanUs(value: Tree | undefined): number {
  return mean(variateUs(distribution.safeParse(dataOf(value)).data ?? "0s"));
}

function replaced(tree: Tree, values: ReadonlyMap<Tree, Tree>): Tree {
  if (tree.type === "scalar") return values.get(tree) ?? tree;
  if (tree.type === "list") return { ...tree, items: tree.items.map((item) => replaced(item, values)) };
  return { ...tree, members: new Map([...tree.members].map(([key, one]) => [key, replaced(one, values)])) };
}

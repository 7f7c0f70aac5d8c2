/** Puts the solution of `--try-fixes` into words, for the terminal and the pages. */

import { present } from "../base/assert.ts";
import { amountText } from "../base/metrics/metric-text.ts";
import { quoted } from "../base/shell-word.ts";
import { counted } from "../base/text-table.ts";
import { listText } from "../base/words.ts";
import { FIXED_FILE, PATCH_FILE } from "../experiments/results/fix-file-names.ts";
import { currencyPrefix } from "../kube/machines/currencies.ts";
import type {
  Effect,
  Improvement,
  Improvements,
  Solution,
  SolutionChange,
} from "../remedies/improvements/types.ts";
import { fullQuestion, leftOutTexts, missesNothing, simulatedSentences } from "./change-text.ts";
import { costText, locationText } from "./check/words.ts";
import { editText, effectText } from "./improvement-text.ts";

/** For example `These 2 changes give a PASS, for €219 a month more`. */
export function solutionTitle(solution: Solution): string {
  const { label, changes, price, currency, isConfirmed } = solution;
  const isOne = changes.length === 1;
  const subject = isOne ? "This change" : `These ${changes.length} changes`;
  const money = price ? `, for ${monthlyText(price, currency)}` : "";
  // The result depends on these steps, so the title must not credit it to the patch alone.
  const hasSteps = changes.some(({ isWorkByHand, manualSteps }) => !isWorkByHand && manualSteps.length > 0);
  const verb = (word: string): string =>
    hasSteps
      ? `${subject} and ${isOne ? "its" : "their"} steps by hand ${word}`
      : `${subject} ${word}${isOne ? "s" : ""}`;
  if (!isConfirmed)
    return `No PASS was found. ${subject} failed ${isOne ? "its" : "their"} confirmation, so do not apply ${isOne ? "it" : "them"}`;
  const inPatch = patchShareText(solution);
  const aside = inPatch && `; ${inPatch}`;
  if (!missesNothing(solution)) return `No PASS was found. ${verb("come")} nearest${money}${aside}`;
  if (label === "PASS")
    return inPatch
      ? `A PASS needs ${counted(changes.length, "change")}${money}, and ${inPatch}`
      : `${verb("give")} a PASS${money}`;
  return `${verb("meet")} the objectives${money}${label === "WARN" ? ", but a WARN is left" : ""}${aside}`;
}

/** For example `€219 a month more`. */
export function monthlyText(price: number, currency: string): string {
  return `${currencyPrefix(currency)}${amountText(Math.abs(price), "times")} a month ${price > 0 ? "more" : "less"}`;
}

/** Adds its price to the text of each change that has one. The title has that of a single change. */
export function pricedChanges({ changes, currency }: Solution): SolutionChange[] {
  return changes.map((change) =>
    change.price && changes.length > 1
      ? { ...change, text: `${change.text}, for ${monthlyText(change.price, currency)}` }
      : change,
  );
}

/** Says which of the changes the patch has, as a clause. It is "" if none is work by hand. */
function patchShareText(solution: Solution): string {
  const { changes, patch } = solution;
  const byHandCount = changes.filter(({ isWorkByHand }) => isWorkByHand).length;
  const patchedCount = changes.length - byHandCount;
  if (byHandCount === 0) return "";
  if (patchedCount === 0) return `${byHandCount === 1 ? "it is" : "they are"} work by hand`;
  if (patch === undefined || byHandSentences(solution).length > 0)
    return `the last ${byHandCount === 1 ? "is" : `${byHandCount} are`} work by hand`;
  return `the patch has the first${patchedCount === 1 ? "" : ` ${patchedCount}`}`;
}

/** Says what the patch gives without the work by hand. It names the first objective that then reaches another value. */
export function patchAloneSentences({ patchAlone, reached }: Solution): string[] {
  if (patchAlone === undefined) return [];
  const differing = patchAlone.reached.find(({ label, value }) =>
    reached.some((withAll) => withAll.label === label && withAll.value !== value),
  );
  const figure = differing ? ` (${differing.label}: ${differing.value})` : "";
  return [`With the patch alone, the result is ${patchAlone.label}${figure}.`];
}

/** Says what the changes need, and what their price leaves out. */
export function priceSentences({ price }: Solution, { cost }: Improvement): string[] {
  const machines = [
    ...(cost.nodes > 0 ? [counted(cost.nodes, "more node")] : []),
    ...(cost.etcdMembers > 0 ? [counted(cost.etcdMembers, "more etcd member")] : []),
  ];
  const needs =
    machines.length > 0
      ? `Needs ${listText(machines)}.`
      : cost.pods > 0
        ? costText({ cost }).replace(/\.$/, " on the present nodes.")
        : "Needs no more nodes.";
  if (price === null) return [needs, "The scenario has no price for that."];
  return [needs, ...(price !== 0 || cost.pods > 0 ? ["Links, storage and licences are not priced."] : [])];
}

/** The first effect on each figure that no objective shows, and what becomes worse. */
export function effectSentences(
  { reached }: Pick<Solution, "reached">,
  { better, worse, recovery }: Improvement,
): string[] {
  const gains = (["rto", "rpo"] as const)
    .filter((metric) => reached.every(({ objective }) => objective.metric !== metric))
    .flatMap((metric) => better.find(({ measure }) => measure === metric) ?? []);
  const sentence = (label: string, effects: readonly Effect[]): string[] =>
    effects.length > 0 ? [`${label}: ${effects.map(effectText).join("; ")}.`] : [];
  // The objectives say whether a figure under a covered failure is good enough. Which link matters only depends on the placement.
  const isUncovered = ({ failure }: Effect): boolean =>
    recovery.failures.some((one) => one.failure === failure && one.isUncovered && one.kind !== "linkDown");
  const harms = worse.filter((one) => one.failure === null || isUncovered(one)).slice(0, 1);
  return [
    ...sentence("Better", gains),
    ...sentence(harms.some(isUncovered) ? "Worse where no objective applies" : "Worse", harms),
  ];
}

/** For a list of changes that has no table of objectives beside it: the largest rise of an RTO and of an RPO that have one. */
export function coveredHarmSentences({ worse, recovery }: Pick<Improvement, "worse" | "recovery">): string[] {
  const isCovered = ({ failure }: Effect): boolean =>
    recovery.failures.some((one) => one.failure === failure && !one.isUncovered && one.kind !== "linkDown");
  const harms = (["rto", "rpo"] as const).flatMap(
    (metric) => worse.find((one) => one.measure === metric && isCovered(one)) ?? [],
  );
  return harms.length > 0 ? [`Worse where an objective applies: ${harms.map(effectText).join("; ")}.`] : [];
}

/** Work by hand states its assumptions itself. */
export function assumedSentence({ changes }: Solution): string {
  const assumed = changes.flatMap(({ assumes, isWorkByHand }) => (isWorkByHand ? [] : (assumes ?? [])));
  // Each can be a list itself.
  const clauses = assumed.map((clause) => `that ${clause}`);
  return clauses.length === 0 ? "" : `The changes assume ${listText(clauses)}; enter your own values.`;
}

/** The place of its first edit. It is "" for work by hand, which is not done in a file. */
export function placeText({ edits, isWorkByHand }: SolutionChange): string {
  return isWorkByHand ? "" : locationText(present(edits[0], "a change has an edit"));
}

export function textWithPlace(change: SolutionChange): string {
  return change.isWorkByHand ? change.text : `${change.text} (${placeText(change)})`;
}

/** Says why a remedy for what is left was not simulated. It can be about another workload than the sentences before it. */
export function untriedSentences({ solution, obstacles }: Improvements): string[] {
  return solution?.meetsObjectives === false ? obstacles.slice(0, 1) : [];
}

/** The solution as the paragraphs of a page. */
export function solutionParts(
  improvements: Improvements | undefined,
): { label: string; text: string; needsFolder: boolean }[] {
  const { solution, helpful: [best] = [] } = improvements ?? {};
  if (improvements === undefined) return [];
  const leftOut = leftOutTexts(improvements).map(({ label, text }) => ({ label, text, needsFolder: false }));
  if (solution === undefined || best === undefined) return leftOut;
  const changes = solution.changes.map(textWithPlace);
  const apply = solution.isConfirmed && applyCommand(solution, "FOLDER");
  const parts = {
    Fix: [`${solutionTitle(solution)}: ${changes.join("; ")}.`, ...effectSentences({ reached: [] }, best)],
    Questions: solution.changes.flatMap(({ questions }) => questions.map(fullQuestion)),
    Cost: [
      ...priceSentences(solution, best),
      ...new Set(solution.changes.flatMap(({ costs }) => costs)),
      assumedSentence(solution),
    ],
    "By hand": [
      ...solution.changes.flatMap((change) => [
        ...simulatedSentences(change).map((text) => `${change.text}. ${text}`),
        ...change.manualSteps,
      ]),
      ...byHandSentences(solution),
      ...patchAloneSentences(solution),
    ],
    Left: solution.remaining,
    "Not tried": untriedSentences(improvements),
    Files: [
      `${FIXED_FILE}, in the folder of this report, is the scenario with the changes.`,
      ...(apply
        ? [`To ${solution.patchAlone ? "apply the patch to" : "make them in"} your own files: ${apply}`]
        : []),
    ],
  };
  const shown = Object.entries(parts).flatMap(([label, texts]) =>
    texts.length > 0 ? { label, text: texts.join(" ").trim(), needsFolder: label === "Files" } : [],
  );
  return [...shown, ...leftOut];
}

/** Returns the command that applies the patch in the working folder, if there is one. `folder` is that of the results. */
export function applyCommand({ patch }: Pick<Solution, "patch">, folder: string): string | undefined {
  if (patch === undefined) return undefined;
  const [apply, file] = [
    `apply${patch.lacksContext ? " --unidiff-zero" : ""}`,
    quoted(`${folder}/${PATCH_FILE}`),
  ];
  return patch.directory ? `git -C ${quoted(patch.directory)} ${apply} < ${file}` : `git ${apply} ${file}`;
}

/** Describes the edits that the patch lacks, and that the user must make in the files. */
export function byHandSentences({ byHand }: Pick<Solution, "byHand">): string[] {
  return byHand.flatMap((edit) => (edit.isWorkByHand ? [] : `${editText(edit)} (${edit.reason}).`));
}

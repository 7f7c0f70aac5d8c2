/** The result of a search for fixes as the list that the pages show. It names no flag, and no line of a file. */

import { counted } from "../base/text-table.ts";
import { capitalised } from "../base/words.ts";
import { SCENARIO_ONLY } from "../remedies/fixes/manual-steps.ts";
import type { Improvements, Solution, SolutionChange } from "../remedies/improvements/types.ts";
import { type FileDiff, fileDiffsOf } from "../remedies/patch/unified-diff.ts";
import {
  fullQuestion,
  missesNothing,
  rejectedText,
  restatedLoadSentences,
  shortQuestion,
  simulatedSentences,
  unblocksText,
} from "./change-text.ts";
import { editText } from "./improvement-text.ts";
import {
  byHandSentences,
  coveredHarmSentences,
  effectSentences,
  monthlyText,
  untriedSentences,
} from "./solution-text.ts";

export interface FixListData {
  /** What all the changes give together, without a full stop. */
  readonly title: string;
  /** Their price, as a sentence. It is "" if there are no changes. */
  readonly total: string;
  readonly fixes: readonly FixItem[];
  /** What holds only for all the changes together, in full sentences. */
  readonly outcome: readonly string[];
  /** What helps but is not recommended, in full sentences. */
  readonly leftOut: readonly string[];
  /** Why a remedy for what is left was not simulated, in full sentences. They speak of the manifests. */
  readonly notTried: readonly string[];
}

export interface FixItem {
  /** Such as `shop: replicas 1 → 2`. */
  readonly text: string;
  readonly price: string;
  /** Each needs the answer yes. */
  readonly questions: readonly string[];
  /** Set if no patch makes it. */
  readonly isByHand: boolean;
  /** What a person must do in the real system, as imperative sentences. */
  readonly steps: readonly string[];
  /** What it assumes and what else it costs, in full sentences. */
  readonly notes: readonly string[];
  /** The indices of the changes without which it cannot be made. Its diff includes them. */
  readonly needs: readonly number[];
  readonly diff: readonly FileDiff[];
}

const UNHELPFUL_MAX = 3;

export function fixListOf(improvements: Improvements): FixListData {
  const { solution, helpful: [best] = [] } = improvements;
  const leftOut = leftOutSentences(improvements);
  const obstacles = solution ? untriedSentences(improvements) : improvements.obstacles;
  const notTried = obstacles.map((text) => `Not tried: ${capitalised(text)}`);
  if (solution === undefined || best === undefined)
    return {
      title: "No fix was found",
      total: "",
      fixes: [],
      outcome: unsolvedSentences(improvements),
      leftOut,
      notTried,
    };
  const { changes, patchAlone, remaining } = solution;
  return {
    title: titleOf(solution),
    total: totalText(solution),
    fixes: changes.map((change) => itemOf(change, solution)),
    outcome: [
      ...(patchAlone ? [`Without the work by hand, the result is ${patchAlone.label}.`] : []),
      ...remaining,
      ...coveredHarmSentences(best),
      ...effectSentences(solution, { ...best, better: [] }),
    ].map(withArrows),
    leftOut,
    notTried,
  };
}

/** For example `In all, €219 a month more.` */
export function totalText({ price, currency }: Pick<Solution, "price" | "currency">): string {
  if (price === null) return "The added machines have no price.";
  const amount = price === 0 ? "No extra node is needed" : `In all, ${monthlyText(price, currency)}`;
  return `${amount}; links, storage and licences are not priced.`;
}

export function withArrows(text: string): string {
  return text.replaceAll(" -> ", " → ");
}

function titleOf(solution: Solution): string {
  const { label, changes, isConfirmed } = solution;
  const isOne = changes.length === 1;
  const subject = isOne ? "This change" : `These ${changes.length} changes`;
  const verb = (word: string): string => `${subject} ${word}${isOne ? "s" : ""}`;
  if (!isConfirmed)
    return `No PASS was found. ${subject} failed with another seed, so do not apply ${isOne ? "it" : "them"}`;
  if (!missesNothing(solution)) return `No PASS was found. ${verb("come")} nearest`;
  const byHandCount = changes.filter(({ isWorkByHand }) => isWorkByHand).length;
  const warning = label === "WARN" ? ", but a WARN is left" : "";
  if (byHandCount === 0)
    return label === "PASS" ? `${verb("give")} a PASS` : `${verb("meet")} the objectives${warning}`;
  const goal = label === "PASS" ? "A PASS" : "Meeting the objectives";
  const others = changes.length - byHandCount;
  return `${goal} needs ${others > 0 ? `${counted(others, "change")} and ` : ""}work by hand${warning}`;
}

function itemOf(change: SolutionChange, solution: Solution): FixItem {
  const {
    text,
    price = 0,
    questions,
    manualSteps,
    isWorkByHand,
    assumes,
    unblocks,
    patch,
    needs = [],
  } = change;
  const isUnwritten = !isWorkByHand && patch === undefined;
  const lacking = solution.byHand.filter((edit) => change.edits.some(({ file }) => file === edit.file));
  const edits = lacking.length > 0 ? byHandSentences({ byHand: lacking }) : [];
  return {
    // The list has a mark for work by hand.
    text: withArrows(isWorkByHand ? text.replace(/^By hand(?: for |: )/, "") : text),
    price: price
      ? monthlyText(price, solution.currency)
      : price === null || isWorkByHand
        ? "not priced"
        : "needs no extra node",
    questions: questions.map(shortQuestion),
    isByHand: isWorkByHand === true || isUnwritten,
    steps: [
      ...(isUnwritten ? (edits.length > 0 ? edits : change.edits.map(editText)) : []),
      ...manualSteps.map((step) => step.replace(` ${SCENARIO_ONLY}`, "")),
    ],
    notes: [
      ...simulatedSentences(change),
      ...(assumes === undefined || isWorkByHand ? [] : [`It assumes that ${assumes}.`]),
      ...(unblocks ? [unblocksText(unblocks)] : []),
      ...change.costs,
      ...questions.filter(({ detail }) => detail !== undefined).map(fullQuestion),
      ...restatedLoadSentences(change),
    ].map(withArrows),
    needs,
    diff: patch ? fileDiffs(patch, change) : [],
  };
}

/** The file of the first edit comes first. The paths of a patch start at the working folder, on which a report must not depend. */
function fileDiffs(patch: string, { edits }: SolutionChange): FileDiff[] {
  const diffs = fileDiffsOf(patch).map(({ path, hunks }) => ({
    path:
      edits.find(({ file }) => `/${path}`.endsWith(`/${file}`))?.file ??
      path.slice(path.lastIndexOf("/") + 1),
    hunks,
  }));
  const rankOf = ({ path }: FileDiff): number => Number(path !== edits[0]?.file);
  return diffs.toSorted((a, b) => rankOf(a) - rankOf(b));
}

function unsolvedSentences({ helpful, unhelpful, stoppedBy }: Improvements): string[] {
  const vain = unhelpful.filter(({ blocks, isUnsafe }) => !blocks && !isUnsafe);
  const listed = (sets: readonly { readonly changes: readonly string[] }[]): string =>
    sets
      .slice(0, UNHELPFUL_MAX)
      .map(({ changes }) => withArrows(changes.join(" + ")))
      .join("; ") + (sets.length > UNHELPFUL_MAX ? `; and ${sets.length - UNHELPFUL_MAX} more` : "");
  const safe = helpful.filter(({ objections }) => objections === undefined);
  return [
    ...(safe.length > 0 ? [`These help, but give no PASS: ${listed(safe)}.`] : []),
    ...(safe.length === 0 && vain.length > 0 ? [`These did not help: ${listed(vain)}.`] : []),
    ...(stoppedBy === "limit" ? ["The search has reached its limit."] : []),
  ];
}

function leftOutSentences({ unsafe, rejected }: Improvements): string[] {
  return [
    ...(unsafe?.changes ?? []).map(({ text, questions }) =>
      [
        `Left out: ${text}.`,
        ...questions.filter(({ objection }) => objection).map(shortQuestion),
        "If the answer is yes, make this change yourself.",
      ].join(" "),
    ),
    ...rejected.slice(0, 1).map((changes) => `Rejected: ${rejectedText(changes).text}`),
  ].map(withArrows);
}

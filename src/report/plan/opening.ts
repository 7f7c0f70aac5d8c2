/** Makes the verdict of a plan of nodes or of layouts, in the form that `seatrial run` has. */

import type { Reason } from "../../assessment/judgement/reasons.js";
import { fails, labelOf, planLabelOf } from "../../assessment/label.js";
import { listText, nameText } from "../../base/words.js";
import type { CapacityPlan } from "../../capacity/plan-capacity.js";
import { SURVIVALS } from "../../outages/survivals.js";
import type { Note } from "../data/report.js";
import { decidingSentence } from "../summary/deciding-step.js";
import { verdictOf } from "../summary/prose.js";
import { reasonSentence, simplificationsAmong } from "../summary/reason-text.js";
import type { Answer, Headline } from "../summary/types.js";

export interface PlanOpening extends Pick<Answer, "verdict" | "judgement"> {
  /** The rest of the answer and the further reasons, for which the two sentences of the verdict have no space. */
  readonly remarks: readonly Note[];
  /** What the user must do or know. It does not change the label. */
  readonly notes: readonly string[];
  /** The sentences of all reasons, conditions and notes. */
  readonly warnings: readonly string[];
}

export interface PlanWording {
  /** The first is the answer. */
  readonly sentences: readonly string[];
  /** The assumptions on which the answer rests. */
  readonly conditions?: readonly string[];
  readonly notes: readonly string[];
  /** Returns "" if the answer states the reason, and undefined for the sentence that every command has. */
  readonly sentenceOf: (reason: Reason) => string | undefined;
}

export function planOpening(
  judgement: Answer["judgement"],
  { placements, omission }: Pick<CapacityPlan, "placements" | "omission">,
  { sentences: [answer = "", ...others], conditions = [], notes, sentenceOf }: PlanWording,
): PlanOpening {
  const atRisk = listText([...new Set(placements?.risks.map(({ of }) => nameText(of) || "the pods"))]);
  const own = judgement.reasons.map(
    (one) =>
      sentenceOf(one) ??
      (one.kind === "atRisk" && atRisk ? `The plan is at risk on some placements of ${atRisk}.` : undefined),
  );
  // Of the trials' doubts, each simplification and the first other one are named.
  const general = judgement.reasons.filter((_, index) => own[index] === undefined);
  const named = [...simplificationsAmong(general), general.find(({ kind }) => kind !== "simplification")];
  const texts = judgement.reasons.map(
    (one, index) => own[index] ?? (named.includes(one) ? reasonSentence(one) : ""),
  );
  const doubts = [...new Set(texts)].filter((text) => text !== "");
  // The reason that decides the label comes before the rest of the answer.
  const deciding = doubts.slice(0, texts[0] ? 1 : 0);
  const [first] = judgement.reasons;
  const step = first && own[0] === undefined && !fails(judgement) ? stepFor(first) : undefined;
  const [second, ...remarks] = [
    ...[...deciding, ...(step ? [step] : []), ...conditions, ...others].map((text): Note => ({ text })),
    ...doubts.slice(deciding.length).map((text): Note => ({ text, health: "degraded" })),
  ];
  const label = labelOf(judgement, omission);
  const verdict = { ...verdictOf(label.status, second ? [answer, second.text] : [answer]), ...label };
  return { verdict, judgement, remarks, notes, warnings: [...doubts, ...conditions, ...notes] };
}

function stepFor(reason: Reason): string | undefined {
  const classes =
    reason.kind === "noSuchFailure"
      ? reason.failures?.filter((one) => SURVIVALS.some((loss) => loss === one))
      : [];
  return classes?.length ? `Decide it: Add ${classes.join(" ")} to --survive.` : decidingSentence(reason);
}

/** What follows the verdict. */
export function openingNotes({ remarks, notes }: PlanOpening): Note[] {
  return [...remarks, ...notes.map((text) => ({ text }))];
}

/** The verdict that the library returns. It has all sentences, and the labels that only plans have. */
export function libraryVerdict(opening: PlanOpening): Headline {
  const { verdict, judgement } = opening;
  const label = planLabelOf(judgement, verdict.challenged);
  const sentences = [...verdict.sentences, ...openingNotes(opening).map(({ text }) => text)];
  return { ...verdict, ...verdictOf(verdict.status, sentences), ...(label && { label }) };
}

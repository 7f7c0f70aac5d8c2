/** Puts into words what a reviewer must know about a change: its questions, its manual steps, and why it was left out. */
import type { BlockedOperation, Operation } from "../base/operations.ts";
import { nameText } from "../base/words.ts";
import type { Improvements, SolutionChange, UnsafeAlternative } from "../remedies/improvements/types.ts";
import type { Question } from "../remedies/safety.ts";
import { levelsText } from "./improvement-text.ts";

/** The question, with what speaks against a yes. */
export function shortQuestion({ text, objection }: Question): string {
  return objection === undefined ? text : `${text} ${objection}`;
}

/** The question with its objection and its detail. The objection is stated only once. */
export function fullQuestion({ text, detail, objection, isObjectionInDetail }: Question): string {
  return [text, isObjectionInDetail ? "" : objection, detail].filter(Boolean).join(" ");
}

/** Each depth adds to the one before it. With `all`, the questions have their details. */
export type NoteDepth = "questions" | "steps" | "all";

/** Returns what stands below a change on a screen. Each entry begins a line. */
export function changeNotes(change: SolutionChange, depth: NoteDepth): string[] {
  const { unblocks, questions, manualSteps, isWorkByHand } = change;
  const hasSteps = manualSteps.length > 0 && (isWorkByHand ? depth === "all" : depth !== "questions");
  return [
    ...simulatedSentences(change),
    ...(unblocks ? [unblocksText(unblocks)] : []),
    ...(depth === "questions" ? [] : restatedLoadSentences(change)),
    ...questions.map(depth === "all" ? fullQuestion : shortQuestion),
    ...(hasSteps ? [`${isWorkByHand ? "Steps" : "By hand"}: ${manualSteps.join(" ")}`] : []),
  ];
}

export function restatedLoadSentences({ restatesLoad }: SolutionChange): string[] {
  return restatesLoad
    ? ["It also replaces busy with cpu, so that the new replicas share the same total work."]
    : [];
}

/** Says why no value can make work by hand, what it assumes, and what the simulation has measured without it and with it. */
export function simulatedSentences(change: SolutionChange): string[] {
  const { isWorkByHand, whyByHand } = change;
  return isWorkByHand ? [...(whyByHand === undefined ? [] : [whyByHand]), measuredSentence(change)] : [];
}

function measuredSentence({ assumes, without }: SolutionChange): string {
  const simulated = assumes === undefined ? "Simulated" : `Simulated, assuming that ${assumes}`;
  if (without === undefined) return `${simulated}. The other changes need it.`;
  const { gain, label } = without;
  return gain ? `${simulated}: ${levelsText(gain)}.` : `${simulated}. Without it, the result is ${label}.`;
}

export function unblocksText(operation: Operation): string {
  return `Without it, the other changes would block ${operationText(operation)}.`;
}

/** Says what the changes would do to an operation, and why, as a sentence. */
export function blockedText(operation: BlockedOperation): string {
  const { kind, pods, quota } = operation;
  const cause =
    quota === undefined ? "a pod finds no node" : `the ResourceQuota ${nameText(quota)} is used up`;
  if (pods === undefined) return `That would block ${operationText(operation)}, because ${cause}.`;
  const scale = kind === "scaling" ? " at its autoscaler's maximum" : "";
  return `Then ${workloadText(operation)} would run only ${pods.after} of ${pods.before} pods${scale}, because ${cause}.`;
}

export interface LeftOutText {
  readonly label: string;
  readonly text: string;
  /** For a screen that has no room for the text. */
  readonly brief: string;
}

/** Returns the changes for what is still missed that were simulated and are not recommended, each with the reason. */
export function leftOutTexts({ unsafe, rejected }: Improvements): LeftOutText[] {
  // A set that only adds to a rejected one says nothing new.
  const distinct = rejected.filter(
    ({ changes }, index) =>
      !rejected
        .slice(0, index)
        .some((earlier) => earlier.changes.every((change) => changes.includes(change))),
  );
  return [...(unsafe ? [unsafeText(unsafe)] : []), ...distinct.map(rejectedText)];
}

export function rejectedText({ changes, blocks }: Improvements["rejected"][number]): LeftOutText {
  const textOf = (shown: readonly string[]): string => `${shown.join(" + ")}. ${blockedText(blocks)}`;
  const brief = changes.length > 1 ? textOf([`${changes.length} changes`]) : textOf(changes);
  return { label: "Rejected", text: textOf(changes), brief };
}

function unsafeText(unsafe: UnsafeAlternative): LeftOutText {
  const { changes, label } = unsafe;
  const gain =
    label === "PASS" ? "gives a PASS" : missesNothing(unsafe) ? "meets the objectives" : "comes nearer";
  const described = changes.map(({ text, questions }) =>
    [`${text}.`, ...questions.filter(({ objection }) => objection).map(shortQuestion)].join(" "),
  );
  const advice = `That ${gain}, so add --unsafe-fixes if ${changes.length === 1 ? "the" : "every"} answer is yes.`;
  const text = [...described, advice].join(" ");
  const count = `${changes.length} changes that the manifests speak against (--details).`;
  return {
    label: "Left out",
    text,
    brief: changes.length === 1 ? text : `${count} With --unsafe-fixes, the search ${gain}.`,
  };
}

/** A risk or a doubt that is left is a WARN, under which the objectives count as met. */
export function missesNothing({ label, meetsObjectives, isConfirmed }: UnsafeAlternative): boolean {
  return meetsObjectives || (isConfirmed && label === "WARN");
}

function operationText(operation: Operation): string {
  const workload = workloadText(operation);
  const scale = operation.isAtMaximum ? " at its autoscaler's maximum" : "";
  return {
    running: `some pods of ${workload}`,
    scaling: `scaling ${workload} to its autoscaler's maximum`,
    drain: `the drain of a node of ${workload}${scale}`,
    rollout: `a rollout of ${workload}${scale}`,
  }[operation.kind];
}

function workloadText({ of, cluster }: Operation): string {
  return cluster === undefined ? nameText(of) : `${nameText(of)} in cluster ${cluster}`;
}

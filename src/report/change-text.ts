/** Puts into words what a reviewer must know about a change: its questions, its manual steps, and why it was left out. */
import type { BlockedOperation, Operation } from "../base/operations.js";
import { listText, nameText } from "../base/words.js";
import type { Improvements, SolutionChange, UnsafeAlternative } from "../remedies/improvements/types.js";
import type { Question } from "../remedies/safety.js";

/** The question, with what speaks against a yes. */
export function shortQuestion({ text, objection }: Question): string {
  return objection === undefined ? text : `${text} ${objection}`;
}

/** The same with its detail. */
export function fullQuestion({ text, detail = "", objection = "" }: Question): string {
  return [text, detail.includes(objection) ? "" : objection, detail].filter(Boolean).join(" ");
}

/** Each depth adds to the one before it. With `all`, the questions have their details. */
export type NoteDepth = "questions" | "steps" | "all";

/** Returns what stands below a change on a screen. Each entry begins a line. */
export function changeNotes(
  { unblocks, questions, manualSteps }: SolutionChange,
  depth: NoteDepth,
): string[] {
  return [
    ...(unblocks ? [unblocksText(unblocks)] : []),
    ...questions.map(depth === "all" ? fullQuestion : shortQuestion),
    ...(depth !== "questions" && manualSteps.length > 0 ? [`By hand: ${manualSteps.join(" ")}`] : []),
  ];
}

export function unblocksText(operation: Operation): string {
  return `Without it, the other changes would block ${operationText(operation)}.`;
}

/** Says what the changes would do to an operation, as a sentence. */
export function blockedText(operation: BlockedOperation): string {
  const { pods } = operation;
  return pods
    ? `At its autoscaler's maximum, ${workloadText(operation)} would then run only ${pods.after} of ${pods.before} pods.`
    : `That would block ${operationText(operation)}.`;
}

/** Returns the changes for what is still missed that were simulated and are not recommended, each with the reason. */
export function leftOutTexts({ unsafe, rejected }: Improvements): { label: string; text: string }[] {
  const texts = rejected.map(({ changes, blocks }) => ({
    label: "Rejected",
    text: `${changes.join(" + ")}. ${blockedText(blocks)}`,
  }));
  if (unsafe === undefined) return texts;
  const { changes, label } = unsafe;
  const gain =
    label === "PASS" ? "gives a PASS" : missesNothing(unsafe) ? "meets the objectives" : "comes nearer";
  const questions = changes.flatMap((change) => change.questions.filter(({ objection }) => objection));
  const text = [
    `${listText(changes.map((change) => change.text))}.`,
    `That ${gain}, but the manifests speak against it.`,
    ...questions.map(shortQuestion),
    "If the answer is yes, add --unsafe-fixes.",
  ];
  return [{ label: "Left out", text: text.join(" ") }, ...texts];
}

/** A risk or a doubt that is left is a WARN, under which the objectives count as met. */
export function missesNothing({ label, meetsObjectives, isConfirmed }: UnsafeAlternative): boolean {
  return meetsObjectives || (isConfirmed && label === "WARN");
}

function operationText(operation: Operation): string {
  const workload = workloadText(operation);
  const scale = operation.isAtMaximum ? " at its autoscaler's maximum" : "";
  return {
    scaling: `scaling ${workload} to its autoscaler's maximum`,
    drain: `the drain of a node of ${workload}${scale}`,
    rollout: `a rollout of ${workload}${scale}`,
  }[operation.kind];
}

function workloadText({ of, cluster }: Operation): string {
  return cluster === undefined ? nameText(of) : `${nameText(of)} in cluster ${cluster}`;
}

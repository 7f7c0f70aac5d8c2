/** Errors that keep a study from being generated, with the step in which the user can correct them. */
import type { InputMessage } from "../../../base/problem.ts";
import { capitalised } from "../../../base/words.ts";
import { formatMessage } from "../../../experiments/input/bad-input.ts";
import type { ShownError } from "../messages.ts";
import type { FormStep } from "./messages.ts";

export class StepErrors extends Error {
  override readonly name = "StepErrors";
  readonly errors: readonly ShownError[];

  constructor(step: FormStep, messages: readonly InputMessage[]) {
    // The step shows the warnings beside their cells.
    const texts = messages
      .filter((message) => typeof message === "string" || message.severity === "error")
      .map(textOf);
    super(texts.join("\n"));
    this.errors = texts.map((text) => ({ text, step }));
  }
}

/** A problem without a line is about the whole input, or names a flag in place of its file. */
function textOf(message: InputMessage): string {
  if (typeof message === "string" || !message.inEditor) return formatMessage(message);
  const { line, inEditor } = message;
  return line === undefined ? `${capitalised(inEditor)}.` : formatMessage({ ...message, message: inEditor });
}

/** What the frame of a study and its first three steps agree on. */
import type { Engine } from "./engine-client.ts";

/** Each step is one form with this id, so that the bar of steps can submit it. */
export const STEP_FORM = "step";

export interface StepProps {
  /** It is called when the form is submitted and valid. The frame then opens another step. */
  readonly onDone: () => void;
  /** For short requests that simulate nothing. */
  readonly engine: Engine;
}

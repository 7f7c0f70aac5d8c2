/** Puts the stages of an outage into words. */
import { durationText } from "../../base/units/duration-text.js";
import { type Micros, SECOND } from "../../base/units/time.js";
import { OUTAGE_STAGES, type Stage } from "./stages.js";

export interface ShownStage {
  /** The name of the stage, or `other` for the sum of the short ones. */
  readonly stage: string;
  readonly seconds: number;
  /** For example `until new pods are created`. */
  readonly text: string;
}

/** Stages below this fraction of the outage are shown as one. */
const SHORT_FRACTION = 0.02;

/** Rounds the stages so that what is shown of them still adds up to what is shown of their total. */
export function shownStages(stages: readonly Stage[]): ShownStage[] {
  const totalUs = stages.reduce((sum, { durationUs }) => sum + durationUs, 0);
  const stepUs = resolutionUs(totalUs);
  let endUs = 0;
  const rounded = stages.flatMap(({ stage, durationUs, isOpen }) => {
    const steps = Math.round((endUs + durationUs) / stepUs) - Math.round(endUs / stepUs);
    endUs += durationUs;
    const text = isOpen ? `and still waiting until ${OUTAGE_STAGES[stage]}` : `until ${OUTAGE_STAGES[stage]}`;
    return steps === 0
      ? []
      : [{ stage, us: steps * stepUs, text, isShort: !isOpen && durationUs < SHORT_FRACTION * totalUs }];
  });
  const short = rounded.filter(({ isShort }) => isShort);
  const other = { stage: "other", us: short.reduce((sum, { us }) => sum + us, 0), text: "in shorter stages" };
  const shown = short.length < 2 ? rounded : [...rounded.filter(({ isShort }) => !isShort), other];
  return shown.map(({ stage, us, text }) => ({ stage, seconds: us / SECOND, text }));
}

/** The precision with which {@link durationText} shows this total. */
function resolutionUs(totalUs: Micros): Micros {
  if (totalUs >= 10 * SECOND) return SECOND;
  return totalUs >= SECOND ? SECOND / 100 : SECOND / 1000;
}

/** For example `45s until the lost pods are marked not Ready`. */
export function stageText({ seconds, text }: ShownStage): string {
  return `${durationText(seconds * SECOND)} ${text}`;
}

/** The words that the released formats have for the events of an EtcdStudy. */
import type { StudyAction } from "./model.ts";

const RELEASED_KINDS: Readonly<Partial<Record<StudyAction["kind"], string>>> = {
  crash: "kill",
  power: "powerOff",
  linkDown: "cut",
  slowLink: "degrade",
};

/** Returns the word in occurrences.csv, and in the default name of an event. */
export function releasedEventKind(kind: StudyAction["kind"]): string {
  return RELEASED_KINDS[kind] ?? kind;
}

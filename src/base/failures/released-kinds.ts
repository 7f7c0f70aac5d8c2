/** The words that the released formats have for the kinds of failure. */
import type { FailureKindName } from "./failure-kinds.ts";

const RELEASED_KINDS: Readonly<Partial<Record<FailureKindName | "step", string>>> = {
  linkDown: "cut",
  apiUnreachable: "loseApi",
};

/** Returns the word in failures.csv, in the web page's address, and in the default name of a failure. */
export function releasedFailureKind(kind: FailureKindName | "step"): string {
  return RELEASED_KINDS[kind] ?? kind;
}

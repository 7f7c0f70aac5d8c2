/** What the recovery table says about the failures as a whole. */
import type { FailureOutcome } from "../../../analysis/outages/types.js";
import { listText, nameText } from "../../../base/words.js";
import type { Fact, FactSources } from "./fact.js";

/** A failure that meets a Service that is already down tests nothing, so this comes before any other result. */
export function alreadyDownFacts({ recovery }: FactSources): Fact[] {
  const rows = (recovery?.failures ?? []).flatMap((failure) => failure.rows).filter(({ wasDown }) => wasDown);
  const names = [...new Set(rows.map(({ of }) => nameText(of)))];
  if (names.length === 0) return [];
  const [verb, its] = names.length === 1 ? ["was", "its"] : ["were", "their"];
  const sentence = `${listText(names)} ${verb} already down before any failure, so ${its} recovery was not tested.`;
  return [{ severity: "answer", sentences: [sentence], warns: true, warnsAlways: true }];
}

/** The sentences about the requests describe one failure. This names all from which the cluster did not recover. */
export function manualActionFacts({ recovery, underFailures }: FactSources): Fact[] {
  const failures = recovery?.failures ?? [];
  const [repaired] = failures.filter(({ rto }) => rto?.end === "repair");
  if (underFailures === undefined) {
    if (repaired === undefined) return [];
    const sentence = `${nameText(repaired.of)} did not recover until the failure was repaired.`;
    return [{ severity: "problem", of: repaired.of, sentences: [sentence], warns: true, isEssential: true }];
  }
  const manual = failures.filter(({ manualAction }) => manualAction === "yes");
  const open = failures.filter((one) => !manual.includes(one) && one.rto?.end === "none");
  const some = (part: readonly FailureOutcome[]): string => `${part.length} of ${failures.length} failures`;
  const names = (part: readonly FailureOutcome[]): string => listText(part.map(({ failure }) => failure));
  const sentences = [
    ...(manual.length === 0
      ? []
      : [`${some(manual)} ${manual.length === 1 ? "needs" : "need"} manual action: ${names(manual)}.`]),
    ...(open.length === 0 ? [] : [`The run ended before the recovery under ${some(open)}: ${names(open)}.`]),
  ];
  const warns = failures.some(({ rto }) => rto?.end === "repair" || rto?.end === "none");
  return sentences.length === 0 ? [] : [{ severity: "problem", sentences, warns, isEssential: true }];
}

/** Explains an outage that is longer than the health checks and the TTL of a DNS name add up to. */
import { durationText } from "../../../base/units/duration-text.ts";
import { nameText } from "../../../base/words.ts";
import { soonerHealthyCentre } from "../../../remedies/list/causes.ts";
import { textOf } from "../../../remedies/list/remedy.ts";
import { type Fact, type FactSources, outcomeIn } from "./fact.ts";

/** A wait that explains a smaller fraction of the failed requests is not worth a sentence. */
const FAILED_MIN = 0.05;

/** If failures take turns, only the longest wait for a healthy centre is stated. */
export function allUnhealthyFacts(sources: FactSources): Fact[] {
  // An outage that waits for a runbook or the repair is not much shorter with other checks.
  const endsByItself = (failure: string | undefined): boolean => {
    const rto = outcomeIn(sources, failure)?.rto;
    return rto?.end === "automatic" && !rto.censored;
  };
  const [longest] = sources.causes
    .filter(
      ({ kind, share, failure }) =>
        kind === "noHealthyCentre" && share >= FAILED_MIN && endsByItself(failure),
    )
    .sort((a, b) => b.worst.durationUs - a.worst.durationUs);
  if (longest === undefined) return [];
  const { failure, objects, worst } = longest;
  const sentences = [
    `${failure === undefined ? "Every" : `Under ${failure}, every`} location failed the health check of ${nameText(objects[0] ?? "")}, which kept users from a working one for ${durationText(worst.durationUs)}.`,
    `To shorten that, ${textOf(soonerHealthyCentre(longest))}.`,
  ];
  return [{ severity: "detail", sentences, ...(failure && { failure }) }];
}

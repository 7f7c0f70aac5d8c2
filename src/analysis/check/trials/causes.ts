/** Reads why requests failed in a part of a run. */
import { causeKind } from "../../../base/metrics/cause-kinds.js";
import type { CauseRow } from "../../../base/metrics/causes.js";
import type { Replication } from "../../../base/metrics/replication.js";
import type { Micros } from "../../../base/units/time.js";
import { subjectText } from "../../../base/words.js";

/** Returns the causes of a Service's failed requests between two times, the largest first. */
export function causesBetween(
  result: Replication,
  service: string,
  fromUs: Micros,
  untilUs: Micros,
): CauseRow[] {
  return (result.causes ?? [])
    .filter((row) => row.of === service && row.untilUs > fromUs && row.fromUs < untilUs)
    .sort((a, b) => b.failedRequests - a.failedRequests);
}

/** Describes the largest cause, as a clause in the past tense. */
export function causeSentence(result: Replication, service: string, fromUs: Micros, untilUs: Micros): string {
  const [main] = causesBetween(result, service, fromUs, untilUs);
  const { kind = "unknown", object = service, detail = "" } = main ?? {};
  return causeKind(kind).sentence({ object: subjectText(object), detail, allDetails: detail });
}

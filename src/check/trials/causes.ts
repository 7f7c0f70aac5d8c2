/** Reads why requests failed in a part of a run. */
import { type CauseRow, rowsWithin } from "../../base/metrics/causes.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { Micros } from "../../base/units/time.js";
import { mainCause } from "../../outages/diagnosis/main-cause.js";
import { causeText } from "../../report/phrases/roots.js";

/** Returns the causes of a Service's failed requests between two times. */
export function causesBetween(
  result: Replication,
  service: string,
  fromUs: Micros,
  untilUs: Micros,
): CauseRow[] {
  return rowsWithin(
    result.causes.filter(({ of }) => of === service),
    { fromUs, untilUs },
  );
}

/** Describes the largest cause, as a clause in the past tense. */
export function causeSentence(result: Replication, service: string, fromUs: Micros, untilUs: Micros): string {
  const main = mainCause(causesBetween(result, service, fromUs, untilUs));
  return causeText(main ?? { kind: "unknown", object: service, effect: "direct" });
}

/** Reads why requests failed in a part of a run. */
import { type CauseRow, rowsWithin } from "../../base/metrics/causes.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import type { Micros } from "../../base/units/time.ts";
import { mainCause } from "../../outages/diagnosis/main-cause.ts";
import { causeText } from "../../report/phrases/roots.ts";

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

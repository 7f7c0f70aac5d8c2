/** Puts a doubt that decides a result into words. */

import type { ReportedDoubt } from "../assessment/doubts/findings.ts";
import { missClause } from "./miss-text.ts";
import { riskClause } from "./risk-text.ts";
import { stateClause } from "./state-text.ts";

type WordedDoubt = Pick<ReportedDoubt, "worse" | "miss" | "measured" | "placement" | "state">;

/** For example `If shop/web needs shop/rates, shop/web takes 6m to recover when centre b is lost`. */
export function doubtClause(doubt: WordedDoubt): string {
  return `If ${doubt.worse}, ${consequenceClause(doubt)}`;
}

export function consequenceClause(doubt: WordedDoubt): string {
  const { placement, state } = doubt;
  const when = state ? ` ${stateClause(state)}` : "";
  return `${missClause(doubt, placement !== undefined)}${when}${placement ? `: ${riskClause(placement)}` : ""}`;
}

import { reservationsAhead } from "../job-helpers.ts";
import { definePolicy, type PolicyContext, type PolicyRules } from "../policy.ts";

export const fcfs = definePolicy({
  name: "Fcfs",
  description: "Starts jobs strictly in order of submission: a job that does not fit blocks all later ones.",
  create: (context) => strictOrder(context),
});

/** Returns the rules that let no job overtake the first one that waits for free resources. */
export function strictOrder(context: PolicyContext): PolicyRules {
  const reservationAhead = reservationsAhead(context);
  return { hold: (_view, job) => reservationAhead(job) && "waits for an earlier job" };
}

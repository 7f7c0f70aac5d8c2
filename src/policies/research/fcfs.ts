import { firstReservation, oncePerPass } from "../job-helpers.js";
import { definePolicy, type PolicyContext, type PolicyRules } from "../policy.js";

export const fcfs = definePolicy({
  name: "Fcfs",
  description: "Starts jobs strictly in order of submission: a job that does not fit blocks all later ones.",
  create: (context) => strictOrder(context),
});

/** Returns the rules that let no job overtake the first one that waits for free resources. */
export function strictOrder(context: PolicyContext): PolicyRules {
  const { jobs } = context;
  const allowed = oncePerPass(context, () => {
    const blocked = firstReservation(context)?.job;
    return blocked && new Set(jobs.waiting.slice(0, jobs.waiting.indexOf(blocked) + 1));
  });
  return {
    hold: (_view, job) =>
      job === jobs.waiting[0] || (allowed()?.has(job) ?? true) ? undefined : "waits for an earlier job",
  };
}

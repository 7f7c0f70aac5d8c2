/** Validates leader election timers as client-go does (NewLeaderElector in tools/leaderelection). */
import { LEADER_ELECTION_DEFAULTS } from "./defaults.ts";
import { durationUs } from "./scalars.ts";

const JITTER_FACTOR = 1.2;

/** The timers as they appear in the file. A missing one has its default value. */
export interface LeaderElectionInput {
  readonly leaseDuration?: string | undefined;
  readonly renewDeadline?: string | undefined;
  readonly retryPeriod?: string | undefined;
}

export interface LeaderElectionProblem {
  readonly field: "leaseDuration" | "renewDeadline";
  readonly message: string;
  readonly value: string;
}

/** Returns the errors for which client-go would reject the timers. */
export function leaderElectionProblems(input: LeaderElectionInput): LeaderElectionProblem[] {
  const leaseDuration = input.leaseDuration ?? LEADER_ELECTION_DEFAULTS.leaseDuration;
  const renewDeadline = input.renewDeadline ?? LEADER_ELECTION_DEFAULTS.renewDeadline;
  const retryPeriod = input.retryPeriod ?? LEADER_ELECTION_DEFAULTS.retryPeriod;
  const problems: LeaderElectionProblem[] = [];
  if (durationUs(leaseDuration) <= durationUs(renewDeadline)) {
    const message = `expected leaseDuration to be above renewDeadline (${renewDeadline})`;
    problems.push({ field: "leaseDuration", message, value: leaseDuration });
  }
  if (durationUs(renewDeadline) <= JITTER_FACTOR * durationUs(retryPeriod)) {
    const message = `expected renewDeadline to be above ${JITTER_FACTOR} × retryPeriod (${retryPeriod})`;
    problems.push({ field: "renewDeadline", message, value: renewDeadline });
  }
  return problems;
}

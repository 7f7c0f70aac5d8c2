/** The metrics by which the schedulers of a job log are compared, overall and for each user. */
import type { ReportInput } from "../report-input.js";
import { closeAmountText } from "./spread.js";

export interface UserWait {
  readonly user: string;
  /** The user's mean wait, averaged over the runs. */
  readonly seconds: number;
  /** Set if it is only a lower bound. */
  readonly censored: boolean;
}

const USER = "user/";

/** The longest wait comes first. */
export function userWaits({ summary }: Pick<ReportInput, "summary">, policy: string): UserWait[] {
  return summary
    .filter((row) => row.policy === policy && row.metric === "jobWaitMean" && row.of.startsWith(USER))
    .map(({ of, censored, runs = [] }) => ({
      user: of.slice(USER.length),
      seconds: runs.reduce((sum, { value }) => sum + value / runs.length, 0),
      censored: censored > 0,
    }))
    .sort((a, b) => b.seconds - a.seconds);
}

export function waitText({ seconds, censored = false }: { seconds: number; censored?: boolean }): string {
  return `${censored ? "> " : ""}${closeAmountText(seconds, "s")}`;
}

export const EXACT_SENTENCES = [
  "The result is exact for this workload, because no random number affected it.",
  "Other workloads may differ; to sample some, import the log with --resample.",
];

/** Finds the mean wait of each user of a job log. The user who waits longest shows what a fair policy is worth. */
import type { ScenarioResults } from "../../scenario-results.ts";

export interface UserWait {
  readonly user: string;
  /** The user's mean wait, averaged over the runs. */
  readonly seconds: number;
  /** Set if it is only a lower bound. */
  readonly censored: boolean;
}

const USER_PREFIX = "user/";

/** The longest wait comes first. */
export function userWaits({ summary }: Pick<ScenarioResults, "summary">, policy: string): UserWait[] {
  return summary
    .filter((row) => row.policy === policy && row.metric === "jobWaitMean" && row.of.startsWith(USER_PREFIX))
    .map(({ of, censored, runs = [] }) => ({
      user: of.slice(USER_PREFIX.length),
      seconds: runs.reduce((sum, { value }) => sum + value / runs.length, 0),
      censored: censored > 0,
    }))
    .sort((a, b) => b.seconds - a.seconds);
}

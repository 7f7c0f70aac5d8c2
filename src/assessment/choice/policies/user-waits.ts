/** The mean wait of each user of a job log. */
import type { ScenarioResults } from "../../scenario-results.js";

export interface UserWait {
  readonly user: string;
  /** The user's mean wait, averaged over the runs. */
  readonly seconds: number;
  /** Set if it is only a lower bound. */
  readonly censored: boolean;
}

const USER = "user/";

/** The longest wait comes first. */
export function userWaits({ summary }: Pick<ScenarioResults, "summary">, policy: string): UserWait[] {
  return summary
    .filter((row) => row.policy === policy && row.metric === "jobWaitMean" && row.of.startsWith(USER))
    .map(({ of, censored, runs = [] }) => ({
      user: of.slice(USER.length),
      seconds: runs.reduce((sum, { value }) => sum + value / runs.length, 0),
      censored: censored > 0,
    }))
    .sort((a, b) => b.seconds - a.seconds);
}

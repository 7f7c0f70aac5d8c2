/** The matrix of the mean wait of each user under each policy. */

import { userWaits } from "../../assessment/choice/policies/user-waits.ts";
import type { ScenarioResults } from "../../assessment/scenario-results.ts";
import { waitText } from "../summary/spread.ts";
import type { AnyChart } from "./chart-types.ts";

export function userWaitChart(input: Pick<ScenarioResults, "summary" | "policies">): AnyChart[] {
  const waits = input.policies.map((policy) => userWaits(input, policy));
  const all = waits.flat().sort((a, b) => b.seconds - a.seconds);
  const users = [...new Set(all.map(({ user }) => user))];
  if (users.length < 2) return [];
  const byUser = waits.map((own) => new Map(own.map((wait) => [wait.user, wait])));
  const longest = all[0]?.seconds || 1;
  return [
    {
      type: "heatMap",
      title: "Mean wait by user",
      note: `All ${users.length} users, the longest wait first. Darker is longer.`,
      rowTitle: "user",
      columns: input.policies,
      rows: users.map((name) => ({
        name,
        cells: byUser.map((own) => {
          const wait = own.get(name);
          // Waits span several orders of magnitude, and a linear scale would leave most cells white.
          return wait
            ? { text: waitText(wait), value: wait.seconds, level: Math.sqrt(wait.seconds / longest) }
            : null;
        }),
      })),
    },
  ];
}

import { definePolicy } from "../policy.ts";
import { strictOrder } from "./fcfs.ts";

export const shortestJobFirst = definePolicy({
  name: "ShortestJobFirst",
  description: "Starts jobs strictly in order of their requested time, the shortest first.",
  args: { times: { default: "requested", choices: ["requested", "actual"] } },
  create: (context, { times }) => {
    const length = times === "actual" ? "runTimeUs" : "requestedUs";
    return {
      queueSort: (a, b) => b.priority - a.priority || a[length] - b[length],
      ...strictOrder(context),
    };
  },
});

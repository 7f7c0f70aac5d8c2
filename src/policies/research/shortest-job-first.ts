import { definePolicy } from "../policy.js";
import { strictOrder } from "./fcfs.js";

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

import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "LeaderWorkerSet",
  category: "operator",
  summary: "Groups of pods that serve only while all of their pods run",
  names: /leader.?worker.?set/i,
  details: ["Each group has its own StatefulSets. A group is not restarted as a whole."],
  sources: ["https://github.com/kubernetes-sigs/lws: api/leaderworkerset/v1, pkg/webhooks"],
};

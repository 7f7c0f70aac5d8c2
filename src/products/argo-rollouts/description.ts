import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Argo Rollouts",
  category: "operator",
  summary: "A Rollout, which keeps its pods as a Deployment does",
  names: /argo.?rollout/i,
  details: ["A Rollout is updated like a Deployment, and gets no rollout trial in a snapshot."],
  sources: ["https://github.com/argoproj/argo-rollouts: docs/features/specification.md"],
};

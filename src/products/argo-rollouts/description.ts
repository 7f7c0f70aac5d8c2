import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Argo Rollouts",
  category: "operator",
  summary: "A Rollout, which keeps its pods as a Deployment does",
  names: /argo.?rollout/i,
  sources: ["https://github.com/argoproj/argo-rollouts: docs/features/specification.md"],
};

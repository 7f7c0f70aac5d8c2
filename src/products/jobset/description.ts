import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "JobSet",
  category: "operator",
  summary: "Jobs that start together, each in a topology domain of its own if the JobSet asks for that",
  names: /job.?set(?![a-z])/i,
  sources: ["https://github.com/kubernetes-sigs/jobset: api/jobset/v1alpha2, pkg/webhooks"],
};

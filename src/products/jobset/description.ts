import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "JobSet",
  category: "operator",
  summary: "Jobs that start together, each in a topology domain of its own if the JobSet asks for that",
  // The runner of experiments has an unrelated type of this name.
  names: /jobset(?:\.(?:x-k8s|sigs)|"|$)/i,
  details: [
    "A JobSet's `dependsOn` and its success and failure policies are ignored. Its Jobs are [admitted](../concepts/batch.md) one by one, whereas Kueue admits the JobSet as a whole.",
  ],
  sources: ["https://github.com/kubernetes-sigs/jobset: api/jobset/v1alpha2, pkg/webhooks"],
};

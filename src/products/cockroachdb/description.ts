import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "CockroachDB",
  category: "database",
  summary: "Ranges that are replicated with Raft, also under its operator",
  names: /cockroach/i,
  details: [
    "With `podManagementPolicy: OrderedReady`, pods whose probe asks for `/health?ready=1` can [wait for each other](../reference/application-details.md#members-that-wait-for-each-other) after a restart.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `num_replicas`, and the absence of `--locality`.",
  ],
};

import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "NATS JetStream",
  category: "broker",
  summary: "A cluster whose streams are replicated with Raft",
  names: /(?<![a-z])nats(?![a-z])|jetstream/i,
  details: [
    "Without JetStream any server serves, so no profile applies.",
    "With `podManagementPolicy: OrderedReady`, pods whose probe asks for `/healthz` without `js-server-only` or `js-enabled` can [wait for each other](../reference/application-details.md#members-that-wait-for-each-other) after a restart.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: the `replicas` of a stream, and `storage: memory`.",
  ],
};

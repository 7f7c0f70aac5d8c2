import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Consul",
  category: "database",
  summary: "Servers that elect a leader with Raft",
  names: /consul(?!t)/i,
  details: [
    "The first election fails, so a failover takes about three timeouts, or two with pre-vote, which came with version 1.20. A leader hands over only if it leaves the cluster, which a server does not do on SIGTERM by default.",
    "With `podManagementPolicy: OrderedReady`, pods whose probe looks for a leader in `/v1/status/leader` can [wait for each other](../reference/application-details.md#members-that-wait-for-each-other) after a restart.",
  ],
};

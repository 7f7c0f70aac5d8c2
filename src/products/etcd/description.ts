import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "etcd",
  category: "database",
  summary: "An etcd that runs as a workload, and not as the store of the control plane",
  // Code that names etcd is about the control plane's, so this matches only the folder.
  names: /^etcd$/i,
  details: [
    "A follower starts an election after one to two election timeouts. The etcd of the [control plane](../concepts/control-plane.md) has a model of its own.",
    "With `podManagementPolicy: OrderedReady`, pods whose probe checks the cluster's health can [wait for each other](../reference/application-details.md#members-that-wait-for-each-other) after a restart.",
    "The flag `--unsafe-no-fsync` qualifies a result about lost data.",
  ],
};

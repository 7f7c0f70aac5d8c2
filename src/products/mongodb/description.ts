import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MongoDB",
  category: "database",
  summary: "A replica set with its write concern, also under the community and Percona operators",
  names: /mongo/i,
  details: [
    "The new primary waits until a heartbeat to a silent member has failed, which can add 10 s. A crash is therefore quicker to recover from than a silent failure. The default write concern is `majority`, except with an arbiter, where it is 1.",
    "A replica set that spans Kubernetes clusters cannot be described.",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: the write concern, a member's `priority` and `votes`, `writeConcernMajorityJournalDefault`, and a client's `directConnection`.",
  ],
};

import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "ZooKeeper",
  category: "database",
  summary: "An ensemble that elects its leader, also under Pravega's operator",
  names: /zookeeper|pravega/i,
  details: [
    "A follower gives up a silent leader after `syncLimit` times `tickTime`. The promotion time was [measured](../validation/applications.md).",
    "These [settings](../simplifications/store-setting.md) change the result or qualify it: `forceSync`, and observers, which do not vote.",
  ],
};

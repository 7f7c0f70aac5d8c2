import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "ZooKeeper",
  category: "database",
  summary: "An ensemble that elects its leader, also under Pravega's operator",
  names: /zookeeper|pravega/i,
};

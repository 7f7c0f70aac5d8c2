import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", title: "ZooKeeper", images: ["zookeeper"], ports: [2181] },
  profiles: [{ name: "zookeeper", words: ["zookeeper"], role: "coordinator" }],
};

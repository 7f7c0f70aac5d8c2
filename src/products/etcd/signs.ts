import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", images: ["etcd"] },
  profiles: [{ name: "etcd", words: ["etcd"], role: "coordinator" }],
};

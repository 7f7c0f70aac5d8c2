import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", title: "etcd", images: ["etcd"] },
  profiles: [{ name: "etcd", words: ["etcd"], role: "coordinator" }],
};

import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", images: ["cockroach", "cockroachdb"] },
  profiles: [{ name: "cockroachdb", words: ["cockroachdb"] }],
};

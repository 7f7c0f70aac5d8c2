import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "CockroachDB",
    isGeneralPurpose: true,
    images: ["cockroach", "cockroachdb"],
  },
  profiles: [{ name: "cockroachdb", words: ["cockroachdb"] }],
};

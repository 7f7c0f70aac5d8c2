import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", isGeneralPurpose: true, images: ["cockroach", "cockroachdb"] },
  profiles: [{ name: "cockroachdb", words: ["cockroachdb"] }],
};

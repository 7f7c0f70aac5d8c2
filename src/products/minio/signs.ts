import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", images: ["minio"] },
  profiles: [{ name: "minio", words: ["minio"] }],
};

import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: { kind: "database", title: "MinIO", images: ["minio"] },
  profiles: [{ name: "minio", words: ["minio"] }],
};

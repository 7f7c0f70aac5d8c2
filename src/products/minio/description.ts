import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MinIO",
  category: "storage system",
  summary: "Erasure sets that need a write quorum of their drives, also under its operator",
  names: /minio/i,
};

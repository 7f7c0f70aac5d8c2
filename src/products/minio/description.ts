import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "MinIO",
  category: "storage system",
  summary: "Erasure sets that need a write quorum of their drives, also under its operator",
  names: /minio/i,
  details: [
    "A write needs all drives of an erasure set except its parity drives, and always more than half of them. It waits for every server, also over a [slow link](../reference/application-details.md#slow-and-lossy-links). The parity is read from `MINIO_STORAGE_CLASS_STANDARD`.",
  ],
};

/**
 * Distributed MinIO. A write needs all drives of an erasure set except its parity drives, and always more than
 * half of them. The default parity is half of the drives, and at most 4. With several drives per server, a
 * server holds at least two drives of a set, up to eight servers.
 */

import type { BuiltInProfile } from "../../scenario/applications/built-in-profile.ts";
import { starts } from "../../scenario/applications/patterns.ts";
import { MINIO_PROCEDURES } from "./procedures.ts";
import { MINIO_ROWS } from "./settings.ts";

const SIGNS = [starts("minio server"), "^port 9000$", "https?://\\S*\\{\\d+\\.\\.\\.\\d+\\}"];

export const MINIO: BuiltInProfile = {
  name: "minio",
  title: "MinIO",
  rank: 220,
  sources: [
    "https://github.com/minio/minio: cmd/erasure.go (defaultWQuorum), internal/config/storageclass (DefaultParityBlocks)",
  ],
  assumes: "stated or default parity; requests are writes",
  adjustable: { quorum: "lowParity" },
  procedures: MINIO_PROCEDURES,
  settingRows: MINIO_ROWS,
  workloads: [
    {
      image: "(^|/)minio$",
      signs: SIGNS,
      when: ["\\{\\d+\\.\\.\\.\\d+\\}|^MINIO_DISTRIBUTED_MODE_ENABLED=yes|^label v1.min.io/tenant="],
      // MinIO's load balancer runs beside a client, with the servers' addresses and often their port.
      unless: ["^container \\S+ \\S*/sidekick\\b"],
    },
  ],
  // The quorum is counted after every drive has answered (multiWriter in cmd/erasure-encode.go).
  commit: { awaits: "all" },
  rule: { serves: "quorum", tolerates: 4 },
  overrides: [{ when: "\\.\\.\\.\\d+\\}\\S*\\{\\d+\\.\\.\\.", tolerates: 2 }],
};

export const PROFILES = [MINIO];

/** The fields for the size of etcd's database, which a Scenario and an EtcdStudy share. */
import { z } from "zod";
import { optional } from "../fields.ts";
import { duration, growthRate, quantity } from "../scalars.ts";

export const ETCD_QUOTA_DEFAULT = "2Gi";
/** An assumption. It errs on the large side, so that a member which was down rather keeps a full file. */
export const ETCD_WRITE_SIZE_DEFAULT = "16Ki";

/** Returns the fields below `etcd`. The default of `compactionInterval` depends on whether there are API servers. */
export function etcdDatabaseFields(compactionInterval: string) {
  return {
    quota: optional(
      quantity,
      "The size limit of each member's database file (etcd `--quota-backend-bytes`). A file that reaches it raises the NOSPACE alarm.",
      ETCD_QUOTA_DEFAULT,
    ),
    liveData: optional(quantity, "The size of the keys' latest revisions at the start.", 0),
    fileSize: optional(
      quantity,
      "The size of each member's database file at the start. What exceeds `liveData` consists of free pages. Default: `liveData`.",
    ),
    growth: optional(growthRate, "The rate at which new keys add live data, as objects that pile up do."),
    rewrites: optional(
      growthRate,
      "The rate of writes that replace values, such as status updates. They take up space until a compaction.",
    ),
    writeSize: optional(
      quantity,
      "The assumed size of one write of `growth` and `rewrites`. It decides how many log entries a member misses while it is down.",
      ETCD_WRITE_SIZE_DEFAULT,
    ),
    compactionInterval: optional(
      duration,
      "How often an API server compacts, up to the revision of its previous round (kube-apiserver `--etcd-compaction-interval`). It stops under the NOSPACE alarm. 0 turns it off.",
      compactionInterval,
    ),
    autoCompactionRetention: optional(
      duration,
      "The history that etcd keeps when it compacts by itself (etcd `--auto-compaction-retention`, in the periodic mode). It compacts at this interval, and at least hourly. 0 turns it off.",
      "0s",
    ),
  };
}

const DELETED_AMOUNT = 'expected a size such as "500Mi", or a percentage of the live data such as "80%"';

export const deletedAmount = z.union(
  [z.string().regex(/^(100|[0-9]{1,2}(\.[0-9]+)?)%$/, DELETED_AMOUNT), quantity],
  { error: DELETED_AMOUNT },
);

export type EtcdDatabaseInput = z.infer<z.ZodObject<ReturnType<typeof etcdDatabaseFields>>>;

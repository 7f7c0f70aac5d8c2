/** The form of a profile in src/products/NAME/profiles.ts. It can have code, which a user's ApplicationProfile cannot. */

import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { Profile } from "./mechanism.ts";
import type { PeerProbe } from "./settings/ordered-start.ts";
import type { SettingRow, Store } from "./settings/row.ts";
import type { Workload } from "./workloads.ts";

export type BuiltInProfile = Profile & {
  /** Detection tries the profiles in ascending rank, so a special form of a product comes before the general one. */
  readonly rank: number;
  /** The settings with which the store is less available or less durable. Each row sees the rule as the earlier ones left it. */
  readonly settingRows?: readonly SettingRow[];
  /** Set if some probes need other members, so that pods which start in order can wait for each other. */
  readonly peerProbe?: PeerProbe;
  /** Set if workloads that do not promote a replica have the `operatorImage` too, as a webhook can. It tells which one does. */
  readonly isOperator?: (workload: Workload) => boolean;
  /** Returns how many pods have each write. Without it, all pods with data do, or three if the rule is `sharded`. */
  readonly copiesOf?: (store: Store) => number;
  /** Set if each shard has a master of its own, and only the masters vote. Its mechanism must then derive `shards`. */
  readonly hasShardMasters?: true;
  /** Set if each part of its data is on only a few members, and with the usual number of them is sure to survive the loss of one. */
  readonly hasPartitionedData?: true;
  /** Set if it assigns the replicas of partitions to its members in turn, and not to its racks. A larger rack then gets more. */
  readonly assignsReplicasByMember?: true;
  /** How long a primary whose pod is deleted waits for its open sessions by default, as a duration. */
  readonly sessionsWait?: string;
  /** Set if it refuses to promote a replica that lags by more than the `lagBytesMax` of its lock. */
  readonly limitsLag?: true;
  /** What it assumes about the settings that clients choose at run time, as a phrase that follows the store's name. */
  readonly assumedLayout?: string;
  /** What its users can change when an outage has a cause that is typical of the product. */
  readonly adjustable?: ApplicationModel["adjustable"];
};

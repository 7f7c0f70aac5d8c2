import { REDIS_CLUSTER } from "./cluster.ts";
import { REDIS_REPLICATION } from "./replication.ts";
import { REDIS_SENTINEL } from "./sentinel.ts";

export const PROFILES = [REDIS_CLUSTER, REDIS_SENTINEL, REDIS_REPLICATION];

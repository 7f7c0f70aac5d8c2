/** The operators whose custom resources are converted to built-in objects. */

import { ARGO_ROLLOUT } from "./argo-rollouts.ts";
import { COCKROACHDB_CLUSTER } from "./cockroachdb.ts";
import { ECK_ELASTICSEARCH, ECK_KIBANA } from "./elastic.ts";
import { KEDA_SCALED_OBJECT } from "./keda.ts";
import { MINIO_TENANT } from "./minio.ts";
import { MONGODB_COMMUNITY } from "./mongodb.ts";
import { OPENSEARCH_CLUSTERS } from "./opensearch.ts";
import type { Operator } from "./operator.ts";
import { PERCONA_MONGODB } from "./percona-mongodb.ts";
import { JOB_SET, LEADER_WORKER_SET } from "./pod-groups.ts";
import { ALERTMANAGER, PROMETHEUS } from "./prometheus.ts";
import { RABBITMQ_CLUSTER } from "./rabbitmq.ts";
import { REDIS_FAILOVER } from "./redis.ts";
import { STRIMZI_KAFKA } from "./strimzi.ts";
import { ZOOKEEPER_CLUSTER } from "./zookeeper.ts";

/** Resources are expanded in this order. KEDA comes last, because it scales the workloads of the others. */
export const OPERATORS: readonly Operator[] = [
  STRIMZI_KAFKA,
  ECK_ELASTICSEARCH,
  ECK_KIBANA,
  ...OPENSEARCH_CLUSTERS,
  RABBITMQ_CLUSTER,
  MONGODB_COMMUNITY,
  PERCONA_MONGODB,
  REDIS_FAILOVER,
  MINIO_TENANT,
  ZOOKEEPER_CLUSTER,
  COCKROACHDB_CLUSTER,
  PROMETHEUS,
  ALERTMANAGER,
  ARGO_ROLLOUT,
  LEADER_WORKER_SET,
  JOB_SET,
  KEDA_SCALED_OBJECT,
];

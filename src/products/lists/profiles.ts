// Generated from src/products/*/profiles.ts by npm run docs.
import { PROFILES as cassandra } from "../cassandra/profiles.ts";
import { PROFILES as cloudnativepg } from "../cloudnativepg/profiles.ts";
import { PROFILES as cockroachdb } from "../cockroachdb/profiles.ts";
import { PROFILES as consul } from "../consul/profiles.ts";
import { PROFILES as elasticsearch } from "../elasticsearch/profiles.ts";
import { PROFILES as etcd } from "../etcd/profiles.ts";
import { PROFILES as galera } from "../galera/profiles.ts";
import { PROFILES as kafka } from "../kafka/profiles.ts";
import { PROFILES as loki } from "../loki/profiles.ts";
import { PROFILES as mariadbOperator } from "../mariadb-operator/profiles.ts";
import { PROFILES as minio } from "../minio/profiles.ts";
import { PROFILES as mongodb } from "../mongodb/profiles.ts";
import { PROFILES as mysql } from "../mysql/profiles.ts";
import { PROFILES as nats } from "../nats/profiles.ts";
import { PROFILES as patroni } from "../patroni/profiles.ts";
import { PROFILES as postgresql } from "../postgresql/profiles.ts";
import { PROFILES as rabbitmq } from "../rabbitmq/profiles.ts";
import { PROFILES as redis } from "../redis/profiles.ts";
import { PROFILES as repmgr } from "../repmgr/profiles.ts";
import { PROFILES as vault } from "../vault/profiles.ts";
import { PROFILES as zookeeper } from "../zookeeper/profiles.ts";

export const PROFILES_BY_PRODUCT = {
  cassandra,
  cloudnativepg,
  cockroachdb,
  consul,
  elasticsearch,
  etcd,
  galera,
  kafka,
  loki,
  "mariadb-operator": mariadbOperator,
  minio,
  mongodb,
  mysql,
  nats,
  patroni,
  postgresql,
  rabbitmq,
  redis,
  repmgr,
  vault,
  zookeeper,
};

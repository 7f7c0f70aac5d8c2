// Generated from src/products/*/signs.ts by npm run docs.
import { SIGNS as cassandra } from "../cassandra/signs.ts";
import { SIGNS as cloudnativepg } from "../cloudnativepg/signs.ts";
import { SIGNS as cockroachdb } from "../cockroachdb/signs.ts";
import { SIGNS as consul } from "../consul/signs.ts";
import { SIGNS as elasticsearch } from "../elasticsearch/signs.ts";
import { SIGNS as etcd } from "../etcd/signs.ts";
import { SIGNS as galera } from "../galera/signs.ts";
import { SIGNS as istio } from "../istio/signs.ts";
import { SIGNS as kafka } from "../kafka/signs.ts";
import { SIGNS as keda } from "../keda/signs.ts";
import { SIGNS as loki } from "../loki/signs.ts";
import { SIGNS as longhorn } from "../longhorn/signs.ts";
import { SIGNS as minio } from "../minio/signs.ts";
import { SIGNS as mongodb } from "../mongodb/signs.ts";
import { SIGNS as mysql } from "../mysql/signs.ts";
import { SIGNS as nats } from "../nats/signs.ts";
import { SIGNS as patroni } from "../patroni/signs.ts";
import { SIGNS as postgresql } from "../postgresql/signs.ts";
import { SIGNS as prometheus } from "../prometheus/signs.ts";
import { SIGNS as rabbitmq } from "../rabbitmq/signs.ts";
import { SIGNS as redis } from "../redis/signs.ts";
import { SIGNS as repmgr } from "../repmgr/signs.ts";
import { SIGNS as vault } from "../vault/signs.ts";
import { SIGNS as zookeeper } from "../zookeeper/signs.ts";

export const SIGNS_BY_PRODUCT = {
  cassandra,
  cloudnativepg,
  cockroachdb,
  consul,
  elasticsearch,
  etcd,
  galera,
  istio,
  kafka,
  keda,
  loki,
  longhorn,
  minio,
  mongodb,
  mysql,
  nats,
  patroni,
  postgresql,
  prometheus,
  rabbitmq,
  redis,
  repmgr,
  vault,
  zookeeper,
};

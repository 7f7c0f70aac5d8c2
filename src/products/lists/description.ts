// Generated from src/products/*/description.ts by npm run docs.
import { DESCRIPTION as apisix } from "../apisix/description.ts";
import { DESCRIPTION as argoRollouts } from "../argo-rollouts/description.ts";
import { DESCRIPTION as cassandra } from "../cassandra/description.ts";
import { DESCRIPTION as ceph } from "../ceph/description.ts";
import { DESCRIPTION as cilium } from "../cilium/description.ts";
import { DESCRIPTION as cloudnativepg } from "../cloudnativepg/description.ts";
import { DESCRIPTION as cockroachdb } from "../cockroachdb/description.ts";
import { DESCRIPTION as consul } from "../consul/description.ts";
import { DESCRIPTION as contour } from "../contour/description.ts";
import { DESCRIPTION as dapr } from "../dapr/description.ts";
import { DESCRIPTION as elasticsearch } from "../elasticsearch/description.ts";
import { DESCRIPTION as envoy } from "../envoy/description.ts";
import { DESCRIPTION as etcd } from "../etcd/description.ts";
import { DESCRIPTION as galera } from "../galera/description.ts";
import { DESCRIPTION as haproxy } from "../haproxy/description.ts";
import { DESCRIPTION as istio } from "../istio/description.ts";
import { DESCRIPTION as jobset } from "../jobset/description.ts";
import { DESCRIPTION as kafka } from "../kafka/description.ts";
import { DESCRIPTION as keda } from "../keda/description.ts";
import { DESCRIPTION as kong } from "../kong/description.ts";
import { DESCRIPTION as kubeVip } from "../kube-vip/description.ts";
import { DESCRIPTION as kuma } from "../kuma/description.ts";
import { DESCRIPTION as leaderWorkerSet } from "../leader-worker-set/description.ts";
import { DESCRIPTION as linkerd } from "../linkerd/description.ts";
import { DESCRIPTION as loki } from "../loki/description.ts";
import { DESCRIPTION as longhorn } from "../longhorn/description.ts";
import { DESCRIPTION as mariadbOperator } from "../mariadb-operator/description.ts";
import { DESCRIPTION as metallb } from "../metallb/description.ts";
import { DESCRIPTION as minio } from "../minio/description.ts";
import { DESCRIPTION as mongodb } from "../mongodb/description.ts";
import { DESCRIPTION as mysql } from "../mysql/description.ts";
import { DESCRIPTION as nats } from "../nats/description.ts";
import { DESCRIPTION as nginx } from "../nginx/description.ts";
import { DESCRIPTION as patroni } from "../patroni/description.ts";
import { DESCRIPTION as portworx } from "../portworx/description.ts";
import { DESCRIPTION as postgresql } from "../postgresql/description.ts";
import { DESCRIPTION as prometheus } from "../prometheus/description.ts";
import { DESCRIPTION as rabbitmq } from "../rabbitmq/description.ts";
import { DESCRIPTION as redis } from "../redis/description.ts";
import { DESCRIPTION as repmgr } from "../repmgr/description.ts";
import { DESCRIPTION as traefik } from "../traefik/description.ts";
import { DESCRIPTION as vault } from "../vault/description.ts";
import { DESCRIPTION as zookeeper } from "../zookeeper/description.ts";

export const DESCRIPTION_BY_PRODUCT = {
  apisix,
  "argo-rollouts": argoRollouts,
  cassandra,
  ceph,
  cilium,
  cloudnativepg,
  cockroachdb,
  consul,
  contour,
  dapr,
  elasticsearch,
  envoy,
  etcd,
  galera,
  haproxy,
  istio,
  jobset,
  kafka,
  keda,
  kong,
  "kube-vip": kubeVip,
  kuma,
  "leader-worker-set": leaderWorkerSet,
  linkerd,
  loki,
  longhorn,
  "mariadb-operator": mariadbOperator,
  metallb,
  minio,
  mongodb,
  mysql,
  nats,
  nginx,
  patroni,
  portworx,
  postgresql,
  prometheus,
  rabbitmq,
  redis,
  repmgr,
  traefik,
  vault,
  zookeeper,
};

// Generated from src/products/*/edits.ts by npm run docs.
import { EDITS as cloudnativepg } from "../cloudnativepg/edits.ts";
import { EDITS as consul } from "../consul/edits.ts";
import { EDITS as galera } from "../galera/edits.ts";
import { EDITS as istio } from "../istio/edits.ts";
import { EDITS as kafka } from "../kafka/edits.ts";
import { EDITS as mariadbOperator } from "../mariadb-operator/edits.ts";
import { EDITS as metallb } from "../metallb/edits.ts";
import { EDITS as mongodb } from "../mongodb/edits.ts";
import { EDITS as mysql } from "../mysql/edits.ts";
import { EDITS as nats } from "../nats/edits.ts";
import { EDITS as nginx } from "../nginx/edits.ts";
import { EDITS as patroni } from "../patroni/edits.ts";
import { EDITS as postgresql } from "../postgresql/edits.ts";
import { EDITS as rabbitmq } from "../rabbitmq/edits.ts";
import { EDITS as redis } from "../redis/edits.ts";
import { EDITS as repmgr } from "../repmgr/edits.ts";
import { EDITS as vault } from "../vault/edits.ts";

export const EDITS_BY_PRODUCT = {
  cloudnativepg,
  consul,
  galera,
  istio,
  kafka,
  "mariadb-operator": mariadbOperator,
  metallb,
  mongodb,
  mysql,
  nats,
  nginx,
  patroni,
  postgresql,
  rabbitmq,
  redis,
  repmgr,
  vault,
};

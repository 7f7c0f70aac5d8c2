// Generated from src/products/*/advice.ts by npm run docs.
import { ADVICE as cloudnativepg } from "../cloudnativepg/advice.ts";
import { ADVICE as kafka } from "../kafka/advice.ts";
import { ADVICE as kubeVip } from "../kube-vip/advice.ts";
import { ADVICE as longhorn } from "../longhorn/advice.ts";
import { ADVICE as metallb } from "../metallb/advice.ts";
import { ADVICE as minio } from "../minio/advice.ts";
import { ADVICE as mongodb } from "../mongodb/advice.ts";
import { ADVICE as nginx } from "../nginx/advice.ts";
import { ADVICE as patroni } from "../patroni/advice.ts";
import { ADVICE as postgresql } from "../postgresql/advice.ts";
import { ADVICE as redis } from "../redis/advice.ts";

export const ADVICE_BY_PRODUCT = {
  cloudnativepg,
  kafka,
  "kube-vip": kubeVip,
  longhorn,
  metallb,
  minio,
  mongodb,
  nginx,
  patroni,
  postgresql,
  redis,
};

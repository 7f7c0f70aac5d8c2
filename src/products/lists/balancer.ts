// Generated from src/products/*/balancer.ts by npm run docs.
import { BALANCER as apisix } from "../apisix/balancer.ts";
import { BALANCER as cilium } from "../cilium/balancer.ts";
import { BALANCER as contour } from "../contour/balancer.ts";
import { BALANCER as envoy } from "../envoy/balancer.ts";
import { BALANCER as haproxy } from "../haproxy/balancer.ts";
import { BALANCER as istio } from "../istio/balancer.ts";
import { BALANCER as kong } from "../kong/balancer.ts";
import { BALANCER as kubeVip } from "../kube-vip/balancer.ts";
import { BALANCER as metallb } from "../metallb/balancer.ts";
import { BALANCER as nginx } from "../nginx/balancer.ts";
import { BALANCER as traefik } from "../traefik/balancer.ts";

export const BALANCER_BY_PRODUCT = {
  apisix,
  cilium,
  contour,
  envoy,
  haproxy,
  istio,
  kong,
  "kube-vip": kubeVip,
  metallb,
  nginx,
  traefik,
};

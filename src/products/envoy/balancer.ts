import type { Balancer } from "../../scenario/balancers/balancer.ts";

export const BALANCER: Balancer = {
  gateway: { className: /envoy|(?:^|\/)eg$/, podLabel: "gateway.envoyproxy.io/owning-gateway-name" },
  proxy: { imageName: /envoy/, nameWord: "envoy", inTables: "runtime" },
};

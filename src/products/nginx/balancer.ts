import type { Balancer } from "../../scenario/balancers/balancer.ts";
import { retryReader } from "./ingress-retries.ts";

export const BALANCER: Balancer = {
  reference: { of: "ingress", title: "ingress-nginx" },
  ingressController: {
    classWord: "nginx",
    pods: { rank: 20, image: /ingress-nginx\/controller|nginx-ingress/ },
    retriesByDefault: true,
    servesOnlyIngresses: true,
    retryReader,
  },
  proxy: {
    imageName: /nginx[\w-]*/,
    nameWord: "nginx",
    inTables: "runtime",
    abruptImageName: /nginx(?:-unprivileged)?/,
    cacheFolder: "nginx",
    staticResolution: (image, configurationText) =>
      /nginx/.test(image) && /proxy_pass\s/.test(configurationText) && !/\bresolver\s/.test(configurationText)
        ? "nginx's proxy_pass without a resolver"
        : undefined,
  },
};

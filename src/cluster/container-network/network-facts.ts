/** The state of a running cluster as facts that the principles of the pods' network are held against. */

import { hasPortClash } from "../kubelets/port-clash.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { PodAddresses } from "./pod-addresses.js";
import type { PodRoutes } from "./pod-routes.js";
import { addressText } from "./rules/addresses/range.js";
import type { PacketFact, PodFact } from "./rules/principles.js";

/** 10.0.0.0: places in nodes' ranges are shown as addresses of it. */
const BASE = 10n << 24n;

export interface PodNetwork {
  readonly addresses: PodAddresses;
  readonly routes: PodRoutes;
}

export function podFacts(store: ClusterStore, { addresses }: PodNetwork): PodFact[] {
  return [...store.livePods].flatMap((pod) => {
    const address = addressOf(pod, addresses);
    const own = address === undefined ? [] : [address];
    const { hostNetwork } = pod.template.spec;
    return pod.node < 0
      ? []
      : [
          {
            name: `${pod.namespace}/${pod.name}`,
            hostNetwork,
            addresses: own,
            ownAddresses: own,
            allocations: addresses.allocationsOf(pod),
            // One that crash-loops never has both containers running.
            portClash: hasPortClash(pod) && pod.ready,
          },
        ];
  });
}

/** One packet between each two pods of a row: enough to meet every node that has some. */
export function packetFacts(
  store: ClusterStore,
  network: PodNetwork,
  centreOf: (node: number) => number,
): PacketFact[] {
  const pods = [...store.livePods].filter((pod) => addressOf(pod, network.addresses) !== undefined);
  const facts = podFacts(store, network);
  const factOf = new Map(facts.map((fact) => [fact.name, fact]));
  return pods.flatMap((to, index) => {
    const from = pods[index - 1];
    const fact = factOf.get(`${to.namespace}/${to.name}`);
    const source = from && addressOf(from, network.addresses);
    const target = addressOf(to, network.addresses);
    if (from === undefined || fact === undefined || source === undefined || target === undefined) return [];
    const [a, b] = [centreOf(from.node), centreOf(to.node)];
    return [
      {
        from: { kind: "pod", address: source },
        to: fact,
        seenSource: source,
        target,
        throughHostPort: false,
        // What one side reaches the other does: an answer has to come back.
        mayPass: network.routes.connected(b, a),
        passes: network.routes.connected(a, b),
      },
    ];
  });
}

function addressOf(pod: PodRecord, addresses: PodAddresses): string | undefined {
  const place = addresses.placeOf(pod);
  return place === undefined
    ? undefined
    : addressText("IPv4", BASE + BigInt(pod.node) * 4096n + BigInt(place));
}

import { SECOND } from "../../base/units/time.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { AddressKind, NodeSelection } from "../../scenario/balancers/announcer.ts";
import type { Balancer } from "../../scenario/balancers/balancer.ts";
import type { WrittenObjects } from "../../scenario/compile/objects.ts";
import { productManifestsOf } from "../../scenario/evidence/manifests.ts";
import { CLASS_NAME, metalLbAnnouncements } from "./announcements.ts";
import { GROUP } from "./objects.ts";
import { withPeerTimers } from "./peer-timers.ts";

/** MetalLB's documentation of layer 2 mode expects a failover within 10s. Three of these intervals take about that long. */
const ADVERT = { us: 3 * SECOND, source: "MetalLB's failover within about 10s" };

const SIMULATED_BY: ReadonlyMap<string, readonly AddressKind[]> = new Map([
  ["IPAddressPool", ["vrrp", "bgp"]],
  ["L2Advertisement", ["vrrp"]],
  ["BGPAdvertisement", ["bgp"]],
  ["BGPPeer", ["bgp"]],
  ["BFDProfile", ["bgp"]],
  ["Community", ["bgp"]],
]);

export const BALANCER: Balancer = {
  reference: { of: "announcer", title: "MetalLB" },
  announcer: {
    name: "metallb",
    rank: 10,
    addresses: {
      className: CLASS_NAME,
      isInstalled: ({ configuration }) => configuration.resources(GROUP, "IPAddressPool").length > 0,
      announcements: metalLbAnnouncements,
    },
    simulatedBy: (object, kind) =>
      groupOf(object.at("apiVersion").value) === GROUP ? (SIMULATED_BY.get(kind) ?? []) : [],
    nodeSelections,
    advert: ({ rawManifests }) =>
      productManifestsOf(rawManifests, "L2Advertisement").length > 0 ? ADVERT : undefined,
    withBgpTimers: withPeerTimers,
  },
};

function nodeSelections(kind: AddressKind, { rawManifests }: WrittenObjects): NodeSelection[] {
  const objectKinds = kind === "bgp" ? ["BGPPeer", "BGPAdvertisement"] : ["L2Advertisement"];
  return objectKinds.map((objectKind) => ({
    objectKind,
    selectorsByObject: productManifestsOf(rawManifests, objectKind).map((object) =>
      itemsOf(object.in("spec", "nodeSelectors")),
    ),
  }));
}

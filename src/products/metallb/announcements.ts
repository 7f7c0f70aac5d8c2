/**
 * Finds the nodes from which MetalLB announces the address of a Service.
 *
 * No object lists them. The Service gets its address from a pool, advertisements select pools and nodes, and a node also
 * needs a speaker and, for BGP, a peer. This file follows that chain for each pool that the Service can get.
 *
 * For example, the pool `public` is the only one with `autoAssign`. One L2Advertisement names it and selects the nodes of
 * zone a, and another names no pool and selects those of zone b. The nodes of both zones can then hold the address.
 *
 * Sources in github.com/metallb/metallb: controller/service.go and internal/allocator/allocator.go (the pool),
 * internal/config/config.go (the advertisements), and `ShouldAnnounce` in speaker/ (the nodes).
 */
import { listText } from "../../base/words.ts";
import { readRange } from "../../cluster/container-network/rules/addresses/range.ts";
import { daemonNodes } from "../../cluster/model/daemon-nodes.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { Service } from "../../kube/api/services.ts";
import { LABEL_EXCLUDE_FROM_BALANCERS } from "../../kube/api/well-known.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Announcement } from "../../scenario/balancers/announcer.ts";
import type { WrittenObjects } from "../../scenario/compile/objects.ts";
import { nameIn, productManifestsOf, selectorIn, textIn } from "../../scenario/evidence/manifests.ts";
import type { TopologyNode } from "../../topology/topology.ts";

interface AddressPool {
  readonly name: string;
  /** Undefined if the IPAddressPool is not in the manifests. */
  readonly manifest?: Field;
}

const ADVERTISEMENTS = [
  ["L2Advertisement", "vrrp"],
  ["BGPAdvertisement", "bgp"],
] as const;
export const CLASS_NAME = /metal-?lb/i;
const SPEAKER_IMAGE = /metallb[/-]speaker/;

/** Returns each announcement that the Service can get. Without `service`, it returns those of any Service. */
export function metalLbAnnouncements(
  service: Service | undefined,
  written: WrittenObjects,
  nodes: readonly TopologyNode[],
): Announcement[] {
  const { rawManifests } = written;
  if (productManifestsOf(rawManifests, "IPAddressPool", "L2Advertisement", "BGPAdvertisement").length === 0)
    return [];
  // The class is a flag of the controller, and has no default.
  if (!CLASS_NAME.test(service?.loadBalancerClass ?? "metallb")) return [];
  const speakers = speakerNodes(written, nodes);
  const allPools = poolsIn(written);
  const pools = service === undefined ? allPools : poolsFor(service, allPools, written);
  const announcements = pools.flatMap((pool) =>
    ADVERTISEMENTS.flatMap(([objectKind, kind]): Announcement[] => {
      const advertisements = productManifestsOf(rawManifests, objectKind).filter(
        (advertisement) =>
          advertises(advertisement, pool) &&
          (service === undefined ||
            matches(advertisement.in("spec", "serviceSelectors"), service.metadata.labels)),
      );
      if (advertisements.length === 0) return [];
      const tests = advertisements.map((advertisement) => nodeTest(advertisement, kind, written));
      const source = `${objectKind} ${listText(advertisements.map(nameIn))}`;
      const announcing = speakers.filter(({ labels }) => tests.some((selects) => selects(labels)));
      return [{ kind, source, nodes: announcing }];
    }),
  );
  if (announcements.length > 0) return announcements;
  const source = pools.length > 0 ? `IPAddressPool ${listText(pools.map(({ name }) => name))}` : "MetalLB";
  return [{ kind: "vrrp", source, nodes: [] }];
}

/** Without any IPAddressPool, the pools are those that the advertisements name, or else one without a name. */
function poolsIn({ rawManifests }: WrittenObjects): AddressPool[] {
  const manifests = productManifestsOf(rawManifests, "IPAddressPool");
  if (manifests.length > 0) return manifests.map((manifest) => ({ name: nameIn(manifest), manifest }));
  const names = productManifestsOf(rawManifests, "L2Advertisement", "BGPAdvertisement").flatMap(
    (advertisement) => textsIn(advertisement.in("spec", "ipAddressPools")),
  );
  return Array.from(new Set(names.length > 0 ? names : [""]), (name) => ({ name }));
}

/** If several pools are left, MetalLB can take the address from any of them. */
function poolsFor(service: Service, pools: readonly AddressPool[], written: WrittenObjects): AddressPool[] {
  const { annotations } = service.metadata;
  const annotation = (key: string): string | undefined =>
    annotations[`metallb.io/${key}`] ?? annotations[`metallb.universe.tf/${key}`];
  const address =
    annotation("loadBalancerIPs")?.split(",")[0] ??
    textIn(written.configuration.manifestOf(service), "spec", "loadBalancerIP");
  const withAddress = pools.filter(({ manifest }) => manifest && hasAddress(manifest, address));
  if (withAddress.length > 0) return withAddress;
  const name = annotation("address-pool") ?? annotation("ip-allocated-from-pool");
  if (name !== undefined) return [pools.find((pool) => pool.name === name) ?? { name }];
  if (address !== "") return pools.filter(({ manifest }) => manifest === undefined);

  const allocationOf = ({ manifest }: AddressPool) => manifest?.in("spec", "serviceAllocation");
  // A reduced copy of an earlier release has pools without a spec, of which nothing is known.
  const automatic = pools.filter(
    ({ manifest }) =>
      manifest === undefined ||
      (manifest.at("spec").present && manifest.in("spec", "autoAssign").value !== false),
  );
  const pinned = automatic.filter((pool) => {
    const allocation = allocationOf(pool);
    return allocation?.present && isAllocatedTo(service, allocation, written);
  });
  if (pinned.length === 0) return automatic.filter((pool) => !allocationOf(pool)?.present);
  // The lowest number comes first, and a pool without a priority last.
  const priorityOf = (pool: AddressPool): number =>
    Number(textIn(allocationOf(pool), "priority")) || Infinity;
  const first = Math.min(...pinned.map(priorityOf));
  return pinned.filter((pool) => priorityOf(pool) === first);
}

function isAllocatedTo({ metadata }: Service, allocation: Field, { objects }: WrittenObjects): boolean {
  const namespace = objects.find(
    (object) => object.kind === "Namespace" && object.metadata.name === metadata.namespace,
  );
  const labels = { "kubernetes.io/metadata.name": metadata.namespace, ...namespace?.metadata.labels };
  return (
    selectsByNameOrLabels(
      allocation.at("namespaces"),
      allocation.at("namespaceSelectors"),
      metadata.namespace,
      labels,
    ) && matches(allocation.at("serviceSelectors"), metadata.labels)
  );
}

/** An entry of `addresses` is a CIDR block or `FIRST-LAST`. */
function hasAddress(pool: Field, address: string): boolean {
  const rangeOf = (text: string) => {
    const read = readRange(
      text.includes("/") ? text.trim() : `${text.trim()}/${text.includes(":") ? 128 : 32}`,
    );
    return "range" in read ? read.range : undefined;
  };
  const wanted = rangeOf(address);
  return textsIn(pool.in("spec", "addresses")).some((entry) => {
    const [start, end = start] = entry.split("-").map(rangeOf);
    return (
      wanted &&
      start?.family === wanted.family &&
      end &&
      start.first <= wanted.first &&
      wanted.last <= end.last
    );
  });
}

function advertises(advertisement: Field, { name, manifest }: AddressPool): boolean {
  const spec = advertisement.at("spec");
  const labels = manifest?.in("metadata", "labels");
  const entries = Object.keys(labels?.value ?? {}).map((key) => [key, textIn(labels, key)]);
  return selectsByNameOrLabels(
    spec.at("ipAddressPools"),
    spec.at("ipAddressPoolSelectors"),
    name,
    Object.fromEntries(entries),
  );
}

/** If the manifests have no BGPPeer for the advertisement, every node is taken to have one. */
function nodeTest(advertisement: Field, kind: Announcement["kind"], { rawManifests }: WrittenObjects) {
  const peerNames = textsIn(advertisement.in("spec", "peers"));
  const peers = (kind === "bgp" ? productManifestsOf(rawManifests, "BGPPeer") : []).filter(
    (peer) => peerNames.length === 0 || peerNames.includes(nameIn(peer)),
  );
  const isSelected = anyOf(advertisement.in("spec", "nodeSelectors"));
  const hasSession = peers.map((peer) => anyOf(peer.in("spec", "nodeSelectors")));
  return (labels: Labels): boolean =>
    isSelected(labels) && (peers.length === 0 || hasSession.some((selects) => selects(labels)));
}

/** If the manifests lack the speakers' DaemonSet, every node is taken to run one. */
function speakerNodes(
  { objects, configuration }: WrittenObjects,
  nodes: readonly TopologyNode[],
): TopologyNode[] {
  const sets = objects
    .filter((object) => object.kind === "DaemonSet")
    .filter(({ template }) => template.spec.containers.some(({ image }) => SPEAKER_IMAGE.test(image)));
  const running = new Set(
    sets.length === 0 ? nodes : sets.flatMap(({ template }) => daemonNodes(template, nodes)),
  );
  const ignoresLabel = sets.some((set) =>
    configuration.settingsOf(set).some(({ text }) => /--ignore-exclude-lb(?!=false)/.test(text)),
  );
  return nodes.filter(
    (node) => running.has(node) && (ignoresLabel || !(LABEL_EXCLUDE_FROM_BALANCERS in node.labels)),
  );
}

/** Without names and selectors, everything is selected. */
function selectsByNameOrLabels(names: Field, selectors: Field, name: string, labels: Labels): boolean {
  if (textsIn(names).includes(name)) return true;
  return itemsOf(selectors).length > 0 ? matches(selectors, labels) : itemsOf(names).length === 0;
}

function matches(selectors: Field, labels: Labels): boolean {
  return anyOf(selectors)(labels);
}

/** An empty list of selectors selects everything. */
function anyOf(selectors: Field): (labels: Labels) => boolean {
  const tests = itemsOf(selectors).map(selectorIn);
  return (labels) => tests.length === 0 || tests.some((selects) => selects(labels));
}

function textsIn(list: Field): string[] {
  return itemsOf(list).map((item) => textIn(item));
}

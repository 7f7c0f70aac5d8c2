import { present } from "../base/assert.ts";
import { nameText } from "../base/words.ts";
import type { EntryPointModel } from "../cluster/entry-points/rules/model.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import type { Announcement } from "../scenario/balancers/announcer.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { leavesAddressesOpen, nodesText, usedAddresses } from "../scenario/evidence/service-addresses.ts";
import { clusterOfCentre, type Topology } from "../topology/topology.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies, type Needed } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "serviceAddress",
  rank: 220,
  help: {
    description:
      "Users do not need an announcement of MetalLB or kube-vip if the manifests leave open whether their address has it.",
    when: "All its nodes were lost, or etcd's quorum if it needs a Lease, or no node is known to have the address.",
    fact: {
      text: "MetalLB or kube-vip [announces the address](../concepts/traffic.md#addresses-in-the-manifests) of a Service with users, or kube-vip that of the API.",
      overriddenBy: ["network.entryPoints", "controlPlane.apiServer.failover"],
    },
    details: [
      "Even an address that the manifests show is left out if the scenario has several clusters and no `dns` entry point, if it uses `network.standby` or `addNodes`, or if the Service's ingress controller is not in the manifests.",
    ],
  },
  remedy: {
    field: "network.entryPoints",
    text: "list the nodes that announce the address, or name the Service's pool",
  },
  metrics: REQUESTS,
  ...fromDependencies(unsimulatedAddresses),
};

/** Finds the announcements on which users may depend, although their entry points do not have them. */
function unsimulatedAddresses(input: CompiledInput): Dependency[] {
  const { spec, model, graph } = input;
  const { topology, traffic, network } = model;
  const chain = network.entryPoints ?? [];
  const onNodes = chain
    .filter((entry) => entry.kind === "vrrp" || entry.kind === "bgp")
    .filter(({ hosts }) => hosts.every(({ node }) => node >= 0));
  // Any other entry point sends the requests to the nodes' own addresses.
  if (onNodes.length === 0 && !leavesAddressesOpen(chain)) return [];
  return usedAddresses(chain, { spec, written: input, topology, traffic }).flatMap(
    ({ name, service, byCluster }) => {
      const passed = onNodes.find(({ bypassedBy }) => !bypassedBy?.includes(name));
      const users = (graph.backends.get(service) ?? []).map(subjectOf);
      const claim = `users reach ${nameText(subjectOf(service))}`;
      // The scenario's own entry point says which protocol the users rely on, and that the address is announced.
      const isStated = passed !== undefined && passed.announcedBy === undefined;
      // A name can lead users past an address in a centre without its nodes. The doubt about that covers only a shared one.
      const isSkippable = chain[0]?.kind === "dns" && passed?.bypassedBy !== undefined;
      return byCluster
        .flat()
        .filter(({ kind, nodes }) => !isStated || (kind === passed.kind && nodes.length > 0))
        .flatMap((announcement) =>
          needsOf(announcement, passed, isSkippable, topology).map(({ needs, clause }) => ({
            id: JSON.stringify([
              name,
              announcement.source,
              needs.kind,
              ...(needs.kind === "someNode" ? needs.names : []),
            ]),
            users,
            needs,
            text: `${claim} ${clause}`,
          })),
        );
    },
  );
}

/** Returns what the announcement needs beyond what the entry point `passed` simulates. */
function needsOf(
  announcement: Announcement,
  passed: EntryPointModel | undefined,
  isSkippable: boolean,
  topology: Topology,
): { readonly needs: Needed; readonly clause: string }[] {
  const { nodes, source, lease } = announcement;
  if (nodes.length === 0)
    return [
      {
        needs: { kind: "absent" },
        clause: `through any node, although ${source} gives its address to no known node`,
      },
    ];
  const ids = new Set(nodes.map(({ id }) => id));
  const clusters = new Set(nodes.map(({ centre }) => clusterOfCentre(topology, centre)));
  // Without a host, the users can enter at any node.
  const entered =
    (isSkippable ? undefined : passed)?.hosts.map(({ node }) => node) ??
    topology.nodes.flatMap(({ id, joinsAtUs }) => (joinsAtUs === undefined ? id : []));
  const hasNodes = entered.every(
    (id) =>
      ids.has(id) ||
      !clusters.has(clusterOfCentre(topology, present(topology.nodes[id], "a host is a node").centre)),
  );
  const hasLease = passed?.kind === "vrrp" && passed.renewDeadlineUs !== undefined;
  const ofNodes = {
    needs: { kind: "someNode", names: nodes.map(({ name }) => name) },
    clause: `without ${nodesText(announcement, topology)}, to which ${source} may confine its address`,
  } as const;
  const ofLease = lease && {
    needs: { kind: "quorum", toleratedUs: lease.renewDeadlineUs } as const,
    clause: `without the API, although ${source} may hold its address with a Lease`,
  };
  return [...(hasNodes ? [] : [ofNodes]), ...(ofLease && !hasLease ? [ofLease] : [])];
}

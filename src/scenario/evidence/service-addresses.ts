/**
 * Puts the addresses that products such as MetalLB announce on the path of the users, or makes them a doubt.
 *
 * If a scenario does not say how users reach the nodes, any node would do. In reality they need one that announces the
 * address of their Service, or of its ingress controller. Each distinct set of such nodes becomes a `vrrp` or `bgp` entry
 * point, which the users of the other Services bypass. Whatever is possible but not simulated, such as a second pool that the
 * Service could get, is evidence of `serviceAddress`.
 *
 * For example, an L2Advertisement selects the two nodes of centre a. The scenario is compiled as if it listed a `vrrp` entry
 * point on them, so no request enters while that centre is down.
 */
import { present } from "../../base/assert.ts";
import { formatDuration } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import type { EntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import type { TrafficModel } from "../../cluster/model/network.ts";
import type { Service } from "../../kube/api/services.ts";
import type { Field } from "../../kube/read/field.ts";
import { type Exposure, exposures } from "../../kube/rules/exposure.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { clusterNames, clusterOfCentre, type Topology } from "../../topology/topology.ts";
import type { Announcement, Announcer } from "../balancers/announcer.ts";
import { ANNOUNCERS } from "../balancers/registry.ts";
import { compileEntryPoints } from "../compile/entry-points.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { placeBelow } from "../shape.ts";
import { withHolderTimers } from "./entry-point-timers.ts";
import { assumeFact } from "./facts.ts";

interface AddressSources {
  readonly spec: ScenarioSpec;
  readonly written: WrittenObjects;
  readonly topology: Topology;
  readonly traffic: readonly TrafficModel[];
}

interface ProductAnnouncement extends Announcement {
  readonly announcer: Announcer & { readonly product: string };
}

/** The address that the users of one Service connect to. */
interface UsedAddress {
  /** The Service that has the users, as `namespace/name`. */
  readonly name: string;
  readonly service: Service;
  /** False if a proxy that is not in the manifests serves its route, and may have any address or none. */
  readonly isCertain: boolean;
  /** For each cluster, the announcements that the address can have. The one with the most nodes is first. */
  readonly byCluster: readonly (readonly ProductAnnouncement[])[];
}

/** Whether the entry points say nothing about how a request gets to a node. */
export function leavesAddressesOpen(chain: readonly (EntryPointInput | EntryPointModel)[]): boolean {
  return chain.every(({ kind }) => kind === "dns" || kind === "ingress");
}

/** Whether the manifests have a product whose announcements become entry points. */
export function hasAnnouncer(written: Pick<WrittenObjects, "objects" | "configuration">): boolean {
  return ANNOUNCERS.some(({ addresses }) => addresses?.isInstalled(written));
}

/** Whether a Service's `loadBalancerClass` asks for such a product. */
export function isAnnouncerClass(className: string): boolean {
  return ANNOUNCERS.some(({ addresses }) => addresses?.className.test(className));
}

/** Whether the object is simulated by the entry points that are derived from the manifests. */
export function isAddressObject(object: Field, kind: string): boolean {
  return ANNOUNCERS.some(
    ({ addresses, simulatedBy }) => addresses !== undefined && (simulatedBy?.(object, kind) ?? []).length > 0,
  );
}

/** Returns the entry points of the announced addresses. They belong before the ingress controllers of `stated`. */
export function announcedAddresses(
  stated: readonly EntryPointModel[],
  sources: AddressSources,
  context: ObjectContext,
): EntryPointModel[] {
  // Only a DNS name gives each cluster its own instance of an entry point.
  const needsName = clusterNames(sources.topology).length > 1;
  if (!leavesAddressesOpen(stated) || (needsName && stated[0]?.kind !== "dns")) return [];
  // A standby cluster and the nodes that a runbook adds can announce the address too, but cannot be hosts of an entry point.
  if (sources.spec.network?.standby !== undefined || sources.topology.nodes.some(({ isAdded }) => isAdded))
    return [];
  const used = usedAddresses(stated, sources);
  const simulated = used.flatMap((address) => {
    const announcement = simulatedAnnouncement(address);
    return announcement === undefined ? [] : { ...address, announcement };
  });
  if (simulated.length === 0 || !context.facts?.use("serviceAddress")) return [];
  const groups = Map.groupBy(simulated, ({ announcement: { kind, source, nodes } }) =>
    [kind, source, ...nodes.map(({ id }) => id)].join(),
  );
  const names = new Set(stated.map(({ name }) => name));
  return [...groups.values()].flatMap((group) => {
    const { announcement } = present(group[0], "a group has a member");
    let { name } = announcement.announcer;
    for (let count = 2; names.has(name); count++) name = `${announcement.announcer.name}-${count}`;
    names.add(name);
    const services = listText(group.map(({ service }) => nameText(subjectOf(service))));
    const text = `users reach ${services} through ${nodesText(announcement, sources.topology)} (${announcement.source})`;
    assumeFact(context, text, "network.entryPoints", [`entryPoint/${name}`]);
    const bypassedBy = used
      .map((address) => address.name)
      .filter((user) => !group.some((member) => member.name === user));
    return entryPointOf(name, announcement, sources, context).map((model) => ({
      ...model,
      ...(bypassedBy.length > 0 && { bypassedBy }),
    }));
  });
}

/** Returns the address of each Service that has users or a health check outside the cluster. */
export function usedAddresses(chain: readonly EntryPointModel[], sources: AddressSources): UsedAddress[] {
  const { spec, written, topology, traffic } = sources;
  // One of several clusters is compiled by itself first, but their entry points are compiled together.
  const clusters = written.clusters ?? (clusterNames(topology).length === 1 ? [written] : []);
  const controlPlaneNodes = [spec, ...(spec.clusters ?? [])].flatMap(
    ({ controlPlane }) => controlPlane?.nodes ?? [],
  );
  const readers = clusters.map((manifests, index) => {
    const nodes = topology.nodes.filter(
      ({ centre, joinsAtUs }) => joinsAtUs === undefined && clusterOfCentre(topology, centre) === index,
    );
    return (service: Service | undefined): ProductAnnouncement[] => {
      const found = ANNOUNCERS.flatMap((announcer) => {
        const announcements =
          announcer.addresses?.announcements(service, manifests, nodes, controlPlaneNodes) ?? [];
        return announcements.map((announcement) => ({ ...announcement, announcer }));
      });
      const announced = found.filter((announcement) => announcement.nodes.length > 0);
      return announced.length > 0 ? announced.sort((a, b) => b.nodes.length - a.nodes.length) : found;
    };
  });
  if (readers.every((read) => read(undefined).length === 0)) return [];
  const exposed = exposures(written.objects);
  const names = new Set([
    ...traffic.flatMap(({ namespace, service, inCluster }) => (inCluster ? [] : `${namespace}/${service}`)),
    ...chain.flatMap((entry) => (entry.kind === "dns" && entry.checkedService) || []),
  ]);
  return [...exposed].flatMap(([name, exposure]) => {
    if (!names.has(name)) return [];
    const front = frontOf(name, chain, exposed) ?? exposure;
    const isCertain = front.service.type === "LoadBalancer";
    const hasAddress = isCertain || (front === exposure && front.proxyRoutes.length > 0);
    const byCluster = hasAddress ? readers.map((read) => read(isCertain ? front.service : undefined)) : [];
    return { name, service: exposure.service, isCertain, byCluster };
  });
}

/** Returns the Service of the first ingress controller that the users of a Service pass. */
function frontOf(
  name: string,
  chain: readonly EntryPointModel[],
  exposed: ReadonlyMap<string, Exposure>,
): Exposure | undefined {
  const ingress = chain
    .filter((entry) => entry.kind === "ingress")
    .find(({ bypassedBy }) => !bypassedBy?.includes(name));
  return ingress && exposed.get(`${ingress.namespace}/${ingress.service}`);
}

/** One entry point has the hosts of all clusters, so these must announce the address in the same way. */
function simulatedAnnouncement({ isCertain, byCluster }: UsedAddress): ProductAnnouncement | undefined {
  const widest = byCluster.map(([announcement]) => announcement);
  const [first] = widest;
  const isAlike = (other: ProductAnnouncement | undefined): boolean =>
    other !== undefined &&
    other.nodes.length > 0 &&
    other.announcer === first?.announcer &&
    other.kind === first.kind;
  if (!isCertain || first === undefined || !widest.every(isAlike)) return undefined;
  return { ...first, nodes: widest.flatMap((announcement) => announcement?.nodes ?? []) };
}

function entryPointOf(
  name: string,
  { announcer, kind, source, nodes, lease, holdUs }: ProductAnnouncement,
  { spec, written, topology }: AddressSources,
  { place: specPlace, problems }: ObjectContext,
): EntryPointModel[] {
  // The scenario has no line for this entry point, so its assumptions point to the section.
  const place = placeBelow(specPlace, "network");
  const bare = { name, kind, nodes: nodes.map((node) => node.name) };
  const input: EntryPointInput =
    kind === "vrrp"
      ? withHolderTimers(bare, lease, written, { place, problems })
      : (announcer.withBgpTimers?.(bare, written, { place, problems }) ?? {
          ...bare,
          ...(holdUs !== undefined && { hold: formatDuration(holdUs) }),
        });
  return compileEntryPoints([input], spec.provider, topology, written, place, problems).map((model) => ({
    ...model,
    announcedBy: source,
    announcingProduct: announcer.product,
    ...(lease && { renewDeadlineUs: lease.renewDeadlineUs }),
  }));
}

export function nodesText({ nodes }: Announcement, { centres }: Topology): string {
  const places = centres
    .filter(({ id }) => nodes.some(({ centre }) => centre === id))
    .map(({ name }) => name);
  return nodes.length === 1 ? `node ${nodes[0]?.name}` : `${nodes.length} nodes in ${listText(places)}`;
}

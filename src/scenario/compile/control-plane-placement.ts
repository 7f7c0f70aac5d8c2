/**
 * Decides where the control plane's processes run: in centres, on control plane nodes, or outside the cluster.
 */
import type { EtcdMemberModel } from "../../cluster/model/control-plane.ts";
import {
  type ControlPlaneHost,
  locationName,
  locationOfNode,
} from "../../cluster/network/rules/locations.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { Topology } from "../../topology/topology.ts";
import { ETCD_DEFAULTS } from "../defaults.ts";
import type { ControlPlaneInput } from "../schema/control-plane.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";

interface Context {
  readonly topology: Topology;
  /** The centres of a standby cluster, which get no processes by default. */
  readonly standby: readonly number[];
  /** The location of `spec.controlPlane` in the scenario file. */
  readonly place: Place;
  readonly problems: Problems;
}

interface ControlPlanePlacement {
  readonly hosts: readonly ControlPlaneHost[];
  readonly members: readonly EtcdMemberModel[];
  readonly servers: readonly Instance[];
  readonly controllerManagers: readonly number[];
  readonly schedulers: readonly number[];
}

export function placeControlPlane(input: ControlPlaneInput, context: Context): ControlPlanePlacement {
  const { topology, place, problems, standby } = context;
  const serverNodes = nodesNamed(input.nodes ?? [], ["nodes"], context);
  const isExternal = input.managed === true || input.etcd?.external === true;
  const etcdNodes =
    input.etcd?.nodes !== undefined
      ? nodesNamed(input.etcd.nodes, ["etcd", "nodes"], context)
      : isExternal || input.etcd?.members !== undefined
        ? []
        : serverNodes;
  const hosts = [...new Set([...serverNodes, ...etcdNodes])].map((node) => ({
    name: topology.nodes[node]?.name ?? "",
    node,
  }));
  if (isExternal) hosts.push({ name: "managed", node: -1 });
  const model = { topology, controlPlane: { hosts } };
  const onNodes = (process: string, nodes: readonly number[]): Instance[] =>
    nodes.map((node) => {
      const centre = locationOfNode(model, node);
      return { name: `${process}-${locationName(model, centre)}`, centre };
    });
  const voters =
    isExternal || etcdNodes.length > 0
      ? onNodes("etcd", etcdNodes)
      : membersByCentre(
          input.etcd?.members,
          topology,
          placeBelow(place, "etcd", "members"),
          problems,
          standby,
        );
  const learners = learnersOf(
    input.etcd?.learners ?? {},
    voters,
    topology,
    placeBelow(place, "etcd", "learners"),
    problems,
  );
  const servers =
    input.managed === true || serverNodes.length > 0
      ? onNodes("kube-apiserver", input.managed === true ? [-1] : serverNodes)
      : serversByCentre(input, voters, context);
  const known = [...topology.centres, ...hosts].map(({ name }) => name);
  const instancesOf = (component: "controllerManager" | "scheduler"): number[] =>
    input[component]?.instances?.map((name, index) => {
      if (known.includes(name)) return known.indexOf(name);
      const what = hosts.length === 0 ? "a centre" : "a centre or a control plane node";
      addUnknown(place, [component, "instances", index], { what, value: name, known }, problems);
      return 0;
    }) ?? [...new Set(servers.map(({ centre }) => centre))];
  return {
    hosts,
    members: [...voters, ...learners],
    servers,
    controllerManagers: instancesOf("controllerManager"),
    schedulers: instancesOf("scheduler"),
  };
}

/** Returns the ids of nodes that are to run control plane processes. */
function nodesNamed(
  names: readonly string[],
  path: readonly string[],
  { topology, place, problems }: Context,
): number[] {
  return names.flatMap((name, index) => {
    const node = topology.nodes.find((one) => one.name === name && one.joinsAtUs === undefined);
    if (node === undefined) {
      const known = topology.nodes.flatMap((one) => (one.joinsAtUs === undefined ? [one.name] : []));
      addUnknown(
        place,
        [...path, index],
        { what: "a node that exists from the start", value: name, known },
        problems,
      );
      return [];
    }
    if (names.indexOf(name) === index) return [node.id];
    addProblem(place, [...path, index], { message: "expected each node only once", value: name }, problems);
    return [];
  });
}

/** Lists the API servers in centres. By default, each centre with an etcd member has one. */
function serversByCentre(
  { apiServers }: ControlPlaneInput,
  members: readonly Instance[],
  { topology, place, problems }: Context,
): Instance[] {
  const counts =
    apiServers ??
    Object.fromEntries(
      members.flatMap(({ centre }) => {
        const name = topology.centres[centre]?.name;
        return name === undefined ? [] : [[name, 1]];
      }),
    );
  const servers = instancesByCentre(
    counts,
    "kube-apiserver",
    topology,
    placeBelow(place, "apiServers"),
    problems,
  );
  if (apiServers !== undefined && servers.length === 0)
    addProblem(place, ["apiServers"], { message: "expected at least one API server" }, problems);
  return servers;
}

/** Returns the id of a centre. For an unknown name, it reports an error and returns 0. */
export function centreId(name: string, topology: Topology, place: Place, problems: Problems): number {
  const found = topology.centres.find((centre) => centre.name === name);
  if (found !== undefined) return found.id;
  const known = topology.centres.map((centre) => centre.name);
  addUnknown(place, [], { what: "a centre", value: name, known }, problems);
  return 0;
}

export type Instance = { readonly name: string; readonly centre: number };

function membersByCentre(
  input: Readonly<Record<string, number>> | undefined,
  topology: Topology,
  place: Place,
  problems: Problems,
  standby: readonly number[],
): Instance[] {
  const centres = topology.centres.filter(({ id }) => !standby.includes(id));
  const counts: Record<string, number> = {};
  for (let member = 0; member < ETCD_DEFAULTS.membersCount; member++) {
    const centre = centres[member % centres.length]?.name ?? "";
    counts[centre] = (counts[centre] ?? 0) + 1;
  }
  return instancesByCentre(input ?? counts, "etcd", topology, place, problems);
}

/**
 * Lists the etcd learners. In each centre, the ordinals in their names continue after those of the voting
 * members.
 */
function learnersOf(
  input: Readonly<Record<string, number>>,
  members: readonly Instance[],
  topology: Topology,
  place: Place,
  problems: Problems,
): EtcdMemberModel[] {
  return Object.entries(input).flatMap(([name, count]) => {
    const centre = centreId(name, topology, placeBelow(place, name), problems);
    const before = members.filter((member) => member.centre === centre).length;
    return Array.from({ length: count }, (_, nth) => ({
      name: `etcd-${name}-${before + nth}`,
      centre,
      isLearner: true as const,
    }));
  });
}

function instancesByCentre(
  counts: Readonly<Record<string, number>>,
  process: string,
  topology: Topology,
  place: Place,
  problems: Problems,
): Instance[] {
  const instances: Instance[] = [];
  for (const [name, count] of Object.entries(counts)) {
    const centre = centreId(name, topology, placeBelow(place, name), problems);
    for (let ordinal = 0; ordinal < count; ordinal++)
      instances.push({ name: `${process}-${name}-${ordinal}`, centre });
  }
  return instances;
}

/** The things that a reader can select on the map, and how they relate to each other. */
import {
  linkName,
  type ProcessKind,
  type RecordedFailure,
  type RecordedProcess,
  type RecordedTarget,
} from "../../base/playback/recording.ts";
import { placeText, termFor } from "../../base/topology-terms.ts";
import { nameText, subjectText } from "../../base/words.ts";
import {
  clusterIds,
  clusterName,
  clustersIn,
  controlPlaneOf,
  isPodIn,
  selectionIn,
  textIn,
} from "./clusters.ts";
import type { Playback } from "./playback.ts";
import { type ClusterState, isDuring, oncePerPlayback, stateAt } from "./state.ts";

/** It has names and no indexes, so that it means the same in another run. */
export interface Selection {
  readonly kind: RecordedTarget["kind"] | "service" | "pending" | "etcd";
  /** For `etcd`, the name of its cluster if there are several. */
  readonly name: string;
  /** For a pod or workload, one of several clusters. Without it, a workload stands for those of all clusters. */
  readonly cluster?: string;
}

export const USERS: Selection = { kind: "users", name: "" };

export const PROCESS_NAMES: Readonly<Record<ProcessKind, string>> = {
  etcdMember: "etcd member",
  apiServer: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
};

export function isSame(a: Selection | undefined, b: Selection | undefined): boolean {
  return a?.kind === b?.kind && a?.name === b?.name && a?.cluster === b?.cluster;
}

/** For example `node/a-web-0` or `pod/shop/db-0@dr`. */
export function selectionKey(selection: Selection | undefined): string {
  if (selection === undefined) return "";
  const { kind, name, cluster } = selection;
  return `${kind}/${name}${cluster === undefined ? "" : `@${cluster}`}`;
}

/** Names a selection in the scenario's own terms, for example `zone a`. */
export function selectionText(playback: Playback, selection: Selection): string {
  const { kind, name, cluster } = selection;
  switch (kind) {
    case "etcdMember":
    case "apiServer":
    case "controllerManager":
    case "scheduler":
      return name.startsWith(PROCESS_NAMES[kind]) ? name : `${PROCESS_NAMES[kind]} ${name}`;
    case "link":
      return `link ${linkEnds(playback, name)?.join(" – ") ?? name}`;
    case "workload":
    case "store":
    case "service":
      return textIn(subjectText(name), cluster);
    case "pod":
      return textIn(`pod ${nameText(`pod/${name}`)}`, cluster);
    case "pending":
      return "Pending pods";
    case "users":
      return name === "" ? "users" : `entry point ${name}`;
    case "etcd": {
      const isOwn = controlPlaneOf(playback, indexOf(playback, selection)) === "own";
      return textIn(isOwn ? "etcd" : "control plane", name || undefined);
    }
    default:
      return placeText(termFor(kind, playback.terms), name);
  }
}

/** Names the targets of a failure. All processes of one of several clusters are named as its control plane. */
export function targetTexts(playback: Playback, targets: readonly RecordedTarget[]): string[] {
  for (const [id, { name }] of (playback.clusters ?? []).entries()) {
    const own = playback.processes.filter(({ cluster }) => cluster === id);
    const isTarget = (one: RecordedProcess) =>
      targets.some(({ kind, name }) => kind === one.kind && name === one.name);
    if (own.length === targets.length && own.every(isTarget)) return [`the control plane of cluster ${name}`];
  }
  return targets.map((target) => selectionText(playback, target));
}

/** Returns the names of the two centres of a link, or undefined if there is no such link. */
export function linkEnds(playback: Playback, name: string): readonly [string, string] | undefined {
  const link = playback.links[linkNames(playback).indexOf(name)];
  return link && [playback.centres[link.a]?.name ?? "", playback.centres[link.b]?.name ?? ""];
}

export const linkNames = oncePerPlayback(({ links, centres }) =>
  links.map(({ a, b }) => linkName(centres[a]?.name ?? "", centres[b]?.name ?? "")),
);

/** The nodes of each centre. Spare nodes that never join the cluster are left out. */
export const nodesByCentre = oncePerPlayback(({ centres, nodes, changes, startSeconds }) => {
  const { seconds, subject, state, states } = changes.nodes;
  const spare = new Set<number>();
  for (const [row, node] of subject.entries()) {
    if (states[state[row] ?? 0]?.ready !== "absent") spare.delete(node);
    else if (seconds[row] === startSeconds) spare.add(node);
  }
  const lists = centres.map((): number[] => []);
  for (const [node, centre] of nodes.centre.entries()) if (!spare.has(node)) lists[centre]?.push(node);
  return lists;
});

/** Returns the index of a selection in its list of the playback, or -1. */
export function indexOf(playback: Playback, selection: Selection): number {
  const { kind, name } = selection;
  switch (kind) {
    case "cluster":
      return playback.clusters?.findIndex((cluster) => cluster.name === name) ?? -1;
    case "etcd":
      return clusterIds(playback).findIndex((id) => (clusterName(playback, id) ?? "") === name);
    case "site":
      return playback.sites.indexOf(name);
    case "centre":
      return playback.centres.findIndex((centre) => centre.name === name);
    case "rack":
      return playback.racks.indexOf(name);
    case "node":
      return playback.nodes.name.indexOf(name);
    case "link":
      return linkNames(playback).indexOf(name);
    case "pod":
      return podsNamed(playback, selection)[0] ?? -1;
    case "workload":
      return clustersIn(playback, selection).length === 0 ? -1 : playback.workloads.indexOf(name);
    case "service":
      return playback.services.findIndex((service) => service.name === name);
    case "store":
      return playback.stores?.indexOf(name) ?? -1;
    case "pending":
    case "users":
      return 0;
    default:
      return playback.processes.findIndex((one) => one.kind === kind && one.name === name);
  }
}

/** Returns all pods that have had this name, the oldest first. */
export function podsNamed(playback: Playback, selection: Selection): number[] {
  const { pods } = playback;
  const { name } = selection;
  const found: number[] = [];
  for (let pod = pods.name.indexOf(name); pod >= 0; pod = pods.name.indexOf(name, pod + 1)) found.push(pod);
  return found.filter((pod) => isPodIn(playback, pod, selection));
}

/** Returns the pod that has this name now, or else the last one that had it, or else the first that will. */
export function currentPod({ playback, pods }: ClusterState, selection: Selection): number {
  const named = podsNamed(playback, selection);
  return named.findLast((pod) => pods.since(pod) !== undefined) ?? named[0] ?? -1;
}

/** Returns the nodes of a cluster, site, centre, rack or node. Anything else has none. */
export function nodesIn(playback: Playback, selection: Selection): readonly number[] {
  const index = indexOf(playback, selection);
  const byCentre = nodesByCentre(playback);
  if (index < 0) return [];
  const { kind } = selection;
  if (kind === "site" || kind === "cluster")
    return byCentre.filter((_, id) => playback.centres[id]?.[kind] === index).flat();
  if (selection.kind === "centre") return byCentre[index] ?? [];
  if (selection.kind === "rack") return byCentre.flat().filter((node) => playback.nodes.rack[node] === index);
  return selection.kind === "node" ? [index] : [];
}

/** Returns the places that contain a selection, the smallest first. A link is in the centres and sites of both its ends. */
export function placesOf(state: ClusterState, selection: Selection): Selection[] {
  const { playback } = state;
  const { sites, centres, racks, nodes, pods, links, processes } = playback;
  const index = indexOf(playback, selection);
  const named = (kind: Selection["kind"], name: string | undefined): Selection[] =>
    name === undefined ? [] : [{ kind, name }];
  const ofCluster = (cluster = -1): Selection[] => named("cluster", clusterName(playback, cluster));
  const ofCentre = (centre = -1): Selection[] => [
    ...named("centre", centres[centre]?.name),
    ...named("site", sites[centres[centre]?.site ?? -1]),
    ...ofCluster(centres[centre]?.cluster),
  ];
  const ofNode = (node = -1): Selection[] => [
    ...named("node", nodes.name[node]),
    ...named("rack", racks[nodes.rack[node] ?? -1]),
    ...ofCentre(nodes.centre[node]),
  ];
  switch (selection.kind) {
    case "centre":
      return ofCentre(index).slice(1);
    case "rack":
      return index < 0 ? [] : ofCentre(nodes.centre[nodes.rack.indexOf(index)]);
    case "node":
      return ofNode(index).slice(1);
    case "link":
      return [...ofCentre(links[index]?.a), ...ofCentre(links[index]?.b)].filter(
        ({ kind }) => kind !== "cluster",
      );
    case "etcd":
      return ofCluster(index);
    case "workload":
      return named("cluster", selection.cluster);
    case "pod": {
      const pod = currentPod(state, selection);
      return state.pods.of(pod).phase === "pending" ? ofCluster(pods.cluster?.[pod]) : ofNode(pods.node[pod]);
    }
    default: {
      const instance = selection.kind in PROCESS_NAMES ? processes[index] : undefined;
      if (instance === undefined || instance.centre < 0) return ofCluster(instance?.cluster);
      return instance.node < 0 ? ofCentre(instance.centre) : ofNode(instance.node);
    }
  }
}

/** Returns the failures of the whole run whose scope is the selection or a place that contains it. */
export function failuresOf(state: ClusterState, selection: Selection): RecordedFailure[] {
  const { failures, pods, workloads } = state.playback;
  if (selection.kind === "users")
    return failures.filter(({ targets }) => targets.some(({ kind }) => kind === "users"));
  const scopes = [selection, ...placesOf(state, selection)];
  if (selection.kind === "pod") {
    const name = workloads[pods.workload[currentPod(state, selection)] ?? -1] ?? "";
    scopes.push(selectionIn({ kind: "workload", name }, selection.cluster));
  }
  if (selection.kind === "store")
    for (const { centre } of state.stores
      .of(indexOf(state.playback, selection))
      .flatMap((one) => one.members)) {
      const place = { kind: "centre", name: state.playback.centres[centre]?.name ?? "" } as const;
      scopes.push(place, ...placesOf(state, place).filter(({ kind }) => kind === "site"));
    }
  if (selection.kind === "etcd" && selection.name !== "") {
    const index = indexOf(state.playback, selection);
    for (const { kind, name, cluster } of state.playback.processes)
      if (cluster === index) scopes.push({ kind, name });
  }
  const overlap = (a: Selection, b: Selection): boolean =>
    a.kind === b.kind && a.name === b.name && (a.cluster ?? b.cluster) === (b.cluster ?? a.cluster);
  return failures.filter(({ targets }) => targets.some((one) => scopes.some((scope) => overlap(one, scope))));
}

export function activeFailures(playback: Playback, seconds: number, selection: Selection): RecordedFailure[] {
  return failuresOf(stateAt(playback, seconds), selection).filter((failure) => isDuring(failure, seconds));
}
